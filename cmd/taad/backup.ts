/** `taad backup`, `taad offsite` and `taad restore`: their options, and what they print. */

import { constants, setPriority } from 'node:os';
import { backUp, type BackupOutput } from '#node/runtime/backup/index.js';
import { copyOffsite, isKeepDays } from '#node/runtime/backup/offsite.js';
import { filesToFetch, restore } from '#node/runtime/backup/restore.js';
import type { SecondCopy } from '#node/runtime/backup/restore-head.js';
import { readInstant } from '#platform/files/written-instant.js';
import { WrittenValueError } from '#platform/files/written-value.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { formatRoughly } from '#base/time/duration-text.js';
import { NS_PER_MS } from '#base/time/types.js';
import { parseOptions, missingArgument, usageError, type Action } from './options.js';

const PROGRESS_INTERVAL_MS = 5_000;

function createProgressReporter(): BackupOutput {
  let lastReportedAt = performance.now();
  let first: { readonly records: number; readonly at: number } | undefined;
  return {
    say: (line) => void process.stdout.write(`${line}\n`),
    warn: (line) => void process.stderr.write(`taad: warning: ${line}\n`),
    progress: (records, of) => {
      const now = performance.now();
      first ??= { records, at: now };
      if (now - lastReportedAt < PROGRESS_INTERVAL_MS) return;
      lastReportedAt = now;
      const leftMs = Math.round(((now - first.at) * (of - records)) / (records - first.records));
      const left = records > first.records ? `, about ${formatRoughly(BigInt(leftMs) * NS_PER_MS)} left` : '';
      process.stderr.write(`taad: ${records} of ${of} records so far${left}\n`);
    },
  };
}

const file = { type: 'string' } as const;

export function backupCommand(args: readonly string[]): Action {
  const options = {
    config: file,
    to: file,
    'keys-passphrase-file': file,
    'spare-log-key': file,
    full: { type: 'boolean' },
  } as const;
  const {
    config,
    to,
    full,
    'keys-passphrase-file': passphrase,
    'spare-log-key': spareLogKey,
  } = parseOptions({ args: [...args], options }).values;
  if (!config || !to) throw missingArgument('give taad backup --config FILE --to DIRECTORY');
  if (spareLogKey !== undefined && passphrase === undefined)
    throw usageError('--spare-log-key needs --keys-passphrase-file FILE, for the copy of the TLS key');
  return async () => {
    // Give way to the node on processor and disk: Linux derives the I/O priority from the CPU priority.
    setPriority(constants.priority.PRIORITY_LOW);
    await backUp(
      { configFile: config, to, keysPassphraseFile: passphrase ?? null, spareLogKey, full },
      createProgressReporter(),
    );
    return 0;
  };
}

export function offsiteCommand(args: readonly string[]): Action {
  const options = {
    'data-dir': file,
    from: file,
    'keep-days': { type: 'string' },
    'append-only': { type: 'boolean' },
  } as const;
  const { values } = parseOptions({ args: [...args], options });
  const { 'data-dir': dataDirectory, from, 'keep-days': days, 'append-only': appendOnly } = values;
  if (!dataDirectory || !from || days === undefined)
    throw missingArgument('give taad offsite --data-dir DIRECTORY --from DIRECTORY --keep-days DAYS');
  if (!isKeepDays(days)) throw usageError('--keep-days must be a whole number from 1 to 9999');
  return async () => {
    await copyOffsite(
      { dataDirectory, from, keepDays: Number(days), appendOnly, environment: process.env },
      createProgressReporter(),
    );
    return 0;
  };
}

export function restoreCommand(args: readonly string[]): Action {
  const files = { ...file, multiple: true } as const;
  const flag = { type: 'boolean' } as const;
  const options = {
    config: file,
    from: file,
    'also-from': files,
    checkpoint: files,
    'head-only': flag,
    'second-copy': { type: 'string' },
    'list-files': flag,
    'history-later': flag,
  } as const;
  const { values, positionals } = parseOptions({ args: [...args], options, allowPositionals: true });
  const { config, from, 'also-from': alsoFrom = [], checkpoint = [] } = values;
  // A shell turns `--checkpoint *.receipt` into one option and further words.
  if (!config || !from || (positionals.length > 0 && checkpoint.length === 0))
    throw missingArgument('give taad restore --config FILE --from DIRECTORY');
  const ofHead = (['second-copy', 'list-files', 'history-later'] as const).find((name) => name in values);
  if (ofHead !== undefined && !values['head-only']) throw usageError(`--${ofHead} belongs to --head-only`);
  const head = values['head-only']
    ? { secondCopy: secondCopyOf(values['second-copy']), acceptsRisk: values['history-later'] === true }
    : undefined;
  const wanted = { configFile: config, from, alsoFrom, checkpoints: [...checkpoint, ...positionals], head };
  return async () => {
    const output = createProgressReporter();
    if (values['list-files']) for (const name of await filesToFetch(wanted)) output.say(`/${name}`);
    else await restore(wanted, output);
    return 0;
  };
}

/**
 * restic prints the dates of snapshots in the zone of the machine, without naming it. A day begins first in this zone, so the restore
 * proves too many records rather than too few.
 */
const EARLIEST_ZONE = '+14:00';
const DATE_OR_NUMBER = /^(20\d\d)(0[1-9]|1[0-2])(0[1-9]|[12]\d|3[01])$/;

export function secondCopyOf(text: string | undefined): SecondCopy {
  if (text === undefined)
    throw usageError(
      '--head-only needs --second-copy with the number of records or the date of a second, independent backup; if there is none, restore the whole backup',
    );
  const plain = text.normalize('NFKC').trim();
  if (DATE_OR_NUMBER.test(plain))
    throw usageError(
      `--second-copy: ${plain} could be a date or a number of records; write ${plain.replace(DATE_OR_NUMBER, '$1-$2-$3')} or ${Number(plain).toLocaleString('en-US')}`,
    );
  if (/^(\d+|\d{1,3}(,\d{3})+)$/.test(plain)) return { records: Number(plain.replaceAll(',', '')) };
  try {
    return { time: readInstant(plain, builtinLeapTable, EARLIEST_ZONE) };
  } catch (error) {
    throw error instanceof WrittenValueError ? usageError(`--second-copy: ${error.message}`) : error;
  }
}
