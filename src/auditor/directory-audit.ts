/**
 * Verification of a copied data directory, offline: from nothing but its bytes and the genesis that the auditor trusts.
 *
 *   1. every small file, seal, tile, bundle, body and entry is what was written (src/store);
 *   2. the leaves make the tree; published checkpoints and the witness were signed for this tree (./ledger-verification.ts);
 *   3. the consensus log, replayed through the same state machine from the birth or from a published snapshot, makes the same
 *      leaves, the image's state byte for byte, and reaches every tree that was cosigned.
 *
 * A backup is verified in the same way, together with its documents.
 *
 * Nothing is written into the directory: the databases are opened on a private copy, because RocksDB starts a log file
 * even when it opens for reading.
 */

import {
  closeSync,
  cpSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  rmSync,
  statSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkBody } from '../audit/fill.js';
import { decodeKept } from '../audit/kept-snapshot.js';
import type { LedgerImage, LedgerOrigin, WitnessState } from '../audit/storage.js';
import type { DetachedBody } from '../audit/types.js';
import { verifyLedger, type LedgerReport } from './ledger-verification.js';
import { TreeEdge } from '../audit/tree.js';
import {
  asked,
  Backup,
  isBackup,
  openForInspection,
  StoreError,
  type DataDirectory,
  type LedgerToRead,
  type StoreErrorCode,
} from '../store/index.js';
import { NS_PER_S, type TaiNs } from '../time/types.js';
import { integerOf } from '../verify/audit-records.js';
import { equalBytes, hexOf } from '../base/bytes.js';
import { decode } from '../base/cbor.js';
import { isMap } from '../base/cbor-reader.js';
import { nodeVerifier } from '../base/crypto.js';
import { GenesisError, verifyGenesis, type Genesis, type VerifiedGenesis } from '../verify/genesis.js';
import { leafHash } from '../verify/merkle.js';
import {
  bodiesLeftOut,
  damage,
  gap,
  otherBody,
  verdictOf,
  type AuditFinding,
  type AuditReport,
} from './audit-report.js';
import { documentFindings } from './backup-audit.js';
import type { ConsensusLog } from './consensus-log.js';
import { CheckpointsAhead } from './checkpoints-ahead.js';
import { HistoryCheck } from './history-check.js';
import { KeptCheckpoints, type KeptCheckpoint } from './kept-checkpoints.js';
import type { TellProgress } from './progress.js';
import { RecordChecks, type RecordCounts } from './record-checks.js';
import { replayLog, type Replayed } from './replay.js';

export interface DirectoryAuditOptions {
  readonly path: string;
  /** The trusted genesis. Null takes the directory's own word for it, which only shows that it fits itself. */
  readonly genesis: VerifiedGenesis | null;
  /** Checkpoint notes kept from earlier: this log must contain their trees. */
  readonly earlier?: readonly KeptCheckpoint[];
}

export interface DirectoryReport extends AuditReport {
  readonly directory: {
    readonly cluster: string;
    readonly node: string;
    readonly incarnation: string;
    readonly engine: string;
    /** SHA-256 of the genesis document in it. */
    readonly genesis: string;
  } | null;
  readonly log: {
    readonly lastIndex: number;
    /** The replay began after this entry, from a published snapshot; 0: from the birth of the cluster. */
    readonly replayedAfter: number;
    /** Last entry that was replayed; later ones are not known to be committed. */
    readonly replayedTo: number;
  } | null;
  /** Size of the last tree that this node cosigned. */
  readonly witnessed: number | null;
  readonly checkpoints: number;
}

/** Not damage, but conditions under which nothing can be verified; the operator can remove them. */
const cannotSay: readonly StoreErrorCode[] = [
  'BACKUP_NOT_FOUND',
  'BACKUP_NEWER_VERSION',
  'DIRECTORY_NEWER_VERSION',
  'DIRECTORY_OLDER_VERSION',
  'DIRECTORY_UNUSABLE',
  'DIRECTORY_LOCKED',
  'STORAGE_LOCKED',
  'STORAGE_FAILED',
  'ENGINE_UNAVAILABLE',
];

/**
 * Runs in this process, which a storage engine may abort when it meets a damaged table; ./directory-auditor.ts survives that.
 *
 * @param progress told of every leaf
 * @returns a report whatever is in the directory
 * @throws StoreError DIRECTORY_NOT_FOUND when it is no data directory at all
 */
export async function auditDirectory(
  options: DirectoryAuditOptions,
  progress: TellProgress = () => undefined,
): Promise<DirectoryReport> {
  requireDataDirectory(options.path);
  if (isBackup(options.path)) return auditBackup(options, progress);
  const copy = mkdtempSync(join(tmpdir(), 'taa-audit-'));
  try {
    try {
      copyInto(copy, options.path);
    } catch (error) {
      if (error instanceof StoreError) return unopened(storeFinding(error, copy, options.path));
      const detail = `it cannot be copied for inspection: ${(error as Error).message}; check that TMPDIR has room`;
      return unopened(gap('DIRECTORY_UNUSABLE', options.path, detail));
    }
    return await auditCopy(copy, options, progress);
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

/** @throws StoreError DIRECTORY_NOT_FOUND, DIRECTORY_UNUSABLE */
export function requireDataDirectory(path: string): void {
  // Either file shows that it is, or was, a data directory.
  if (isThere(join(path, 'VERSION')) || isThere(join(path, 'identity')) || isBackup(path)) return;
  throw new StoreError(
    'DIRECTORY_NOT_FOUND',
    `${path} is not a data directory`,
    'Name the directory that holds VERSION, identity, raft and ledger, or one that taad backup wrote',
  );
}

/** A directory that this account may not enter must not be reported as missing. @throws StoreError DIRECTORY_UNUSABLE */
function isThere(file: string): boolean {
  try {
    return statSync(file, { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    if (!isForbidden(error)) return false;
    throw notReadable(file, error);
  }
}

const isForbidden = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === 'EACCES';

const notReadable = (file: string, cause: unknown): StoreError =>
  new StoreError(
    'DIRECTORY_UNUSABLE',
    `this account may not read ${file}`,
    'Run this as the account that owns it (sudo -u), or give a copy of it to yours (sudo chown -R)',
    cause,
  );

async function auditCopy(
  copy: string,
  options: DirectoryAuditOptions,
  progress: TellProgress,
): Promise<DirectoryReport> {
  let directory: DataDirectory;
  try {
    directory = await openForInspection(copy);
  } catch (error) {
    return unopened(storeFinding(error, copy, options.path));
  }
  try {
    return await new DirectoryAudit(auditedDirectory(directory), options, progress).run();
  } finally {
    // Nothing was written, so nothing is lost if a damaged database does not close cleanly.
    await directory.close().catch(() => undefined);
  }
}

async function auditBackup(options: DirectoryAuditOptions, progress: TellProgress): Promise<DirectoryReport> {
  let backup: Backup;
  try {
    backup = await Backup.open(options.path);
  } catch (error) {
    return unopened(storeFinding(error, options.path, options.path));
  }
  return new DirectoryAudit(auditedBackup(backup), options, progress).run();
}

/** What a data directory and a backup have in common, and what only one of them has. */
interface Audited {
  /** `cluster` null: only the genesis says it. */
  readonly about: { readonly cluster: string | null } & Record<'node' | 'incarnation' | 'engine', string>;
  readonly genesis: Uint8Array;
  readonly log: ConsensusLog;
  readonly ledger: LedgerToRead;
  /** Checks of all stored values, by where they lie. Each throws at the first damage. */
  readonly seals: Readonly<Record<string, () => Promise<unknown>>>;
  readonly witness: () => Promise<WitnessState | null>;
  readonly documents: (genesis: Genesis) => Promise<readonly AuditFinding[]>;
}

const auditedDirectory = ({ identity, genesis, log, ledger, witness }: DataDirectory): Audited => ({
  about: {
    cluster: identity.clusterId,
    node: identity.nodeId,
    incarnation: hexOf(identity.incarnation),
    engine: identity.engine,
  },
  genesis,
  log,
  ledger,
  seals: { raft: () => log.verifyAll(), ledger: () => ledger.verifyAll() },
  witness: () => asked((done) => witness.load(done)),
  // A node fetches those that it lacks.
  documents: () => Promise.resolve([]),
});

const auditedBackup = (backup: Backup): Audited => ({
  about: { cluster: null, node: backup.head.node, incarnation: '', engine: 'backup' },
  genesis: backup.genesis,
  log: backup.log,
  ledger: backup.ledger,
  seals: {},
  witness: () => Promise.resolve(null),
  documents: (genesis) => documentFindings(backup, genesis),
});

/** How long after the last published checkpoint records may still come; more of them are suspicious. */
const UNPUBLISHED_FOR = 600n * NS_PER_S;

function timeIn(leaf: Uint8Array): bigint | null {
  const record = decode(leaf);
  return isMap(record) ? integerOf(record.get('time')) : null;
}

const emptyHead = { size: 0, root: new Uint8Array(32) };
const nothing: RecordCounts = {
  records: 0,
  byType: {},
  certificates: 0,
  devices: 0,
  period: null,
  recoveries: [],
  alarming: [],
};

/** The report of a directory that could not be opened. */
export function unopened(finding: AuditFinding): DirectoryReport {
  return {
    verdict: verdictOf([finding]),
    head: emptyHead,
    published: 0,
    records: nothing,
    findings: [finding],
    directory: null,
    log: null,
    witnessed: null,
    checkpoints: 0,
  };
}

/** @throws what is not about the directory */
function storeFinding(error: unknown, copy: string, path: string): AuditFinding {
  if (!(error instanceof StoreError)) throw error;
  const text = error.message.replaceAll(copy, path);
  // It has an identity, so it is a data directory: its VERSION is lost.
  if (error.code === 'DIRECTORY_NOT_FOUND') return damage('DIRECTORY_DAMAGED', join(path, 'VERSION'), text);
  return cannotSay.includes(error.code) ? gap(error.code, path, text) : damage(error.code, path, text);
}

class DirectoryAudit {
  readonly #directory: Audited;
  readonly #trusted: VerifiedGenesis | null;
  readonly #findings: AuditFinding[] = [];
  readonly #earlier: KeptCheckpoints;
  readonly #progress: TellProgress;
  /** The node began with a snapshot and had not fetched all that stands before it. */
  #isBeingFilled = false;
  /** Cluster time of the last leaf that a published checkpoint covers. */
  #publishedAt: bigint | null = null;
  readonly #history: HistoryCheck;
  /** Of the leaves so far, as long as a kept checkpoint lies ahead. */
  readonly #edge = new TreeEdge();

  constructor(directory: Audited, { path, genesis, earlier }: DirectoryAuditOptions, progress: TellProgress) {
    this.#progress = progress;
    this.#directory = directory;
    this.#trusted = genesis;
    this.#earlier = new KeptCheckpoints(earlier ?? []);
    this.#history = new HistoryCheck(path);
  }

  async run(): Promise<DirectoryReport> {
    const { about: own, seals, ledger } = this.#directory;
    const genesis = this.#genesis();
    const about = {
      ...own,
      cluster: own.cluster ?? genesis?.genesis.clusterId ?? '',
      genesis: genesis === null ? '' : hexOf(genesis.hash),
    };
    for (const [where, verify] of Object.entries(seals)) await this.#attempt(where, verify);
    if (genesis === null)
      return {
        ...unopened(gap('notLookedAt', 'records', 'without a genesis')),
        ...this.#verdict(),
        directory: about,
      };
    const checks = new RecordChecks(genesis.genesis);
    const witness = await this.#attempt('witness', this.#directory.witness);
    await this.#lookAtOrigin();
    const report = await this.#ledger(checks, witness ?? null);
    const image = await this.#attempt('image', () =>
      asked<LedgerImage | null>((done) => ledger.loadImage(done)),
    );
    const replayed = await this.#replay(genesis, checks, report, witness ?? null, image ?? null);
    await this.#bodies(checks, replayed);
    for (const finding of await this.#directory.documents(genesis.genesis)) this.#find(finding);
    const head = replayed?.head ?? report.head;
    this.#comparePublished(report.published, checks.counts.period?.to ?? null);
    this.#compareEarlier(checks, head.size);
    const checkpoint = await this.#newest(report.published, head.size);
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
    return { verdict: verdictOf(this.#findings), findings: this.#findings };
  }

  /** The genesis in the directory must verify, and be the trusted one. */
  #genesis(): VerifiedGenesis | null {
    try {
      const own = verifyGenesis(this.#directory.genesis, nodeVerifier);
      const { cluster } = this.#directory.about;
      if (cluster !== null && own.genesis.clusterId !== cluster) {
        this.#find(damage('genesisMismatch', 'identity', 'it names another cluster than the genesis'));
      }
      if (this.#trusted !== null && !equalBytes(own.hash, this.#trusted.hash)) {
        this.#find(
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
      this.#find(damage(error.code, 'genesis', error.message));
      return null;
    }
  }

  async #lookAtOrigin(): Promise<void> {
    const origin = await this.#attempt('ledger', () =>
      asked<LedgerOrigin | null>((done) => this.#directory.ledger.loadOrigin(done)),
    );
    this.#isBeingFilled = origin != null && origin.next !== null;
    if (!this.#isBeingFilled) return;
    const detail =
      'this node was still fetching old records from the others: copy another node, or this one later';
    this.#find(gap('stillFetched', 'ledger', detail));
  }

  async #ledger(checks: RecordChecks, witness: WitnessState | null): Promise<LedgerReport> {
    const { ledger } = this.#directory;
    const checkpoints = new CheckpointsAhead(ledger, (size) => checks.policyAt(size));
    const store: Parameters<typeof verifyLedger>[0] = {
      loadImage: (done) => ledger.loadImage(done),
      readBundle: (index, done) => ledger.readBundle(index, done),
      readTile: (level, index, done) => ledger.readTile(level, index, done),
      readCheckpoint: (size, done) => checkpoints.readCheckpoint(size, done),
    };
    const report = await verifyLedger(store, {
      policyAt: (size) => checks.policyAt(size),
      verifier: checkpoints,
      witness,
      inspect: (index, leaf) => this.#inspect(checks, index, leaf),
      isBeingFilled: this.#isBeingFilled,
    }).finally(() => checkpoints.close());
    for (const { code, where, detail } of report.findings) {
      // What lies beyond the stored tree is for the replay to reach.
      if (!code.startsWith('behind')) this.#find(damage(code, where, detail));
    }
    return report;
  }

  #inspect(checks: RecordChecks, index: number, leaf: Uint8Array): string | null {
    // After a missing leaf no tree can be compared any more.
    if (index < this.#earlier.size && index === this.#edge.size) {
      this.#edge.append(leafHash(leaf), () => undefined);
      this.#earlier.pass(this.#edge);
    }
    this.#progress(index + 1);
    const refusal = checks.inspect(index, leaf);
    // A record that cannot be read is a finding already.
    const finding = refusal === null ? this.#history.take(index, leaf) : null;
    if (finding !== null) this.#find(finding);
    return refusal;
  }

  #compareEarlier(checks: RecordChecks, size: number): void {
    const findings = this.#earlier.findings(size, checks, (kept) => {
      const detail = `it covers ${kept.size} leaves, the directory only ${size}: the copy is older, or the log was rolled back. Keep this checkpoint: it is the proof`;
      return gap('beyondLog', kept.name, detail);
    });
    for (const finding of findings) this.#find(finding);
  }

  /**
   * Nobody has signed the records after the last checkpoint, so anybody could have added them. A cluster that commits publishes
   * within moments: a stopped node has some seconds of such records at most.
   */
  #comparePublished(published: number, last: TaiNs | null): void {
    if (published === 0) {
      // Who signs may stand in a record that was not fetched yet.
      if (!this.#isBeingFilled)
        this.#find(gap('notPublished', 'checkpoint', 'no majority has signed any part of this log'));
      return;
    }
    const time = this.#publishedAt;
    if (time === null || last === null || last - time <= UNPUBLISHED_FOR) return;
    const minutes = (last - time) / (60n * NS_PER_S);
    const detail = `nobody has signed the records of the last ${minutes} minutes; compare them with another node's copy`;
    this.#find(gap('notPublished', `leaf ${published}`, detail));
  }

  /** The published checkpoint for the auditor to keep; null if one kept earlier covers more, or if it covers more than was verified. */
  async #newest(published: number, verified: number): Promise<Uint8Array | null> {
    if (published === 0 || published > verified || this.#earlier.size > published) return null;
    const note = await this.#attempt('checkpoint', () =>
      asked<Uint8Array | null>((done) => this.#directory.ledger.readCheckpoint(published, done)),
    );
    return note ?? null;
  }

  async #replay(
    { genesis }: VerifiedGenesis,
    checks: RecordChecks,
    report: LedgerReport,
    witness: WitnessState | null,
    image: LedgerImage | null,
  ): Promise<Replayed | null> {
    const kept = await this.#attempt('kept snapshot', () =>
      asked<Uint8Array | null>((done) => this.#directory.ledger.loadKept(done)),
    );
    const replayed = await this.#attempt('raft', () =>
      replayLog({
        log: this.#directory.log,
        store: this.#directory.ledger,
        genesis,
        stored: report.head,
        witness,
        image,
        kept: kept == null ? null : decodeKept(kept),
        published: report.published,
        leaf: (index, leaf) => {
          if (index === report.published - 1) this.#publishedAt = timeIn(leaf);
          if (index >= report.head.size) {
            const refusal = this.#inspect(checks, index, leaf);
            if (refusal !== null) this.#find(damage('leafRefused', `leaf ${index}`, refusal));
          }
        },
      }),
    );
    for (const finding of replayed?.findings ?? []) this.#find(finding);
    return replayed ?? null;
  }

  /** Every body that a record names must be stored, or come from log entries that the ledger had not written yet. */
  async #bodies(checks: RecordChecks, replayed: Replayed | null): Promise<void> {
    for (const [hash, leaf] of checks.bodies) {
      if (replayed?.unwrittenBodies.has(hash) === true) continue;
      const body = await this.#attempt(`body of leaf ${leaf}`, () =>
        asked<DetachedBody | null>((done) => this.#directory.ledger.readBody(Buffer.from(hash, 'hex'), done)),
      );
      if (body === null && !this.#isBeingFilled)
        this.#find(damage('bodyMissing', `leaf ${leaf}`, `the body ${hash} is missing`));
      if (body == null) continue;
      if (!checkBody(body)) {
        this.#find(otherBody(`leaf ${leaf}`, hash));
        continue;
      }
      const refused = checks.inspectBody(hash, body.bytes);
      if (refused !== null) this.#find(damage('leafRefused', `leaf ${refused.leaf}`, refused.detail));
    }
    this.#findings.push(...bodiesLeftOut(checks));
  }

  /** Undefined on failure, which becomes a finding. @throws what is not about the directory */
  async #attempt<T>(where: string, work: () => Promise<T>): Promise<T | undefined> {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      const known = this.#findings.some(
        ({ code, detail }) => code === error.code && detail === error.message,
      );
      if (!known) this.#find(damage(error.code, where, error.message));
      return undefined;
    }
  }

  #find(finding: AuditFinding): void {
    this.#findings.push(finding);
  }
}

// ---- the private copy ----------------------------------------------------------------------------------------------

/** The index first: of a running node the copied tree is then the newer one, and has all that the index speaks of. */
const databases = ['raft', 'ledger/index', 'ledger/tree'];
const files = ['VERSION', 'identity', 'genesis', 'guard', 'witness'];

/**
 * Tables never change once written, so hard links suffice on the same volume; everything else is copied. Synchronously: this
 * process has nothing else to do, and waking a thread for each step costs more than the step.
 * @throws StoreError DIRECTORY_UNUSABLE for what this account may not read: skipped, it would look lost
 */
export function copyInto(copy: string, path: string): void {
  for (const name of files) {
    if (isThere(join(path, name))) copyOne(join(path, name), join(copy, name));
  }
  for (const database of databases) {
    const from = join(path, database);
    if (!isThere(from)) continue;
    const to = join(copy, database);
    mkdirSync(to, { mode: 0o700, recursive: true });
    for (const name of namesIn(from)) {
      if (name === 'LOCK') continue;
      const [source, target] = [join(from, name), join(to, name)];
      if (!/\.(ldb|sst)$/.test(name) || !linked(source, target)) copyOne(source, target);
    }
  }
}

function namesIn(directory: string): readonly string[] {
  try {
    return readdirSync(directory);
  } catch (error) {
    throw isForbidden(error) ? notReadable(directory, error) : error;
  }
}

function copyOne(source: string, target: string): void {
  try {
    cpSync(source, target, { recursive: true });
  } catch (error) {
    throw isForbidden(error) ? notReadable(source, error) : error;
  }
}

function linked(source: string, target: string): boolean {
  try {
    // The owner can link even a file that it may not read.
    closeSync(openSync(source, 'r'));
    linkSync(source, target);
    return true;
  } catch {
    return false;
  }
}
