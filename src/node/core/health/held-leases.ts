/**
 * Works out which leases the TSAs can actually have received. The replicated state lists a certificate as soon as it is committed, but a
 * TSA gets the certificate only with a published checkpoint. While too few nodes cosign, the state shows one new lease after another,
 * although every interlock stops its TSA.
 */

import type { StateMachine } from '#state-machine/api.js';
import { lastResultsOf, type LastResults } from '#state-machine/audits/device-condition.js';
import type { Device } from '#state-machine/model.js';

export interface PublishedLog {
  readonly stateMachine: Pick<StateMachine, 'devices' | 'audit' | 'uncovered'>;
  readonly ledger: { readonly size: number };
  readonly publication: { readonly publishedSize: number };
}

export class HeldLeases {
  readonly #log: PublishedLog;
  /** The state remembers only the last few audits of a device, and a TSA that asks in vain soon pushes its running lease out of them. */
  #newestPublished = new Map<string, LastResults['certified']>();
  /** The records that the next sample expects to be published. */
  #dueSize = 0;
  #isOverdue = false;

  constructor(log: PublishedLog) {
    this.#log = log;
  }

  /** To be called every few seconds: less often than the two seconds that a node may need to learn of another node's checkpoint. */
  sample(): void {
    const { stateMachine, ledger, publication } = this.#log;
    this.#isOverdue = publication.publishedSize < this.#dueSize;
    this.#dueSize = ledger.size - stateMachine.uncovered();
    this.#newestPublished = new Map(
      stateMachine
        .devices()
        .map((device) => [device.id, this.#resultsWithin(device, publication.publishedSize).certified]),
    );
  }

  /** While checkpoints appear in time, a new certificate counts at once, because its TSA may have it before this node knows. */
  readonly resultsOf = (device: Device): LastResults =>
    this.#resultsWithin(device, this.#isOverdue ? this.#log.publication.publishedSize : Infinity);

  #resultsWithin(device: Device, size: number): LastResults {
    const results = lastResultsOf(this.#log.stateMachine, device, size);
    if (results.certified !== null || results.failed) return results;
    return { ...results, certified: this.#newestPublished.get(device.id) ?? null };
  }
}
