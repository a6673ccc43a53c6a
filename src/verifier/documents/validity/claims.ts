/**
 * Weighs the revocations in lists that cannot be verified, for example because the certificate of the CA is
 * missing. Such a list matters only if its entry, verified, would change the answer. How much it then matters
 * depends on who has chosen the list.
 */

import type { ForeignCertificate } from '#evidence/validity/certificate.js';
import type { Claim, RevocationState } from '#evidence/validity/revocation.js';
import type { RevocationList } from '#evidence/validity/validation-data.js';

/** From the gravest to the least grave. */
const origins = [
  /** The reader has named the list, so no sender has invented it. */
  'named',
  /** The list was fetched, or came with the document: inside it, in its folder or in its ZIP file. */
  'near',
  /** Another sender may have invented the list, to fail this document. */
  'elsewhere',
] as const;

export type Origin = (typeof origins)[number];

export interface ClaimContext {
  readonly originOf: (list: RevocationList) => Origin;
  /** Whether the true key of the certificate's CA is at hand. */
  readonly isIssuerKnown: (certificate: ForeignCertificate) => boolean;
}

export interface Suspicion {
  readonly origin: Origin;
  readonly claim: Claim;
  readonly isIssuerKnown: boolean;
}

/** Gives the state that a certificate would have if some of its claims were verified. */
export type Believe = <State extends RevocationState>(state: State) => State;

/** @returns the claim of the gravest origin that would change the answer, or null */
export function findSuspicion(
  states: readonly RevocationState[],
  changesAnswer: (believe: Believe) => boolean,
  context: ClaimContext,
): Suspicion | null {
  const claims = states.flatMap((state) => state.claims);
  for (const [rank, origin] of origins.entries()) {
    const claim = claims.find(({ list }) => context.originOf(list) === origin);
    if (claim === undefined) continue;
    const isBelieved = ({ list }: Claim): boolean => origins.indexOf(context.originOf(list)) <= rank;
    const believe: Believe = (state) => ({
      ...state,
      revocations: [...state.revocations, ...state.claims.filter(isBelieved)],
    });
    if (changesAnswer(believe))
      return { origin, claim, isIssuerKnown: context.isIssuerKnown(claim.certificate) };
  }
  return null;
}
