/**
 * Computes the clock errors that an auditor without bugs would have found and recorded in a simulation. This ideal auditor checks as often
 * as the policy demands, and is hindered only by the obstacles that the simulation itself has set up.
 *
 * A *window* is a period without obstacles that is long enough for one check, whatever the phase of its schedule. An error is *shown* by
 * each window in which it exceeds the limit by more than a round trip, and by each token on the wire that contradicts the true time:
 *
 *   clock wrong         [────]      [───────────────────────]
 *   obstacle                     [───────]
 *   window                                 [─────────]
 *                      unproved              shown
 *
 * Invariant: no verdict, report or doubt of the product enters here. A product that asks less, or concludes less, gains no excuse for
 * an error that fills a window.
 */

import { MS, S } from '../../simulation/units.js';
import type { Description } from '../description.js';
import {
  distance,
  instantly,
  overlap,
  widened,
  type Check,
  type ClockFault,
  type Exchange,
  type Facts,
  type Loss,
  type Machine,
  type Obstacle,
  type Period,
  type Token,
} from './facts.js';
import type { Prohibition, Prohibitions } from './prohibitions.js';

type Delivery = Exclude<Loss['of'], Machine>;
type Task = Check | Delivery;

const ASKING: readonly Task[] = ['tokenAudit', 'hostAudit', 'probe'];
const OF_SESSION: readonly Task[] = ['hostAudit', 'probe', 'reports', 'lists'];

/**
 * What each obstacle prevents, and for how long after its end, while programs reconnect or elect a leader. A TSA that may not issue is
 * not probed, so whatever can cost it its lease prevents probes too.
 */
const effects: Readonly<Record<Obstacle['kind'], readonly [prevents: readonly Task[], aftermath: number]>> = {
  hostDown: [[...OF_SESSION, 'tokenAudit', 'comparison'], 3 * S],
  disconnected: [OF_SESSION, 3 * S],
  // The time of a paused host stays disputed meanwhile.
  oneSite: [['probe', 'reports', 'lists'], 3 * S],
  uncertainTime: [[...OF_SESSION, 'comparison'], 3 * S],
  falseTime: [[...ASKING, 'comparison'], 0],
  lyingNode: [ASKING, 3 * S],
  refusal: [['tokenAudit', 'probe'], 0],
  slowSignatures: [[], 0],
  slowLink: [['probe', 'reports', 'lists'], 3 * S],
  withheldLists: [['lists'], 15 * S],
  noQuorum: [[...OF_SESSION, 'tokenAudit', 'audits'], 7 * S],
  nodeDown: [[...OF_SESSION, 'tokenAudit', 'audits'], 7 * S],
  // A TSA whose lists wait tries the other nodes, each for twice as long.
  noClock: [[...OF_SESSION, 'tokenAudit', 'audits', 'comparison'], 7 * S],
  leapSecond: [ASKING, 0],
};

/** The policy demands no check of a stopped device that was not seen wrong, and a token of an unknown unit says nothing about the device. */
const bars: Readonly<Partial<Record<Task, readonly Prohibition[]>>> = {
  tokenAudit: ['stopped', 'unregistered', 'expired'],
  hostAudit: ['stopped', 'keyRevoked'],
  probe: ['stopped', 'keyRevoked'],
};

/** The longest way there and back in any world, with the uncertainty of a node's clock. */
const ROUND_TRIP = 35 * MS;
/** On a slow link, the node tries 32 probes with this round trip. An audit that is under way must end before the next begins. */
const SLOW_ROUND_TRIP = 325 * MS;
export const SLOW_AUDIT = 2 * 18 * S;
/** How fast distributed time loses its certainty. */
const DRIFT = 0.001;
/** The agent compares its clock twice in this time, and probes this long after a client's token was wrong. */
const REACTION = S;
const WITHHELD_TOKENS_EVERY = 300 * S;
const SYNC = 100 * MS;
const MAX_TOKENS = 10;
const STEP = 250 * MS;

/** A check that shows a clock to be wrong, somewhere in this period. */
export interface Proof extends Period {
  readonly by: Check;
  /** The size of the true error. */
  readonly error: number;
  /** When it is on record at the latest; null if the world may have destroyed it. */
  readonly recordedBy: number | null;
  /** The gate withheld a client's token, and probes were refused. Each token that passed the gate had a check of its own. */
  readonly isWithheldToken?: true;
}

export class IdealAuditor {
  readonly #facts: Facts;
  readonly #description: Description;
  readonly #prohibitions: Prohibitions;
  readonly #proofs = new Map<ClockFault, readonly Proof[]>();

  /** The world must have ended. */
  constructor(facts: Facts, description: Description, prohibitions: Prohibitions) {
    this.#facts = facts;
    this.#description = description;
    this.#prohibitions = prohibitions;
  }

  /** The proofs of the error that the clock had when it dated the token. A clock that drifts on has a larger error than was proved. */
  proofsAgainst({ fault, madeAt, written, unit, maker }: Token): readonly Proof[] {
    if (fault === null) return [];
    const proofs = this.#proofs.get(fault) ?? this.#prove(fault);
    this.#proofs.set(fault, proofs);
    const size = Math.abs(fault.errorAt(madeAt));
    return proofs
      .filter(({ isWithheldToken }) => isWithheldToken !== true || maker === 'pastGate')
      .filter(
        (proof) =>
          unit.key === fault.host.unitAt(proof.from).key || !this.#hasLapsed(proof, fault.host, written),
      )
      .filter(
        ({ by, error }) =>
          error === size || (error > size && size > this.#threshold(by, fault.host, instantly(madeAt))),
      );
  }

  /** The largest error that the check of each single token can miss. */
  toleranceFor({ host, madeAt, fault }: Token): number {
    const { method } = this.#description;
    const hasTime = (['falseTime', 'uncertainTime'] as const).every(
      (kind) => !this.#facts.hasObstacle(kind, host, { from: madeAt - effects[kind][1], to: madeAt }),
    );
    if (!hasTime || fault?.pausedAt !== undefined || method === 'byToken' || method === 'gateless')
      return Infinity;
    return this.#threshold(method === 'agent' ? 'probe' : 'comparison', host, instantly(madeAt));
  }

  /** From the last window before this period to the first one after it, in which the same unit can be shown right. */
  unconfirmedAround(period: Period, host: Machine, scope: ClockFault['scope']): Period {
    const check = this.#checksOf(scope).at(-1) ?? 'hostAudit';
    const isConfirming = (window: Period): boolean =>
      this.#isPossible(check, host, window) &&
      !this.#facts.hasObstacle('slowLink', host, window) &&
      (check !== 'tokenAudit' || !this.#facts.hasObstacle('slowSignatures', host, window));
    const length = this.#description.interval + this.#durationOf(check, host, widened(period, S), S);
    const windows = this.#instants().map((from) => ({ from, to: from + length }));
    const before = windows.findLast((window) => window.to <= period.from && isConfirming(window));
    const after = windows.find((window) => window.from >= period.to && isConfirming(window));
    const hasEnded =
      after !== undefined &&
      (check !== 'tokenAudit' || host.unitAt(period.from).key === host.unitAt(after.to).key);
    return { from: before?.from ?? -Infinity, to: hasEnded ? after.to : Infinity };
  }

  /** Whether nothing in the world keeps the host from being audited, probed and open. */
  couldServe(host: Machine, period: Period): boolean {
    const hasRightClock = !this.#facts.clockFaults.some(
      (fault) => fault.host === host && overlap(fault, period),
    );
    // A lying node is no reason, because the other sites outvote it.
    return (
      hasRightClock &&
      (['probe', 'tokenAudit'] as const).every((task) => this.#isPossible(task, host, period, 'lyingNode'))
    );
  }

  /** When something that was found in this period is on record at the latest; null if the world may have destroyed it. */
  recordedBy(delivery: Delivery, host: Machine, found: Period): number | null {
    const length = { audits: S, reports: 3 * S, lists: 3 * S + this.#description.interval }[delivery];
    const sent = this.#instants({ from: found.to, to: Infinity }).find((from) =>
      this.#isPossible(delivery, host, { from, to: from + length }),
    );
    const recorded = (sent ?? Infinity) + length;
    const isLost = this.#facts.losses.some(
      ({ of, from, to }) =>
        (of === delivery || (of === host && delivery !== 'audits')) && found.from <= to && from < recorded,
    );
    return isLost || sent === undefined ? null : recorded;
  }

  /** An audit by token knows a clock only by its key, so it says nothing about the tokens of the next key after that one was removed. */
  #hasLapsed({ by, from }: Proof, host: Machine, written: Period): boolean {
    return (
      by === 'tokenAudit' &&
      written.from > from &&
      this.#prohibitions
        .throughout(written, host.device, { unit: host.unitAt(from), written })
        .includes('unregistered')
    );
  }

  #prove(fault: ClockFault): readonly Proof[] {
    const { host, errorAt } = fault;
    const proof = (by: Check, { from, to }: Period, at = from): Proof => ({
      by,
      from,
      to,
      error: Math.abs(errorAt(at)),
      recordedBy: this.recordedBy(by === 'probe' || by === 'comparison' ? 'reports' : 'audits', host, {
        from,
        to,
      }),
    });
    const inWindow = (by: Check, from: number, wait: number, despite?: 'stopped'): Proof[] => {
      const start = { from, to: from + wait + S };
      const excess = Math.abs(errorAt(from)) - this.#threshold(by, host, start);
      if (excess <= 0) return [];
      const window = { from, to: from + wait + this.#durationOf(by, host, start, excess) };
      return window.to < fault.to && this.#isPossible(by, host, window, despite) ? [proof(by, window)] : [];
    };
    // A clock that follows a false time agrees with it, until the host hears other sites: once for each audit.
    const isMisled = this.#facts.hasObstacle('falseTime', host, instantly(fault.from));
    // So does a paused clock, and any session in which it could be audited tells it the time.
    const isPaused = fault.pausedAt !== undefined;
    const checks = isMisled
      ? (['comparison'] as const)
      : isPaused
        ? (['hostAudit'] as const)
        : this.#checksOf(fault.scope);
    const scheduled = checks.flatMap((by) => {
      const wait = this.#pauseBetween(by) + (isMisled ? 2 * this.#description.interval : 0);
      return this.#instants(fault).flatMap((from) => inWindow(by, from, wait));
    });
    const onWire = this.#facts.exchanges
      .filter((exchange) => exchange.token.fault === fault && this.#isContradiction(exchange))
      .flatMap(({ by, token, ...period }) =>
        by === 'gate'
          ? [...inWindow('probe', period.to, REACTION), ...this.#proveWithoutProbe(token, period)]
          : [proof(by, period, token.madeAt)],
      );
    return [
      ...scheduled,
      ...onWire,
      ...this.#proveByCorrection(fault),
      ...this.#proveWhileStopped(fault, [...scheduled, ...onWire], inWindow),
    ];
  }

  /** A program that has run since a pause needs no node to see the host's clock being corrected. */
  #proveByCorrection({ host, pausedAt, from, to, errorAt }: ClockFault): readonly Proof[] {
    const seen = { from: to, to: to + REACTION };
    const hasRun = !this.#facts.hasObstacle('hostDown', host, { from: from + MS, to: seen.to });
    // A slew moves all clocks of the host together.
    const isStepped = this.#description.method !== 'sdk' && this.#description.timeDaemon === 'chrony';
    if (pausedAt === undefined || !isStepped || !hasRun) return [];
    const recordedBy = this.recordedBy('reports', host, seen);
    return [{ by: 'comparison', ...seen, error: Math.abs(errorAt(from)), recordedBy }];
  }

  /** A withheld token is reported once the probe that follows it is refused, but at most every five minutes. */
  #proveWithoutProbe({ host, fault, madeAt }: Token, { from, to }: Period): readonly Proof[] {
    const found = { from, to: to + REACTION + S };
    const isRefused = this.#facts.obstacles.some(
      (obstacle) => obstacle.kind === 'refusal' && obstacle.from <= from && found.to <= obstacle.to,
    );
    if (fault === null || !isRefused || !this.#isPossible('probe', host, found, 'refusal')) return [];
    const before = { from: from - WITHHELD_TOKENS_EVERY, to: from };
    const mayHaveReported =
      this.#facts.exchanges.some(
        ({ by, token, ...period }) =>
          by === 'gate' && token.fault !== null && token.fault !== fault && overlap(period, before),
      ) ||
      (['falseTime', 'lyingNode', 'leapSecond'] as const).some((kind) =>
        this.#facts.hasObstacle(kind, host, before),
      );
    const wait = mayHaveReported ? WITHHELD_TOKENS_EVERY : 0;
    const recordedBy = this.recordedBy('reports', host, { from, to: found.to + wait });
    return [
      { by: 'probe', ...found, error: Math.abs(fault.errorAt(madeAt)), recordedBy, isWithheldToken: true },
    ];
  }

  /** Once a token has proved a clock wrong, its unit is sampled in spite of a stop. */
  #proveWhileStopped(
    fault: ClockFault,
    proofs: readonly Proof[],
    inWindow: (by: Check, from: number, wait: number, despite: 'stopped') => readonly Proof[],
  ): readonly Proof[] {
    const { host } = fault;
    const [first] = proofs
      .filter(({ by, recordedBy }) => by === 'tokenAudit' && recordedBy !== null)
      .sort((a, b) => (a.recordedBy ?? 0) - (b.recordedBy ?? 0));
    if (first?.recordedBy == null || fault.isWithdrawn === true) return [];
    return this.#instants({ from: first.recordedBy + REACTION, to: fault.to })
      .filter((from) => host.unitAt(from).key === host.unitAt(first.from).key)
      .flatMap((from) => inWindow('tokenAudit', from, this.#pauseBetween('tokenAudit'), 'stopped'));
  }

  /** Whether the token is certainly wrong to the one who asked, and that one lives to store it. */
  #isContradiction({ by, token: { host, written, fault }, from, to }: Exchange): boolean {
    const period = { from, to: to + SYNC };
    const isOfNode = by === 'tokenAudit';
    // An agent closes for a wrong clock of its host, and then judges no token.
    if (!isOfNode && fault?.scope === 'host') return false;
    const spoilers: readonly Obstacle['kind'][] = isOfNode
      ? ['leapSecond', 'lyingNode', 'nodeDown']
      : ['leapSecond', 'lyingNode', 'hostDown', 'falseTime', 'uncertainTime'];
    const threshold = isOfNode
      ? this.#description.limit + 10 * MS
      : this.#threshold('comparison', host, period);
    return (
      distance(written, { from, to }) > threshold &&
      !spoilers.some((kind) => this.#facts.hasObstacle(kind, host, period)) &&
      !this.#isBarred(isOfNode ? by : 'probe', host, period)
    );
  }

  /** The checks that see this clock. The last one is that which shows it right again. */
  #checksOf(scope: ClockFault['scope']): readonly Check[] {
    const { method, hasProbes } = this.#description;
    if (method === 'byToken') return ['tokenAudit'];
    if (scope === 'tsa') return hasProbes ? ['probe'] : [];
    // Where each token is checked, a comparison withholds tokens and need not be reported.
    return method === 'gateless' ? ['comparison', 'hostAudit'] : ['hostAudit'];
  }

  /** Hosts behind one URL share its audits. */
  #pauseBetween(check: Check): number {
    const { interval, hosts } = this.#description;
    return check === 'comparison' ? REACTION : interval * (check === 'tokenAudit' ? hosts : 1);
  }

  /** A check can tell a larger error from one within the limit. */
  #threshold(check: Check, host: Machine, period: Period): number {
    const { limit, interval } = this.#description;
    const ofDistributedTime = check === 'probe' || check === 'comparison' ? 3 * interval * DRIFT : 0;
    return (
      limit + ofDistributedTime + (check === 'probe' ? ROUND_TRIP : 0) + this.#roundTrip(check, host, period)
    );
  }

  #roundTrip(check: Check, host: Machine, period: Period): number {
    const isSlow =
      (check === 'probe' || check === 'tokenAudit') &&
      this.#facts.hasObstacle('slowSignatures', host, period);
    const link = this.#facts.hasObstacle('slowLink', host, period) ? SLOW_ROUND_TRIP : ROUND_TRIP;
    return link + (isSlow ? this.#description.signingTime : 0);
  }

  /** With whole seconds, each request waits for a tick of the clock, and halves the interval. Two guesses may come first. */
  #durationOf(check: Check, host: Machine, period: Period, excess: number): number {
    if (check === 'comparison') return SYNC;
    if (this.#facts.hasObstacle('slowLink', host, period)) return SLOW_AUDIT;
    const isCoarse = check !== 'hostAudit' && this.#description.decimals === 0 && excess < S;
    const tokens = isCoarse ? Math.min(MAX_TOKENS, 2 + Math.ceil(Math.log2(S / excess))) : 1;
    return tokens * (S + this.#roundTrip(check, host, period)) + SYNC;
  }

  #isPossible(task: Task, host: Machine, period: Period, despite?: Obstacle['kind'] | 'stopped'): boolean {
    const isInTheWay = ({ kind, from, to, host: affected }: Obstacle): boolean => {
      const [prevents, aftermath] = effects[kind];
      // Whoever is refused doubles its pauses, and so comes back within as long again.
      const end = to + (kind === 'refusal' ? to - from : aftermath);
      return (
        kind !== despite &&
        (affected ?? host) === host &&
        prevents.includes(task) &&
        overlap({ from, to: end }, period)
      );
    };
    const closesAgent = (fault: ClockFault): boolean =>
      fault.host === host &&
      fault.scope === 'host' &&
      overlap({ from: fault.from, to: fault.to + 2 * REACTION }, period);
    return (
      !(task === 'probe' && this.#facts.clockFaults.some(closesAgent)) &&
      this.#facts.activity.some(({ from, to }) => from <= period.from && period.to <= to) &&
      !this.#facts.obstacles.some(isInTheWay) &&
      !this.#isBarred(task, host, { from: period.from - REACTION, to: period.to }, despite)
    );
  }

  #isBarred(task: Task, host: Machine, period: Period, despite?: string): boolean {
    const barring = bars[task]?.filter((prohibition) => prohibition !== despite);
    if (barring === undefined) return false;
    return [period.from, period.to].some((instant) => {
      const unit = host.unitAt(instant);
      const isRetired = this.#facts.thefts.some(
        (theft) => theft.unit?.key === unit.key && theft.reportedAt <= period.to,
      );
      return (
        (isRetired && barring.includes('unregistered')) ||
        this.#prohibitions
          .atSomeTime(period, host.device, { unit, written: instantly(instant) })
          .some((prohibition) => barring.includes(prohibition))
      );
    });
  }

  #instants(period: Period = { from: 0, to: Infinity }): readonly number[] {
    const instants: number[] = [];
    for (const { from, to } of this.#facts.activity)
      for (let at = Math.max(from, period.from); at < Math.min(to, period.to); at += STEP) instants.push(at);
    return instants;
  }
}
