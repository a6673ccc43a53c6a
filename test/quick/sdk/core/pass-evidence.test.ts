/** Tests that the interlock opens only after the receipt of a passed audit has been verified and then stored. */

import test from 'ava';
import { CertificateQueue, MAX_QUEUED_CERTIFICATES } from '#sdk/core/certificate-queue.js';
import type { PendingPass } from '#sdk/core/certificate-queue.js';
import { durNs, monoNs } from '#base/time/types.js';
import { rarelyAudited, scene } from '../../../support/sdk/scene.js';
import { MS, S, VirtualCluster, VirtualTsa, policy, run } from '../../../support/sdk/virtual-cluster.js';

test('a lease ends no later than its certificate', (t) => {
  const { cluster, tsa } = scene();
  cluster.policy = { ...policy, lease: durNs(60n * S), certificateLife: durNs(5n * S) };
  run(cluster, 2n * S);
  t.is(tsa.state, 'open');
  for (const node of cluster.nodes.values()) node.kill();
  run(cluster, 6n * S);
  t.is(tsa.state, 'LEASE_EXPIRED');
});

/** Runs until the interlock opens. @returns the whole second that the first token states, and the date of the certificate's record */
function firstToken(cluster: VirtualCluster, tsa: VirtualTsa) {
  const before = tsa.certificates.length;
  for (let waited = 0n; tsa.state !== 'open' && waited < 60n * S; waited += 5n * MS) run(cluster, 5n * MS);
  const written = cluster.truth + tsa.ownOffset;
  return { genTime: written - (written % S), recordedAt: tsa.certificates[before]?.recordedAt ?? 0n };
}

for (const offsetMs of [-200n, 0n, 200n])
  test(`the first token states a second after its certificate's record, also after a lapsed lease, by a clock ${offsetMs} ms off`, (t) => {
    for (let phase = 0n; phase < S; phase += 125n * MS) {
      const cluster = new VirtualCluster();
      cluster.commitTakes = 300n * MS;
      run(cluster, phase);
      const tsa = new VirtualTsa(cluster, { ownOffset: offsetMs * MS });
      const opening = firstToken(cluster, tsa);
      cluster.halted = true;
      run(cluster, 4n * S + phase);
      t.is(tsa.state, 'LEASE_EXPIRED');
      cluster.halted = false;
      for (const { genTime, recordedAt } of [opening, firstToken(cluster, tsa)])
        t.true(recordedAt <= genTime && genTime < recordedAt + 2n * S, `${genTime - recordedAt} ns after it`);
    }
  });

test('a record that is dated years ahead does not keep the interlock closed', (t) => {
  const { cluster, tsa } = scene();
  cluster.timeAhead = 1_000n * 86_400n * S;
  run(cluster, 2n * S);
  t.is(tsa.state, 'open');
});

test('a receipt that does not verify closes, is told, and another node is tried', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 2n * S);
  let forged = 0;
  tsa.forged = () => (forged += 1) <= 1;
  run(cluster, 1_100n * MS);
  t.true(tsa.errors().includes('VERIFICATION_FAILED'));
  run(cluster, 2n * S);
  t.is(tsa.state, 'open');
  t.is(cluster.measuredBy.at(-1), 'n2');
});

test('receipts that never verify do not become a flood of audits', (t) => {
  const { cluster, tsa } = scene();
  tsa.forged = () => true;
  run(cluster, 20n * S);
  t.is(tsa.state, 'VERIFICATION_FAILED');
  t.is(tsa.certificates.length, 0);
  t.true(cluster.sequence < 40, cluster.sequence.toString());
});

test('a pass without a receipt opens nothing', (t) => {
  const cluster = new VirtualCluster();
  cluster.verdict = () => ({ receipt: new Uint8Array(0) });
  const tsa = new VirtualTsa(cluster);
  run(cluster, 3n * S);
  t.is(tsa.state, 'VERIFICATION_FAILED');
});

test('a TSA gets no permission until its evidence is on disk', (t) => {
  const { cluster, tsa } = scene();
  tsa.diskFails = true;
  run(cluster, 3n * S);
  t.is(tsa.state, 'CERTIFICATE_NOT_STORED');
  t.true(tsa.errors().includes('CERTIFICATE_NOT_STORED'));
  tsa.diskFails = false;
  run(cluster, 2n * S);
  t.is(tsa.state, 'open');
});

test('a certificate that could not be stored is stored, and opens, once the disk is well again', (t) => {
  const { cluster, tsa } = scene();
  cluster.policy = rarelyAudited;
  tsa.diskFails = true;
  run(cluster, 25n * S);
  t.is(tsa.state, 'CERTIFICATE_NOT_STORED');
  tsa.diskFails = false;
  run(cluster, 10n * S);
  t.is(tsa.state, 'open');
  t.is(cluster.sequence, 1, 'without another audit');
});

test('a disk that is full for eight seconds leaves no gap among the certificates', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 2n * S);
  tsa.diskFails = true;
  run(cluster, 8n * S);
  t.true(cluster.sequence > tsa.certificates.length + 5);
  tsa.diskFails = false;
  run(cluster, 2n * S);
  t.is(tsa.state, 'open');
  t.is(tsa.certificates.length, cluster.sequence);
  t.deepEqual(
    tsa.certificates.map(({ sequence }) => sequence),
    tsa.certificates.map((_, i) => i + 1),
  );
});

test('certificates that wait for the disk are stored when the client is closed, if the disk is well', (t) => {
  const { cluster, tsa } = scene();
  tsa.diskFails = true;
  run(cluster, 4n * S);
  t.deepEqual(tsa.certificates, []);
  tsa.diskFails = false;
  tsa.handle({ kind: 'close' });
  run(cluster, S);
  t.is(tsa.certificates.length, cluster.sequence);
  t.true(tsa.certificates.length >= 3);
  t.is(tsa.state, 'CLIENT_CLOSED');
});

test('a write that fails while the client is closed is tried once more, and not for ever', (t) => {
  let tried = 0;
  const queue = new CertificateQueue(() => (tried += 1));
  const pass = { certificate: { sequence: 1 } } as PendingPass;
  queue.add(pass);
  queue.finish();
  t.is(tried, 1);
  t.deepEqual(queue.notStored(monoNs(0n)), []);
  t.is(tried, 2);
  t.deepEqual(queue.notStored(monoNs(0n)), [pass]);
  t.is(tried, 2);
});

test('closing the client on a full disk reports how many certificates are dropped, and how to fetch them', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 2n * S);
  const stored = tsa.certificates.length;
  tsa.diskFails = true;
  run(cluster, 4n * S);
  tsa.handle({ kind: 'close' });
  run(cluster, S);
  const errors = tsa.notices.flatMap(({ notice }) => (notice.kind === 'error' ? [notice] : []));
  const last = errors.at(-1);
  const lost = cluster.sequence - stored;
  t.true(lost >= 3);
  t.is(last?.code, 'CERTIFICATE_NOT_STORED');
  t.false(last?.retryable);
  t.true(last?.detail.includes(`${lost} certificates of d1, from audit ${stored + 1} on`), last?.detail);
  t.true(last?.detail.includes('taactl cert get d1 SEQUENCE'));
});

test('while the disk is full, a thousand certificates are kept in memory, and then the oldest are dropped', (t) => {
  const tried: number[] = [];
  const queue = new CertificateQueue(({ sequence }) => tried.push(sequence));
  const pass = (sequence: number): PendingPass => ({ certificate: { sequence } }) as PendingPass;
  const lost: (number | undefined)[] = [];
  for (let sequence = 1; sequence <= MAX_QUEUED_CERTIFICATES + 2; sequence += 1) {
    lost.push(queue.add(pass(sequence))?.certificate.sequence);
    queue.notStored(monoNs(0n));
  }
  t.deepEqual(
    lost.filter((sequence) => sequence !== undefined),
    [1, 2],
  );
  tried.length = 0;
  queue.finish();
  while (queue.stored() !== null);
  t.is(tried.length, MAX_QUEUED_CERTIFICATES);
  t.deepEqual([tried[0], tried.at(-1)], [3, MAX_QUEUED_CERTIFICATES + 2]);
});

test('a lease that ends on a full disk closes with CERTIFICATE_NOT_STORED', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 3n * S);
  t.is(tsa.state, 'open');
  tsa.diskFails = true;
  run(cluster, 5n * S);
  const status = tsa.session.interlock.status(tsa.clocks());
  t.like(status, { open: false, code: 'CERTIFICATE_NOT_STORED' });
  if (!status.open) t.regex(`${status.reason}; ${status.remedy}`, /no space.*disk/);
  tsa.diskFails = false;
  run(cluster, 6n * S);
  t.is(tsa.state, 'open');
});
