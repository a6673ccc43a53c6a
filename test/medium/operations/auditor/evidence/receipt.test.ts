/** Tests that the receipt of an old audit is built from the log when the nodes' state no longer holds the audit. */

import test from 'ava';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { trustOfGenesis, verifyCertificateBundle } from '#evidence/certificate/bundle.js';
import { nodeVerifier } from '#base/crypto.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { NaiveTree } from '../../../../support/audit/naive-tree.js';
import { MS, clusterId, factsOf, sessionId, signedFacts } from '../../../../support/state-machine/cluster.js';
import { keyedCluster } from '../../../../support/state-machine/keyed-cluster.js';
import { memoryLog } from '../../../../support/operations/memory-log.js';

const AUDITS = 70;
const VOIDED = 3;

/** A device with more audits than are remembered; one of them was voided. */
function longLog() {
  const { fixture, genesis, cluster, order } = keyedCluster();
  const identity = `taa://${clusterId}/client/tsa1`;
  const { admin } = fixture.base;
  const { spki } = admin;
  order({ command: 'registerClient', subscriber: 's-1', identity, spki, policy: {}, details: null });
  const device = cluster.stateMachine.deviceByIdentity(identity)?.id ?? '';
  cluster.propose('n1', { kind: 'sessionOpen', device, session: sessionId('tsa1'), software: 'sdk' });
  for (let sequence = 1; sequence <= AUDITS; sequence++) {
    const facts = factsOf(device, 'tsa1', sequence, 3n * MS);
    cluster.measure(
      'n1',
      signedFacts(facts, (said) => admin.signNow(said)),
    );
    if (sequence === VOIDED) {
      cluster.propose('n1', { kind: 'void', device, sequence, reason: 'SIGNING_FAILED' });
      continue;
    }
    cluster.confirm(cluster.audit(device, sequence));
    const audit = cluster.audit(device, sequence);
    const message = cluster.stateMachine.toBeSigned(audit) ?? new Uint8Array(0);
    const signature = fixture.issuing.get('n1')?.signNow(message) ?? new Uint8Array(0);
    const der = cluster.stateMachine.assemble(audit, signature);
    const issued = cluster.propose('n1', { kind: 'issue', device, sequence, der });
    if (!issued.accepted) throw new Error(issued.reason);
  }
  const tree = new NaiveTree();
  for (const leaf of cluster.leaves) tree.push(leaf);
  const size = tree.leaves.length;
  const policy = cluster.stateMachine.checkpointPolicy(size);
  const noteAt = (of: number): Uint8Array => fixture.note(policy, of, tree.root(of), ['n1', 'n2']);
  const note = noteAt(size);
  let read = 0;
  const reader = memoryLog(tree.leaves, {
    checkpoint: () => Promise.resolve({ note, size, members: new Uint8Array(0) }),
    leaves: async function* (start, end) {
      for (let index = start; index < end; index++, read++)
        yield await Promise.resolve({ index, leaf: tree.leaves[index] as Uint8Array });
    },
    inclusionProof: (index, of) =>
      Promise.resolve({ leaf: tree.leaves[index] as Uint8Array, path: tree.path(index, 0, of) }),
  });
  return { genesis, cluster, device, reader, size, noteAt, read: () => read };
}

test('the receipt of an audit that nodes have forgotten is found without reading the whole log', async (t) => {
  const { genesis, cluster, device, reader, size, read } = longLog();
  t.is(cluster.stateMachine.audit(device, 1), undefined, 'nodes have forgotten it');
  for (const sequence of [1, 2, 35, AUDITS]) {
    const before = read();
    const receipt = await receiptFromLog(reader, device, sequence);
    const verdict = verifyCertificateBundle(null, receipt, trustOfGenesis(genesis), nodeVerifier);
    t.true(verdict.ok, JSON.stringify(verdict.ok ? '' : verdict));
    if (verdict.ok) t.like(verdict.statement, { sequence, audited: { device } });
    t.true(read() - before < size / 4, 'it is found without reading the log');
  }
  for (const [of, sequence] of [
    [device, VOIDED],
    [device, AUDITS + 1],
    ['another', 1],
  ] as const) {
    const error = await t.throwsAsync(receiptFromLog(reader, of, sequence), { instanceOf: RpcError });
    t.regex(error.message, /^NOT_FOUND: the log holds no certificate of audit/);
  }
});

test('a copied log gives evidence of the time when one node was alone after a recovery', async (t) => {
  const { genesis, device, reader, size, noteAt } = longLog();
  const alone = size - 5;
  const withoutStamp = (note: Uint8Array): Uint8Array =>
    Buffer.from(
      Buffer.from(note)
        .toString()
        .replace(/^— \S+\/n2 .*\n/m, ''),
    );
  const log = {
    ...reader,
    checkpoint: (least = 0) => {
      if (least > size) return Promise.reject(new RpcError('NOT_YET_PUBLISHED'));
      const of = Math.max(least, alone);
      return Promise.resolve({
        note: of < size ? withoutStamp(noteAt(of)) : noteAt(of),
        size: of,
        members: new Uint8Array(0),
      });
    },
  };
  const receipt = await receiptFromLog(log, device, 1);
  const verdict = verifyCertificateBundle(null, receipt, trustOfGenesis(genesis), nodeVerifier);
  t.true(verdict.ok, JSON.stringify(verdict.ok ? '' : verdict));
});
