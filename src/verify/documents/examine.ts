/** Recognises the format of one file, finds its time-stamps, and compares them with their document. No evidence is needed for that. */

import { latin1Of } from '../../base/bytes.js';
import { oid, Tag } from '../../base/der.js';
import { oids } from '../../base/oids.js';
import { decodedText, isPadding, MAX_TOKEN_BYTES } from '../token/envelope.js';
import { tokenFaults } from '../token/faults.js';
import { examineSignatures } from './cades.js';
import { LimitError, MAX_CADES_BYTES } from './limits.js';
import { outcomeOfError, outcomeOfFault, outcomes, unstampedBytes, unsupported } from './outcomes.js';
import { isCadesName, isTokenName } from './pairing.js';
import { examinePdf } from './pdf.js';
import type { Outcome } from './rows.js';
import { readSignedData } from './signed-data.js';
import {
  CHUNK_BYTES,
  Content,
  readBetween,
  withSource,
  type ByteSource,
  type DocumentFile,
} from './source.js';
import { compareDigest, examineToken, isStamp, type Finding, type Subject } from './stamp.js';

/** A PDF has its header within this many bytes. */
const HEAD_BYTES = 1_024;
const SIGNED_DATA = latin1Of(oid(oids.signedData));

/** Lists the files that may be the document of a detached stamp. */
type Candidates = () => readonly DocumentFile[];

/** @returns at least one finding; never throws, whatever the file holds */
export async function examineFile(file: DocumentFile, candidates: Candidates): Promise<readonly Finding[]> {
  try {
    const findings = await withSource(file, (source) => examineSource(file.name, source, candidates));
    return findings.length > 0 ? findings : [outcomes.noStamp];
  } catch (error) {
    return [outcomeOfError(error)];
  }
}

const isSignedData = (bytes: Uint8Array): boolean =>
  bytes[0] === Tag.sequence && latin1Of(bytes.subarray(0, 17)).includes(SIGNED_DATA);

async function examineSource(
  name: string,
  source: ByteSource,
  candidates: Candidates,
): Promise<readonly Finding[]> {
  if (isTokenName(name))
    return source.size > MAX_TOKEN_BYTES
      ? [outcomeOfFault(tokenFaults.tooLarge)]
      : examineTokenFile(await source.read(0, source.size), candidates);
  const head = await readBetween(source, 0, HEAD_BYTES);
  // People open such a file as a PDF, so an answer about anything else in it would mislead them.
  const isPdfName = /\.pdf$/i.test(name);
  if (isSignedData(head) || isCadesName(name))
    return isPdfName ? [outcomes.notPdf] : examineCades(source, candidates);
  const text = latin1Of(head);
  if (text.startsWith('PK\x03\x04') && !isPdfName)
    return /\.(asic[es]?|sc[es])$/i.test(name) || text.includes('vnd.etsi.asic') ? [unsupported('ASiC')] : [];
  // Other containers, such as tar, may begin with a PDF whose ranges do not count from their start.
  const headerAt = text.indexOf('%PDF-');
  if (headerAt === 0 || (headerAt > 0 && isPdfName)) return examinePdf(source, headerAt);
  if (!isPdfName) return /^(\xef\xbb\xbf)?\s*</.test(text) ? examineXml(source) : [];
  // The header is stamped too, so damage to it is an alteration.
  const findings = await examinePdf(source, 0);
  return findings.length > 0 ? findings : [outcomes.notPdf];
}

/** A signature stands at the beginning or at the end of its XML file. */
async function examineXml(source: ByteSource): Promise<readonly Outcome[]> {
  for (const start of [0, source.size - CHUNK_BYTES]) {
    const text = new TextDecoder().decode(await readBetween(source, start, start + CHUNK_BYTES));
    if (/uri\.etsi\.org\/01903|www\.w3\.org\/2000\/09\/xmldsig/.test(text)) return [unsupported('XAdES')];
  }
  return [];
}

const examineTokenFile = (bytes: Uint8Array, candidates: Candidates): Promise<readonly Finding[]> =>
  examineDetached(candidates, async (subject) => [
    await examineToken('token', bytes, (imprint) => compareDigest(imprint, subject)),
  ]);

async function examineCades(source: ByteSource, candidates: Candidates): Promise<readonly Finding[]> {
  if (source.size > MAX_CADES_BYTES) throw new LimitError(`${MAX_CADES_BYTES / 1e6} MB for CAdES`);
  const file = await source.read(0, source.size);
  if (!isSignedData(file) && file.length > MAX_TOKEN_BYTES)
    throw new LimitError(`${MAX_TOKEN_BYTES / 1e6} MB for CAdES as text`);
  const bytes = isSignedData(file) ? file : decodedText(file);
  if (bytes === null || !isSignedData(bytes)) return [outcomes.notCades];
  const data = readSignedData(bytes);
  if (data.contentType === oids.timeStampToken) return examineTokenFile(bytes, candidates);
  const findings = await (data.content === null
    ? examineDetached(candidates, (subject) => examineSignatures(data, subject))
    : examineSignatures(data, new Content([data.content])));
  const rest = bytes.subarray(data.bytes.length);
  return findings.length === 0 || rest.every(isPadding)
    ? findings
    : [...findings, unstampedBytes(rest.length)];
}

/** Takes the first candidate that the stamps are for. If there is none, the document is altered, unless a candidate was unreadable. */
async function examineDetached(
  candidates: Candidates,
  examine: (subject: Subject) => Promise<readonly Finding[]>,
): Promise<readonly Finding[]> {
  let fallback: readonly Finding[] | undefined;
  for (const file of candidates()) {
    const naming = (findings: readonly Finding[]): readonly Finding[] =>
      findings.map((finding) => (isStamp(finding) ? { ...finding, document: file.name } : finding));
    try {
      const findings = naming(await withSource(file, (source) => examine(new Content([source]))));
      if (findings.some((finding) => isStamp(finding) && finding.fault?.answer !== 'altered'))
        return findings;
      fallback ??= findings;
    } catch (error) {
      fallback = naming(await examine(outcomeOfError(error)));
    }
  }
  return fallback ?? examine(outcomes.contentMissing);
}
