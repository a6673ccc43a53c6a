import test from 'ava';
import { taiNs } from '#base/time/types.js';
import type { Evidence } from '#evidence/moment/evidence.js';
import { gateOpeningDuring } from '#evidence/moment/gate-opening.js';

const MOMENT = { earliest: taiNs(100n), latest: taiNs(200n) };

const certificate = (number: number, times: { issued: bigint; leaseEnd: bigint }, recoveries = 0) => ({
  ...times,
  measured: { earliest: 0n, latest: 1n },
  sequence: number,
  number,
  recoveries,
});

/** @param lapseAfter how many certificates the device had when a record stated that it held no lease */
function openingOf(passes: readonly object[], lapseAfter: number) {
  const evidence = { passes, lapses: [{ since: 0n, certificates: lapseAfter }] } as unknown as Evidence;
  return gateOpeningDuring(evidence, MOMENT);
}

test('a first certificate shows when the gate opened, unless a recovery may have lost an earlier lease', (t) => {
  const times = { issued: 150n, leaseEnd: 300n };
  t.is(openingOf([certificate(1, times)], 0), taiNs(150n));
  t.is(openingOf([certificate(1, times, 1)], 0), null);
});

test('a certificate that is recorded after its lease opens no gate, but the next certificate does', (t) => {
  const late = certificate(1, { issued: 120n, leaseEnd: 90n });
  const inTime = certificate(2, { issued: 150n, leaseEnd: 300n });
  t.is(openingOf([late], 0), null);
  t.is(openingOf([late, inTime], 0), taiNs(150n));
  t.is(openingOf([late, inTime], 1), taiNs(150n));
});

test('a certificate that is left out hides when the gate opened', (t) => {
  const late = certificate(1, { issued: 120n, leaseEnd: 90n });
  t.is(openingOf([late, certificate(3, { issued: 150n, leaseEnd: 300n })], 0), null);
});

test('a failure before the moment shows a closed gate only if no certificate or restriction can lie in between', (t) => {
  const history = { restrictions: 0 };
  const inForce = { ...certificate(1, { issued: 10n, leaseEnd: 190n }), standing: history };
  const next = { ...certificate(2, { issued: 150n, leaseEnd: 300n }), sequence: 5, standing: history };
  const openingAfter = (failedAt: bigint | null, change: object = {}) => {
    const failures = failedAt === null ? [] : [{ sequence: 2, time: failedAt, tokenAudit: null }];
    const evidence = { passes: [inForce, { ...next, ...change }], failures, standings: [], lapses: [] };
    return gateOpeningDuring(evidence as unknown as Evidence, MOMENT);
  };
  t.is(openingAfter(50n), taiNs(150n));
  t.is(openingAfter(null), null, 'no failure');
  t.is(openingAfter(101n), null, 'the failure came within the moment');
  t.is(openingAfter(50n, { number: 3 }), null, 'a certificate is left out');
  t.is(openingAfter(50n, { standing: { restrictions: 2 } }), null, 'a stop lies in between');
  t.is(openingAfter(50n, { issued: 201n }), null, 'the gate opened after the moment');
});

test('the gate opens at the certificate that is recorded first, although it is that of a later audit', (t) => {
  const first = { ...certificate(1, { issued: 150n, leaseEnd: 310n }), sequence: 2 };
  const second = { ...certificate(2, { issued: 160n, leaseEnd: 300n }), sequence: 1 };
  t.is(openingOf([second, first], 0), taiNs(150n));
  t.is(openingOf([first], 0), taiNs(150n));
  t.is(openingOf([second], 0), null);
});

test('consecutive audits do not show that no certificate between theirs is left out', (t) => {
  const late = certificate(1, { issued: 120n, leaseEnd: 90n });
  const third = { ...certificate(3, { issued: 150n, leaseEnd: 300n }), sequence: 2 };
  t.is(openingOf([late, third], 0), null);
});
