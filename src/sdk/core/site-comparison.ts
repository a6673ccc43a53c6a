/**
 * Compares the time of the session's node with that of other sites, because the node that sets a TSA's clock also audits it.
 *
 * The *claim* is the time according to the session's node. A *round* asks one other site, and all sites if the first is slow or disagrees:
 *
 *   one site agrees with the claim                   the claim is accepted
 *   two sites disagree with it, and agree together   the node is outvoted and left; their time is accepted
 *   a site disagrees, and no third one decides       the interlock is closed
 *   no site answers                                  the claim is accepted, unless it contradicts the time that was accepted before
 *
 * Invariant: time is served and audits are requested only while the claim overlaps the accepted time. So a sudden jump of the node's time
 * never reaches the TSA, and a node can shift the time between two rounds only as fast as the monotonic clock may err. A site that disagrees
 * does not close the interlock until the round has ended, because that site may itself be wrong.
 */

import { MINUTE, NS_PER_MS, NS_PER_S, NS_PER_US, clamp, taiNs } from '#base/time/types.js';
import type { DurNs, MonoNs, TaiInterval } from '#base/time/types.js';
import type { AuditSchedule } from './audit-schedule.js';
import type { DisciplinedClock } from './disciplined-clock.js';
import type { Effects } from './effects.js';
import type { Endpoints } from './link/endpoints.js';
import type { ClientEvent } from './events.js';
import type { Interlock } from './interlock.js';
import { boundOf, gapBetween, hull, type DatedInterval } from './time-bound.js';

/** After this time without an answer, the remaining sites are asked too. */
const HEDGE_AFTER = 250n * NS_PER_MS;
/**
 * The first round waits half as long as the client took to get its first time, but no longer than this. After a slow start the second site
 * is probably as busy as the first, and a third connection would only add to the load of both.
 */
const LONGEST_FIRST_HEDGE = NS_PER_S;
const SHORTEST_PAUSE = NS_PER_S;
/** At the default rate error, a node can move the time by 36 ms between two rounds. */
const LONGEST_PAUSE = MINUTE;
/** A site that has answered in place of the nearest one is asked first for so long, or each round would wait for a lost site. */
const STAND_IN_FOR = MINUTE;
/** A wider answer would agree with a false time too. */
const MAX_AGREEING_WIDTH = 500n * NS_PER_MS;

/** What the last comparison of distributed time with a second site found. `unreachable`: the time rests on one site alone. */
export type SecondSite = 'pending' | 'agrees' | 'unreachable' | 'disagrees';

/** Two sites agree on the time. */
export interface Majority {
  /** Contains the true time now if either of them is right. */
  readonly time: TaiInterval;
  /** Both were asked at this instant or later. */
  readonly askedAt: MonoNs;
  readonly outvoted: { readonly node: string; readonly detail: string } | null;
}

interface Round {
  readonly id: number;
  /** The node whose claim is compared. */
  readonly node: string;
  /** When that node was asked. */
  readonly askedAt: MonoNs;
  readonly beganAt: MonoNs;
  readonly hedgeAfter: bigint;
  readonly firstAsked: string | undefined;
  readonly unasked: string[];
  readonly awaited: Set<string>;
  readonly dissent: Map<string, DatedInterval>;
}

export interface ComparisonComponents {
  readonly sites: () => ReadonlyMap<string, string>;
  readonly clock: DisciplinedClock;
  readonly interlock: Interlock;
  readonly schedule: AuditSchedule;
  readonly endpoints: Endpoints;
  readonly effects: Effects;
}

export class SiteComparison {
  readonly #components: ComparisonComponents;
  readonly #startedAt: MonoNs;
  /** Null before the first round has ended. */
  #accepted: DatedInterval | null = null;
  #status: SecondSite = 'pending';
  #round: Round | null = null;
  #rounds = 0;
  #standIn: { readonly node: string; readonly until: bigint } | null = null;
  /** Null: the next round is due at once. */
  #lastRoundAt: MonoNs | null = null;

  constructor(components: ComparisonComponents, now: MonoNs) {
    this.#startedAt = now;
    this.#components = components;
    this.forget();
  }

  get status(): SecondSite {
    return this.#status;
  }

  /** The monotonic clock has jumped, so the accepted time cannot be carried forward. */
  forget(): void {
    this.#accepted = null;
    this.#restart();
    if (this.hasSeveralSites())
      this.#components.clock.withhold('the time has not been compared with a second site yet');
  }

  /**
   * The client waits in the admission queue of this node, so the other nodes are probably crowded too. The second site's handshake begins
   * now: during the first round it would take so long that every client of the crowd connected to a third site as well.
   */
  queuedAt(node: string): void {
    const [second] = this.#otherSites(node);
    if (second !== undefined) this.#components.effects.add({ kind: 'connect', node: second });
  }

  /**
   * The session's node has told the time. Rounds begin only here, so that a node is judged by what it has just said.
   * @param askedAt when the query was sent
   * @param every the planned time between two audits
   */
  claimed(node: string, askedAt: MonoNs, every: DurNs, now: MonoNs): void {
    const { clock } = this.#components;
    if (!this.hasSeveralSites()) {
      this.#accept(null, 'unreachable');
      return;
    }
    if (!clock.isWithheld && this.#contradictsAccepted(now)) {
      this.#dispute(`the time of ${node} contradicts what was distributed before`, now);
      this.#restart();
    }
    if (this.#round?.node === node) return;
    const pause = clock.isWithheld ? SHORTEST_PAUSE : clamp<bigint>(every, SHORTEST_PAUSE, LONGEST_PAUSE);
    if (this.#lastRoundAt !== null && now - this.#lastRoundAt < pause) return;
    this.#rounds += 1;
    const unasked = this.#sitesToAsk(node, now);
    this.#round = {
      id: this.#rounds,
      node,
      askedAt,
      beganAt: now,
      hedgeAfter:
        this.#rounds === 1
          ? clamp((now - this.#startedAt) / 2n, HEDGE_AFTER, LONGEST_FIRST_HEDGE)
          : HEDGE_AFTER,
      firstAsked: unasked[0],
      unasked,
      awaited: new Set(),
      dissent: new Map(),
    };
    this.#ask(this.#round, 1, now);
  }

  /** Makes the next round due at once. One under way goes on, or a node could keep every round from ending. */
  scheduleNow(): void {
    this.#lastRoundAt = null;
  }

  /** Whether a round has waited long enough for its first site, and can ask others. */
  isHedgeDue(now: MonoNs): boolean {
    const round = this.#round;
    return round !== null && round.unasked.length > 0 && now - round.beganAt >= round.hedgeAfter;
  }

  tick(now: MonoNs): void {
    if (this.#round !== null && this.isHedgeDue(now)) this.#ask(this.#round, Infinity, now);
  }

  /** @returns the majority, if this answer completes one */
  answered(
    { round: id, node, exchange }: Extract<ClientEvent, { kind: 'timeAnswered' }>,
    now: MonoNs,
  ): Majority | null {
    const round = this.#round;
    if (round?.id !== id || !round.awaited.delete(node)) return null;
    const answer = exchange && boundOf(exchange, this.#components.clock.ratePpb);
    const majority = answer && this.#count(round, node, answer, now);
    if (majority === null) this.#ask(round, Infinity, now);
    return majority;
  }

  #count(round: Round, node: string, answer: DatedInterval, now: MonoNs): Majority | null {
    const { clock, sites } = this.#components;
    const claim = clock.claim(now);
    const time = clock.carry(answer, now);
    if (claim === null) return null;
    if (gapBetween(claim, time) === 0n) {
      if (time.latest - time.earliest > MAX_AGREEING_WIDTH) return null;
      this.#confirm(round, node, time, now);
      return { time: hull(claim, time), askedAt: round.askedAt, outvoted: null };
    }
    for (const [other, earlier] of round.dissent) {
      const theirs = clock.carry(earlier, now);
      if (sites().get(other) === sites().get(node) || gapBetween(theirs, time) !== 0n) continue;
      const agreed = hull(theirs, time);
      const detail = `the time of ${round.node} is ${formatGap(gapBetween(claim, agreed))} that of ${other} and ${node}`;
      this.#outvote(round, detail, agreed, now);
      return { time: agreed, askedAt: round.askedAt, outvoted: { node: round.node, detail } };
    }
    round.dissent.set(node, answer);
    return null;
  }

  #confirm(round: Round, second: string, time: TaiInterval, now: MonoNs): void {
    const { clock, endpoints, effects } = this.#components;
    for (const node of [round.node, second]) endpoints.setOutvoted(node, false);
    for (const node of round.dissent.keys()) {
      endpoints.setOutvoted(node, true);
      effects.error(
        'NODE_OUTVOTED',
        `the time of ${node} differs from that of ${round.node}, which ${second} confirms`,
        true,
      );
    }
    if (second !== round.firstAsked) this.#standIn = { node: second, until: now + STAND_IN_FOR };
    this.#end(round);
    this.#accept(widened(time, clock.margin, now), 'agrees');
  }

  #outvote({ node }: Round, detail: string, time: TaiInterval, now: MonoNs): void {
    const { clock, endpoints } = this.#components;
    endpoints.setOutvoted(node, true);
    clock.forget();
    this.#accepted = widened(time, clock.margin, now);
    this.#status = 'disagrees';
    this.#dispute(detail, now);
    this.#restart();
  }

  /** Asks so many more nodes, and ends the round if no answer is left to wait for. */
  #ask(round: Round, count: number, now: MonoNs): void {
    for (const node of round.unasked.splice(0, count)) {
      round.awaited.add(node);
      this.#components.effects.add({ kind: 'askTime', round: round.id, node });
    }
    if (round.awaited.size === 0) this.#endWithoutMajority(round, now);
  }

  #endWithoutMajority(round: Round, now: MonoNs): void {
    const { clock, effects, endpoints } = this.#components;
    this.#end(round);
    if (round.dissent.size > 0) {
      const detail = `the time of ${round.node} differs from that of ${[...round.dissent.keys()].sort().join(' and ')}, and no two sites agree`;
      if (this.#status !== 'disagrees') effects.error('SITES_DISAGREE', detail, true);
      this.#status = 'disagrees';
      this.#dispute(detail, now);
      return;
    }
    // A program that was given a single node has no error to handle.
    if (this.#status !== 'unreachable' && endpoints.ranked().length > 1)
      effects.error(
        'NO_SECOND_SITE',
        `no other site tells the time, so it rests on ${round.node} alone`,
        true,
      );
    this.#status = 'unreachable';
    if (this.#contradictsAccepted(now)) {
      this.#dispute(
        `the time of ${round.node} contradicts what was distributed before, and no second site confirms it`,
        now,
      );
      return;
    }
    this.#accept(null, 'unreachable');
    const proven = clock.proven(now);
    this.#accepted = proven && { ...proven, at: now };
  }

  #accept(time: DatedInterval | null, status: SecondSite): void {
    this.#accepted = time;
    this.#status = status;
    this.#components.clock.withhold(null);
    this.#components.interlock.setDispute(null);
  }

  #dispute(reason: string, now: MonoNs): void {
    // An audit that was requested before cannot open the interlock, and a false time would only make it fail.
    this.#components.schedule.abandon(now);
    this.#components.clock.withhold(reason);
    this.#components.interlock.setDispute(reason);
  }

  #end({ beganAt }: Round): void {
    this.#round = null;
    this.#lastRoundAt = beganAt;
  }

  #restart(): void {
    this.#round = null;
    this.#lastRoundAt = null;
  }

  #contradictsAccepted(now: MonoNs): boolean {
    const { clock } = this.#components;
    const claim = clock.claim(now);
    return (
      claim !== null && this.#accepted !== null && gapBetween(claim, clock.carry(this.#accepted, now)) !== 0n
    );
  }

  #sitesToAsk(node: string, now: MonoNs): string[] {
    const others = this.#otherSites(node);
    const standIn = this.#standIn;
    if (standIn === null || now >= standIn.until || !others.includes(standIn.node)) return others;
    return [standIn.node, ...others.filter((other) => other !== standIn.node)];
  }

  /** The nodes of other sites than that of this node, the best first. */
  #otherSites(node: string): string[] {
    const siteOf = this.#components.sites();
    return this.#components.endpoints
      .ranked()
      .filter((other) => siteOf.has(other) && siteOf.get(other) !== siteOf.get(node));
  }

  /** In a cluster that audits at one site, nobody could ever confirm a corrected time. */
  hasSeveralSites(): boolean {
    return new Set(this.#components.sites().values()).size > 1;
  }
}

/** Without the margin, a second site could close the interlock by an answer that barely touches the claim. */
const widened = ({ earliest, latest }: TaiInterval, margin: bigint, at: MonoNs): DatedInterval => ({
  at,
  earliest: taiNs(earliest - margin),
  latest: taiNs(latest + margin),
});

const formatGap = (gap: bigint): string =>
  `${Math.abs(Number(gap / NS_PER_US)) / 1000} ms ${gap < 0n ? 'behind' : 'ahead of'}`;
