/** Tests how a TSA detects a rewritten audit log from its receipts and the nodes' consistency proofs. A naive Merkle tree makes the proofs. */

import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import type { SdkError } from '#sdk/errors.js';
import { LogWatcher } from '#sdk/log-watcher.js';
import type { RecordCheck } from '#sdk/records/record-check.js';
import { LogWatch, type LogView } from '#sdk/core/log-watch.js';
import { HOUR, monoNs, taiNs } from '#base/time/types.js';
import { NaiveTree } from '../../../support/audit/naive-tree.js';
import { directoryFor } from '../../../support/directory-for.js';

/** Two histories that share their first 15 records. */
const [first, second] = [0, 1].map((mark) => {
  const tree = new NaiveTree();
  for (let i = 0; i < 400; i++) tree.push(Uint8Array.of(i, i < 15 ? 0 : mark));
  return tree;
}) as [NaiveTree, NaiveTree];

/** Audit n is the last record of a log of 10 n records, an hour after the audit before. */
const view = (tree: NaiveTree, sequence: number, changes: Partial<LogView> = {}): LogView => ({
  device: 'd1',
  sequence,
  serial: 10 * sequence - 1,
  measuredAt: taiNs(BigInt(sequence) * HOUR),
  receipt: new Uint8Array(0),
  size: 10 * sequence,
  root: tree.root(10 * sequence),
  recoveries: [],
  ...changes,
});

const recovered = (...dates: number[]): Partial<LogView> => ({
  recoveries: dates.map((date) => ({ nonce: Uint8Array.of(date), expires: BigInt(date) })),
});

/** The TSA has seen audit 2 of the first history. A node's site is the first letter of its name; null gives no proof. */
function watching(nodes: Record<string, NaiveTree | null>, base = view(first, 2), newest = base) {
  const seen = { asked: [] as string[], findings: [] as string[], base: 0 };
  const answers: (() => void)[] = [];
  const watch = new LogWatch({
    sites: () => new Map(Object.keys(nodes).map((node) => [node, node.charAt(0)])),
    prove: (node, sizes, done) => {
      seen.asked.push(node);
      answers.push(() => done(nodes[node]?.proof(...sizes) ?? null));
    },
    baseChanged: ({ sequence }) => (seen.base = sequence),
    conflict: ({ earlier, later }) => seen.findings.push(`conflict ${earlier.sequence} ${later.sequence}`),
    recovered: () => seen.findings.push('recovered'),
    unchecked: () => seen.findings.push('unchecked'),
  });
  watch.restore(base, newest);
  let now = 0n;
  const certify = (one: LogView, { isLate = false, isAnswered = true } = {}): void => {
    watch.certified(one, { node: 'a', requestedAt: monoNs(isLate ? 0n : ++now), arrivedAt: monoNs(++now) });
    if (isAnswered) while (answers.length > 0) answers.shift()?.();
  };
  return { watch, nodes, seen, certify };
}

test('a log that grows costs one proof for each certificate, from the node of the session', (t) => {
  const { seen, certify } = watching({ b: first, a: first });
  for (const sequence of [3, 4]) certify(view(first, sequence));
  t.deepEqual(seen, { asked: ['a', 'a'], findings: [], base: 4 });
});

test('failed proofs of two sites are one conflict, after which the new history is watched', (t) => {
  const { seen, certify } = watching({ a: second, a2: second, b: null, c: second });
  for (const sequence of [3, 4]) certify(view(second, sequence));
  t.deepEqual(seen, { asked: ['a', 'b', 'c', 'a'], findings: ['conflict 2 3'], base: 4 });
});

test('the failed proof of one site is a conflict only if the cluster has no other', (t) => {
  for (const [nodes, findings, base] of [
    [{ a: second, b: first }, [], 3],
    [{ a: second, a2: second, b: null }, [], 2],
    [{ a: second }, ['conflict 2 3'], 3],
  ] as const) {
    const { seen, certify } = watching(nodes);
    certify(view(first, 3));
    t.deepEqual([seen.findings, seen.base], [findings, base]);
  }
});

test('a reused audit number, a shorter log and a second root of one size are conflicts without a call', (t) => {
  for (const later of [
    view(second, 3, { sequence: 2 }),
    view(first, 1, { sequence: 3 }),
    view(second, 2, { sequence: 3, serial: 20 }),
  ]) {
    const { seen, certify } = watching({ a: null });
    certify(later);
    t.deepEqual([seen.asked, seen.findings], [[], [`conflict 2 ${later.sequence}`]]);
  }
});

test('a late certificate and the first audit of a new device are no conflict', (t) => {
  const { seen, certify } = watching({ a: first });
  certify(view(first, 4));
  certify(view(first, 3), { isLate: true });
  t.is(seen.base, 4);
  certify(view(first, 5, { device: 'd2', sequence: 1 }));
  t.deepEqual([seen.findings, seen.base], [[], 1]);
});

test('after a node without a proof another is asked, also about the receipts in between', (t) => {
  const { seen, certify } = watching({ a: null, b: second, c: second }, view(first, 1));
  certify(view(first, 2));
  t.deepEqual(seen, { asked: ['a'], findings: [], base: 1 });
  certify(view(second, 3));
  t.deepEqual(seen, { asked: ['a', 'b', 'c'], findings: ['conflict 2 3'], base: 3 });
});

test('a day without a proof is reported until a node gives one, and few calls make up for it', (t) => {
  const { nodes, seen, certify } = watching({ a: null, b: null });
  for (let sequence = 3; sequence <= 26; sequence++) certify(view(first, sequence));
  t.deepEqual([seen.findings, seen.base, seen.asked.length], [['unchecked'], 2, 24]);
  nodes['a'] = first;
  certify(view(first, 27));
  t.deepEqual([seen.findings, seen.base, seen.asked.length], [['unchecked'], 27, 27]);
});

test('a TSA that was off for days does not report its first missing proof', (t) => {
  const { seen, certify } = watching({ a: null, b: first });
  for (const sequence of [39, 40]) certify(view(first, sequence));
  t.deepEqual([seen.findings, seen.base], [[], 40]);
});

test('only a newer recovery explains another history', (t) => {
  for (const [before, after, finding] of [
    [[], [5], 'recovered'],
    [[5], [6], 'recovered'],
    [[5, 6], [7], 'recovered'],
    [[5], [5, 4], 'recovered'],
    [[5], [5], 'conflict 2 3'],
    [[6], [5], 'conflict 2 3'],
    [[5], [], 'conflict 2 3'],
  ] as const) {
    const { seen, certify } = watching({ a: second, b: second }, view(first, 2, recovered(...before)));
    certify(view(second, 3, recovered(...after)));
    t.deepEqual([seen.findings, seen.base], [[finding], 3], `${before.join()} to ${after.join()}`);
  }
});

test('a proof and a certificate from before a recovery are ignored when they arrive after it', (t) => {
  const { seen, certify } = watching({ a: second, b: second });
  certify(view(first, 3), { isAnswered: false });
  certify(view(second, 5, recovered(1)));
  certify(view(first, 4), { isLate: true });
  t.deepEqual(seen, { asked: ['a'], findings: ['recovered'], base: 5 });
});

test('a restart finds a conflict with the base or with a newer receipt, but not one that was reported', (t) => {
  for (const [base, newest, findings] of [
    [view(first, 2), view(second, 3), ['conflict 2 4']],
    [view(first, 1), view(first, 3), ['conflict 3 4']],
    [view(second, 3), view(first, 9, { measuredAt: taiNs(0n) }), []],
  ] as const) {
    const { seen, certify } = watching({ a: second, b: second }, base, newest);
    certify(view(second, 4));
    t.deepEqual(seen.findings, [...findings]);
  }
});

test('a crowded node is asked for no proof, and cannot put the proofs off for ever', (t) => {
  const { watch, seen, certify } = watching({ a: first });
  const bases = [3, 4, 5, 6].map((sequence) => {
    watch.defer();
    certify(view(first, sequence));
    return seen.base;
  });
  t.deepEqual(bases, [2, 2, 2, 6]);
});

test('a day without a proof reaches the program as an error that it may retry', async (t) => {
  const errors: SdkError[] = [];
  const watcher = new LogWatcher(
    { store: directoryFor(t) } as ConstructorParameters<typeof LogWatcher>[0],
    { sites: new Map([['a', 'a']]) },
    { fetchConsistencyProof: () => Promise.resolve(null) },
    {} as RecordCheck,
    (error) => errors.push(error),
  );
  t.teardown(() => watcher.close());
  watcher.watch.restore(view(first, 2), view(first, 2));
  for (let sequence = 3; sequence <= 26; sequence++) {
    const now = monoNs(BigInt(sequence));
    watcher.watch.certified(view(first, sequence), { node: 'a', requestedAt: now, arrivedAt: now });
    await setImmediate();
  }
  t.like(errors, [{ code: 'LOG_UNCHECKED', retryable: true }]);
});
