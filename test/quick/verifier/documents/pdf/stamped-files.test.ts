/** Tests that genuine stamped PDFs and ZIP files with unusual structures get the right result rows from a check. */

import test from 'ava';
import { askOn, rowsOf, tokenOver, type Files } from '../../../../support/verifier/documents/documents.js';
import { contract, Draft, edits, type Edit } from '../../../../support/verifier/documents/pdf-edits.js';
import { handlers, protect } from '../../../../support/verifier/documents/pdf-protection.js';
import {
  appendRevision,
  fillStamp,
  newPdf,
  pdfBytes,
  xrefFormats,
  type RevisionOptions,
} from '../../../../support/verifier/documents/pdf-updates.js';
import { unicodePathField, zipOf } from '../../../../support/verifier/documents/zip.js';

const answersOf = async (files: Files): Promise<string> =>
  (await rowsOf(files)).map(({ answer }) => answer).join(' ');

async function stampedTwice(edit: Edit | undefined, options: RevisionOptions): Promise<Files> {
  const draft = new Draft();
  draft.prepareStamp();
  const first = await fillStamp(draft.saveOnto(newPdf(contract, options), options), askOn(1));
  edit?.(draft);
  draft.prepareStamp();
  return { 'a.pdf': await fillStamp(draft.saveOnto(first, options), askOn(2)) };
}

test('a protected PDF may be stamped again, and a fresh stamp does not hide an edit', async (t) => {
  for (const format of xrefFormats) {
    const options = { format, protection: protect(handlers['AES-256']) };
    t.is(
      await answersOf(await stampedTwice(edits.unchanged['contents that are written again'], options)),
      'yes yes',
    );
    t.is(await answersOf(await stampedTwice(edits.changed['another amount'], options)), 'changed yes');
  }
});

test('the MAC in the trailer of a PDF is not taken for a stamp', async (t) => {
  const trailer = '/Root 1 0 R /AuthCode << /MACLocation /Standalone /ByteRange [0 10 16 90] /MAC <3000> >>';
  for (const format of xrefFormats) {
    const draft = new Draft();
    // The stamp is the first object after the trailer, and its field comes later.
    draft.prepareStamp();
    const update = appendRevision(
      newPdf(contract, { format, trailer }),
      { 16: draft.objects[16] ?? '' },
      { format },
    );
    t.is(await answersOf({ 'a.pdf': await fillStamp(update, askOn(1)) }), 'yes', format);
  }
});

test('a token for the first of 1,000 revisions matches, and one more revision is refused by the name of the limit', async (t) => {
  const first = newPdf(contract);
  const update = (previous: number, start: number): string =>
    `xref\n0 1\n0000000000 65535 f \ntrailer << /Size 16 /Root 1 0 R /Prev ${previous} >>\nstartxref\n${start}\n%%EOF\r\n`;
  const rowWith = async (revisions: number): Promise<string> => {
    let text = '';
    for (let count = 1, previous = first.lastIndexOf('\nxref') + 1; count < revisions; count++) {
      const start = first.length + text.length;
      text += update(previous, start);
      previous = start;
    }
    const [row] = await rowsOf({
      'a.pdf': Buffer.concat([first, pdfBytes(text)]),
      'a.pdf.tsr': tokenOver(first),
    });
    return `${row?.answer}: ${row?.reason.en}`;
  };
  t.regex(await rowWith(1_000), /^yes/);
  t.regex(await rowWith(1_001), /^cannotTell.*limit of 1000 cross-reference sections/);
});

test('a file in a ZIP file has the name of its Unicode path field, unless that is outdated or would hide the file', async (t) => {
  const nameWith = async (extra: Uint8Array): Promise<string> =>
    (await rowsOf({ 'a.zip': zipOf([['___.txt', pdfBytes('text'), extra]]) })).map(({ file }) => file).join();
  const field = unicodePathField('___.txt', '請求書.txt');
  t.is(await nameWith(field), 'a.zip/請求書.txt');
  t.is(
    await nameWith(Buffer.concat([Buffer.from('5554010003', 'hex'), field, Buffer.alloc(3)])),
    'a.zip/請求書.txt',
  );
  for (const ignored of [
    unicodePathField('old.txt', '請求書.txt'),
    unicodePathField('___.txt', ''),
    unicodePathField('___.txt', 'Thumbs.db'),
    Buffer.from(field).fill(2, 4, 5),
    Buffer.from(field).fill(0xff, 9, 10),
    field.subarray(0, 7),
  ])
    t.is(await nameWith(ignored), 'a.zip/___.txt');
});
