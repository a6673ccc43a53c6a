/** Makes real signatures and remembers them, so that the same process can skip verifying them. */

import { equalBytes, latin1Of } from '#base/bytes.js';
import { nodeVerifier, type SignatureVerifier } from '#base/crypto.js';
import { cachingVerifier } from '#base/caches/signature-cache.js';
import {
  generateKey,
  softwareSigner,
  synchronousSigner,
  type SynchronousSigner,
} from '#platform/pki/signer.js';

const MAX_REMEMBERED = 20_000;
const made = new Map<string, { readonly signer: SynchronousSigner; readonly message: Uint8Array }>();
const forOthers = cachingVerifier(nodeVerifier);

export const remembering = (signer: SynchronousSigner): SynchronousSigner =>
  synchronousSigner(signer.spki, (message) => {
    const signature = signer.signNow(message);
    if (made.size >= MAX_REMEMBERED) made.clear();
    made.set(latin1Of(signature), { signer, message });
    return signature;
  });

export const newKey = (): SynchronousSigner => remembering(softwareSigner(generateKey('ecdsa-p256')));

export const verifier: SignatureVerifier = {
  verify(algorithm, spki, message, signature) {
    const known = made.get(latin1Of(signature));
    if (known === undefined) return forOthers.verify(algorithm, spki, message, signature);
    return (
      algorithm === known.signer.algorithm &&
      equalBytes(spki, known.signer.spki) &&
      equalBytes(message, known.message)
    );
  },
};
