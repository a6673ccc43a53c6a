/** Tests that a document with a matching stamp of its own never fails because other files are misleadingly named, damaged or numerous. */

import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { MINUTE, NS_PER_S } from '#base/time/types.js';
import type { FileAnswer } from '#verifier/index.js';
import { publishedEvidence } from '../../../support/evidence/coverage.js';
import { release, stop } from '../../../support/evidence/stories/token-stories.js';
import { replaced, tokenOver } from '../../../support/verifier/documents/documents.js';
import { withAmountChanged } from '../../../support/verifier/documents/pdf-updates.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';
import { Reader, type NamedFiles } from '../../../support/verifier/interfaces.js';

const invoice = bytesOf('an invoice');
const second = bytesOf('the invoice of another supplier');
const edited = bytesOf('an invoice with another amount');

/** The signature is the last field of a token. */
const withWrongSignature = (token: Uint8Array, at = -3): Uint8Array =>
  Uint8Array.from(token).with(at, (token.at(at) ?? 0) ^ 1);
const withOtherTime = (token: Uint8Array): Uint8Array =>
  // eslint-disable-next-line no-control-regex -- the tag and the length of a GeneralizedTime
  replaced(token, /(?<=\x18[\x0f-\x1f])20(?=\d{12})/, '19');

async function tell() {
  const scene = new StampingTsa();
  const { tsa } = scene;
  const pdf = await scene.stampPdf();
  const changedPdf = withAmountChanged(pdf);
  const good = {
    invoice: scene.stamp(invoice),
    second: scene.stamp(second),
    edited: scene.stamp(edited),
    pdf: scene.stamp(pdf),
    changedPdf: scene.stamp(changedPdf),
  };
  stop(tsa);
  tsa.wait(NS_PER_S);
  tsa.acknowledgeStop();
  tsa.wait(10n * MINUTE);
  const ofStop = { invoice: scene.signPastGate(invoice), pdf: scene.signPastGate(pdf) };
  tsa.wait(10n * MINUTE);
  release(tsa);
  tsa.audit();
  const evidence: Record<string, Uint8Array> = {
    'tsa.evidence': await publishedEvidence(scene.settle().tsa),
  };
  for (const [name, token] of Object.entries(ofStop)) {
    scene.token = token;
    evidence[`stop-of-${name}.proof`] = await scene.proof();
  }
  const ofToday = { invoice: scene.stamp(invoice), pdf: scene.stamp(pdf) };
  const reader = new Reader(scene.genesis, scene.now);
  return { scene, reader, pdf, changedPdf, good, ofStop, ofToday, evidence, verifier: scene.verifier() };
}

let told: ReturnType<typeof tell> | undefined;
const story = () => (told ??= tell());
type Story = Awaited<ReturnType<typeof tell>>;

/** What somebody can make of a document and its token, and what that stamp file would do to the document alone. */
const stampsFor = ({ good, ofStop, ofToday, pdf }: Story, document: 'invoice' | 'pdf') =>
  [
    { what: 'a true copy', bytes: good[document], alone: 'yes' },
    { what: 'a wrong signature', bytes: withWrongSignature(good[document]), alone: 'altered' },
    { what: 'a changed time', bytes: withOtherTime(good[document]), alone: 'altered' },
    { what: "another document's token", bytes: good.second, alone: 'altered' },
    { what: 'a cut-off token', bytes: good[document].subarray(0, 200), alone: 'unreadable' },
    { what: 'a self-made token', bytes: tokenOver(document === 'pdf' ? pdf : invoice), alone: 'noEvidence' },
    { what: 'a token of today', bytes: ofToday[document], alone: 'notShown' },
    { what: 'a token from a stop', bytes: ofStop[document], alone: 'no' },
  ] as const;

/** The ways in which the reader's document has its good stamp. */
const readersFiles = ({ good, pdf }: Story) =>
  [
    { document: 'invoice', name: 'a.txt', files: { 'a.txt': invoice, 'a.txt.tsr': good.invoice } },
    { document: 'invoice', name: 'a.txt', files: { 'a.txt': invoice, 'renamed.tsr': good.invoice } },
    { document: 'pdf', name: 'a.pdf', files: { 'a.pdf': pdf } },
  ] as const;

const within = (folder: string, files: NamedFiles): NamedFiles =>
  Object.fromEntries(Object.entries(files).map(([name, bytes]) => [folder + name, bytes]));

const otherPlaces: Readonly<Record<string, (files: NamedFiles) => NamedFiles>> = {
  'another folder': (files) => within('sender/', files),
  'a subfolder': (files) => within('mine/sender/', files),
  'the folder above': (files) => files,
  'a ZIP file': (files) => ({ 'mine/sent.zip': zipOf(Object.entries(files)) }),
};

async function answersTo(files: NamedFiles, options = {}): Promise<Readonly<Record<string, FileAnswer>>> {
  const { verifier, scene, evidence } = await story();
  const given = Object.entries({ ...files, ...evidence }).map(([name, bytes]) => ({
    name,
    open: () => bytes,
  }));
  const answers = await Array.fromAsync(verifier.checkFiles(given, scene.now, options));
  return Object.fromEntries(answers.map((answer) => [answer.file, answer]));
}

const summaryOf = (answer: FileAnswer | undefined): string =>
  [answer?.answer, answer?.next, ...(answer?.warnings ?? []).map(({ code }) => code)].join(' ');

const inBothOrders = (a: NamedFiles, b: NamedFiles): readonly NamedFiles[] => [
  { ...a, ...b },
  { ...b, ...a },
];

test('each of the stamp files below decides a document that has no other', async (t) => {
  for (const { what, bytes, alone } of stampsFor(await story(), 'invoice'))
    t.is((await answersTo({ 'a.txt': invoice, 'a.txt.tsr': bytes }))['a.txt']?.answer, alone, what);
});

for (const [place, putThere] of Object.entries(otherPlaces))
  test(`no stamp file in ${place} fails or warns about a document with a good stamp of its own`, async (t) => {
    const told = await story();
    for (const { document, name, files } of readersFiles(told)) {
      const mine = within('mine/', files);
      const { time } = (await answersTo(mine))[`mine/${name}`] ?? {};
      const stamps = stampsFor(told, document);
      const copy = { copy: document === 'pdf' ? told.pdf : invoice };
      const all = Object.fromEntries(stamps.map(({ bytes }, i) => [`${i}.tsr`, bytes]));
      const moves: readonly (readonly [string, NamedFiles])[] = [
        ...stamps.map(({ what, bytes }) => [what, { [`${name}.tsr`]: bytes }] as const),
        ['all at once', all],
        ['all, with a copy of the document', { ...copy, ...all }],
      ];
      for (const [what, sent] of moves)
        for (const given of inBothOrders(mine, putThere(sent))) {
          const answer = (await answersTo(given))[`mine/${name}`];
          t.deepEqual(
            [summaryOf(answer), answer?.time],
            ['yes none', time],
            `${what} for ${Object.keys(files).join()}`,
          );
        }
    }
  });

test('a stamp file that does not count gets its own line, which names the document and judges the clock', async (t) => {
  const { good, ofStop } = await story();
  const mine = { 'mine/a.txt': invoice, 'mine/a.txt.tsr': good.invoice };
  const line = (await answersTo({ ...mine, 'sender/x.tsr': ofStop.invoice }))['sender/x.tsr'];
  t.like(line, { answer: 'contentMissing', clock: 'no' });
  t.true(line?.reasonCodes.includes('STAMP_NOT_COUNTED'));
  t.regex(line?.reason.en ?? '', /mine\/a\.txt/);
});

test('a good stamp in another folder still counts, and has no line of its own', async (t) => {
  const { good, pdf } = await story();
  const answers = await answersTo({ 'a.pdf': pdf, 'tokens/a.pdf.tsr': good.pdf });
  t.deepEqual(Object.values(answers).map(summaryOf), ['yes none']);
});

test('no stamp file beside a document that its own stamp matches makes it Altered, and only its full name warns', async (t) => {
  const told = await story();
  for (const { document, name, files } of readersFiles(told))
    for (const { what, bytes, alone } of stampsFor(told, document).filter((one) => one.alone === 'altered'))
      for (const [stampName, expected] of [
        [`${name}.tst`, 'yes review stampMismatch'],
        ['a.tst', 'yes none'],
        [`${name} (1).tsr`, 'yes none'],
      ] as const)
        for (const given of inBothOrders(files, { [stampName]: bytes })) {
          const answers = await answersTo(given);
          t.is(summaryOf(answers[name]), expected, `${what} as ${stampName}, alone ${alone}`);
          t.is(answers[stampName]?.next, 'askSender');
        }
});

test('a stamp beside a document that gets No still fails it, and so does an edit after a stamp inside it', async (t) => {
  const { good, ofStop, pdf, changedPdf } = await story();
  const answers = await answersTo({
    'a.txt': invoice,
    'a.txt.tsr': good.invoice,
    'a.txt.tst': ofStop.invoice,
    'x/b.pdf': changedPdf,
    'x/b.pdf.tsr': good.changedPdf,
    'y/c.pdf': pdf,
    'y/c.pdf.tsr': ofStop.pdf,
  });
  t.like(answers, {
    'a.txt': { answer: 'no' },
    'x/b.pdf': { answer: 'changed' },
    'y/c.pdf': { answer: 'no' },
  });
});

test('an edited document stays Altered beside its original, and whatever is stamped elsewhere', async (t) => {
  const { good } = await story();
  const mine = within('mine/', { 'a.txt': edited, 'a.txt.tsr': good.invoice });
  const additions = [
    { 'mine/a.txt.bak': invoice },
    ...Object.values(otherPlaces).map((putThere) => putThere({ 'a.txt.tsr': good.edited })),
  ];
  for (const added of additions)
    for (const given of inBothOrders(mine, added))
      t.is((await answersTo(given))['mine/a.txt']?.answer, 'altered', Object.keys(added).join());
});

test("damage or a fresh stamp elsewhere leaves the Yes of a document whose token lies in a subfolder, or in its ZIP file's stamp", async (t) => {
  const { good, ofToday } = await story();
  const mine = { 'mine/a.txt': invoice, 'mine/tokens/1.tsr': good.invoice };
  for (const token of [withWrongSignature(good.invoice), withOtherTime(good.invoice), ofToday.invoice])
    for (const sent of [{ 'x.tsr': token }, { 'b.txt': invoice, 'x.tsr': token }])
      for (const given of inBothOrders(mine, within('sender/', sent)))
        t.is(summaryOf((await answersTo(given))['mine/a.txt']), 'yes none');
  const zip = zipOf([['a.txt', invoice]]);
  const stamped = { 'mine.zip': zip, 'mine.zip.tsr': tokenOver(zip) };
  const answers = await answersTo({ ...stamped, 'sender/x.tsr': withWrongSignature(good.invoice) });
  t.deepEqual(Object.keys(answers), ['mine.zip', 'sender/x.tsr']);
});

test('a copy of a stamped document keeps the stamp of its original beside a damaged token', async (t) => {
  const { good } = await story();
  const files = { 'a.txt': invoice, 'a.txt.tsr': good.invoice, 'b.txt': invoice };
  for (const name of ['x.tsr', 'sender/x.tsr'])
    t.is(
      summaryOf((await answersTo({ ...files, [name]: withWrongSignature(good.invoice) }))['b.txt']),
      'yes none',
    );
});

test('more copies of a token than a document may have stamps leave its Yes, wherever they lie', async (t) => {
  const { good } = await story();
  const copiesOf = (token: Uint8Array): NamedFiles =>
    Object.fromEntries(Array.from({ length: 201 }, (_, i) => [`${i}.tsr`, token]));
  for (const [tokenName, folder, token] of [
    ['a.txt.tsr', 'sender/', good.invoice],
    ['a.txt.tsr', '', good.invoice],
    ['tokens/z.tsr', 'sender/', withWrongSignature(good.invoice)],
  ] as const) {
    const files = { ...within(folder, copiesOf(token)), 'a.txt': invoice, [tokenName]: good.invoice };
    t.is(summaryOf((await answersTo(files))['a.txt']), 'yes none', `${tokenName} and ${folder}`);
  }
});

function* permutations<T>(items: readonly T[]): Generator<readonly T[]> {
  if (items.length === 0) yield [];
  for (const [i, item] of items.entries())
    for (const rest of permutations(items.toSpliced(i, 1))) yield [item, ...rest];
}

test('two invoices of one name keep their Yes, however a browser numbers them and their tokens', async (t) => {
  const { good } = await story();
  for (const [first, other] of [
    [good.invoice, good.second],
    [good.second, good.invoice],
  ] as const)
    for (const [documentName, tokenName] of [
      ['invoice (1).txt', 'invoice.txt (1).tsr'],
      ['invoice(1).txt', 'invoice(1).txt.tsr'],
    ] as const) {
      const files = {
        'invoice.txt': invoice,
        [documentName]: second,
        'invoice.txt.tsr': first,
        [tokenName]: other,
      };
      for (const order of permutations(Object.entries(files)))
        t.deepEqual(Object.values(await answersTo(Object.fromEntries(order))).map(summaryOf), [
          'yes none',
          'yes none',
        ]);
    }
});

test('a document with a stamp file of its name that does not match stays in every period', async (t) => {
  const { good, scene } = await story();
  const restamped = { 'a.txt': edited, 'new.tsr': good.edited };
  const period = { from: scene.now };
  t.deepEqual(await answersTo(restamped, period), {});
  const answers = await answersTo({ ...restamped, 'a.txt.tsr': good.invoice }, period);
  t.is(summaryOf(answers['a.txt']), 'yes review stampMismatch');
});

test('the command and the page agree about folders of two people, and so do a folder and its files', async (t) => {
  const { reader, good, ofStop, ofToday, evidence } = await story();
  const files = {
    ...evidence,
    'a.txt': invoice,
    'a.txt.tsr': good.invoice,
    'b.txt': second,
    'b.txt.tsr': good.edited,
    'b.txt (1).tsr': good.second,
    'sender/1.tsr': withWrongSignature(good.invoice),
    'sender/2.tsr': ofToday.invoice,
    'sender/3.tsr': ofStop.invoice,
  };
  const check = await reader.check(files);
  t.like(check, {
    exitCode: 6,
    results: { 'a.txt': { answer: 'yes', next: 'none' }, 'b.txt': { answer: 'yes', next: 'review' } },
  });
  t.deepEqual((await reader.checkOnPage(files)).results, check.results);
  t.deepEqual((await reader.checkInVerifier(files)).results, check.results);
  const documentsOf = async (...words: readonly string[]) => {
    const { json, prefix } = await reader.taactl(files, ['check', ...words, '-o', 'json']);
    const documents = json()['documents'] as unknown as readonly FileAnswer[];
    return documents.map((one) => `${one.file.slice(prefix.length)} ${summaryOf(one)}`).sort();
  };
  t.deepEqual(await documentsOf(...Object.keys(files)), await documentsOf('.'));
  t.true(
    (await documentsOf('b.txt', '--evidence', 'tsa.evidence')).includes('b.txt yes review stampMismatch'),
  );
});

test('on the page, a wrong and a right token of one name give the same result in either order', async (t) => {
  const { reader, good, evidence } = await story();
  const document = { 'invoice.txt': invoice, 'tsa.evidence': evidence['tsa.evidence'] as Uint8Array };
  for (const tokens of permutations([good.second, good.invoice])) {
    const { results, banner } = await reader.checkOnPage(
      document,
      ...tokens.map((token) => ({ 'invoice.txt.tsr': token })),
    );
    t.like(results['invoice.txt'], { answer: 'yes', next: 'review' });
    t.regex(banner?.lead.en ?? '', /\.txt\.tsr.: This stamp file bears the name of a document/);
    t.regex(Object.keys(results).join(), /invoice( \(2\))?\.txt\.tsr/, 'the wrong token has its own line');
  }
});

test('a wrong token that is given to Verifier with a stamped PDF asks for a review', async (t) => {
  const { scene, pdf, good, evidence } = await story();
  const verifier = scene.verifier();
  verifier.addEvidence(evidence['tsa.evidence'] as Uint8Array);
  for (const token of [good.second, withWrongSignature(good.pdf)])
    t.is(
      summaryOf(await verifier.checkDocument({ name: 'a.pdf', bytes: pdf, token }, scene.now)),
      'yes review stampMismatch',
    );
});
