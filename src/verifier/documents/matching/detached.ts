/** Compares a token file or a detached signature with the document to which it is linked. */

import type { TaiNs } from '#base/time/types.js';
import type { Reason } from '#evidence/reasons/reason.js';
import { checkSignatures } from '../signatures/cades.js';
import type { Digests } from './digests.js';
import { SIGNED_CONTENT, WHOLE_FILE, type Hashed } from '../hashed.js';
import { recallWith } from '../memory.js';
import { gravest, outcomeOfError, outcomes, unlessUnreadable, unstampedBytes } from '../outcomes.js';
import { canonicalText, matchingLineEnd } from './parts.js';
import type { Outcome } from '../rows.js';
import { signatureFault } from '../signatures/signature.js';
import { readSignerInfo, type SignedData } from '../signatures/signed-data.js';
import { Content, sliceOf, withOpenFile, withSource, type ByteSource, type DocumentFile } from '../source.js';
import { imprintOf, readStampFile, type StampFile } from '../stamp-file.js';
import {
  compareDigest,
  checkStampToken,
  isFinding,
  weakHash,
  withHashed,
  type Found,
  type FoundStamp,
  type Imprint,
  type StampFinding,
  type Subject,
} from '../stamp.js';

export interface Link {
  readonly stampFile: DocumentFile;
  /** The file that got the stamp file. An identical file may borrow the link. */
  readonly document: DocumentFile;
  /** The detached signature or the older token that it covers, and that in turn covers the document. */
  readonly via?: DocumentFile;
  /** Null if only the names speak for the pair. */
  readonly hashed: Hashed | null;
  /** The ZIP file that holds the stamp file. */
  readonly container: DocumentFile | undefined;
  /** It lies beside the document. A stamp file from another folder or ZIP file may come from somebody else. */
  readonly isOwn: boolean;
  /** It lies beside the document and bears its full name, so a mismatch is a sign of an edit. */
  readonly bearsFullName: boolean;
  /** The times that its tokens state. Nothing has verified them. */
  readonly times: readonly TaiNs[];
  readonly remarks?: readonly Reason[] | undefined;
}

export interface OpenDocument {
  readonly file: DocumentFile;
  readonly source: ByteSource;
  readonly digests: Digests;
}

interface Comparison
  extends Pick<StampFinding, 'hashed' | 'revisionEnd' | 'remarks'>, Pick<FoundStamp, 'coveredTokens'> {
  readonly fault: Outcome | null;
  /** The token has hashed the whole stamp file through which it covers the document. */
  readonly coversVia?: boolean;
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
  const found = await checkSignatures(
    data,
    data.content === null ? subject : new Content([data.content]),
    fault,
  );
  const findings = data.content === null ? found : found.map((one) => withHashed(one, SIGNED_CONTENT));
  return !findings.some(isFinding) || trailingBytes === 0
    ? findings
    : [...findings, unstampedBytes(trailingBytes)];
}

async function checkPair(file: StampFile, { via }: Link, document: OpenDocument): Promise<readonly Found[]> {
  if (file.is === 'unreadable') return [file.outcome];
  if (file.is === 'cades') {
    const { content, fault, ...place } =
      (await signedContent(file.data, document)) ?? wholeDocument(document);
    return (await checkStampFile(file, content, fault)).map((finding) => ({ ...finding, ...place }));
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
  if (part !== undefined) return { ...part, fault: part.fault ?? weakHash(imprint) };
  const fault = await compareDigest(imprint, wholeDocument(document).content);
  const lineEnd = await matchingLineEnd(imprint, document.source);
  return lineEnd === null ? { fault } : { fault, remarks: [{ code: 'LINE_ENDS_DIFFER', lineEnd }] };
}

async function compareVia(imprint: Imprint, via: DocumentFile, document: OpenDocument): Promise<Comparison> {
  const part = await document.digests.match(imprint, via);
  const file = await read(via);
  if (part === undefined) return { fault: outcomes.documentChanged };
  const coversVia = part.hashed.kind === 'whole';
  if (file.is === 'cades') {
    const { content, fault, ...rest } = (await signedContent(file.data, document)) ?? wholeDocument(document);
    const ofSignature = await signatureFault(
      file.data,
      readSignerInfo(file.data.signers[part.signer ?? 0]),
      content,
    );
    // A token over the whole file covers the signer's certificate too, so the key cannot be replaced.
    const isExcused = coversVia && ofSignature === outcomes.keyReplaceable;
    const gravestFault = gravest(isExcused ? null : ofSignature, fault, weakHash(imprint));
    return { ...rest, fault: gravestFault, coversVia, coveredTokens: part.coveredTokens ?? [] };
  }
  const inner = imprintOf(file);
  const comparison =
    inner === null ? { fault: outcomes.documentChanged } : await compareToken(inner, document);
  return { ...comparison, fault: comparison.fault ?? weakHash(imprint), coversVia };
}

interface SignedContent extends Comparison {
  readonly content: Content;
  readonly hashed: Hashed;
}

const wholeDocument = ({ file, source, digests }: OpenDocument): SignedContent => ({
  content: digests.contentOf(file, source),
  hashed: WHOLE_FILE,
  fault: null,
});

/** The bytes of the file that a detached signature signs; null if there are none. Never throws. */
export async function findSignedBytes(
  signature: DocumentFile,
  file: DocumentFile,
  digests: Digests,
): Promise<Hashed | null> {
  const find = async (): Promise<Hashed | undefined> => {
    const stampFile = await read(signature);
    if (stampFile.is !== 'cades') return undefined;
    const signed = await withOpenFile(file, (source) =>
      signedContent(stampFile.data, { file, source, digests }),
    );
    return signed?.hashed;
  };
  return (await unlessUnreadable(recallWith(file, 'signed by', [signature], find))) ?? null;
}

/** The form of the document that a detached signature signs; null if there is none. @throws DerError, LimitError, ReadError */
async function signedContent(data: SignedData, document: OpenDocument): Promise<SignedContent | null> {
  const { file, source, digests } = document;
  const imprint = imprintOf({ is: 'cades', data, trailingBytes: 0 });
  const isSigned = async ({ content }: Pick<SignedContent, 'content'>): Promise<boolean> =>
    (
      await (imprint
        ? compareDigest(imprint, content)
        : signatureFault(data, readSignerInfo(data.signers[0]), content))
    )?.answer !== 'altered';
  if (await isSigned(wholeDocument(document))) return wholeDocument(document);
  const hashed = imprint && (await digests.match(imprint, file))?.hashed;
  if (hashed?.kind === 'pdf' && hashed.gap === undefined)
    return {
      content: new Content([sliceOf(source, 0, hashed.end)]),
      hashed,
      fault: null,
      revisionEnd: hashed.end,
    };
  const text = await canonicalText(source);
  if (text === null || !(await isSigned(text))) return null;
  return {
    content: text.content,
    hashed: WHOLE_FILE,
    ...(text.isText
      ? { fault: null, remarks: [{ code: 'SIGNED_AS_TEXT' }] }
      : { fault: outcomes.signedAsText }),
  };
}
