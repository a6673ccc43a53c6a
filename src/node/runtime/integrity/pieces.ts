/** Defines the pieces in which a node's data is checked and repaired, such as bundles and documents, and decides which pieces must exist. */

import { commonOf } from '#state-machine/records/index.js';
import type { TreePiece } from '#audit/errors.js';
import { entriesPath, fullTiles, MAX_TILE_LEVEL, TILE_WIDTH, tilePath } from '#audit/tiles.js';
import { decodeOrderStatement, detailsOf } from '#state-machine/orders/index.js';
import { bodyFields } from '#state-machine/records/declaration.js';
import { hexOf } from '#base/bytes.js';
import { CborKeyPicker } from '#base/cbor/pick.js';
import { orNull } from '#base/cbor-reader.js';

/** Hashes are hexadecimal. Personal data must exist only until it is erased. */
export interface BodyPiece {
  readonly kind: 'body';
  readonly hash: string;
  readonly isPersonal: boolean;
  /** Whether it is the statement of a proposed order, which may name a further body. */
  readonly isProposal?: boolean;
}

export type Piece =
  | TreePiece
  | BodyPiece
  /** The checkpoints whose last record is in the bundle of this index. */
  | { readonly kind: 'checkpoints'; readonly index: number }
  | { readonly kind: 'document'; readonly hash: string }
  | { readonly kind: 'state' };

/** A unique name, for people. */
export function nameOf(piece: Piece): string {
  switch (piece.kind) {
    case 'tile':
      return tilePath(piece.level, piece.index);
    case 'bundle':
      return `${entriesPath(piece.index)} (records ${piece.index * TILE_WIDTH} to ${(piece.index + 1) * TILE_WIDTH - 1})`;
    case 'checkpoints':
      return `the checkpoints of ${entriesPath(piece.index)}`;
    case 'body':
    case 'document':
      return `${piece.kind} ${piece.hash}`;
    case 'state':
      return 'the stored state';
  }
}

/** A bundle, the full tiles that begin with it, and its checkpoints. Each comes after the tile that proves it. */
export function piecesAt(bundle: number, treeSize: number): readonly Piece[] {
  const tiles: Piece[] = [];
  for (let level = MAX_TILE_LEVEL; level >= 0; level--) {
    const index = bundle / TILE_WIDTH ** level;
    if (Number.isInteger(index) && index < fullTiles(treeSize, level))
      tiles.push({ kind: 'tile', level, index });
  }
  return [...tiles, { kind: 'bundle', index: bundle }, { kind: 'checkpoints', index: bundle }];
}

const picker = new CborKeyPicker(['type', 'statement', ...bodyFields]);

/** The detached bodies that were stored with a record. */
export function bodiesNamedBy(leaf: Uint8Array): readonly BodyPiece[] {
  const record = picker.pick(leaf);
  const { type, statement } = commonOf(record);
  const isProposed = type === 'orderProposed';
  const bodies = bodyFields.flatMap((field): readonly BodyPiece[] => {
    const hash = record.get(field);
    if (!(hash instanceof Uint8Array) || hash.length !== 32) return [];
    return [{ kind: 'body', hash: hexOf(hash), isPersonal: type === 'subscriber', isProposal: isProposed }];
  });
  return isProposed && statement !== undefined ? bodiesOfProposal(statement) : bodies;
}

/** The body of an order that waits for approval. No record names it unless the order is approved. */
export function bodiesOfProposal(statement: Uint8Array): readonly BodyPiece[] {
  const order = orNull(() => decodeOrderStatement(statement).order);
  const hash = order && detailsOf(order);
  return hash === null
    ? []
    : [{ kind: 'body', hash: hexOf(hash), isPersonal: order?.command === 'setSubscriber' }];
}
