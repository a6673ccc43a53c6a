/**
 * Defines fuzz targets for the file parsers of `taactl check`. Every input must get a row in the result, and only the bytes that were
 * stamped may get a Yes.
 */

import { readSignedData } from '#verifier/documents/signatures/signed-data.js';
import { replaced, rowsOf, sample } from '../verifier/documents/documents.js';
import { zipOf } from '../verifier/documents/zip.js';
import { must, type FuzzTarget } from './target.js';

const pdfs = ['stamped.pdf', 'signed.pdf', 'signed-then-stamped.pdf'].map(sample);
const withoutLastContents = (pdf: Uint8Array): Buffer => replaced(pdf, /(.*\/Contents <)[^>]*/s, '$1');
const stampedParts = pdfs.map(withoutLastContents);
const invoice = sample('invoice.txt');

function target(
  name: string,
  file: string,
  corpus: readonly Uint8Array[],
  isIntact: (input: Uint8Array) => boolean,
  beside = {},
): FuzzTarget {
  return {
    name,
    // The mutations rely on `slice` to copy, which that of a Buffer does not.
    corpus: corpus.map((bytes) => new Uint8Array(bytes)),
    run: async (input) => {
      const rows = await rowsOf({ [file]: input, ...beside });
      must(rows.length > 0, 'a row');
      if (rows.some(({ answer, isExtended }) => answer === 'yes' && !isExtended))
        must(isIntact(input), 'a yes only for the stamped bytes');
      return rows[0]?.answer ?? '';
    },
  };
}

/** The first revision of the PDF that was signed and then stamped is intact by itself. */
const isStampedPdf = (input: Uint8Array): boolean =>
  [...stampedParts, ...pdfs.map((pdf) => withoutLastContents(pdf.subarray(0, input.length)))].some((part) =>
    part.equals(withoutLastContents(input)),
  );

export const documentTargets: readonly FuzzTarget[] = [
  target('pdf', 'a.pdf', pdfs, isStampedPdf),
  target(
    'cades',
    'a.p7m',
    ['attached.p7m', 'plain-rsa.p7m', 'no-attributes.p7m', 'archived.p7m'].map(sample),
    (input) => invoice.equals(readSignedData(input).content ?? new Uint8Array(0)),
  ),
  target(
    'zip',
    'a.zip',
    [
      zipOf([
        ['a.txt', replaced(invoice, '1', '9')],
        ['a.txt.tsr', sample('invoice.txt.tsr')],
      ]),
    ],
    () => false,
  ),
  target('detached-stamp', 'a.p7s', [sample('invoice.txt.p7s')], () => false, {
    a: replaced(invoice, '1', '9'),
  }),
];
