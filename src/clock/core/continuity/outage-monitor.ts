/**
 * Ends every outage of the reference with a comparison: does the time that the clock carried through the outage contain the reference's?
 *
 * One answer inside the carried bound settles that. Outside, several answers must agree with each other, because the finding puts the
 * whole outage in doubt and a single packet may be forged.
 */

import { durNs, monoNs, taiNs, type MonoNs } from '#base/time/types.js';
import { boundAt, boundFromSample, intersectSample, type Bound } from '../bound.js';
import type { OutageComparison, OutageEnd } from '../events.js';
import type { ClockProfile } from '../profile.js';
import type { Sample } from '../sample.js';
import type { CarriedTime } from './carried-time.js';

const ANSWERS_TO_CONTRADICT = 3;

type OutageProfile = Pick<ClockProfile, 'staleAfterNs' | 'addressesNeeded' | 'rhoColdPpb'>;

export interface ReferenceAnswer {
  readonly source: string;
  readonly address: string;
  readonly sample: Sample;
  /** The answer is from a receiver on this host, which has only one address. */
  readonly isReceiver: boolean;
}

export class OutageMonitor {
  readonly #profile: OutageProfile;
  readonly #carried: CarriedTime;
  #isInOutage: boolean;
  /** The last answer of a reference, or the start: a node that was switched off has seen no outage. */
  #heardMono: MonoNs;
  #hasHeard = false;
  /** The latest answers that contradict the carried bound and agree with each other. */
  #against: { readonly says: Bound; readonly addresses: readonly string[] } | null = null;

  constructor(profile: OutageProfile, carried: CarriedTime, isInOutage: boolean, now: MonoNs) {
    this.#profile = profile;
    this.#carried = carried;
    this.#isInOutage = isInOutage;
    this.#heardMono = now;
  }

  get isInOutage(): boolean {
    return this.#isInOutage;
  }

  /** A process that stood still has asked nobody, so that time is no silence of the reference. */
  paused(forNs: bigint): void {
    this.#heardMono = monoNs(this.#heardMono + forNs);
  }

  /**
   * @param servesWithoutReference the clock serves from its frequency standard, or from a stale sample of an earlier run
   * @returns whether an outage has just begun
   */
  check(now: MonoNs, servesWithoutReference: boolean): boolean {
    if (this.#isInOutage || this.#carried.lastSample === null) return false;
    this.#isInOutage =
      now - this.#heardMono > this.#profile.staleAfterNs || (servesWithoutReference && !this.#hasHeard);
    return this.#isInOutage;
  }

  /** Takes every answer of a reference, before the answer can change the bound. @returns the end of an outage, or null */
  onAnswer(answer: ReferenceAnswer): OutageEnd | null {
    const { source, address, sample } = answer;
    const { bound, lastSample } = this.#carried;
    this.#heardMono = sample.m4;
    this.#hasHeard = true;
    if (!this.#isInOutage || lastSample === null) return null;
    const contradicted = bound !== null && intersectSample(bound, sample) === null;
    if (contradicted && !this.#isConfirmed(answer)) return null;
    this.#isInOutage = false;
    this.#against = null;
    const ended = taiNs(sample.mid + sample.theta);
    return { lastSample, ended, source, address, comparison: bound && compare(bound, sample), contradicted };
  }

  #isConfirmed({ address, sample, isReceiver }: ReferenceAnswer): boolean {
    const { rhoColdPpb, addressesNeeded } = this.#profile;
    const earlier = this.#against;
    const agreed = earlier && intersectSample(earlier.says, sample);
    const addresses = earlier === null || agreed === null ? [address] : [...earlier.addresses, address];
    this.#against = { says: agreed ?? boundFromSample(sample, sample.m4, 0n, rhoColdPpb), addresses };
    return (
      addresses.length >= ANSWERS_TO_CONTRADICT && (isReceiver || new Set(addresses).size >= addressesNeeded)
    );
  }
}

function compare(carried: Bound, sample: Sample): OutageComparison {
  const at = monoNs(carried.mono > sample.m4 ? carried.mono : sample.m4);
  const own = boundAt(carried, at);
  const { lo, hi } = boundFromSample(sample, at, carried.ratePpb, carried.rhoPpb);
  return {
    offset: durNs((own.lo + own.hi - lo - hi) / 2n),
    uncertainty: durNs((hi - lo) / 2n + 1n),
    bound: durNs((own.hi - own.lo) / 2n + 1n),
  };
}
