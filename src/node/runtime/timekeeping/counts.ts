/** Counts clock events for the metrics. The keys come from fixed lists, so that data from a server never becomes a label. */

import type { ClockEvent, ClockService } from '#clock/index.js';
import type { ClockCounts } from '../metrics/clock.js';

/** From RFC 5905 §7.4 and RFC 8915. Any other code is counted as `other`. */
const kissCodes = ['RATE', 'DENY', 'RSTR', 'NTSN'];

export class ClockEventCounts {
  #disruptions = 0;
  readonly #anomalies: Record<string, number> = {};
  readonly #transitions: Record<string, number> = {};
  readonly #kisses: Record<string, number> = {};

  /** Counts for as long as the clock runs. @param earlier the events buffered until now */
  constructor(clock: ClockService, earlier: readonly ClockEvent[]) {
    for (const event of earlier) this.#count(event);
    clock.on((event) => this.#count(event));
  }

  get counts(): ClockCounts {
    return {
      disruptions: this.#disruptions,
      anomalies: this.#anomalies,
      transitions: this.#transitions,
      kisses: this.#kisses,
    };
  }

  #count(event: ClockEvent): void {
    switch (event.kind) {
      case 'anomaly':
        add(this.#anomalies, event.code);
        break;
      case 'transition':
        add(this.#transitions, event.reason);
        // The third disruption within an hour goes straight to quarantine. A jump of the reference counts although the clock goes on.
        if (event.to === 'disrupted' || ['repeatedDisruption', 'referenceJumped'].includes(event.reason))
          this.#disruptions++;
        break;
      case 'kod':
        add(this.#kisses, kissCodes.includes(event.code) ? event.code : 'other');
        break;
      case 'comparison':
      case 'outageEnded':
      case 'sampleRejected':
      case 'leap':
        break;
    }
  }
}

function add(counts: Record<string, number>, name: string): void {
  counts[name] = (counts[name] ?? 0) + 1;
}
