/**
 * `taad up`: installs and starts a node on a machine that already has the node's keys. The command keeps no record of its progress. Each step looks at the
 * machine and does what is missing, so the command can be repeated after any interruption. The operator's input is checked before the first change.
 */

import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { bytesOf } from '#base/bytes.js';
import { codeOf } from '#base/thrown.js';
import { ConfigError } from '#platform/program/config-section.js';
import { operatorMessage } from '#platform/program/failure.js';
import { readAnswerFiles } from '../operator/enrolment/install-enrolment.js';
import { SiteError } from './errors.js';
import { prepareHost, requireChronyAccepts, requirePackages } from './host-setup.js';
import { change, giveVolume, isRunning, type Machine } from './machine.js';
import type { Answers } from './node-account/tasks.js';
import { checkOffsite, prepareOffsite, readOffsiteAccess } from './offsite-setup.js';
import { checkMedium, fillSafe, reportSafe, type SafeOptions } from './safe/fill.js';
import { readSafe, requireGenesisHash } from './safe/format.js';
import { readSafePassphrase } from './safe/passphrase.js';
import { inheritSettings, MONITOR_CHOICES, readSettings, STAFF_ADVICE, type Settings } from './settings.js';
import { awaitBackupSource, awaitNode, makeBackups, startNode } from './start.js';

export interface UpOptions {
  /** Null for a node that has its configuration and its data, such as the survivor of a recovery. */
  readonly enrolment: { readonly answers: string; readonly settings: string | undefined } | null;
  readonly genesisHash: string;
  readonly safe: SafeOptions | null;
  /** A file with restic's environment variables. */
  readonly offsite: string | null;
  readonly starts: boolean;
  readonly waitMs: number;
}

export type UpOutcome =
  | 'dryRun'
  | 'notStarted'
  | 'waiting'
  | 'unreachable'
  | 'alone'
  | 'awaitsHistory'
  | 'up';

interface NewNode {
  readonly node: string;
  readonly answers: Answers;
  /** The configuration that the enrolment writes. */
  readonly first: string;
  readonly settings: Settings;
}

/** @throws SiteError, ConfigError, and the errors of keys and enrolment files */
export async function bringUp(machine: Machine, options: UpOptions): Promise<UpOutcome> {
  const { safe, starts } = options;
  machine.step('check');
  const fresh = await checkNewNode(machine, options);
  const node = fresh?.node ?? (await checkInstalledNode(machine, options));
  const offsite = options.offsite === null ? null : readOffsiteAccess(options.offsite);
  await requirePackages(machine, offsite !== null);
  if (fresh !== null) await requireChronyAccepts(machine, fresh.settings.chrony);
  if (starts) await machine.asNode('requireRecovered');
  if (safe !== null) checkMedium(machine, node, safe);
  else if (
    (await machine.asNode('safeNote', node)) === null ||
    (offsite !== null && !existsSync(machine.paths.offsite))
  )
    throw new SiteError(
      'SAFE_NOT_GIVEN',
      'no backup can be restored without what goes into the safe; mount its medium, and add --safe DIRECTORY --safe-passphrase-file FILE',
    );
  await checkOffsite(machine, offsite);
  machine.say(`this is ${node}, and its genesis has the given fingerprint`);

  // Also with --no-start, after which a restore may write there.
  if (!machine.isDryRun) await giveVolume(machine, machine.paths.data);
  if (fresh !== null) {
    machine.step('enrol');
    await change(machine, 'install the certificate and the genesis', () =>
      machine.asNode('enrol', fresh.answers),
    );
  }
  machine.step('settings');
  if (fresh !== null) await applySettings(machine, fresh);
  await change(machine, 'check the configuration and the keys', () => checkConfiguration(machine));
  machine.step('host');
  await prepareHost(machine, fresh?.settings.chrony ?? null);
  machine.step('off-site');
  await prepareOffsite(machine, offsite);
  // Before the start, because the safe needs neither the other sites nor the history.
  machine.step('safe');
  await (safe === null ? reportSafe(machine, node) : fillSafe(machine, node, safe));
  if (!starts) return machine.isDryRun ? 'dryRun' : 'notStarted';

  machine.step('start');
  await startNode(machine);
  if (machine.isDryRun) {
    machine.say('would wait for the node, and make a backup');
    return 'dryRun';
  }
  const readiness = await awaitNode(machine, options.waitMs);
  if (readiness === 'waiting' || readiness === 'unreachable') return readiness;
  machine.step('backup');
  const obstacle = await awaitBackupSource(machine, options.waitMs);
  if (obstacle === 'checkpoint') return 'waiting';
  if (obstacle === null) await makeBackups(machine);
  if (readiness === 'alone') return readiness;
  return obstacle === null ? 'up' : 'awaitsHistory';
}

async function checkNewNode(
  machine: Machine,
  { enrolment, genesisHash, safe }: UpOptions,
): Promise<NewNode | null> {
  if (enrolment === null) return null;
  const answers = { path: enrolment.answers, files: readAnswerFiles(enrolment.answers), genesisHash };
  const { node, configuration: first } = await machine.asNode('checkAnswer', answers);
  const { settings: path } = enrolment;
  if (path === undefined)
    throw new ConfigError(`a new node needs --settings FILE; in that file, ${MONITOR_CHOICES}`);
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true)
    return { node, answers, first, settings: readSettings(path, first) };
  if (safe === null)
    throw new SiteError(
      'SAFE_NOT_GIVEN',
      `${path} is a folder; to take the settings from a safe, add --safe DIRECTORY --safe-passphrase-file FILE`,
    );
  const { contents } = await readSafe(path, readSafePassphrase(safe.passphraseFile, path), genesisHash);
  return { node, answers, first, settings: inheritSettings(contents, first) };
}

/** With an empty data directory, the keys from a safe could begin a second log. @returns the node's name */
async function checkInstalledNode(machine: Machine, options: UpOptions): Promise<string> {
  const { node, genesis } = await machine.asNode('identity');
  requireGenesisHash(machine.paths.node, genesis, options.genesisHash);
  if (await machine.asNode('hasData')) return node;
  throw new SiteError(
    'SITE_NOT_RESTORED',
    `${machine.paths.data} holds no data; for a new node, name its answers and --settings, and after taad unpack-safe, run taad restore and taad recover first`,
  );
}

async function applySettings(machine: Machine, { first, settings }: NewNode): Promise<void> {
  const { configuration, files, monitors, mailsAlarms } = settings;
  let hasChanged = false;
  // The configuration comes last, so that it never names a file that is missing.
  for (const [name, bytes] of [...files, ['taad.yaml', bytesOf(configuration)] as const]) {
    const file = join(machine.paths.node, name);
    const state = await machine.asNode('compareFile', file, bytes, first);
    if (state === 'replaceable')
      await change(machine, `write ${file}`, () => machine.asNode('writeFile', file, bytes));
    hasChanged ||= state === 'replaceable';
    const isConfiguration = name === 'taad.yaml';
    const differing =
      state !== 'edited'
        ? []
        : isConfiguration
          ? await machine.asNode('differingSections', configuration)
          : ['its contents'];
    if (differing.length > 0)
      machine.warn(
        `${file} was edited, and is kept although the settings differ in ${differing.join(', ')}. To have it replaced, move it away`,
      );
    if (isConfiguration && !differing.includes('clock'))
      machine.say(`monitors: ${monitors.join(', ') || 'none, so a false reference would not be noticed'}`);
    if (isConfiguration && !differing.includes('notices') && !mailsAlarms) machine.warn(STAFF_ADVICE);
  }
  if (hasChanged && (await isRunning(machine, 'taad')))
    machine.warn(
      'the running node has the earlier settings; when taactl node list calls this site safe to restart, run sudo systemctl restart taad',
    );
}

async function checkConfiguration(machine: Machine): Promise<void> {
  try {
    for (const line of (await machine.asNode('checkConfiguration')).trim().split('\n')) machine.say(line);
  } catch (error) {
    // A survivor whose token has burnt must run before it can get a new issuing key.
    if (!codeOf(error).startsWith('PKCS11_') || !(await machine.asNode('hasData'))) throw error;
    machine.warn(operatorMessage(error));
  }
}
