/**
 * Detects a clock that can never become synchronised for lack of addresses. Some profiles require samples from several
 * addresses, because a single lying server would go unnoticed. If the references have fewer addresses, or too few of them
 * answer, the clock would stay in `acquiring` for ever. This is reported once, with the remedy.
 */

import type { MachineLimits } from '../machine.js';

export interface AddressFacts {
  /** Accepted samples of this epoch, and the different addresses that they came from. */
  readonly samples: number;
  readonly addresses: number;
  /** Number of distinct addresses of all references; null while a reference has none yet. */
  readonly known: number | null;
}

export class AddressMonitor {
  readonly #limits: Pick<MachineLimits, 'samplesNeeded' | 'addressesNeeded'>;
  #isShort = false;
  /** Number of samples taken while too few addresses were known. They do not show whether the other addresses answer. */
  #before = 0;

  constructor(limits: Pick<MachineLimits, 'samplesNeeded' | 'addressesNeeded'>) {
    this.#limits = limits;
  }

  /** True if there are too few addresses for the clock ever to synchronise. */
  get isShort(): boolean {
    return this.#isShort;
  }

  /** @returns a message with the problem and its remedy, once for each occurrence; otherwise null */
  check({ samples, addresses, known }: AddressFacts): string | null {
    const { samplesNeeded, addressesNeeded } = this.#limits;
    const wasShort = this.#isShort;
    const tooFewKnown = known !== null && known < addressesNeeded;
    if (tooFewKnown || samples < this.#before) this.#before = samples;
    this.#isShort = addresses < addressesNeeded && (tooFewKnown || samples - this.#before >= samplesNeeded);
    if (!this.#isShort || wasShort) return null;
    const found = tooFewKnown
      ? `the references have ${known} address${known === 1 ? '' : 'es'}`
      : `${samples} samples came from ${addresses} address${addresses === 1 ? '' : 'es'}, the others do not answer`;
    return (
      `${found}, and time is served only with samples from ${addressesNeeded}: add another server of UTC(NICT) to the ` +
      'addresses of the reference, or use the profile "leased" if the one is your own line to it'
    );
  }
}
