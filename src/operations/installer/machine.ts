/** The interface through which the installer, as root, uses a site's machine: the paths that the package's systemd units name, and the programs. */

import { statSync } from 'node:fs';
import type { NodeAccount } from './node-account/tasks.js';
import { SiteError } from './errors.js';

export const ACCOUNT = 'taad';

export const SITE_PATHS = {
  node: '/etc/taad',
  data: '/var/lib/taad',
  backups: '/var/backups/taad',
  /** Root's own notes, which the node's account must not change. */
  state: '/var/lib/taad-up',
  chrony: '/etc/chrony/chrony.conf',
  packagedChrony: '/usr/share/chrony/chrony.conf',
  leapZone: '/usr/share/zoneinfo/right/UTC',
  sysctl: '/etc/sysctl.d/50-taad.conf',
  offsite: '/etc/taad-offsite.env',
  offsiteDropIn: '/etc/systemd/system/taad-offsite.service.d/repository.conf',
  /** The access to a repository from which a backup is fetched. No unit reads it, so nothing writes to that repository. */
  restore: '/etc/taad-restore.env',
  /** A folder for the files of each access that was taken from a safe. */
  accesses: '/etc/taad-restore',
};

export interface SiteOutput {
  readonly step: (name: string) => void;
  readonly say: (line: string) => void;
  readonly warn: (line: string) => void;
}

export interface ProgramResult {
  readonly isOk: boolean;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Machine extends SiteOutput {
  readonly paths: typeof SITE_PATHS;
  readonly isDryRun: boolean;
  readonly asNode: NodeAccount;
  readonly attempt: (program: string, ...args: readonly string[]) => Promise<ProgramResult>;
  /** CLOCK_MONOTONIC, by which systemd dates the start of a unit. */
  readonly uptimeMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
}

/** Announces a change, and makes it unless this is a dry run. @param what an imperative, such as "start the node" */
export async function change(machine: Machine, what: string, make: () => unknown): Promise<void> {
  machine.say(machine.isDryRun ? `would ${what}` : what);
  if (!machine.isDryRun) await make();
}

/** @returns the standard output @throws SiteError */
export async function run(machine: Machine, program: string, ...args: readonly string[]): Promise<string> {
  const { isOk, stdout, stderr } = await machine.attempt(program, ...args);
  if (isOk) return stdout;
  throw new SiteError(
    'SITE_STEP_FAILED',
    `${[program, ...args].join(' ')} failed (${stderr.trim().replaceAll('\n', ' ')}); correct the cause, and repeat this command`,
  );
}

export const unitProperty = async (machine: Machine, unit: string, name: string): Promise<string> =>
  (await run(machine, 'systemctl', 'show', unit, '--value', `--property=${name}`)).trim();

/** Also true between two attempts to start. */
export const isRunning = async (machine: Machine, unit: string): Promise<boolean> =>
  !['inactive', 'failed'].includes(await unitProperty(machine, unit, 'ActiveState'));

/** A unit outlives the command that started it, so the repetition of a killed command may still find it at work. */
export async function awaitEnd(machine: Machine, unit: string): Promise<void> {
  if (await isRunning(machine, unit)) machine.say(`wait until ${unit} has ended`);
  while (await isRunning(machine, unit)) await machine.sleep(1_000);
}

/** Makes a private directory of the node's account. */
export const giveDirectory = (machine: Machine, path: string): Promise<string> =>
  run(machine, 'install', '-d', '-o', ACCOUNT, '-g', ACCOUNT, '-m', '0700', path);

/** A volume that was just mounted belongs to root. One that belongs to another user may hold that user's files, and is left alone. */
export async function giveVolume(machine: Machine, path: string): Promise<void> {
  if ((statSync(path, { throwIfNoEntry: false })?.uid ?? 0) === 0) await giveDirectory(machine, path);
}
