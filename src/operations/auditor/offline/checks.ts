/**
 * The checks of an opened data directory:
 *
 * 1. Every small file, checksum, tile, bundle, body and entry is intact (src/node/store).
 * 2. The leaves hash to the tree for which the published checkpoints and the witness state were signed (../checks/ledger-verification.ts).
 * 3. Replaying the consensus log, from the genesis or a published snapshot, reproduces the leaves, the state in the ledger snapshot byte for
 *   byte, and every cosigned tree.
 *
 * A backup is verified in the same way, together with its documents.
 */

import { checkBody } from '#audit/fill.js';
import { decodeKeptSnapshot } from '#audit/kept-snapshot.js';
import type { LedgerSnapshot, LedgerOrigin, WitnessState } from '#audit/storage.js';
import type { DetachedBody } from '#audit/types.js';
import { Ledger } from '#audit/ledger.js';
import { entriesPath, TILE_WIDTH } from '#audit/tiles.js';
import { TreeEdge } from '#audit/tree.js';
import { promisifyCall, StoreError } from '#node/store/index.js';
import { NS_PER_S, type TaiNs } from '#base/time/types.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { decode } from '#base/cbor.js';
import { isMap, orNull } from '#base/cbor-reader.js';
import { nodeVerifier } from '#base/crypto.js';
import { GenesisError, verifyGenesis, type VerifiedGenesis } from '#evidence/genesis.js';
import { leafHash } from '#evidence/log/merkle.js';
import {
  uncheckedBodiesFindings,
  newerVersionFindings,
  PROGRAM_TOO_OLD,
  damage,
  gap,
  bodyMismatchFinding,
  verdictOf,
  type AuditFinding,
} from '../audit-report.js';
import type { AuditTarget } from './audit-target.js';
import { LedgerPrefetcher } from '../threads/ledger-prefetcher.js';
import { CheckPool } from '../threads/pool.js';
import type { StateFile } from '../state/file.js';
import { StateKeeper } from '../state/keeper.js';
import type { Precheck } from '../checks/precheck.js';
import {
  mayBeLastCheckpoint,
  outlineOfLedger,
  resumeDirectory,
  unlessDamaged,
  type LedgerOutline,
} from './resume.js';
import { unopenedReport, type DirectoryReport } from './report.js';
import { HistoryCheck } from '../checks/history-check.js';
import { KeptCheckpoints, type KeptCheckpoint } from '../checks/kept-checkpoints.js';
import { verifyLedger, type LedgerReport } from '../checks/ledger-verification.js';
import type { ProgressCallback } from '../progress.js';
import { RecordChecks } from '../checks/record-checks.js';
import { replayLog, type ReplayResult } from '../checks/replay.js';
import { StateMachineError } from '#state-machine/errors.js';
import { commonOf } from '#state-machine/records/index.js';

export interface DirectoryAuditOptions {
  readonly path: string;
  /** The trusted genesis. If null, the directory's own genesis is used, which proves only internal consistency. */
  readonly genesis: VerifiedGenesis | null;
  /** Checkpoint notes kept from earlier: this log must contain their trees. */
  readonly earlier?: readonly KeptCheckpoint[];
  /** Continues from this file, and keeps it up to date. Its genesis must be the trusted one. */
  readonly state?: StateFile | undefined;
  /** Compares every stored value with its checksum, also those that `state` covers. */
  readonly readsAll?: boolean;
  /** The number of worker threads; by default one for each core. */
  readonly threads?: number | undefined;
}

/** How long after the last published checkpoint records may still come; more of them are suspicious. */
const UNPUBLISHED_FOR = 600n * NS_PER_S;

function timeIn(leaf: Uint8Array): bigint | null {
  const record = decode(leaf);
  return isMap(record) ? (commonOf(record).time ?? null) : null;
}

export class DirectoryAudit {
  readonly #directory: AuditTarget;
  readonly #trusted: VerifiedGenesis | null;
  readonly #findings: AuditFinding[] = [];
  readonly #earlier: KeptCheckpoints;
  readonly #progress: ProgressCallback;
  /** True if the node started from a snapshot and had not yet fetched all earlier records. */
  #isBeingFilled = false;
  /** Cluster time of the last leaf that a published checkpoint covers. */
  #publishedAt: bigint | null = null;
  readonly #history: HistoryCheck;
  /** The tree edge of the leaves so far, maintained only up to the largest kept checkpoint. */
  #edge = new TreeEdge();
  readonly #keeper: StateKeeper | null;
  readonly #threads: number | undefined;
  readonly #readsAll: boolean;
  #outline: LedgerOutline = { snapshot: null, published: 0 };

  constructor(
    directory: AuditTarget,
    { path, genesis, earlier = [], state, threads, readsAll = false }: DirectoryAuditOptions,
    progress: ProgressCallback,
  ) {
    this.#progress = progress;
    this.#directory = directory;
    this.#trusted = genesis;
    this.#keeper = state === undefined ? null : new StateKeeper(state);
    this.#readsAll = readsAll;
    this.#threads = threads;
    this.#earlier = new KeptCheckpoints([...earlier, ...(this.#keeper?.kept ?? [])]);
    this.#history = new HistoryCheck(path);
  }

  async run(): Promise<DirectoryReport> {
    const { about: own, ledger } = this.#directory;
    const genesis = this.#genesis();
    const about = {
      ...own,
      cluster: own.cluster ?? genesis?.genesis.clusterId ?? '',
      genesis: genesis === null ? '' : hexOf(genesis.hash),
    };
    if (genesis === null) {
      await this.#checkSeals(false);
      return {
        ...unopenedReport(gap('notLookedAt', 'records', 'without a genesis')),
        ...this.#verdict(),
        directory: about,
      };
    }
    const checks = new RecordChecks(genesis.genesis);
    this.#outline = await outlineOfLedger(this.#directory);
    const verified = await this.#resume(checks);
    await this.#checkSeals(verified !== null && !this.#readsAll);
    const witness = await this.#attempt('witness', this.#directory.witness);
    await this.#checkOrigin();
    const report = await this.#ledger(genesis, checks, witness ?? null, verified);
    const snapshot = await this.#attempt('image', () =>
      promisifyCall<LedgerSnapshot | null>((done) => ledger.loadSnapshot(done)),
    );
    const replayed = await this.#replay(genesis, checks, report, witness ?? null, snapshot ?? null);
    await this.#bodies(checks, replayed);
    for (const finding of await this.#directory.documents(genesis.genesis)) this.#addFinding(finding);
    const head = replayed?.head ?? report.head;
    this.#comparePublished(report.published, checks.counts.period?.to ?? null);
    this.#compareEarlier(checks, head.size);
    const checkpoint = await this.#checkpointToKeep(report.published, head.size);
    return {
      ...this.#verdict(),
      head,
      published: report.published,
      ...(checkpoint === null ? {} : { checkpoint }),
      records: checks.counts,
      directory: about,
      log:
        replayed === null
          ? null
          : {
              lastIndex: replayed.lastIndex,
              replayedAfter: replayed.beganAfter,
              replayedTo: replayed.appliedIndex,
            },
      witnessed: witness?.size ?? null,
      checkpoints: report.checkpoints,
    };
  }

  #verdict() {
    const state = this.#keeper === null ? {} : { state: this.#keeper.report };
    return { verdict: verdictOf(this.#findings), findings: this.#findings, ...state };
  }

  /** @param isResumed skips the pass over the whole ledger. The values that are read later have their checksums checked then */
  async #checkSeals(isResumed: boolean): Promise<void> {
    for (const [where, verify] of Object.entries(this.#directory.seals))
      if (!isResumed || where !== 'ledger') await this.#attempt(where, verify);
  }

  /** @returns the tree of the leaves that need not be read again, or null */
  async #resume(checks: RecordChecks): Promise<TreeEdge | null> {
    if (this.#keeper === null || this.#findings.length > 0) return null;
    const verified = await resumeDirectory(
      this.#keeper,
      checks,
      this.#directory,
      this.#outline,
      this.#earlier.heads,
    );
    if (verified === null) return null;
    this.#earlier.skipTo(verified.size);
    this.#edge = TreeEdge.restore(verified.size, verified.hashes());
    await this.#refillHistory(verified.size);
    return verified;
  }

  /** A history file covers a whole segment, so the one in which the state ends can be compared only with its earlier leaves. */
  async #refillHistory(end: number): Promise<void> {
    const ledger = Ledger.restore(this.#outline.snapshot, this.#directory.ledger);
    for (let first = this.#history.startFor(end); first < end; first += TILE_WIDTH) {
      const count = Math.min(TILE_WIDTH, end - first);
      const leaves = await unlessDamaged(() =>
        promisifyCall<readonly Uint8Array[]>((done) => ledger.leaves(first, count, done)),
      );
      const taken = orNull(() => leaves?.map((leaf, at) => this.#history.take(first + at, leaf)));
      if (taken != null) continue;
      this.#addFinding(damage('bundleDamaged', entriesPath(first / TILE_WIDTH), 'its leaves cannot be read'));
      return;
    }
  }

  /** The genesis in the directory must verify, and be the trusted one. */
  #genesis(): VerifiedGenesis | null {
    try {
      const own = verifyGenesis(this.#directory.genesis, nodeVerifier);
      const { cluster } = this.#directory.about;
      if (cluster !== null && own.genesis.clusterId !== cluster) {
        this.#addFinding(damage('genesisMismatch', 'identity', 'it names another cluster than the genesis'));
      }
      if (this.#trusted !== null && !equalBytes(own.hash, this.#trusted.hash)) {
        this.#addFinding(
          damage(
            'genesisMismatch',
            'genesis',
            'the directory is of another cluster than the trusted genesis',
          ),
        );
      }
      return own;
    } catch (error) {
      if (!(error instanceof GenesisError)) throw error;
      this.#addFinding(damage(error.code, 'genesis', error.message));
      return null;
    }
  }

  async #checkOrigin(): Promise<void> {
    const origin = await this.#attempt('ledger', () =>
      promisifyCall<LedgerOrigin | null>((done) => this.#directory.ledger.loadOrigin(done)),
    );
    this.#isBeingFilled = origin != null && origin.next !== null;
    if (!this.#isBeingFilled) return;
    const detail =
      'this node was still fetching old records from the others: copy another node, or this one later';
    this.#addFinding(gap('stillFetched', 'ledger', detail));
  }

  async #ledger(
    { genesis }: VerifiedGenesis,
    checks: RecordChecks,
    witness: WitnessState | null,
    verified: TreeEdge | null,
  ): Promise<LedgerReport> {
    const { ledger } = this.#directory;
    const pool = new CheckPool(genesis, checks, this.#threads);
    const ahead = new LedgerPrefetcher(ledger, pool, (size) => checks.policyAt(size));
    const store: Parameters<typeof verifyLedger>[0] = {
      loadSnapshot: (done) => ledger.loadSnapshot(done),
      readBundle: (index, done) => ahead.readBundle(index, done),
      readTile: (level, index, done) => ledger.readTile(level, index, done),
      readCheckpoint: (size, done) => ahead.readCheckpoint(size, done),
    };
    const report = await verifyLedger(store, {
      policyAt: (size) => checks.policyAt(size),
      verifier: nodeVerifier,
      isPublished: (note, policy) => ahead.isPublished(note, policy),
      witness,
      inspect: (index, leaf, hash) => this.#inspect(checks, index, leaf, hash, ahead.precheckOf(index, leaf)),
      isBeingFilled: this.#isBeingFilled,
      verified,
      onPublished: (edge, note) => this.#saveState(checks, edge, note),
    }).finally(() => pool.close());
    for (const { code, where, detail } of report.findings) {
      // Heads beyond the stored tree are checked by the replay.
      if (!code.startsWith('behind')) this.#addFinding(damage(code, where, detail));
    }
    return report;
  }

  /** A state beyond the ledger snapshot is not saved, because this directory could not prove that it contains it. */
  async #saveState(checks: RecordChecks, edge: TreeEdge, note: Uint8Array): Promise<void> {
    const keeper = this.#keeper;
    if (keeper === null || this.#findings.length > 0 || edge.size > (this.#outline.snapshot?.size ?? 0))
      return;
    if (keeper.isDue || mayBeLastCheckpoint(edge.size, this.#outline)) await keeper.save(checks, edge, note);
  }

  #inspect(
    checks: RecordChecks,
    index: number,
    leaf: Uint8Array,
    hash: Uint8Array,
    known: Precheck | null = null,
  ): string | null {
    // After a missing leaf no tree can be compared any more.
    if (index < this.#earlier.size && index === this.#edge.size) {
      this.#edge.append(hash, () => undefined);
      this.#earlier.captureRoot(this.#edge);
    }
    this.#progress(index + 1, Math.max(this.#outline.snapshot?.size ?? 0, this.#outline.published));
    const refusal = checks.inspect(index, leaf, known, hash);
    // A record that cannot be read is a finding already.
    const finding = refusal === null && checks.newerVersion === null ? this.#history.take(index, leaf) : null;
    if (finding !== null) this.#addFinding(finding);
    return refusal;
  }

  #compareEarlier(checks: RecordChecks, size: number): void {
    const findings = this.#earlier.findings(size, checks, (kept) => {
      const detail = `it covers ${kept.size} leaves, the directory only ${size}: the copy is older, or the log was rolled back. Keep this checkpoint: it is the proof`;
      return gap('beyondLog', kept.name, detail);
    });
    for (const finding of findings) this.#addFinding(finding);
  }

  /**
   * The records after the last checkpoint are unsigned, so anybody could have added them. A cluster publishes within moments of committing,
   * so a stopped node has at most a few seconds of such records.
   */
  #comparePublished(published: number, last: TaiNs | null): void {
    if (published === 0) {
      // The record that names the signers may not have been fetched yet.
      if (!this.#isBeingFilled)
        this.#addFinding(gap('notPublished', 'checkpoint', 'no majority has signed any part of this log'));
      return;
    }
    const time = this.#publishedAt;
    if (time === null || last === null || last - time <= UNPUBLISHED_FOR) return;
    const minutes = (last - time) / (60n * NS_PER_S);
    const detail = `nobody has signed the records of the last ${minutes} minutes; compare them with another node's copy`;
    this.#addFinding(gap('notPublished', `leaf ${published}`, detail));
  }

  /** The published checkpoint for the auditor to keep; null if one kept earlier covers more, or if it covers more than was verified. */
  async #checkpointToKeep(published: number, verified: number): Promise<Uint8Array | null> {
    if (published === 0 || published > verified || this.#earlier.size > published) return null;
    const note = await this.#attempt('checkpoint', () =>
      promisifyCall<Uint8Array | null>((done) => this.#directory.ledger.readCheckpoint(published, done)),
    );
    return note ?? null;
  }

  async #replay(
    { genesis }: VerifiedGenesis,
    checks: RecordChecks,
    report: LedgerReport,
    witness: WitnessState | null,
    snapshot: LedgerSnapshot | null,
  ): Promise<ReplayResult | null> {
    if (checks.newerVersion !== null) {
      this.#findings.push(...newerVersionFindings(checks));
      return null;
    }
    const kept = await this.#attempt('kept snapshot', () =>
      promisifyCall<Uint8Array | null>((done) => this.#directory.ledger.loadKept(done)),
    );
    const replayed = await this.#attempt('raft', () =>
      replayLog({
        log: this.#directory.log,
        store: this.#directory.ledger,
        genesis,
        stored: report.head,
        witness,
        snapshot,
        kept: kept == null ? null : decodeKeptSnapshot(kept),
        published: report.published,
        leaf: (index, leaf) => {
          if (index === report.published - 1) this.#publishedAt = timeIn(leaf);
          if (index >= report.head.size) {
            const refusal = this.#inspect(checks, index, leaf, leafHash(leaf));
            if (refusal !== null) this.#addFinding(damage('leafRefused', `leaf ${index}`, refusal));
          }
        },
      }),
    );
    for (const finding of replayed?.findings ?? []) this.#addFinding(finding);
    return replayed ?? null;
  }

  /** Every body that a record names must be stored, or come from log entries that the ledger had not written yet. */
  async #bodies(checks: RecordChecks, replayed: ReplayResult | null): Promise<void> {
    const isTooOld = this.#findings.some(({ code }) => code === PROGRAM_TOO_OLD);
    const mayBeUnwritten = (hash: string, leaf: number): boolean =>
      replayed?.unwrittenBodies.has(hash) ?? (isTooOld && leaf >= (this.#outline.snapshot?.size ?? 0));
    for (const [hash, leaf] of checks.bodies) {
      if (mayBeUnwritten(hash, leaf)) continue;
      const body = await this.#attempt(`body of leaf ${leaf}`, () =>
        promisifyCall<DetachedBody | null>((done) =>
          this.#directory.ledger.readBody(Buffer.from(hash, 'hex'), done),
        ),
      );
      if (body === null && !this.#isBeingFilled)
        this.#addFinding(damage('bodyMissing', `leaf ${leaf}`, `the body ${hash} is missing`));
      if (body == null) continue;
      if (!checkBody(body)) {
        this.#addFinding(bodyMismatchFinding(`leaf ${leaf}`, hash));
        continue;
      }
      const refused = checks.inspectBody(hash, body.bytes);
      if (refused !== null) this.#addFinding(damage('leafRefused', `leaf ${refused.leaf}`, refused.detail));
    }
    for (const { leaf, detail } of checks.finalFaults())
      this.#addFinding(damage('leafRefused', `leaf ${leaf}`, detail));
    this.#findings.push(...uncheckedBodiesFindings(checks));
  }

  /** Turns a StoreError, or a state that is too new, into a finding and returns undefined. @throws any other error */
  async #attempt<T>(where: string, work: () => Promise<T>): Promise<T | undefined> {
    try {
      return await work();
    } catch (error) {
      if (error instanceof StateMachineError && error.code === 'STATE_NEWER') {
        this.#addFinding(gap(PROGRAM_TOO_OLD, where, error.message));
        return undefined;
      }
      if (!(error instanceof StoreError)) throw error;
      const known = this.#findings.some(
        ({ code, detail }) => code === error.code && detail === error.message,
      );
      if (!known) this.#addFinding(damage(error.code, where, error.message));
      return undefined;
    }
  }

  #addFinding(finding: AuditFinding): void {
    this.#findings.push(finding);
  }
}
