/**
 * Verifies a stored ledger using only its bytes and a trust policy. Every leaf is hashed into a new tree, which is compared on the way with
 * the tiles, the ledger snapshot, published checkpoints, the witness state, and heads that the caller knows from elsewhere. It makes one
 * ordered pass with bounded memory.
 *
 * Full bundles may reach beyond the snapshot, which is written less often. A tree that ends before a checkpoint or the witness state is
 * *incomplete*, not damaged: a running node replays the rest from its consensus log.
 */

import { equalBytes } from '#base/bytes.js';
import type { CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import { readCheckpoint, verifyCheckpoint } from '#evidence/log/checkpoint.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { HASH_BYTES, leafHash } from '#evidence/log/merkle.js';
import { ledgerSnapshotFault } from '#audit/ledger.js';
import type { LedgerSnapshot, LedgerStore, WitnessState } from '#audit/storage.js';
import { TILE_WIDTH, entriesPath, tilePath } from '#audit/tiles.js';
import { FullTile, TreeEdge } from '#audit/tree.js';
import type { LeafIndex, TreeHead, TreeSize } from '#audit/types.js';

export type LedgerFindingCode =
  /** The stored bytes do not match the tree. */
  | 'imageDamaged'
  | 'bundleDamaged'
  | 'tileDamaged'
  /** The tree needs a bundle or tile that the store does not hold. */
  | 'bundleMissing'
  | 'tileMissing'
  /** A read from the store failed. */
  | 'unreadable'
  /** A stored checkpoint belongs to another log, or lacks the signatures that the policy requires. */
  | 'checkpointInvalid'
  /** The head's root differs from the computed root at that size. */
  | 'checkpointMismatch'
  | 'witnessMismatch'
  | 'headMismatch'
  /** `inspect` refused a leaf. */
  | 'leafRefused'
  /** The head covers more leaves than the store holds: replay the consensus log, or verify a stopped node. */
  | 'behindCheckpoint'
  | 'behindWitness'
  | 'behindHead';

const INCOMPLETE: readonly LedgerFindingCode[] = ['behindCheckpoint', 'behindWitness', 'behindHead'];

export interface LedgerFinding {
  readonly code: LedgerFindingCode;
  /** The location: a tlog-tiles path, or a name with a tree size. */
  readonly where: string;
  readonly detail: string;
}

export interface LedgerExpectations {
  /** The policy for a checkpoint of this size. Called after `inspect` has seen all leaves before it. */
  readonly policyAt: (size: TreeSize) => CheckpointPolicy;
  readonly verifier: SignatureVerifier;
  readonly witness: WitnessState | null;
  /** Heads that are known from elsewhere, such as receipts; in any order. */
  readonly heads?: readonly TreeHead[];
  /** Called for every readable leaf in order, with its leaf hash. Returns why the leaf is refused, or null. */
  readonly inspect?: (index: LeafIndex, leaf: Uint8Array, hash: Uint8Array) => string | null;
  /** True if the node was still fetching old records; missing data is then not reported. */
  readonly isBeingFilled?: boolean;
  /** True if the note is already known to satisfy the policy, which saves verifying it here. */
  readonly isPublished?: (note: Uint8Array, policy: CheckpointPolicy) => boolean;
  /**
   * The tree of the leaves that were verified earlier and are skipped; it is appended to. The caller has proven that the heads within it
   * are its prefixes.
   */
  readonly verified?: TreeEdge | null;
  /** Called when the tree is that of a verified checkpoint, and nothing so far was wrong or missing. No leaf is appended until it resolves. */
  readonly onPublished?: (edge: TreeEdge, note: Uint8Array) => Promise<void>;
}

export interface LedgerReport {
  readonly verdict: 'intact' | 'incomplete' | 'damaged';
  /** Head of the tree over the stored leaves. */
  readonly head: TreeHead;
  /** Verified checkpoints, and the size of the newest. */
  readonly checkpoints: number;
  readonly published: TreeSize;
  /** At most the first 1,000 findings. */
  readonly findings: readonly LedgerFinding[];
}

type VerifiedStore = Pick<LedgerStore, 'loadSnapshot' | 'readBundle' | 'readTile' | 'readCheckpoint'>;

const MAX_FINDINGS = 1000;

/** Reads and verifies the whole ledger. Returns a report even if nothing could be read. */
export const verifyLedger = (store: VerifiedStore, expectations: LedgerExpectations): Promise<LedgerReport> =>
  new LedgerVerification(store, expectations).run();

/** A head that the tree must pass through. */
interface Target extends TreeHead {
  /** The signed note, if the head is a checkpoint. It is verified after the preceding leaves, which determine who may sign it. */
  readonly note?: Uint8Array;
  readonly mismatch: LedgerFindingCode;
  readonly behind: LedgerFindingCode;
  readonly what: string;
}

interface AcceptedLeaves {
  readonly hashes: readonly Uint8Array[];
  /** By position; null or absent where no leaf with that hash was found. */
  readonly leaves: readonly (Uint8Array | null)[];
}

interface CompletedTile {
  readonly level: number;
  readonly index: number;
  readonly tile: FullTile;
}

class LedgerVerification {
  readonly #store: VerifiedStore;
  readonly #expect: LedgerExpectations;
  readonly #edge: TreeEdge;
  #snapshot: LedgerSnapshot | null = null;
  /** Sorted by descending size. */
  #targets: Target[] = [];
  /** Checkpoints up to this size have become targets. */
  #checkpointsUpTo: TreeSize;
  /** The checkpoint that the tree has just reached, until `onPublished` is told. */
  #reached: Uint8Array | null = null;
  #checkpoints = 0;
  #published: TreeSize = 0;
  #hasAllLeaves = true;
  readonly #findings: LedgerFinding[] = [];
  /** Tiles that the appended leaves completed, to be compared with the stored ones. */
  #completed: CompletedTile[] = [];

  constructor(store: VerifiedStore, expectations: LedgerExpectations) {
    this.#store = store;
    this.#expect = expectations;
    this.#edge = expectations.verified ?? new TreeEdge();
    // A checkpoint of exactly the skipped leaves is read again, because it may be the newest.
    this.#checkpointsUpTo = Math.max(0, this.#edge.size - 1);
    for (const head of expectations.heads ?? []) {
      this.#addTarget({
        ...head,
        mismatch: 'headMismatch',
        behind: 'behindHead',
        what: `head of size ${head.size}`,
      });
    }
    const { witness } = expectations;
    if (witness !== null) {
      this.#addTarget({
        ...witness,
        mismatch: 'witnessMismatch',
        behind: 'behindWitness',
        what: `witness of size ${witness.size}`,
      });
    }
  }

  async run(): Promise<LedgerReport> {
    const snapshot = await this.#read<LedgerSnapshot>('image', (done) => this.#store.loadSnapshot(done));
    const fault = snapshot === null ? null : ledgerSnapshotFault(snapshot);
    if (fault !== null) this.#addFinding('imageDamaged', 'image', fault);
    else this.#snapshot = snapshot;
    const skipped = this.#edge.size;
    if (skipped > 0 && skipped === this.#snapshot?.size) this.#compareSnapshot(this.#snapshot);
    this.#targets = this.#targets.filter(({ size }) => size >= skipped);
    this.#compareTargets();
    for (let index = Math.floor(skipped / TILE_WIDTH); await this.#bundle(index); index++);
    await this.#tail();
    return this.#report();
  }

  /** One bundle and the tile over it. @returns false at the end of the bundles */
  async #bundle(index: number): Promise<boolean> {
    await this.#checkpointsWithin((index + 1) * TILE_WIDTH);
    const leaves = await this.#read<readonly Uint8Array[]>(entriesPath(index), (done) =>
      this.#store.readBundle(index, done),
    );
    const stored = await this.#tile(0, index);
    if (leaves === null && (index + 1) * TILE_WIDTH > (this.#snapshot?.size ?? 0)) return false;
    const accepted = await this.#chooseLeaves(index, leaves, stored);
    this.#hasAllLeaves &&= accepted !== null;
    if (accepted === null) return false;
    await this.#appendAll(accepted, stored);
    return true;
  }

  /**
   * Appends the leaves of a bundle, except those that the tree has already.
   * @param stored the tile over the bundle, if it has been read
   */
  async #appendAll({ hashes, leaves }: AcceptedLeaves, stored: Uint8Array | null = null): Promise<void> {
    for (let position = this.#edge.size % TILE_WIDTH; position < hashes.length; position++) {
      this.#reached = null;
      this.#append(hashes[position] as Uint8Array, leaves[position] ?? null);
      for (const completed of this.#completed.splice(0))
        await this.#compareTile(completed, completed.level === 0 ? stored : null);
      const note = this.#soundCheckpoint();
      if (note !== null) await this.#expect.onPublished?.(this.#edge, note);
    }
  }

  #soundCheckpoint(): Uint8Array | null {
    return this.#hasAllLeaves && this.#findings.length === 0 ? this.#reached : null;
  }

  /** Chooses the hashes to continue with: those of the leaves, or those in the tile if leaves are missing or wrong. */
  async #chooseLeaves(
    index: number,
    leaves: readonly Uint8Array[] | null,
    stored: Uint8Array | null,
  ): Promise<AcceptedLeaves | null> {
    const path = entriesPath(index);
    const computed = leaves?.length === TILE_WIDTH ? leaves.map(leafHash) : null;
    const tile = stored?.length === TILE_WIDTH * HASH_BYTES ? split(stored) : null;
    if (leaves === null) this.#reportMissing('bundleMissing', path);
    else if (computed === null) this.#addFinding('bundleDamaged', path, `${leaves.length} leaves`);
    if (leaves === null || computed === null) return tile === null ? null : { hashes: tile, leaves: [] };
    if (stored === null || tile === null) return { hashes: computed, leaves };
    const isSame = computed.map((hash, i) => equalBytes(hash, tile[i] as Uint8Array));
    const wrong = isSame.indexOf(false);
    // Either the bundle or the tile was altered, and the parent tile shows which. A wrong tile is reported later, by `#compareTile`.
    const root = wrong === -1 ? null : await this.#expectedRoot(index);
    if (root === null || !equalBytes(FullTile.build(stored).root, root)) return { hashes: computed, leaves };
    this.#addFinding('bundleDamaged', path, `leaf ${index * TILE_WIDTH + wrong} is not the one in the tree`);
    return { hashes: tile, leaves: leaves.map((leaf, i) => (isSame[i] === true ? leaf : null)) };
  }

  /** The root of a level-0 tile according to level 1. It is unverified, and used only to decide between bundle and tile. */
  async #expectedRoot(index: number): Promise<Uint8Array | null> {
    const above = Math.floor(index / TILE_WIDTH);
    const position = index % TILE_WIDTH;
    const hashes = await new Promise<Uint8Array | null>((resolve) =>
      this.#store.readTile(1, above, (error, found) => resolve(error === null ? (found ?? null) : null)),
    );
    if (hashes?.length === TILE_WIDTH * HASH_BYTES)
      return hashes.subarray(position * HASH_BYTES, (position + 1) * HASH_BYTES);
    const isOnEdge = Math.floor((this.#snapshot?.size ?? 0) / TILE_WIDTH ** 2) === above;
    return isOnEdge ? (this.#snapshot?.edge[1]?.[position] ?? null) : null;
  }

  #append(hash: Uint8Array, leaf: Uint8Array | null): void {
    const index = this.#edge.size;
    this.#edge.append(hash, (level, tileIndex, tile) =>
      this.#completed.push({ level, index: tileIndex, tile }),
    );
    this.#hasAllLeaves &&= leaf !== null;
    const refusal = leaf === null ? null : (this.#expect.inspect?.(index, leaf, hash) ?? null);
    if (refusal !== null) this.#addFinding('leafRefused', `leaf ${index}`, refusal);
    if (index + 1 === this.#snapshot?.size) this.#compareSnapshot(this.#snapshot);
    this.#compareTargets();
  }

  async #compareTile({ level, index, tile }: CompletedTile, read: Uint8Array | null): Promise<void> {
    const path = tilePath(level, index);
    const stored = read ?? (await this.#tile(level, index));
    if (stored === null) this.#reportMissing('tileMissing', path);
    else if (!equalBytes(stored, tile.hashes()))
      this.#addFinding('tileDamaged', path, 'it is not the tile over these leaves');
  }

  #compareSnapshot(snapshot: LedgerSnapshot): void {
    const own = this.#edge.hashes();
    const same =
      own.length === snapshot.edge.length &&
      own.every((hashes, level) =>
        hashes.every((hash, i) => equalBytes(hash, snapshot.edge[level]?.[i] ?? new Uint8Array())),
      );
    if (!same) this.#addFinding('imageDamaged', 'image', 'its edge is not the edge of these leaves');
  }

  /** Appends the leaves that only the snapshot holds, and reports the heads that the stored tree does not reach. */
  async #tail(): Promise<void> {
    const snapshot = this.#snapshot;
    const bundled = this.#edge.size - (this.#edge.size % TILE_WIDTH);
    if (snapshot !== null && snapshot.size > bundled && snapshot.size - bundled === snapshot.tail.length) {
      await this.#appendAll({ hashes: snapshot.tail.map(leafHash), leaves: snapshot.tail });
    }
    await this.#checkpointsWithin(Number.MAX_SAFE_INTEGER);
    const { size } = this.#edge;
    for (const target of this.#targets) {
      this.#verifyNote(target, true);
      this.#addFinding(target.behind, target.what, `the stored tree has ${size} leaves`);
    }
  }

  // ---- checkpoints and other heads ---------------------------------------------------------------------------------

  /** Adds the checkpoints up to a size to the targets, before the leaves up to that size are appended. */
  async #checkpointsWithin(size: TreeSize): Promise<void> {
    while (this.#checkpointsUpTo < size) {
      const from = this.#checkpointsUpTo + 1;
      const where = `checkpoint from size ${from}`;
      const note = await this.#read<Uint8Array>(where, (done) => this.#store.readCheckpoint(from, done));
      const checkpoint = note === null ? null : (readCheckpoint(note)?.checkpoint ?? null);
      // The next checkpoint is looked up by the size of this one. If that is unreadable, the search ends.
      const isNext = checkpoint !== null && checkpoint.size >= from;
      if (note !== null && !isNext) this.#addFinding('checkpointInvalid', where, 'not a checkpoint');
      this.#checkpointsUpTo = isNext ? checkpoint.size : Number.MAX_SAFE_INTEGER;
      if (note !== null && isNext) this.#takeCheckpoint(note, checkpoint);
    }
  }

  #takeCheckpoint(note: Uint8Array, head: TreeHead): void {
    const what = `checkpoint of size ${head.size}`;
    this.#addTarget({ ...head, note, mismatch: 'checkpointMismatch', behind: 'behindCheckpoint', what });
    this.#compareTargets();
  }

  /** @param isBeyond the leaves end before this checkpoint, so a later change of the members may be unknown */
  #verifyNote({ note, size, what }: Target, isBeyond = false): void {
    if (note === undefined) return;
    const { policyAt, isPublished, verifier } = this.#expect;
    const policy = policyAt(size);
    const verdict = isPublished?.(note, policy) === true ? null : verifyCheckpoint(note, policy, verifier);
    if (verdict === null || verdict.ok) {
      this.#reached = note;
      this.#checkpoints++;
      this.#published = Math.max(this.#published, size);
      return;
    }
    const { reasons } = verdict;
    // A missing leaf may have changed the membership.
    const mayBeOfOthers =
      (isBeyond && reasons.includes('otherMembership')) ||
      (!this.#hasAllLeaves && !reasons.includes('badSignature'));
    if (!mayBeOfOthers) this.#addFinding('checkpointInvalid', what, reasons.join(', '));
  }

  #addTarget(target: Target): void {
    this.#targets.push(target);
    this.#targets.sort((a, b) => b.size - a.size);
  }

  #compareTargets(): void {
    for (;;) {
      const target = this.#targets[this.#targets.length - 1];
      if (target === undefined || target.size > this.#edge.size) return;
      this.#targets.pop();
      this.#verifyNote(target);
      // A target is found too late if the checkpoint before it was unreadable: the tree has then grown past its size.
      const isHere = target.size === this.#edge.size;
      if (isHere && equalBytes(target.root, this.#edge.root())) continue;
      this.#addFinding(
        target.mismatch,
        target.what,
        isHere ? 'its root is not the root of these leaves' : 'out of order',
      );
    }
  }

  // ---- reading and reporting ---------------------------------------------------------------------------------------

  #tile(level: number, index: number): Promise<Uint8Array | null> {
    return this.#read(tilePath(level, index), (done) => this.#store.readTile(level, index, done));
  }

  /** Returns null if the value is absent or the read fails. A failure becomes a finding. */
  #read<T>(
    where: string,
    read: (done: (error: Error | null, value?: T | null) => void) => void,
  ): Promise<T | null> {
    return new Promise((resolve) =>
      read((error, value) => {
        if (error !== null) this.#addFinding('unreadable', where, error.message);
        resolve(value ?? null);
      }),
    );
  }

  #reportMissing(code: 'bundleMissing' | 'tileMissing', path: string): void {
    if (this.#expect.isBeingFilled !== true) this.#addFinding(code, path, 'the store does not hold it');
  }

  #addFinding(code: LedgerFindingCode, where: string, detail: string): void {
    if (this.#findings.length < MAX_FINDINGS) this.#findings.push({ code, where, detail });
  }

  #report(): LedgerReport {
    const findings = this.#findings;
    const damaged = findings.some(({ code }) => !INCOMPLETE.includes(code));
    return {
      verdict: damaged ? 'damaged' : findings.length > 0 ? 'incomplete' : 'intact',
      head: { size: this.#edge.size, root: this.#edge.root() },
      checkpoints: this.#checkpoints,
      published: this.#published,
      findings,
    };
  }
}

function split(tile: Uint8Array): Uint8Array[] {
  return Array.from({ length: TILE_WIDTH }, (_, i) => tile.subarray(i * HASH_BYTES, (i + 1) * HASH_BYTES));
}
