/** Tests which missed audit certificates a TSA fetches after it was registered again, which restarts the numbering of its audits. */

import test from 'ava';
import { MissedCertificates } from '#sdk/store/missed-certificates.js';

test('a missed certificate is fetched although the former device had none under that number', async (t) => {
  const kept: string[] = [];
  const missed = new MissedCertificates({
    store: { has: (_device, sequence) => sequence === 1 },
    fetch: () => Promise.resolve(Uint8Array.of(1)),
    keep: (_receipt, device, sequence) => Promise.resolve(void kept.push(`${device} ${sequence}`)),
  });
  await missed.fetchBefore({ device: 'd-1', sequence: 1 });
  missed.onOutcome({ sequence: 2, receipt: new Uint8Array(0) });
  await missed.fetchBefore({ device: 'd-2', sequence: 3 });
  t.deepEqual(kept, ['d-2 2']);
});
