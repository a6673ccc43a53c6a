/** Describes, as data drawn from a seed, the simulated TSA that the nodes audit by token. */
import type { Prng } from '../prng.js';
import { tsaFaults, type TokenTsaProfile, type TsaFault } from './tsa.js';

export interface TokenTsaDescription extends TokenTsaProfile {
  /** When each fault begins and how long it lasts, in milliseconds. All end when the world heals. */
  readonly faults: readonly { readonly kind: TsaFault; readonly at: number; readonly ms: number }[];
  /** The healed world goes on until this TSA is certified. That takes seconds, so few worlds wait for it. */
  readonly isAwaited: boolean;
  /** The first token from this millisecond on has a wrong signer, and the node that gets it is cut off for `CUT_OFF_MS`. */
  readonly cutsOffAt?: number;
}

/** Long enough for another site to take the audit over and to pass it. */
export const CUT_OFF_MS = 5_000;

/** Most clocks are nearly right, and most tokens have whole seconds. The drift stays within what the verdict assumes. */
export function drawProfile(prng: Prng): TokenTsaProfile {
  const range = prng.pick([20, 20, 20, 450, 600, 3_000]);
  return {
    offsetMs: (prng.float() * 2 - 1) * range,
    driftPpm: prng.chance(0.3) ? prng.pick([-499, 499]) : prng.between(-50, 50),
    decimals: prng.pick([0, 0, 0, 0, 1, 3, 3, 6]),
    latencyMs: prng.pick([0.3, 2, 2, 10, 40, 150]),
    units: prng.chance(0.1) ? 2 : 1,
  };
}

export function drawTokenTsa(prng: Prng, faultMs: number): TokenTsaDescription {
  const profile = drawProfile(prng);
  const faults = Array.from({ length: prng.between(0, 2) }, () => ({
    kind: prng.pick(tsaFaults),
    at: prng.between(500, faultMs - 500),
    ms: prng.between(500, 2_500),
  }));
  const isRight = Math.abs(profile.offsetMs) < 100;
  const isAwaited = isRight && prng.chance(0.15);
  return { ...profile, faults, isAwaited, ...(isRight && prng.chance(0.1) && { cutsOffAt: faultMs }) };
}
