/** Recorded backups. A node reports that it made a backup, read it back and verified it; only its operators know where the copy is. */

import type { LeafIndex } from '#audit/types.js';
import type { CborObject, CborValue } from '#base/cbor.js';
import { readMap, type CborReader } from '#base/cbor-reader.js';
import type { TaiNs } from '#base/time/types.js';
import { firstVersionWith, hasFeature } from '#evidence/features.js';
import { asMap } from '../snapshot-readers.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import { readInstant } from '../commands/values.js';
import type { ApplyContext } from '../apply-context.js';

export interface BackupMade {
  /** The size and root of the published tree with which the backup ends. */
  readonly size: number;
  readonly root: Uint8Array;
  /** The cluster time of the backup's last entry. The record may be much later. */
  readonly until: TaiNs;
  readonly documents: number;
  /** The SHA-256 of the backup's `head` file. */
  readonly head: Uint8Array;
  /** Whether the backup holds an encrypted copy of the node's keys. */
  readonly keys: boolean;
  /** Whether the backup is on the same volume as the node's data, and would be lost with it. Absent before state machine version 7. */
  readonly sharesVolume?: boolean | undefined;
}

/** The last backup that a node recorded. */
export interface LastBackup extends Pick<BackupMade, 'size' | 'until'> {
  readonly leaf: LeafIndex;
  /** Whether this or an earlier backup held the node's keys. An earlier one counts, because a member's log key never changes. */
  readonly keysCopied: boolean;
}

/** By node. */
export type Backups = Map<string, LastBackup>;

/**
 * Reads the fields from a node command or a record.
 * @param version the state machine version
 * @throws CborError
 */
export const readBackupMade = (
  reader: CborReader,
  version: number = firstVersionWith.safeguards,
): BackupMade => ({
  size: reader.uint('size'),
  root: reader.bytes('root', { length: 32 }),
  until: readInstant(reader, 'until'),
  documents: reader.uint('documents'),
  head: reader.bytes('head', { length: 32 }),
  keys: reader.bool('keys'),
  ...(hasFeature(version, 'safeguards') && reader.has('sharesVolume')
    ? { sharesVolume: reader.bool('sharesVolume') }
    : {}),
});

export function backupMade(context: ApplyContext, made: BackupMade): CommandOutcome {
  const { size, root, until, documents, head, keys, sharesVolume } = made;
  if (size > context.nextLeaf || until > context.time)
    return refuse('MALFORMED', 'the backup is ahead of the log');
  const { backups } = context.state;
  const keysCopied = keys || backups.get(context.node)?.keysCopied === true;
  const leaf = context.record('backupMade', {
    size,
    root,
    until,
    documents,
    head,
    keys,
    keysCopied,
    sharesVolume,
  });
  backups.set(context.node, { leaf, size, until, keysCopied });
  return accept(leaf);
}

// ---- encoding ------------------------------------------------------------------------------------------------------

/** Undefined while the map is empty. */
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
