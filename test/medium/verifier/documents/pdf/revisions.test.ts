import test from 'ava';
import { asClauses } from '#evidence/messages/render.js';
import { bytesSource } from '#verifier/documents/source.js';
import { revisionComparer, revisionEnds } from '#verifier/documents/pdf/revisions.js';
import {
  compared,
  contract,
  Draft,
  edits,
  picture,
  type Edit,
} from '../../../../support/verifier/documents/pdf-edits.js';
import {
  appendRevision,
  deflatedStream,
  newPdf,
  pdfBytes,
  pdfText,
  stream,
  xrefFormats,
} from '../../../../support/verifier/documents/pdf-updates.js';

const stamped = newPdf(contract);

async function summary(file: Uint8Array, first = stamped): Promise<string> {
  const result = await compared(first, file);
  return `${result.verdict}: ${'reason' in result ? asClauses([result.reason], 'holder').en : result.additions.join()}`;
}

/** @param prepare what the author did before the stamp */
function afterEdit(edit: Edit | undefined, prepare?: Edit, trailer = '/Root 1 0 R'): Promise<string> {
  const draft = new Draft();
  prepare?.(draft);
  const first = draft.saveOnto(stamped, { trailer });
  edit?.(draft);
  return summary(draft.saveOnto(first, { trailer }), first);
}

for (const [verdict, named] of Object.entries(edits))
  for (const [name, edit] of Object.entries(named))
    test(`a later revision with ${name} gets the verdict ${verdict}`, async (t) => {
      for (const format of xrefFormats) {
        const first = newPdf(contract, { format });
        const draft = new Draft();
        edit(draft);
        t.regex(await summary(draft.saveOnto(first, { format }), first), new RegExp(`^${verdict}`), format);
      }
    });

test('the verdict on later revisions names what was added, or where the change is', async (t) => {
  t.is(await afterEdit(edits.unchanged['validation data']), 'unchanged: validationData');
  t.is(
    await afterEdit(edits.unchanged['a further stamp'], edits.unchanged['validation data']),
    'unchanged: stamp',
  );
  t.is(await afterEdit(edits.unchanged['an invisible signature']), 'unchanged: signature');
  t.is(
    await summary(
      appendRevision(stamped, { 16: '<< /Title (New) >>' }, { trailer: '/Root 1 0 R /Info 16 0 R' }),
    ),
    'unchanged: metadata',
  );
  t.is(await afterEdit(edits.changed['further contents']), 'changed: page 2 differs');
});

test('each revision of a PDF is compared with the last one', async (t) => {
  const draft = new Draft();
  const files = [stamped];
  let file = stamped;
  for (const edit of [
    edits.changed['another amount'],
    edits.visibleSignature['a signature over the amount'],
    edits.unchanged['validation data'],
  ]) {
    edit?.(draft);
    files.push((file = draft.saveOnto(file)));
  }
  const compare = revisionComparer(bytesSource(file));
  const verdicts: string[] = [];
  for (const { length } of files) verdicts.push((await compare(length)).verdict);
  t.deepEqual(verdicts, ['changed', 'visibleSignature', 'unchanged', 'unchanged']);
  t.deepEqual(
    await revisionEnds(bytesSource(file)),
    files.flatMap(({ length }) => [length - 1, length]).slice(0, -1),
  );
});

const prepared: Record<string, readonly [prepare: Edit, edit: Edit, expected: RegExp]> = {
  'the page refers to an object that comes later': [
    (d) => d.replace(7, '13 0 R', '[13 0 R 16 0 R]'),
    (d) => d.add(stream('0 0 9 9 re f')),
    /^changed/,
  ],
  'the contents are also the metadata': [
    (d) => d.extend(1, 'Metadata', '4 0 R'),
    (d) => d.replace(4, '10000', '90000'),
    /^changed/,
  ],
  'the catalog is also the list of pictures': [
    (d) => d.extend(8, 'XObject', '1 0 R'),
    (d) => d.extend(1, 'Metadata', d.add(picture('Paid'))),
    /^changed/,
  ],
  'the length of the contents can be extended': [
    (d) => (d.objects[13] = `<< /Length ${d.add('1')} >>\nstream\nq endstream endobj Q\nendstream`),
    (d) => d.replace(16, '1', '20'),
    /^changed/,
  ],
  'a signature is there to be replaced': [
    (d) => d.fill(15),
    (d) => d.replace(16, '<00>', '<01>'),
    /^changed/,
  ],
  'a text field inherits from an empty signature field': [
    (d) => d.extend(9, 'Parent', '15 0 R'),
    (d) => d.fill(15),
    /^changed/,
  ],
  'a visible widget inherits from an invisible field': [
    (d) => d.replace(3, '11 0 R', '<< /Subtype /Widget /Parent 15 0 R /Rect [0 0 9 9] >>'),
    (d) => d.fill(15),
    /^visible/,
  ],
  'the text of a field waits for its font': [
    (d) => [d.extend(6, 'NeedAppearances', 'true'), d.replace(9, '/F1', '/F#32')],
    (d) => d.replace(6, '/F1', '/F2 5 0 R /F1'),
    /^cannotTell.*a font was added/,
  ],
  'the text of a field waits for a default': [
    (d) => d.replace(9, /\/DA \(.*?\)|\/AP <<.*?>>/g, ''),
    (d) => d.extend(6, 'DA', '(1 g)'),
    /^cannotTell/,
  ],
};
for (const [name, [prepare, edit, expected]] of Object.entries(prepared))
  test(`no rule hides a change of a PDF in which ${name}`, async (t) => {
    t.regex(await afterEdit(edit, prepare), expected);
  });

const WIDGET = '/Subtype /Widget /Rect [0 0 0 0]';

/** Lists the field in the form. If it has a child, the child gets the next number. */
const addToForm =
  (entries: string, child?: string): Edit =>
  (d) => {
    const field = d.add(`<< ${entries} >>`);
    d.replace(6, '/Fields [', `$&${field} `);
    if (child !== undefined)
      d.extend(parseInt(field), 'Kids', `[${d.add(`<< /Parent ${field} ${child} >>`)}]`);
  };

const newFields: readonly (readonly [entries: string, child: string | undefined, expected: string])[] = [
  ['/FT /Sig /T (a)', undefined, 'unchanged: signatureField'],
  ['/FT /Sig /V << /Type /DocTimeStamp >>', undefined, 'unchanged: stamp'],
  ['/FT /Sig /V << >>', WIDGET, 'unchanged: signature'],
  ['/T (Group)', `/FT /Sig /V << >> ${WIDGET}`, 'unchanged: signature'],
  ['/FT /Sig /AP << >>', undefined, 'visibleSignature: visibleField'],
  ['/FT /Sig /AP << >>', WIDGET, 'visibleSignature: signatureField,visibleField'],
  ['/FT /Sig /Subtype /Widget', undefined, 'visibleSignature: visibleSignature'],
  ['/FT /Sig /Rect [0 0 0 0 9]', undefined, 'visibleSignature: visibleSignature'],
  ['/FT /Sig /Rect [/a 0 /b 0]', undefined, 'visibleSignature: visibleSignature'],
  [`/FT /Sig ${WIDGET} /MK << /BG [0] >>`, undefined, 'visibleSignature: visibleField'],
  ['/T (Group)', undefined, 'changed: the form differs'],
  ['/T (Group)', `/FT /Tx /V (Paid) ${WIDGET}`, 'changed: the form differs'],
  ['/T (Group) /AP << >>', `/FT /Sig ${WIDGET}`, 'changed: the form differs'],
  ['/T (Group) /Rect [0 0 0 0]', `/FT /Sig ${WIDGET}`, 'changed: the form differs'],
  ['/FT /Sig', '/Subtype /FreeText /Rect [0 0 99 99]', 'changed: the form differs'],
  ['/FT /Sig /V (Paid)', undefined, 'changed: the form differs'],
  ['/FT /Sig /A << /S /Hide >>', undefined, 'changed: the form differs'],
];

test('a later revision may add only signature fields, alone or in a group, and any that can draw is named', async (t) => {
  for (const [entries, child, expected] of newFields)
    t.is(await afterEdit(addToForm(entries, child)), expected, `${entries}, ${child}`);
});

const nothing: Edit = () => undefined;
const group = addToForm('/T (Group) /Kids []');
const addToGroup =
  (entries: string): Edit =>
  (d) =>
    d.replace(16, '[]', `[${d.add(`<< /Parent 16 0 R ${WIDGET} ${entries} >>`)}]`);
const addSecondFont: Edit = (d) => d.replace(6, '/F1', '/F2 5 0 R /F1');
/** A second annotation on page 2. */
const annotation =
  (entries: string): Edit =>
  (d) =>
    d.replace(14, ']', ` << ${entries} >>]`);
const TEXT_FIELD = '/Subtype /Widget /FT /Tx /Rect [0 0 99 20]';
const WAITS = /^cannotTell.*a font was added for the text/;
const SAME = /^unchanged: $/;

const stories: Record<string, readonly [prepare: Edit, edit: Edit, expected: RegExp]> = {
  'a signature joins a group': [group, addToGroup('/FT /Sig /V << >>'), /^unchanged: signature$/],
  'a text field joins a group': [group, addToGroup('/FT /Tx'), /^changed: the form/],
  'a signature inherits an action': [
    addToForm('/T (Group) /Kids [] /AA << >>'),
    addToGroup('/FT /Sig'),
    /^changed: the form/,
  ],
  'a group gets a value': [group, (d) => d.extend(16, 'V', '<< >>'), /^changed: the form/],
  'a signature field gets a text': [nothing, (d) => d.extend(15, 'V', '(Paid)'), /^changed: the form/],
  'a note inherits from the field that is signed': [
    annotation('/Subtype /FreeText /Parent 15 0 R'),
    (d) => d.fill(15),
    /^changed: the form/,
  ],
  'a signature stands before the old annotations': [
    nothing,
    (d) => d.replace(14, '[', `[${d.add(`<< /FT /Sig /V << >> ${WIDGET} >>`)} `),
    /^unchanged: signature$/,
  ],
  'an annotation moves into an object of its own': [
    annotation('/Subtype /Text'),
    (d) => d.replace(14, /<<.*>>/, d.add('<< /Subtype /Text >>')),
    SAME,
  ],
  'contents gain operators at their end': [
    nothing,
    (d) => (d.objects[13] = stream('BT /F1 14 Tf 5 170 Td (Terms) Tj ET 0 0 99 99 re f')),
    /^changed: page 2/,
  ],
  'a picture gets another frame': [nothing, (d) => d.replace(10, '0 0 100 20]', '0 0 100 9]'), /^changed/],
  'contents are replaced by a copy': [
    nothing,
    (d) => d.replace(7, '13 0 R', d.add(contract[13] ?? '')),
    /^cannotTell.*replaced by a copy/,
  ],
  'a box gains a number': [nothing, (d) => d.replace(2, '200]', '200 9]'), /^changed: the list of pages/],
  'a box is removed': [
    (d) => d.extend(7, 'CropBox', '[0 0 99 99]'),
    (d) => d.replace(7, /\/CropBox.*]/, ''),
    /^changed/,
  ],
  'the default appearance is replaced': [
    (d) => d.extend(6, 'DA', '(0 g)'),
    (d) => d.replace(6, '0 g', '1 g'),
    /^changed: the form/,
  ],
  'a font of the form is removed': [nothing, (d) => d.replace(6, '/F1 5 0 R', ''), /^changed: the form/],
  'the shared fonts are freed': [
    (d) => d.replace(6, /\/DR .*/, '/DR 8 0 R >>'),
    (d) => (d.objects[8] = null),
    /^changed/,
  ],
  'the shared resources lose their fonts': [
    (d) => d.replace(6, /\/DR .*/, '/DR 8 0 R >>'),
    (d) => d.replace(8, '/Font << /F1 5 0 R >>', ''),
    /^changed/,
  ],
  'the shared resources are written again': [
    (d) => d.replace(6, /\/DR .*/, '/DR 8 0 R >>'),
    (d) => d.replace(8, '<<', '<< '),
    SAME,
  ],
  'a note waits for its font': [annotation('/Subtype /FreeText /DA (/F2 9 Tf)'), addSecondFont, WAITS],
  'a caption waits for its font': [
    annotation(`${TEXT_FIELD} /MK << >> /DA (/F2 9 Tf)`),
    addSecondFont,
    WAITS,
  ],
  'a list waits for its font': [annotation(`${TEXT_FIELD} /Opt [] /DA (/F2 9 Tf)`), addSecondFont, WAITS],
  "a text waits for the form's font": [
    (d) => [annotation(`${TEXT_FIELD} /V (a)`)(d), d.extend(6, 'DA', '(/F2 9 Tf)')],
    addSecondFont,
    WAITS,
  ],
  'only a note waits for its font': [
    (d) => [
      annotation('/Subtype /FreeText /DA (/F2 9 Tf)')(d),
      [3, 6].map((number) => d.replace(number, '9 0 R', '')),
    ],
    addSecondFont,
    WAITS,
  ],
  'an empty field names the new font': [annotation(`${TEXT_FIELD} /DA (/F2 9 Tf)`), addSecondFont, SAME],
  'a hidden text names the new font': [
    annotation(`${WIDGET} /FT /Tx /V (a) /DA (/F2 9 Tf)`),
    addSecondFont,
    SAME,
  ],
  'a text with a picture names the new font': [(d) => d.replace(9, '/F1', '/F2'), addSecondFont, SAME],
  'a list of annotations has always had a gap': [(d) => d.replace(14, ']', ' null (a)]'), nothing, SAME],
  'the metadata have always been missing': [(d) => d.extend(1, 'Metadata', '900 0 R'), nothing, SAME],
  'validation data lack a certificate': [
    nothing,
    (d) => d.extend(1, 'DSS', d.add('<< /Certs [900 0 R] >>')),
    /^cannotTell.*object 900 is missing/,
  ],
  'a page has always been listed twice': [
    (d) => d.replace(2, '7 0 R', '3 0 R'),
    nothing,
    /^cannotTell.*tree/,
  ],
};

for (const [name, [prepare, edit, expected]] of Object.entries(stories))
  test(`a PDF in which ${name} gets its verdict`, async (t) => {
    t.regex(await afterEdit(edit, prepare), expected);
  });

test('an object changes with its object stream, although its own entry stays', async (t) => {
  const first = appendRevision(stamped, { 5: contract[5] ?? '' }, { format: 'objectStream' });
  const replaced = stream('5 0 << /BaseFont /Courier >>', '/Type /ObjStm /N 1 /First 4');
  t.regex(await summary(appendRevision(first, { 1000: replaced }), first), /^changed/);
});

test('the catalog may move, if its old number is not used for something else', async (t) => {
  const moved = { 16: contract[1] ?? '' };
  const trailer = '/Root 16 0 R';
  t.regex(await summary(appendRevision(stamped, moved, { trailer })), /^unchanged/);
  t.regex(await summary(appendRevision(stamped, { ...moved, 1: '<< >>' }, { trailer })), /^changed/);
});

test('hints of linearisation that come into force only later are not ignored', async (t) => {
  const stating = (length: number): Buffer =>
    appendRevision(pdfBytes(`%PDF-1.7\n16 0 obj << /Linearized 1 /L ${length} >> endobj\n`), contract);
  const first = stating(appendRevision(stating(1_000), {}).length);
  t.regex(await summary(appendRevision(first, {}), first), /states the later length/);
});

test('the defaults of a form are free only if all its fields are signatures', async (t) => {
  const edit = edits.changed['a replaced font of the form'];
  t.regex(await afterEdit(edit, (d) => [3, 6].map((number) => d.replace(number, '9 0 R', ''))), /^unchanged/);
  t.regex(await afterEdit(edit, (d) => d.replace(6, '9 0 R', '')), /^changed/);
});

test('the numbers of each box of a page may be rounded by 0.000001, unless the box is tiny', async (t) => {
  const moved = (key: string, from: string, to: string): Promise<string> =>
    afterEdit(
      (d) => d.replace(7, from, to),
      (d) => d.extend(7, key, `[0 0 ${from} 100]`),
    );
  for (const key of ['MediaBox', 'CropBox', 'BleedBox', 'TrimBox', 'ArtBox'])
    t.is(await moved(key, '595.303937007874', '595.3039370079'), 'unchanged: ', key);
  t.is(await moved('CropBox', '14400', '14399.999999'), 'unchanged: ');
  t.is(await moved('CropBox', '14400', '14400.0000011'), 'changed: page 2 differs');
  t.is(await moved('CropBox', '0.0', '0.000001'), 'changed: page 2 differs');
  t.is(await moved('OtherBox', '100.5', '100.5000001'), 'changed: page 2 differs');
  t.is(
    await afterEdit(
      (d) => d.replace(16, '99.5', '99.5000001'),
      (d) => d.extend(7, 'CropBox', d.add('[0 0 99.5 100]')),
    ),
    'unchanged: ',
  );
});

const shareResources: Edit = (d) => d.replace(6, /\/DR .*/, '/DR 8 0 R >>');
const sharings: Record<string, readonly [prepare: Edit, add: (entry: string) => Edit]> = {
  'all resources': [shareResources, (entry) => (d) => d.replace(8, '/F1', `${entry} $&`)],
  'the list of fonts': [
    (d) => [d.add('<< /F1 5 0 R >>'), [6, 8].map((number) => d.replace(number, '<< /F1 5 0 R >>', '16 0 R'))],
    (entry) => (d) => d.replace(16, '/F1', `${entry} $&`),
  ],
  'resources without fonts': [
    (d) => [shareResources(d), d.replace(8, '/Font << /F1 5 0 R >>', '')],
    (entry) => (d) => d.extend(8, 'Font', `<< ${entry} >>`),
  ],
};
for (const [name, [prepare, add]] of Object.entries(sharings))
  test(`if form and pages share ${name}, a further font gives "cannot tell", and hides no change`, async (t) => {
    const addFont = add('/F2 << /Type /Font /Subtype /Type1 /BaseFont /Courier >>');
    t.regex(
      await afterEdit(addFont, prepare),
      /^cannotTell: a font was added to resources that the form and/,
    );
    t.regex(await afterEdit(add('/F2 10 0 R'), prepare), /^changed/);
    for (const edit of [
      edits.changed['another amount'],
      edits.changed['another font'],
      edits.changed['a copy in place of a hidden layer'],
    ])
      t.regex(await afterEdit((d) => [addFont(d), edit?.(d)], prepare), /^changed/);
  });

test('shared resources are changed if a list of fonts takes the place of another value, or the reverse', async (t) => {
  const withoutList: Edit = (d) => d.replace(8, '<< /F1 5 0 R >>', '7');
  const withList: Edit = (d) => d.replace(8, '/Font 7', '/Font << /F1 5 0 R >>');
  t.regex(await afterEdit(withoutList, shareResources), /^changed/);
  t.regex(await afterEdit(withList, (d) => [shareResources(d), withoutList(d)]), /^changed/);
});

test('an object of the stamped revision must end within the stamped bytes', async (t) => {
  // The contents of page 2 state a length that ends with a stream of the next revision, which thus draws on the page.
  const stating = (length: number): Buffer =>
    newPdf({ ...contract, 13: `<< /Length ${String(length).padStart(6, '0')} >>\nstream\nq Q\nendstream` });
  const extended = (first: Buffer): Buffer => appendRevision(first, { 16: stream('0 0 99 99 re f') });
  const draft = extended(stating(0));
  const first = stating(draft.lastIndexOf('\nendstream') - draft.indexOf('q Q'));
  t.regex(await summary(extended(first), first), /^cannotTell.*object 13 is not where it is listed/);
});

test('every byte after a stamp must belong to a revision that builds on it', async (t) => {
  const followedBy = (text: string): Buffer => Buffer.concat([stamped, pdfBytes(text)]);
  const update = pdfText(appendRevision(stamped, { 16: '(new)' }).subarray(stamped.length));
  const cases: readonly (readonly [Buffer, RegExp])[] = [
    [followedBy('\r\n\0\0 '.repeat(500)), /^unchanged: $/],
    [followedBy(update + '\0'.repeat(900)), /^unchanged: $/],
    [followedBy(update + ' '.repeat(1_024)), /too much white space/],
    [appendRevision(followedBy('% A writer 1.0\n'), {}), /^unchanged: $/],
    [followedBy('x'), /not the end of a revision/],
    [followedBy(update.slice(0, -9)), /not the end of a revision/],
    [appendRevision(followedBy('Total 90000\n'), {}), new RegExp(`from offset ${stamped.length} on`)],
    [appendRevision(followedBy('5 0 obj null endobj\n'), {}), /not part of a revision/],
    [appendRevision(followedBy('%5 0 obj null endobj\n'), {}), /in a comment/],
    [followedBy(update.replace('startxref', 'x\n$&')), /not part of a revision/],
    [followedBy(update.replace(/\/Prev \d+/, '')), /do not build on/],
    [followedBy(update.replace(/\d+( >>\nstartxref\n(\d+))/, '$2$1')), /loop/],
    [followedBy(update.replace('/Size 17', '/Size 13')), /Size/],
    [followedBy(update.replace('16 0 obj', '13 0 obj')), /not where it is listed/],
    [followedBy(update.replace('00000 n \n', '0 n\n')), /20 bytes/],
    [
      appendRevision(stamped, { 16: deflatedStream('5 0 null', '/Type /ObjStm /N 1 /First 4') }),
      /not part of a revision/,
    ],
    [
      appendRevision(stamped, { 16: stream('', '/Type /XRef /W [1 1 1] /Size 0 /Root 7 0 R') }),
      /not part of a revision/,
    ],
  ];
  for (const [file, expected] of cases) t.regex(await summary(file), expected);
});

test('a section may be written both as a table and as a stream, if both say the same', async (t) => {
  const streamed = appendRevision(stamped, { 16: '(new)' }, { format: 'stream' });
  const text = pdfText(streamed);
  const previous = stamped.lastIndexOf('\nxref') + 1;
  const offset = text.indexOf('1000 0 obj');
  const entry = (number: number, at: number): string =>
    `${number} 1\n${String(at).padStart(10, '0')} 00000 n \n`;
  const withTable = (entries: string, keys = ''): Buffer =>
    pdfBytes(
      `${text}xref\n0 1\n0000000000 65535 f \n${entries}trailer << /Size 1001 /Root 1 0 R /Prev ${previous} ${keys} >>\nstartxref\n${text.length}\n%%EOF`,
    );
  t.regex(await summary(withTable('', `/XRefStm ${offset}`)), /^unchanged/);
  t.regex(await summary(withTable(entry(16, stamped.length) + entry(1_000, offset))), /^unchanged/);
  t.regex(await summary(withTable(entry(1_000, offset))), /^cannotTell/);
  t.regex(await summary(withTable('16 1\n0000000000 00000 f \n', `/XRefStm ${offset}`)), /^cannotTell.*free/);
});

test('a PDF beyond a limit is refused with the name of the limit', async (t) => {
  const withObject = (body: string): Promise<string> => summary(appendRevision(stamped, { 16: body }));
  t.regex(await withObject('['.repeat(100) + ']'.repeat(100)), /^unchanged/);
  t.regex(await withObject('['.repeat(100_000)), /limit of 100 levels of nesting/);
  t.regex(await withObject('<< /Length 16 0 R >>\nstream\n\nendstream'), /levels of nesting/);
  t.regex(await afterEdit((d) => d.addField('/Parent 16 0 R')), /levels of nesting/);
  t.regex(await withObject(`[${'/'.repeat(250_000)}]`), /limit of 250000 values in one object/);
  t.regex(await withObject(stream('', '/Type /XRef /W [0 0 0] /Size 8000000')), /cross-reference entries/);
});

test('a form with thousands of fields below one parent stays within the limits', async (t) => {
  const numbers = Array.from({ length: 6_000 }, (_, i) => 17 + i);
  const fields = Object.fromEntries(numbers.map((number) => [number, '<< /FT /Tx /Parent 16 0 R >>']));
  const form = { 6: '<< /Fields [16 0 R] >>', 16: `<< /Kids [${numbers.join(' 0 R ')} 0 R] >>`, ...fields };
  const first = newPdf({ ...contract, ...form }, { format: 'objectStream' });
  t.is(await summary(appendRevision(first, {}), first), 'unchanged: ');
});

test('a comparison does not read the data of streams that stayed in place', async (t) => {
  const first = newPdf({ ...contract, 13: stream(' '.repeat(4_000_000)) });
  const source = bytesSource(appendRevision(first, { 16: '(new)' }));
  let total = 0;
  const read = (offset: number, length: number): Promise<Uint8Array> => {
    total += length;
    return source.read(offset, length);
  };
  t.like(await revisionComparer({ ...source, read })(first.length), { verdict: 'unchanged' });
  t.true(total < 200_000);
});
