/** Adds up one month of the nodes' daily NTP summaries, for each device and node. */

import { strictFieldsOf } from '#state-machine/records/index.js';
import type { CborMap } from '#base/cbor.js';
import { durNs, taiNs } from '#base/time/types.js';
import { dayOf } from './device-month.js';
import type { NtpReport, Span } from './format.js';

export class NtpMonth {
  readonly period: Span;
  /** By device, then by node. */
  readonly #sums = new Map<string, Map<string, NtpReport>>();

  constructor(period: Span) {
    this.period = period;
  }

  /** `ntpServed` records must be added in the order of the log. @throws CborError for an unreadable one */
  add(leaf: number, record: CborMap): void {
    const { device, node, responses, ...summary } = readSummary(leaf, record);
    const { first, last, bound } = summary;
    if (first < this.period.from || first >= this.period.to) return;
    const nodes = this.#sums.get(device) ?? new Map<string, NtpReport>();
    this.#sums.set(device, nodes);
    const known = nodes.get(node);
    if (known === undefined) nodes.set(node, { node, days: 1, responses, ...summary });
    // A summary that does not follow the previous one is a repetition after a crash.
    else if (first > known.last)
      nodes.set(node, {
        ...known,
        days: known.days + (dayOf(first, this.period) > dayOf(known.last, this.period) ? 1 : 0),
        responses: Math.min(known.responses + responses, Number.MAX_SAFE_INTEGER),
        last,
        bound: bound > known.bound ? bound : known.bound,
      });
  }

  /** Sorted by node. */
  of(device: string): readonly NtpReport[] {
    return [...(this.#sums.get(device)?.values() ?? [])].sort((a, b) => (a.node < b.node ? -1 : 1));
  }
}

function readSummary(leaf: number, record: CborMap) {
  const { device, node, responses, first, last, bound } = strictFieldsOf('ntpServed', record, leaf);
  return { device, node, responses, first: taiNs(first), last: taiNs(last), bound: durNs(bound) };
}
