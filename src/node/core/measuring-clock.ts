/** Collects what a measurement states about this node's own clock, for audits by probes and by token. */

import { durNs, type ClockReading } from '#base/time/types.js';
import { outageFacts } from '#state-machine/audits/measurement-facts.js';
import type { MeasurementFacts } from '#state-machine/model.js';

type ClockFacts = Omit<
  MeasurementFacts,
  | 'device'
  | 'session'
  | 'request'
  | 'run'
  | 'seed'
  | 'samples'
  | 'timescale'
  | 'clientStatement'
  | 'clientSignature'
  | 'tokenAudit'
>;

export class MeasuringClock {
  #last: ClockReading;
  /** The bounds of TAA − UTC over all readings. */
  #low: bigint;
  #high: bigint;

  constructor(first: ClockReading) {
    this.#last = first;
    this.#low = first.best - first.latest;
    this.#high = first.best - first.earliest;
  }

  /** The reading whose state the measurement reports. */
  get last(): ClockReading {
    return this.#last;
  }

  /** Lets the bounds cover this reading too. */
  widen({ earliest, best, latest }: ClockReading): void {
    if (best - latest < this.#low) this.#low = best - latest;
    if (best - earliest > this.#high) this.#high = best - earliest;
  }

  /** As `widen`, and makes the reading the last one. */
  advance(reading: ClockReading): void {
    this.widen(reading);
    this.#last = reading;
  }

  facts(): ClockFacts {
    const clock = this.#last;
    return {
      taaLow: durNs(this.#low),
      taaHigh: durNs(this.#high),
      clockState: clock.state,
      clockEpoch: clock.epoch,
      clockSamples: clock.samples,
      rhoPpb: clock.rhoPpb,
      taiMinusUtc: clock.taiMinusUtc,
      leap: clock.leap,
      unmonitored: clock.unmonitored,
      anomaly: clock.anomaly,
      ...outageFacts(clock),
      peers: clock.peers,
      peerRounds: clock.peerRounds,
    };
  }
}
