/**
 * The small files that identify a data directory: `VERSION`, `identity` and `genesis`. Those that an operator may want to read are text, and
 * all are checked for damage or edits when they are read.
 *
 * `identity` consists of "name value" lines, the last of which is the SHA-256 of the lines before it.
 */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { codeOf, messageOf } from '#base/thrown.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import type { DiskEngine } from './engines/engine.js';
import { REPLACE_NODE_REMEDY, StorageFailedError, StoreError } from './errors.js';

/**
 * Versions 1 and 2 were never released. A directory begins with version 3, and has version 4 as soon as its ledger may hold compressed
 * bundles: before that, older programs read it.
 */
const FIRST_VERSION = '3\n';
const NEWEST_VERSION = '4\n';
/** The content of VERSION while a directory is being created. Nothing in it has been acknowledged yet, so it can be discarded. */
const CREATING = 'creating\n';
const RESTORE = `Restore it from a copy of this same directory; if there is none, ${REPLACE_NODE_REMEDY}`;
const COPY_GENESIS = "Copy the cluster's genesis file there";
/** The newest format includes the earlier one, so naming it is always right. */
export const REWRITE_VERSION = `write the line ${NEWEST_VERSION.trim()} into VERSION, unless a newer release has run there`;

export interface DirectoryIdentity {
  readonly clusterId: string;
  readonly nodeId: string;
  /** 16 random bytes, generated when the directory is created. The same node on an emptied disk is a different incarnation. */
  readonly incarnation: Uint8Array;
  readonly engine: DiskEngine;
  readonly genesisSha256: Uint8Array;
}

export interface DirectoryLayout {
  readonly path: string;
  readonly version: string;
  readonly identity: string;
  readonly genesis: string;
  readonly lock: string;
  readonly raft: string;
  readonly ledger: string;
  readonly guard: string;
  readonly witness: string;
  readonly spool: string;
  readonly keys: string;
  readonly clock: string;
  readonly documents: string;
}

export function layoutOf(path: string): DirectoryLayout {
  const at = (name: string): string => join(path, name);
  return {
    path,
    version: at('VERSION'),
    identity: at('identity'),
    genesis: at('genesis'),
    lock: at('lock'),
    raft: at('raft'),
    ledger: at('ledger'),
    guard: at('guard'),
    witness: at('witness'),
    spool: at('spool'),
    keys: at('keys'),
    clock: at('clock'),
    documents: at('documents'),
  };
}

/** The databases in `ledger`: that of the tree, and that of everything else. */
export const ledgerDatabases = (ledger: string): readonly [tree: string, index: string] => [
  join(ledger, 'tree'),
  join(ledger, 'index'),
];

export type DirectoryState = 'absent' | 'creating' | 'complete';

/** @throws StoreError if the version is unsupported or unreadable */
export async function readVersion(layout: DirectoryLayout): Promise<DirectoryState> {
  const bytes = await readIfPresent(layout.version);
  if (bytes === null) return 'absent';
  const text = Buffer.from(bytes).toString('latin1');
  if (text === CREATING) return 'creating';
  if (text === FIRST_VERSION || text === NEWEST_VERSION) return 'complete';
  if (text === '1\n' || text === '2\n') {
    throw new StoreError(
      'DIRECTORY_OLDER_VERSION',
      `${layout.path} was written before the first release, in format version ${text.trim()}`,
      `In a laboratory, start again with an empty directory; otherwise ${REPLACE_NODE_REMEDY}. If a release has opened it before, the file is damaged: ${REWRITE_VERSION}`,
    );
  }
  if (/^[1-9][0-9]{0,5}\n$/.test(text)) {
    throw new StoreError(
      'DIRECTORY_NEWER_VERSION',
      `${layout.path} has format version ${text.trim()}, this program understands ${NEWEST_VERSION.trim()}`,
      `Install the newer release that wrote it; a directory cannot be converted to an older format. If the file is damaged, ${REWRITE_VERSION}`,
    );
  }
  throw damaged(layout.version, 'it holds no format version', `To mend it, ${REWRITE_VERSION}`);
}

export function writeVersion(layout: DirectoryLayout, state: 'creating' | 'complete'): Promise<void> {
  return writeFileAtomically(layout.version, Buffer.from(state === 'creating' ? CREATING : FIRST_VERSION));
}

/** Durably raises the format version. From then on older programs refuse the directory with a clear error. */
export async function raiseVersion(layout: DirectoryLayout): Promise<void> {
  try {
    await writeFileAtomically(layout.version, Buffer.from(NEWEST_VERSION));
  } catch (error) {
    throw new StorageFailedError(`writing ${layout.version} failed`, error);
  }
}

/** Printable and without spaces, so that the lines of `identity` are unambiguous. */
const WORD = /^[\x21-\x7e]{1,253}$/;

export function encodeIdentity(identity: DirectoryIdentity): Uint8Array {
  const { clusterId, nodeId, engine } = identity;
  for (const word of [clusterId, nodeId]) {
    if (!WORD.test(word)) throw new RangeError(`not an identifier: ${JSON.stringify(word)}`);
  }
  const lines =
    `cluster ${clusterId}\nnode ${nodeId}\nincarnation ${hexOf(identity.incarnation)}\n` +
    `engine ${engine}\ngenesis-sha256 ${hexOf(identity.genesisSha256)}\n`;
  return Buffer.from(`${lines}check ${hexOf(sha256(Buffer.from(lines)))}\n`);
}

const IDENTITY =
  /^cluster ([\x21-\x7e]+)\nnode ([\x21-\x7e]+)\nincarnation ([0-9a-f]{32})\nengine (rocksdb|leveldb)\ngenesis-sha256 ([0-9a-f]{64})\n$/;

/** @throws StoreError DIRECTORY_INCOMPLETE, DIRECTORY_DAMAGED */
export async function readIdentity(layout: DirectoryLayout): Promise<DirectoryIdentity> {
  const text = Buffer.from(await readRequired(layout.identity)).toString('latin1');
  const at = text.lastIndexOf('check ');
  const lines = text.slice(0, Math.max(at, 0));
  if (text.slice(at) !== `check ${hexOf(sha256(Buffer.from(lines, 'latin1')))}\n`) {
    throw damaged(layout.identity, 'its checksum is wrong');
  }
  const found = IDENTITY.exec(lines);
  const [, clusterId, nodeId, incarnation, engine, genesis] = found ?? [];
  if (
    clusterId === undefined ||
    nodeId === undefined ||
    incarnation === undefined ||
    engine === undefined ||
    genesis === undefined
  ) {
    throw damaged(layout.identity, 'it does not name a cluster, node, incarnation, engine and genesis');
  }
  return {
    clusterId,
    nodeId,
    incarnation: Uint8Array.from(Buffer.from(incarnation, 'hex')),
    engine: engine as DiskEngine,
    genesisSha256: Uint8Array.from(Buffer.from(genesis, 'hex')),
  };
}

/** @throws StoreError DIRECTORY_DAMAGED when it is not the one that the identity names */
export async function readGenesis(layout: DirectoryLayout, identity: DirectoryIdentity): Promise<Uint8Array> {
  const bytes = await readRequired(layout.genesis, COPY_GENESIS);
  if (hexOf(sha256(bytes)) !== hexOf(identity.genesisSha256)) {
    throw damaged(layout.genesis, 'it is not the one with which this directory was created', COPY_GENESIS);
  }
  return bytes;
}

async function readRequired(path: string, remedy = RESTORE): Promise<Uint8Array> {
  const bytes = await readIfPresent(path);
  if (bytes !== null) return bytes;
  throw new StoreError('DIRECTORY_INCOMPLETE', `${path} is missing`, remedy);
}

async function readIfPresent(path: string): Promise<Uint8Array | null> {
  try {
    return Uint8Array.from(await readFile(path));
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return null;
    throw unusable(path, error);
  }
}

export function damaged(path: string, what: string, remedy = RESTORE): StoreError {
  return new StoreError('DIRECTORY_DAMAGED', `${path} is damaged: ${what}`, remedy);
}

export function unusable(path: string, cause: unknown): StoreError {
  return new StoreError(
    'DIRECTORY_UNUSABLE',
    `${path} cannot be used: ${messageOf(cause)}`,
    'Check that it is a directory on a mounted, writable volume and belongs to the user who runs the node',
    cause,
  );
}

/** @throws StoreError with this remedy, unless the directory is complete */
export async function requireComplete(layout: DirectoryLayout, remedy: string): Promise<void> {
  if ((await readVersion(layout)) === 'complete') return;
  throw new StoreError('DIRECTORY_NOT_FOUND', `${layout.path} is not a complete data directory`, remedy);
}
