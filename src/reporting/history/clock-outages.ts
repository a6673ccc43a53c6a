/**
 * Finds the outages of the nodes' clocks from the records of the clocks' states. While the leader's clock serves no time, cluster time is
 * *frozen*, and every record bears the same time. So a screen or a report must show that time as "not before".
 *
 *   true time       ── 10:00:00 ── clocks disrupted ── stop ── release ── a clock is synchronised at 10:05:00 ──▶
 *   cluster time       10:00:00    10:00:00            10:00:00  10:00:00   10:05:00
 *
 * The log does not say which node led. So the time at which any node's clock failed is treated as frozen. If that node was a follower, only
 * the record of the failure bears that time, and "not before" is still true of that record.
 */

import type { CborMap } from '#base/cbor.js';
import { max } from '#base/time/arithmetic.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { commonOf, fieldsOf } from '#state-machine/records/index.js';

export interface ClockOutage {
  /** The cluster time that its records bear; 0 before a clock has served for the first time. */
  readonly frozenTime: TaiNs;
  /**
   * Null unless the records show that no clock at all served. A node that has crashed records nothing, and so counts as serving. `until` is
   * when the first clock served again, or null while the outage lasts.
   */
  readonly noClock: { readonly until: TaiNs | null } | null;
}

/** `ClockOutages` ignores all other types, so a reader with an index need fetch only these. */
export const outageRecordTypes = [
  'clockTransition',
  'nodeStarted',
  'nodeStopping',
  'membershipChanged',
  'recovery',
] as const;

interface TrackedOutage {
  readonly leaf: number;
  readonly frozenTime: TaiNs;
  /** The record from which on no clock served, and the one that ended that. */
  noClock: { readonly leaf: number; end: { readonly leaf: number; readonly time: TaiNs } | null } | null;
}

const serves = (state: string | undefined): boolean => state === 'synchronised' || state === 'holdover';

export class ClockOutages {
  readonly #outages: TrackedOutage[] = [];
  /** By node, the last recorded state of its clock, or `stopped`. */
  readonly #states = new Map<string, string>();
  /** Nodes whose clock has reported from a new run. If a node starts without a leader, its `nodeStarted` may be recorded after that. */
  readonly #startsToCome = new Set<string>();
  /** The last record that left its node without time. */
  #lastWithoutTime: { readonly node: string; readonly time: TaiNs } | null = null;
  /** The last time that survived a recovery. The clocks may have served after it, in the records that were lost. */
  #recoveredFrom: TaiNs | null = null;

  /** Takes the records in the order of the log. */
  add(leaf: number, record: CborMap): void {
    const { type, node = '', time: recorded = 0n } = commonOf(record);
    const known = outageRecordTypes.find((one) => one === type);
    if (known === undefined) return;
    const time = taiNs(recorded);
    this.#follow(known, node, record);
    const isAnyServing = this.#states.values().some(serves);
    if (isAnyServing) {
      // The record of the first clock that is back may still bear the frozen time, but it also holds a reading of that clock.
      const reading = known === 'clockTransition' ? fieldsOf(known, record).clock?.earliest : undefined;
      this.#end(leaf, taiNs(max(time, reading ?? time)));
    } else {
      // Only a clock that serves can have advanced cluster time.
      if (time > (this.#outages.at(-1)?.frozenTime ?? time)) this.#end(leaf, time);
      if (known === 'recovery') this.#recoveredFrom = this.#outageAt(leaf, time).frozenTime;
      if (known !== 'membershipChanged' && time !== this.#recoveredFrom)
        this.#outageAt(leaf, time).noClock ??= { leaf, end: null };
    }
    if (known === 'membershipChanged' || serves(this.#states.get(node))) return;
    const isRepeated = this.#lastWithoutTime?.time === time && this.#lastWithoutTime.node !== node;
    const hasFailed = known === 'clockTransition' && serves(fieldsOf(known, record).from);
    if (isRepeated || hasFailed) this.#outageAt(leaf, time);
    this.#lastWithoutTime = { node, time };
  }

  /** The outages as the first `size` leaves show them, oldest first. */
  upTo(size = Infinity): readonly ClockOutage[] {
    return this.#outages
      .filter(({ leaf }) => leaf < size)
      .map(({ frozenTime, noClock }) => {
        if (noClock === null || noClock.leaf >= size) return { frozenTime, noClock: null };
        const { end } = noClock;
        return { frozenTime, noClock: { until: end !== null && end.leaf < size ? end.time : null } };
      });
  }

  #follow(type: (typeof outageRecordTypes)[number], node: string, record: CborMap): void {
    switch (type) {
      case 'clockTransition': {
        const { from, to = '' } = fieldsOf(type, record);
        if (from === 'unsynchronised' && this.#states.get(node) !== from) this.#startsToCome.add(node);
        this.#states.set(node, to);
        return;
      }
      case 'nodeStarted':
        if (!this.#startsToCome.delete(node)) this.#states.set(node, 'unsynchronised');
        return;
      case 'nodeStopping':
        this.#startsToCome.delete(node);
        this.#states.set(node, 'stopped');
        return;
      case 'membershipChanged': {
        const members = fieldsOf(type, record).members?.map((member) => member?.node);
        for (const known of this.#states.keys())
          if (members?.includes(known) === false) this.#states.delete(known);
        return;
      }
      case 'recovery':
        this.#states.clear();
        this.#startsToCome.clear();
    }
  }

  #outageAt(leaf: number, frozenTime: TaiNs): TrackedOutage {
    const last = this.#outages.at(-1);
    if (last?.frozenTime === frozenTime) return last;
    const outage = { leaf, frozenTime, noClock: null };
    this.#outages.push(outage);
    return outage;
  }

  #end(leaf: number, time: TaiNs): void {
    const noClock = this.#outages.at(-1)?.noClock;
    if (noClock?.end === null) noClock.end = { leaf, time };
  }
}
