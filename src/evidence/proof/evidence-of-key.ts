/**
 * Chooses the evidence files against which a token must be checked. Checking a token against a file tries the token's signature with the keys
 * in that file, so without this choice the files of 60 TSAs would cause 60 verifications of each token.
 *
 * Invariant: a file is left out only if a key that is not in the file has been found to have made the signature, and the token names none of
 * the file's certificates. So a forged token is checked against every file, and stays Altered. Doubts and thefts do not depend on this choice.
 */

import { hexOf, latin1Of } from '#base/bytes.js';
import { rememberingEach } from '#base/caches/remember.js';
import { tokenDigest, type SignatureVerifier, type TokenHash } from '#base/crypto.js';
import type { VerifiedEvidence } from '../coverage/file.js';
import { matchUnit } from '../moment/unit-match.js';
import {
  carriedCertificates,
  isNamed,
  type TimeStampToken,
  type UnitCertificate,
} from '../time-stamp-token.js';
import { partsOf } from '../token/algorithms.js';
import { unlessMalformed } from '../token/tst-info.js';

type Signer = TimeStampToken['signer'];

/** In the given order. All files, if no certificate tells the token's key. */
export function evidenceOfKey(
  token: TimeStampToken,
  files: readonly VerifiedEvidence[],
  verifier: SignatureVerifier,
): readonly VerifiedEvidence[] {
  if (files.length < 2) return files;
  const { signer } = token;
  const namedIn = namedFinder(signer);
  const registered = files.flatMap(namedIn);
  const named = registered.length > 0 ? registered : certificatesVouchedFor(token);
  const match = matchUnit(signer, token.seconds, named, verifier);
  if (match === null) return files;
  const key = keyPrefixOf(match.unit);
  return files.filter((file) => keyPrefixesIn(file).has(key) || namedIn(file).length > 0);
}

/** Anybody can make up a key under which a given signature verifies. So a carried certificate counts only if its hash is signed. */
const certificatesVouchedFor = (token: TimeStampToken): readonly UnitCertificate[] =>
  token.signer.certificateHash === null
    ? []
    : carriedCertificates(token).filter((one) => isNamed(token.signer, one));

/** Finds the certificates of a file that `isNamed` accepts, without hashing each of them for each token. */
function namedFinder(signer: Signer): (file: VerifiedEvidence) => readonly UnitCertificate[] {
  if (signer.certificateHash === null)
    return ({ certificates }) => [...certificates.values()].filter((one) => isNamed(signer, one));
  const { name, value } = signer.certificateHash;
  const hash = hexOf(value);
  return (file) => {
    const found = certificatesByHash(file, name).get(hash);
    return found === undefined ? [] : [found];
  };
}

const indexesOf = rememberingEach(
  ({ certificates }: VerifiedEvidence) =>
    new Map<TokenHash, ReadonlyMap<string, UnitCertificate>>([['sha256', certificates]]),
);

function certificatesByHash(file: VerifiedEvidence, name: TokenHash): ReadonlyMap<string, UnitCertificate> {
  const indexes = indexesOf(file);
  const index =
    indexes.get(name) ??
    new Map([...file.certificates.values()].map((one) => [hexOf(tokenDigest(name, one.der)), one]));
  indexes.set(name, index);
  return index;
}

/** The same for each encoding of one key, such as a compressed point, or an RSA key that a renewed certificate restricts to PSS. */
const keyPrefixOf = ({ spki }: UnitCertificate): string =>
  latin1Of(unlessMalformed(() => partsOf(spki).bits.subarray(1, 33)) ?? spki);

const keyPrefixesIn = rememberingEach(
  ({ certificates }: VerifiedEvidence) => new Set([...certificates.values()].map(keyPrefixOf)),
);
