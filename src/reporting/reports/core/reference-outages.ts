/** Joins the records about outages of the reference into one item of a monthly report for each outage of each clock. */

import { max } from '#base/time/arithmetic.js';
import { strictFieldsOf } from '#state-machine/records/index.js';
import type { CborMap } from '#base/cbor.js';
import { durNs, taiNs, type TaiNs } from '#base/time/types.js';
import type { ReportedOutage, Span } from './format.js';

/** A clock with a bad line may lose its reference many times a day. */
const MAX_LISTED = 1_000;

type Entry = Omit<ReportedOutage, 'site'>;

interface Running {
  readonly entry: Entry;
  /** The clock's time in the first and in the newest `clockHoldover` record. */
  readonly noticed: TaiNs;
  readonly seen: TaiNs;
}

export class ReferenceOutages {
  readonly #ended: Entry[] = [];
  /** By node. */
  readonly #running = new Map<string, Running>();
  /** By node: the position of its last outage among the ended ones. */
  readonly #last = new Map<string, number>();

  /** Records must be added in log order. @throws CborError */
  addHoldover(leaf: number, record: CborMap): void {
    const { node, lastSample, at, halfWidth, standardPpb } = strictFieldsOf('clockHoldover', record, leaf);
    // The last report of a holdover may be recorded after the comparison.
    const position = this.#last.get(node) ?? -1;
    const last = this.#ended[position];
    const isLate = last !== undefined && at <= (last.until ?? 0n);
    const running = isLate ? undefined : this.#take(node, lastSample);
    const known = isLate ? last : (running?.entry ?? newEntry(node, lastSample));
    const entry = {
      ...known,
      bound: durNs(max(known.bound ?? halfWidth, halfWidth)),
      standardPpb: standardPpb ?? known.standardPpb,
    };
    if (isLate) this.#ended[position] = entry;
    else this.#running.set(node, { entry, noticed: running?.noticed ?? taiNs(at), seen: taiNs(at) });
  }

  /** @throws CborError */
  addEnd(leaf: number, record: CborMap): void {
    const { node, lastSample, ended, comparison, contradicted } = strictFieldsOf('clockOutage', record, leaf);
    const known = this.#take(node, lastSample)?.entry ?? newEntry(node, lastSample);
    // A reference that contradicts the clock may be the one that is wrong, even by years, so the carried time dates the end.
    const until = taiNs(contradicted ? ended + (comparison?.offset ?? 0n) : ended);
    this.#last.set(node, this.#ended.length);
    this.#ended.push({
      ...known,
      until,
      contradicted,
      comparison:
        comparison === undefined
          ? null
          : { offset: durNs(comparison.offset), uncertainty: durNs(comparison.uncertainty) },
    });
  }

  /** Removes the node's running outage, and returns it unless a sample has come since. Its end was then lost in a crash. */
  #take(node: string, lastSample: bigint): Running | undefined {
    const running = this.#running.get(node);
    this.#running.delete(node);
    if (running === undefined || lastSample <= running.noticed) return running;
    this.#ended.push({ ...running.entry, until: running.seen });
    return undefined;
  }

  /** The outages that touch the period, in the order of their beginnings. If there are too many, the longest. */
  within({ from, to }: Span, siteOf: (node: string) => string): readonly ReportedOutage[] {
    const lengthOf = ({ since, until }: Entry): bigint => (until ?? to) - since;
    // A node that has left the cluster never records an end, so an outage counts only as far as the log shows it.
    const running = [...this.#running.values()].flatMap(({ entry, seen }) => (seen >= from ? [entry] : []));
    return [...this.#ended, ...running]
      .filter(({ since, until }) => since < to && (until ?? to) >= from)
      .sort((a, b) => Number(b.contradicted) - Number(a.contradicted) || Number(lengthOf(b) - lengthOf(a)))
      .slice(0, MAX_LISTED)
      .sort((a, b) => Number(a.since - b.since))
      .map((entry) => ({ ...entry, site: siteOf(entry.node) }));
  }
}

const newEntry = (node: string, lastSample: bigint): Entry => ({
  node,
  since: taiNs(lastSample),
  until: null,
  bound: null,
  standardPpb: null,
  comparison: null,
  contradicted: false,
});
