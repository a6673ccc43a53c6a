/** Backups on record. A node says that it made one, read it back and verified it; where the copy lies, only its operators know. */

import type { LeafIndex } from '../../audit/types.js';
import type { CborObject, CborValue } from '../../base/cbor.js';
import { readMap, type CborReader } from '../../base/cbor-reader.js';
import type { TaiNs } from '../../time/types.js';
import { asMap } from '../image-reading.js';
import { SAFEGUARDS_SINCE } from './node-report.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import { readInstant } from '../commands/values.js';
import type { Turn } from '../apply-context.js';

export interface BackupMade {
  /** Size and root of the published tree with which it ends. */
  readonly size: number;
  readonly root: Uint8Array;
  /** Cluster time of its last entry. The record may be much later. */
  readonly until: TaiNs;
  readonly documents: number;
  /** SHA-256 of its file `head`. */
  readonly head: Uint8Array;
  /** It holds an encrypted copy of the node's keys. */
  readonly keys: boolean;
  /** It lies on the volume of the node's data, and would be lost with it. Absent before version 7 of the state machine. */
  readonly sharesVolume?: boolean | undefined;
}

/** The last one that a node put on record. */
export interface LastBackup extends Pick<BackupMade, 'size' | 'until'> {
  readonly leaf: LeafIndex;
  /** This one or an earlier one held its keys: the log key of a member never changes. */
  readonly keysCopied: boolean;
}

/** By node. */
export type Backups = Map<string, LastBackup>;

/** Of a testimony or a record. @param version of the state machine @throws CborError */
export const readBackupMade = (reader: CborReader, version = SAFEGUARDS_SINCE): BackupMade => ({
  size: reader.uint('size'),
  root: reader.bytes('root', { length: 32 }),
  until: readInstant(reader, 'until'),
  documents: reader.uint('documents'),
  head: reader.bytes('head', { length: 32 }),
  keys: reader.bool('keys'),
  ...(version >= SAFEGUARDS_SINCE && reader.has('sharesVolume')
    ? { sharesVolume: reader.bool('sharesVolume') }
    : {}),
});

export function backupMade(turn: Turn, made: BackupMade): CommandOutcome {
  const { size, root, until, documents, head, keys, sharesVolume } = made;
  if (size > turn.nextLeaf || until > turn.time) return refuse('MALFORMED', 'the backup is ahead of the log');
  const { backups } = turn.state;
  const keysCopied = keys || backups.get(turn.node)?.keysCopied === true;
  const leaf = turn.record('backupMade', {
    size,
    root,
    until,
    documents,
    head,
    keys,
    keysCopied,
    sharesVolume,
  });
  backups.set(turn.node, { leaf, size, until, keysCopied });
  return accept(leaf);
}

// ---- as bytes ------------------------------------------------------------------------------------------------------

/** Absent while there are none. */
export const backupsBody = (backups: Backups): Map<string, CborObject> | undefined =>
  backups.size === 0 ? undefined : new Map([...backups].map(([node, last]) => [node, { ...last }]));

export const readBackups = (value: CborValue): Backups =>
  new Map(
    [...asMap(value, 'backups')].map(([node, item]) => [
      node,
      readMap(item, `backups.${node}`, (reader) => ({
        leaf: reader.uint('leaf'),
        size: reader.uint('size'),
        until: readInstant(reader, 'until'),
        keysCopied: reader.bool('keysCopied'),
      })),
    ]),
  );
