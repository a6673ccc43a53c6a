/**
 * Sets up the off-site backup. Every run of that backup prunes its repository, and the repository from which a cluster was restored is
 * evidence. Its address can be spelt in many ways, so the rule does not depend on it: a node begins only in a repository without snapshots.
 */

import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { bytesOf } from '../base/bytes.js';
import { ConfigError } from '../daemon/config-section.js';
import { writeFileAtomically } from '../files/atomic-file.js';
import { fileKinds, readNamedText } from '../files/named-file.js';
import { resticCause } from '../host/backup/offsite.js';
import { SiteError } from './errors.js';
import { contentsOf } from './installed-files.js';
import {
  ACCOUNT,
  awaitEnd,
  change,
  giveDirectory,
  run,
  type Machine,
  type ProgramResult,
} from './machine.js';

/** One name, so that two `restic init` never run at once. */
const RESTIC_UNIT = 'taad-up-restic';
const PASSWORD = 'RESTIC_PASSWORD';

export const variablesOf = (environment: string): ReadonlyMap<string, string> =>
  new Map(
    [...environment.matchAll(/^[ \t]*(\w+)[ \t]*=[ \t]*(["']?)(.*?)\2[ \t]*$/gm)].map(
      ([, name = '', , value = '']) => [name, value],
    ),
  );

/** @returns the file in the form that systemd reads, which knows no `export` @throws ConfigError, NamedFileError */
export function readOffsiteAccess(file: string): string {
  const lines = readNamedText(file, fileKinds.configuration)
    .trimEnd()
    .split(/\r\n?|\n/)
    .map((line) => line.trim().replace(/^export\s+/, ''));
  // The line is not repeated, because it may hold a password.
  const wrong = lines.findIndex((line) => !/^($|[#;]|\w+\s*=(?!\s*"?\$[({]))/.test(line));
  if (wrong >= 0)
    throw new ConfigError(
      `${file}:${wrong + 1}: write NAME=VALUE with the value itself, because no shell reads this file`,
    );
  const text = `${lines.join('\n')}\n`;
  if (hasVariable(text, 'RESTIC_REPOSITORY')) return text;
  throw new ConfigError(`${file} names no repository; add a line RESTIC_REPOSITORY=ADDRESS`);
}

/** Also true for its variants, such as RESTIC_PASSWORD_FILE. */
const hasVariable = (environment: string, prefix: string): boolean =>
  [...variablesOf(environment)].some(([name, value]) => name.startsWith(prefix) && value !== '');

/** @param given the result of `readOffsiteAccess` @throws SiteError */
export async function prepareOffsite(machine: Machine, given: string | null): Promise<void> {
  const { offsite: file } = machine.paths;
  const present = contentsOf(file)?.toString();
  if (present === undefined) {
    if (given === null)
      machine.warn('without --offsite FILE, a fire destroys the backup together with this node');
    else
      await change(machine, `create the restic repository, and write ${file}`, () =>
        createRepository(machine, given),
      );
    return;
  }
  const differing = [...variablesOf(given ?? '')].filter(
    ([name, value]) => value !== '' && variablesOf(present).get(name) !== value,
  );
  if (differing.length > 0)
    machine.warn(
      `${file} is kept, although it has another ${differing.map(([name]) => name).join(', ')}. To have it replaced, move it away`,
    );
  if (await machine.asNode('hasSentOffsite')) machine.say(`${file} is in use`);
  else
    await change(machine, `check that the repository of ${file} is new`, () =>
      requireNewRepository(machine, file),
    );
}

/** The file that turns the backup on comes last. Until then a draft keeps the password, which an interrupted run may have used already. */
async function createRepository(machine: Machine, given: string): Promise<void> {
  const { state, offsite, offsiteDropIn } = machine.paths;
  const draft = join(state, 'offsite.env');
  const passwordFile = join(state, 'offsite.pass');
  const password = contentsOf(passwordFile) ?? Buffer.from(randomBytes(32).toString('base64'));
  const environment = bytesOf(
    hasVariable(given, PASSWORD) ? given : `${given}${PASSWORD}=${password.toString()}\n`,
  );
  await writeFileAtomically(passwordFile, password);
  await writeFileAtomically(draft, environment);
  const directory = /^(?:local:)?(\/.*)/.exec(variablesOf(given).get('RESTIC_REPOSITORY') ?? '')?.[1];
  if (directory !== undefined && !existsSync(directory)) {
    if (!existsSync(dirname(directory)))
      throw new SiteError(
        'OFFSITE_FAILED',
        `${dirname(directory)} does not exist; mount the storage of the repository there`,
      );
    await giveDirectory(machine, directory);
  }
  await requireNewRepository(machine, draft);
  if (directory !== undefined) {
    await mkdir(dirname(offsiteDropIn), { recursive: true });
    const path = JSON.stringify(`-${directory}`).replaceAll('%', '%%');
    await writeFileAtomically(
      offsiteDropIn,
      bytesOf(`# Written by taad up.\n[Service]\nReadWritePaths=${path}\n`),
      0o644,
    );
    await run(machine, 'systemctl', 'daemon-reload');
  }
  await writeFileAtomically(offsite, environment);
  for (const file of [draft, passwordFile]) await rm(file);
}

/** Initialises the repository if there is none. `restic init` changes nothing in one that exists. */
async function requireNewRepository(machine: Machine, environmentFile: string): Promise<void> {
  const restic = async (...args: readonly string[]): Promise<ProgramResult> => {
    await awaitEnd(machine, RESTIC_UNIT);
    const properties = [`User=${ACCOUNT}`, `EnvironmentFile=${environmentFile}`, 'RuntimeMaxSec=300'];
    const unit = [`--unit=${RESTIC_UNIT}`, ...properties.map((property) => `--property=${property}`)];
    return machine.attempt(
      'systemd-run',
      '--quiet',
      '--pipe',
      '--wait',
      '--collect',
      ...unit,
      'restic',
      '--no-cache',
      '--no-lock',
      ...args,
    );
  };
  const listed = await restic('--quiet', 'list', 'snapshots');
  if (listed.isOk && listed.stdout.trim() === '') return;
  if (listed.isOk || listed.stderr.includes('wrong password')) {
    const { offsite } = machine.paths;
    throw new SiteError(
      'OFFSITE_NOT_NEW',
      'the repository was in use before this node, which would prune it; keep it as it is, ' +
        `${environmentFile === offsite ? `move ${offsite} away, ` : ''}and name a new RESTIC_REPOSITORY in the file of --offsite`,
    );
  }
  const { isOk, stderr } = await restic('init');
  if (!isOk)
    throw new SiteError(
      'OFFSITE_FAILED',
      `restic init failed (${resticCause(stderr)}); check RESTIC_REPOSITORY and the credentials of its storage`,
    );
}
