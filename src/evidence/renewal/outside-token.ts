/** Verifies a time-stamp token of an outside service, for an anchor or an archive. For a refused token, the result gives the reason in words. */

import { posixLabel, type PosixSeconds } from '#base/calendar.js';
import type { TokenHash } from '#base/crypto.js';
import { DerError } from '#base/der.js';
import { checkSignature, readToken, type TimeStampToken } from '../time-stamp-token.js';
import { tokenHashes } from '../token/algorithms.js';
import { openEnvelope } from '../token/envelope.js';
import { readTstInfo } from '../token/tst-info.js';
import type { ForeignCertificate } from '../validity/certificate.js';
import { endOf, type PathFault } from '../validity/path.js';
import { findSignerFault, StampValidator } from '../validity/stamp.js';
import { findRevoked, type RevokedCertificate } from '../validity/stamp-validity.js';
import { NO_DATA, readValidationData } from '../validity/validation-data.js';

export interface OutsideToken extends TimeStampToken {
  /** The hash algorithm of the message imprint, or null if it is not accepted; and its value. */
  readonly hash: TokenHash | null;
  readonly digest: Uint8Array;
  /** The contents of the imprint's AlgorithmIdentifier, as the service wrote them. */
  readonly algorithm: Uint8Array;
  readonly nonce: bigint | null;
}

/** @returns the token, or a clause that says why it cannot be read; never throws */
export function readOutsideToken(bytes: Uint8Array): OutsideToken | string {
  const token = readToken(bytes);
  const envelope = openEnvelope(bytes);
  if ('fault' in token) return token.en;
  if ('fault' in envelope) return envelope.en;
  try {
    const { algorithm, hashOid, digest, nonce } = readTstInfo(envelope.content);
    return { ...token, hash: tokenHashes[hashOid] ?? null, digest, algorithm, nonce };
  } catch (error) {
    if (error instanceof DerError) return `the time-stamp token is malformed (${error.message})`;
    throw error;
  }
}

export interface TokenIssuer {
  /** The common name in the signer's certificate; empty if it has none. It is the service's own text. */
  readonly name: string;
  /** When the first certificate of the path ends. After that, the token counts only if a later one covers it. */
  readonly expires: PosixSeconds;
}

export interface Refusal {
  /** Only `damaged` shows that something was changed. `untrusted` is about certificates, and `unsupported` about algorithms and formats. */
  readonly cause: 'damaged' | 'untrusted' | 'unsupported';
  /** A clause. */
  readonly reason: string;
}

export const refusal = (cause: Refusal['cause'], reason: string): Refusal => ({ cause, reason });
const untrusted = (reason: string): Refusal => refusal('untrusted', reason);
const signedWith = (what: string, algorithm: string): Refusal =>
  refusal('unsupported', `${what} is signed with ${algorithm}, which is not accepted`);

/**
 * A revocation counts if it is at hand, but none is demanded.
 * @param roots DER certificates that are trusted, and any CRLs; null checks only the signature, with the certificate that the token carries
 * @param renewedAt the time of a later time-stamp that covers this one
 * @returns who issued it, or why it is refused; never throws
 */
export function verifyOutsideToken(
  token: TimeStampToken,
  roots: readonly Uint8Array[] | null,
  renewedAt: PosixSeconds | null = null,
): TokenIssuer | Refusal {
  const given = roots === null ? NO_DATA : readValidationData(roots);
  const carried = readValidationData(token.signer.certificates);
  const { signers, paths, fault } = new StampValidator(given.certificates, given, carried).examine(token);
  const [signer] = signers;
  if (signer === undefined) return unsigned(token, given.certificates);
  const name = signer.subjectName.label;
  if (roots === null) {
    const own = findSignerFault([signer], token.seconds);
    return own === null ? { name, expires: signer.notAfter } : explainFault(own, name);
  }
  if (fault !== null) return explainFault(fault, name);
  const found = paths.map(({ links }) => findRevoked(links, token.seconds, renewedAt)?.revoked);
  const sound = paths.filter((_path, at) => found[at] === undefined);
  if (sound.length > 0) return { name, expires: Math.max(...sound.map(({ path }) => endOf(path))) };
  return explainRevocation(found[0] as RevokedCertificate);
}

function unsigned(token: TimeStampToken, roots: readonly ForeignCertificate[]): Refusal {
  const found = checkSignature(token, roots);
  if (typeof found === 'object') return signedWith('it', found.notJudged);
  return found === 'wrong'
    ? refusal('damaged', 'its signature is wrong')
    : untrusted(
        "its signer's certificate is neither in the token nor among the given roots, or cannot be read",
      );
}

function explainFault(found: PathFault, signer: string): Refusal {
  const which = `the certificate "${found.name}"`;
  const notCertified = `its signer "${signer}" is not certified by any of the given roots`;
  switch (found.fault) {
    case 'noIssuer':
    case 'untrustedRoot':
      return untrusted(`${notCertified}; the certificate of "${found.name}" is needed`);
    case 'rootIsNoCa':
      return untrusted(`${notCertified}; ${which} is not marked as that of a CA`);
    case 'constraint':
      return untrusted(`${notCertified}; the constraints in ${which} rule it out`);
    case 'purpose':
      return untrusted(`${which} is not for time-stamping, as RFC 3161 defines that`);
    case 'expired':
      return untrusted(`${which} had expired on ${posixLabel(found.at)}`);
    case 'notYetValid':
      return untrusted(`${which} was not valid before ${posixLabel(found.at)}`);
    case 'algorithm':
      return signedWith(which, found.algorithm);
    case 'criticalExtension':
      return refusal(
        'unsupported',
        `${which} has the critical extension ${found.extension}, which is not understood`,
      );
  }
}

const explainRevocation = ({ name, at, reason }: RevokedCertificate): Refusal =>
  untrusted(`the certificate "${name}" was revoked on ${posixLabel(at)} (${reason ?? 'no reason given'})`);
