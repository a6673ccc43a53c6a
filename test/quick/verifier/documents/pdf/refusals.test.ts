/** Tests that the PDF parser does not accept faulty files as sound. Each file differs from a sound PDF in one place. */

import test from 'ava';
import { asClauses } from '#evidence/messages/render.js';
import { rowsOf, askOn, replaced, tokenOver } from '../../../../support/verifier/documents/documents.js';
import { compared, contract, Draft } from '../../../../support/verifier/documents/pdf-edits.js';
import {
  appendRevision,
  emptyStamp,
  fillStamp,
  newPdf,
  pdfBytes,
  stream,
  xrefFormats,
} from '../../../../support/verifier/documents/pdf-updates.js';

const stamped = newPdf(contract);

const reasonsOf = async (files: Record<string, Uint8Array>): Promise<readonly string[]> =>
  (await rowsOf(files)).map(({ answer, reason }) => `${answer}: ${reason.en}`);

test('a token that is named like a PDF is unreadable, and vouches for no file beside it', async (t) => {
  const letter = pdfBytes('Dear court');
  const token = tokenOver(letter);
  t.like(await rowsOf({ 'a.txt': letter, 'a.tsr': token }), [{ answer: 'yes' }]);
  const rows = await rowsOf({ 'a.txt': letter, 'a.pdf': token });
  t.false(rows.some(({ answer }) => answer === 'yes'));
  t.like(
    rows.find(({ file }) => file === 'a.pdf'),
    { answer: 'unreadable', reason: { en: 'The file is named like a PDF, but is none.' } },
  );
});

test('an empty document time-stamp is reported even without a range, unlike the space that is reserved for a signature', async (t) => {
  const draft = new Draft();
  draft.prepareStamp();
  const sound = await fillStamp(draft.saveOnto(stamped), askOn(1));
  const reportsEmptySpace = async (dictionary: string): Promise<boolean> => {
    const placeholder = dictionary.replace(/\[ +\]/, '[0 0 0 0]');
    const reasons = await reasonsOf({ 'a.pdf': appendRevision(sound, { 30: placeholder }) });
    return reasons.includes('noStamp: The space for a signature or a time-stamp is empty.');
  };
  const emptySignature = emptyStamp.replace('DocTimeStamp', 'Sig').replace('RFC3161', 'CAdES.detached');
  t.true(await reportsEmptySpace(emptyStamp));
  t.false(await reportsEmptySpace(emptySignature));
});

test('a PDF whose bytes an editor has moved is altered, wherever the stamp stands in its revision', async (t) => {
  const revisions = { first: { 16: emptyStamp }, second: { 16: stream('a certificate'), 17: emptyStamp } };
  for (const format of xrefFormats)
    for (const [place, objects] of Object.entries(revisions)) {
      const prepared = appendRevision(newPdf(contract, { format }), objects, { format });
      const edited = replaced(await fillStamp(prepared, askOn(1)), '10000', '1000000000');
      t.like(await rowsOf({ 'a.pdf': edited }), [{ answer: 'altered' }], `${place} object, ${format}`);
    }
});

/** The cross-reference stream of this revision lists the objects 0, 16 and 1000. */
const updated = appendRevision(stamped, { 16: '(new)' }, { format: 'stream' });

const wrongStreams = [
  ['more rows than its index lists', ' 1000 1]', ']', /a cross-reference stream has the wrong length/],
  [
    'fewer rows than its index lists',
    ' 1000 1]',
    ' 1000 2]',
    /a cross-reference stream has the wrong length/,
  ],
  ['two widths', '/W [1 4 2]', '/W [1 6]', /a wrong \/W or \/Index/],
  ['a field of nine bytes', '/W [1 4 2]', '/W [1 9 2]', /a wrong \/W or \/Index/],
  ['half a pair in its index', ' 1000 1]', ' 1000]', /a wrong \/W or \/Index/],
  ['another filter', '/FlateDecode', '/LZWDecode', /a filter other than FlateDecode/],
  ['two filters', '/FlateDecode', '[/FlateDecode /FlateDecode]', /a filter other than FlateDecode/],
  ['the abbreviation /F', '/Filter', '/F /AHx /Filter', /a filter other than FlateDecode/],
  ['the abbreviation /DP', '/Filter', '/DP << >> /Filter', /a filter other than FlateDecode/],
  ['the predictor of TIFF', '/Filter', '/DecodeParms << /Predictor 2 >> /Filter', /an unusual predictor/],
  ['an unknown predictor', '/Filter', '/DecodeParms << /Predictor 16 >> /Filter', /an unusual predictor/],
  ['three colours', '/Filter', '/DecodeParms << /Predictor 12 /Colors 3 >> /Filter', /an unusual predictor/],
  [
    'components of four bits',
    '/Filter',
    '/DecodeParms << /Predictor 12 /BitsPerComponent 4 >> /Filter',
    /an unusual predictor/,
  ],
] as const;

test('a later revision with a sound cross-reference stream is compared', async (t) => {
  t.like(await compared(stamped, updated), { verdict: 'unchanged' });
});

for (const [what, from, to, reason] of wrongStreams)
  test(`a later revision whose cross-reference stream has ${what} gives "cannot tell"`, async (t) => {
    const update = replaced(updated.subarray(stamped.length), from, to);
    const result = await compared(stamped, Buffer.concat([stamped, update]));
    t.is(result.verdict, 'cannotTell');
    t.regex('reason' in result ? asClauses([result.reason], 'holder').en : '', reason);
  });
