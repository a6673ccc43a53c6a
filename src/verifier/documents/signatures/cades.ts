/** Finds the time-stamps of CMS signatures (ETSI EN 319 122-1, TS 101 733), in a file of their own or in a PDF, and checks what each covers. */

import { concat } from '#base/bytes.js';
import { context, encode, oid, Tag, type DerElement } from '#base/der.js';
import { compareBytes, toDer } from '#evidence/renewal/to-der.js';
import { hashNameOf } from '#evidence/token/algorithms.js';
import { itemsInCms } from '#evidence/validity/containers.js';
import { requireFewSignatures } from '../limits.js';
import { gravest, outcomes, unlessUnreadable, unsupported } from '../outcomes.js';
import type { Fault, Outcome, StampKind } from '../rows.js';
import { signatureFault } from './signature.js';
import { readSignerInfo, valuesOf, type SignedData, type SignerInfo } from './signed-data.js';
import { Content } from '../source.js';
import {
  compareDigest,
  checkStampToken,
  isStamp,
  withCarried,
  type BareSignature,
  type Found,
  type Imprint,
  type Subject,
} from '../stamp.js';
import {
  ARCHIVE_V2,
  ARCHIVE_V3,
  attributesUnderArchiveV2,
  attributesUnderArchiveV3,
  hashIndexesOf,
} from './archived-attributes.js';

const COUNTERSIGNATURE = '1.2.840.113549.1.9.6';
const EVIDENCE_RECORDS = ['1.2.840.113549.1.9.16.2.49', '1.2.840.113549.1.9.16.2.50'];

/** Where a token was found. */
interface Placement {
  readonly data: SignedData;
  readonly signer: SignerInfo;
  readonly subject: Subject;
  readonly token: Uint8Array;
}

type Comparison = (imprint: Imprint, placement: Placement) => Promise<Outcome | null>;

const notSupported =
  (name: string): Comparison =>
  () =>
    Promise.resolve(unsupported(name));

/** By the type of the attribute that holds the token. */
const stampTypes: Readonly<Record<string, readonly [StampKind, Comparison]>> = {
  '1.2.840.113549.1.9.16.2.14': [
    'signature',
    (imprint, { signer }) => compareDigest(imprint, new Content([signer.signature]), outcomes.otherSignature),
  ],
  '1.2.840.113549.1.9.16.2.20': ['content', (imprint, { subject }) => compareDigest(imprint, subject)],
  '1.2.840.113549.1.9.16.2.25': ['archive', notSupported('CAdES-X type 1')],
  '1.2.840.113549.1.9.16.2.26': ['archive', notSupported('CAdES-X type 2')],
  '1.2.840.113549.1.9.16.2.27': ['archive', notSupported('CAdES-A version 1')],
  [ARCHIVE_V2]: ['archive', compareArchiveV2],
  [ARCHIVE_V3]: ['archive', compareArchiveV3],
};

/**
 * @param outerFault why `subject` is not tied to the document, if it only stands for it
 * @throws DerError, LimitError, ReadError
 */
export async function checkSignatures(
  data: SignedData,
  subject: Subject,
  outerFault: Outcome | null = null,
): Promise<readonly Found[]> {
  const findings: Found[] = [];
  const queue = data.signers.map((element) => ({ element, subject, inherited: outerFault }));
  for (const { element, subject, inherited } of queue) {
    requireFewSignatures(queue.length);
    const signer = readSignerInfo(element);
    if (valuesOf(signer.unsigned, ...EVIDENCE_RECORDS).length > 0) findings.push(unsupported('CAdES-E-ERS'));
    const tokens = tokensOf(signer);
    const countersignatures = valuesOf(signer.unsigned, COUNTERSIGNATURE);
    if (tokens.length === 0) findings.push(await checkBareSignature(data, signer, subject, inherited));
    if (tokens.length + countersignatures.length === 0) continue;
    requireFewSignatures(findings.length + tokens.length);
    const fault = gravest(inherited, await signatureFault(data, signer, subject));
    for (const { type, kind, compare, token } of tokens) {
      // The other kinds cover the document itself, so they hold even where the signature cannot be judged.
      const isRelevant = kind === 'signature' || (kind === 'archive' && fault?.answer === 'altered');
      const finding = await checkStampToken(kind, token, async (imprint) =>
        gravest(isRelevant ? fault : inherited, await compare(imprint, { data, signer, subject, token })),
      );
      const isSound = isStamp(finding) && finding.fault === null;
      findings.push(isSound ? { ...finding, coveredTokens: tokensUnder(type, signer, token) } : finding);
    }
    for (const element of countersignatures)
      queue.push({ element, subject: new Content([signer.signature]), inherited: fault });
  }
  const items = itemsInCms(data.bytes);
  return findings.map((found) => withCarried(found, items));
}

/** A signature covers its signed attributes, and so the content time-stamps. An archive time-stamp covers some unsigned attributes too. */
function tokensUnder(type: string, signer: SignerInfo, token: Uint8Array): readonly Uint8Array[] {
  const signed = stampTypes[type]?.[0] === 'content' ? [] : signer.signed;
  const inVersion2 = type === ARCHIVE_V2 ? attributesUnderArchiveV2(signer, token) : [];
  const inVersion3 = type === ARCHIVE_V3 ? attributesUnderArchiveV3(signer, token) : [];
  return tokensOf({ signed, unsigned: [...inVersion2, ...inVersion3] }).map((one) => one.token);
}

/** No answer rests on such a signature, so one that cannot be read must not fail the document. */
async function checkBareSignature(
  data: SignedData,
  signer: SignerInfo,
  subject: Subject,
  inherited: Outcome | null,
): Promise<BareSignature> {
  const own = await unlessUnreadable(signatureFault(data, signer, subject));
  const fault: Fault | null = gravest(own ?? null, inherited);
  if (fault?.answer === 'altered') return { comparison: 'differs' };
  const isCompared = own !== undefined && (fault === null || fault.hidesNoEdit === true);
  return { comparison: isCompared ? 'matches' : 'impossible' };
}

/** Whether a signer has a stamp, or a countersignature, which may have one. @throws DerError */
export const hasStamps = ({ signers }: SignedData): boolean =>
  signers
    .map(readSignerInfo)
    .some((signer) => tokensOf(signer).length + valuesOf(signer.unsigned, COUNTERSIGNATURE).length > 0);

/** The tokens of all signers, unverified. @throws DerError */
export const stampTokensIn = ({ signers }: SignedData): readonly Uint8Array[] =>
  signers.flatMap((signer) => tokensOf(readSignerInfo(signer)).map(({ token }) => token));

/** The tokens among the attributes that the value of the signature covers. */
export const signedTokensOf = ({ signed }: SignerInfo): readonly Uint8Array[] =>
  tokensOf({ signed, unsigned: [] }).map(({ token }) => token);

const tokensOf = ({
  signed,
  unsigned,
}: Pick<SignerInfo, 'signed' | 'unsigned'>): readonly {
  type: string;
  kind: StampKind;
  compare: Comparison;
  token: Uint8Array;
}[] =>
  [...signed, ...unsigned].flatMap(({ type, values }) => {
    const known = stampTypes[type];
    return known === undefined
      ? []
      : values.map((value) => ({ type, kind: known[0], compare: known[1], token: tokenIn(value) }));
  });

/** Some programs wrap the token in an octet string. */
const tokenIn = ({ tag, content, bytes }: DerElement): Uint8Array =>
  tag === Tag.octetString ? content : bytes;

type Encoding = (element: Pick<DerElement, 'bytes'>) => Uint8Array;
const encodings: readonly Encoding[] = [({ bytes }) => bytes, ({ bytes }) => toDer(bytes)];

/** Programs disagree on the bytes under an archive time-stamp. So a match of any reading counts, and none does not prove a change. */
async function compareReadings(
  imprint: Imprint,
  readings: (encoding: Encoding) => readonly Content[],
): Promise<Outcome | null> {
  for (const encoding of encodings)
    for (const reading of readings(encoding)) {
      const fault = await compareDigest(imprint, reading, outcomes.archiveUnmatched);
      if (fault !== outcomes.archiveUnmatched) return fault;
    }
  return outcomes.archiveUnmatched;
}

/** EN 319 122-1 §5.5.3. The index lists hashes of certificates and revocation data, which are not judged here. */
async function compareArchiveV3(
  imprint: Imprint,
  { data, signer, subject, token }: Placement,
): Promise<Outcome | null> {
  const hash = hashNameOf(imprint.hashOid);
  if ('answer' in subject || hash === undefined) return compareDigest(imprint, subject);
  const index = hashIndexesOf(token);
  const head = [oid(data.contentType), await subject.digest(hash)];
  return compareReadings(imprint, (encoding) => [
    new Content([...head, ...[...signer.fields, ...index].map(encoding)]),
  ]);
}

/** TS 101 733 §6.4.1. Its editions differ on whether the header of the unsigned attributes is included. */
async function compareArchiveV2(
  imprint: Imprint,
  { data, signer, subject, token }: Placement,
): Promise<Outcome | null> {
  if ('answer' in subject) return subject;
  const earlier = attributesUnderArchiveV2(signer, token);
  return compareReadings(imprint, (encoding) => {
    const detached = data.content === null ? subject.parts : [];
    const head = [
      encoding(data.encapsulated),
      ...detached,
      ...[...data.validationData, ...signer.fields].map(encoding),
    ];
    const attributes = earlier.map(encoding);
    return [concat(attributes), concat(attributes.toSorted(compareBytes))]
      .flatMap((list) => [encode(context(1, true), list), list])
      .map((tail) => new Content([...head, tail]));
  });
}
