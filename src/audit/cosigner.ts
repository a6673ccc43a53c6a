/**
 * Decides when a node signs a checkpoint of the audit log, and to which peers it sends the signature. A
 * checkpoint states the size and the root hash of the Merkle tree, which together are called a *head*. One
 * node's signature on a checkpoint is a *cosignature* (docs/reference/formats.md). ./publisher.ts decides
 * when the cosignatures are enough to publish the checkpoint.
 *
 * The class is a pure state machine: it takes inputs and returns effects (./cosigner-api.ts).
 * src/node/core/publication.ts carries the effects out.
 *
 * Safety: a node must never sign two different histories. It therefore keeps the last head that it set out to
 * sign, the *witness state*, in a synced file.
 * - A node signs only heads of the tree that it has applied itself, and only after a witness state that
 *   covers the head is on disk. A crash between the two steps leaves a witness state without a signature,
 *   never the reverse.
 * - The sizes that a node signs only grow. If the witness state is not a prefix of the node's own tree, the
 *   disk or the state machine has diverged, and the node signs nothing more.
 *
 * Progress: cosignatures add up only if the nodes sign the same size. So nodes sign only at *boundaries*,
 * which are sizes that the state machine marks alike on every node. A node first signs the largest size that
 * a peer has signed and that the node has reached itself. The node starts a new size only when its last size
 * is published, or after a tick without progress. The new size then covers all boundaries that were reached
 * meanwhile, like a group commit in a database.
 *
 * Cost (`onDemand`): each cosignature costs its signer a synced file, and each receiver a verification. So a
 * node asks only as many peers as it needs (./recipients.ts), and verifies cosignatures only while a local
 * caller waits. Records that nobody waits for are published within two seconds.
 */

import { equalBytes } from '#base/bytes.js';
import { CborError } from '#base/cbor.js';
import { nodesOf, type CheckpointPolicy, type PolicyNode } from '#evidence/log/checkpoint-policy.js';
import {
  type Checkpoint,
  cosignatureMessage,
  hasOnlySignatures,
  plainMessage,
  possibleMeasurers,
  readCheckpoint,
  verifyCheckpoint,
  verifyPlain,
} from '#evidence/log/checkpoint.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { Boundaries } from './boundaries.js';
import type {
  ClaimSource,
  CosignerEffect,
  CosignerInput,
  CosignerStart,
  CosignerStatus,
  SignatureForm,
} from './cosigner-api.js';
import {
  MAX_HEADS,
  decodeMessage,
  encodeMessage,
  type CheckpointMessage,
  type SignedHead,
  type Stamp,
} from './cosignature-messages.js';
import { PeerCosignatures } from './peer-cosignatures.js';
import { checkpointOf, noteOf } from './checkpoint-note.js';
import { Publisher, type PublishedCheckpoint } from './publisher.js';
import { Recipients } from './recipients.js';
import type { WitnessState } from './storage.js';
import type { TreeHead, TreeSize } from './types.js';

/**
 * A head that the witness file, a stored checkpoint or a quorum says this node's tree must have. The claim is
 * *settled* by comparing its root with the root of the node's own tree at that size.
 */
interface Claim extends TreeHead {
  readonly by: ClaimSource;
  /** The checkpoint to publish if the claim proves true. */
  readonly note: Uint8Array | null;
  /** Whether the driver was asked for our root at this size since the last tick. */
  asked: boolean;
}

/** A head that this node is signing. The job is finished when the signer has returned its signatures. */
interface Job {
  readonly head: TreeHead;
  plain: Uint8Array | null;
  /**
   * Null if the node's clock is outside the limits of the policy. The node then makes only the plain
   * signature.
   */
  stamp: { readonly seconds: number; signature: Uint8Array | null } | null;
}

/** How many heads signed by this node are kept while nothing is published. */
const KEPT_OWN = 2 * MAX_HEADS;
/**
 * The number of ticks between two periodic publications, which cover the records that nobody waits for. Each
 * covers the tree as it was at the periodic publication before.
 */
const PERIODIC_PUBLICATION_TICKS = 10;

export class Cosigner {
  readonly #self: string;
  readonly #verifier: SignatureVerifier;
  readonly #policyAt: (size: TreeSize) => CheckpointPolicy;
  /** Size of this node's tree, as last reported. */
  #applied: TreeSize;
  #witness: WitnessState | null;
  /** The witness state that is being written to disk. */
  #saving: WitnessState | null = null;
  #job: Job | null = null;
  /** Heads that this node has signed since its start, by size. Older ones are dropped once a checkpoint is published. */
  readonly #own = new Map<TreeSize, SignedHead>();
  readonly #publisher: Publisher;
  readonly #boundaries = new Boundaries();
  readonly #onDemand: boolean;
  /**
   * The size up to which a checkpoint is wanted. Until that size is published, this node may start to sign
   * without being asked by a peer.
   */
  #due: TreeSize;
  /** True if `#due` was raised by the periodic publication, and not for a waiting caller. */
  #isPeriodic = false;
  /** The last size that this node started on its own initiative, and whether its cosignature is broadcast. */
  #begun: { readonly size: TreeSize; readonly isForAll: boolean } = { size: 0, isForAll: true };
  /** Whether a checkpoint has been published since the start. */
  #hasPublished = false;
  #ticks = 0;
  /** The tree size at the last periodic publication. */
  #periodicSize: TreeSize = 0;
  readonly #peers: PeerCosignatures;
  readonly #recipients = new Recipients();
  #claims: Claim[] = [];
  /** The size signed last, if it was still unpublished at the last tick; otherwise 0. */
  #awaited: TreeSize = 0;
  #ticksAwaited = 0;
  /**
   * The size for which this node has stopped waiting, or 0. `#awaited` becomes stale when it has stayed the
   * same for two ticks, plus the ticks that a slow signer needs.
   */
  #stale: TreeSize = 0;
  /** Signing failed: no further attempt before the next tick. */
  #isSigningPaused = false;
  /** A fault that ends signing for the rest of this run. */
  #final: 'diverged' | 'wrongLogKey' | null = null;
  #keyProven = false;
  readonly #reportedForks = new Set<string>();
  #effects: CosignerEffect[] = [];

  constructor(start: CosignerStart) {
    this.#self = start.self;
    this.#policyAt = start.policyAt;
    this.#verifier = start.verifier;
    this.#applied = start.size;
    this.#witness = start.witness;
    this.#peers = new PeerCosignatures(start.verifier);
    this.#publisher = new Publisher({
      self: start.self,
      policyAt: start.policyAt,
      boundaries: this.#boundaries,
      own: this.#own,
      peers: this.#peers,
      recipients: this.#recipients,
    });
    this.#onDemand = start.onDemand === true;
    this.#due = this.#onDemand ? 0 : Infinity;
    if (start.boundary !== null) this.#boundaries.add(start.boundary);
    if (start.witness !== null) this.#claim(start.witness, 'witness', null);
    if (start.published !== null) this.#restorePublished(start.published);
  }

  /** @param clock POSIX seconds while the node's clock is within policy, null otherwise */
  step(input: CosignerInput, clock: number | null): readonly CosignerEffect[] {
    this.#effects = [];
    if (this.#final === 'diverged') return this.#effects;
    this.#take(input, clock);
    this.#settleClaims();
    if (this.#isDiverged()) return this.#effects;
    this.#publish();
    if (this.#hasCosignatureToSend(input)) this.#requestCosignatures();
    this.#sign(clock);
    return this.#effects;
  }

  status(): CosignerStatus {
    const nodes = nodesOf(this.#policyAt(this.#applied));
    const cosigned = new Map(nodes.map(({ name }) => [name, this.#peers.newestOf(name)]));
    if (cosigned.has(this.#self)) cosigned.set(this.#self, this.#latestOwn());
    return {
      phase: this.#final ?? (this.#mustWait() ? 'waiting' : 'active'),
      witness: this.#witness?.size ?? 0,
      published: this.#published,
      cosigned,
    };
  }

  // ---- inputs ------------------------------------------------------------------------------------------------------

  #take(input: CosignerInput, clock: number | null): void {
    switch (input.kind) {
      case 'boundary':
        this.#takeBoundary(input.head);
        break;
      case 'wanted':
        this.#allowNewest();
        break;
      case 'rootAt':
        this.#settle(input.head);
        break;
      case 'witnessSaved':
        if (this.#saving?.size !== input.size) break;
        this.#witness = this.#saving;
        this.#saving = null;
        break;
      case 'signed':
        this.#takeSignature(input.size, input.form, input.signature);
        break;
      case 'signFailed':
        if (this.#job?.head.size !== input.size) break;
        this.#job = null;
        this.#isSigningPaused = true;
        break;
      case 'message':
        this.#takeMessage(input.from, input.bytes);
        break;
      case 'tick':
        this.#tick(clock, input.signerTicks ?? 0);
        break;
    }
  }

  #takeBoundary(boundary: TreeHead): void {
    if (boundary.size < this.#applied)
      throw new Error(`invariant: boundary ${boundary.size} after ${this.#applied}`);
    this.#applied = boundary.size;
    this.#boundaries.add(boundary);
    for (const [peer, head] of [...this.#peers.at(boundary.size)]) this.#compare(peer, head, boundary);
  }

  #allowNewest(): void {
    this.#due = Math.max(this.#due, this.#boundaries.newest()?.size ?? 0);
    this.#isPeriodic = false;
  }

  #takeSignature(size: TreeSize, form: SignatureForm, signature: Uint8Array): void {
    const job = this.#job;
    if (job?.head.size !== size) return;
    if (form === 'plain') job.plain = signature;
    else if (job.stamp !== null) job.stamp.signature = signature;
    if (job.plain === null || job.stamp?.signature === null) return;
    this.#job = null;
    if (!this.#verifyOwnKey(job.head, job.plain)) {
      this.#final = 'wrongLogKey';
      this.#effects.push({ kind: 'wrongLogKey' });
      return;
    }
    const head: SignedHead = { ...job.head, plain: job.plain, stamp: job.stamp as Stamp | null };
    const isStampedLate = this.#own.has(size);
    this.#own.set(size, head);
    if (this.#own.size > KEPT_OWN) this.#own.delete(Math.min(...this.#own.keys()));
    const isForAll = size === this.#begun.size && this.#begun.isForAll;
    if (!this.#onDemand || !this.#hasPublished || isStampedLate || isForAll) this.#broadcast([head], false);
    else for (const name of this.#recipients.takeRequesters(size)) this.#send(name, head);
  }

  #takeMessage(from: string, bytes: Uint8Array): void {
    const message = readMessage(bytes);
    if (message === null || from === this.#self) return;
    if (message.kind === 'note') {
      this.#takeNote(message.note);
      return;
    }
    for (const head of message.heads) this.#takeHead(from, head);
    if (message.retry && message.published < this.#published) this.#sendNote(from);
    else if (this.#onDemand) this.#answer(from, message);
  }

  /**
   * Answers a peer's cosignature. A peer that sends one wants one in return, for the same size or a larger
   * one.
   */
  #answer(from: string, { heads, retry }: Extract<CheckpointMessage, { kind: 'lines' }>): void {
    // A retry means that the peer has waited in vain, perhaps for a checkpoint that this node could publish.
    if (retry) this.#allowNewest();
    const asked = Math.max(0, ...heads.map(({ size }) => size));
    if (asked === 0) return;
    const own = this.#own.get(asked) ?? this.#own.get(this.#latestOwn());
    if (own !== undefined && own.size >= asked) {
      if (retry || !this.#recipients.wasSent(from, own.size)) this.#send(from, own);
    } else if (asked <= this.#published) this.#sendNote(from);
    else this.#recipients.noteRequest(from, asked);
  }

  #takeHead(from: string, head: SignedHead): void {
    // Ignore the signature of a node that the policy does not name. But keep it if our tree has not reached
    // that size yet, because the policy may still change and name the node.
    if (head.size <= this.#applied && this.#node(from, head.size) === undefined) return;
    const boundary = this.#boundaries.at(head.size);
    if (boundary !== undefined && !this.#compare(from, head, boundary)) return;
    if (head.size > this.#published) this.#peers.put(from, head);
  }

  /**
   * Handles a published checkpoint that a peer has sent. This node adopts it once its own tree has the same
   * root at that size.
   */
  #takeNote(note: Uint8Array): void {
    const size = readCheckpoint(note)?.checkpoint.size ?? 0;
    const policy = this.#policyAt(size);
    // Only one such checkpoint waits at a time, and the first one stays. Otherwise, while this node catches
    // up, newer checkpoints would keep replacing the waiting one before the tree reaches it.
    if (size <= this.#published || this.#claims.some(({ by }) => by === 'quorum')) return;
    const verdict = verifyCheckpoint(note, policy, this.#verifier, possibleMeasurers(policy));
    if (verdict.ok && hasOnlySignatures(note, verdict.lines)) this.#claim(verdict.checkpoint, 'quorum', note);
  }

  /**
   * Schedules the publication of records that nobody waits for. They become due after a delay, during which
   * another node's checkpoint may cover them.
   */
  #makeDue(newest: TreeSize): void {
    // No delay after a start, because a node that knows no checkpoint can prove nothing.
    if (!this.#hasPublished) this.#allowNewest();
    else if (++this.#ticks % PERIODIC_PUBLICATION_TICKS === 0) {
      if (this.#due < this.#periodicSize) {
        this.#due = this.#periodicSize;
        this.#isPeriodic = true;
      }
      this.#periodicSize = newest;
    }
  }

  #tick(clock: number | null, signerTicks: number): void {
    this.#isSigningPaused = false;
    const newest = this.#boundaries.newest()?.size ?? 0;
    const isAwaited = this.#published < Math.min(this.#due, newest);
    this.#makeDue(newest);
    for (const claim of this.#claims) claim.asked = false;
    this.#stampLate(clock);
    const latest = this.#latestOwn();
    const awaited = latest > this.#published ? latest : 0;
    this.#ticksAwaited = awaited === this.#awaited ? this.#ticksAwaited + 1 : 0;
    this.#stale = this.#ticksAwaited > signerTicks ? awaited : 0;
    this.#awaited = awaited;
    // The first tick after signing only starts the wait: the peers' cosignatures may still be on their way.
    if (!isAwaited || awaited !== this.#stale) return;
    // A retry makes the peers begin sizes of their own. With slow signers, that would only delay the size
    // that this node is signing.
    if (signerTicks > 0 && (this.#job !== null || this.#saving !== null)) return;
    this.#recipients.clearHelpers();
    this.#allowNewest();
    const waiting = [...this.#own.values()].filter(({ size }) => size > this.#published);
    this.#broadcast(waiting.slice(-MAX_HEADS), true);
  }

  // ---- what the node has signed must be a prefix of its tree --------------------------------------------------------

  #claim(head: TreeHead, by: ClaimSource, note: Uint8Array | null): void {
    this.#claims.push({ size: head.size, root: head.root, by, note, asked: false });
  }

  #restorePublished(note: Uint8Array): void {
    const checkpoint = readCheckpoint(note)?.checkpoint;
    if (checkpoint === undefined) return;
    this.#publisher.advanceTo({ size: checkpoint.size, note });
    this.#claim(checkpoint, 'ownCheckpoint', null);
  }

  #settleClaims(): void {
    for (const claim of [...this.#claims]) {
      const boundary = this.#boundaries.at(claim.size);
      if (boundary !== undefined) this.#settle(boundary);
      else if (claim.size <= this.#applied && !claim.asked) {
        claim.asked = true;
        this.#effects.push({ kind: 'needRoot', size: claim.size });
      }
    }
  }

  #settle(own: TreeHead): void {
    for (const claim of this.#claims.filter(({ size }) => size === own.size)) {
      if (this.#isDiverged()) return;
      this.#claims = this.#claims.filter((other) => other !== claim);
      if (!equalBytes(own.root, claim.root)) {
        this.#final = 'diverged';
        const signed = { size: claim.size, root: claim.root };
        this.#effects.push({
          kind: 'diverged',
          own: { size: own.size, root: own.root },
          signed,
          by: claim.by,
        });
      } else if (claim.note !== null) this.#markPublished({ size: claim.size, note: claim.note });
      // The node may have crashed after saving the witness state and before signing, so it may sign this size again.
      else if (claim.by === 'witness') this.#boundaries.add(claim);
    }
  }

  /**
   * After a start, the node signs nothing until it has compared its tree with its witness state and its
   * stored checkpoint.
   */
  #mustWait(): boolean {
    return this.#claims.some(({ by }) => by !== 'quorum');
  }

  #isDiverged(): boolean {
    return this.#final === 'diverged';
  }

  // ---- signing -----------------------------------------------------------------------------------------------------

  #sign(clock: number | null): void {
    if (this.#isBusy() || this.#mustWait()) return;
    const head = this.#nextHead();
    if (head === null || this.#node(this.#self, head.size) === undefined) return;
    if (head.size === this.#witness?.size) this.#startJob(head, clock);
    else {
      this.#saving = { size: head.size, root: head.root };
      this.#effects.push({ kind: 'saveWitness', state: this.#saving });
    }
  }

  /**
   * The next head to sign, or null. That head is never smaller than the witness state, not published yet, and
   * not yet signed in this run.
   */
  #nextHead(): TreeHead | null {
    const witness = this.#witness?.size ?? 0;
    if (witness > this.#published && !this.#own.has(witness) && this.#witness !== null) return this.#witness;
    const floor = Math.max(witness, this.#published);
    let followed: TreeHead | undefined;
    for (const size of this.#peers.sizes()) {
      if (size > floor && size > (followed?.size ?? 0)) followed = this.#boundaries.at(size) ?? followed;
    }
    if (followed !== undefined) return followed;
    const newest = this.#boundaries.newest();
    if (newest === undefined || newest.size <= floor || floor >= this.#due) return null;
    if (this.#waitsForOwn(witness)) return null;
    this.#begun = { size: newest.size, isForAll: this.#isPeriodic };
    return newest;
  }

  /** Whether this node must wait for the publication of its last size before it starts a new size. */
  #waitsForOwn(witness: TreeSize): boolean {
    // On demand, wait only for a size that this node began. A size that it signed for a peer may never be
    // published here, because only that peer collects the cosignatures.
    if (this.#onDemand && this.#hasPublished) return this.#begun.size > this.#published && this.#stale === 0;
    return witness > this.#published && witness !== this.#stale;
  }

  #isBusy(): boolean {
    return this.#final !== null || this.#saving !== null || this.#job !== null || this.#isSigningPaused;
  }

  #startJob(head: TreeHead, clock: number | null): void {
    const stamp = clock === null ? null : { seconds: clock, signature: null };
    this.#job = { head: { size: head.size, root: head.root }, plain: null, stamp };
    const checkpoint = this.#checkpoint(head);
    this.#effects.push({ kind: 'sign', size: head.size, form: 'plain', message: plainMessage(checkpoint) });
    this.#signStamp(this.#job);
  }

  /** Adds the missing time-stamp if the clock has come within policy since the last head was signed. */
  #stampLate(clock: number | null): void {
    const size = this.#witness?.size ?? 0;
    const own = this.#own.get(size);
    if (this.#isBusy() || clock === null || own?.stamp !== null || size <= this.#published) return;
    this.#job = {
      head: { size, root: own.root },
      plain: own.plain,
      stamp: { seconds: clock, signature: null },
    };
    this.#signStamp(this.#job);
  }

  #signStamp({ head, stamp }: Job): void {
    if (stamp === null) return;
    const message = cosignatureMessage(this.#checkpoint(head), stamp.seconds);
    this.#effects.push({ kind: 'sign', size: head.size, form: 'timestamped', message });
  }

  /** Verifies this node's first signature to detect a wrong key file: peers would reject every checkpoint signed with it. */
  #verifyOwnKey(head: TreeHead, plain: Uint8Array): boolean {
    const node = this.#node(this.#self, head.size);
    this.#keyProven ||=
      node !== undefined && verifyPlain(this.#verifier, node, this.#checkpoint(head), plain);
    return this.#keyProven;
  }

  /** Whether this node has just finished signing, or a caller now waits for a size that it has already signed. */
  #hasCosignatureToSend({ kind }: CosignerInput): boolean {
    return kind === 'signed' ? this.#job === null : kind === 'wanted' && this.#latestOwn() >= this.#due;
  }

  /**
   * Requests cosignatures from peers while a local caller waits. The node does so even for a size that it
   * signed at a peer's request: under load, the sizes that peers started overtake the size that this node
   * started itself.
   */
  #requestCosignatures(): void {
    const size = this.#latestOwn();
    const own = this.#own.get(size);
    const isAwaited = this.#onDemand && !this.#isPeriodic && this.#published < this.#due;
    if (own === undefined || !isAwaited || !this.#hasPublished || size <= this.#published) return;
    const peers = nodesOf(this.#policyAt(size)).flatMap(({ name }) => (name === this.#self ? [] : [name]));
    for (const name of this.#recipients.toAsk(size, peers)) this.#send(name, own);
  }

  // ---- publication -------------------------------------------------------------------------------------------------

  #publish(): void {
    const next = this.#published < this.#due ? this.#publisher.next() : null;
    if (next !== null) this.#markPublished(next);
  }

  #markPublished({ size, note }: PublishedCheckpoint): void {
    if (!this.#publisher.advanceTo({ size, note })) return;
    this.#hasPublished = true;
    this.#recipients.forgetBelow(size);
    this.#effects.push({ kind: 'published', size, note });
    this.#boundaries.published(size);
    this.#peers.forgetUpTo(size);
    this.#claims = this.#claims.filter((claim) => claim.by !== 'quorum' || claim.size > size);
    for (const own of this.#own.keys()) if (own < size && this.#own.size > 1) this.#own.delete(own);
  }

  // ---- forks -------------------------------------------------------------------------------------------------------

  /** Whether the peer has signed the same tree as ours at this size. Reports a peer that provably signed another one. */
  #compare(peer: string, head: SignedHead, own: TreeHead): boolean {
    if (equalBytes(head.root, own.root)) return true;
    this.#peers.drop(peer, head.size);
    const node = this.#node(peer, head.size);
    if (node === undefined || this.#reportedForks.has(peer)) return false;
    const theirs = this.#checkpoint(head);
    if (!verifyPlain(this.#verifier, node, theirs, head.plain)) return false;
    this.#reportedForks.add(peer);
    this.#effects.push({
      kind: 'forkEvidence',
      peer,
      own: { size: own.size, root: own.root },
      peerNote: noteOf(this.#policyAt(head.size), theirs, [{ node, head, stamped: false }]),
    });
    return false;
  }

  // ---- helpers -----------------------------------------------------------------------------------------------------

  #broadcast(heads: readonly SignedHead[], retry: boolean): void {
    for (const { size } of heads)
      for (const { name } of nodesOf(this.#policyAt(size))) this.#recipients.markSent(name, size);
    const message: CheckpointMessage = { kind: 'lines', published: this.#published, retry, heads };
    this.#effects.push({ kind: 'broadcast', bytes: encodeMessage(message) });
  }

  #send(to: string, head: SignedHead): void {
    this.#recipients.markSent(to, head.size);
    const message: CheckpointMessage = {
      kind: 'lines',
      published: this.#published,
      retry: false,
      heads: [head],
    };
    this.#effects.push({ kind: 'send', to, bytes: encodeMessage(message) });
  }

  #sendNote(to: string): void {
    const { newest } = this.#publisher;
    if (newest === null) return;
    const message: CheckpointMessage = { kind: 'note', note: newest.note };
    this.#effects.push({ kind: 'send', to, bytes: encodeMessage(message) });
  }

  #latestOwn(): TreeSize {
    return Math.max(0, ...this.#own.keys());
  }

  get #published(): TreeSize {
    return this.#publisher.size;
  }

  #checkpoint(head: TreeHead): Checkpoint {
    return checkpointOf(this.#policyAt(head.size), head);
  }

  #node(name: string, size: TreeSize): PolicyNode | undefined {
    return nodesOf(this.#policyAt(size)).find((node) => node.name === name);
  }
}

function readMessage(bytes: Uint8Array): CheckpointMessage | null {
  try {
    return decodeMessage(bytes);
  } catch (error) {
    if (error instanceof CborError) return null;
    throw error;
  }
}
