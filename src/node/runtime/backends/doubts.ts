/** Makes doubts files for the gRPC services, from the last `doubtRoot` record and its detached body. */

import { setTimeout as delay } from 'node:timers/promises';
import type { StateMachine } from '#state-machine/api.js';
import { equalBytes } from '#base/bytes.js';
import type { LogBackend } from '#rpc/backend.js';
import type { DoubtsBackend } from '#rpc/doubts.js';
import { lacksClockHistory, type KnownDoubts } from '#evidence/doubts/known-doubts.js';
import { measuredErrorOf } from '#evidence/doubts/decisions.js';
import { sourceOf, type Doubt } from '#evidence/doubts/doubt.js';
import { listedProposals } from '#evidence/doubts/proposals.js';
import { doubtsFileOf } from '#evidence/doubts/file.js';
import { decodeDoubtLists, DoubtTree } from '#evidence/doubts/lists.js';
import { hasFeature } from '#evidence/features.js';
import {
  AWAITS_REVIEW,
  DOUBTS_NOT_ENTERED,
  LACKS_CLOCK_HISTORY,
  openDoubtsAdvice,
  proposedDoubtsText,
} from '#platform/wire/doubts.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { NodeWarning } from '#platform/wire/facts/findings.js';

/** The ledger is written in the background, so a body can be missing for a moment after its record was published. */
const BODY_ATTEMPTS = 20;
const BODY_RETRY_MS = 50;

/**
 * Each new root is a permanent record, so a node requests one at most this often. Every change of a doubt records a root anyway, so an
 * older root misses no doubt; it only gives the file an earlier date.
 */
const MAX_AGE_MS = 60_000;
const STAFF_MAX_AGE_MS = 1_000;

/** How long a new root may wait for its cosignatures. */
const PUBLICATION_TIMEOUT_MS = 5_000;

type Root = ReturnType<StateMachine['doubts']>['lastRoot'];

interface Outcome {
  readonly status: string;
}

interface Node {
  readonly stateMachine: Pick<StateMachine, 'doubts' | 'device' | 'devices' | 'stateMachineVersion'>;
  readonly nodeCommands: { doubtRoot(done: (outcome: Outcome) => void): void };
}

export class NodeDoubtsBackend implements DoubtsBackend {
  readonly #node: Node;
  readonly #log: Pick<LogBackend, 'checkpoint' | 'inclusionProof' | 'body'>;
  /** Building the tree for thousands of devices takes tens of milliseconds, and most roots repeat the one before. */
  #cached: { readonly lists: Uint8Array; readonly tree: DoubtTree } | null = null;
  readonly #monotonicMs: () => number;
  /** When this node last had a root recorded. */
  #renewedMs = -Infinity;
  /** The pending request for a new root, shared by all calls that arrive meanwhile. */
  #renewal: Promise<void> | null = null;

  constructor(
    node: Node,
    log: Pick<LogBackend, 'checkpoint' | 'inclusionProof' | 'body'>,
    monotonicMs = (): number => performance.now(),
  ) {
    this.#node = node;
    this.#monotonicMs = monotonicMs;
    this.#log = log;
  }

  known(): ReturnType<DoubtsBackend['known']> {
    const { stateMachine } = this.#node;
    const version = stateMachine.stateMachineVersion();
    if (!hasFeature(version, 'doubts')) return null;
    const known = {
      ...stateMachine.doubts(),
      listedProposals: listedProposals(stateMachine.doubts(), version),
    };
    if (!hasFeature(version, 'trueTimeCorrections')) return known;
    // While a clock goes on failing, its run knows the error better than its doubt does.
    const withNewestError = (doubt: Doubt): Doubt =>
      doubt.cause === 'wrongTime'
        ? {
            ...doubt,
            measured: measuredErrorOf([doubt], stateMachine.device(sourceOf(doubt))?.unitClocks ?? []),
          }
        : doubt;
    return {
      ...known,
      doubts: known.doubts.map(withNewestError),
      proposed: known.proposed?.map(withNewestError),
      lacksClockHistory: lacksClockHistory(known) || this.#wasFoundWrongWithoutDoubt(known),
    };
  }

  /** Under version 9, a failed audit behind a gate and a withheld token left no doubt. */
  #wasFoundWrongWithoutDoubt({ historyUnknownUntil }: KnownDoubts): boolean {
    return (
      historyUnknownUntil !== undefined &&
      this.#node.stateMachine
        .devices()
        .some(
          ({ standing: history, wrongTokens }) =>
            (history?.lastFailure ?? 0) > 0 || wrongTokens !== undefined,
        )
    );
  }

  /** For `taactl status`. An order that waited for approval prints nothing when it takes effect, so this is where operators learn of it. */
  get warnings(): readonly NodeWarning[] {
    const known = this.known();
    if (known === null) return [];
    const { unknownUntil, lacksClockHistory, awaitsReview, proposed = [], doubts } = known;
    const warnings: NodeWarning[] = [];
    if (unknownUntil !== null) warnings.push({ kind: 'notEntered', message: DOUBTS_NOT_ENTERED });
    if (lacksClockHistory) warnings.push({ message: LACKS_CLOCK_HISTORY });
    if (awaitsReview) warnings.push({ kind: 'notReviewed', message: AWAITS_REVIEW });
    if (proposed.length > 0)
      warnings.push({ kind: 'proposed', message: proposedDoubtsText(proposed.length) });
    for (const message of openDoubtsAdvice(doubts)) warnings.push({ kind: 'lasting', message });
    return warnings;
  }

  async file(
    device: string,
    isForStaff: boolean,
    signal: AbortSignal,
    isPossiblyOld = false,
  ): Promise<Uint8Array> {
    if (this.known() === null) return new Uint8Array(0);
    const file = await (isPossiblyOld
      ? this.#withoutWaiting(device, signal)
      : this.#dated(device, isForStaff, signal));
    if (file !== null) return file;
    throw this.#node.stateMachine.device(device) === undefined
      ? new RpcError('NOT_FOUND', 'no such device is registered')
      : new RpcError(
          'NO_QUORUM',
          'no list of doubts is on record for this device yet, and none could be recorded now',
        );
  }

  /** A list that lacks a doubt which this node knows is never served, because a released client would take it for current. */
  async #withoutWaiting(device: string, signal: AbortSignal): Promise<Uint8Array | null> {
    const { size } = await this.#log.checkpoint(0, signal);
    const root = this.#lastRoot;
    if (root === null || root.leaf < size) return this.#fromRoot(root, device, signal);
    throw new RpcError('NOT_YET_PUBLISHED', 'no checkpoint covers the newest list of doubts yet');
  }

  get #lastRoot(): Root {
    return this.#node.stateMachine.doubts().lastRoot;
  }

  async #dated(device: string, isForStaff: boolean, signal: AbortSignal): Promise<Uint8Array | null> {
    const before = this.#lastRoot;
    const age = this.#monotonicMs() - this.#renewedMs;
    const recent =
      age < (isForStaff ? STAFF_MAX_AGE_MS : MAX_AGE_MS)
        ? await this.#fromRoot(before, device, signal)
        : null;
    if (recent !== null) return recent;
    await (this.#renewal ??= this.#renew().finally(() => (this.#renewal = null)));
    try {
      return await this.#fromRoot(this.#lastRoot, device, AbortSignal.timeout(PUBLICATION_TIMEOUT_MS));
    } catch (error) {
      if (signal.aborted || RpcError.from(error).reason !== 'NOT_YET_PUBLISHED') throw error;
      // The earlier root has every doubt from before this call, and only an earlier date.
      return this.#fromRoot(before, device, signal);
    }
  }

  /** Never rejects. Without a quorum the last root is served, and the file says how old it is. */
  async #renew(): Promise<void> {
    const { status } = await new Promise<Outcome>((resolve) => this.#node.nodeCommands.doubtRoot(resolve));
    if (status === 'accepted') this.#renewedMs = this.#monotonicMs();
  }

  /** Null if there is no root, or the root has no list for the device. */
  async #fromRoot(root: Root, device: string, signal: AbortSignal): Promise<Uint8Array | null> {
    if (root === null) return null;
    const checkpoint = await this.#log.checkpoint(root.leaf + 1, signal);
    const { leaf, path } = await this.#log.inclusionProof(root.leaf, checkpoint.size);
    return doubtsFileOf(checkpoint, { leaf, index: root.leaf, path }, await this.#treeOf(root.lists), device);
  }

  async #treeOf(lists: Uint8Array): Promise<DoubtTree> {
    for (let attempt = 1; this.#cached === null || !equalBytes(this.#cached.lists, lists); attempt += 1) {
      try {
        const { bytes } = await this.#log.body(lists);
        this.#cached = { lists, tree: new DoubtTree(decodeDoubtLists(bytes)) };
      } catch (error) {
        if (attempt >= BODY_ATTEMPTS || RpcError.from(error).reason !== 'NOT_FOUND') throw error;
        await delay(BODY_RETRY_MS);
      }
    }
    return this.#cached.tree;
  }
}
