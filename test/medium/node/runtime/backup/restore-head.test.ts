/** Tests which data `taad restore --head-only`, which restores the state and only the newest records, fetches, verifies and refuses. */

import { cpSync, existsSync, writeFileSync } from 'node:fs';
import test, { type ExecutionContext } from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { restoreCommand } from '../../../../../cmd/taad/backup.js';
import { recoveryOutline } from '#node/runtime/backup/recover.js';
import { tilesAbove, type SecondCopy } from '#node/runtime/backup/restore-head.js';
import {
  openVerifiedBackup,
  filesToFetch,
  restore,
  type RestoreOptions,
} from '#node/runtime/backup/restore.js';
import { HOUR, taiNs } from '#base/time/types.js';
import { backupStage } from '../../../../support/node/runtime/backup-stage.js';
import { genesisFixture, signGenesis } from '../../../../support/evidence/genesis-fixture.js';

/** A backup of ten bundles, one of each hour, with a kept snapshot in bundle 8. Its copy has no tiles and no checkpoints yet. */
async function fetchedHead(t: ExecutionContext, version = SUPPORTED_VERSION, keepsSnapshot = true) {
  const stage = await backupStage(t, { version });
  const { at, cluster } = stage;
  const begun = cluster.now;
  for (let hour = 0; hour < 10; hour++) {
    if (hour === 8 && keepsSnapshot) stage.digest();
    stage.records(256);
    cluster.now += HOUR;
    if (hour !== 2) continue;
    writeFileSync(at('old'), await stage.commit());
    writeFileSync(
      at('forked'),
      stage.checkpoint(undefined, { size: stage.ledger.size, root: new Uint8Array(32) }),
    );
  }
  await stage.commit();
  await stage.backUp();
  cpSync(stage.to, at('copy'), { recursive: true, filter: (path) => !/(tile|checkpoints)$/.test(path) });
  const { file: configFile, data } = stage.configuration('restored');
  const lines: string[] = [];
  const note = (line: string | number): void => void lines.push(String(line));
  return {
    stage,
    begun,
    configFile,
    data,
    lines,
    options: (secondCopy: SecondCopy, more: Partial<RestoreOptions> = {}): RestoreOptions => ({
      configFile,
      from: at('copy'),
      checkpoints: [],
      head: { secondCopy, acceptsRisk: true },
      ...more,
    }),
    run: (options: RestoreOptions) => restore(options, { say: note, warn: note, progress: note }),
    fetch: async (options: RestoreOptions): Promise<readonly string[]> => {
      const fetched: string[] = [];
      for (let files; (files = await filesToFetch(options)).length > 0; fetched.push(...files))
        for (const file of files) cpSync(at('backup', file), at('copy', file));
      return fetched.sort();
    },
  };
}

test('the head consists of all that the second copy lacks, and is restored only with consent', async (t) => {
  const { options, fetch, run, lines, configFile, data } = await fetchedHead(t);
  const secondCopy = { records: 7 * 256 + 255 };
  await t.throwsAsync(run(options(secondCopy)), { message: /entries\/007.*--list-files/ });
  const names = ['0/007', '0/008', '0/009', 'entries/007', 'entries/008', 'entries/009'];
  t.deepEqual(
    await fetch(options(secondCopy)),
    names.map((name) => `tile/${name}`),
  );
  await t.throwsAsync(run(options(secondCopy, { head: { secondCopy, acceptsRisk: false } })), {
    code: 'RESTORE_NOT_ACCEPTED',
    message: /deny every new token its Yes/,
  });
  t.false(existsSync(`${data}/VERSION`));
  await run(options(secondCopy));
  t.notRegex(lines.join(), /no record is missing/);
  t.regex(await recoveryOutline(configFile), /lacksHistory: up to 1792 of the first 1792 records/);
});

test('the head reaches back to the date of the second copy, and a damaged bundle in it needs another copy', async (t) => {
  const { stage, begun, options, fetch, run, lines } = await fetchedHead(t);
  // The records of hour 4 begin in bundle 4, and the second copy may lack some of those with its own time.
  const wanted = options({ time: taiNs(begun + 4n * HOUR) });
  await fetch(wanted);
  writeFileSync(stage.at('copy/tile/entries/004'), 'damaged');
  await t.throwsAsync(run(wanted), { code: 'BACKUP_DAMAGED', message: /entries\/004/ });
  await run({ ...wanted, alsoFrom: [stage.to] });
  t.regex(lines.join(), /the records from 1024 on are proved/);
});

test('the head includes the kept snapshot, and is compared with old checkpoints', async (t) => {
  const { stage, options, fetch, run, lines } = await fetchedHead(t);
  const comparedWith = (name: string) =>
    options({ records: stage.ledger.size }, { checkpoints: [stage.at(name)] });
  await fetch(options({ records: stage.ledger.size }));
  await t.throwsAsync(run(comparedWith('old')), { message: /tile\/0\/003/ });
  t.deepEqual(await fetch(comparedWith('old')), ['tile/0/003']);
  await t.throwsAsync(run(comparedWith('forked')), { code: 'BACKUP_OTHER_HISTORY' });
  await run(comparedWith('old'));
  t.regex(lines.join(), /the records from 2048 on are proved[^]*contained: /);
});

test('the head of a cluster that has kept no snapshot yet is its whole log', async (t) => {
  const { options, fetch, run, configFile } = await fetchedHead(t, 11, false);
  await fetch(options({ records: 2000 }));
  await run(options({ records: 2000 }));
  t.notRegex(await recoveryOutline(configFile), /lacksHistory/);
});

test('the head is refused for a new member, beside a newer second copy, and before version 11', async (t) => {
  const { stage, begun, options, run } = await fetchedHead(t);
  const configFile = stage.configuration('new', { node: 'nagoya', join: true }).file;
  await t.throwsAsync(run(options({ records: 9 }, { configFile })), {
    code: 'RESTORE_HEAD_UNFIT',
    message: /survivor of a recovery/,
  });
  for (const second of [{ records: 20_360_301 }, { time: taiNs(begun + 24n * HOUR) }])
    await t.throwsAsync(run(options(second)), {
      code: 'RESTORE_HEAD_UNFIT',
      message: /second copy would be newer/,
    });
  const earlier = await fetchedHead(t, 10);
  await t.throwsAsync(earlier.run(earlier.options({ records: 9 })), {
    code: 'RESTORE_HEAD_UNFIT',
    message: /version 11/,
  });
});

test('a whole restore reports a damaged bundle before it goes on to the next', async (t) => {
  const { stage, configFile, run, lines } = await fetchedHead(t);
  writeFileSync(stage.at('backup/tile/entries/001'), 'damaged');
  await t.throwsAsync(run({ configFile, from: stage.to, checkpoints: [] }), { code: 'BACKUP_DAMAGED' });
  t.regex(lines.join('\n'), /^256\n\S+entries\/001 is missing or damaged.*--also-from\n512\n/);
});

test('the tiles above a record end where the edge of the tree begins', (t) => {
  const above = (leaf: number): string[] =>
    tilesAbove(leaf, 2 ** 24 + 2 ** 17 + 600).map(({ level, index }) => `${level}/${index}`);
  t.deepEqual(above(70_000), ['0/273', '1/1', '2/0']);
  t.deepEqual(above(2 ** 24 + 2 ** 17), ['0/66048']);
  t.deepEqual(above(2 ** 24 + 2 ** 17 + 512), []);
});

test('the options of a restore of the head name what is wrong with them', (t) => {
  const parse =
    (...flags: string[]) =>
    () =>
      restoreCommand(['--config', 'c', '--from', 'b', ...flags]);
  t.throws(parse('--list-files'), { message: /belongs to --head-only/ });
  t.throws(parse('--head-only'), { message: /needs --second-copy/ });
  t.throws(parse('--head-only', '--second-copy', '3/1/2036'), { message: /could be two dates/ });
  for (const copy of ['412,870', '４１２８７０', '2036/3/1 9:00 JST'])
    t.notThrows(parse('--head-only', '--second-copy', copy));
});

test('a backup is refused if its genesis is not that of the node', async (t) => {
  const { stage } = await fetchedHead(t);
  const { genesis, admin } = genesisFixture();
  await t.throwsAsync(openVerifiedBackup(stage.to, signGenesis(genesis, admin), genesis), {
    code: 'RESTORE_OTHER_CLUSTER',
  });
});
