/**
 * Damages each kind of file of a data directory and of a backup in turn. The file must be repaired, or refused with a remedy that the test
 * then follows.
 */

import { cpSync, existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { readLastRuns } from '#node/runtime/backup/last-runs.js';
import type { StoredLog } from '#raft/storage.js';
import { isSalvaged } from '#node/store/damage/rebuild.js';
import {
  DocumentFiles,
  openDataDirectory,
  promisifyCall,
  StoreError,
  type DataDirectory,
  type DiskEngine,
} from '#node/store/index.js';
import { backupStage, requireIntact } from '../../../../support/node/runtime/backup-stage.js';
import { harms } from '../../../../support/node/store/bit-flips.js';
import { diskEngines } from '../../../../support/node/store/harness.js';

/** The engines' journals for people, and the empty files of locks. */
const UNREAD = /\/LOG(\.old.*)?$|lock\/(LOCK|\d+\.log)$/;

/** The largest file of each kind. Files are of one kind if their names differ only in numbers and hashes. */
function oneOfEachKind(path: string): readonly string[] {
  const files = readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((name) => statSync(join(path, name)).isFile() && !UNREAD.test(name))
    .sort((a, b) => statSync(join(path, a)).size - statSync(join(path, b)).size);
  return [...new Map(files.map((name) => [name.replace(/[0-9a-f]{16,}|\d{3,}/g, ''), name])).values()].sort();
}

function reset(path: string, model: string): void {
  rmSync(path, { recursive: true, force: true });
  cpSync(model, path, { recursive: true });
}

async function backedUp(t: ExecutionContext, engine: DiskEngine) {
  t.timeout(600_000);
  const stage = await backupStage(t, { engine });
  stage.register('tsa');
  const plan = stage.document('the plan');
  stage.records(520);
  await stage.commit();
  stage.digest();
  await stage.commit();
  await stage.backUp();
  return { ...stage, plan };
}

type Stage = Awaited<ReturnType<typeof backedUp>>;

/** What an operator does on reading each remedy. */
const remediesFor = ({ data, files }: Stage): readonly (readonly [RegExp, () => void])[] => [
  [/write the line 4 into VERSION/, () => writeFileSync(join(data, 'VERSION'), '4\n')],
  [/Copy the cluster's genesis file there/, () => writeFileSync(join(data, 'genesis'), files.genesis)],
  [
    /identity.*from a copy of this same directory/,
    () => cpSync(`${data}.sound/identity`, join(data, 'identity')),
  ],
  [
    /lock holds no data: .* empty it/,
    () => readdirSync(join(data, 'lock')).forEach((name) => rmSync(join(data, 'lock', name))),
  ],
];

/** Starts the node's store, if need be after a remedy. Null if the node must be replaced, because it may have forgotten a promise. */
async function startDespite(
  t: ExecutionContext,
  stage: Stage,
  name: string,
  tolerated: () => void,
): Promise<DataDirectory | null> {
  const damage = {
    tolerated,
    rebuilding: () => undefined,
    notRebuilt: (why: string) => t.fail(`${name}: ${why}`),
  };
  const start = (): Promise<DataDirectory> =>
    openDataDirectory({
      ...stage.node.identity,
      path: stage.data,
      genesisBytes: stage.files.genesis,
      damage,
    });
  try {
    return await start();
  } catch (error) {
    if (!(error instanceof StoreError) || name.startsWith('ledger')) throw error;
    t.true(error.message.includes(name.replace(/\/.*/, '')), `${name}: ${error.message}`);
    if (/^(raft|guard|witness)/.test(name) && error.remedy.includes('taactl node replace')) return null;
    remediesFor(stage).find(([words]) => words.test(error.message))?.[1]();
    return start();
  }
}

async function hasAllRecords({ ledger }: DataDirectory, { cluster }: Stage): Promise<boolean> {
  const read = (index: number): Promise<readonly Uint8Array[] | null> =>
    promisifyCall<readonly Uint8Array[] | null>((done) => ledger.readBundle(index, done)).catch(() => null);
  const snapshot = await promisifyCall<{ size: number } | null>((done) => ledger.loadSnapshot(done));
  const leaves = [...((await read(0)) ?? []), ...((await read(1)) ?? [])];
  return (
    snapshot?.size === cluster.leaves.length &&
    Buffer.concat(leaves).equals(Buffer.concat(cluster.leaves.slice(0, 512)))
  );
}

for (const engine of diskEngines) {
  test.serial(
    `${engine}: a node starts after damage to any file of its directory, or names the remedy`,
    async (t) => {
      const stage = await backedUp(t, engine);
      const { data, node: first } = stage;
      await promisifyCall((done) => first.ledger.sync(done));
      await first.close();
      // Opening moves the values into tables, and the sync then writes to the new write-ahead files.
      const second = await openDataDirectory({ ...first.identity, path: data });
      await promisifyCall((done) => second.ledger.sync(done));
      await second.close();
      reset(`${data}.sound`, data);
      // Only a backup reads its own working files.
      const isOfBackups = (name: string): boolean => /^(backup|last-backups)\//.test(name);
      for (const name of oneOfEachKind(data))
        for (const [how, harm] of harms) {
          const title = `${name} ${how}`;
          reset(data, `${data}.sound`);
          harm(join(data, name));
          if (isOfBackups(name)) {
            await stage.backUp();
            t.like(await readLastRuns(data, 'local'), { failure: null }, title);
            continue;
          }
          const reports: string[] = [];
          const node = await startDespite(t, stage, name, () => reports.push('damage'));
          if (node === null) continue;
          // Only the loss of a table may cost values. The node then knows, and fetches them (test/slow/cluster/faults/flipped-bits.test.ts).
          const fetches = /\.(ldb|sst)$/.test(name) && (isSalvaged(node.directory) || reports.length > 0);
          t.true(fetches || (await hasAllRecords(node, stage)), title);
          if (node.suspect === null)
            t.like(
              await promisifyCall<StoredLog>((done) => node.log.load(done)),
              { lastIndex: stage.cluster.index },
              title,
            );
          else t.regex(name, /^raft/);
          await node.close();
          if (name !== stage.plan.name) continue;
          const documents = await DocumentFiles.open(node.directory.documents);
          const hash = Buffer.from(name.slice('documents/'.length), 'hex');
          t.is(await promisifyCall((done) => documents.get(hash, done)), null, title);
        }
    },
  );

  test.serial(
    `${engine}: a backup with any one file damaged is restored, and mended by the next run`,
    async (t) => {
      const stage = await backedUp(t, engine);
      const { to } = stage;
      const { file, data } = stage.configuration('again', { store: { engine } });
      const second = stage.at('second');
      reset(second, to);
      const restore = async (...further: string[]): Promise<string> => {
        rmSync(data, { recursive: true, force: true });
        return (await stage.restore(file, [], to, further)).warned;
      };
      for (const name of oneOfEachKind(to))
        for (const [how, harm] of harms) {
          const title = `${name} ${how}`;
          reset(to, second);
          harm(join(to, name));
          // Earlier releases write no copy of the head, so its absence is no damage.
          if (name.startsWith('lock') || title === 'head.copy deleted') {
            await stage.backUp();
            t.true(existsSync(join(to, 'head.copy')), title);
            continue;
          }
          t.true(JSON.stringify((await stage.audit()).findings).includes(name), title);
          const alone = await restore().catch(String);
          t.true(alone.includes(name), `${title}: ${alone}`);
          t.is(existsSync(join(data, 'VERSION')), !/^(tile\/entries|bodies)/.test(name), title);
          if (alone.includes('--also-from')) t.regex(await restore(second), /taken from .*second$/, title);
          t.is(await requireIntact(t, stage, data), stage.ledger.size, title);
          t.is(readFileSync(join(data, stage.plan.name), 'utf8'), 'the plan', title);
          t.true((await stage.backUp()).warned.includes(name), title);
          t.deepEqual(readFileSync(join(to, name)), readFileSync(join(second, name)), title);
        }
    },
  );
}
