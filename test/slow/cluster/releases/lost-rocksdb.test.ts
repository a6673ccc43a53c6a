/**
 * Tests that real nodes move from RocksDB to LevelDB when they lose the RocksDB binary, as when a tarball on arm64 is upgraded and RocksDB
 * is not compiled again. In one case the nodes lose the binary one by one, under load. In another case all nodes lose it at once, and the
 * cluster continues with the data of the one node on which the binary is reinstalled.
 */

import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { recordedEngine } from '#node/store/index.js';
import { Appender, append } from '../../../support/cluster/appender.js';
import { handLeadershipTo, leaderOf, statusOf, wholeLog } from '../../../support/cluster/one-node.js';
import { originalBinary, PREBUILT, withBinaries } from '../../../support/node/store/rocksdb-binaries.js';
import { EAGER_TRIMMING, trimPast } from '../../../support/cluster/trimming.js';
import { until } from '../../../support/cluster/until.js';

const directory = mkdtempSync(join(tmpdir(), 'taa-lost-rocksdb-'));
const withoutRocksdb = { environment: withBinaries(join(directory, 'no-binary'), {}) };
const clusters: LabCluster[] = [];
/** Their records fill three bundles of the ledger. */
const ENTRIES = 100;

test.after.always(async () => {
  for (const cluster of clusters) await cluster.close();
  rmSync(directory, { recursive: true, force: true });
});

/** Its logs no longer reach back to the first entry. */
async function trimmedCluster(name: string): Promise<LabCluster> {
  const cluster = await LabCluster.start({
    directory: join(directory, name),
    policy: LAB_POLICY,
    store: EAGER_TRIMMING,
  });
  clusters.push(cluster);
  await append(cluster, await leaderOf(cluster), ENTRIES, 600);
  await trimPast(cluster, ENTRIES / 2);
  return cluster;
}

const journalOf = (cluster: LabCluster, name: string): string => readFileSync(cluster.logFile(name), 'utf8');
const oldLedger = (cluster: LabCluster, name: string): string =>
  join(cluster.dataDirectory(name), 'ledger.rocksdb');

const isMoved = (cluster: LabCluster, name: string): boolean =>
  /"code":"LEDGER_MOVED".*the old one was removed/.test(journalOf(cluster, name)) &&
  !existsSync(oldLedger(cluster, name));

/** Records that are acknowledged one after the other, by any node that answers. */
class Load {
  readonly acknowledged: string[] = [];
  #isOver = false;
  readonly #running: Promise<void>;

  constructor(cluster: LabCluster) {
    this.#running = this.#run(cluster);
  }

  /** Waits until ten more records are acknowledged. */
  async continues(): Promise<void> {
    const wanted = this.acknowledged.length + 10;
    await until('more acknowledged records', () => this.acknowledged.length >= wanted);
  }

  async end(): Promise<void> {
    this.#isOver = true;
    await this.#running;
  }

  async #run(cluster: LabCluster): Promise<void> {
    let appender: Appender | null = null;
    for (let number = 0; !this.#isOver; number++) {
      appender ??= new Appender(cluster, cluster.names[number % cluster.names.length] as string);
      const record = `load ${number};`;
      const answered = appender.append([Buffer.from(record)]).then(
        () => true,
        () => false,
      );
      if (await Promise.race([answered, sleep(5_000, false)])) this.acknowledged.push(record);
      else {
        appender.close();
        appender = null;
      }
      await sleep(100);
    }
    appender?.close();
  }
}

async function sameLogs(cluster: LabCluster): Promise<string> {
  let text = '';
  await until('three equal logs', async () => {
    const logs = await Promise.all(cluster.names.map((name) => wholeLog(cluster, name)));
    const texts = new Set(logs.map((log) => Buffer.concat(log).toString('latin1')));
    text = [...texts][0] ?? '';
    return texts.size === 1;
  });
  return text;
}

test.serial('three nodes that lose RocksDB one by one move to LevelDB, under load', async (t) => {
  t.timeout(600_000);
  const cluster = await trimmedCluster('rolling');
  const load = new Load(cluster);
  t.teardown(() => load.end());
  for (const [at, name] of cluster.names.entries()) {
    t.is((await statusOf(cluster, name)).storageEngine, 'rocksdb');
    await (at === 1 ? cluster.process(name).kill() : cluster.process(name).stop());
    const switched = cluster.launch(name, withoutRocksdb);
    if (at > 0) {
      // In the middle of the move, or right after it. The move goes on, also on the last node, where RocksDB loads again.
      await until(
        'the move to begin',
        async () => (await recordedEngine(cluster.dataDirectory(name))) === 'leveldb',
      );
      await switched.kill();
      cluster.launch(name, at === 1 ? withoutRocksdb : {});
    }
    await cluster.process(name).ready();
    await until(`${name} has moved`, () => isMoved(cluster, name));
    t.regex(journalOf(cluster, name), /"code":"STORE_ENGINE".*built anew in LevelDB/);
    t.is((await statusOf(cluster, name)).storageEngine, 'leveldb');
    t.is(await recordedEngine(cluster.dataDirectory(name)), 'leveldb');
    await load.continues();
  }
  await load.end();
  const log = await sameLogs(cluster);
  t.deepEqual(
    load.acknowledged.filter((record) => !log.includes(record)),
    [],
  );
  await cluster.close();
});

test.serial(
  'three nodes that lose RocksDB at once lose no record, say what helps, and go on after it',
  async (t) => {
    t.timeout(600_000);
    const cluster = await trimmedCluster('at-once');
    const records = await sameLogs(cluster);
    const [first, second, third] = cluster.names as [string, string, string];
    // A peer can fetch only from a node whose ledger and snapshot are not behind its own, and stops at the same moment leave that to chance.
    // So the node that gets RocksDB back goes on past the second one; those two then have a quorum for whatever the third has.
    await handLeadershipTo(cluster, first);
    await cluster.process(second).stop();
    await append(cluster, first, 1, 600);
    await trimPast(cluster, Number((await statusOf(cluster, first)).appliedIndex));
    await Promise.all([first, third].map((name) => cluster.process(name).stop()));
    for (const name of cluster.names) cluster.launch(name, withoutRocksdb);
    const remedy =
      /"code":"CATCHING_UP".*no other node has answered that it has all of its records; nothing was changed or lost.*npm run build-rocksdb/;
    for (const name of cluster.names) {
      await until(`${name} says what helps`, () => remedy.test(journalOf(cluster, name)));
      t.is(await recordedEngine(cluster.dataDirectory(name)), 'rocksdb');
      t.false(existsSync(oldLedger(cluster, name)));
    }
    await cluster.process(first).stop();
    await cluster.startNode(first);
    t.is((await statusOf(cluster, first)).storageEngine, 'rocksdb');
    for (const name of [second, third]) await until(`${name} has moved`, () => isMoved(cluster, name));
    await append(cluster, await leaderOf(cluster), 5, 600);
    t.true((await sameLogs(cluster)).startsWith(records));
    await cluster.close();
  },
);

test.serial('after npm ci by hand, a node keeps its ledger and names the build', async (t) => {
  t.timeout(600_000);
  const cluster = await LabCluster.start({
    directory: join(directory, 'unbuilt'),
    policy: LAB_POLICY,
  });
  clusters.push(cluster);
  const name = cluster.names[0] as string;
  await cluster.process(name).stop();
  const environment = withBinaries(join(directory, 'npm-ci'), { [PREBUILT]: originalBinary() });
  cluster.launch(name, { environment });
  await until('the refusal', () => /ENGINE_UNAVAILABLE.*`npm run build`/.test(journalOf(cluster, name)));
  await cluster.process(name).kill();
  t.false(existsSync(oldLedger(cluster, name)));
  await cluster.startNode(name);
  t.is((await statusOf(cluster, name)).storageEngine, 'rocksdb');
  await cluster.close();
});
