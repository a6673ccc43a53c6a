/** Embeds files in a sample PDF contract, as a forger would. It uses none of the product's code for reading or writing PDFs. */

import { contract } from './pdf-edits.js';
import {
  appendRevision,
  deflatedStream,
  emptyStamp,
  fillStamp,
  newPdf,
  pdfText,
  withEntries,
  type Objects,
  type RevisionOptions,
} from './pdf-updates.js';
import { askOn } from './documents.js';

/** Of the TAA whose certificate no. 6 release 0.13.0 printed into the sample `printed-certificate.pdf`. */
export const PRINTED_FINGERPRINT = 'c2739d551cba944c7a9e356ad191af9bf7dfbd42d63951c18cf799ca8637090b';

/** By name: the bytes of a file, or its whole stream object. */
export type Attached = Readonly<Record<string, Uint8Array | string>>;

const FIRST_OBJECT = 2_000;

/** The contract's catalog, and the objects of the attachments. Like PDF/A, the catalog lists each attachment twice. */
function attachmentObjects(files: Attached): Objects {
  const objects: Objects = {};
  const references: string[] = [];
  const leaves: string[] = [];
  for (const [i, [name, data]] of Object.entries(files).entries()) {
    const number = FIRST_OBJECT + 2 * i;
    objects[number] = `<< /Type /Filespec /F (${name}) /EF << /F ${number + 1} 0 R >> >>`;
    objects[number + 1] =
      typeof data === 'string' ? data : deflatedStream(pdfText(data), '/Type /EmbeddedFile');
    references.push(`${number} 0 R`);
    leaves.push(`(${name}) ${number} 0 R`);
  }
  const entries = `/AF [${references.join(' ')}] /Names << /EmbeddedFiles << /Names [${leaves.join(' ')}] >> >>`;
  return { ...objects, 1: withEntries(contract[1] ?? '', entries) };
}

export const contractWith = (files: Attached, options: RevisionOptions = {}): Buffer =>
  newPdf({ ...contract, ...attachmentObjects(files) }, options);

/** @param pdf a PDF of `contractWith`, which gets a revision with other attachments */
export const withAttachments = (pdf: Uint8Array, files: Attached): Buffer =>
  appendRevision(pdf, attachmentObjects(files));

/** Appends a document time-stamp to any PDF with a cross-reference table. */
export function stamped(pdf: Uint8Array): Promise<Buffer> {
  const trailer = [...pdfText(pdf).matchAll(/\/Root \d+ 0 R/g)].at(-1)?.[0] ?? '';
  return fillStamp(appendRevision(pdf, { 1_500: emptyStamp }, { trailer }), askOn(1));
}
