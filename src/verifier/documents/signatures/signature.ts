/**
 * Decides whether the value of a signature ties a time-stamp to a document. A signature time-stamp covers only that value, so the
 * signature must verify down to the document's bytes. Who signed is not judged.
 */

import { berReader } from '#base/ber.js';
import { concat, equalBytes } from '#base/bytes.js';
import { holdsDigestInfo, tokenDigest } from '#base/crypto.js';
import { DerError, encode, octetString, oid, sequence, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';
import { toDer } from '#evidence/renewal/to-der.js';
import {
  isNamed,
  readSignerId,
  readUnitCertificate,
  type UnitCertificate,
} from '#evidence/time-stamp-token.js';
import {
  hashNameOf,
  isSignedWith,
  schemeOf,
  SHA_1,
  unjudgedKey,
  type SignatureScheme,
} from '#evidence/token/algorithms.js';
import { unlessMalformed } from '#evidence/token/tst-info.js';
import { isRsaWithUsualExponent } from '#evidence/validity/keys.js';
import { LimitError, MAX_CADES_BYTES } from '../limits.js';
import { algorithmNotJudged, gravest, outcomes } from '../outcomes.js';
import type { Outcome } from '../rows.js';
import { childrenOf, octetsOf, oidOf, valuesOf, type SignedData, type SignerInfo } from './signed-data.js';
import { Content } from '../source.js';
import { compareDigest, imprintOfSigner, type Subject } from '../stamp.js';

const SIGNING_CERTIFICATE = '1.2.840.113549.1.9.16.2.12';
/** Real signatures carry up to a few dozen certificates. */
const MAX_CERTIFICATES = 200;

/** @returns null if the signature value can be of no other document than `subject` @throws DerError, LimitError, ReadError */
export async function signatureFault(
  data: SignedData,
  signer: SignerInfo,
  subject: Subject,
): Promise<Outcome | null> {
  if (signer.signedElement === undefined)
    return 'answer' in subject ? subject : verifySignature(data, signer, [await readWhole(subject)]);
  const [, second] = valuesOf(signer.signed, oids.messageDigest);
  if (second !== undefined) throw new DerError('it signs more than one digest');
  const stored = encode(Tag.set, signer.signedElement.content);
  // RFC 5652 signs the attributes in DER, but some programs sign them in the order in which they store them.
  const fault = await verifySignature(data, signer, [stored, unlessMalformed(() => toDer(stored)) ?? stored]);
  if (fault?.answer === 'altered') return fault;
  return gravest(await compareDigest(imprintOfSigner(signer), subject), fault);
}

async function readWhole({ parts }: Content): Promise<Uint8Array> {
  if (parts.reduce((sum, { size }) => sum + size, 0) > MAX_CADES_BYTES)
    throw new LimitError(`${MAX_CADES_BYTES / 1e6} MB for a signature without signed attributes`);
  return concat(await Promise.all(parts.map((part) => part.read(0, part.size))));
}

/** @param messages the encodings of what may have been signed */
async function verifySignature(
  data: SignedData,
  signer: SignerInfo,
  messages: readonly Uint8Array[],
): Promise<Outcome | null> {
  const scheme = schemeOf(signer.digestOid, signer.algorithm.content);
  if ('notJudged' in scheme) return algorithmNotJudged(scheme.notJudged);
  const certificates = data.certificates
    .slice(0, MAX_CERTIFICATES)
    .flatMap(({ bytes }) => readUnitCertificate(bytes) ?? []);
  const covered = await coveredCertificate(signer, certificates);
  const id = { ...readSignerId(berReader(signer.id.bytes)), certificateHash: null };
  const named = [covered, certificates.find((one) => isNamed(id, one))].filter((one) => one !== undefined);
  if (named[0] === undefined) return outcomes.certificateMissing;
  const certificate = named.find(({ spki }) =>
    messages.some((message) =>
      [isSignedWith, isSignedWithoutNull].some((verify) => verify(scheme, spki, message, signer.signature)),
    ),
  );
  if (certificate === undefined) {
    const algorithm = unjudgedKey(named[0].spki);
    return algorithm === null ? outcomes.signatureWrong : algorithmNotJudged(algorithm);
  }
  // For any new document, a forger can compute a key under which the stamped value verifies: with ECDSA by key recovery, with RSA by
  // choosing the exponent. That fails if the signed attributes hold the hash of the key's certificate, or if the exponent is fixed. ML-DSA
  // signs the hash of its own key.
  const isBound =
    certificate === covered || scheme.mlDsa !== undefined || isRsaWithUsualExponent(certificate.spki);
  return isBound ? null : outcomes.keyReplaceable;
}

/** Some signers leave the NULL parameter out of the DigestInfo. OpenSSL refuses that, but validators such as EU DSS accept it. */
const isSignedWithoutNull = (
  { hashes, pssSaltBytes }: SignatureScheme,
  spki: Uint8Array,
  message: Uint8Array,
  signature: Uint8Array,
): boolean =>
  pssSaltBytes === undefined &&
  hashes.some((hash) =>
    holdsDigestInfo(
      spki,
      sequence(sequence(oid(oids[hash])), octetString(tokenDigest(hash, message))),
      signature,
    ),
  );

/** The certificate whose hash is among the signed attributes (RFC 5035), as CAdES and PAdES demand. */
async function coveredCertificate(
  { signed }: SignerInfo,
  certificates: readonly UnitCertificate[],
): Promise<UnitCertificate | undefined> {
  const [newer] = valuesOf(signed, oids.signingCertificateV2);
  const reference = unlessMalformed(() => {
    const [list] = childrenOf(newer ?? valuesOf(signed, SIGNING_CERTIFICATE)[0]);
    const [first, second] = childrenOf(childrenOf(list)[0]);
    return first?.tag === Tag.sequence
      ? { hash: hashNameOf(oidOf(childrenOf(first)[0])), digest: octetsOf(second) }
      : { hash: hashNameOf(newer === undefined ? SHA_1 : oids.sha256), digest: octetsOf(first) };
  });
  if (reference?.hash === undefined) return undefined;
  for (const certificate of certificates)
    if (equalBytes(reference.digest, await new Content([certificate.der]).digest(reference.hash)))
      return certificate;
  return undefined;
}
