/** Tests that the credentials in a safe (a node's offline recovery copy) open the off-site repository. The test takes no lock and changes nothing there. */

import { accessSync, constants, existsSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { directoryOf, hasOutsidePassword, repositoryOf } from '#node/runtime/backup/offsite-access.js';
import { isOutOfReach, resticCause } from '#node/runtime/backup/restic/messages.js';
import { runRestic } from '#node/runtime/backup/restic/process.js';
import type { AccessTrial } from '#node/runtime/backup/safe-note.js';
import { variablesOf } from '../environment-file.js';
import { ACCOUNT, SITE_PATHS, type Machine } from '../machine.js';
import { ASKING_SECONDS, attemptResticWith, causeOf } from '../restic.js';
import { installAccess, layOutAccess, sshProgramIn } from './access-tree.js';
import type { OffsiteAccess } from './format.js';

const OPEN = ['--quiet', 'list', 'snapshots'];
const notTried = (cause: string): AccessTrial => ({ outcome: 'notTried', cause });

/** At a site, the access in use tells a fault of the safe from one of the storage. */
export async function tryAtSite(machine: Machine, access: OffsiteAccess): Promise<AccessTrial> {
  const failureWith = async (
    environment: string,
    ...properties: readonly string[]
  ): Promise<string | null> => {
    const unit = [`RuntimeMaxSec=${ASKING_SECONDS}`, ...properties];
    const { isOk, stderr } = await attemptResticWith(machine, environment, unit, ...OPEN);
    return isOk ? null : causeOf(stderr);
  };
  const root = join(machine.paths.accesses, 'trial');
  const clear = (): Promise<void> => rm(root, { recursive: true, force: true });
  // A command that was killed has left its files.
  await clear();
  const hidden = (await ownFilesOf(machine)).map((path) => `InaccessiblePaths=${JSON.stringify(`-${path}`)}`);
  try {
    const environment = await installAccess(machine, access, { root, isTrial: true });
    if ((await failureWith(environment, ...hidden)) === null) return { outcome: 'opened' };
    const obstacle = await failureWith(access.environment);
    if (obstacle !== null) return notTried(obstacle);
    // The storage may have come back in between.
    const cause = await failureWith(environment, ...hidden);
    return cause === null ? { outcome: 'opened' } : { outcome: 'failed', cause: cause.replaceAll(root, '') };
  } finally {
    await clear();
  }
}

/** The account's home, and whatever else it was given in /etc. */
async function ownFilesOf(machine: Machine): Promise<readonly string[]> {
  const { data, offsite } = machine.paths;
  const isOwn = ['(', '-user', ACCOUNT, '-o', '-group', ACCOUNT, ')', '!', '-type', 'l'];
  const { stdout } = await machine.attempt('find', dirname(offsite), ...isOwn, '-prune', '-print0');
  return [data, ...stdout.split('\0').filter((path) => path !== '')];
}

/** The variables that say where a repository is and who may enter. The site's proxy and search path do not apply elsewhere. */
const OF_STORAGE = /^(RESTIC|AWS|MINIO|B2|AZURE|GOOGLE|OS|ST|RCLONE|SSL_CERT)_/;
/** The settings by which ssh, rclone and the library for S3 start a program or load a library. */
const STARTS_PROGRAM =
  /(proxy|local|knownhosts|password_|token_)command|(pkcs11|securitykey)provider|smartcarddevice|xauthlocation|credential_process|\bmatch\b.*\bexec\b|(\b|_)ssh\s*[=:]/i;

/** Whoever has taken over a node could have put such a setting into the safe, to be run beside the key of an administrator. */
const startsProgram = ({ environment, files, ssh }: OffsiteAccess): boolean =>
  [Buffer.from(environment), ...files.values(), ...ssh.values()].some((bytes) =>
    STARTS_PROGRAM.test(
      Buffer.from(bytes)
        .toString()
        .replaceAll(/(?<![^\n])[ \t]*#.*|["'`\\]/g, ''),
    ),
  );

function isAllowed(path: string, mode: number): boolean {
  try {
    accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
}

/**
 * On any machine and without root, as in the restore drill.
 * @param root in a private directory, which the caller removes
 */
export async function tryElsewhere(access: OffsiteAccess, root: string): Promise<AccessTrial> {
  const given = variablesOf(access.environment);
  const repository = repositoryOf({ ...access, variables: given });
  const directory = directoryOf(repository);
  if (hasOutsidePassword(given)) return notTried("restic's password is kept outside the safe");
  if (startsProgram(access)) return notTried('the access names a program, which a drill does not run');
  if (directory !== null && !isAllowed(join(directory, 'config'), constants.R_OK))
    return notTried(
      `${directory} ${existsSync(directory) ? 'is closed to this account' : 'is not mounted here'}`,
    );

  const place = { root, home: SITE_PATHS.data, isTrial: true };
  const { files, variables } = layOutAccess(access, place, process.env['PATH']);
  for (const [path, bytes] of files) {
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, bytes, { mode: 0o700 });
  }
  // restic would go on to the ssh of this account, with its keys.
  const runsScripts = process.platform !== 'win32' && isAllowed(sshProgramIn(root), constants.X_OK);
  if (repository.startsWith('sftp:') && !(runsScripts && /^[\w /.+-]+$/.test(root)))
    return notTried('SFTP needs a TMPDIR that has a plain name and may hold shell scripts');
  const environment = Object.fromEntries([
    ...Object.entries(process.env).filter(([name]) => /^(https?|no)_proxy$/i.test(name)),
    ...[...given].filter(([name]) => OF_STORAGE.test(name)),
    ...variables,
  ]);
  const options = { cwd: root, environment, stallMs: 1000 * ASKING_SECONDS, isBrief: true };
  const result = await runRestic(['--no-cache', '--no-lock', ...OPEN], options).catch(() => null);
  if (result === null) return notTried('restic is not installed');
  if (result.end === 0) return { outcome: 'opened' };
  const cause = causeOf(result.stderr.replaceAll(root, ''));
  return resticCause(result.stderr) === '' || isOutOfReach(cause)
    ? notTried(cause)
    : { outcome: 'failed', cause };
}
