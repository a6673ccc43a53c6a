/**
 * Tests with real processes that a node catches up from a Raft snapshot and Merkle tiles, and cosigns again, after the other nodes have
 * trimmed the Raft entries that it lacks. Then the node loses a block of its Raft log on disk, and repairs the log in place.
 */
import { randomBytes } from 'node:crypto';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { auditDirectory } from '#operations/auditor/offline/audit.js';
import type { LedgerOrigin } from '#audit/storage.js';
import { ledgerDatabases } from '#node/store/directory-files.js';
import { engineAt } from '#node/store/engines/engine.js';
import { promisifyCall, openDataDirectory, openForInspection, recordedEngine } from '#node/store/index.js';

import { journalEngine } from '#node/store/journal/journal.js';
import { openKeyValueStore } from '#node/store/engines/kv.js';
import { bundleKey } from '#node/store/ledger/values.js';
import { BLOCKS_END, blockKey } from '#node/store/raft-log/outline.js';
import { append } from '../../../support/cluster/appender.js';
import { leaderOf } from '../../../support/cluster/one-node.js';
import { EAGER_TRIMMING, trimPast } from '../../../support/cluster/trimming.js';
import { until } from '../../../support/cluster/until.js';
import type { Status } from '#operations/cluster-client/messages.js';
import { hexOf } from '#base/bytes.js';

const directory = mkdtempSync(join(tmpdir(), 'taa-left-behind-'));
let cluster: LabCluster | null = null;

test.after.always(async () => {
  await cluster?.close();
  rmSync(directory, { recursive: true, force: true });
});

async function statuses(running: LabCluster): Promise<ReadonlyMap<string, Status>> {
  const answers = await running.operator.callAll('GetStatus', {});
  return new Map(
    answers.flatMap((answer) => ('value' in answer ? [[answer.node, answer.value] as const] : [])),
  );
}

/** Appends `entries` log entries with eight records each, which shrink as those of audits do. */
const appendTo = async (running: LabCluster, entries: number): Promise<void> =>
  append(running, await leaderOf(running), entries, 600, (bytes) => Buffer.alloc(bytes, randomBytes(100)));

/** Waits until all nodes have the same tree, and `name` has cosigned a size that was reached after this call. */
async function whole(running: LabCluster, name: string): Promise<void> {
  const before = Math.max(...[...(await statuses(running)).values()].map(({ logSize }) => Number(logSize)));
  await appendTo(running, 3);
  await until(`${name} has the same tree, and cosigns it`, async () => {
    const states = await statuses(running);
    const roots = new Set([...states.values()].map(({ root }) => hexOf(root)));
    const leader = [...states.values()].find(({ role }) => role === 'leader');
    const cosigned = Number(leader?.nodes.find(({ node }) => node === name)?.cosignedSize ?? 0);
    const well = [...states.values()].every(({ impairments }) => impairments.length === 0);
    return states.size === 3 && roots.size === 1 && cosigned > before && well;
  });
}

const logOf = async (running: LabCluster, name: string): Promise<{ first: number; last: number }> => {
  const opened = await openForInspection(running.dataDirectory(name));
  try {
    const { firstIndex, lastIndex } = await opened.log.verifyAll();
    await opened.ledger.verifyAll();
    return { first: firstIndex, last: lastIndex };
  } finally {
    await opened.close();
  }
};

/** Audits the data directory of a stopped node, which must be without findings. */
async function audited(t: ExecutionContext, running: LabCluster, name: string): Promise<void> {
  const report = await auditDirectory({ path: running.dataDirectory(name), genesis: null });
  t.deepEqual(report.findings, [], name);
  t.true((report.log?.replayedAfter ?? 0) > 0, `the log of ${name} was trimmed`);
}

/** A copy of the data directory, as if the node had been killed while it was still fetching its first records. */
async function copyOfFilling(running: LabCluster, name: string): Promise<string> {
  const path = join(directory, 'filling');
  cpSync(running.dataDirectory(name), path, { recursive: true });
  const engine = (await recordedEngine(path)) ?? 'leveldb';
  const { clusterId } = running.files.plan;
  const opened = await openDataDirectory({ path, clusterId, nodeId: name, engine });
  const origin = await promisifyCall<LedgerOrigin | null>((done) => opened.ledger.loadOrigin(done));
  if (origin === null) throw new Error(`${name} did not begin with a snapshot`);
  const next = { kind: 'bundle', index: 0 } as const;
  const nothing = { bundles: [], tiles: [], bodies: [], checkpoints: [] };
  await promisifyCall<undefined>((done) =>
    opened.ledger.write({ ...nothing, origin: { ...origin, next } }, done),
  );
  await opened.close();
  const [tree] = ledgerDatabases(join(path, 'ledger'));
  const bundles = await openKeyValueStore(await engineAt(engine, tree));
  await bundles.batch([{ type: 'del', key: bundleKey(0) }], true);
  await bundles.close();
  return path;
}

/** A bit of the first bundle flips, which is a compressed one. */
async function damageBundle(running: LabCluster, name: string): Promise<void> {
  const path = running.dataDirectory(name);
  const [tree] = ledgerDatabases(join(path, 'ledger'));
  const database = await openKeyValueStore(await engineAt((await recordedEngine(path)) ?? 'leveldb', tree));
  const key = bundleKey(0);
  const value = Uint8Array.from((await database.get(key)) ?? []);
  if (value[0] !== 2) throw new Error('the bundle is not compressed');
  value[1000] = (value[1000] ?? 0) ^ 8;
  await database.batch([{ type: 'put', key, value }], true);
  await database.close();
}

test.serial(
  'a node beyond the trimmed logs catches up, cosigns again, and repairs a damaged log',
  async (t) => {
    t.timeout(600_000);
    cluster = await LabCluster.start({ directory, policy: LAB_POLICY, store: EAGER_TRIMMING });
    const running = cluster;
    await appendTo(running, 40);
    const leader = await leaderOf(running);
    const away = running.names.find((name) => name !== leader) as string;
    await running.process(away).kill();
    const reached = (await logOf(running, away)).last;
    await appendTo(running, 100);
    await trimPast(running, reached + 50);
    await running.startNode(away);
    await whole(running, away);
    await running.process(away).stop();
    const caught = await logOf(running, away);
    t.true(caught.first > reached + 1, `its log begins at ${caught.first}, it had ended at ${reached}`);
    await audited(t, running, away);
    const copy = await copyOfFilling(running, away);
    const unfinished = await auditDirectory({ path: copy, genesis: null });
    t.deepEqual(
      unfinished.findings.map(({ code }) => code),
      ['stillFetched'],
    );
    t.is(unfinished.verdict, 'incomplete');

    const raft = join(running.dataDirectory(away), 'raft');
    const database = await openKeyValueStore(journalEngine(raft));
    const keys: Uint8Array[] = [];
    await database.iterate({ gte: blockKey(0), lt: BLOCKS_END }, (key) => keys.push(key.slice()) > 0);
    await database.batch([{ type: 'del', key: keys[keys.length >> 1] as Uint8Array }], true);
    await database.close();
    await running.startNode(away).catch(() => undefined);
    await whole(running, away);
    const log = readFileSync(running.logFile(away), 'utf8');
    t.regex(log, /"code":"LOG_SUSPECT".*LOG_HOLE: .*fetched again from the other nodes/);
    t.regex(log, /"code":"LOG_REPAIRED"/);
    await running.process(away).stop();
    await logOf(running, away);

    await damageBundle(running, away);
    const { findings } = await auditDirectory({ path: running.dataDirectory(away), genesis: null });
    t.regex(findings.map(({ detail }) => detail).join('; '), /bundle 0 is damaged/);
    rmSync(join(running.dataDirectory(away), 'ledger'), { recursive: true });
    await running.startNode(away);
    await whole(running, away);
    await running.process(away).stop();
    await audited(t, running, away);
    await running.process(leader).stop();
    await audited(t, running, leader);
  },
);
