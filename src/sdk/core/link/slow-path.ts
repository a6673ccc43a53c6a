/**
 * Decides what the client does after an audit that was inconclusive because its round trips were too long. Another audit over the same
 * network path would be inconclusive too, and three such audits in a row send the subscriber a notice. Time queries leave no record, so the
 * client watches the path with time queries instead:
 *
 *   a time query is faster than `maxDelay`                   the next audit is brought forward
 *   another node is that fast, and a later query is not      the client moves to that node
 *   no node is that fast                                     audits go on at the planned interval
 */

import { type DurNs, type MonoNs, NS_PER_S, durNs, monoNs } from '#base/time/types.js';
import type { AuditSchedule } from '../audit-schedule.js';
import type { Effects } from '../effects.js';
import type { Endpoints } from './endpoints.js';
import type { Survey } from '../events.js';
import type { LiveSession, NodeLink } from './node-link.js';
import type { StopOrderHandler } from '../stop-orders.js';
import type { QueryAnswer } from '../time-queries.js';

/** A path that recovers ten seconds before the lease ends must be noticed, and audited, within those ten seconds. */
const QUERY_SPACING: DurNs = durNs(2n * NS_PER_S);
/** Surveys are rarer than queries, because all TSAs of an overloaded node would send them at once. */
const SURVEY_SPACING: DurNs = durNs(10n * NS_PER_S);

export interface SlowPathComponents {
  readonly schedule: AuditSchedule;
  readonly stops: StopOrderHandler;
  readonly endpoints: Endpoints;
  readonly link: NodeLink;
  readonly effects: Effects;
}

export class SlowPath {
  readonly #components: SlowPathComponents;
  /** The first other node that has answered fast enough since the last slow audit, and when. */
  #faster: { readonly node: string; readonly at: MonoNs } | null = null;
  #nextSurvey: MonoNs | null = null;
  /** Slow audits since the last verdict. */
  #slowAudits = 0;
  /** A move needs this many slow audits. Each move doubles the number, because a node may answer surveys fast and probes slowly. */
  #auditsBeforeMove = 1;

  constructor(components: SlowPathComponents) {
    this.#components = components;
  }

  auditWasTooSlow({ queries }: LiveSession, now: MonoNs): void {
    this.#slowAudits += 1;
    this.#faster = null;
    queries.askBy(now);
  }

  /** An audit has passed or failed. */
  auditWasDecided(): void {
    this.#slowAudits = 0;
    this.#auditsBeforeMove = 1;
  }

  surveyed(node: string, { roundTrip, fit }: Survey, now: MonoNs): void {
    const { session } = this.#components.link;
    if (session !== null && node !== session.node && fit && roundTrip <= session.policy.maxDelay)
      this.#faster ??= { node, at: now };
  }

  /** The session's node has answered a time query. The client may leave the session. */
  timeAnswered({ node, policy, queries }: LiveSession, { roundTrip, sent }: QueryAnswer, now: MonoNs): void {
    const { schedule, stops } = this.#components;
    if (!schedule.awaitsFastPath) return;
    if (roundTrip <= policy.maxDelay) {
      schedule.onFastPath(policy, now);
      return;
    }
    queries.askBy(monoNs(sent + QUERY_SPACING));
    if (this.#slowAudits >= this.#auditsBeforeMove && !stops.isKnownHereAlone)
      this.#seekFasterNode(node, sent, now);
  }

  /** @param slowAt when the last slow query was sent */
  #seekFasterNode(current: string, slowAt: MonoNs, now: MonoNs): void {
    const { endpoints, link, effects } = this.#components;
    const faster = this.#faster;
    // An earlier query proves nothing: the paths to all nodes may have recovered since.
    if (faster !== null && slowAt < faster.at) return;
    this.#faster = null;
    if (faster !== null && faster.node !== current && endpoints.isAvailable(faster.node, now)) {
      this.#auditsBeforeMove = 2 * this.#slowAudits;
      link.moveToFaster(faster.node, now);
    } else if (this.#nextSurvey === null || now >= this.#nextSurvey) {
      this.#nextSurvey = monoNs(now + SURVEY_SPACING);
      effects.add({ kind: 'survey' });
    }
  }
}
