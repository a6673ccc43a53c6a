import test from 'ava';
import { taiNs } from '#base/time/types.js';
import type { Evidence } from '#evidence/moment/evidence.js';
import { gateOpeningDuring } from '#evidence/moment/gate-opening.js';

test('a first certificate shows when the gate opened, unless a recovery may have lost an earlier lease', (t) => {
  const openingAfter = (recoveries: number) => {
    const passes = [
      { issued: 150n, measured: { earliest: 148n, latest: 149n }, sequence: 1, number: 1, recoveries },
    ];
    const evidence = { passes, lapses: [{ since: 0n, certificates: 0 }] } as unknown as Evidence;
    return gateOpeningDuring(evidence, { earliest: taiNs(100n), latest: taiNs(200n) });
  };
  t.is(openingAfter(0), taiNs(150n));
  t.is(openingAfter(1), null);
});
