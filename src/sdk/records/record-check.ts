/**
 * Finds the tokens that have lost their record in a recovery or a rollback of the TAA. The check runs after each audit certificate:
 *
 *   proven list, kept ── the log no longer begins with its checkpoint ──┐                ┌─ a node proves a record ──► kept again
 *                                                                       ├─► unchecked ───┤
 *   token in the journal ── its list came too late ─────────────────────┘                └─ two sites lack it ──► expired-tokens.csv
 *
 * A recovery or rollback ends every session with a node, so records can be lost only between two sessions. Each file of lists is therefore
 * checked once after its session, and all files are checked again at a start, a recovery, or a conflict between checkpoints
 * (../core/log-watch.ts).
 *
 * Invariants: a token is written to its next file before it is removed from the previous file, so a crash only repeats work. No token is
 * sent again: a new record would vouch for a token whose audits the TAA may have lost too.
 */

import { decode, type CborMap } from '#base/cbor.js';
import { messageOf } from '#base/thrown.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { taiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import { readProvenLeaf } from '#evidence/log/receipt.js';
import type { Arrival } from '../core/events.js';
import { EXPIRED_FILE, UNCHECKED_FOLDER, type TokenEntry } from '../core/tokens/token-entry.js';
import type { TokenLogStatus } from '../core/tokens/token-log.js';
import { SdkError } from '../errors.js';
import { monotonicNow } from '../local-clocks.js';
import { ProvenLists, type ProvenList } from '../store/proven-lists.js';
import { UncheckedTokens } from '../store/unchecked-tokens.js';
import { KEEPING_LIMITS, KeptLists, type KeepingLimits, type KeptFile } from './kept-lists.js';
import { LogQuestions, type CurrentLog, type Nodes } from './log-questions.js';

/** Unless a loss is known, a list counts as unchecked only when no node has given a proof after so many certificates. */
const MAX_ROUNDS = 3;

export interface RecordCheckPorts extends Nodes {
  /** Appends to the file for people. */
  readonly listLost: (tokens: readonly TokenEntry[]) => Promise<void>;
  readonly error: (error: SdkError) => void;
}

/** What is known since the last start or loss. A round that a loss overtakes writes its results into the old one. */
interface Progress {
  readonly maxRounds: number;
  readonly checked: WeakSet<KeptFile | ProvenList>;
  readonly undecidedRounds: WeakMap<KeptFile | ProvenList, number>;
}

const noProgress = (maxRounds: number): Progress => ({
  maxRounds,
  checked: new WeakSet(),
  undecidedRounds: new WeakMap(),
});
const labelOf = (time: bigint): string => formatUtc(taiNs(time), builtinLeapTable);

/** The place of a list in the log. @param proof has been verified */
export function placeIn(proof: Uint8Array): Pick<ProvenList, 'leaf' | 'size' | 'root'> {
  const fields = decode(proof) as CborMap;
  const checkpoint = readCheckpoint(fields.get('checkpoint') as Uint8Array)?.checkpoint;
  if (checkpoint === undefined) throw new Error('a verified proof has no checkpoint');
  const { index } = readProvenLeaf(fields.get('record') ?? null, 'proof.record');
  return { leaf: index, size: checkpoint.size, root: checkpoint.root };
}

export class RecordCheck {
  readonly #ports: RecordCheckPorts;
  readonly #kept: KeptLists;
  readonly #unchecked: UncheckedTokens;
  #progress = noProgress(MAX_ROUNDS);
  #newest: { readonly log: CurrentLog; readonly arrival: Arrival } | null = null;
  /** All work on files, in its order. Never rejects. */
  #written: Promise<void> = Promise.resolve();
  #rounds: Promise<void> = Promise.resolve();
  #isRoundWaiting = false;
  #hasFolder = false;
  #closed = false;
  #lost = 0;
  #reportedUnchecked = 0;
  #unlistedUntil: bigint | null = null;

  constructor(store: string, ports: RecordCheckPorts, limits: KeepingLimits = KEEPING_LIMITS) {
    this.#ports = ports;
    this.#kept = new KeptLists(new ProvenLists(store), limits);
    this.#unchecked = new UncheckedTokens(store);
  }

  /** Resolves when all that was handed over so far is on disk, or could not be written. */
  get written(): Promise<void> {
    return this.#written;
  }

  addTo(status: TokenLogStatus): TokenLogStatus {
    const unchecked = this.#unchecked.count;
    return {
      ...status,
      expired: status.expired + this.#lost,
      ...(unchecked > 0 && { unchecked }),
      ...(this.#unlistedUntil !== null && { unlistedUntil: this.#unlistedUntil }),
    };
  }

  /** Needs the lock of the store. Never rejects. @param recordedIn the log of the newest stored receipt, if that has a recording unit */
  async restore(recordedIn: CurrentLog | null): Promise<void> {
    const earlier = recordedIn && { ...recordedIn, leaf: 0, time: recordedIn.measuredAt, tokens: () => [] };
    this.#store(() => this.#kept.restore(earlier));
    this.#store(() => this.#unchecked.restore());
    await this.#written;
  }

  keep(list: ProvenList): void {
    this.#kept.add(list, monotonicNow());
    this.#store(() => this.#kept.write());
  }

  lookUp(tokens: readonly TokenEntry[]): void {
    this.#store(() => this.#unchecked.add(tokens));
  }

  sessionChanged(): void {
    this.#kept.closeFile();
  }

  /** Resolves when the round has ended. Never rejects. */
  certified(log: CurrentLog, arrival: Arrival, isRecording: boolean): Promise<void> {
    // The folder tells the next run that every token of this one is kept, even if there is none.
    if (isRecording && !this.#hasFolder) this.#store(() => this.#kept.disk.create());
    this.#hasFolder ||= isRecording;
    this.#newest = { log, arrival };
    return this.#scheduleRound();
  }

  /** The newest certificate shows a recovery or a conflict. */
  logChanged(): Promise<void> {
    this.#kept.closeFile();
    this.#progress = noProgress(1);
    return this.#scheduleRound();
  }

  /** Waits for the files. The next run repeats a round that is under way. */
  close(): Promise<void> {
    this.#closed = true;
    return this.#written;
  }

  #scheduleRound(): Promise<void> {
    if (this.#isRoundWaiting) return this.#rounds;
    this.#isRoundWaiting = true;
    this.#rounds = this.#rounds.then(async () => {
      await this.#written;
      this.#isRoundWaiting = false;
      if (this.#newest !== null) await this.#round(this.#newest.log, this.#newest.arrival);
    });
    return this.#rounds;
  }

  async #round(log: CurrentLog, { node, requestedAt }: Arrival): Promise<void> {
    const questions = new LogQuestions(this.#ports, log, node);
    const progress = this.#progress;
    // The checkpoint of an audit that was requested before a list was proven may be too old to contain that list.
    for (const file of this.#kept.closedFiles.filter(({ provenAt }) => provenAt < requestedAt))
      await this.#attempt(async () => {
        if (!progress.checked.has(file)) await this.#checkFile(file, questions, progress);
        if (progress.checked.has(file))
          await this.#onDisk(() => this.#kept.deleteIfOld(file, log.measuredAt));
      });
    await this.#attempt(() => this.#checkBegin(questions, progress));
    if (this.#unchecked.count > 0) await this.#attempt(() => this.#onDisk(() => this.#unchecked.add([])));
    const lost = { count: 0, from: log.measuredAt as bigint };
    for (const file of this.#unchecked.files)
      await this.#attempt(async () => {
        for (const { time } of await this.#decide(file, questions)) {
          lost.count += 1;
          if (time < lost.from) lost.from = time;
        }
      });
    this.#report(lost);
  }

  /** Null while the nodes get more time. */
  async #isContained(
    key: KeptFile | ProvenList,
    list: ProvenList,
    questions: LogQuestions,
    progress: Progress,
  ): Promise<boolean | null> {
    const isContained = await questions.contains(list);
    if (isContained !== null) return isContained;
    const rounds = (progress.undecidedRounds.get(key) ?? 0) + 1;
    progress.undecidedRounds.set(key, rounds);
    return rounds < progress.maxRounds ? null : false;
  }

  async #checkFile(file: KeptFile, questions: LogQuestions, progress: Progress): Promise<void> {
    const { lists, length, isDamaged } = await this.#onDisk(() => this.#kept.disk.read(file.number));
    const last = lists.at(-1);
    const isContained = last === undefined || (await this.#isContained(file, last, questions, progress));
    if (isContained === null) return;
    const provenSize = isContained ? Infinity : await questions.largestContained(lists.slice(0, -1));
    const end = lists.find(({ size }) => size > provenSize)?.at ?? length;
    const rest = lists.filter(({ at }) => at >= end);
    const { size, root, measuredAt: time } = questions.log;
    await this.#onDisk(async () => {
      await this.#unchecked.add(rest.flatMap(({ leaf, tokens }) => (leaf < provenSize ? [] : tokens())));
      // A list may have survived the checkpoint that proved it.
      this.#kept.addApart(
        rest.flatMap((list) => (list.leaf < provenSize ? { ...list, size, root, time } : [])),
      );
      await this.#kept.write();
      if (end < file.length || end === 0) await this.#kept.truncate(file, end);
    });
    file.time = last?.time ?? null;
    progress.checked.add(file);
    if (isDamaged)
      throw new Error(
        `${this.#kept.disk.pathOf(file.number)} was damaged, so some of its tokens cannot be checked any more`,
      );
  }

  async #checkBegin(questions: LogQuestions, progress: Progress): Promise<void> {
    const { begin } = this.#kept;
    // A list that the disk has refused just now may be newer than the checkpoint.
    if (begin === null || progress.checked.has(begin) || begin.time >= questions.log.measuredAt) return;
    const isContained = await this.#isContained(begin, begin, questions, progress);
    if (isContained === true) progress.checked.add(begin);
    if (isContained !== false || this.#closed) return;
    this.#unlistedUntil = begin.time;
    const detail = `tokens until ${labelOf(begin.time)} may have lost their records too, but the hashes in the store begin too late to list them`;
    this.#ports.error(new SdkError('TOKENS_UNLISTED', detail));
    await this.#onDisk(() => this.#kept.forgetBegin());
  }

  /** @returns the tokens of the file that are lost */
  async #decide(file: number, questions: LogQuestions): Promise<readonly TokenEntry[]> {
    const tokens = await this.#onDisk(() => this.#unchecked.read(file));
    const { found, lost, undecided } = await questions.lookUp(tokens);
    if (tokens.length > 0 && undecided.length === tokens.length) return [];
    await this.#onDisk(async () => {
      this.#kept.addApart(found);
      await this.#kept.write();
      if (lost.length > 0) await this.#ports.listLost(lost);
      await this.#unchecked.replace(file, undecided);
      this.#lost += lost.length;
    });
    return lost;
  }

  #report(lost: { readonly count: number; readonly from: bigint }): void {
    if (lost.count > 0) {
      const detail = `${lost.count} tokens from ${labelOf(lost.from)} on have no record, because the TAA has lost it or got them too late; ${EXPIRED_FILE} in the store lists them`;
      this.#ports.error(new SdkError('TOKENS_EXPIRED', detail));
    }
    const { count } = this.#unchecked;
    if (count > 0 && count !== this.#reportedUnchecked && !this.#closed) {
      const detail = `${count} tokens may have no record, and too few sites have said whether they hold one; ${UNCHECKED_FOLDER}/ in the store lists them`;
      this.#ports.error(new SdkError('TOKENS_UNCHECKED', detail, { retryable: true }));
    }
    this.#reportedUnchecked = count;
  }

  /** A step that fails is repeated in the next round, and holds up no other. */
  async #attempt(step: () => Promise<void>): Promise<void> {
    if (!this.#closed)
      await step().catch((cause: unknown) => (this.#closed ? undefined : this.#failed(cause)));
  }

  /** @throws after `close`, because the store may then belong to another program */
  #onDisk<T>(work: () => Promise<T>): Promise<T> {
    if (this.#closed) return Promise.reject(new SdkError('CANCELLED', 'the client was closed'));
    const result = this.#written.then(work);
    this.#written = result.then(
      () => undefined,
      () => undefined,
    );
    return result;
  }

  #store(work: () => Promise<void>): void {
    this.#written = this.#written.then(work).catch((cause: unknown) => this.#failed(cause));
  }

  #failed(cause: unknown): void {
    const detail = `the hashes that show lost records cannot be kept: ${messageOf(cause)}`;
    this.#ports.error(new SdkError('STORE_UNUSABLE', detail, { cause, retryable: true }));
  }
}
