/** Tests that a cluster repairs itself without an operator when bits flip on all three nodes at once. Real processes run with each storage engine. */

import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { parse, stringify } from 'yaml';
import { auditDirectory } from '#operations/auditor/offline/audit.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { documentOf, fetchDocument, sendDocument } from '#operations/cluster-client/documents.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import { signAndSubmit } from '#operations/operator/submit-order.js';
import type { DiskEngine } from '#node/store/index.js';
import { bodyKey, bundleKey, SNAPSHOT_KEY } from '#node/store/ledger/values.js';
import { append } from '../../../support/cluster/appender.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { recordsOf, statusOf } from '../../../support/cluster/one-node.js';
import { EAGER_TRIMMING, trimPast } from '../../../support/cluster/trimming.js';
import { until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';
import { flipBit, flipInTable, type TablePart } from '../../../support/node/store/bit-flips.js';
import { diskEngines } from '../../../support/node/store/harness.js';

const document = documentOf(new Uint8Array(32), Buffer.from('the minutes of a training'));

/** Four bundles, a document, a subscriber's name, and a former name that is erased. The consensus log no longer has them. */
async function clusterWithHistory(t: ExecutionContext, engine: DiskEngine): Promise<LabCluster> {
  const cluster = await LabCluster.prepare({ directory: directoryFor(t, 'taa-flips-'), policy: LAB_POLICY });
  t.teardown(async () => {
    await cluster.close();
    if (!t.passed) for (const name of cluster.names) t.log(journalOf(cluster, name));
  });
  for (const file of cluster.files.configurations.values())
    writeFileSync(
      file,
      stringify({ ...(parse(readFileSync(file, 'utf8')) as object), store: { ...EAGER_TRIMMING, engine } }),
    );
  await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
  await cluster.register('tsa');
  const taactl = commandLine(cluster);
  for (const args of [
    ['set', '--name', 'Former Name'],
    ['set', '--name', 'Present Name'],
    ['erase', '--reason', 'asked for'],
  ]) {
    const { code, err } = await taactl('subscriber', ...args, 'subscriber-of-tsa');
    t.is(code, 0, err);
  }
  await sendDocument(cluster.operator, document);
  const entries = [{ kind: 'training', fields: { documents: [document.hash] } }] as const;
  await signAndSubmit(cluster.operator, cluster.files.administrator, { command: 'openEntry', entries });
  await append(cluster, 'tokyo', 130, 100);
  await trimPast(cluster, 100);
  return cluster;
}

const journalOf = (cluster: LabCluster, node: string): string => readFileSync(cluster.logFile(node), 'utf8');

function ledgerFiles(cluster: LabCluster, node: string, pattern: RegExp): readonly string[] {
  const ledger = join(cluster.dataDirectory(node), 'ledger');
  const names = readdirSync(ledger, { recursive: true, encoding: 'utf8' });
  return names.filter((name) => pattern.test(name)).map((name) => join(ledger, name));
}

const stopAll = (cluster: LabCluster): Promise<unknown> =>
  Promise.all(cluster.names.map((name) => cluster.process(name).stop()));

/** Waits until every node has recorded a repair after leaf `since`, and is healthy. @returns how each node repaired itself */
async function repairs(cluster: LabCluster, since: number): Promise<readonly string[]> {
  let ways: readonly string[] = [];
  await until('all repairs', async () => {
    for (const name of cluster.names)
      if ((await statusOf(cluster, name)).impairments.length > 0) return false;
    const records = (await recordsOf(cluster, 'tokyo'))
      .slice(since)
      .filter((record) => record.get('type') === 'storageDamage');
    ways = cluster.names.map((name) => {
      const own = records.filter((record) => record.get('node') === name);
      if (own[0]?.get('phase') !== 'found' || own.at(-1)?.get('phase') !== 'repaired') return '';
      // A document may be repaired in an incident of its own.
      const details = own.map((record) => record.get('detail') as string).join();
      return ['by a rebuild', 'in place'].find((way) => details.includes(way)) ?? '';
    });
    return !ways.includes('');
  });
  return ways;
}

/** For each node that chose to rebuild: when it left, and when it took part again. */
function absences(cluster: LabCluster): readonly (readonly string[])[] {
  const timeOf = (name: string, text: string): readonly string[] =>
    journalOf(cluster, name)
      .split('\n')
      .filter((line) => line.includes(text))
      .map((line) => (JSON.parse(line) as { at: string }).at);
  return cluster.names.flatMap((name) =>
    timeOf(name, 'stopping to rebuild').map((left) => [
      left,
      ...timeOf(name, '"READY"')
        .filter((time) => time > left)
        .slice(0, 1),
    ]),
  );
}

for (const engine of diskEngines) {
  test.serial(
    `${engine}: flips in value, key, index and footer on all nodes at once are repaired`,
    async (t) => {
      const cluster = await clusterWithHistory(t, engine);
      const flip = (node: string, database: string, key: Uint8Array, part: TablePart): Promise<void> =>
        flipInTable(engine, join(cluster.dataDirectory(node), 'ledger', database), key, part);
      const valueRepair = engine === 'leveldb' ? 'in place' : 'by a rebuild';
      const before = await recordsOf(cluster, 'tokyo');
      const [erased, present] = before
        .filter((record) => record.get('type') === 'subscriber')
        .map((record) => record.get('details')) as [Uint8Array, Uint8Array];

      await stopAll(cluster);
      await flip('tokyo', 'tree', bundleKey(1), 'value');
      await flip('osaka', 'tree', bundleKey(2), 'key');
      await flip('fukuoka', 'tree', bundleKey(3), 'footer');
      cluster.launch('tokyo');
      await until('tokyo answers', async () => (await statusOf(cluster, 'tokyo')).node === 'tokyo');
      await t.throwsAsync(recordsOf(cluster, 'tokyo'), { code: 'LEDGER_DAMAGED' });
      for (const name of ['osaka', 'fukuoka']) cluster.launch(name);
      t.deepEqual(await repairs(cluster, 0), [valueRepair, 'by a rebuild', 'by a rebuild']);
      t.regex(journalOf(cluster, 'osaka'), /"alarm".*"LEDGER_DAMAGED".*records 512 to 767/);
      t.regex(
        journalOf(cluster, 'osaka'),
        /by a rebuild: .*pieces restored: [1-4]"/,
        'only what was lost is fetched',
      );
      const moments = absences(cluster)
        .toSorted(([a = ''], [b = '']) => a.localeCompare(b))
        .flat();
      t.regex(moments.join(' '), /^\S+Z \S+Z/);
      t.deepEqual(moments, moments.toSorted(), 'one node at a time');

      const since = (await recordsOf(cluster, 'tokyo')).length;
      await stopAll(cluster);
      await flip('tokyo', 'index', bodyKey(present), 'value');
      const documents = join(cluster.dataDirectory('tokyo'), 'documents');
      for (const name of readdirSync(documents)) flipBit(join(documents, name), 3);
      await flip('osaka', 'tree', bundleKey(0), 'index');
      await flip('fukuoka', 'index', SNAPSHOT_KEY, 'footer');
      cluster.launch('fukuoka');
      // This flip makes LevelDB abort, after which systemd would start the node again.
      await Promise.all([
        cluster.startNode('tokyo'),
        cluster.startNode('osaka').catch(() => cluster.startNode('osaka')),
      ]);
      const connection = cluster.connect(cluster.files.administrator);
      t.teardown(() => connection.close());
      connection.preferNode('tokyo');
      t.regex(Buffer.from((await openLog(connection).body(present)).body).toString(), /Present Name/);
      connection.preferNode('tokyo');
      t.deepEqual(Buffer.from(await fetchDocument(connection, document.hash)), Buffer.from(document.bytes));
      await until('tokyo has the document again', () =>
        cluster.ask('tokyo', (node) => fetchDocument(node, document.hash)).then(() => true),
      );
      t.deepEqual(await repairs(cluster, since), [valueRepair, 'by a rebuild', 'by a rebuild']);

      // Now no ledger opens, and nothing is left of one.
      const sinceUnopenable = (await recordsOf(cluster, 'tokyo')).length;
      await stopAll(cluster);
      for (const file of ledgerFiles(cluster, 'tokyo', /MANIFEST/)) flipBit(file, 20);
      for (const file of ledgerFiles(cluster, 'osaka', /CURRENT/)) writeFileSync(file, Buffer.alloc(16));
      for (const file of ledgerFiles(cluster, 'fukuoka', /\.(ldb|sst|log)$/)) rmSync(file);
      for (const name of cluster.names) cluster.launch(name);
      t.deepEqual(await repairs(cluster, sinceUnopenable), ['by a rebuild', 'by a rebuild', 'by a rebuild']);

      for (const name of cluster.names) {
        await t.throwsAsync(
          cluster.ask(name, (node) => openLog(node).body(erased)),
          { code: 'NOT_FOUND' },
        );
        await t.notThrowsAsync(cluster.ask(name, (node) => fetchDocument(node, document.hash)));
      }
      await stopAll(cluster);
      for (const name of cluster.names) {
        const path = cluster.dataDirectory(name);
        t.deepEqual((await auditDirectory({ path, genesis: null })).findings, [], name);
        t.false(existsSync(join(path, 'ledger.damaged')), name);
      }
    },
  );
}
