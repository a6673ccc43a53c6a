/** Tests the results of `taactl audit verify` on running nodes whose logs are rolled back, forked or not provably current. */

import test from 'ava';
import { auditNode } from '#operations/auditor/node-audit.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { generateKey, softwareSigner } from '#platform/pki/signer.js';
import { hexOf } from '#base/bytes.js';
import { decode, encode } from '#base/cbor.js';
import { isMap } from '#base/cbor-reader.js';
import { NaiveTree } from '../../../support/audit/naive-tree.js';
import { clusterId } from '../../../support/state-machine/cluster.js';
import { keyedCluster } from '../../../support/state-machine/keyed-cluster.js';
import type { Log } from '#operations/cluster-client/log/log.js';
import { memoryLog } from '../../../support/operations/memory-log.js';

type Body = Awaited<ReturnType<Log['body']>>;

/**
 * Three nodes that show as much of one log as they are told to; a checkpoint of all of it was kept.
 * @param alter what was written in the place of a leaf
 */
function threeNodes(alter: (leaf: Uint8Array) => Uint8Array = (leaf) => leaf) {
  const { fixture, genesis, cluster, order } = keyedCluster();
  cluster.configure(['n1', 'n2', 'n3']);
  cluster.configure(['n1', 'n2', 'n3']);
  const { spki } = softwareSigner(generateKey('ecdsa-p256'));
  const identity = `taa://${clusterId}/client/tsa1`;
  order({ command: 'registerClient', subscriber: 's-1', identity, spki, policy: {}, details: null });
  const bodies = new Map(
    cluster.steps
      .flatMap((step) => step.bodies)
      .map(({ hash, salt, bytes }) => [hexOf(hash), { salt, body: bytes }] as const),
  );
  const leaves = cluster.leaves.map(alter);
  const all = leaves.length;
  const tree = new NaiveTree();
  for (const leaf of leaves) tree.push(leaf);
  const noteOf = (size: number): Uint8Array =>
    fixture.note(cluster.stateMachine.checkpointPolicy(size), size, tree.root(size), ['n1', 'n2']);
  const bodyOf = (hash: Uint8Array): Body | undefined => bodies.get(hexOf(hash));
  const shown = (size: number | null, given = Infinity, body = bodyOf): Log =>
    memoryLog(leaves, {
      body: (hash) => {
        const found = body(hash);
        return found === undefined ? Promise.reject(new RpcError('NOT_FOUND')) : Promise.resolve(found);
      },
      checkpoint: () =>
        size === null
          ? Promise.reject(new RpcError('UNREACHABLE'))
          : Promise.resolve({ note: noteOf(size), size, members: new Uint8Array(0) }),
      leaves: async function* (start, end) {
        for (let index = start; index < Math.min(end, given); index++)
          yield await Promise.resolve({ index, leaf: leaves[index] as Uint8Array });
      },
      consistencyProof: (first, second) => Promise.resolve(tree.proof(first, second)),
      inclusionProof: (index, size) =>
        Promise.resolve({ leaf: leaves[index] as Uint8Array, path: tree.path(index, 0, size) }),
    });
  /** @param others sizes of what n2, n3 show; null: it does not answer */
  const audit = (size: number, ...others: readonly (number | null)[]) =>
    auditNode({
      genesis,
      primary: { node: 'n1', reader: shown(size) },
      others: others.map((other, i) => ({ node: `n${i + 2}`, reader: shown(other) })),
      earlier: [{ name: 'kept.txt', note: noteOf(3) }],
    });
  const cutOff = () =>
    auditNode({
      genesis,
      primary: { node: 'n1', reader: shown(3) },
      others: [],
      earlier: [],
      isPossiblyOld: true,
    });
  /** It shows a checkpoint of three leaves and gives fewer. */
  const withheld = (given: number) =>
    auditNode({ genesis, primary: { node: 'n1', reader: shown(3, given) }, others: [], earlier: [] });
  /** It goes away after it has given all leaves. */
  const unproven = () => {
    const consistencyProof = () => Promise.reject(new RpcError('UNREACHABLE'));
    const reader = { ...shown(3), consistencyProof };
    return auditNode({ genesis, primary: { node: 'n1', reader }, others: [], earlier: [] });
  };
  /** What two nodes that show all of it give for the bodies that its records name. */
  const beside = (...given: readonly (typeof bodyOf)[]) => {
    const [primary, ...others] = given.map((body, i) => ({
      node: `n${i + 1}`,
      reader: shown(all, Infinity, body),
    }));
    if (primary === undefined) throw new Error('at least one node shows the log');
    return auditNode({ genesis, primary, others, earlier: [] });
  };
  /** The kept checkpoint is of other records. */
  const rewritten = () => {
    const note = fixture.note(cluster.stateMachine.checkpointPolicy(2), 2, new Uint8Array(32), ['n1', 'n2']);
    const earlier = [{ name: 'kept.txt', note }];
    return auditNode({ genesis, primary: { node: 'n1', reader: shown(3) }, others: [], earlier });
  };
  const against = (primary: Log, other: Log) =>
    auditNode({
      genesis,
      primary: { node: 'n1', reader: primary },
      others: [{ node: 'n2', reader: other }],
      earlier: [],
    });
  return { shown, against, audit, cutOff, rewritten, noteOf, withheld, unproven, beside, bodyOf };
}

test('a log that is shorter than a saved checkpoint is reported as possibly rolled back, and no checkpoint is saved', async (t) => {
  const { audit, noteOf } = threeNodes();
  const whole = await audit(3);
  t.is(whole.verdict, 'intact');
  t.deepEqual(whole.checkpoint, noteOf(3));
  const shorter = await audit(2);
  t.is(shorter.checkpoint, undefined, 'it would take the place of the proof');
  t.like(shorter.findings, [{ code: 'beyondLog', where: 'kept.txt' }]);
  t.regex(shorter.findings[0]?.detail ?? '', /only 2: n1 is behind, or the log was rolled back/);
});

test('the log of a node that cannot prove that it is current is reported as incomplete', async (t) => {
  t.like(await threeNodes().cutOff(), {
    verdict: 'incomplete',
    findings: [{ code: 'possiblyOld' }],
    published: 3,
  });
});

test('nodes whose log does not contain the tree of a kept checkpoint are reported as damaged', async (t) => {
  t.like(await threeNodes().rewritten(), {
    verdict: 'damaged',
    findings: [{ code: 'earlierMismatch', where: 'kept.txt' }],
  });
});

test('nodes that are all behind a kept checkpoint are reported as rolled back', async (t) => {
  const { audit } = threeNodes();
  const rolledBack = await audit(2, 2, 1);
  t.is(rolledBack.verdict, 'damaged');
  t.like(rolledBack.findings, [{ code: 'rolledBack', where: 'kept.txt' }]);
  t.is(rolledBack.checkpoint, undefined);

  // Whoever did not answer, or was not asked, may have it.
  for (const others of [[2, null], [2], [2, 3]]) {
    const { verdict, findings } = await audit(2, ...others);
    t.is(verdict, 'incomplete', JSON.stringify(others));
    t.true(findings.some(({ code }) => code === 'beyondLog'));
  }
});

test('a node that goes away at the end of a verification leaves an incomplete report', async (t) => {
  const { verdict, findings, head } = await threeNodes().unproven();
  t.is(verdict, 'incomplete');
  t.is(head.size, 3);
  t.like(findings, [{ code: 'notReached', where: 'n1: proofs' }]);
});

test('a log counts as compared only with the nodes whose checkpoint was held against it', async (t) => {
  const { audit, against, shown } = threeNodes();
  t.deepEqual((await audit(3, 2, 4)).comparedWith, ['n2', 'n3']);
  t.deepEqual((await audit(3, null, 3)).comparedWith, ['n3']);
  const withoutProof = { ...shown(4), consistencyProof: () => Promise.reject(new RpcError('UNREACHABLE')) };
  t.deepEqual((await against(shown(3), withoutProof)).comparedWith, []);
  t.deepEqual((await against(shown(3, 2), shown(3))).comparedWith, [], 'the download ended before its size');
});

test('a node that withholds leaves gets the verdict incomplete, and its checkpoint is not saved', async (t) => {
  const { withheld } = threeNodes();
  for (const given of [0, 1, 2]) {
    const { verdict, findings, checkpoint } = await withheld(given);
    t.is(verdict, 'incomplete');
    t.true(findings.some(({ code, where }) => code === 'leavesWithheld' && where === `n1: leaf ${given}`));
    t.is(checkpoint, undefined);
  }
});

test('the verification of running nodes finds bodies that all of them withhold', async (t) => {
  const { beside, bodyOf } = threeNodes();
  const nothing = (): undefined => undefined;
  const other = (hash: Uint8Array): Body => ({ salt: bodyOf(hash)?.salt ?? hash, body: new Uint8Array(9) });
  t.like(await beside(bodyOf), { verdict: 'intact', findings: [] });
  t.like(await beside(nothing, bodyOf), { verdict: 'intact' }, 'one that was away may not have it yet');

  const withheld = await beside(nothing, nothing);
  t.is(withheld.verdict, 'incomplete');
  t.like(withheld.findings, [{ code: 'bodyWithheld' }]);
  t.regex(withheld.findings[0]?.detail ?? '', /\(n1: NOT_FOUND, n2: NOT_FOUND\)$/);

  const forged = await beside(other, bodyOf);
  t.is(forged.verdict, 'damaged');
  t.like(forged.findings, [{ code: 'bodyMismatch' }]);
});

test('the verification of running nodes checks who signed each registration', async (t) => {
  const { beside, bodyOf } = threeNodes((leaf) => {
    const record = decode(leaf);
    if (!isMap(record) || record.get('type') !== 'registration') return leaf;
    return encode(new Map([...record, ['signature', new Uint8Array(70)]]));
  });
  const { verdict, findings } = await beside(bodyOf);
  t.is(verdict, 'damaged');
  t.like(findings, [{ code: 'leafRefused', detail: 'root-admin did not sign the registration' }]);
});
