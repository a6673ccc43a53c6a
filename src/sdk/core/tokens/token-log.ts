/**
 * Gets the hash of each token of a TSA recorded in the TAA's log (src/evidence/token-lists.ts). Meanwhile the hash is kept in the *journal*
 * on the TSA's disk. A token is *refuted* if the nodes show that its time was wrong:
 *
 *   quota ──► journal, synced ──► the token may leave
 *                    └──► ./confirmation.ts ──► list ──► node ──► proof under a checkpoint ──► released from the journal
 *                                └──► refuted ──► listed for people ─────────────────────────────┘
 *
 * Invariant: a hash leaves the journal only if its token is refuted, or if a verified record either covers the token or shows that the token
 * is too old for any later list. From then on, ../../records/record-check.ts watches for a loss of the record.
 *
 * After a restart, the files on disk show the state of each token:
 *
 *   marked as contradicted                          refuted, since the new run does not know which node disagreed with its time
 *   accepted by two sites, or by one node           recorded as confirmed, or as unconfirmed
 *   undecided, with no reboot or suspend since      its time is compared with that of the nodes
 *   otherwise                                       recorded as unconfirmed
 *
 * So one lying node and a restart can leave correct tokens unrecorded, but no restart records a token that was seen to be wrong.
 *
 * Each audit certificate advances the window of times that later lists may cover. So no audit is requested while an old token is unrecorded
 * and may still lie in that window. The SDK never gives a token up because of its age alone: the window also depends on how long the cluster
 * was out of service, which only the cluster knows.
 */

import { abs, min } from '#base/time/arithmetic.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import {
  MINUTE,
  NS_PER_S,
  clamp,
  monoNs,
  taiNs,
  type DurNs,
  type MonoNs,
  type TaiNs,
} from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import type { DeviceReport } from '#evidence/device-reports.js';
import { countsFor, LIST_LOOKBACK, type TokenListRecord, type TokenQuota } from '#evidence/token-lists.js';
import type { TokenListOutcome, TokenLogTerms } from '#platform/wire/messages.js';
import type { Effects } from '../effects.js';
import type { ClientEvent, ClientPorts, VerifiedCertificate } from '../events.js';
import { JUMP_TOLERANCE } from '../interlock.js';
import type { AssumedSlew } from './assumed-slew.js';
import { WaitingTokens, type Comparison, type Decided } from './confirmation.js';
import { JournalWriter, type JournalledToken } from './journal-writer.js';
import { ListQueue, type ListKind, type QueuedList } from './list-queue.js';
import {
  EXPIRED_FILE,
  tokenNotes,
  type OpenComparison,
  type TokenEntry,
  type TokenNote,
} from './token-entry.js';
import { ToleratedTokens } from './tolerated-tokens.js';

/** A third of the time that a list reaches back before the last certificate. */
const HOLD_AUDITS_AFTER = 5n * MINUTE;
/** A list is sent after this time even if it is not full and audits are rarer. */
const LONGEST_WAIT = MINUTE;
/** The pause after a refused list or a failed write, and between two errors about refused tokens. */
const PAUSE = NS_PER_S;
/** The least average time between two lists. A node ends a session that sends 200 messages a second. */
const LIST_SPACING = NS_PER_S / 100n;
/** A node that proves no list for this long is left. The time doubles with each session, because the cause may be the quota. */
const FIRST_TIMEOUT = 10n * NS_PER_S;
const LONGEST_TIMEOUT = 160n * NS_PER_S;
/** Bounds memory. It is more than 5,000 tokens a second during a default lease. */
const MAX_BACKLOG = 1_000_000;

/** Why a token was not recorded, and must not leave. */
export type TokenRefusal = 'TOKEN_QUOTA_EXCEEDED' | 'TOKEN_NOT_STORED' | 'TOKENS_NOT_RECORDED';

/** The first `accepted` tokens may leave. `refusal` says why the others must not; it is null if there are none. */
export interface AcceptedTokens {
  readonly accepted: number;
  readonly refusal: TokenRefusal | null;
}

/** The state of the token log at one TSA. `recorded` and `expired` count from the start of the program. */
export interface TokenLogStatus {
  /** False until the device has a recording unit. Until then tokens are accepted without a record. */
  readonly isActive: boolean;
  /** Tokens in the journal whose record is not proven yet. */
  readonly waiting: number;
  readonly recorded: number;
  /** Those of the recorded tokens whose time is not confirmed, so that their Yes rests on audits. Absent if there are none. */
  readonly unconfirmed?: number;
  /** Tokens that never get a Yes, because they were refuted, reached the log too late, or lost their record. */
  readonly expired: number;
  /** Tokens that may have no record, about which two sites have not decided yet. Absent if there are none. */
  readonly unchecked?: number;
  /** The TAA has lost records from before this time, of which the store has no hashes. Absent otherwise. Unit: TAI ns. */
  readonly unlistedUntil?: bigint;
  /** What the next token would get. */
  readonly refusal: TokenRefusal | null;
}

export class TokenLog {
  readonly #ports: Pick<ClientPorts, 'verifyList'>;
  readonly #effects: Effects;
  readonly #journal: JournalWriter;
  readonly #waiting: WaitingTokens<JournalledToken>;
  readonly #tolerated: ToleratedTokens<JournalledToken>;
  #isDraining = false;
  readonly #queue = new ListQueue();
  /** Tokens dated after the window of their list. They wait for a certificate that extends it. */
  readonly #early: { readonly token: JournalledToken; readonly kind: ListKind }[] = [];
  /** The last quota that a node has named. A node that names none does not end the recording. */
  #quota: TokenLogTerms | null = null;
  /** How much of the burst was used up at that instant. */
  #used = { tokens: 0, at: 0n };
  #certificate: VerifiedCertificate | null = null;
  /** Whether the session's node takes lists, and the nodes that said that they take none since one last did. */
  #takesLists = false;
  readonly #takeNoLists = new Set<string>();
  /** Two nodes, or the only one, take no lists: a recovery has lost the unit, or the store serves another device. Hashes hold nothing up. */
  #isUnitLost = false;
  #awaitedSince: MonoNs | null = null;
  #timeout = FIRST_TIMEOUT;
  readonly #pausedUntil = { lists: 0n, writes: 0n, errors: 0n, comparisons: 0n };
  /** Why a token was last not stored. */
  #diskFailure = 'the journal has not been read yet';
  #isRestored = false;
  #hasMarks = false;
  readonly #counts: { recorded: number; expired: number; unconfirmed?: number } = { recorded: 0, expired: 0 };

  /** @param ratePpb bound of the monotonic clock's rate error */
  constructor(ports: Pick<ClientPorts, 'verifyList'>, effects: Effects, ratePpb: bigint, slew: AssumedSlew) {
    this.#waiting = new WaitingTokens(ratePpb, slew);
    this.#tolerated = new ToleratedTokens(slew);
    this.#ports = ports;
    this.#effects = effects;
    this.#journal = new JournalWriter(effects);
  }

  status(now: MonoNs): TokenLogStatus {
    const { refusal } = this.#admission(1, now);
    return { isActive: this.#isActive, waiting: this.#journal.size, ...this.#counts, refusal };
  }

  get hasLists(): boolean {
    return this.#queue.hasLists;
  }

  // ---- from the TSA to the journal ---------------------------------------------------------------------------------

  /**
   * @param timeSuspended that of the interlock
   * @returns the tokens that may be recorded, except the tolerated ones
   */
  restore(
    { segments, marked, notes, open }: Extract<ClientEvent, { kind: 'journalRead' }>,
    timeSuspended: bigint | null,
    now: MonoNs,
  ): readonly TokenEntry[] {
    this.#isRestored = true;
    const tokens = this.#journal.restore(segments);
    const isMarked = ({ hash }: TokenEntry): boolean => marked.size > 0 && marked.has(hexOf(hash));
    const noteOf = ({ hash }: TokenEntry): TokenNote | undefined => notes.get(hexOf(hash));
    const kept = tokens.filter((token) => !isMarked(token));
    this.#giveUp(
      tokens.filter(isMarked),
      'are not recorded, because their time was contradicted before this program started',
      now,
    );
    this.#effects.add({ kind: 'clearMarks' });
    for (const token of kept) {
      const note = noteOf(token);
      if (note === undefined && this.#reopen(token, open.get(hexOf(token.hash)), timeSuspended)) continue;
      this.#queue.add(token, note === 'confirmed' ? 'confirmed' : 'plain', now);
    }
    this.#queue.seal();
    this.#used = { tokens: this.#journal.size, at: now };
    return kept.filter((token) => noteOf(token) !== 'tolerated');
  }

  /** @returns false if no comparison could decide about this token of an earlier run */
  #reopen(token: JournalledToken, open: OpenComparison | undefined, timeSuspended: bigint | null): boolean {
    if (open === undefined || timeSuspended === null) return false;
    // The monotonic clock stands still during a suspend, so a comparison across one would refute right tokens.
    if (abs(timeSuspended - open.timeSuspended) > JUMP_TOLERANCE) return false;
    return this.#waiting.add(token, open.check, monoNs(open.check.at));
  }

  /**
   * Answered by the notification `tokensAccepted`.
   * @param timeSuspended that of the interlock
   */
  record(request: number, tokens: readonly TokenEntry[], timeSuspended: bigint | null, now: MonoNs): void {
    const admission = this.#admission(tokens.length, now);
    if (admission.accepted === 0 || this.#quota === null) {
      this.#answer(request, admission, now);
      return;
    }
    this.#used = { tokens: this.#usedAt(this.#quota, now) + admission.accepted, at: now };
    const accepted = tokens.slice(0, admission.accepted);
    this.#journal.append({
      tokens: accepted,
      open: accepted.flatMap(({ hash, check }) =>
        timeSuspended !== null && this.#waiting.canCompare(check) ? [{ hash, check, timeSuspended }] : [],
      ),
      done: (durable, at) => {
        for (const [i, token] of durable.entries())
          if (!this.#waiting.add(token, tokens[i]?.check, now)) this.#queue.add(token, 'plain', now);
        this.#answer(
          request,
          durable.length > 0 ? admission : { accepted: 0, refusal: 'TOKEN_NOT_STORED' },
          at,
        );
      },
    });
  }

  appended(failure: string | null, now: MonoNs): void {
    if (failure !== null) {
      this.#diskFailure = failure;
      this.#pausedUntil.writes = now + PAUSE;
    }
    this.#journal.appended(failure === null, now);
  }

  /** A verified certificate counts too, so that a node cannot turn the recording off by naming no quota. */
  get #isActive(): boolean {
    return this.#quota !== null || this.#certificate?.hasRecordingUnit === true;
  }

  #admission(count: number, now: MonoNs): AcceptedTokens {
    if (!this.#isActive || count === 0) return { accepted: count, refusal: null };
    if (this.#quota === null) return { accepted: 0, refusal: 'TOKENS_NOT_RECORDED' };
    if (!this.#isRestored || now < this.#pausedUntil.writes)
      return { accepted: 0, refusal: 'TOKEN_NOT_STORED' };
    const room = Math.min(
      this.#quota.burst - this.#usedAt(this.#quota, now),
      MAX_BACKLOG - this.#journal.size,
    );
    const accepted = Math.max(0, Math.min(count, Math.floor(room)));
    return { accepted, refusal: accepted < count ? 'TOKEN_QUOTA_EXCEEDED' : null };
  }

  #usedAt({ rate, burst }: TokenQuota, now: MonoNs): number {
    return Math.max(0, Math.min(burst, this.#used.tokens) - (rate * Number(now - this.#used.at)) / 1e9);
  }

  #answer(request: number, result: AcceptedTokens, now: MonoNs): void {
    this.#effects.notify({ kind: 'tokensAccepted', request, ...result });
    if (result.refusal === null || now < this.#pausedUntil.errors) return;
    this.#pausedUntil.errors = now + PAUSE;
    this.#effects.error(result.refusal, `tokens are refused: ${this.#explain(result.refusal)}`, true);
  }

  #explain(refusal: TokenRefusal): string {
    if (refusal === 'TOKEN_NOT_STORED') return this.#diskFailure;
    if (this.#quota === null) return 'the node has named no quota';
    if (this.#journal.size >= MAX_BACKLOG) return `${MAX_BACKLOG} already wait for their record`;
    return `the quota is ${this.#quota.rate} a second, and ${this.#quota.burst} at once`;
  }

  // ---- confirming --------------------------------------------------------------------------------------------------

  isComparisonDue(now: MonoNs): boolean {
    return now >= this.#pausedUntil.comparisons && this.#awaitsComparison();
  }

  #awaitsComparison(matches: (token: JournalledToken) => boolean = () => true): boolean {
    return this.#waiting.some(matches) || this.#tolerated.some(matches);
  }

  /** @param nextAt when the next comparison is due, if tokens wait then */
  comparisonBegun(nextAt: bigint): void {
    this.#pausedUntil.comparisons = nextAt;
  }

  compared(comparison: Comparison, now: MonoNs): void {
    this.#route(
      [...this.#tolerated.decide(comparison, now), ...this.#waiting.decide(comparison, now)],
      true,
      now,
    );
  }

  /** Marks the tokens that were contradicted since the last call. */
  markContradicted(isOwnClockAhead: boolean): void {
    this.#waiting.setOwnClockAhead(isOwnClockAhead);
    const tokens = this.#waiting.takeContradicted();
    if (tokens.length === 0) return;
    this.#hasMarks = true;
    this.#effects.add({ kind: 'markTokens', tokens });
  }

  clockJumped(now: MonoNs): void {
    this.#route([...this.#tolerated.release(), ...this.#waiting.forget(now)], false, now);
  }

  /** The program is about to end, so no token waits for a second site any more. */
  drain(now: MonoNs): void {
    this.#isDraining = true;
    this.#route(this.#tolerated.release(), false, now);
  }

  /** @param areAnswered whether answers of nodes have led to these decisions */
  #route(decided: readonly Decided<JournalledToken>[], areAnswered: boolean, now: MonoNs): void {
    const refuted: JournalledToken[] = [];
    const takesConfirmed = this.#quota?.takesConfirmed === true;
    const noted: Record<TokenNote, JournalledToken[]> = { tolerated: [], confirmed: [] };
    for (const decision of decided) {
      const { token, confirmation, since } = decision;
      if (confirmation === 'refuted') {
        refuted.push(token);
        continue;
      }
      const kind = takesConfirmed ? confirmation : 'plain';
      const awaitsSecondSite = takesConfirmed && !this.#isDraining && this.#tolerated.add(decision, now);
      if (!awaitsSecondSite) this.#queue.add(token, kind, since);
      // Without a note, the next run would compare the token again, and a later pause would refute it.
      if (areAnswered) noted[kind === 'confirmed' ? 'confirmed' : 'tolerated'].push(token);
    }
    for (const note of tokenNotes) this.#journal.note(note, noted[note]);
    this.#giveUp(
      refuted,
      'are not recorded, because the time of this host was contradicted, as it is after a pause of its virtual machine',
      now,
    );
    if (!this.#hasMarks || this.#waiting.hasContradicted) return;
    this.#hasMarks = false;
    this.#effects.add({ kind: 'clearMarks' });
  }

  /** @param what has happened to the tokens */
  #giveUp(tokens: readonly JournalledToken[], what: string, now: MonoNs): void {
    if (tokens.length === 0) return;
    this.#effects.add({ kind: 'listExpired', tokens });
    this.#journal.release(tokens, now);
    this.#counts.expired += tokens.length;
    const earliest = tokens.map(({ time }) => time).reduce(min);
    const from = formatUtc(taiNs(earliest), builtinLeapTable);
    const detail = `${tokens.length} tokens from ${from} on ${what}; ${EXPIRED_FILE} in the store lists them`;
    this.#effects.error('TOKENS_EXPIRED', detail, false);
  }

  // ---- from the journal to the log ---------------------------------------------------------------------------------

  sessionOpened(now: MonoNs): void {
    if (this.isStalled(now)) this.#timeout = clamp(2n * this.#timeout, FIRST_TIMEOUT, LONGEST_TIMEOUT);
    this.#awaitedSince = null;
    this.#takesLists = false;
    this.#queue.resendAll();
  }

  /** @param quota as the session's node names it; undefined if it takes no lists */
  setQuota(node: string, quota: TokenLogTerms | undefined, nodeCount: number): void {
    const wasUnitLost = this.#isUnitLost;
    this.#takesLists = quota !== undefined;
    this.#quota = quota ?? this.#quota;
    if (quota !== undefined) this.#takeNoLists.clear();
    else if (this.#isActive || this.#journal.size > 0) this.#takeNoLists.add(node);
    this.#isUnitLost = this.#takeNoLists.size >= Math.min(2, nodeCount);
    if (!this.#isUnitLost) return;
    this.#quota = null;
    if (wasUnitLost || this.#journal.size === 0) return;
    const detail = `${this.#journal.size} tokens wait for their record, but the TAA knows no recording unit of this device`;
    this.#effects.error('TOKENS_EXPIRED', detail, false);
  }

  certified(certificate: VerifiedCertificate, now: MonoNs): void {
    this.#certificate = certificate;
    for (const early of this.#early.splice(0))
      if (early.token.time <= certificate.measuredAt) this.#queue.add(early.token, early.kind, now);
      else this.#early.push(early);
  }

  /** Lets the next `takeDueLists` include the tokens that do not fill a list. Those that wait for a comparison go on waiting. */
  flush(): void {
    this.#queue.seal();
  }

  /**
   * @param time the earliest that it can be now; null if that is unknown
   * @param every the planned time between two audits
   */
  takeDueLists(time: TaiNs | null, every: DurNs, now: MonoNs): readonly DeviceReport[] {
    this.#queue.seal(now - (every < LONGEST_WAIT ? every : LONGEST_WAIT));
    const isAwaited = this.#queue.hasLists || (this.#isActive && !this.#takesLists);
    this.#awaitedSince = isAwaited && time !== null && !this.#isUnitLost ? (this.#awaitedSince ?? now) : null;
    if (time === null || !this.#takesLists || now < this.#pausedUntil.lists) return [];
    const lists = this.#queue.takeSendable(time);
    this.#pausedUntil.lists =
      clamp(this.#pausedUntil.lists, now - PAUSE, now) + BigInt(lists.length) * LIST_SPACING;
    return lists.map((list) => ({ report: 'tokenList', ...list }));
  }

  answered(device: string, { at, proof, reason }: TokenListOutcome, now: MonoNs): void {
    const isOldest = this.#queue.isOldest(at);
    const list = this.#queue.takeAnswered(at);
    if (list === null) return;
    const record = reason === '' ? this.#ports.verifyList?.(proof) : null;
    if (record?.device === device && equalBytes(record.hashes, list.hashes)) {
      this.#settle(list, record, proof, now);
      // Later lists are no progress, or a node could withhold one for ever.
      if (isOldest) {
        this.#awaitedSince = null;
        this.#timeout = FIRST_TIMEOUT;
      }
      return;
    }
    this.#pausedUntil.lists = now + PAUSE;
    // A restart has refilled the burst here, but not in the cluster.
    if (reason === 'TOKEN_QUOTA_EXCEEDED') this.#used = { tokens: this.#quota?.burst ?? 0, at: now };
    if (reason === '')
      this.#effects.error('VERIFICATION_FAILED', 'the proof of a token list does not verify', false);
  }

  #settle(list: QueuedList, record: TokenListRecord, proof: Uint8Array, now: MonoNs): void {
    const recorded = list.tokens.filter(({ time }) => countsFor(record, time));
    const late = list.tokens.filter(({ time }) => time < record.since);
    const early = list.tokens.filter(({ time }) => time >= record.since && time > record.until);
    this.#early.push(...early.map((token) => ({ token, kind: list.kind })));
    this.#queue.remove(list);
    if (recorded.length > 0)
      this.#effects.add({ kind: 'keepProven', tokens: recorded, time: record.time, proof });
    // A journal that was restored from a backup holds tokens that were recorded long ago.
    if (late.length > 0) this.#effects.add({ kind: 'lookUpTokens', tokens: late });
    this.#journal.release([...recorded, ...late], now);
    this.#counts.recorded += recorded.length;
    if (list.kind === 'plain' && recorded.length > 0)
      this.#counts.unconfirmed = (this.#counts.unconfirmed ?? 0) + recorded.length;
  }

  /** Whether the session's node leaves the oldest list unproven for too long. */
  isStalled(now: MonoNs): boolean {
    return this.#awaitedSince !== null && now - this.#awaitedSince > this.#timeout;
  }

  /** @param time null if it is unknown */
  holdsAuditsBack(time: TaiNs | null): boolean {
    if (this.#isUnitLost) return false;
    if (time === null) return this.#queue.hasLists || this.#awaitsComparison();
    const since = (this.#certificate?.measuredAt ?? 0n) - LIST_LOOKBACK;
    const until = time - HOLD_AUDITS_AFTER;
    return (
      this.#queue.hasTokenIn(since, until) ||
      this.#awaitsComparison((token) => since <= token.time && token.time <= until)
    );
  }
}
