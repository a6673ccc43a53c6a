/** Gets the genesis of each TAA that a `Verifier` trusts, and accepts only the one that the caller's fingerprint names. */

import { nodeVerifier } from '#base/crypto.js';
import { CodedError } from '#base/errors.js';
import { parseFingerprint, verifyNamedGenesis, type NamedGenesis } from '#evidence/fingerprint.js';
import type { GenesisErrorCode } from '#evidence/genesis.js';
import { GENESIS_NAME } from '#evidence/published/names.js';
import { reasonOfFault } from '../fetching/messages.js';
import { ServerVisit } from '../fetching/server-visit.js';
import type { PublishedTaa, ReadPublished, TaaOptions } from './options.js';
import { transportOf } from './published/reading.js';

/**
 * Thrown by `new Verifier` and `Verifier.open` if a genesis is not the one that its fingerprint names, or if either is malformed.
 * `GENESIS_UNAVAILABLE` means that `read` has not given the genesis.
 */
export class TrustError extends CodedError<
  'FINGERPRINT_INVALID' | 'OTHER_GENESIS' | 'GENESIS_UNAVAILABLE' | GenesisErrorCode
> {
  override readonly name = 'TrustError';
}

/** @param typed callers in JavaScript may give anything, such as an environment variable that is not set */
function requireFingerprint(typed: unknown): string {
  const fingerprint = typeof typed === 'string' ? parseFingerprint(typed) : null;
  if (fingerprint !== null) return fingerprint;
  throw new TrustError(
    'FINGERPRINT_INVALID',
    'anybody can make a genesis, so give as fingerprint the 64 hexadecimal digits that the TAA publishes',
  );
}

/** @throws TrustError */
export function requireNamedGenesis(taa: TaaOptions): NamedGenesis {
  const fingerprint = requireFingerprint(taa.fingerprint);
  const named = verifyNamedGenesis(new Uint8Array(taa.genesis), [fingerprint], nodeVerifier);
  if (named.ok) return named;
  throw new TrustError(
    named.code,
    `this is not the genesis of the TAA ${fingerprint}: ${named.message}; get the genesis from that TAA`,
  );
}

/** @param taa has a genesis or `read` @throws TrustError */
export async function withGenesis(taa: PublishedTaa): Promise<TaaOptions> {
  if (taa.genesis != null) return { ...taa, genesis: taa.genesis };
  const fingerprint = requireFingerprint(taa.fingerprint);
  const download = await new ServerVisit(transportOf(taa.read as ReadPublished)).get(GENESIS_NAME);
  if (download.kind === 'file') return { ...taa, genesis: download.bytes };
  const remedy =
    download.fault.cause === 'missing' || download.fault.status === 403
      ? "check the folder's address, and that a slash stands between the address and the name"
      : 'try again later, or give a stored copy as genesis';
  throw new TrustError(
    'GENESIS_UNAVAILABLE',
    `the file "${GENESIS_NAME}" of the TAA ${fingerprint} cannot be read: ${reasonOfFault(download.fault)}; ${remedy}`,
  );
}
