/**
 * Tracks the next possible leap second: what servers announced, what is decided and what has been recorded. Owns the leap table that
 * converts between TAI and UTC.
 *
 * Invariant: the state is `doubtful` from an hour before a midnight in doubt. It ends when a later reference sample in the same epoch shows
 * that the table was right, or when a new table, an operator's entry or a release settles the doubt.
 */

import { nextLeap, taiMinusUtcAt, taiMinusUtcAtPosix, type LeapTable } from '#base/time/leap-table.js';
import { NS_PER_S, taiNs, type LeapState, type TaiNs, DAY, HOUR } from '#base/time/types.js';
import { daysFromCivil, utcParts } from '#base/time/utc-label.js';
import type { EventTime, LeapEvent, LeapPhase } from '../events.js';
import {
  coveredDaysLeft,
  effectiveTable,
  inLeapGuard,
  indicatorVote,
  listVote,
  midnightLabel,
  nextMonthPosix,
  operatorVote,
  mergeEarlierEntries,
  type LeapKnowledge,
  type OperatorLeap,
} from './leap-policy.js';
import {
  decideLeap,
  type LeapDecision,
  type LeapDoubtReason,
  type LeapVotes,
  type OperatorVote,
} from '#base/time/leap-votes.js';
import { tuning } from '../profile.js';

/** A result of `collectFindings`, which becomes a record. */
export type LeapFinding =
  | Omit<LeapEvent, keyof EventTime>
  | {
      readonly kind: 'anomaly';
      readonly code: 'leapContradiction' | 'leapTableExpired' | 'leapTableExpiring';
      readonly source: string | null;
      readonly detail: string;
    };

/** A doubt as it is persisted: its midnight, and the list and operator's entry that were known at the time. */
export interface LeapDoubt {
  readonly midnightPosix: bigint;
  readonly why: LeapDoubtReason;
  readonly listHash: string;
  readonly operator: OperatorVote;
}

interface PassedMidnight {
  readonly posix: bigint;
  readonly epoch: number;
}

export interface PossibleLeap {
  /** The 00:00:00 UTC after the possible leap second, in POSIX seconds and in TAI. */
  readonly posix: bigint;
  readonly midnight: TaiNs;
  readonly votes: LeapVotes;
  readonly decision: LeapDecision;
}

/** An address of a time source. */
export interface Announcer {
  readonly source: string;
  readonly address: string;
}

/** Every address that answers is heard within this time. Otherwise the first one on a month's last day would be a majority by itself. */
const ROLL_CALL_NS = 2n * HOUR;

export class LeapTracker {
  #knowledge: LeapKnowledge;
  #table: LeapTable;
  // Midnights are stored as POSIX seconds, because their TAI instant changes when a leap second becomes known.
  /** The addresses that may vote about `#announcedFor`, each with its leap indicator of the last day, or 0. */
  readonly #announced = new Map<string, { readonly source: string; readonly indicator: number }>();
  #announcedFor: bigint | null = null;
  /** The next possible midnight, as of the last call of `collectFindings`. */
  #watched: PassedMidnight | null = null;
  /** A midnight that passed in doubt, and the epoch in which the clock passed it. */
  #unsettled: PassedMidnight | null = null;
  /** The earliest midnight that an earlier run left in doubt, or that passed while no run served time. */
  #remembered: LeapDoubt | null;
  /** Earlier runs have checked all midnights up to this instant. Null once the later ones have been checked too. */
  #checkedUntilPosix: bigint | null;
  /** When this run began to serve time, or resumed after a missed midnight. The run checks all later midnights itself. */
  #servingSincePosix = 0n;
  #rememberedReported = false;
  /** UTC day of the last daily check, days since 1970. */
  #day: number | null = null;
  #presetFor: bigint | null = null;
  #contradictionReported: bigint | null = null;
  #expiryReported = false;
  #warnedDays: number | null = null;

  /**
   * @param doubt a doubt left by an earlier run. A contradiction stands although the servers' announcements are forgotten. If
   *   the midnight passed while no run served time, no sample can show whether a second was inserted: only another table, a new
   *   entry about it or a release settles the doubt.
   * @param servedUntil the highest time that earlier runs served; 0 if there was none
   */
  constructor(knowledge: LeapKnowledge, doubt: LeapDoubt | null, servedUntil: TaiNs) {
    this.#knowledge = knowledge;
    this.#table = effectiveTable(knowledge);
    // An earlier release may have left a doubt only because it took a final list for expired.
    const isKnown = doubt?.why === 'unknown' && listVote(knowledge, doubt.midnightPosix) !== 'expired';
    this.#remembered = isKnown ? null : doubt;
    this.#checkedUntilPosix = doubt?.midnightPosix ?? this.#posixOf(servedUntil);
  }

  /** The leap table that converts between TAI and UTC. */
  get table(): LeapTable {
    return this.#table;
  }

  /** Operators' entries. They are stored, because the next start needs them before the log has been replayed. */
  get entries(): readonly OperatorLeap[] {
    return this.#knowledge.entries;
  }

  /** Takes a newly approved list or new entries, which may settle a doubt. */
  learn(knowledge: LeapKnowledge): void {
    const { list, entries } = this.#knowledge;
    this.#knowledge = mergeEarlierEntries(knowledge, entries);
    // Repeat the daily check, so that the log shows the renewal today.
    if (list.hash !== knowledge.list.hash || entries.length !== this.entries.length) this.#day = null;
    this.#table = effectiveTable(this.#knowledge);
    this.#expiryReported = false;
    this.#warnedDays = null;
    this.#reconsider();
    const passed = this.#unsettled;
    if (passed !== null && this.#evaluateMidnight(passed.posix).decision.kind === 'decided')
      this.#unsettled = null;
  }

  /** An operator has confirmed that the reference's UTC agrees with the table. */
  release(): void {
    this.#unsettled = null;
    this.#remembered = null;
    this.#checkedUntilPosix = null;
    this.#announced.clear();
    this.#contradictionReported = null;
  }

  /** The doubt to keep over a restart: about a midnight that is less than a day away, or has passed without being settled. */
  doubtAt(tai: TaiNs): LeapDoubt | null {
    if (this.#unsettled !== null) return this.#doubtAbout(this.#unsettled.posix, 'contradiction');
    if (this.#remembered !== null) return this.#remembered;
    // A midnight may have passed since the last call of `collectFindings`. The next run must not assume that it was checked.
    const watched = this.#watched?.posix ?? null;
    if (watched !== null && tai >= this.#instantOf(watched)) {
      const { decision } = this.#evaluateMidnight(watched);
      if (decision.kind === 'doubt') return this.#doubtAbout(watched, decision.why);
    }
    const { posix, midnight, decision } = this.nextMidnight(tai);
    const near = midnight - tai <= DAY + NS_PER_S;
    return decision.kind === 'doubt' && near ? this.#doubtAbout(posix, decision.why) : null;
  }

  #doubtAbout(midnightPosix: bigint, why: LeapDoubtReason): LeapDoubt {
    const { list, entries } = this.#knowledge;
    return { midnightPosix, why, listHash: list.hash, operator: operatorVote(entries, midnightPosix) };
  }

  /**
   * Takes an address's leap indicator. It counts only on the last UTC day of a month, because some servers set it months ahead
   * and others never clear it. The newest indicator of each address counts.
   * @param mayVote false for an unauthenticated monitor, whose responses anyone could forge
   */
  recordIndicator({ source, address }: Announcer, indicator: number, mayVote: boolean, tai: TaiNs): void {
    const posix = this.#nextMidnightPosix(tai);
    const untilLastDay = this.#instantOf(posix) - tai - DAY - NS_PER_S;
    if (!mayVote || untilLastDay > ROLL_CALL_NS) return;
    if (this.#announcedFor !== posix) this.#announced.clear();
    this.#announcedFor = posix;
    this.#announced.set(`${source} ${address}`, { source, indicator: untilLastDay > 0n ? 0 : indicator });
  }

  /** A reference sample at `tai` was accepted, so the reference's UTC agrees with the table. */
  confirmed(tai: TaiNs, epoch: number): void {
    const passed = this.#unsettled;
    if (passed === null || passed.epoch !== epoch) return;
    if (tai - this.#instantOf(passed.posix) > tuning.leapGuardNs + NS_PER_S) this.#unsettled = null;
  }

  nextMidnight(tai: TaiNs): PossibleLeap {
    return this.#evaluateMidnight(this.#nextMidnightPosix(tai));
  }

  stateAt(tai: TaiNs): LeapState {
    if (this.#unsettled !== null || this.#passedWhileAway(tai)) return 'doubtful';
    const { midnight, decision } = this.nextMidnight(tai);
    const isDoubted = decision.kind === 'doubt';
    if (isDoubted && midnight - tai <= tuning.leapDoubtNs) return 'doubtful';
    // This check precedes `infoStale`, because right after a manually entered leap second the next month's end is already in doubt.
    if (inLeapGuard(this.#table, tai) !== null) return 'inProgress';
    if (isDoubted) return 'infoStale';
    return nextLeap(this.#table, tai) === null ? 'none' : 'announced';
  }

  /** @returns everything to record at `tai`, in chronological order */
  collectFindings(tai: TaiNs, epoch: number): readonly LeapFinding[] {
    const findings: LeapFinding[] = [];
    this.#checkMissedMidnights(tai);
    this.#reportPassedMidnight(tai, findings);
    const coming = this.nextMidnight(tai);
    this.#watched = { posix: coming.posix, epoch };
    this.#reportDailyCheck(tai, coming, findings);
    this.#reportPreset(tai, coming, findings);
    this.#reportContradiction(coming, findings);
    return findings;
  }

  #passedWhileAway(tai: TaiNs): boolean {
    return this.#remembered !== null && tai >= this.#instantOf(this.#remembered.midnightPosix);
  }

  /** Finds midnights in doubt that passed while no time was served: the node cannot tell whether a second was inserted there. */
  #checkMissedMidnights(tai: TaiNs): void {
    const now = this.#posixOf(tai);
    const watched = this.#watched?.posix ?? null;
    // `collectFindings` is not called while no time is served, so several midnights may have passed since the last call.
    if (watched !== null && nextMonthPosix(watched) <= now) this.#checkedUntilPosix = watched;
    if (this.#checkedUntilPosix === null) return;
    this.#servingSincePosix = now;
    if (this.#remembered === null) {
      this.#remembered = this.#missedAfter(this.#checkedUntilPosix);
      this.#rememberedReported = false;
    }
    this.#checkedUntilPosix = null;
  }

  /** The first midnight in doubt after `posix` that passed before this run served time. The search starts at the list's expiry. */
  #missedAfter(posix: bigint): LeapDoubt | null {
    const { expiresPosix } = this.#knowledge.list;
    let midnight = nextMonthPosix(posix > expiresPosix ? posix : expiresPosix);
    for (; midnight <= this.#servingSincePosix; midnight = nextMonthPosix(midnight)) {
      const { decision } = this.#evaluateMidnight(midnight);
      if (decision.kind === 'doubt') return this.#doubtAbout(midnight, decision.why);
    }
    return null;
  }

  /** A different list, or a new entry, may settle a doubt of an earlier run. */
  #reconsider(): void {
    const doubt = this.#remembered;
    if (doubt === null) return;
    const now = this.#doubtAbout(doubt.midnightPosix, doubt.why);
    // When a node starts, entries arrive a moment after the list. So a missing entry does not count as a change.
    const entered = now.operator !== 'silent' && now.operator !== doubt.operator;
    if (now.listHash === doubt.listHash && !entered) return;
    this.#remembered = null;
    if (this.#evaluateMidnight(doubt.midnightPosix).decision.kind === 'doubt') {
      this.#remembered = doubt;
      return;
    }
    this.#remembered = this.#missedAfter(doubt.midnightPosix);
    this.#rememberedReported = false;
  }

  #reportPassedMidnight(tai: TaiNs, findings: LeapFinding[]): void {
    this.#reportRememberedDoubt(tai, findings);
    const watched = this.#watched;
    if (watched === null || tai < this.#instantOf(watched.posix)) return;
    const passed = this.#evaluateMidnight(watched.posix);
    // This run has passed that midnight itself, which replaces the remembered doubt.
    if (this.#remembered?.midnightPosix === watched.posix) this.#remembered = null;
    if (passed.decision.kind === 'doubt') {
      this.#unsettled = watched;
      findings.push(this.#finding('doubtful', passed, tai));
    } else if (passed.decision.change !== 0) {
      findings.push(this.#finding('executed', passed, tai));
    }
  }

  #reportRememberedDoubt(tai: TaiNs, findings: LeapFinding[]): void {
    const doubt = this.#remembered;
    if (doubt === null || this.#rememberedReported || !this.#passedWhileAway(tai)) return;
    if (this.#watched?.posix === doubt.midnightPosix) return;
    this.#rememberedReported = true;
    findings.push(this.#finding('doubtful', this.#evaluateMidnight(doubt.midnightPosix), tai));
  }

  #reportDailyCheck(tai: TaiNs, coming: PossibleLeap, findings: LeapFinding[]): void {
    const { year, month, day: dayOfMonth } = utcParts(tai, this.#table);
    const day = daysFromCivil(year, month, dayOfMonth);
    if (this.#day !== null && day <= this.#day) return;
    this.#day = day;
    findings.push(this.#finding('dailyCheck', coming, tai));
    this.#reportExpiry(tai, findings);
  }

  #reportExpiry(tai: TaiNs, findings: LeapFinding[]): void {
    const { list } = this.#knowledge;
    const remedy =
      'see taactl clock leap. Once you have the current leap-seconds.list, run taactl clock leap approve';
    const left = coveredDaysLeft(this.#knowledge, tai);
    if (left < 0) {
      if (this.#expiryReported) return;
      this.#expiryReported = true;
      const detail = `the leap table (${list.source}) has expired; ${remedy}`;
      findings.push({ kind: 'anomaly', code: 'leapTableExpired', source: null, detail });
      return;
    }
    // Once a week, and every day of the last week.
    if (left > tuning.leapWarningDays) return;
    if (this.#warnedDays !== null && left > 7 && this.#warnedDays - left < 7) return;
    this.#warnedDays = left;
    const detail = `the leap table (${list.source}) expires in ${left} days; ${remedy}`;
    findings.push({ kind: 'anomaly', code: 'leapTableExpiring', source: null, detail });
  }

  #reportPreset(tai: TaiNs, coming: PossibleLeap, findings: LeapFinding[]): void {
    const { posix, midnight, decision } = coming;
    if (decision.kind === 'doubt' || decision.change === 0) return;
    if (midnight - tai > DAY + NS_PER_S || this.#presetFor === posix) return;
    this.#presetFor = posix;
    findings.push(this.#finding('preset', coming, tai));
  }

  #reportContradiction(coming: PossibleLeap, findings: LeapFinding[]): void {
    const { posix, votes, decision } = coming;
    if (decision.kind !== 'doubt' || decision.why !== 'contradiction') return;
    if (this.#contradictionReported === posix) return;
    this.#contradictionReported = posix;
    const announcing = [...this.#announced.values()].filter(({ indicator }) => indicator !== 0);
    const sources = [...new Set(announcing.map(({ source }) => source))];
    findings.push({
      kind: 'anomaly',
      code: 'leapContradiction',
      source: sources[0] ?? null,
      detail:
        `about the midnight before ${midnightLabel(posix)} the list (${this.#knowledge.list.source}) says ` +
        `${votes.list}, the leap indicators ${votes.indicator}${sources.length === 0 ? '' : ` (${sources.join(', ')})`}, ` +
        `the operator ${votes.operator}; nothing is issued across it until they agree`,
    });
  }

  #finding(phase: LeapPhase, { midnight, votes, decision }: PossibleLeap, tai: TaiNs): LeapFinding {
    return {
      kind: 'leap',
      phase,
      midnight,
      change: decision.kind === 'decided' ? decision.change : 0,
      votes,
      tableHash: this.#knowledge.list.hash,
      daysLeft: coveredDaysLeft(this.#knowledge, tai),
    };
  }

  /** The first possible midnight after `tai`. */
  #nextMidnightPosix(tai: TaiNs): bigint {
    const utc = this.#posixOf(tai);
    // During an inserted second the POSIX count already has the value of the midnight that is still to come.
    const near = nextMonthPosix(utc - 1n);
    return this.#instantOf(near) > tai ? near : nextMonthPosix(utc);
  }

  #posixOf(tai: TaiNs): bigint {
    return tai / NS_PER_S - BigInt(taiMinusUtcAt(tai, this.#table));
  }

  #instantOf(posix: bigint): TaiNs {
    return taiNs((posix + BigInt(taiMinusUtcAtPosix(posix, this.#table))) * NS_PER_S);
  }

  #evaluateMidnight(posix: bigint): PossibleLeap {
    const announced = this.#announcedFor === posix ? [...this.#announced.values()] : [];
    const votes: LeapVotes = {
      list: listVote(this.#knowledge, posix),
      indicator: indicatorVote(announced.map(({ indicator }) => indicator)),
      operator: operatorVote(this.#knowledge.entries, posix),
    };
    const decided = decideLeap(votes);
    // A remembered contradiction stands, although the servers that caused it may not have answered again yet.
    const doubt = this.#remembered;
    const contradicted = doubt?.midnightPosix === posix && doubt.why === 'contradiction';
    const decision: LeapDecision =
      contradicted && decided.kind === 'decided' ? { kind: 'doubt', why: doubt.why } : decided;
    return { posix, midnight: this.#instantOf(posix), votes, decision };
  }
}
