/**
 * Checks that the site's safe (`taad fill-safe`) holds the credentials that the off-site backup uses. The node has no permission to read
 * those credentials, and `taad offsite` has none to read the file that lists the safe's contents (./safe-note.ts). So `taad offsite` and
 * `taad fill-safe` each leave a salted, slow hash of the credentials, and the node compares the hashes.
 */

import { pbkdf2 } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { requireAllowed } from '#base/allow-list.js';
import { bytesOf, hexOf } from '#base/bytes.js';
import { checksumOf } from '#platform/files/checksums.js';
import { minIterations } from '#platform/pki/passphrase.js';
import { lastBackupsFile, writeLastBackupsFile } from './last-runs.js';

/** restic's environment variables. */
export type Variables = ReadonlyMap<string, string>;

/** The access as the safe holds it. */
export interface Access {
  readonly variables: Variables;
  /** The files that the variables name, by path. */
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** The files in `~taad/.ssh`, by name. */
  readonly ssh: ReadonlyMap<string, Uint8Array>;
}

export interface AccessHashes {
  readonly repository: string;
  /** It covers the repository too, so that no credential can be guessed alone. */
  readonly credentials: string;
}

/** The access with which a run last opened its repository. Times are POSIX milliseconds. */
export interface UsedAccess extends AccessHashes {
  readonly usedMs: number;
  /** When restic made the key that the password opens. */
  readonly keyMadeMs: number;
  /** The key that an SFTP server has shown, if `~taad/.ssh` has that key (./restic/host-key.ts). */
  readonly hostKey?: string | undefined;
  /** When a run first had these hashes instead of others; 0 if none had others. */
  readonly changedMs: number;
}

/** Variables that name a file, of which only the contents count. */
const CREDENTIAL_FILE =
  /^(RESTIC_(PASSWORD_FILE|TLS_CLIENT_CERT)|AWS_SHARED_CREDENTIALS_FILE|GOOGLE_APPLICATION_CREDENTIALS|RCLONE_CONFIG)$/;
/** Who may enter each kind of storage. Tuning, proxies and the variables of systemd are left out. */
const CREDENTIAL =
  /^(RESTIC|AWS|MINIO|B2|AZURE|GOOGLE|OS|ST|RCLONE)_\w*(PASS|SECRET|KEY(?!_HINT)|TOKEN|USER|ACCOUNT|CREDENTIAL|PROFILE|ASSUME_ROLE_ARN)/;

/** systemd makes these files anew for each run, so no safe holds them. */
const isOfRunningUnit = (path: string): boolean => path.startsWith('/run/credentials/');

export const repositoryOf = ({ variables, files }: Pick<Access, 'variables' | 'files'>): string =>
  variables.get('RESTIC_REPOSITORY') ||
  Buffer.from(files.get(variables.get('RESTIC_REPOSITORY_FILE') ?? '') ?? [])
    .toString()
    .trim();

/** Null for a repository that is reached over a network. */
export const directoryOf = (repository: string): string | null =>
  /^(?:local:|(?![\w-]+:))(.+)/.exec(repository)?.[1] ?? null;

/** Whether restic gets its password from a place that `taad fill-safe` cannot read. */
export const hasOutsidePassword = (variables: Variables): boolean =>
  Boolean(variables.get('RESTIC_PASSWORD_COMMAND')) ||
  isOfRunningUnit(variables.get('RESTIC_PASSWORD_FILE') ?? '');

/** The paths that the variables name, apart from programs. */
export const pathsIn = (variables: Variables): readonly string[] =>
  [...variables].flatMap(([name, value]) =>
    value.startsWith('/') && !name.endsWith('_COMMAND') ? value : [],
  );

/** The access of this process. A file that cannot be read is left out, and restic reports it. */
export async function readAccess(environment: NodeJS.ProcessEnv, home: string): Promise<Access> {
  const variables = new Map(Object.entries(environment).map(([name, value = '']) => [name, value]));
  const read = (directory: string, names: readonly string[]): Map<string, Uint8Array> =>
    new Map(
      names.flatMap((name) => {
        try {
          return [[name, readFileSync(join(directory, name))] as const];
        } catch {
          return [];
        }
      }),
    );
  const named = [...variables].filter(
    ([name]) => CREDENTIAL_FILE.test(name) || name === 'RESTIC_REPOSITORY_FILE',
  );
  const ssh = join(home, '.ssh');
  return {
    variables,
    files: read('/', pathsIn(new Map(named))),
    ssh: read(ssh, await readdir(ssh).catch(() => [])),
  };
}

function credentialsOf(access: Access): readonly string[] {
  const { variables, files, ssh } = access;
  const given = [...variables].flatMap(([name, value]) => {
    if (!CREDENTIAL_FILE.test(name)) return CREDENTIAL.test(name) && value !== '' ? `${name}=${value}` : [];
    const bytes = isOfRunningUnit(value) ? undefined : files.get(value);
    return bytes === undefined ? [] : `${name}=${checksumOf(bytes)}`;
  });
  const usesSsh = repositoryOf(access).startsWith('sftp:');
  const keys = [...ssh.values()].filter((bytes) => usesSsh && Buffer.from(bytes).includes('PRIVATE KEY'));
  return [...given, ...keys.map(checksumOf)].sort();
}

/** Both sides know the salt without a shared file, and no other node has the same. @param genesisHash in hexadecimal */
export async function hashAccess(access: Access, genesisHash: string, node: string): Promise<AccessHashes> {
  requireAllowed('hmac-sha-256', 'key-protection');
  const salt = `taad off-site access ${genesisHash} ${node}`;
  const hash = async (...parts: readonly string[]): Promise<string> =>
    hexOf(await promisify(pbkdf2)(JSON.stringify(parts), salt, minIterations, 32, 'sha256'));
  const address = repositoryOf(access);
  const [repository, credentials] = await Promise.all([
    hash(address),
    hash(address, ...credentialsOf(access)),
  ]);
  return { repository, credentials };
}

const USED = 'offsite.access';

/** Null if no run has left it, or if it is damaged. The next run writes it again. */
export function readUsedAccess(dataDirectory: string): UsedAccess | null {
  try {
    const used = JSON.parse(readFileSync(lastBackupsFile(dataDirectory, USED), 'utf8')) as UsedAccess;
    return typeof used.repository === 'string' && typeof used.credentials === 'string' ? used : null;
  } catch {
    return null;
  }
}

export function noteUsedAccess(dataDirectory: string, run: Omit<UsedAccess, 'changedMs'>): Promise<void> {
  const before = readUsedAccess(dataDirectory) ?? { ...run, changedMs: 0 };
  const used = { ...run, changedMs: before.credentials === run.credentials ? before.changedMs : run.usedMs };
  return writeLastBackupsFile(dataDirectory, USED, bytesOf(`${JSON.stringify(used)}\n`));
}
