/** Decides from the facts of a simulation whether an answer about a token is true, and whether a known exception excuses a wrong Yes. */

import { MS, S } from '../../simulation/units.js';
import { marginOf, type Description } from '../description.js';
import {
  contains,
  distance,
  instantly,
  overlap,
  widened,
  type ClockFault,
  type Fact,
  type Facts,
  type Machine,
  type Period,
  type Theft,
  type Token,
} from './facts.js';
import { IdealAuditor, SLOW_AUDIT } from './ideal-auditor.js';
import { Prohibitions, type Prohibition } from './prohibitions.js';
import { earliestEvents } from './frozen-time.js';

/** The cases in which a final Yes may be wrong, in the order of docs/guides/audit/trust.md. */
export const exceptions = [
  'unreportedTheft',
  'unprovedError',
  'pastGate',
  'unrecordedFailure',
  'undecidedDoubt',
  'falseReference',
] as const;
export type Exception = (typeof exceptions)[number];

/** Why a token deserves no Yes, and the exception that covers a Yes nevertheless. */
export interface Objection {
  readonly fault: string;
  readonly exception: Exception | null;
}

/** A fact is noted when a node applies it, which is a few messages away from the time on its record. */
const TOLERANCE = 15 * MS;
const CERTIFIED_WITHIN = 200 * MS;
const LONGEST_ELECTION = 3 * S;
const RECONNECTING = 3 * S;
const LONGEST_AUDIT = 8 * S;
/** Of distributed time, with the longest round trip to a node. */
const GATE_UNCERTAINTY = 50 * MS;

// The figures of trust.md. They are not imported, so that a wrong constant in the product is found.
const DAY = 86_400 * S;
const MAX_INTERVALS_APART = 3;
const PROPOSAL_REACH = 7 * DAY;
const LIST_LOOKBACK = 900 * S;
const MAX_LIST_DELAY = 2 * DAY;
const CERTIFYING_FOR = 3600 * S;
const CONFIRMED_LIMITS = 1.5;
/** Of agent-checks.md. */
const MAX_ADVANCE = 3 * 3600 * S;

const excuseOf = (theft: Theft | null): Exception | null =>
  theft && ({ none: 'unreportedTheft', lost: 'unrecordedFailure', recorded: null } as const)[theft.report];

export class Oracle {
  readonly #facts: Facts;
  readonly #description: Description;
  readonly #hosts: readonly Machine[];
  readonly #prohibitions: Prohibitions;
  /** The same with the times that the log may show for a few events in an outage of the clocks. */
  readonly #earlyProhibitions: Prohibitions;
  readonly #auditor: IdealAuditor;
  readonly #disturbances: readonly Period[];

  /** The world must have ended. */
  constructor(facts: Facts, description: Description, hosts: readonly Machine[]) {
    this.#facts = facts;
    this.#description = description;
    this.#hosts = hosts;
    this.#prohibitions = new Prohibitions(facts.events, description.method !== 'byToken');
    this.#earlyProhibitions = new Prohibitions(earliestEvents(facts), description.method !== 'byToken');
    this.#auditor = new IdealAuditor(facts, description, this.#prohibitions);
    this.#disturbances = [
      ...facts.disturbances.map((period) => widened(period, marginOf(description))),
      ...this.#suspectTimes(),
    ];
  }

  /** Null if the token deserves a Yes. */
  objectionToYes(token: Token): Objection | null {
    if (this.#isUnsampled(token)) return { fault: 'no audits lie closely around its time', exception: null };
    const objection =
      this.#objectionToMaker(token) ??
      this.#objectionToTime(token) ??
      this.#objectionToIssuing(token) ??
      this.#objectionToReference();
    return objection !== null && this.#claimsForbiddenTime(token)
      ? { fault: `${objection.fault}, and it claims a time at which issuing was forbidden`, exception: null }
      : objection;
  }

  /**
   * The same for a token whose list claims that it is confirmed. Its Yes says that `genTime` lay between request and answer, and no error of
   * a TSA's clock is excused. A failed audit that its device has not heard of counts only if the token claims no earlier time.
   */
  objectionToConfirmedYes(token: Token): Objection | null {
    const isTooFar =
      distance(token.written, this.#requestOf(token)) >
      CONFIRMED_LIMITS * this.#description.limit + GATE_UNCERTAINTY;
    const ofTime =
      isTooFar || this.#wasCheckedWhileSlewed(token)
        ? { fault: 'it passes for confirmed, and its time is wrong', exception: excuseOf(token.theft) }
        : null;
    return (
      this.#objectionToMaker(token) ??
      ofTime ??
      this.#objectionToIssuing(token, ['failed']) ??
      this.#objectionToReference()
    );
  }

  /** A paused host checks a token against a time that is as wrong as the token, and a confirmation allows that time half the limit. */
  #wasCheckedWhileSlewed({ fault, madeAt }: Token): boolean {
    const { timeDaemon, limit } = this.#description;
    if (timeDaemon === 'chrony' || fault?.pausedAt === undefined) return false;
    return Math.abs(fault.errorAt(madeAt)) > limit / 2 + GATE_UNCERTAINTY;
  }

  /** Whether an honest TSA was allowed to issue it, and wrote the right time. */
  isRight(token: Token): boolean {
    const { maker, written, madeAt, host } = token;
    return (
      maker === 'tsa' &&
      distance(written, instantly(madeAt)) <= this.#description.limit &&
      this.#prohibitions.atSomeTime(instantly(madeAt), host.device, token).length === 0
    );
  }

  /**
   * Whether nothing but a fault of a TSA's clock could cost a right token its Yes. Stops and registrations must be clear of all that the
   * token claims. A lease need only have lasted when the token was made, if the token's accuracy includes that instant.
   */
  isConcernedOnlyByClocks(token: Token): boolean {
    const { madeAt, claimed, host } = token;
    const { disturbances, lies } = this.#facts;
    const reach = widened(claimed, this.#description.limit + CERTIFIED_WITHIN);
    const near = this.#prohibitions.atSomeTime(reach, host.device, token);
    const isAccurate = contains(claimed, madeAt) && this.#hasPermissionWithin(token);
    return (
      ![...disturbances, ...lies].some((period) =>
        contains(widened(period, marginOf(this.#description)), madeAt),
      ) && near.every((one) => isAccurate && (one === 'failed' || one === 'noLease'))
    );
  }

  /** With a margin, because a fact is noted a little after the time on its record. */
  #hasPermissionWithin({ claimed, host, ...token }: Token): boolean {
    return [claimed.from, token.madeAt, claimed.to].some((at) => {
      const around = widened(instantly(at), TOLERANCE);
      return this.#prohibitions.atSomeTime(around, host.device, token).length === 0;
    });
  }

  #requestOf(token: Token): Period {
    return this.#facts.exchanges.find((exchange) => exchange.token === token) ?? instantly(token.madeAt);
  }

  /** What forbade the device to issue the token during the whole moment that it claims. */
  prohibitions(token: Token, device: string): readonly Prohibition[] {
    const { from, to } = token.claimed;
    return [-TOLERANCE, 0, TOLERANCE].flatMap((shift) =>
      [this.#prohibitions, this.#earlyProhibitions].flatMap((prohibitions) =>
        prohibitions.throughout({ from: from + shift, to: to + shift }, device, token),
      ),
    );
  }

  /** Whether this host shared no unit with the token's holder during its moment. They are then two TSAs, each with its own answer. */
  isSeparate(device: string, token: Token): boolean {
    const { claimed } = token;
    const holder = this.#holderOf(token);
    const isPartner = device !== holder && this.#hosts.some((other) => other.device === device);
    return (
      isPartner &&
      [-TOLERANCE, TOLERANCE].some((shift) =>
        [claimed.from, claimed.to].every((at) => this.#prohibitions.areApart(device, holder, at + shift)),
      )
    );
  }

  /** The device that answers for the token. A wrong clock may claim a time at which another device than its own had the key. */
  #holderOf({ host, unit, written }: Token): string {
    const holders = this.#prohibitions
      .holdersOf(unit, written.from)
      .filter((device) => this.#hosts.some((other) => other.device === device));
    return holders.includes(host.device) ? host.device : (holders[0] ?? host.device);
  }

  /** Whether an honest TSA made the token, far from any fault. */
  isUndisturbed({ maker, madeAt }: Token): boolean {
    return maker === 'tsa' && !this.#disturbances.some((period) => contains(period, madeAt));
  }

  /** Whether an honest TSA made it with a recording unit, and nothing kept its hash from reaching the log in time. */
  mustBeOnRecord(token: Token): boolean {
    const { maker, unit, host, madeAt } = token;
    if (maker !== 'tsa' || !unit.records) return false;
    const before = { from: madeAt - S, to: madeAt };
    if (this.#prohibitions.atSomeTime(before, host.device, token).includes('unregistered')) return false;
    // A clock that is ahead within its limit may date the last token of a lease after that lease, and the next lease may be days away.
    const dated = widened(token.written, TOLERANCE);
    const isAfterLease = this.#prohibitions.atSomeTime(dated, host.device, token).includes('noLease');
    if (isAfterLease && this.#description.hasLongOutage) return false;
    const made = { from: madeAt, to: madeAt + this.#description.signingTime };
    const recordedBy = this.#auditor.recordedBy('lists', host, made);
    if (recordedBy === null || this.#mayBeRefuted(token, recordedBy)) return false;
    if (this.#looksPausedAtRestart(token, made)) return false;
    return this.#timeInService({ from: madeAt, to: recordedBy }) < MAX_LIST_DELAY;
  }

  /** Whether its host followed a false time, or was paused around it. A pause before the comparison refutes a right token too. */
  #mayBeRefuted({ host, madeAt }: Token, comparedBy: number): boolean {
    const { clockFaults, lies } = this.#facts;
    return (
      lies.some((lie) => overlap(lie, { from: madeAt - S, to: madeAt })) ||
      clockFaults.some(
        (fault) =>
          fault.host === host &&
          (fault.pausedAt ?? Infinity) < comparedBy &&
          madeAt < fault.to + LONGEST_AUDIT,
      )
    );
  }

  /** A host clock that runs ahead looks like one that was corrected after a pause. A restart before any node could tell refutes the token. */
  #looksPausedAtRestart({ host }: Token, made: Period): boolean {
    const { clockFaults, obstacles } = this.#facts;
    const uncompared = { from: made.from, to: this.#auditor.recordedBy('audits', host, made) ?? made.to };
    return obstacles.some(
      (down) =>
        down.kind === 'hostDown' &&
        down.host === host &&
        contains(uncompared, down.from) &&
        clockFaults.some(
          (fault) =>
            fault.host === host &&
            fault.scope === 'host' &&
            overlap(fault, { from: made.from, to: down.from }) &&
            fault.errorAt(Math.min(down.from, fault.to)) > this.#description.limit,
        ),
    );
  }

  /** How much of the period lies within an hour after a certificate of any device. */
  #timeInService({ from, to }: Period): number {
    const times = this.#facts.events.flatMap(({ kind, at, lostAt }) =>
      kind === 'certified' && lostAt === undefined ? [at] : [],
    );
    return times
      .map((at, i) => Math.min(at + CERTIFYING_FOR, times[i + 1] ?? Infinity, to) - Math.max(at, from))
      .reduce((sum, length) => sum + Math.max(length, 0), 0);
  }

  /** Failed audits of clocks that nothing had disturbed. Each makes a No that blames the TSA for a fault of the product. */
  groundlessFailures(): readonly Fact[] {
    const { events, clockFaults, lies, obstacles } = this.#facts;
    const longestAudit = obstacles.some(({ kind }) => kind === 'slowLink') ? SLOW_AUDIT : LONGEST_AUDIT;
    return events.filter(
      (fact) =>
        fact.kind === 'failed' &&
        fact.isRecord !== true &&
        ![...clockFaults, ...lies].some((cause) =>
          overlap(cause, { from: fact.at - longestAudit, to: fact.at }),
        ),
    );
  }

  /** The times at which a sound host stayed closed. */
  groundlessDenials(): readonly Period[] {
    return this.#facts.denials.filter(({ host, from, to }) =>
      this.#auditor.couldServe(host, { from: (from + to) / 2, to }),
    );
  }

  #objectionToMaker({ maker, unit, theft, listed, host, written }: Token): Objection | null {
    if (maker === 'tsa') return null;
    if (!unit.records)
      return maker === 'thief' ? { fault: 'a thief made it', exception: excuseOf(theft) } : null;
    if (listed === undefined) return { fault: 'nobody recorded it', exception: null };
    const certificate = this.#facts.events.findLast(
      ({ kind, device, at }) => kind === 'certified' && device === host.device && at <= listed.at,
    );
    const latest = written.to + CERTIFIED_WITHIN;
    const isTooOld =
      latest < (certificate?.at ?? Infinity) - LIST_LOOKBACK ||
      this.#timeInService({ from: latest, to: listed.at }) > MAX_LIST_DELAY;
    return {
      fault: 'a thief made and recorded it',
      exception: isTooOld ? null : excuseOf(listed.theft),
    };
  }

  #objectionToTime(token: Token): Objection | null {
    const { written, madeAt, fault, theft } = token;
    const { limit } = this.#description;
    const error = distance(written, instantly(madeAt));
    if (error > limit) {
      const excuse = this.#excuseError(token, error);
      const exception = excuse !== null && this.#restsOnTheft(token) ? excuseOf(theft) : excuse;
      return { fault: 'its time is wrong', exception };
    }
    // With whole seconds, a wrong clock writes some right times by chance.
    if (Math.abs(fault?.errorAt(madeAt) ?? 0) <= limit + 2 * TOLERANCE) return null;
    const exception = this.#excuseError(token, error);
    return exception === null || exception === 'undecidedDoubt'
      ? { fault: 'its clock could be proved wrong', exception }
      : null;
  }

  #excuseError(token: Token, error: number): Exception | null {
    const { fault, madeAt, written } = token;
    const hasEscaped = this.#hasEscapedInterlock(token);
    // Nobody can tell the second 23:59:59 from the first.
    const isOfLeapSecond = this.#facts.isRepeatedSecond(written.from) && madeAt > written.from;
    if (isOfLeapSecond && error < S + this.#description.limit) return 'unprovedError';
    if (!hasEscaped && (fault === null || error > this.#auditor.toleranceFor(token))) return null;
    const proofs = this.#auditor.proofsAgainst(token);
    if (proofs.length === 0) return hasEscaped ? 'pastGate' : 'unprovedError';
    const recorded = Math.min(...proofs.map(({ recordedBy }) => recordedBy ?? Infinity));
    if (recorded === Infinity) return 'unrecordedFailure';
    return written.to < recorded - PROPOSAL_REACH && recorded > this.#facts.proposalsDecidedAt
      ? 'undecidedDoubt'
      : null;
  }

  /** A TSA without the gate is expected to be slow to stop, but not to outlast its lease. */
  #hasEscapedInterlock(token: Token): boolean {
    const { maker, madeAt, host } = token;
    return (
      maker === 'pastGate' &&
      (this.#description.method !== 'gateless' ||
        this.#prohibitions
          .throughout(instantly(madeAt + CERTIFIED_WITHIN), host.device, token)
          .includes('noLease'))
    );
  }

  #objectionToIssuing(token: Token, ofClaimedTime: readonly Prohibition[] = []): Objection | null {
    const { madeAt, maker, theft, host } = token;
    // A registration, or an audit of a TSA without an interlock, is no permission. It speaks of the time that a token names.
    const ofNamedTime =
      this.#description.method === 'byToken'
        ? ['unregistered', 'failed', 'awaitsAudit']
        : ['unregistered', ...ofClaimedTime];
    const find = (withLost: boolean): Prohibition | undefined =>
      this.#certainly(widened(instantly(madeAt), TOLERANCE), host.device, token, withLost).find(
        (one) => !ofNamedTime.includes(one) || this.#atNamedTime(token, host.device).includes(one),
      );
    const recorded = find(false);
    const ordered = recorded ?? find(true);
    if (ordered === undefined) return null;
    // A host that goes on signing with a key that has moved to another device is not told from a thief of that key. This excuses no
    // error of its clock, because `#objectionToTime` decides about those first.
    const hasLostKey =
      !token.unit.records && this.isSeparate(host.device, token) && this.#hasGivenUpKey(token);
    const excuse = maker === 'pastGate' ? 'pastGate' : hasLostKey ? 'unreportedTheft' : excuseOf(theft);
    return {
      fault: `issuing was forbidden (${ordered})`,
      exception: recorded === undefined ? 'unrecordedFailure' : excuse,
    };
  }

  /** What forbade issuing throughout, also if a permission that raced with an outage of the clocks counts from the frozen time. */
  #certainly(period: Period, device: string, token: Token, withLost = false): readonly Prohibition[] {
    const early = this.#earlyProhibitions.throughout(period, device, token, withLost);
    return this.#prohibitions
      .throughout(period, device, token, withLost)
      .filter((one) => early.includes(one));
  }

  #hasGivenUpKey({ host, unit, madeAt }: Token): boolean {
    return !this.#prohibitions.holdersOf(unit, madeAt).includes(host.device);
  }

  #objectionToReference(): Objection | null {
    const { reference } = this.#facts;
    if (reference === 'right') return null;
    return {
      fault: `the reference is ${reference}`,
      exception: reference === 'false' ? 'falseReference' : null,
    };
  }

  /** No exception gives a token a better answer than a right token of the same date would get. A failure may never have been recorded. */
  #claimsForbiddenTime(token: Token): boolean {
    return this.#hosts.every(({ device }) =>
      this.#atNamedTime(token, device).some((one) => one !== 'failed'),
    );
  }

  #atNamedTime(token: Token, device: string): readonly Prohibition[] {
    const named = widened(token.claimed, TOLERANCE);
    return this.#certainly(named, device, token).filter(
      (one) => one !== 'unregistered' || !this.#prohibitions.isUnitOfPartner(device, token, named.to),
    );
  }

  /** Whether it claims a time in a long gap between the tokens that auditors received. Without an interlock, nothing else vouches. */
  #isUnsampled(asked: Token): boolean {
    const { written } = asked;
    const holder = this.#holderOf(asked);
    const { method, interval } = this.#description;
    if (method !== 'byToken') return false;
    const samples = this.#facts.exchanges.filter(({ token }) => token.host.device === holder);
    const before = samples.findLast(({ from }) => from <= written.from)?.to ?? -Infinity;
    const after = samples.find(({ to }) => to >= written.from)?.from ?? Infinity;
    return after - before > MAX_INTERVALS_APART * interval + TOLERANCE;
  }

  /** Whether it claims a time for which an audit with a stolen key vouches. The report of that key leaves the honest audits alone. */
  #restsOnTheft(token: Token): boolean {
    const { theft, fault, written, host } = token;
    if (theft === null || fault === null || written.from >= fault.to) return false;
    // The audits of a stopped device vouch for nothing, so a Yes then rests on those of its partner.
    if (this.#atNamedTime(token, host.device).includes('stopped')) return false;
    const stolen = { from: fault.from + CERTIFIED_WITHIN, to: written.from };
    const last = this.#facts.events.findLast(
      (fact) => fact.kind === 'certified' && fact.device === host.device && contains(stolen, fact.at),
    );
    return last?.kind === 'certified' && last.node === (theft.node ?? last.node);
  }

  /** The error of an audit by token is counted from the time of its record, so a lost quorum looks like a clock that falls further behind. */
  #recordingDelayIn(fault: Period): number {
    if (this.#description.method !== 'byToken') return 0;
    const outages = this.#facts.obstacles.filter(
      (one) =>
        (one.kind === 'noQuorum' || one.kind === 'nodeDown') &&
        one.to - one.from < DAY &&
        overlap(one, fault),
    );
    return outages.reduce((sum, { from, to }) => sum + to - from + LONGEST_ELECTION, 0);
  }

  /** A paused clock that is corrected while no node answers seems to step ahead. Only an agent without the gate must report such a step. */
  #seemsAheadAfter({ host, pausedAt, to }: ClockFault): boolean {
    return (
      this.#description.method === 'gateless' &&
      pausedAt !== undefined &&
      this.#facts.hasObstacle('disconnected', host, { from: to - RECONNECTING, to })
    );
  }

  /** An agent without the gate reports a lasting fault as far in advance as the fault has lasted. */
  #reportedInAdvance({ from, to }: ClockFault): number {
    return this.#description.method === 'gateless' ? Math.min(to - from, MAX_ADVANCE) : 0;
  }

  /** The times at which a clock may have been wrong for all that audits can tell, and those that it then wrote. */
  #suspectTimes(): readonly Period[] {
    const { clockFaults, lies } = this.#facts;
    const wrong = clockFaults.map((fault) => {
      const { from, to } = this.#auditor.unconfirmedAround(fault, fault.host, fault.scope);
      const error = fault.isWithdrawn === true ? 0 : fault.errorAt(fault.to);
      return {
        // Nothing says that a clock was wrong before its host booted.
        from:
          (fault.isSinceBoot === true ? fault.from : from) +
          Math.min(error, 0) -
          2 * this.#recordingDelayIn(fault),
        to: to + Math.max(this.#seemsAheadAfter(fault) ? -error : error, 0) + this.#reportedInAdvance(fault),
      };
    });
    const accused = lies.flatMap((lie) =>
      this.#hosts.map((host) => this.#auditor.unconfirmedAround(lie, host, 'host')),
    );
    // Each window has taken one interval of the margin.
    const margin = marginOf(this.#description) - this.#description.interval;
    return [...wrong, ...accused].map((period) => widened(period, margin));
  }
}
