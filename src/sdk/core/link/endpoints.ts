/**
 * Chooses the node to connect to next: the nearest node that is *fit*, which means that it has the time and can issue audit certificates.
 * Invariant: a failed node is not dialled again until its backoff has passed or it reports that it is fit. Fit nodes come first, so losing
 * one node costs a single dial and no waiting. A busy node, even a fit one, is not dialled during the pause that it asked for, because early
 * retries make other clients wait longer.
 */

import { type DurNs, type MonoNs, NS_PER_MS, NS_PER_S, durNs, monoNs } from '#base/time/types.js';
import type { Survey } from '../events.js';

/** Shortest and longest backoff before the same node is dialled again. */
export const SHORTEST_PAUSE: DurNs = durNs(50n * NS_PER_MS);
export const LONGEST_PAUSE: DurNs = durNs(2n * NS_PER_S);
/** A node is clearly nearer if its round trip is less than half as long, and shorter by at least this, in this many surveys in a row. */
const MIN_RTT_GAIN: DurNs = durNs(5n * NS_PER_MS);
const SURVEYS_NEARER = 3;

interface NodeRecord {
  readonly node: string;
  /** Position in the configured list, which gives the order until round trips are measured. */
  place: number;
  rtt: DurNs | null;
  /** False after a failure, a missed survey or a report that it cannot certify, until the node reports otherwise. */
  fit: boolean;
  /** When the node was last known to be fit. */
  fitAt: MonoNs | null;
  /** Failures since `fitAt`. */
  failures: number;
  notBefore: MonoNs | null;
  /** The node is too busy to accept this client until this instant. */
  busyUntil: MonoNs | null;
  /** Number of surveys in a row in which the node was fit and clearly nearer than the session's node. */
  nearer: number;
  /** Two other sites agreed against its time. It is the last choice until it agrees with one again. */
  isOutvoted: boolean;
}

export class Endpoints {
  /** Also of nodes that were dropped: an answer of theirs may still be on its way. */
  readonly #records = new Map<string, NodeRecord>();
  /** The nodes that may be dialled. */
  #nodes: readonly NodeRecord[] = [];
  readonly #random: () => number;

  /**
   * @param nodes names, nearest first as far as the operator knows
   * @param random uniform in [0, 1), for the jitter that spreads out the clients of a lost node
   */
  constructor(nodes: readonly string[], random: () => number) {
    this.#random = random;
    this.setNodes(nodes);
  }

  /** The members have changed. What is known about the nodes that stay is kept. */
  setNodes(nodes: readonly string[]): void {
    this.#nodes = nodes.map((node, place) => {
      const record = this.#records.get(node) ?? newRecord(node);
      record.place = place;
      this.#records.set(node, record);
      return record;
    });
  }

  has(node: string): boolean {
    return this.#nodes.some((n) => n.node === node);
  }

  /** Whether the node is known to be fit, and may be dialled now. */
  isAvailable(node: string, now: MonoNs): boolean {
    return this.#nodes.some((n) => n.node === node && isAvailable(n, now));
  }

  /** All nodes, the best first. */
  ranked(): readonly string[] {
    return this.#nodes.toSorted(byPreference).map(({ node }) => node);
  }

  setOutvoted(node: string, isOutvoted: boolean): void {
    this.#record(node).isOutvoted = isOutvoted;
  }

  /** A round trip was measured. The estimate follows a shorter one at once, and a longer one slowly. */
  measured(node: string, rtt: DurNs): void {
    const record = this.#record(node);
    record.rtt = record.rtt === null || rtt < record.rtt ? rtt : durNs(record.rtt + (rtt - record.rtt) / 8n);
  }

  /** The node said whether it has time and can certify, in a session or outside of one. */
  setFitness(node: string, fit: boolean, now: MonoNs): void {
    const record = this.#record(node);
    record.fit = fit;
    if (!fit) return;
    record.fitAt = now;
    record.failures = 0;
    record.notBefore = null;
  }

  /** @param current the node of the session, or null */
  surveyed(node: string, { roundTrip, fit }: Survey, current: string | null, now: MonoNs): void {
    const far = current === null ? null : this.#record(current).rtt;
    // The current node is excluded, because its smoothed round trip may still reflect a path that was slow.
    const isNearer =
      node !== current && fit && far !== null && roundTrip * 2n < far && far - roundTrip > MIN_RTT_GAIN;
    const record = this.#record(node);
    record.nearer = isNearer ? record.nearer + 1 : 0;
    this.measured(node, roundTrip);
    this.setFitness(node, fit, now);
  }

  /** The node did not answer a survey, so it no longer counts as fit. */
  unanswered(node: string): void {
    const record = this.#record(node);
    record.fit = false;
    record.nearer = 0;
  }

  /** A session with another node begins: comparisons with the previous one no longer count. */
  dialled(): void {
    for (const record of this.#nodes) record.nearer = 0;
  }

  /** The nearest node that has been clearly nearer than the node of the session for a while; null if there is none. */
  nearer(now: MonoNs): string | null {
    const found = this.#nodes
      .filter((n) => isAvailable(n, now) && n.nearer >= SURVEYS_NEARER)
      .sort(byPreference);
    return found[0]?.node ?? null;
  }

  /**
   * The node is healthy, but too many clients are connecting at once.
   * @param pause the wait that the node asked for
   * @returns when to dial it again, with jitter, because other rejected clients were given the same pause
   */
  busy(node: string, pause: DurNs, now: MonoNs): MonoNs {
    const spread = (pause * BigInt(Math.floor(this.#random() * 250))) / 1000n;
    const until = monoNs(now + pause + spread);
    this.#record(node).busyUntil = until;
    return until;
  }

  failed(node: string, now: MonoNs): void {
    const record = this.#record(node);
    const full = SHORTEST_PAUSE << BigInt(Math.min(record.failures, 10));
    const pause = full > LONGEST_PAUSE ? LONGEST_PAUSE : durNs(full);
    // Between half of the pause and all of it, but never below the shortest.
    const jittered = pause - (pause * BigInt(Math.floor(this.#random() * 500))) / 1000n;
    record.fit = false;
    record.failures += 1;
    record.notBefore = monoNs(now + (jittered < SHORTEST_PAUSE ? SHORTEST_PAUSE : jittered));
  }

  /** The node to dial, and when; `at` ≤ `now` means now. */
  next(now: MonoNs): { readonly node: string; readonly at: MonoNs } {
    const ready = this.#nodes.filter((n) => readyAt(n, now) === now);
    const [best] = ready.sort(byPreference);
    if (best !== undefined) return { node: best.node, at: now };
    const [soonest] = [...this.#nodes].sort((a, b) => Number(readyAt(a, now) - readyAt(b, now)));
    if (soonest === undefined) throw new RangeError('there is no endpoint');
    return { node: soonest.node, at: readyAt(soonest, now) };
  }

  /**
   * Whether another node is known to be fit. Only then is a session worth leaving: each session is a record, and clients hopping between
   * nodes that all lack time would fill the audit log.
   */
  hasAlternative(node: string, now: MonoNs): boolean {
    return this.#nodes.some((n) => n.node !== node && isAvailable(n, now));
  }

  /** The best other node that has reported itself fit after `since`; null if there is none. */
  seenFit(since: MonoNs, except: string, now: MonoNs): string | null {
    const seen = this.#nodes.filter(
      (n) => n.node !== except && isAvailable(n, now) && n.fitAt !== null && n.fitAt > since,
    );
    return seen.sort(byPreference)[0]?.node ?? null;
  }

  #record(node: string): NodeRecord {
    const record = this.#records.get(node);
    if (record === undefined) throw new RangeError(`${node} is not among the endpoints`);
    return record;
  }
}

const newRecord = (node: string): NodeRecord => ({
  node,
  place: 0,
  rtt: null,
  fit: true,
  fitAt: null,
  failures: 0,
  notBefore: null,
  busyUntil: null,
  nearer: 0,
  isOutvoted: false,
});

const isAvailable = ({ fit, busyUntil, isOutvoted }: NodeRecord, now: MonoNs): boolean =>
  fit && !isOutvoted && (busyUntil === null || busyUntil <= now);

/** The earliest instant at which the node may be dialled, not before `now`. */
function readyAt({ notBefore, busyUntil }: NodeRecord, now: MonoNs): MonoNs {
  const backoff = notBefore !== null && notBefore > now ? notBefore : now;
  return busyUntil !== null && busyUntil > backoff ? busyUntil : backoff;
}

function byPreference(a: NodeRecord, b: NodeRecord): number {
  if (a.isOutvoted !== b.isOutvoted) return a.isOutvoted ? 1 : -1;
  if (a.fit !== b.fit) return a.fit ? -1 : 1;
  if (a.failures !== b.failures) return a.failures - b.failures;
  if (a.rtt !== null && b.rtt !== null && a.rtt !== b.rtt) return a.rtt < b.rtt ? -1 : 1;
  return a.place - b.place;
}
