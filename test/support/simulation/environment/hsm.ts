/** A simulated HSM that holds both signing keys of a node, and answers late, out of order, wrongly, with an error or never. */
import type { NodeSigner } from '#node/core/environment.js';
import type { Prng } from '../prng.js';
import type { Life, Scheduler } from '../scheduler.js';
import { MS } from '../units.js';

export const hsmFaultKinds = ['late', 'wrong', 'absent', 'silent'] as const;

export interface HsmFault {
  readonly kind: (typeof hsmFaultKinds)[number];
  /** When it begins and how long it lasts, in milliseconds. */
  readonly at: number;
  readonly ms: number;
  /** The share of the requests in that time that it hits. */
  readonly share: number;
}

export interface HsmDescription {
  readonly latencyMs: number;
  /** True: one signature at a time. False: each takes a time of its own, so that answers overtake each other. */
  readonly isSerial: boolean;
  readonly faults: readonly HsmFault[];
}

/** All faults end with the phase of faults, which lasts `faultMs`. */
export function drawHsm(prng: Prng, faultMs: number): HsmDescription {
  const faults = Array.from({ length: prng.between(0, 3) }, (): HsmFault => {
    const at = prng.between(0, faultMs - 200);
    const ms = Math.min(prng.between(100, 1500), faultMs - at);
    return { kind: prng.pick(hsmFaultKinds), at, ms, share: prng.pick([0.3, 1]) };
  });
  return { latencyMs: prng.pick([1, 5, 20]), isSerial: prng.chance(0.5), faults };
}

/** Wraps a signer that answers at once. @param struck called for each request that a fault hits */
export function onHsm(
  signer: NodeSigner,
  { latencyMs, isSerial, faults }: HsmDescription,
  world: { readonly scheduler: Scheduler; readonly life: Life; readonly prng: Prng },
  struck: (kind: HsmFault['kind']) => void,
): NodeSigner {
  const { scheduler, life, prng } = world;
  let busyUntil = 0;
  const through =
    (purpose: 'issue' | 'cosign' | 'signCommand'): NodeSigner['issue'] =>
    (message, done) => {
      const { now } = scheduler;
      const fault = faults.find(
        ({ at, ms, share }) => now >= at * MS && now < (at + ms) * MS && prng.chance(share),
      );
      if (fault !== undefined) struck(fault.kind);
      if (fault?.kind === 'silent') return;
      busyUntil = Math.max(busyUntil, now) + latencyMs * MS;
      const takes = isSerial ? busyUntil - now : Math.ceil(2 * prng.float() * latencyMs * MS);
      const late = fault?.kind === 'late' ? prng.between(200, 4000) * MS : 0;
      signer[purpose](message, (_error, signature) =>
        scheduler.inLife(life, takes + late, () => {
          if (fault?.kind === 'absent') done(new Error('the token is not present'));
          else done(null, fault?.kind === 'wrong' ? prng.bytes(64) : signature);
        }),
      );
    };
  return {
    issue: through('issue'),
    cosign: through('cosign'),
    signCommand: through('signCommand'),
    tokenOf: () => 'token',
  };
}
