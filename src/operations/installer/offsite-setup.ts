/**
 * Sets up the off-site backup. Every backup run prunes its restic repository, so a node must not back up into the repository from which a
 * cluster was restored, which is evidence. Comparing addresses would not detect that, because an address can be spelt in many ways. Instead, a
 * node starts its backups only in a repository without snapshots.
 */

import { randomBytes } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import { mkdir, rm, rmdir } from 'node:fs/promises';
import { hostname } from 'node:os';
import { dirname, isAbsolute, join, relative } from 'node:path';
import { bytesOf } from '#base/bytes.js';
import { ConfigError } from '#platform/program/config-section.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { fileKinds, readNamedText } from '#platform/files/named-file.js';
import { backupUnits } from '#node/runtime/backup/last-runs.js';
import { directoryOf, pathsIn, repositoryOf } from '#node/runtime/backup/offsite-access.js';
import { isKeepDays, type ResticKey } from '#node/runtime/backup/offsite.js';
import { LOCK_REMEDY, remedyFor, resticCause } from '#node/runtime/backup/restic/messages.js';
import { isOnOwnDisk } from '#node/runtime/backup/volumes.js';
import { staysInDirectory } from './configuration.js';
import { assignmentsOf, ignoredAssignments, surpriseIn, tidied, variablesOf } from './environment-file.js';
import { SiteError } from './errors.js';
import { contentsOf } from './installed-files.js';
import {
  ACCOUNT,
  change,
  giveDirectory,
  run,
  unitProperty,
  type Machine,
  type ProgramResult,
} from './machine.js';
import { ASKING_SECONDS, attemptRestic, causeOf } from './restic.js';

const PASSWORD = 'RESTIC_PASSWORD';
const UNIT = backupUnits.offsite;
/** Over SFTP, `restic init` makes 256 directories one by one. */
const CREATING_SECONDS = 300;

/** @returns the file in the form that systemd reads, which knows no `export` @throws ConfigError, NamedFileError */
export function readOffsiteAccess(file: string): string {
  const text = tidied(readNamedText(file, fileKinds.configuration));
  // The line is not repeated, because it may hold a password.
  const wrong = text.split('\n').findIndex((line) => !/^($|[#;]|\w+\s*=(?!\s*"?\$[({]))/.test(line));
  if (wrong >= 0)
    throw new ConfigError(
      `${file}:${wrong + 1}: write NAME=VALUE with the value itself, because no shell reads this file`,
    );
  const garbled = text.split('\n').findIndex((line) => /^\w.*\ufffd/.test(line));
  if (garbled >= 0)
    throw new ConfigError(`${file}:${garbled + 1}: the text is not in UTF-8; save the file as UTF-8`);
  // The password that is added below an open quotation would become a part of that value.
  if (assignmentsOf(`${text}END=\n`).at(-1)?.name !== 'END')
    throw new ConfigError(
      `${file}: the value of ${assignmentsOf(text).at(-1)?.name} lacks its closing quotation mark, or ends with a backslash`,
    );
  if (hasVariable(text, 'RESTIC_REPOSITORY')) return text;
  throw new ConfigError(`${file} names no repository; add a line RESTIC_REPOSITORY=ADDRESS`);
}

/** Also true for its variants, such as RESTIC_PASSWORD_FILE. */
const hasVariable = (environment: string, prefix: string): boolean =>
  [...variablesOf(environment)].some(([name, value]) => name.startsWith(prefix) && value !== '');

/** Null unless the repository is in a directory. */
function directoryIn(environment: string): string | null {
  const variables = variablesOf(environment);
  const file = variables.get('RESTIC_REPOSITORY_FILE') ?? '';
  const files = new Map(isAbsolute(file) ? [[file, contentsOf(file) ?? new Uint8Array(0)]] : []);
  return directoryOf(repositoryOf({ variables, files }));
}

/**
 * Refuses what cannot work, before anything is changed. A file that is installed already gets only warnings.
 * @param given the result of `readOffsiteAccess` @throws SiteError, ConfigError
 */
export async function checkOffsite(machine: Machine, given: string | null): Promise<void> {
  const present = contentsOf(machine.paths.offsite)?.toString();
  const environment = present ?? given;
  if (environment === null) return;
  const file = present === undefined ? 'the file of --offsite' : machine.paths.offsite;
  const report = (name: string, problem: string, isFatal: boolean): void => {
    if (isFatal && present === undefined) throw new ConfigError(`${name} in ${file} ${problem}`);
    machine.warn(`${name} in ${file} ${problem}`);
  };
  for (const warning of ignoredAssignments(file, environment)) machine.warn(warning);
  const hidden = await hiddenPaths(machine);
  for (const assignment of assignmentsOf(environment)) {
    const { name, value } = assignment;
    const isRepository = name === 'RESTIC_REPOSITORY';
    const surprise = surpriseIn(assignment);
    // Every site would get the same repository, or one that nobody looks for.
    if (surprise !== null) report(name, surprise, isRepository);
    if (name === 'KEEP_DAYS' && !isKeepDays(value))
      report(name, 'must be a whole number from 1 to 9999', true);
    const directory = isRepository ? directoryOf(value) : null;
    if (directory !== null && !isAbsolute(directory))
      report(name, 'is a relative path; write it in full, such as /mnt/offsite/osaka', true);
    // Other directories, such as TMPDIR, may well be private to the unit.
    const [path] = pathsIn(new Map([[name, directory ?? value]])).filter(
      (each) => isRepository || isFile(each),
    );
    const place = hidden.find((each) => path !== undefined && staysInDirectory(relative(each, path)));
    if (place !== undefined)
      report(
        name,
        `names a path in ${place}, which the unit ${UNIT} cannot see; take another directory, such as ${isRepository ? '/mnt/offsite' : '/etc/taad-offsite'}`,
        true,
      );
  }
  if (present === undefined || !(await machine.asNode('hasSentOffsite')))
    requireOtherDisk(machine, environment);
}

const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

/** The properties by which the unit hides files, with the operator's drop-ins. */
async function sandboxOf(machine: Machine): Promise<ReadonlyMap<string, string>> {
  const sandbox = new Map<string, string>();
  for (const name of ['InaccessiblePaths', 'ProtectHome', 'PrivateTmp'])
    sandbox.set(name, await unitProperty(machine, UNIT, name));
  return sandbox;
}

async function hiddenPaths(machine: Machine): Promise<readonly string[]> {
  const sandbox = await sandboxOf(machine);
  return [
    ...(sandbox.get('InaccessiblePaths')?.match(/\/\S*/g) ?? []),
    ...(sandbox.get('ProtectHome') === 'yes' ? ['/home', '/root', '/run/user'] : []),
    ...(sandbox.get('PrivateTmp') === 'yes' ? ['/tmp', '/var/tmp'] : []),
  ];
}

/** A repository that exists is left to the run, which writes it and then fails. */
function requireOtherDisk({ paths }: Machine, environment: string): void {
  const directory = directoryIn(environment);
  if (directory === null || existsSync(join(directory, 'config'))) return;
  if (isOnOwnDisk(directory, [paths.node, paths.data, paths.backups]))
    throw new SiteError(
      'OFFSITE_ON_OWN_DISK',
      `${directory} would be on a disk of this machine, and be lost with it; mount the storage of the repository there, and add it to /etc/fstab`,
    );
  if (!existsSync(dirname(directory)))
    throw new SiteError(
      'OFFSITE_FAILED',
      `${dirname(directory)} does not exist; create it, or mount the storage of the repository there`,
    );
}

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
  if (!(await machine.asNode('hasSentOffsite'))) {
    await change(machine, `check that the repository of ${file} is new`, async () => {
      requireOtherDisk(machine, present);
      await requireNewRepository(machine, file);
      await requireLocking(machine, file);
    });
    return;
  }
  await change(machine, `ask for the repository of ${file}, which is in use`, async () => {
    const { isOk, stderr } = await restic(machine, file, ASKING_SECONDS, 'cat', 'config');
    if (!isOk)
      machine.warn(
        `the repository cannot be opened (${causeOf(stderr)}); the backup below may try for 15 minutes, and fail`,
      );
  });
}

/** The file that turns the backup on comes last. Until then a draft keeps the password, which an interrupted run may have used already. */
async function createRepository(machine: Machine, given: string): Promise<void> {
  const { state, offsite } = machine.paths;
  const draft = join(state, 'offsite.env');
  const passwordFile = join(state, 'offsite.pass');
  const password = contentsOf(passwordFile) ?? Buffer.from(randomBytes(32).toString('base64'));
  const environment = bytesOf(
    hasVariable(given, PASSWORD) ? given : `${given}${PASSWORD}=${password.toString()}\n`,
  );
  requireOtherDisk(machine, given);
  const isRepetition = contentsOf(draft)?.equals(environment) === true;
  await writeFileAtomically(passwordFile, password);
  await writeFileAtomically(draft, environment);
  const directory = directoryIn(given);
  if (directory !== null && !existsSync(directory)) await offerDirectory(machine, directory);
  if ((await requireNewRepository(machine, draft)) === 'existed')
    await requireUnclaimed(machine, draft, isRepetition);
  await requireLocking(machine, draft);
  await writeDropIn(machine, directory);
  await writeFileAtomically(offsite, environment);
  for (const file of [draft, passwordFile]) await rm(file);
}

/** Many mounts forbid chown, and still let the account write. restic then makes the directory itself, or says why it cannot. */
async function offerDirectory(machine: Machine, directory: string): Promise<void> {
  try {
    await giveDirectory(machine, directory);
  } catch (error) {
    if (!(error instanceof SiteError)) throw error;
    if (existsSync(directory)) await rmdir(directory);
  }
}

/** Lets the unit write the directory, and wait for its mount after a boot. That of an earlier repository must not hold the unit up. */
async function writeDropIn(machine: Machine, directory: string | null): Promise<void> {
  const { offsiteDropIn: file } = machine.paths;
  const heading = '# Written by taad up.\n';
  if (directory !== null) {
    const quoted = (path: string): string => JSON.stringify(path).replaceAll('%', '%%');
    const sections = `[Unit]\nRequiresMountsFor=${quoted(directory)}\n[Service]\nReadWritePaths=${quoted(`-${directory}`)}\n`;
    await mkdir(dirname(file), { recursive: true });
    await writeFileAtomically(file, bytesOf(heading + sections), 0o644);
  } else if (contentsOf(file)?.toString().startsWith(heading) === true) await rm(file);
  await run(machine, 'systemctl', 'daemon-reload');
}

/** Runs restic with the variables of a file, and with no more files in sight than the nightly run has. */
async function restic(
  machine: Machine,
  environmentFile: string,
  seconds: number,
  ...args: readonly string[]
): Promise<ProgramResult> {
  const sandbox = [...(await sandboxOf(machine))].map((property) => property.join('='));
  return attemptRestic(
    machine,
    [`EnvironmentFile=${environmentFile}`, `RuntimeMaxSec=${seconds}`, ...sandbox],
    ...args,
  );
}

/** Every command of a run takes a lock, and the next one would wait for a lock that cannot be deleted. restic exits with 0 all the same. */
async function requireLocking(machine: Machine, environmentFile: string): Promise<void> {
  const ask = (...args: readonly string[]): Promise<ProgramResult> =>
    restic(machine, environmentFile, ASKING_SECONDS, '--quiet', ...args);
  const before = await ask('list', 'locks');
  const locking = await ask('--no-lock=false', 'snapshots');
  const after = await ask('list', 'locks');
  if (before.isOk && after.stdout.split('\n').some((lock) => !before.stdout.includes(lock)))
    throw new SiteError(
      'OFFSITE_FAILED',
      `restic cannot delete its lock (${resticCause(locking.stderr) || 'the storage still lists that lock'}); ${LOCK_REMEDY}`,
    );
  const failed = [before, locking, after].find(({ isOk }) => !isOk);
  if (failed !== undefined) throw resticFailed('restic cannot lock the repository', failed);
}

const resticFailed = (what: string, { stderr }: ProgramResult): SiteError =>
  new SiteError('OFFSITE_FAILED', `${what} (${causeOf(stderr)}); ${remedyFor(causeOf(stderr))}`);

/** Initialises the repository if there is none. `restic init` changes nothing in one that exists. */
async function requireNewRepository(
  machine: Machine,
  environmentFile: string,
): Promise<'existed' | 'created'> {
  const listed = await restic(machine, environmentFile, ASKING_SECONDS, '--quiet', 'list', 'snapshots');
  if (listed.isOk && listed.stdout.trim() === '') return 'existed';
  if (listed.isOk || listed.stderr.includes('wrong password')) {
    const { offsite } = machine.paths;
    throw new SiteError(
      'OFFSITE_NOT_NEW',
      'the repository was in use before this node, which would prune it; keep it as it is, ' +
        `${environmentFile === offsite ? `move ${offsite} away, ` : ''}and name a new RESTIC_REPOSITORY in the file of --offsite`,
    );
  }
  // After a recovery, the account often has another uid than the one that wrote the old repository.
  const directory = directoryIn(contentsOf(environmentFile)?.toString() ?? '');
  if (
    directory !== null &&
    existsSync(join(directory, 'config')) &&
    listed.stderr.includes('permission denied')
  )
    throw new SiteError(
      'OFFSITE_NOT_NEW',
      `${directory} holds a repository of another account or machine; keep it as it is, and name a new RESTIC_REPOSITORY, or if you made it for this node, run chown -R ${ACCOUNT} on it`,
    );
  // restic also keeps trying a bucket that only `init` creates.
  if (!listed.stderr.includes('Is there a repository'))
    machine.say(`the storage shows no repository (${causeOf(listed.stderr)}); try restic init`);
  const creation = await restic(machine, environmentFile, CREATING_SECONDS, 'init');
  if (creation.isOk) return 'created';
  throw resticFailed('restic init failed', creation);
}

/** Sites are set up before any has a snapshot, so only its key tells that an empty repository is that of another site. */
async function requireUnclaimed(
  machine: Machine,
  environmentFile: string,
  isRepetition: boolean,
): Promise<void> {
  const { isOk, stdout } = await restic(
    machine,
    environmentFile,
    ASKING_SECONDS,
    '--quiet',
    'key',
    'list',
    '--json',
  );
  const key = isOk ? (JSON.parse(stdout) as readonly ResticKey[]).find(({ current }) => current) : undefined;
  if (key?.userName === ACCOUNT && key.hostName !== hostname())
    throw new SiteError(
      'OFFSITE_NOT_NEW',
      `the repository was created by the site ${key.hostName}; give each node its own RESTIC_REPOSITORY in the file of --offsite`,
    );
  if (!isRepetition)
    machine.warn(
      `the repository exists already${key === undefined ? '' : `, created by ${key.userName} on ${key.hostName}`}; make sure that no other site uses it`,
    );
}
