/** Tests that a later revision of a PDF is never called unchanged if it is malformed, or if viewers may read it in different ways. */

import test from 'ava';
import { asClauses } from '#evidence/messages/render.js';
import { replaced } from '../../../../support/verifier/documents/documents.js';
import { compared, contract } from '../../../../support/verifier/documents/pdf-edits.js';
import {
  appendRevision,
  newPdf,
  pdfBytes,
  pdfText,
  stream,
  withEntries,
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

/** The new object stands behind the table that lists it. */
function withObjectBehindTable(): Buffer {
  const object = '16 0 obj\n(new)\nendobj\n';
  const moved = pdfText(withObjects(added))
    .replace(object, '')
    .replace(/startxref\n\d+(?=\n%%EOF\n$)/, `${object}startxref\n${stamped.length}`);
  return pointedAtFirst(pdfBytes(moved), 16);
}

/** The stamped revision names the section of the later one as its own. */
function pointingForward(file: Buffer): Buffer {
  const [later = ''] = /\d+(?=\n%%EOF\n$)/.exec(pdfText(file)) ?? [];
  return replaced(file, /(?<=startxref\n)\d+/, later);
}

async function doubtAbout(file: Uint8Array, revision: Uint8Array = stamped): Promise<string> {
  const result = await compared(revision, file);
  return result.verdict === 'cannotTell' ? asClauses([result.reason], 'holder').en : result.verdict;
}

test('a later revision that only adds an unused object changes nothing, in every format', async (t) => {
  for (const format of xrefFormats) t.is(await doubtAbout(withObjects(added, format)), 'unchanged');
});

const withParameters = (parameters: string): Buffer =>
  edited('stream', '/Filter', `/DecodeParms ${parameters} /Filter`);

/** The bytes of the stream stand for the objects 16 and 17, which the revision lists as its members. */
function withMembers(data: string, entries: string, revision = stamped): Buffer {
  const file = appendRevision(revision, { 16: '1', 17: '2' }, { format: 'objectStream' });
  const [container = ''] = /<< \/Type \/ObjStm.*?endstream/s.exec(pdfText(file)) ?? [];
  // The same length leaves every offset right.
  return replaced(file, container, stream(data, entries).padEnd(container.length));
}

const MEMBERS = '/Type /ObjStm /N 2 /First 10';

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
  ['object 16 lies outside its revision', withObjectBehindTable()],
  ['no "endobj"', withObjects({ 16: '(one) (two)' })],
  ['no "endstream"', withObjects({ 16: stream('data').replace('/Length 4', '/Length 2') })],
  ['no "endobj"', withObjects({ 16: `${stream('data')} (more)` })],
  ['no "obj"', edited('table', '16 0 obj', '16 0    ')],
  ['no value', withObjects({ 16: '[nul]' })],
  ['no value', withObjects({ 16: '} 1 ]' })],
  ['no value', withObjects({ 16: '[-4 0 R]' })],
  ['no value', withObjects({ 16: '[4 100000 R]' })],
  ['no key', withObjects({ 16: '<< /A 1 x>' })],
  ['no key', withObjects({ 16: '<< /A 1 >x' })],
  ['an unfinished object', withObjects({ 16: '((open)' })],
  ['a wrong escape in a name', withObjects({ 16: '/A#4' })],
  ['a wrong escape in a name', withObjects({ 16: '/A#00' })],
  ['a wrong hexadecimal string', withObjects({ 16: '<4g>' })],
  ['/Length is not a count', withObjects({ 16: stream('').replace('/Length 0', '/Length -1') })],
  ['/Length is not a count', withObjects({ 16: stream('').replace('/Length 0', '/Length 0.5') })],
  ['object 0 is listed twice', edited('table', '\n16 1\n', '\n0 1\n')],
  ['another object stands in place of a dictionary', withObjects({ 7: '(none)' })],
  ['is not where it is listed', edited('table', '16 0 obj', '16 1 obj')],
  ['an object within another, or in a comment', withObjects({ 16: '(trailer << /Root 7 0 R >>)' })],
  ['an object stream has a wrong index', withMembers('16 2 17 4 0 1 2', MEMBERS)],
  ['an object stream has a wrong index', withMembers('16 0 17 0 1 2', MEMBERS)],
  ['damaged compressed data', edited('stream', 'stream\nx', 'stream\ny')],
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

test('an object that the document uses must be the only value of its place in a real object stream', async (t) => {
  const revision = newPdf({
    ...contract,
    1: withEntries(contract[1] ?? '', '/Note 16 0 R'),
    16: '1',
    30: '0',
  });
  const doubtWith = (data: string, entries: string): Promise<string> =>
    doubtAbout(withMembers(data, entries, revision), revision);
  t.is(await doubtWith('16 0 17 2 1 2', MEMBERS), 'unchanged');
  t.regex(await doubtWith('16 0 17 4 1 9 2', MEMBERS), /object 16 holds more than one value/);
  t.regex(await doubtWith('16 0 17 2 1 2', '/N 2 /First 10'), /is not an object stream/);
});

/** Makes the last table point at the line end before the object. */
function pointedAtLineEnd(file: Buffer, number: number): Buffer {
  const offset = String(file.lastIndexOf(`\n${number} 0 obj`)).padStart(10, '0');
  return replaced(file, new RegExp(`(?<=\\n${number} 1\\n)\\d{10}`), offset);
}

/** A revision whose only section is an uncompressed stream with these rows, in hexadecimal. */
function withRows(entries: string, rows: string, earlier: Buffer = stamped): Buffer {
  const [previous = ''] = /\d+(?=\n%%EOF\n$)/.exec(pdfText(earlier)) ?? [];
  const keys = `/Type /XRef /Size 2000 /Root 1 0 R /Prev ${previous} ${entries}`;
  const section = stream(pdfText(Buffer.from(rows, 'hex')), keys);
  return pdfBytes(`${pdfText(earlier)}1999 0 obj\n${section}\nendobj\nstartxref\n${earlier.length}\n%%EOF\n`);
}

const offsetField = (offset: number): string => offset.toString(16).padStart(8, '0');

test('the habits of honest writers raise no doubt about a later revision', async (t) => {
  const first = withRows('/W [1 4 1] /Index []', '');
  const habits = {
    'an offset at the line end before its object': pointedAtLineEnd(withObjects({ 16: '1', 17: '2' }), 17),
    'CR LF before the data of a stream': withObjects({
      16: stream('data').replace('stream\n', 'stream\r\n'),
    }),
    'a predictor that predicts nothing': withParameters('<< /Predictor 1 /Columns 7 >>'),
    'a list of one filter, without parameters': edited(
      'stream',
      '/FlateDecode',
      '[/FlateDecode] /DecodeParms [null]',
    ),
    'rows without a type': withRows('/W [0 4 1] /Index [1999 1]', `${offsetField(stamped.length)}00`),
    'a cross-reference stream that only the next section lists': withRows(
      '/W [1 4 1] /Index [1999 1]',
      `01${offsetField(stamped.length)}00`,
      first,
    ),
    'the words object and trailer in a text': withObjects({ 16: '(an obj in the trailer park)' }),
  };
  for (const [habit, file] of Object.entries(habits)) t.is(await doubtAbout(file), 'unchanged', habit);
});

/** The verdict after a value in the catalog was written again. */
function afterRespelling(old: string, current: string): Promise<string> {
  const catalogWith = (value: string): Objects => ({ 1: withEntries(contract[1] ?? '', `/Note ${value} `) });
  const revision = newPdf({ ...contract, ...catalogWith(old) });
  return doubtAbout(appendRevision(revision, catalogWith(current)), revision);
}

test('a value is unchanged in another spelling, and changed by the least difference', async (t) => {
  const equal = [
    [String.raw`(\n\r\t\b\f\(\)\\\q)`, '<0a0d09080c28295c71>'],
    ['(a(b(c))d)', '<612862286329 2964>'],
    [String.raw`(\))`, '<29>'],
    [String.raw`(\7a\53b\0533\18)`, '<07612b622b330138>'],
    ['(a\\\r\nb\\\rc\\\nd)', '(abcd)'],
    ['<4A4>', '(J@)'],
    ['/A#42#2f', '/#41B#2F'],
    ['[+1 .5 -0.50]', '[1 0.5 -.5]'],
    ['[1%a\r2%b\n3\x004]', '[1 2 3 4]'],
    ['<</A/B/C[true]>>', '<< /C [ true ] /A /B >>'],
  ] as const;
  for (const [old, current] of equal) t.is(await afterRespelling(old, current), 'unchanged', old);

  const different = [
    ['true', 'false'],
    ['null', 'false'],
    ['1', '-1'],
    ['1', '(1)'],
    ['/A', '/B'],
    ['/A', '(A)'],
    ['(a)', '(ab)'],
    ['[1]', '[1 2]'],
    ['[1 2]', '[1]'],
    ['[]', '<< >>'],
    ['<< /A 1 >>', '<< >>'],
    ['<< /A 1 >>', '[1]'],
    ['4 0 R', '<< >>'],
    ['3 0 R', '7 0 R'],
    ['3 0 R', contract[3] ?? ''],
    [contract[12] ?? '', '12 0 R'],
  ] as const;
  for (const [old, current] of different)
    t.is(await afterRespelling(old, current), 'changed', `${old} to ${current}`);
});
