/**
 * Coordinates catching up by snapshot: serves lagging peers, and pulls from a peer when this node lags. First the *small snapshot* (the
 * replicated state without old records) is pulled (./snapshot-pull.ts) and installed (./snapshot-install.ts), and the node takes part again.
 * Then detached bodies and older records are fetched (./ledger-fill.ts), and only then does the ledger count as complete. A node that cannot
 * open its old ledger first makes sure that a peer has every record (./former-ledger.ts).
 */

import type { Ledger } from '#audit/ledger.js';
import type { FormerLedger, LedgerOrigin, LedgerStore } from '#audit/storage.js';
import type { RaftLimits } from '#raft/driver-api.js';
import type { RaftLogStore } from '#raft/storage.js';
import { DEFAULT_LIMITS } from '#raft/timing.js';
import { durNs, NS_PER_S, type DurNs } from '#base/time/types.js';
import type { CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import { EMPTY_ROOT } from '#evidence/log/merkle.js';
import type { MembershipStep } from '#evidence/members/membership-chain.js';
import type { Environment } from '../environment.js';
import { PULL_RATE, type BulkPeers } from './bulk-request.js';
import { RecordsSearch } from './former-ledger.js';
import { LedgerFill, type FillProgress } from './ledger-fill.js';
import { answersRepair, LogRepair, type LogRepairDeps } from './log-repair.js';
import {
  decodeSnapshotMessage,
  isAboutDocuments,
  type DocumentMessage,
  type SnapshotMessage,
} from './snapshot-messages.js';
import { SnapshotPull, type ProvenSnapshot } from './snapshot-pull.js';
import type { RecordedState } from '#audit/kept-snapshot.js';
import { SnapshotServer } from './snapshot-server.js';
import { installSnapshot } from './snapshot-install.js';

/** How often the digest of the replicated state becomes a record: by bytes of applied entries, and by time if there were any. */
export interface DigestPace {
  readonly bytes: number;
  readonly interval: DurNs;
}

const DIGEST_INTERVAL = 600n * NS_PER_S;

/**
 * Logs are trimmed no further than a proven snapshot reaches, so digests are recorded as often as logs are to be trimmed.
 */
export function digestPace(limits: RaftLimits): DigestPace {
  const { trimBytes, trimIntervalNs } = { ...DEFAULT_LIMITS, ...limits };
  const trim = BigInt(trimIntervalNs);
  return { bytes: trimBytes, interval: durNs(trim < DIGEST_INTERVAL ? trim : DIGEST_INTERVAL) };
}

/** A digest that is not applied within this timeout is proposed again. */
const DIGEST_TIMEOUT = 5n * NS_PER_S;

export interface CatchUpDeps {
  readonly environment: Pick<Environment, 'mono' | 'timers' | 'transport' | 'verifier'>;
  readonly store: LedgerStore;
  readonly ledger: Ledger;
  readonly origin: LedgerOrigin | null;
  /** The snapshot that this node kept for lagging peers. */
  readonly kept: RecordedState | null;
  /** False for a ledger that holds only its bootstrap records. */
  readonly begun: boolean;
  readonly pace: DigestPace;
  /** Bytes a second to pull; `PULL_RATE` by default. */
  readonly rate?: number | undefined;
  readonly peers: () => readonly string[];
  /** Whether the cluster's version lets a node work while it fetches old records. */
  readonly hasEarlyVoting: () => boolean;
  /** The checkpoint policy after these membership changes, or that of the genesis if they do not verify. */
  readonly policyAfter: (members: readonly MembershipStep[]) => CheckpointPolicy;
  /** The membership changes up to a checkpoint of this size. */
  readonly members: (size: number) => readonly MembershipStep[];
  readonly newest: () => { readonly size: number; readonly note: Uint8Array } | null;
  readonly appliedIndex: () => number;
  /** Payload bytes of the entries that were applied since this node started. */
  readonly appliedBytes: () => number;
  readonly log: () => { readonly firstIndex: number; readonly appliedIndex: number; readonly term: number };
  readonly readLog: RaftLogStore['read'];
  /** Null unless the log is damaged and can be repaired in place. */
  readonly repair: LogRepairDeps | null;
  readonly proposeDigest: () => void;
  /** Stops the node's components and creates new ones from the snapshot. */
  readonly install: (snapshot: ProvenSnapshot) => void;
  /** Called when every record since the bootstrap is stored, verified and durable. */
  readonly completed: () => void;
  /** Called with null if a peer has the records that this node can no longer read, or with a remedy if none has. */
  readonly recordsSought: (remedy: string | null) => void;
  /** Receives messages about documents, which use the same lane. */
  readonly documents?: ((from: string, message: DocumentMessage) => void) | undefined;
  /** Receives messages about repairs, and tiles and bundles that no transfer of this class awaits. */
  readonly repairs?: (from: string, message: SnapshotMessage) => void;
  readonly diverged: (detail: string) => void;
  readonly fatal: (error: Error) => void;
}

export class CatchUp {
  readonly #deps: CatchUpDeps;
  readonly #server: SnapshotServer;
  readonly #pull: SnapshotPull;
  readonly #bulk: BulkPeers;
  /** The running search for a peer that has the records of the unreadable former ledger, or null. */
  #search: { readonly records: RecordsSearch; least: number } | null = null;
  #fill: LedgerFill | null = null;
  readonly #repair: LogRepair | null;
  #digestAt: { index: number; bytes: number; time: bigint };
  #proposedAt: bigint | null = null;

  constructor(deps: CatchUpDeps) {
    this.#deps = deps;
    const { environment, store, ledger, origin, rate } = deps;
    const { mono, timers, transport, verifier } = environment;
    const bulk: BulkPeers = {
      peers: deps.peers,
      send: (to, message) => transport.send(to, 'bulk', 'snapshot', message),
      mono,
      timers,
      rate: rate ?? PULL_RATE,
    };
    this.#bulk = bulk;
    this.#digestAt = { index: deps.appliedIndex(), bytes: deps.appliedBytes(), time: mono() };
    this.#server = new SnapshotServer({
      ledger,
      store,
      newest: deps.newest,
      members: deps.members,
      log: deps.log,
      readLog: deps.readLog,
      complete: () => this.ledgerComplete,
      hasBodies: () => this.hasBodies,
      send: bulk.send,
      wanted: () => this.#propose(),
      mono,
    });
    if (deps.kept !== null) this.#server.keep(deps.kept);
    const { policyAfter, install, diverged } = deps;
    this.#pull = new SnapshotPull({
      ...bulk,
      // Peers share the genesis, so its record needs no proof. A survivor that lacks the oldest tile could not give one.
      own: () => (ledger.size > 1 ? ledger.head() : { size: 0, root: EMPTY_ROOT }),
      appliedIndex: deps.appliedIndex,
      policyAfter,
      verifier,
      install,
      diverged,
    });
    this.#repair =
      deps.repair === null
        ? null
        : new LogRepair(bulk, {
            ...deps.repair,
            trimmed: (firstIndex) => this.#trimmed(firstIndex),
            repaired: () => this.#repaired(),
          });
    if (origin === null || origin.next === null) return;
    this.#fill = new LedgerFill(
      { ...origin, next: origin.next },
      {
        ...bulk,
        ledger,
        store,
        mayMarkBodies: deps.hasEarlyVoting,
        done: () => {
          this.#fill = null;
          deps.completed();
        },
        fatal: deps.fatal,
      },
    );
  }

  get ledgerComplete(): boolean {
    return this.#fill === null && !this.behind;
  }

  /** Whether a detached body that is not here was erased, or never existed. */
  get hasBodies(): boolean {
    return (this.#fill?.hasBodies ?? true) && !this.behind;
  }

  /**
   * Whether the ledger has what a voter needs in order to vote, cosign and audit. A node that rebuilds a former ledger needs every record:
   * once it is ready, a rolling upgrade goes on, and makes the next ledger unreadable.
   */
  get hasEssentials(): boolean {
    return this.#deps.hasEarlyVoting() && this.#deps.store.former == null
      ? this.hasBodies
      : this.ledgerComplete;
  }

  /** Null unless old records are being fetched. */
  get progress(): FillProgress | null {
    return this.#fill?.progress ?? null;
  }

  /** Whether this node lacks entries that it cannot get from any log. */
  get behind(): boolean {
    return this.#pull.active || this.#search !== null || this.#former !== null;
  }

  /** The unreadable former ledger, until this node has switched to the new one. */
  get #former(): FormerLedger | null {
    const { former = null } = this.#deps.store;
    return former?.leave == null ? null : former;
  }

  /** The newest snapshot that this node can prove to others. */
  get proven(): RecordedState | null {
    return this.#server.proven;
  }

  start(): void {
    this.#fill?.start();
    this.#repair?.start();
  }

  /** Called when apply has recorded the digest of a state. */
  recorded(state: RecordedState): void {
    const { appliedBytes, environment } = this.#deps;
    this.#digestAt = { index: state.index, bytes: appliedBytes(), time: environment.mono() };
    this.#proposedAt = null;
    this.#server.keep(state);
  }

  /** Requests a snapshot, because the logs no longer hold the entries below `firstIndex`. */
  requestSnapshot(firstIndex: number): void {
    const former = this.#former;
    if (this.#search !== null) this.#search.least = Math.max(this.#search.least, firstIndex - 1);
    else if (former === null) this.#pull.start(firstIndex - 1);
    else this.#search = { records: this.#searchFor(former), least: firstIndex - 1 };
  }

  #searchFor(former: FormerLedger): RecordsSearch {
    const { recordsSought, fatal } = this.#deps;
    return new RecordsSearch(this.#bulk, former, {
      found: () => {
        // Stopped meanwhile: the next components continue with the new ledger.
        if (this.#search === null) return;
        const { least } = this.#search;
        this.#search = null;
        recordsSought(null);
        this.#pull.start(least);
      },
      nobody: recordsSought,
      fatal,
    });
  }

  /**
   * A peer's log no longer reaches back to the damage. Only a snapshot that holds more than
   * this node has applied helps. It may never come, if too few nodes are left to prove one;
   * so the repair goes on asking, since another peer may still have the entries.
   */
  #trimmed(firstIndex: number): void {
    if (!this.#pull.active) this.requestSnapshot(Math.max(firstIndex, this.#deps.appliedIndex() + 2));
  }

  /**
   * A finished repair and an installed snapshot both restart the node's components, and only one of them may. So a snapshot that is still
   * being pulled is abandoned.
   */
  #repaired(): void {
    this.#pull.stop();
    const { repair, fatal } = this.#deps;
    if (repair === null) return;
    const former = this.#former;
    if (former === null) {
      repair.repaired();
      return;
    }
    const leave = (): void =>
      former.leave?.((error) => {
        if (error === null) repair.repaired();
        else fatal(error);
      });
    // A log that begins with the first entry rebuilds the ledger, so no peer has to have the records.
    repair.store.load((error, log) => {
      if (log === undefined) fatal(error ?? new Error('the log gave nothing'));
      else if (log.firstIndex === 1) leave();
      else repair.repaired();
    });
  }

  receive(from: string, bytes: Uint8Array): void {
    const message = decodeSnapshotMessage(bytes);
    if (message === null) return;
    if (isAboutDocuments(message)) this.#deps.documents?.(from, message);
    else if ('id' in message) this.#deps.repairs?.(from, message);
    else if (message.kind.startsWith('ask')) this.#server.receive(from, message);
    else if (answersRepair(message)) this.#repair?.receive(from, message);
    else if (this.#search !== null) this.#search.records.receive(message);
    else if (this.#pull.active) this.#pull.receive(from, message);
    else if (this.#fill !== null) this.#fill.receive(from, message);
    else this.#deps.repairs?.(from, message);
  }

  lost(peer: string): void {
    this.#pull.lost(peer);
    this.#repair?.lost(peer);
    this.#fill?.lost(peer);
  }

  /**
   * @param leads whether this node is the leader, which proposes the digests
   * @param erasure the last entry that erased something: once a snapshot covers it, logs and backups can drop the earlier entries
   */
  tick(leads: boolean, erasure = 0): void {
    this.#search?.records.tick();
    this.#pull.tick();
    this.#repair?.tick();
    if (!this.#pull.active) this.#fill?.tick();
    if (!leads) return;
    const { appliedBytes, appliedIndex, environment, pace } = this.#deps;
    const { index, bytes, time } = this.#digestAt;
    const isDue = appliedBytes() - bytes >= pace.bytes || environment.mono() - time >= pace.interval;
    // The digest's own entry and its checkpoint are no reason for another.
    if (index < erasure || (isDue && appliedIndex() - index > 3)) this.#propose();
  }

  stop(): void {
    this.#search = null;
    this.#pull.stop();
    this.#repair?.stop();
    this.#fill?.stop();
  }

  write(snapshot: ProvenSnapshot, done: (error: Error | null) => void): void {
    installSnapshot({ ...this.#deps, origin: this.#fill?.origin ?? null }, snapshot, done);
  }

  #propose(): void {
    const now = this.#deps.environment.mono();
    if (this.#proposedAt !== null && now - this.#proposedAt < DIGEST_TIMEOUT) return;
    this.#proposedAt = now;
    this.#deps.proposeDigest();
  }
}
