/** Counts the samples of all kinds of sources for the status, and reports them as events. */

import { taiMinusUtcAt } from '#base/time/leap-table.js';
import { durNs } from '#base/time/types.js';
import type { RejectionTest } from '../events.js';
import type { LeapTracker } from '../leap/leap-tracker.js';
import type { Sample } from '../sample.js';
import type { Timekeeper } from '../timekeeper.js';
import type { Comparison } from '../tracker.js';
import { refusalText } from './refusal-reasons.js';
import type { TimeSource } from './source.js';

/** A response that has passed the packet tests. */
export interface Answer {
  readonly source: TimeSource;
  readonly address: string;
  readonly sample: Sample;
  readonly authenticated: boolean;
}

export class SampleReports {
  readonly #time: Timekeeper;
  readonly #leap: LeapTracker;

  constructor(time: Timekeeper, leap: LeapTracker) {
    this.#time = time;
    this.#leap = leap;
  }

  rejected(source: TimeSource, address: string, test: RejectionTest): void {
    source.countRejected(test);
    const { name } = source.config;
    const { out, now } = this.#time;
    out.emit({ kind: 'sampleRejected', ...this.#time.eventTime(), source: name, address, test });
    if (source.refusals.refused(test, now.mono))
      out.anomaly('sourceRefused', name, `no usable time from ${address}: ${refusalText(test)}`);
  }

  /** Counts a sample that is not recorded. */
  accepted({ source, address, sample, authenticated }: Answer, comparison: Comparison | null): void {
    source.countAccepted(sample, comparison, authenticated);
    if (source.refusals.accepted())
      this.#time.out.anomaly('sourceUsable', source.config.name, `${address} gives usable time again`);
  }

  /** Counts a sample, and reports served time − its time if the clock knows a time. */
  compared(answer: Answer): void {
    const { source, address, sample, authenticated } = answer;
    const { tracker, machine, accepted, instant, out } = this.#time;
    const comparison = tracker.compare(sample);
    this.accepted(answer, comparison);
    if (comparison === null) return;
    const { role } = source;
    out.emit({
      kind: 'comparison',
      ...this.#time.eventTime(),
      source: source.config.name,
      address,
      role,
      authenticated,
      offset: durNs(comparison.offset),
      uncertainty: durNs(comparison.uncertainty),
      delay: durNs(sample.delay),
      state: machine.state,
      sample: role === 'reference' ? accepted : 0,
      taiMinusUtc: taiMinusUtcAt(instant, this.#leap.table),
    });
  }
}
