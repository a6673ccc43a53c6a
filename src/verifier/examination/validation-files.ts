/** Finds the loose certificates, CRLs and OCSP responses among the files of a check. They count for all documents, and are never roots. */

import { latin1Of } from '#base/bytes.js';
import { contentKey } from '#base/caches/remember.js';
import { decodePem } from '#base/pem.js';
import { textOf } from '#base/unicode.js';
import { readToken } from '#evidence/time-stamp-token.js';
import { unlessMalformed } from '#evidence/token/tst-info.js';
import {
  examineValidationFile,
  isBinary,
  MAX_ITEMS,
  MAX_OF_ZIP,
  tooMuch,
  type ValidationFile,
} from '#evidence/validity/containers.js';
import { MAX_CRL_BYTES } from '#evidence/validity/crl.js';
import { countItems, joinData, listsIn, type ValidationData } from '#evidence/validity/validation-data.js';
import type { Folder } from '../documents/folder.js';
import { recall } from '../documents/memory.js';
import { addTo, folderOf, isListName, isValidationName } from '../documents/names.js';
import { outcomeOfError } from '../documents/outcomes.js';
import type { Outcome } from '../documents/rows.js';
import { readSignedData } from '../documents/signatures/signed-data.js';
import { readBetween, withOpenFile, type ByteSource, type DocumentFile } from '../documents/source.js';
import type { LooseData } from '../documents/validity/certificate-gatherer.js';

const HEAD_BYTES = 128;
const PEM_BLOCKS = /-----BEGIN (CERTIFICATE|X509 CRL)-----[\w+/=\s]+-----END \1-----/g;

/**
 * Reads a file that is such data, or a damaged one. Anybody can put a certificate into a document, which must
 * not take that document out of the check.
 * @param isMeant by its name, or by the reader's word. Only then may text surround the blocks, as OpenSSL
 *   writes it, and only then is a damaged file told from a document
 * @returns null for a document, a token or a signature
 */
export function examineIfValidationData(
  file: Uint8Array,
  isMeant: boolean,
  most = Infinity,
): ValidationFile | null {
  if (latin1Of(file.subarray(0, 5)) === '%PDF-') return null;
  if (!isBinary(file) && !isMeant && textOf(file).replace(PEM_BLOCKS, '').trim() !== '') return null;
  const examined = examineValidationFile(file, most);
  if (examined.count > 0 && holdsSignature(file)) return null;
  if (isMeant) return examined;
  return examined.fault === null && (!isBinary(file) || isOnlyItems(file, examined)) ? examined : null;
}

/** Any DER file may have a certificate somewhere inside. This one is nothing but items, or a bundle of them. */
function isOnlyItems(file: Uint8Array, { data }: ValidationFile): boolean {
  const length = [...data.certificates, ...listsIn(data)].reduce((sum, { der }) => sum + der.length, 0);
  const bundle = unlessMalformed(() => readSignedData(file));
  return bundle === null ? file.length - length <= '\r\n'.length : bundle.bytes.length === file.length;
}

/** Null unless the whole file is such data. */
export function recogniseValidationData(file: Uint8Array, isMeant: boolean): ValidationData | null {
  const examined = examineIfValidationData(file, isMeant, MAX_ITEMS);
  return examined?.fault === null ? examined.data : null;
}

/** A token or a signature carries certificates too, and is no file of certificates. */
function holdsSignature(file: Uint8Array): boolean {
  if (isBinary(file)) return isSigned(file);
  const text = textOf(file);
  if (!text.includes('-----BEGIN')) return !('fault' in readToken(file));
  return decodePem(text).some(({ label, der }) => ['PKCS7', 'CMS'].includes(label) && isSigned(der));
}

function isSigned(der: Uint8Array): boolean {
  const data = unlessMalformed(() => readSignedData(der));
  // A TSA's response has its token one level down.
  return data === null ? !('fault' in readToken(der)) : data.signers.length > 0 || data.content !== null;
}

async function beginsLikeDerOrPem(source: ByteSource): Promise<boolean> {
  const head = await readBetween(source, 0, HEAD_BYTES);
  return isBinary(head) || textOf(head).trimStart().startsWith('-----BEGIN');
}

export interface ValidationFiles extends LooseData {
  readonly found: ReadonlyMap<DocumentFile, ValidationData>;
  /** The files that are not read whole. Each needs a line, because a revocation may be in the rest. */
  readonly unreadable: ReadonlyMap<DocumentFile, Outcome>;
}

/** What the files of one ZIP file may still take. A copy of an earlier file takes nothing. */
class ZipRoom {
  #bytes: number = MAX_OF_ZIP.bytes;
  #items: number = MAX_OF_ZIP.items;
  readonly #seen = new Map<string, ValidationFile | null>();

  examine(file: Uint8Array, isMeant: boolean): ValidationFile | null {
    const key = `${isMeant} ${contentKey(file)}`;
    if (!this.#seen.has(key)) this.#seen.set(key, this.#examineNew(file, isMeant));
    return this.#seen.get(key) ?? null;
  }

  #examineNew(file: Uint8Array, isMeant: boolean): ValidationFile | null {
    if (file.length > this.#bytes) return isMeant ? tooMuch : null;
    const examined = examineIfValidationData(file, isMeant, Math.min(MAX_ITEMS, this.#items));
    if (examined === null) return null;
    this.#bytes -= file.length;
    this.#items -= examined.count;
    return examined;
  }
}

/** A file or a ZIP file that exceeds its limit takes no room from another. Never throws. */
export async function readValidationFiles(
  files: readonly DocumentFile[],
  containers: Folder['containers'] = new Map(),
): Promise<ValidationFiles> {
  const found = new Map<DocumentFile, ValidationData>();
  const unreadable = new Map<DocumentFile, Outcome>();
  const rooms = new Map([...new Set(containers.values())].map((zip) => [zip, new ZipRoom()]));
  /** By the id of a list, the folders and ZIP files in which it lies, each with its final separator. */
  const places = new Map<string, string[]>();
  for (const file of files) {
    const zip = containers.get(file);
    const { data, fault } = await readLooseFile(file, zip && rooms.get(zip));
    // A damaged certificate that merely lies nearby may be the reader's own for TLS, and hides no revocation.
    if (fault !== null && (file.isNeighbour !== true || isListName(file.name))) unreadable.set(file, fault);
    if (data === null || countItems(data) === 0) continue;
    found.set(file, data);
    for (const { id } of listsIn(data))
      addTo(places, id, zip === undefined ? folderOf(file.name) : `${zip.name}/`);
  }
  const isAround: LooseData['isAround'] = ({ id }, document) =>
    places.get(id)?.some((place) => `${document}/`.startsWith(place)) === true;
  return { found, unreadable, data: joinData(...found.values()), isAround };
}

async function readLooseFile(
  file: DocumentFile,
  room: ZipRoom | undefined,
): Promise<{ readonly data: ValidationData | null; readonly fault: Outcome | null }> {
  const isMeant = isValidationName(file.name);
  const examine = async (source: ByteSource): Promise<ValidationFile | null> => {
    if (source.size > (room === undefined ? MAX_CRL_BYTES : MAX_OF_ZIP.bytes))
      return isMeant ? tooMuch : null;
    if (!isMeant && !(await recall(file, 'DER or PEM', () => beginsLikeDerOrPem(source)))) return null;
    const bytes = await source.read(0, source.size);
    return room === undefined
      ? examineIfValidationData(bytes, isMeant, MAX_ITEMS)
      : room.examine(bytes, isMeant);
  };
  try {
    const examined = await withOpenFile(file, examine);
    if (examined?.fault == null) return { data: examined?.data ?? null, fault: null };
    // Such as a private key in a `.pem` file, which is a document like any other.
    const isOtherFile = examined.fault.code === 'NO_VALIDATION_DATA' && !isListName(file.name);
    return {
      data: examined.data,
      fault: isOtherFile ? null : { answer: 'unreadable', reasons: [examined.fault] },
    };
  } catch (error) {
    const fault = outcomeOfError(error);
    return { data: null, fault: isMeant ? fault : null };
  }
}
