/**
 * The clock's memory, i.e. the state that it persists over a restart: drift, high-water mark, epoch, latches, the policy's limits, doubts
 * about leap seconds, polling budgets, back-off, and the last served bound. Samples are not kept.
 *
 * The encoding is one JSON object with 64-bit numbers as decimal strings. `decodeMemory` never throws: it returns null unless the memory is
 * complete and plausible. Its caller checks the checksum, host and clocksource (../memory-file.ts).
 */

import { monoNs, taiNs } from '#base/time/types.js';
import type { Bound } from './bound.js';
import type { ContinuityMemory } from './continuity/continuity.js';
import type { Jump } from './continuity/jump-monitor.js';
import type { BackOff, Budget } from './budget.js';
import type { LeapDoubt } from './leap/leap-tracker.js';
import { isFirstOfMonth, type OperatorLeap } from './leap/leap-policy.js';
import type { PolicyLimits } from './machine.js';
import type { Link, Measurement } from './standard/link.js';
import type { StandardMemory } from './standard/standard.js';
import { leapDoubtReasons, operatorVotes } from '#base/time/leap-votes.js';

export interface SourceMemory {
  readonly budget: Budget;
  readonly backOff: BackOff;
  /** The addresses that have given a sample, the latest first. */
  readonly heard?: readonly string[];
  /** Number of requests since the last sample that have left the host and got none. */
  readonly unanswered?: number;
}

export interface ClockMemory {
  /** Last reliable rate of TAI against mono, ppb; null if none. It seeds the best time; the bound does not use it. */
  readonly driftPpb: number | null;
  /** Highest TAI ever served. */
  readonly highWaterTai: bigint;
  readonly epoch: number;
  readonly quarantined: boolean;
  readonly rateHeld: boolean;
  /** A dispute with a peer waits for an operator. */
  readonly disputed: boolean;
  /**
   * Number of the last release that was carried out, so that replaying it does not clear a later latch. −1 if there was none;
   * null if unknown.
   */
  readonly released: number | null;
  /** A doubt about a midnight that was near or had passed; null if there is none. */
  readonly leapDoubt: LeapDoubt | null;
  /** Operators' entries about leap seconds. The first samples need them before the log has been replayed. */
  readonly leapEntries: readonly OperatorLeap[];
  /** Wall-clock instants (POSIX ns) of recent disruptions. */
  readonly disruptions: readonly bigint[];
  readonly sources: Readonly<Record<string, SourceMemory>>;
  /** The limits of the policy, which a start needs before the log has been replayed. Absent until the node has passed them. */
  readonly limits?: PolicyLimits;
  /** The host's chronyd has not settled since the node's first start. */
  readonly awaitsChronyd?: boolean;
  /** The last served bound, an outage in progress, and a jump of the reference. Absent until time has been served. */
  readonly continuity?: ContinuityMemory;
  /** What is known of the frequency standard. Absent until it has been measured against the reference. */
  readonly standard?: StandardMemory;
}

export const freshMemory: ClockMemory = {
  driftPpb: null,
  highWaterTai: 0n,
  epoch: 0,
  quarantined: false,
  rateHeld: false,
  disputed: false,
  released: null,
  leapDoubt: null,
  leapEntries: [],
  disruptions: [],
  sources: {},
};

export function encodeMemory(memory: ClockMemory): string {
  return JSON.stringify(memory, (_key, value: unknown) =>
    typeof value === 'bigint' ? value.toString() : value,
  );
}

class Malformed extends Error {}

type Fields = Readonly<Record<string, unknown>>;

function object(value: unknown): Fields {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw new Malformed();
  return value as Fields;
}

function list(value: unknown): readonly unknown[] {
  if (!Array.isArray(value) || value.length > 1000) throw new Malformed();
  return value;
}

function bigint(value: unknown): bigint {
  if (typeof value !== 'string' || !/^-?\d{1,19}$/.test(value)) throw new Malformed();
  return BigInt(value);
}

function count(value: unknown): number {
  if (typeof value !== 'number' || !Number.isSafeInteger(value) || value < 0) throw new Malformed();
  return value;
}

function flag(value: unknown): boolean {
  if (typeof value !== 'boolean') throw new Malformed();
  return value;
}

function orNull<T>(value: unknown, read: (value: unknown) => T): T | null {
  return value === null ? null : read(value);
}

function leapDoubt(value: unknown): LeapDoubt {
  const fields = object(value);
  const { listHash } = fields;
  const operator = operatorVotes.find((vote) => vote === fields['operator']);
  const why = leapDoubtReasons.find((reason) => reason === fields['why']);
  if (typeof listHash !== 'string' || listHash.length > 64) throw new Malformed();
  if (operator === undefined || why === undefined) throw new Malformed();
  return { midnightPosix: bigint(fields['midnightPosix']), why, listHash, operator };
}

function leapEntry(value: unknown): OperatorLeap {
  const fields = object(value);
  const change = ([-1, 0, 1] as const).find((known) => known === fields['change']);
  const midnightPosix = bigint(fields['midnightPosix']);
  if (change === undefined || !isFirstOfMonth(midnightPosix)) throw new Malformed();
  return { midnightPosix, change };
}

const release = (value: unknown): number | null => (value === -1 ? -1 : orNull(value, count));

function drift(value: unknown): number | null {
  if (value === null) return null;
  if (typeof value !== 'number' || !(Math.abs(value) <= 1_000_000)) throw new Malformed();
  return value;
}

function source(value: unknown): SourceMemory {
  const fields = object(value);
  const budget = object(fields['budget']);
  const backOff = object(fields['backOff']);
  const pollFactor = count(backOff['pollFactor']);
  if (pollFactor < 1 || pollFactor > 65_536) throw new Malformed();
  const notBefore = Object.entries(object(backOff['notBefore'])).map(
    ([address, until]) => [address, bigint(until)] as const,
  );
  return {
    budget: { milliTokens: bigint(budget['milliTokens']), updatedWallNs: bigint(budget['updatedWallNs']) },
    backOff: {
      pollFactor,
      notBefore: Object.fromEntries(notBefore),
      ...(backOff['denied'] === undefined ? {} : { denied: list(backOff['denied']).map(String) }),
    },
    ...(fields['heard'] === undefined ? {} : { heard: list(fields['heard']).map(String) }),
    ...(fields['unanswered'] === undefined ? {} : { unanswered: count(fields['unanswered']) }),
  };
}

function limits(value: unknown): PolicyLimits {
  const fields = object(value);
  const syncNs = bigint(fields['syncNs']);
  const holdNs = bigint(fields['holdNs']);
  if (syncNs <= 0n || holdNs < syncNs) throw new Malformed();
  const mayCarry = fields['mayCarry'] === undefined ? {} : { mayCarry: flag(fields['mayCarry']) };
  return { policyVersion: count(fields['policyVersion']), syncNs, holdNs, ...mayCarry };
}

function bound(value: unknown): Bound {
  const fields = object(value);
  const lo = bigint(fields['lo']);
  const hi = bigint(fields['hi']);
  const rhoPpb = bigint(fields['rhoPpb']);
  if (lo > hi || rhoPpb < 0n) throw new Malformed();
  return { mono: monoNs(bigint(fields['mono'])), lo, hi, ratePpb: bigint(fields['ratePpb']), rhoPpb };
}

function jump(value: unknown): Jump {
  const fields = object(value);
  return { byNs: bigint(fields['byNs']), says: orNull(fields['says'], bound) };
}

function continuity(value: unknown): ContinuityMemory {
  const fields = object(value);
  return {
    lastSample: taiNs(bigint(fields['lastSample'])),
    taiMinusUtc: count(fields['taiMinusUtc']),
    bound: orNull(fields['bound'], bound),
    isTrusted: flag(fields['isTrusted']),
    wallOffsetNs: bigint(fields['wallOffsetNs']),
    ...(fields['hasStopped'] === undefined ? {} : { hasStopped: flag(fields['hasStopped']) }),
    ...(fields['standardPpb'] === undefined ? {} : { standardPpb: count(fields['standardPpb']) }),
    isInOutage: flag(fields['isInOutage']),
    jump: orNull(fields['jump'], jump),
  };
}

function measurement(value: unknown): Measurement {
  const fields = object(value);
  const lo = bigint(fields['lo']);
  const hi = bigint(fields['hi']);
  if (lo > hi) throw new Malformed();
  return { at: bigint(fields['at']), lo, hi };
}

function link(value: unknown): Link {
  const fields = object(value);
  return {
    known: measurement(fields['known']),
    declared: measurement(fields['declared']),
    baselines: list(fields['baselines']).map(measurement),
    provenPpb: bigint(fields['provenPpb']),
    contradictions: count(fields['contradictions']),
  };
}

function standard(value: unknown): StandardMemory {
  const fields = object(value);
  return {
    name: String(fields['name']),
    link: link(fields['link']),
    lastCount: bigint(fields['lastCount']),
    lastSample: taiNs(bigint(fields['lastSample'])),
    taiMinusUtc: count(fields['taiMinusUtc']),
  };
}

export function decodeMemory(text: string): ClockMemory | null {
  try {
    const fields = object(JSON.parse(text));
    const sources = Object.entries(object(fields['sources'])).map(
      ([name, value]) => [name, source(value)] as const,
    );
    return {
      driftPpb: drift(fields['driftPpb']),
      highWaterTai: bigint(fields['highWaterTai']),
      epoch: count(fields['epoch']),
      quarantined: flag(fields['quarantined']),
      rateHeld: flag(fields['rateHeld']),
      disputed: flag(fields['disputed']),
      released: release(fields['released']),
      // Absent in version 1.
      leapDoubt: fields['leapDoubt'] === undefined ? null : orNull(fields['leapDoubt'], leapDoubt),
      // Absent in versions 1 and 2.
      leapEntries: fields['leapEntries'] === undefined ? [] : list(fields['leapEntries']).map(leapEntry),
      disruptions: list(fields['disruptions']).map(bigint),
      sources: Object.fromEntries(sources),
      ...(fields['limits'] === undefined ? {} : { limits: limits(fields['limits']) }),
      ...(fields['awaitsChronyd'] === undefined ? {} : { awaitsChronyd: flag(fields['awaitsChronyd']) }),
      ...(fields['continuity'] === undefined ? {} : { continuity: continuity(fields['continuity']) }),
      ...(fields['standard'] === undefined ? {} : { standard: standard(fields['standard']) }),
    };
  } catch {
    return null;
  }
}
