/** Later revisions that viewers may read in different ways. The reader must not call any of them unchanged. */

import test from 'ava';
import { replaced } from '../../../../support/verifier/documents/documents.js';
import { compared, contract } from '../../../../support/verifier/documents/pdf-edits.js';
import {
  appendRevision,
  newPdf,
  pdfBytes,
  pdfText,
  stream,
  xrefFormats,
  type Objects,
  type RevisionOptions,
} from '../../../../support/verifier/documents/pdf-updates.js';

/** A string that looks like an object to a reader who begins inside it. */
const stringWith = (number: number): string => `(\n${number} 0 obj\n(hidden)\nendobj\n)`;

/** Nothing refers to object 30, or to the objects 16 and 17 that the revisions add. */
const stamped = newPdf({ ...contract, 30: stringWith(17) });
const added = { 16: '(new)' };

type Format = RevisionOptions['format'] & string;

const withObjects = (objects: Objects, format: Format = 'table'): Buffer =>
  appendRevision(stamped, objects, { format });

/** Adds an object, and replaces text in that revision only. */
const edited = (format: Format, from: string | RegExp, to: string): Buffer =>
  Buffer.concat([stamped, replaced(withObjects(added, format).subarray(stamped.length), from, to)]);

/** Makes the last table name the first place where the object seems to begin. */
function pointedAtFirst(file: Buffer, number: number): Buffer {
  const offset = String(file.indexOf(`${number} 0 obj`)).padStart(10, '0');
  return replaced(file, new RegExp(`(?<=\\n${number} 1\\n)\\d{10}`), offset);
}

/** The stamped revision names the section of the later one as its own. */
function pointingForward(file: Buffer): Buffer {
  const [later = ''] = /\d+(?=\n%%EOF\n$)/.exec(pdfText(file)) ?? [];
  return replaced(file, /(?<=startxref\n)\d+/, later);
}

async function doubtAbout(file: Uint8Array, revision: Uint8Array = stamped): Promise<string> {
  const result = await compared(revision, file);
  return result.verdict === 'cannotTell' ? result.reason.en : result.verdict;
}

test('a later revision that only adds an unused object changes nothing, in every format', async (t) => {
  for (const format of xrefFormats) t.is(await doubtAbout(withObjects(added, format)), 'unchanged');
});

const withParameters = (parameters: string): Buffer =>
  edited('stream', '/Filter', `/DecodeParms ${parameters} /Filter`);

const files: readonly (readonly [cause: string, file: Buffer])[] = [
  ['an overlong object number', edited('table', '\n16 1\n', `\n${2 ** 23} 1\n`)],
  ['an overlong object number', edited('table', '/Root 1 0 R', `/Root ${2 ** 32 + 1} 0 R`)],
  ['an overlong word', edited('table', '/Size', `/Long ${'1'.repeat(10_000)} /Size`)],
  ['a table begins with a free object 1', withObjects({ 1: null })],
  ['a trailer is not a dictionary', edited('table', /trailer\n.*/, 'trailer\n(none)')],
  ['it has no cross-reference section', edited('table', /startxref\n\d+/, 'startxref\n0')],
  ['no cross-reference section at offset', edited('stream', '/XRef', '/Other')],
  ['a cross-reference section lies outside its revision', pointingForward(withObjects(added))],
  ['/W is not an array', edited('stream', '/W [1 4 2]', '/W 7')],
  ['an unknown type of cross-reference entry', edited('stream', '/W [1 4 2]', '/W [4 1 2]')],
  ['no line feed', edited('stream', 'stream\n', 'stream ')],
  ['/DecodeParms is not a dictionary', withParameters('1')],
  ['an incomplete row', withParameters('<< /Predictor 12 /Columns 4 >>')],
  ['an unknown predictor', withParameters('<< /Predictor 12 /Columns 2 >>')],
  ['/Root is not a reference', edited('table', '/Root 1 0 R', '/Encrypt << >> /Root << >>')],
  ['/Size shrinks', edited('table', '/Size 31', '/Size 17')],
  ['object 4 is only a reference', withObjects({ 4: '13 0 R' })],
  ['another object stands in place of an array', withObjects({ 14: '(none)' })],
  ['object 4 is not where it is listed', edited('objectStream', '/Index [0 1 16 1', '/Index [0 1 4 1')],
  [
    'an object stream has a wrong index',
    withObjects({ 16: stream('17 0 17 2 1 2', '/Type /ObjStm /N 2 /First 10') }),
  ],
  ['object 17 lies outside its revision', pointedAtFirst(withObjects({ 17: '(new)' }), 17)],
  ['are used twice', pointedAtFirst(withObjects({ 16: stringWith(18), 18: '(new)' }), 18)],
];

test('a later revision that is malformed or ambiguous gives "cannot tell", with its cause', async (t) => {
  for (const [cause, file] of files) {
    const doubt = await doubtAbout(file);
    t.true(doubt.includes(cause), `${cause}: ${doubt}`);
  }
});

test('nothing is compared if the stamp ends inside a revision, or the file does not begin with its header', async (t) => {
  const file = withObjects(added);
  t.regex(await doubtAbout(file, stamped.subarray(0, -20)), /the stamp does not end where a revision ends/);
  const shifted = (pdf: Buffer): Buffer => Buffer.concat([pdfBytes('\n'), pdf]);
  t.regex(await doubtAbout(shifted(file), shifted(stamped)), /bytes before the header/);
});

test('an encryption that is only probably the same gives "cannot tell"', async (t) => {
  const encrypted = (entries: string) => ({
    trailer: `/Root 1 0 R /Encrypt << /Filter /Other ${entries} >>`,
  });
  const revision = newPdf(contract, encrypted(''));
  const file = appendRevision(revision, added, encrypted('/Length null'));
  t.regex(await doubtAbout(file, revision), /a null entry was added or removed/);
});
