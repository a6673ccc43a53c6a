/**
 * Checks one piece of stored data (./pieces.ts) on this node's disk, and fetches a damaged piece again from a peer. Nothing is trusted
 * because of its sender. Tiles and bundles are proven against the tree, whose root the node compares with every published checkpoint;
 * bodies and documents against the hashes in its records; checkpoints by their signatures and their root.
 */

import { randomInt } from 'node:crypto';
import { checkBody, checkBundle, checkTile } from '#audit/fill.js';
import type { LedgerWrites } from '#audit/storage.js';
import { wrongLeaf } from '#audit/tile-reader.js';
import { fullTiles, TILE_WIDTH } from '#audit/tiles.js';
import type { DetachedBody, TreeHead } from '#audit/types.js';
import { equalBytes } from '#base/bytes.js';
import type { SnapshotMessage } from '../../core/catch-up/snapshot-messages.js';
import type { NodeCore } from '../../core/node.js';
import {
  diagnose,
  isOwnStateIntact,
  overwrite,
  readCheckpoints,
  unlessDamaged,
} from '../../store/damage/diagnosis.js';
import { promisifyCall } from '../../store/index.js';
import type { OpenLedger } from '../../store/ledger/store.js';
import { bodyKey, bundleKey, tileKey } from '../../store/ledger/values.js';
import { durNs } from '#base/time/types.js';
import { readCheckpoint, verifyCheckpoint } from '#evidence/log/checkpoint.js';
import type { RepairPeers } from './peers.js';
import { bodiesNamedBy, bodiesOfProposal, type BodyPiece, type Piece } from './pieces.js';

type LedgerPiece = Exclude<Piece, { kind: 'document' | 'state' }>;

/** `absent`: checkpoints that no peer has either, so they need not have existed. */
export type RepairOutcome = 'repaired' | 'pending' | 'needsRebuild' | 'absent';

const NOTHING: LedgerWrites = { bundles: [], tiles: [], bodies: [], checkpoints: [], oldCheckpoints: true };

const hashOf = ({ hash }: { readonly hash: string }): Uint8Array => Buffer.from(hash, 'hex');

const readOrNull = <T>(read: Parameters<typeof promisifyCall<T | null>>[0]): Promise<T | null> =>
  unlessDamaged(promisifyCall(read), null);

export const newRequestId = (): number => randomInt(2 ** 32);

export class PieceRepair {
  readonly #core: NodeCore;
  readonly #store: OpenLedger;
  readonly #peers: Pick<RepairPeers, 'ask' | 'inOrder'>;
  readonly #isSalvaged: () => boolean;

  constructor(
    core: NodeCore,
    store: OpenLedger,
    peers: Pick<RepairPeers, 'ask' | 'inOrder'>,
    isSalvaged: () => boolean,
  ) {
    this.#core = core;
    this.#store = store;
    this.#peers = peers;
    this.#isSalvaged = isSalvaged;
  }

  /**
   * Reads a piece from the disk, past the node's caches.
   * @returns the further pieces that it names; null if it is damaged or missing
   * @throws LedgerError if a tile above it is damaged
   */
  async check(piece: Piece): Promise<readonly Piece[] | null> {
    if (piece.kind === 'body') return this.#checkBody(piece);
    if (piece.kind !== 'bundle') return (await this.#isIntact(piece)) ? [] : null;
    return (await this.#readLeaves(piece.index))?.flatMap(bodiesNamedBy) ?? null;
  }

  /** The state remembers only the latest erasures, but all personal data that is not erased. */
  isErased({ hash, isPersonal }: BodyPiece): boolean {
    const { kept, erased } = this.#core.stateMachine.register().names;
    return isPersonal ? !kept.has(hash) : erased.has(hash);
  }

  async repair(piece: Piece): Promise<RepairOutcome> {
    if (piece.kind === 'state') return 'needsRebuild';
    if (piece.kind === 'document') {
      this.#core.documents?.replicate([hashOf(piece)], durNs(0n), () => undefined);
      return 'pending';
    }
    const fault = await this.#diagnose(piece);
    if (fault === 'table' || (fault === 'missing' && !this.#isSalvaged())) return 'needsRebuild';
    const writes = await this.#fetch(piece);
    if (typeof writes === 'string') return writes;
    // It may have been erased while a peer answered. A later erasure is queued behind the write.
    if (piece.kind === 'body' && this.isErased(piece)) return 'absent';
    if (fault === 'value') await overwrite(this.#store.databases, writes);
    else await promisifyCall((done) => this.#store.write(writes, done));
    return 'repaired';
  }

  async #checkBody(piece: BodyPiece): Promise<readonly Piece[] | null> {
    const body = await readOrNull<DetachedBody>((done) => this.#store.readBody(hashOf(piece), done));
    if (body === null || !checkBody(body)) return this.isErased(piece) ? [] : null;
    return piece.isProposal === true ? bodiesOfProposal(body.bytes) : [];
  }

  async #readLeaves(index: number): Promise<readonly Uint8Array[] | null> {
    const { ledger } = this.#core;
    const first = index * TILE_WIDTH;
    if (first >= ledger.size) return [];
    if (first + TILE_WIDTH > ledger.size)
      return promisifyCall<readonly Uint8Array[]>((done) => ledger.leaves(first, ledger.size - first, done));
    const hashes = await promisifyCall<Uint8Array>((done) => ledger.tile(0, index, done));
    const leaves = await readOrNull<readonly Uint8Array[]>((done) => this.#store.readBundle(index, done));
    return leaves !== null && wrongLeaf(leaves, hashes) === null ? leaves : null;
  }

  async #isIntact(piece: Exclude<Piece, { kind: 'bundle' | 'body' }>): Promise<boolean> {
    const { ledger, stateMachine, options } = this.#core;
    switch (piece.kind) {
      case 'tile': {
        const { level, index } = piece;
        if (index >= fullTiles(ledger.size, level)) return true;
        await promisifyCall<Uint8Array>((done) =>
          ledger.tile(level + 1, Math.floor(index / TILE_WIDTH), done),
        );
        const hashes = await readOrNull<Uint8Array>((done) => this.#store.readTile(level, index, done));
        return hashes !== null && (await this.#prove(piece, [hashes])) !== null;
      }
      case 'checkpoints': {
        const notes = await readCheckpoints(this.#store.databases, piece.index);
        return notes !== null && (notes.length > 0 || !this.#isSalvaged());
      }
      case 'document': {
        const { documents } = options.environment;
        const found = documents && (await promisifyCall((done) => documents.get(hashOf(piece), done)));
        return found !== null || !stateMachine.register().documents.has(piece.hash);
      }
      case 'state':
        return isOwnStateIntact(this.#store.databases);
    }
  }

  async #diagnose(piece: LedgerPiece): ReturnType<typeof diagnose> {
    const { databases } = this.#store;
    switch (piece.kind) {
      case 'tile':
        return diagnose(databases.tree, tileKey(piece.level, piece.index));
      case 'bundle':
        return diagnose(databases.tree, bundleKey(piece.index));
      case 'body':
        return diagnose(databases.index, bodyKey(hashOf(piece)));
      // Nothing says which keys there must be, so a damaged value cannot be told from a damaged key.
      case 'checkpoints':
        return (await readCheckpoints(databases, piece.index)) === null ? 'table' : 'missing';
    }
  }

  async #fetch(piece: LedgerPiece): Promise<LedgerWrites | 'pending' | 'absent'> {
    const request = requestFor(piece);
    let haveAllAnswered = true;
    for (const peer of this.#peers.inOrder()) {
      const answer = await this.#peers.ask(peer, request);
      haveAllAnswered &&= answer !== null;
      const writes = await this.#prove(piece, partsOf(answer));
      if (writes !== null) return writes;
    }
    return piece.kind === 'checkpoints' && haveAllAnswered ? 'absent' : 'pending';
  }

  /** The writes that store a piece; null if these parts are not that piece. */
  async #prove(piece: LedgerPiece, parts: readonly Uint8Array[]): Promise<LedgerWrites | null> {
    const { ledger } = this.#core;
    const [first, second = new Uint8Array()] = parts;
    if (first === undefined) return null;
    switch (piece.kind) {
      case 'tile': {
        const isRight = await new Promise<boolean>((resolve) =>
          checkTile(ledger, piece.level, piece.index, first, resolve),
        );
        return isRight ? { ...NOTHING, tiles: [{ ...piece, hashes: first }] } : null;
      }
      case 'bundle': {
        const leaves = await new Promise<readonly Uint8Array[] | null>((resolve) =>
          checkBundle(ledger, piece.index, first, resolve),
        );
        return leaves && { ...NOTHING, bundles: [{ index: piece.index, leaves }] };
      }
      case 'body': {
        const body = { hash: hashOf(piece), salt: first, bytes: second };
        return first.length === 16 && checkBody(body) ? { ...NOTHING, bodies: [body] } : null;
      }
      case 'checkpoints':
        return this.#proveCheckpoints(piece.index, parts);
    }
  }

  async #proveCheckpoints(bundle: number, notes: readonly Uint8Array[]): Promise<LedgerWrites | null> {
    const { ledger, stateMachine, options } = this.#core;
    const checkpoints: LedgerWrites['checkpoints'][number][] = [];
    for (const note of notes) {
      const { size = 0, root } = readCheckpoint(note)?.checkpoint ?? {};
      if (root === undefined || size > ledger.size || Math.floor((size - 1) / TILE_WIDTH) !== bundle)
        continue;
      const head = await promisifyCall<TreeHead>((done) => ledger.headAt(size, done));
      const { ok } = verifyCheckpoint(
        note,
        stateMachine.checkpointPolicy(size),
        options.environment.verifier,
      );
      if (ok && equalBytes(head.root, root)) checkpoints.push({ size, note });
    }
    return checkpoints.length === 0 ? null : { ...NOTHING, checkpoints };
  }
}

function requestFor(piece: LedgerPiece): SnapshotMessage {
  switch (piece.kind) {
    case 'tile':
      return { kind: 'askTiles', level: piece.level, index: piece.index, count: 1 };
    case 'bundle':
      return { kind: 'askBundles', index: piece.index, count: 1 };
    case 'body':
      return { kind: 'askBody', id: newRequestId(), hash: hashOf(piece) };
    case 'checkpoints':
      return { kind: 'askCheckpoints', id: newRequestId(), index: piece.index };
  }
}

function partsOf(answer: SnapshotMessage | null): readonly Uint8Array[] {
  if (answer?.kind === 'tiles') return answer.tiles;
  if (answer?.kind === 'bundles') return answer.bundles;
  return answer?.kind === 'repair' ? (answer.parts ?? []) : [];
}
