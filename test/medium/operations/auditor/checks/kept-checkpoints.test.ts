/** Tests that a checkpoint which an auditor kept exposes a log whose records were later changed, reordered or replaced. */

import test from 'ava';
import { TreeEdge } from '#audit/tree.js';
import { gap } from '#operations/auditor/audit-report.js';
import { KeptCheckpoints } from '#operations/auditor/checks/kept-checkpoints.js';
import { checkpointPolicy, type CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import { copiedDirectory } from '../../../../support/taactl/copied-directory.js';
import { logKey, ORIGIN, signedNote, testPolicy } from '../../../../support/evidence/log-keys.js';

const first = testPolicy();
/** After a recovery: one of them goes on alone. */
const alone: CheckpointPolicy = checkpointPolicy({
  origin: ORIGIN,
  nodes: [{ name: 'tokyo', site: 'tokyo', key: logKey(1).raw }],
  quorum: 1,
  distinctSites: 1,
  membership: { version: 1, hash: new Uint8Array(32) },
});

test('a signed checkpoint of lost records is a mismatch, not invalid, when other records stand in their place', (t) => {
  const head = { origin: ORIGIN, size: 1000, root: new Uint8Array(32) };
  const signed = signedNote(head, ['tokyo', 'osaka'], ['tokyo', 'osaka']);
  const lacking = signedNote(head, ['tokyo'], ['tokyo']);
  const edge = new TreeEdge();
  for (let i = 0; i < 1000; i++) edge.append(new Uint8Array(32), () => undefined);
  const findings = (note: Uint8Array, size: number, isWhole = true) => {
    const kept = new KeptCheckpoints([{ name: 'kept', note }]);
    if (size > 1000 && isWhole) kept.captureRoot(edge);
    const members = { policyAt: () => alone, policies: [first, alone] };
    return kept.findings(size, members, ({ name }) => gap('beyondLog', name, '')).map(({ code }) => code);
  };
  t.deepEqual(findings(signed, 2000), ['earlierMismatch']);
  t.deepEqual(findings(signed, 990), ['beyondLog']);
  t.deepEqual(findings(signed, 2000, false), ['notLookedAt'], 'a missing leaf may have changed the members');
  t.deepEqual(findings(lacking, 2000), ['checkpointInvalid'], 'signed by too few of any time');
});

test('a kept checkpoint exposes a log whose records were changed or reordered', (t) => {
  const treeOf = (...records: readonly number[]): TreeEdge => {
    const edge = new TreeEdge();
    for (const record of records) edge.append(new Uint8Array(32).fill(record), () => undefined);
    return edge;
  };
  const head = { origin: ORIGIN, size: 3, root: treeOf(1, 2, 3).root() };
  const note = signedNote(head, ['tokyo', 'osaka'], ['tokyo', 'osaka']);
  const findings = (tree: TreeEdge) => {
    const kept = new KeptCheckpoints([{ name: 'kept', note }]);
    kept.captureRoot(tree);
    const members = { policyAt: () => first, policies: [first] };
    return kept.findings(3, members, ({ name }) => gap('beyondLog', name, '')).map(({ code }) => code);
  };
  t.deepEqual(findings(treeOf(1, 2, 3)), []);
  t.deepEqual(findings(treeOf(1, 9, 3)), ['earlierMismatch']);
  t.deepEqual(findings(treeOf(2, 1, 3)), ['earlierMismatch']);
});

test('audit verify holds a data directory against a kept checkpoint', async (t) => {
  const { file, verify, signed, size, published } = await copiedDirectory();
  const reportWith = async (note: Uint8Array) =>
    (await verify('--checkpoint', file('kept', note), '-o', 'json')).json();
  t.like(await reportWith(published), { verdict: 'intact' });
  t.like(await reportWith(signed(size, new Uint8Array(32))), { findings: [{ code: 'earlierMismatch' }] });
  t.like(await reportWith(signed(size + 1, new Uint8Array(32))), { findings: [{ code: 'beyondLog' }] });
});
