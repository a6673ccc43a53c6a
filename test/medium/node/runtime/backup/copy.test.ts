/** Tests which data a backup copies from a node with a damaged ledger, and how the backup repairs its own damaged files. */

import fs, { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { NO_WRITES, type LedgerWrites } from '#audit/storage.js';
import { entriesPath, TILE_WIDTH } from '#audit/tiles.js';
import { encodeDetails } from '#state-machine/subscribers/details.js';
import { concat, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { promisifyCall } from '#node/store/index.js';
import { bodyKey } from '#node/store/ledger/values.js';
import { SMALL_LOG } from '#node/store/backup/recheck.js';
import { codeOf } from '#base/thrown.js';
import { backedUp, filesIn, onDay, spoil } from '../../../../support/node/runtime/backed-up.js';
import { requireIntact } from '../../../../support/node/runtime/backup-stage.js';
import { skipPauses } from '../../../../support/skipped-pauses.js';
import { replaceFs, systemError } from '../../../../support/replaced-fs.js';

test('a backup reports damage of the node, keeps its own sound copy, and still saves what is new', async (t) => {
  const stage = await backedUp(t);
  const write = (writes: object): Promise<void> =>
    promisifyCall((done) => stage.node.ledger.write({ ...NO_WRITES, ...writes }, done));
  await write({ erased: stage.cluster.steps.flatMap(({ bodies }) => bodies.map(({ hash }) => hash)) });
  t.regex((await stage.backUp()).warned, /tokyo lacks 2 detached bodies/);
  const damages = [
    [{ bundles: [{ index: 1, leaves: stage.cluster.leaves.slice(0, TILE_WIDTH) }] }, /tile\/entries\/001/],
    [{ tiles: [{ level: 0, index: 0, hashes: new Uint8Array(32 * TILE_WIDTH) }] }, /tile\/0\/000/],
  ] as const;
  for (const [writes, message] of damages) {
    await write(writes);
    stage.records(300);
    await stage.commit();
    await t.throwsAsync(stage.backUp(), { code: 'BACKUP_NODE_DAMAGED', message });
    t.is(await requireIntact(t, stage), stage.ledger.size);
  }
  spoil(join(stage.to, entriesPath(1)));
  await t.throwsAsync(stage.backUp(), { code: 'LEDGER_VALUE_DAMAGED' });
});

test('a daily backup copies new bodies, and reads old ones only in their turn', async (t) => {
  const stage = await backedUp(t, SMALL_LOG, onDay(0));
  const damageBodies = (): Promise<void> =>
    stage.node.ledger.databases.index.batch(
      stage.cluster.steps
        .flatMap(({ bodies }) => bodies)
        .map(({ hash }) => ({ type: 'put', key: bodyKey(hash), value: Buffer.from('damaged') })),
      false,
    );
  // After a digest, only the ledger supplies the bodies.
  const register = async (name: string): Promise<void> => {
    stage.register(name);
    await stage.commit();
    stage.digest();
    await stage.commit();
  };
  await damageBodies();
  await register('second');
  t.notRegex((await stage.backUp(onDay(0))).warned, /detached bodies/);
  t.is(filesIn(join(stage.to, 'bodies')).length, 4);
  const month = [await stage.backUp(onDay(15)), await stage.backUp(onDay(30))];
  t.regex(month.map(({ warned }) => warned).join(), /tokyo lacks \d detached bodies/);
  t.is(await requireIntact(t, stage), stage.ledger.size);
  await register('third');
  await damageBodies();
  await t.throwsAsync(stage.backUp(onDay(30)), { message: /the body \w+ is missing or damaged/ });
});

test('a run writes each damaged or missing file again, and leaves the sound backup', async (t) => {
  const stage = await backedUp(t);
  const contents = (): readonly string[] =>
    filesIn(stage.to).map((name) => `${name} ${hexOf(sha256(readFileSync(join(stage.to, name))))}`);
  const sound = contents();
  const data = filesIn(stage.to).filter((name) => !name.startsWith('head'));
  for (const harm of [spoil, rmSync]) {
    for (const name of data) harm(join(stage.to, name));
    t.true((await stage.backUp()).warned.startsWith(`${data.length} files were damaged`));
    t.deepEqual(contents(), sound);
  }
});

test('a daily run finds a missing file at once, and a damaged one with --full or within a month', async (t) => {
  const stage = await backedUp(t, SMALL_LOG, onDay(0));
  const file = join(stage.to, entriesPath(7));
  const sound = readFileSync(file);
  const isSoundAfter = async (...runs: readonly object[]): Promise<boolean> => {
    for (const options of runs) await stage.backUp(options);
    return existsSync(file) && readFileSync(file).equals(sound);
  };
  rmSync(file);
  t.true(await isSoundAfter(onDay(0)));
  spoil(file);
  t.false(await isSoundAfter(onDay(0)), 'a daily run does not read everything');
  t.true(await isSoundAfter({ ...onDay(0), full: true }));
  spoil(file);
  t.true(await isSoundAfter(onDay(15), onDay(30)));
});

type Stage = Awaited<ReturnType<typeof backedUp>>;

const write = ({ node }: Stage, writes: Partial<LedgerWrites>): Promise<void> =>
  promisifyCall((done) => node.ledger.write({ ...NO_WRITES, ...writes }, done));

const bodiesOf = ({ cluster }: Stage) => cluster.steps.flatMap(({ bodies }) => bodies);

test('a first backup takes nothing from a node that the published tree or a hash contradicts', async (t) => {
  const damages: Record<string, (stage: Stage) => Promise<void>> = {
    'a bundle': (stage) =>
      write(stage, { bundles: [{ index: 1, leaves: stage.cluster.leaves.slice(0, TILE_WIDTH) }] }),
    'a checkpoint': (stage) =>
      write(stage, { checkpoints: [{ size: 5, note: Buffer.from('no checkpoint') }], oldCheckpoints: true }),
    'a body': (stage) =>
      write(stage, { bodies: bodiesOf(stage).map((body) => ({ ...body, bytes: Buffer.from('another') })) }),
  };
  for (const [what, damage] of Object.entries(damages)) {
    const stage = await backedUp(t);
    await damage(stage);
    const to = stage.at('first');
    await t.throwsAsync(stage.backUp({ to }), { code: 'LEDGER_VALUE_DAMAGED' }, what);
    t.false(existsSync(join(to, 'head')), what);
  }
});

test('a run fails if a body that no order has erased is lost at the node and in the backup', async (t) => {
  const stage = await backedUp(t);
  const head = readFileSync(join(stage.to, 'head'));
  await write(stage, { erased: bodiesOf(stage).map(({ hash }) => hash) });
  const [body = ''] = filesIn(stage.to).filter((name) => name.startsWith('bodies/'));
  for (const harm of [spoil, rmSync]) {
    harm(join(stage.to, body));
    await t.throwsAsync(stage.backUp(), { code: 'BACKUP_DAMAGED' });
    t.deepEqual(readFileSync(join(stage.to, 'head')), head);
  }
});

test.serial('a node that lacks old records, or what is published, leaves the backup as it is', async (t) => {
  const stage = await backedUp(t, 1);
  const head = readFileSync(join(stage.to, 'head'));
  skipPauses(t);
  const size = stage.ledger.size + 1;
  const note = stage.checkpoint(undefined, { size, root: new Uint8Array(32) });
  await write(stage, { checkpoints: [{ size, note }] });
  await t.throwsAsync(stage.backUp(), { code: 'BACKUP_NOT_YET', message: /does not hold what is published/ });
  const next = { kind: 'bundle', index: 0 } as const;
  await write(stage, { origin: { appliedIndex: 1, appliedTerm: 1, time: 1n, size, present: 0, next } });
  await t.throwsAsync(stage.backUp(), { code: 'BACKUP_NOT_YET', message: /lacks old records/ });
  t.deepEqual(readFileSync(join(stage.to, 'head')), head);
});

test('a folder of a backup that cannot be listed is not taken for an empty one', async (t) => {
  const stage = await backedUp(t, 1);
  writeFileSync(join(stage.to, 'keys'), '');
  await t.throwsAsync(stage.backUp(), { code: 'DIRECTORY_UNUSABLE' });
});

test('erased personal data leaves the backup in a daily run, although the node has not removed it yet', async (t) => {
  // A smaller log is read in full by every run.
  const stage = await backedUp(t, SMALL_LOG, onDay(0));
  const salt = new Uint8Array(16);
  const setName = (name: string, replaces: Uint8Array | null): Uint8Array => {
    const body = encodeDetails({ name, language: 'en', contacts: [] });
    const details = sha256(concat([salt, body]));
    stage.order({ command: 'setSubscriber', subscriber: 's', replaces, details, again: null }, body, salt);
    return details;
  };
  const isInNextBackup = async (text: string): Promise<boolean> => {
    await stage.commit();
    stage.digest();
    await stage.commit();
    await stage.backUp(onDay(0));
    return filesIn(stage.to).some((name) => readFileSync(join(stage.to, name)).includes(text));
  };
  const former = setName('the former name', null);
  t.true(await isInNextBackup('the former name'));
  setName('the new name', former);
  stage.order({ command: 'eraseSubscriber', subscriber: 's', reason: 'on request' });
  t.false(await isInNextBackup('the former name'));
  await requireIntact(t, stage);
});

test.serial(
  'a fault of the backup’s disk while an old file is mended is not blamed on the node',
  async (t) => {
    const stage = await backedUp(t, TILE_WIDTH);
    const file = join(stage.to, entriesPath(0));
    rmSync(file);
    const { openSync } = fs;
    const restore = replaceFs(t, fs, 'openSync', (...given: Parameters<typeof openSync>): number => {
      if (given[0] !== file || !existsSync(file)) return openSync(...given);
      // Only the reading back fails, so the backup has a sound copy afterwards.
      restore();
      throw systemError('EIO');
    });
    const error = await t.throwsAsync(stage.backUp(), { message: /EIO/ });
    t.notRegex(codeOf(error) ?? '', /NODE_DAMAGED/);
  },
);
