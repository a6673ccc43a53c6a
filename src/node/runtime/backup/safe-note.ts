/**
 * Reads and writes the file in which `taad fill-safe` notes what it wrote to, and read back from, the removable medium that is kept in the
 * site's safe. That command does not write to the audit log, so the log learns of the filled safe only with the next backup. The file lies
 * beside the configuration, because the data directory may not exist yet.
 */

import { readFileSync, statSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { bytesOf } from '#base/bytes.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { checksumOf } from '#platform/files/checksums.js';
import { fileKinds } from '#platform/files/named-file.js';
import { StalledReadError, type ReadLane } from '#platform/files/read-lane.js';
import { pemContents } from '#base/pem.js';
import { KEYS, type KeyCopies } from './keys.js';
import { lastBackupsFile, writeLastBackupsFile } from './last-runs.js';
import type { AccessHashes, UsedAccess } from './offsite-access.js';

export type KeyName = (typeof KEYS)[number];

export interface CopiedKeys {
  /** `checksumAt` of each file that was copied, by path. */
  readonly checksums: Readonly<Record<string, string | null>>;
  /** The checksum of each public key. Absent in a note of release 0.8.0. */
  readonly publicKeys?: Readonly<Partial<Record<KeyName, string>>>;
}

/** Whether the contents of a safe alone have opened the off-site repository. */
export type AccessTrial =
  | { readonly outcome: 'opened' }
  | { readonly outcome: 'failed' | 'notTried'; readonly cause: string };

export const cannotOpen = (cause: string): string =>
  `the safe alone cannot open the off-site backup (${cause}). A safe holds only the files directly in ~taad/.ssh, and those that /etc/taad-offsite.env names, as with RCLONE_CONFIG=FILE; put what is missing there`;

export interface FilledSafe extends CopiedKeys {
  readonly node: string;
  /** False if the log key is on a token without a spare. */
  readonly hasLogKey: boolean;
  /** Absent in a note of release 0.8.0. */
  readonly offsite?: {
    /** Null if the site had no off-site backup. */
    readonly hashes: AccessHashes | null;
    /** The operator was asked to put restic's password into the safe by hand. */
    readonly hasOutsidePassword: boolean;
    /** `usedMs` of the last run before the filling. That run may have had an earlier access. */
    readonly lastRunMs: number | null;
    /** Absent without an access or its password, and in a note of release 0.9.0. */
    readonly trial?: AccessTrial | undefined;
    /** `publicKeysIn` the safe's files for ssh. Absent in a note of release 0.9.0. */
    readonly sshKeys?: readonly string[] | undefined;
  };
}

export interface SafeNote extends FilledSafe {
  /** POSIX milliseconds. */
  readonly filledMs: number;
  /** The files that have changed since they were copied. */
  readonly changedFiles: readonly string[];
}

const noteFile = (configFile: string): string => join(dirname(configFile), 'safe-filled.json');
/** Left by a backup that has copied the keys, as in a container. */
const KEYS_IN_BACKUP = 'keys-copied';

/** When /etc/taad-offsite.env was written, for the node in /etc/taad. The node cannot read that file. Null if there is none. */
export function accessFileWrittenMs(configFile: string): number | null {
  try {
    return statSync(`${dirname(resolve(configFile))}-offsite.env`).mtimeMs;
  } catch {
    return null;
  }
}

/** Null if the file cannot be read. */
export function checksumAt(file: string): string | null {
  try {
    return checksumOf(readFileSync(file));
  } catch {
    return null;
  }
}

/** @param others the further files that were copied */
export function describeCopy(
  keyDirectory: string,
  keys: KeyCopies,
  others: readonly string[] = [],
): CopiedKeys {
  const files = [...KEYS.map((name) => join(keyDirectory, `${name}.key`)), ...others];
  const publicKeys = KEYS.flatMap((name) =>
    pemContents(Buffer.from(keys.get(`${name}.pub`) ?? []).toString(), 'PUBLIC KEY').map(
      (spki) => [name, checksumOf(spki)] as const,
    ),
  );
  return {
    checksums: Object.fromEntries(files.map((file) => [file, checksumAt(file)])),
    publicKeys: Object.fromEntries(publicKeys),
  };
}

export const writeSafeNote = (configFile: string, filled: FilledSafe): Promise<void> =>
  writeFileAtomically(noteFile(configFile), bytesOf(`${JSON.stringify(filled)}\n`));

export const noteKeysInBackup = (dataDirectory: string, filled: FilledSafe): Promise<void> =>
  writeLastBackupsFile(dataDirectory, KEYS_IN_BACKUP, bytesOf(`${JSON.stringify(filled)}\n`));

/** A running node reads in a lane. A command reads directly, and waits for a slow file. */
type Lane = Pick<ReadLane, 'read' | 'run'>;
const directly: Lane = { read: (path) => readFile(path), run: (_path, access) => access(() => undefined) };

/** Null if the note is missing or damaged, or was left by another node. @throws StalledReadError */
export const readSafeNote = (configFile: string, node: string, lane = directly): Promise<SafeNote | null> =>
  readNote(noteFile(configFile), node, lane);

/** @throws StalledReadError */
export const readKeysInBackup = (dataDirectory: string, node: string, lane: Lane): Promise<SafeNote | null> =>
  readNote(lastBackupsFile(dataDirectory, KEYS_IN_BACKUP), node, lane);

async function readNote(path: string, node: string, lane: Lane): Promise<SafeNote | null> {
  try {
    const filled = JSON.parse((await lane.read(path, fileKinds.configuration)).toString()) as FilledSafe;
    if (filled.node !== node) return null;
    const { mtimeMs: filledMs } = await lane.run(path, () => stat(path));
    const changedFiles: string[] = [];
    for (const [file, copied] of Object.entries(filled.checksums)) {
      const present = await lane.read(file, fileKinds.document).then(checksumOf, nullUnlessStalled);
      // A file that this process cannot see, such as a credential of the node's unit, has not changed for that reason.
      if (present !== null && present !== copied) changedFiles.push(file);
    }
    return { ...filled, filledMs, changedFiles };
  } catch (error) {
    return nullUnlessStalled(error);
  }
}

function nullUnlessStalled(error: unknown): null {
  if (error instanceof StalledReadError) throw error;
  return null;
}

/**
 * The keys that have been replaced since they were copied.
 * @param inUse the public keys, where known. With them, a file that has only got another passphrase is not taken for a new key.
 */
export const replacedKeys = (
  { checksums, changedFiles, publicKeys = {} }: SafeNote,
  inUse: Readonly<Partial<Record<KeyName, Uint8Array | undefined>>> = {},
): readonly KeyName[] =>
  KEYS.filter((name) => {
    const spki = inUse[name];
    const isSame = spki !== undefined && checksumOf(spki) === publicKeys[name];
    // A file that the configuration names may have the same name, but lies in another directory.
    const isKeyFile = (file: string): boolean =>
      basename(file) === `${name}.key` && join(dirname(file), 'issuing.key') in checksums;
    return !isSame && changedFiles.some(isKeyFile);
  });

/** What the safe lacks of the access with these hashes, in words. Null if it lacks nothing. */
export function lackedAccess(inSafe: AccessHashes | null, present: AccessHashes): string | null {
  if (inSafe?.repository !== present.repository) return 'the access to the present off-site repository';
  return inSafe.credentials === present.credentials ? null : NEW_CREDENTIALS;
}

const NEW_CREDENTIALS = 'the present password or credentials of the off-site repository';

/** Like `lackedAccess`, for the access of the last off-site run. Where the safe has no hash to compare, dates decide. */
export function lackedAccessOfRun({ offsite, filledMs }: SafeNote, run: UsedAccess): string | null {
  if (offsite === undefined)
    return Math.max(run.keyMadeMs, run.changedMs) > filledMs ? NEW_CREDENTIALS : null;
  if (run.usedMs === offsite.lastRunMs) return null;
  const hasNewPassword = offsite.hasOutsidePassword && run.keyMadeMs > filledMs;
  const lacked = lackedAccess(offsite.hashes, run) ?? (hasNewPassword ? NEW_CREDENTIALS : null);
  const hasNewHostKey = run.hostKey !== undefined && offsite.sshKeys?.includes(run.hostKey) === false;
  return lacked ?? (hasNewHostKey ? 'the present host key of the SFTP server' : null);
}
