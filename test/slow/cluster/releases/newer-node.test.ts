/**
 * Real processes. A cluster runs under Node 20 with RocksDB, of which the package does not load under newer versions. It goes on under
 * Node 24: node by node while it is used, or, after all were switched at once, from the one whose ledger is moved by the command.
 */

import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { recordedEngine } from '#node/store/index.js';
import { Appender, append } from '../../../support/cluster/appender.js';
import { nodeBinary, runBy } from '../../../support/cluster/builds/node-binary.js';
import { handLeadershipTo, leaderOf, statusOf, wholeLog } from '../../../support/cluster/one-node.js';
import { EAGER_TRIMMING, trimPast } from '../../../support/cluster/trimming.js';
import { until } from '../../../support/cluster/until.js';

const older = nodeBinary(20);
const newer = nodeBinary(24);
const program = join(process.cwd(), 'dist', 'cmd', 'taad.js');
/** How the processes are started before and after the switch. */
const before = { wrapper: runBy(older), program };
const after = { wrapper: runBy(newer), program };
const directory = mkdtempSync(join(tmpdir(), 'taa-newer-node-'));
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
    process: before,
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

test.serial('three nodes with RocksDB are switched to a newer Node one by one, under load', async (t) => {
  t.timeout(600_000);
  const cluster = await trimmedCluster('rolling');
  const load = new Load(cluster);
  t.teardown(() => load.end());
  for (const [at, name] of cluster.names.entries()) {
    t.is((await statusOf(cluster, name)).storageEngine, 'rocksdb');
    await (at === 1 ? cluster.process(name).kill() : cluster.process(name).stop());
    const switched = cluster.launch(name, after);
    if (at === 1) {
      // In the middle of the move, or right after it.
      await until('the move to begin', () => existsSync(oldLedger(cluster, name)) || isMoved(cluster, name));
      await switched.kill();
      cluster.launch(name, after);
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
  'three nodes that are switched at once lose nothing, say what helps, and go on after it',
  async (t) => {
    t.timeout(600_000);
    const cluster = await trimmedCluster('at-once');
    const records = await sameLogs(cluster);
    const [first, second, third] = cluster.names as [string, string, string];
    // A peer can fetch only from a node whose ledger and snapshot are not behind its own, and stops at the same moment leave that to chance.
    // So the node that is moved by the command goes on past the second one; those two then have a quorum for whatever the third has.
    await handLeadershipTo(cluster, first);
    await cluster.process(second).stop();
    await append(cluster, first, 1, 600);
    await trimPast(cluster, Number((await statusOf(cluster, first)).appliedIndex));
    await Promise.all([first, third].map((name) => cluster.process(name).stop()));
    for (const name of cluster.names) cluster.launch(name, after);
    const remedy =
      /"code":"CATCHING_UP".*no other node has answered that it has all of its records; nothing was changed or lost.*taad\.js move-ledger/;
    for (const name of cluster.names) {
      await until(`${name} says what helps`, () => remedy.test(journalOf(cluster, name)));
      t.is(await recordedEngine(cluster.dataDirectory(name)), 'rocksdb');
      t.false(existsSync(oldLedger(cluster, name)));
    }
    await cluster.process(first).stop();
    const configuration = cluster.files.configurations.get(first) as string;
    const said = execFileSync(older, [program, 'move-ledger', '--config', configuration], {
      encoding: 'utf8',
    });
    t.regex(
      said,
      /was moved from rocksdb to leveldb, read back and compared: \d+ values, .* in .* s\. Start the node/,
    );
    await cluster.startNode(first, after);
    for (const name of [second, third]) await until(`${name} has moved`, () => isMoved(cluster, name));
    await append(cluster, await leaderOf(cluster), 5, 600);
    t.true((await sameLogs(cluster)).startsWith(records));
    await cluster.close();
  },
);
