/** Tests `taactl audit verify` with worker threads, and resuming from a state file, on three successive backups of one log. */

import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { Ledger } from '#audit/ledger.js';
import { decodeBundle, encodeBundle, entriesPath } from '#audit/tiles.js';
import type { AuditReport } from '#operations/auditor/audit-report.js';
import { auditNode, type NodeAuditOptions } from '#operations/auditor/node-audit.js';
import { auditDirectory } from '#operations/auditor/offline/audit.js';
import type { DirectoryAuditOptions } from '#operations/auditor/offline/checks.js';
import { readStateFile, writeStateFile, type StateFile } from '#operations/auditor/state/file.js';
import { decode, encode, type CborMap } from '#base/cbor.js';
import { SegmentBuilder } from '#reporting/history/segment.js';
import { HistoryCheck } from '#operations/auditor/checks/history-check.js';
import { readGenesisFile } from '#operations/operator/trust.js';
import { Backup, historyDirectoryOf, promisifyCall, SegmentFiles } from '#node/store/index.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { writeAuditLogs } from '../../../support/operations/auditor/audit-log.js';
import { memoryLog } from '../../../support/operations/memory-log.js';
import { directoryFor } from '../../../support/directory-for.js';
import { isOneSentence, taactl } from '../../../support/taactl/run.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { NaiveTree } from '../../../support/audit/naive-tree.js';
import { keyedCluster } from '../../../support/state-machine/keyed-cluster.js';
import type { Log } from '#operations/cluster-client/log/log.js';

const logs = mkdtempSync(join(tmpdir(), 'taa-logs-'));
test.after.always(() => rmSync(logs, { recursive: true, force: true }));

/** Numbers of audits. The second stage ends in the same bundle as the first. */
const EARLY = 150;
const SOON = 160;
const LATE = 620;
const genesisFile = writeAuditLogs(logs, [EARLY, SOON, LATE], 2);
const trusted = readGenesisFile(genesisFile);
const stage = (audits: number): string => join(logs, String(audits));

const stateIn = (path: string): StateFile => readStateFile(path, trusted.hash);
const newStatePath = (t: ExecutionContext): string => join(directoryFor(t), 'state');
const offline = (path: string, options: Partial<DirectoryAuditOptions> = {}) =>
  auditDirectory({ path, genesis: trusted, threads: 0, ...options });
const codesOf = ({ findings }: AuditReport): readonly string[] => findings.map(({ code }) => code);
const resultOf = ({ verdict, head, published, checkpoint, records, findings }: AuditReport) => ({
  verdict,
  head,
  published,
  checkpoint,
  records,
  findings,
});

function copyOf(t: ExecutionContext, audits: number): string {
  const copy = directoryFor(t);
  for (const name of ['FORMAT', 'genesis', 'head']) cpSync(join(stage(audits), name), join(copy, name));
  for (const name of ['tile', 'checkpoints', 'bodies'])
    cpSync(join(logs, name), join(copy, name), { recursive: true });
  return copy;
}

/** Spoils the signature in some measurements and certificates. */
function forged(leaf: Uint8Array, index: number): Uint8Array {
  const record = decode(leaf) as CborMap;
  const field = record.has('der') ? 'der' : 'clientSignature';
  const value = record.get(field);
  if (index % 50 !== 0 || !(value instanceof Uint8Array)) return leaf;
  return encode(new Map([...record, [field, value.with(-1, (value.at(-1) ?? 0) ^ 1)]]));
}

/** A node that serves a backup. */
async function nodeWith(audits: number, alter = (leaf: Uint8Array, _index: number) => leaf): Promise<Log> {
  const backup = await Backup.open(stage(audits));
  const ledger = Ledger.restore(backup.head.snapshot, backup.ledger);
  const leaf = (index: number) => promisifyCall<Uint8Array>((done) => ledger.leaf(index, done));
  return memoryLog([], {
    checkpoint: () =>
      Promise.resolve({ note: backup.head.checkpoint, size: ledger.size, members: new Uint8Array(0) }),
    leaves: async function* (start, end) {
      for (let index = start; index < end; index++) yield { index, leaf: alter(await leaf(index), index) };
    },
    consistencyProof: (first, second) =>
      promisifyCall((done) => ledger.consistencyProof(first, second, done)),
    inclusionProof: async (index, size) => ({
      leaf: await leaf(index),
      path: await promisifyCall<readonly Uint8Array[]>((done) => ledger.inclusionProof(index, size, done)),
    }),
    body: async (hash) => {
      const name = backup.head.bodies.find((one) => Buffer.from(one.hash).equals(hash));
      if (name === undefined) throw new RpcError('NOT_FOUND');
      return { salt: name.salt, body: await backup.contents('bodies', name) };
    },
  });
}

const online = (reader: Log, options: Partial<NodeAuditOptions> = {}) =>
  auditNode({
    genesis: trusted.genesis,
    primary: { node: 'n1', reader },
    others: [],
    earlier: [],
    threads: 0,
    ...options,
  });

test.serial('worker threads give the findings of one thread, in the same order', async (t) => {
  const copy = copyOf(t, LATE);
  for (const index of [5, 6]) {
    const file = join(copy, entriesPath(index));
    writeFileSync(file, encodeBundle((decodeBundle(readFileSync(file)) ?? []).map(forged)));
    // Without its tile, the altered bundle is all that the verifier has.
    rmSync(join(copy, 'tile', '0', `00${index}`));
  }
  const alone = await offline(copy);
  t.true(alone.findings.some(({ detail }) => detail.includes('did not sign the readings')));
  t.true(alone.findings.some(({ detail }) => detail.includes('SIGNATURE_WRONG')));
  t.deepEqual(await offline(copy, { threads: 2 }), alone);
  const node = await nodeWith(LATE, forged);
  const remote = await online(node);
  t.true(remote.findings.length > 20);
  t.deepEqual(await online(node, { threads: 2 }), remote);
});

test.serial('a later backup is verified from the state on, with the result of a whole run', async (t) => {
  const path = newStatePath(t);
  const first = await offline(stage(EARLY), { state: stateIn(path) });
  t.like(first, { verdict: 'intact', state: { skipped: 0, notResumed: 'noState', saved: first.head.size } });
  t.is(statSync(path).mode & 0o777, 0o600);
  const same = await offline(stage(EARLY), { state: stateIn(path) });
  t.deepEqual(resultOf(same), resultOf(first));
  t.is(same.state?.skipped, first.head.size);
  const soon = await offline(stage(SOON), { state: stateIn(path) });
  t.like(soon, { verdict: 'intact', records: { certificates: SOON }, state: { skipped: first.head.size } });

  const withoutOld = copyOf(t, LATE);
  rmSync(join(withoutOld, entriesPath(0)));
  const earlier = [{ name: 'kept', note: first.checkpoint as Uint8Array }];
  const late = await offline(withoutOld, { state: stateIn(path), earlier, threads: 2 });
  t.like(late.state, { skipped: soon.head.size, notResumed: null, saved: late.head.size });
  t.deepEqual(resultOf(late), resultOf(await offline(stage(LATE))));

  const proof = readFileSync(path);
  const older = await offline(stage(EARLY), { state: stateIn(path) });
  t.like(older, {
    verdict: 'incomplete',
    findings: [{ code: 'beyondLog', where: path }],
    state: { notResumed: 'notInLog' },
  });
  t.deepEqual(readFileSync(path), proof);
});

test.serial('the state stops before damage, so that the next run finds it again', async (t) => {
  const path = newStatePath(t);
  const copy = copyOf(t, LATE);
  await offline(stage(EARLY), { state: stateIn(path) });
  rmSync(join(copy, entriesPath(4)));
  const damaged = await offline(copy, { state: stateIn(path) });
  t.deepEqual(codesOf(damaged), ['bundleMissing']);
  t.true((damaged.state?.saved ?? Infinity) <= 4 * 256);
  t.deepEqual((await offline(copy, { state: stateIn(path) })).findings, damaged.findings);
});

test.serial(
  'an interrupted download continues, and leaves that were never signed do not enter the state',
  async (t) => {
    const path = newStatePath(t);
    let now = 0;
    const slowly = { now: () => (now += 1e6), progress: () => void (now += 1e6) };
    const failing = await nodeWith(LATE, (leaf, index) => {
      if (index === 1_100) throw new RpcError('UNREACHABLE');
      // No check of a single record notices this.
      return index > 600 && (decode(leaf) as CborMap).get('type') === 'confirmation'
        ? encode(new Map([...(decode(leaf) as CborMap), ['epoch', 9]]))
        : leaf;
    });
    await t.throwsAsync(online(failing, { state: stateIn(path), ...slowly }), { instanceOf: RpcError });
    t.is(stateIn(path).saved?.size, 512);
    let lowest = Infinity;
    const honest = await nodeWith(LATE, (leaf, index) => {
      lowest = Math.min(lowest, index);
      return leaf;
    });
    const others = [{ node: 'n2', reader: await nodeWith(EARLY) }];
    const continued = await online(honest, { state: stateIn(path), others });
    t.is(lowest, 512);
    t.like(continued, {
      verdict: 'intact',
      records: { certificates: LATE },
      state: { skipped: 512, saved: continued.head.size },
    });
    t.like(await online(honest, { state: stateIn(path), others }), {
      verdict: 'intact',
      state: { skipped: continued.head.size },
    });
    t.like(await offline(stage(LATE), { state: stateIn(path) }), {
      verdict: 'intact',
      state: { skipped: continued.head.size },
    });
  },
);

test.serial('a state of another verifier is not used, and is replaced', async (t) => {
  const path = newStatePath(t);
  await offline(stage(EARLY), { state: stateIn(path) });
  const file = stateIn(path);
  if (file.saved === null) throw new Error('no state was saved');
  await writeStateFile(file, { ...file.saved, verifier: new Uint8Array(32) });
  const again = await offline(stage(SOON), { state: stateIn(path) });
  t.like(again, {
    verdict: 'intact',
    state: { skipped: 0, notResumed: 'otherVerifier', saved: again.head.size },
  });
  t.deepEqual(stateIn(path).saved?.verifier, file.saved.verifier);
});

test.serial('a signed fork contradicts the state, which is kept as the proof', async (t) => {
  const { fixture, genesis, cluster } = keyedCluster();
  const logWith = (details: readonly string[]): Log => {
    const tree = new NaiveTree();
    tree.push(cluster.leaves[0] as Uint8Array);
    for (const detail of details)
      tree.push(encode({ v: 1, type: 'clockAnomaly', index: 1, time: 0, detail }));
    const size = tree.leaves.length;
    const note = fixture.note(cluster.stateMachine.checkpointPolicy(size), size, tree.root(size), [
      'n1',
      'n2',
    ]);
    return memoryLog(tree.leaves, {
      checkpoint: () => Promise.resolve({ note, size, members: new Uint8Array(0) }),
      leaves: async function* (start, end) {
        for (let index = start; index < end; index++)
          yield await Promise.resolve({ index, leaf: tree.leaves[index] as Uint8Array });
      },
      consistencyProof: (first, second) => Promise.resolve(tree.proof(first, second)),
      inclusionProof: (index, of) =>
        Promise.resolve({ leaf: tree.leaves[index] as Uint8Array, path: tree.path(index, 0, of) }),
      body: () => Promise.reject(new RpcError('NOT_FOUND')),
    });
  };
  const path = newStatePath(t);
  t.is((await online(logWith(['a', 'b']), { genesis, state: stateIn(path) })).verdict, 'intact');
  const proof = readFileSync(path);
  const fork = await online(logWith(['a', 'other', 'c']), { genesis, state: stateIn(path) });
  t.like(fork, {
    verdict: 'damaged',
    findings: [{ code: 'earlierMismatch', where: path }],
    state: { skipped: 0 },
  });
  t.deepEqual(readFileSync(path), proof);

  // A fork within the skipped part is still found, whether the auditor kept it or another node shows it.
  const forked = logWith(['other']);
  const earlier = [{ name: 'kept', note: (await forked.checkpoint()).note }];
  const log = logWith(['a', 'b']);
  t.deepEqual(codesOf(await online(log, { genesis, state: stateIn(path), earlier })), ['earlierMismatch']);
  const others = [{ node: 'n2', reader: forked }];
  t.deepEqual(codesOf(await online(log, { genesis, state: stateIn(path), others })), ['fork']);
});

test.serial('a state that cannot be written does not cost the verdict', async (t) => {
  const path = newStatePath(t);
  mkdirSync(`${path}.new`);
  const report = await offline(stage(EARLY), { state: stateIn(path) });
  t.like(report, { verdict: 'intact', state: { saved: 0 } });
  t.truthy(report.state?.saveError);
});

test.serial('a history file is compared from the start of its segment, wherever the state ends', (t) => {
  const directory = directoryFor(t);
  const tsa = new AuditedDevice();
  for (let n = 0; n < 3; n++) tsa.audit();
  const segment = new SegmentBuilder(4);
  for (const leaf of tsa.cluster.leaves.slice(4, 8)) segment.add(leaf);
  new SegmentFiles(historyDirectoryOf(directory), 4).write(segment);
  const check = new HistoryCheck(directory, 4);
  t.deepEqual(
    [2, 4, 7, 9].map((index) => check.startFor(index)),
    [2, 4, 4, 9],
  );
});

test.serial(
  'taactl says what it did not read again, and refuses a wrong state file without touching it',
  async (t) => {
    const path = newStatePath(t);
    const verify = (audits: number, ...flags: readonly string[]) =>
      taactl(['audit', 'verify', '--data-dir', stage(audits), '--genesis', genesisFile, ...flags]);
    t.like((await verify(EARLY, '--state', path, '--output', 'json')).json(), {
      state: { skipped: '0', saved: '552' },
    });
    const { code, out } = await verify(SOON, '--state', path, '--threads', '1');
    t.is(code, 0);
    t.regex(out, /not read again +the first 552 leaves: they were verified earlier/);

    const good = readFileSync(path);
    const other = join(directoryFor(t), 'other');
    await writeStateFile(
      { ...stateIn(path), path: other, genesis: new Uint8Array(32) },
      stateIn(path).saved as never,
    );
    for (const [content, message] of [
      [good.subarray(0, -1), /is damaged/],
      [good.with(1_000, (good[1_000] ?? 0) ^ 1), /is damaged/],
      [readFileSync(genesisFile), /is not a state file/],
      [readFileSync(other), /belongs to the genesis 0000/],
    ] as const) {
      writeFileSync(path, content);
      const refused = await verify(LATE, '--state', path);
      t.is(refused.code, 2);
      t.true(isOneSentence(refused.err));
      t.regex(refused.err, message);
      t.true(readFileSync(path).equals(content));
    }
    rmSync(path);
    t.regex(
      (await taactl(['audit', 'verify', '--data-dir', stage(EARLY), '--state', path])).err,
      /needs --genesis/,
    );
    t.regex((await verify(EARLY, '--state', path, '--save-checkpoint', path)).err, /the same file/);
    t.regex((await verify(EARLY, '--threads', '1.5')).err, /not a whole number/);
    t.false(existsSync(path));
  },
);
