/** Compares a token file or a detached signature with the document that it was paired with. */

import type { TaiNs } from '#base/time/types.js';
import type { Reason } from '#evidence/reasons/reason.js';
import { checkSignatures } from '../signatures/cades.js';
import type { Digests } from './digests.js';
import { recallWith } from '../memory.js';
import { gravest, outcomeOfError, outcomes, unstampedBytes } from '../outcomes.js';
import { canonicalText, matchingLineEnd } from './parts.js';
import type { Outcome } from '../rows.js';
import { signatureFault } from '../signatures/signature.js';
import { readSignerInfo, type SignedData } from '../signatures/signed-data.js';
import { Content, sliceOf, withSource, type ByteSource, type DocumentFile } from '../source.js';
import { imprintOf, readStampFile, type StampFile } from '../stamp-file.js';
import {
  compareDigest,
  checkStampToken,
  isFinding,
  weakHash,
  type Found,
  type Imprint,
  type Subject,
} from '../stamp.js';

export interface Link {
  readonly stampFile: DocumentFile;
  /** The detached signature or the older token that it covers, and that in turn covers the document. */
  readonly via?: DocumentFile;
  /** Absent if only the names speak for the pair. */
  readonly isMatched?: true;
  /** It is named after the document. Absent if it was found by its hash alone. */
  readonly isNamed?: true;
  /** It bears the document's full name, and no numbered namesake explains that name. So a mismatch is a sign of an edit. */
  readonly claimsDocument?: boolean;
  /** It matches another file that was given under the same name. */
  readonly isOfTwin?: true;
  /** The time that a matching token states. Nothing has verified it. */
  readonly claimedTime?: TaiNs;
  readonly remarks?: readonly Reason[] | undefined;
}

export interface OpenDocument {
  readonly file: DocumentFile;
  readonly source: ByteSource;
  readonly digests: Digests;
}

interface Comparison {
  readonly fault: Outcome | null;
  readonly revisionEnd?: number | undefined;
  readonly remarks?: readonly Reason[] | undefined;
}

const read = async (file: DocumentFile): Promise<StampFile> =>
  (await withSource(file, (source) => readStampFile(file.name, source))) ?? {
    is: 'unreadable',
    outcome: outcomes.notCades,
  };

/** Never throws, whatever the files hold. @param document or why it cannot be read */
export async function checkLink(link: Link, document: OpenDocument | Outcome): Promise<readonly Found[]> {
  const { stampFile, via = stampFile } = link;
  const examining =
    'answer' in document
      ? read(stampFile).then((file) => checkStampFile(file, document))
      : recallWith(document.file, 'stamp file', [stampFile, via], async () =>
          checkPair(await read(stampFile), link, document),
        );
  const findings = await examining.catch((error: unknown): readonly Found[] => [outcomeOfError(error)]);
  return findings.map((finding) => ({
    ...finding,
    link,
    remarks: finding.remarks ?? link.remarks,
  }));
}

/** @param subject is used unless the file holds its document @throws DerError, LimitError, ReadError */
export async function checkStampFile(
  file: StampFile,
  subject: Subject,
  fault: Outcome | null = null,
): Promise<readonly Found[]> {
  if (file.is === 'unreadable') return [file.outcome];
  if (file.is === 'token')
    return [await checkStampToken('token', file.bytes, (imprint) => compareDigest(imprint, subject))];
  const { data, trailingBytes } = file;
  const findings = await checkSignatures(
    data,
    data.content === null ? subject : new Content([data.content]),
    fault,
  );
  return !findings.some(isFinding) || trailingBytes === 0
    ? findings
    : [...findings, unstampedBytes(trailingBytes)];
}

async function checkPair(file: StampFile, { via }: Link, document: OpenDocument): Promise<readonly Found[]> {
  if (file.is === 'unreadable') return [file.outcome];
  if (file.is === 'cades') {
    const { content, fault, revisionEnd, remarks } =
      (await signedContent(file.data, document)) ?? wholeDocument(document);
    return (await checkStampFile(file, content, fault)).map((finding) => ({
      ...finding,
      revisionEnd,
      remarks,
    }));
  }
  let comparison: Comparison = { fault: null };
  const finding = await checkStampToken('token', file.bytes, async (imprint) => {
    comparison = await (via === undefined
      ? compareToken(imprint, document)
      : compareVia(imprint, via, document));
    return comparison.fault;
  });
  return [{ ...finding, ...comparison }];
}

async function compareToken(imprint: Imprint, document: OpenDocument): Promise<Comparison> {
  const part = await document.digests.match(imprint, document.file);
  if (part !== undefined) return { fault: part.fault ?? weakHash(imprint), revisionEnd: part.revisionEnd };
  const fault = await compareDigest(imprint, wholeDocument(document).content);
  const lineEnd = await matchingLineEnd(imprint, document.source);
  return lineEnd === null ? { fault } : { fault, remarks: [{ code: 'LINE_ENDS_DIFFER', lineEnd }] };
}

async function compareVia(imprint: Imprint, via: DocumentFile, document: OpenDocument): Promise<Comparison> {
  const part = await document.digests.match(imprint, via);
  const file = await read(via);
  if (part === undefined) return { fault: outcomes.documentChanged };
  if (file.is === 'cades') {
    const { content, fault, ...rest } = (await signedContent(file.data, document)) ?? wholeDocument(document);
    const ofSignature = await signatureFault(
      file.data,
      readSignerInfo(file.data.signers[part.signer ?? 0]),
      content,
    );
    // A token over the whole file covers the signer's certificate too, so the key cannot be replaced.
    const isExcused = part.kind === 'whole' && ofSignature === outcomes.keyReplaceable;
    return { ...rest, fault: gravest(isExcused ? null : ofSignature, fault, weakHash(imprint)) };
  }
  const inner = imprintOf(file);
  const comparison =
    inner === null ? { fault: outcomes.documentChanged } : await compareToken(inner, document);
  return { ...comparison, fault: comparison.fault ?? weakHash(imprint) };
}

interface SignedContent extends Comparison {
  readonly content: Content;
}

const wholeDocument = ({ file, source, digests }: OpenDocument): SignedContent => ({
  content: digests.contentOf(file, source),
  fault: null,
});

/** The form of the document that a detached signature signs; null if there is none. @throws DerError, LimitError, ReadError */
export async function signedContent(data: SignedData, document: OpenDocument): Promise<SignedContent | null> {
  const { file, source, digests } = document;
  const imprint = imprintOf({ is: 'cades', data, trailingBytes: 0 });
  const isSigned = async ({ content }: Pick<SignedContent, 'content'>): Promise<boolean> =>
    (
      await (imprint
        ? compareDigest(imprint, content)
        : signatureFault(data, readSignerInfo(data.signers[0]), content))
    )?.answer !== 'altered';
  if (await isSigned(wholeDocument(document))) return wholeDocument(document);
  const { kind, revisionEnd = 0 } = (imprint && (await digests.match(imprint, file))) ?? {};
  if (kind === 'revision')
    return { content: new Content([sliceOf(source, 0, revisionEnd)]), fault: null, revisionEnd };
  const text = await canonicalText(source);
  if (text === null || !(await isSigned(text))) return null;
  return {
    content: text.content,
    ...(text.isText
      ? { fault: null, remarks: [{ code: 'SIGNED_AS_TEXT' }] }
      : { fault: outcomes.signedAsText }),
  };
}
