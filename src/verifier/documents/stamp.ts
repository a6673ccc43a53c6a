/** A time-stamp that was found in a file, and the comparison of its imprint with the bytes that it should cover. */

import { equalBytes } from '#base/bytes.js';
import type { TaiNs } from '#base/time/types.js';
import type { Reason } from '#evidence/reasons/reason.js';
import { readToken, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { hashNameOf, mlDsaNamedBy, notJudged, SHAKE_256, tokenHashes } from '#evidence/token/algorithms.js';
import { readTstInfo } from '#evidence/token/tst-info.js';
import type { Link } from './matching/detached.js';
import type { Hashed } from './hashed.js';
import type { LaterRevisions } from './pdf/revisions.js';
import { algorithmNotJudged, outcomeOfFault, outcomes } from './outcomes.js';
import type { Fault, Outcome, StampKind } from './rows.js';
import type { Content } from './source.js';
import type { HashName } from '#base/crypto.js';
import { oids } from '#base/oids.js';
import { octetsOf, valuesOf, type SignerInfo } from './signatures/signed-data.js';

export interface Imprint {
  readonly hashOid: string;
  readonly digest: Uint8Array;
  /** SHAKE256 is judged only under an ML-DSA signature, for which RFC 9882 fixes its length. */
  readonly isShakeOfMlDsa?: boolean;
}

/** The digest of the document among the signed attributes. @throws DerError */
export const imprintOfSigner = ({ digestOid, algorithm, signed }: SignerInfo): Imprint => ({
  hashOid: digestOid,
  digest: octetsOf(valuesOf(signed, oids.messageDigest)[0]),
  isShakeOfMlDsa: digestOid === SHAKE_256 && mlDsaNamedBy(algorithm.content) !== undefined,
});

/** Undefined if the hash function cannot be computed here. */
export const hashOfImprint = ({ hashOid, isShakeOfMlDsa }: Imprint): HashName | undefined =>
  isShakeOfMlDsa === true ? 'shake256' : hashNameOf(hashOid);

export interface FoundStamp {
  readonly kind: StampKind;
  readonly bytes: Uint8Array;
  readonly token: TimeStampToken;
  readonly time: TaiNs;
  /** Why the token is not shown to be for this document; null if it is. */
  readonly fault: Fault | null;
  /** The tokens among the attributes of a signature whose bytes it has hashed. */
  readonly coveredTokens?: readonly Uint8Array[];
  /** It has hashed the whole stamp file `link.via`, and not only the value of a signature in that file. */
  readonly coversVia?: boolean;
}

interface Place {
  /** The bytes of the document that the stamp has hashed. Without them, the stamp dates nothing. */
  readonly hashed?: Hashed | undefined;
  /** The length of the PDF's revision that the stamp covers, if bytes follow it. */
  readonly revisionEnd?: number | undefined;
  /** What those bytes did. */
  readonly later?: LaterRevisions;
  /** The token file or detached signature in which it was found; absent if that was the document itself. */
  readonly link?: Link;
  /** The name of the ZIP file that it stamps, if the document lies in that file. */
  readonly zip?: string;
  /** The certificates, CRLs and OCSP responses of its signature, and those of its PDF, unverified. */
  readonly carried?: readonly (readonly Uint8Array[])[];
  /** How that file was matched with the document. */
  readonly remarks?: readonly Reason[] | undefined;
}

export type StampFinding = (FoundStamp | Fault) & Place;

/** A signature without a time-stamp. It dates nothing, and so gets no row, but it may show an edit. */
export interface BareSignature extends Place {
  readonly comparison: 'matches' | 'differs' | 'impossible';
}

export type Found = StampFinding | BareSignature;

export const isBareSignature = (found: Found): found is BareSignature => 'comparison' in found;
export const isFinding = (found: Found): found is StampFinding => !isBareSignature(found);
/** Whether the bytes that a stamp or a signature covers do not match it. */
export const isAltered = (found: Found): boolean =>
  isFinding(found) ? findFault(found)?.answer === 'altered' : found.comparison === 'differs';

/** Other findings stay the objects that they are, because callers compare them with `outcomes`. */
export const withCarried = (found: Found, items: readonly Uint8Array[]): Found =>
  items.length > 0 && ('token' in found || isBareSignature(found))
    ? { ...found, carried: [...(found.carried ?? []), items] }
    : found;

export const withHashed = (found: Found, hashed: Hashed): Found =>
  'token' in found ? { ...found, hashed } : found;

export const isStamp = (finding: StampFinding): finding is StampFinding & FoundStamp => 'token' in finding;

/** Why the finding is no stamp of this document; null if it is one. */
export const findFault = (finding: StampFinding): Fault | null =>
  isStamp(finding) ? finding.fault : finding;

/** Whether it is a stamp whose document is not here. Its clock is judged, because a TSA has its tokens but never the documents. */
export const isWithoutDocument = (finding: StampFinding): boolean =>
  isStamp(finding) && finding.fault?.answer === 'contentMissing';

/** The time of a stamp matters only if the stamp may match its document. */
export const hasClockJudged = (stamp: FoundStamp): boolean =>
  stamp.fault === null || stamp.fault.answer === 'notShown' || isWithoutDocument(stamp);

/** The bytes of the document, or why there are none to compare. */
export type Subject = Content | Outcome;

/** A hash function that is not judged can show a change, but not that there was none. */
export async function compareDigest(
  imprint: Imprint,
  subject: Subject,
  mismatch: Outcome = outcomes.documentChanged,
): Promise<Fault | null> {
  if ('answer' in subject) return subject;
  const name = hashOfImprint(imprint);
  if (name !== undefined && !equalBytes(imprint.digest, await subject.digest(name))) return mismatch;
  return weakHash(imprint);
}

export const weakHash = ({ hashOid, isShakeOfMlDsa }: Imprint): Fault | null =>
  hashOid in tokenHashes || isShakeOfMlDsa === true
    ? null
    : { ...algorithmNotJudged(notJudged(hashOid).notJudged), hidesNoEdit: hashNameOf(hashOid) !== undefined };

export async function checkStampToken(
  kind: StampKind,
  found: Uint8Array,
  compare: (imprint: Imprint) => Promise<Outcome | null>,
): Promise<StampFinding> {
  // A finding is kept longer than its file, and a view would keep all the bytes of that file.
  const bytes = new Uint8Array(found);
  const token = readToken(bytes);
  if ('fault' in token) return outcomeOfFault(token);
  return { kind, bytes, token, time: token.time, fault: await compare(readTstInfo(token.info)) };
}
