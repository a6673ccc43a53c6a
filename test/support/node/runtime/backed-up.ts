/** Builds a test node with some data of every kind, and a backup of that node, for tests that then damage, extend or restore the backup. */

import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import type { BackupOptions } from '#node/runtime/backup/index.js';
import { flipBit } from '../store/bit-flips.js';
import { backupStage } from './backup-stage.js';

/** The options of a run on that day of a test's calendar. */
export const onDay = (day: number) => ({ nowMs: (20_000 + day) * 86_400_000 });

/** The files of a backup, without those of its lock. */
export const filesIn = (path: string): readonly string[] =>
  readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((name) => !name.startsWith('lock') && statSync(join(path, name)).isFile())
    .sort();

export const spoil = (file: string): void => flipBit(file, statSync(file).size >> 1, 1);

/** The log has two detached bodies, a document, two checkpoints and a kept snapshot. */
export async function backedUp(t: ExecutionContext, records = 600, options: Partial<BackupOptions> = {}) {
  const stage = await backupStage(t);
  stage.register('tsa');
  const plan = stage.document('the plan of Taro');
  stage.records(records);
  await stage.commit();
  const firstSize = stage.ledger.size;
  stage.digest();
  stage.records(3);
  await stage.commit();
  await stage.backUp(options);
  return { ...stage, plan, firstSize };
}

export async function backedUpWithKeys(t: ExecutionContext) {
  const stage = await backedUp(t);
  const keysPassphraseFile = stage.at('safe.pass');
  writeFileSync(keysPassphraseFile, 'a long sentence\n', { mode: 0o600 });
  await stage.backUp({ keysPassphraseFile });
  return { ...stage, keysPassphraseFile, copies: join(stage.to, 'keys/tokyo') };
}
