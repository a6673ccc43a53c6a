/** Tests the result line that a check gives each document: whether the document is unchanged and since when, and whether the TSA's clock was right. */

import test from 'ava';
import { packageVersion } from '#platform/program/version.js';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { reportPage } from '#verifier/documents/output/report/html.js';
import { csvOfCheck } from '#verifier/documents/output/csv.js';
import { countAnswers, noteLines } from '#verifier/documents/output/summary.js';
import { findStampsOfDocument } from '#verifier/documents/document-stamps.js';
import { algorithmNotJudged } from '#verifier/documents/outcomes.js';
import { Digests } from '#verifier/documents/matching/digests.js';
import { StampJudge } from '#verifier/documents/judging.js';
import { checkStampToken } from '#verifier/documents/stamp.js';
import { cellText, documentCells } from '#verifier/documents/output/table.js';
import type { Answer } from '#verifier/index.js';
import { bytesSource } from '#verifier/documents/source.js';
import { overallResult } from '#verifier/documents/rows.js';
import { aboutToken, type AskTaas, type Verdict } from '#evidence/answer/token-verdict.js';
import {
  april,
  askOn,
  recordOf,
  sample,
  tokenOver,
  withLastStampBroken,
  type Files,
} from '../../../support/verifier/documents/documents.js';
import {
  withAmountChanged,
  withStamp,
  withValidationData,
} from '../../../support/verifier/documents/pdf-updates.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';
import { saying } from '../../../support/evidence/asking.js';

type Step = (pdf: Uint8Array) => Uint8Array | Promise<Uint8Array>;

const stamp: Step = (pdf) => withStamp(pdf, askOn(2));
const visibleStamp: Step = (pdf) => withStamp(pdf, askOn(2), { rect: [72, 700, 300, 740] });
const garbage: Step = (pdf) => Buffer.concat([pdf, Buffer.from('garbage\n')]);

/** An invoice that was stamped on 1 April. */
async function invoiceAfter(...steps: readonly Step[]): Promise<Uint8Array> {
  let pdf = (await stampedPdf(askOn(1))) ?? new Uint8Array(0);
  for (const step of steps) pdf = await step(pdf);
  return pdf;
}

const verdict = (answer: Answer): Verdict => ({
  answer,
  reasons: saying(`clock ${answer}`),
  tsa: null,
  device: 'd-1',
  knownAt: null,
  isConfirmed: true,
});

/** @param answers for the stamps of 1 April, 2 April and so on */
const judgeOf =
  (...answers: readonly (Answer | null)[]): AskTaas =>
  ({ genTime }) => {
    const answer = answers[Number(genTime.slice(6, 8)) - 1];
    return answer ? verdict(answer) : null;
  };

async function linesOf(files: Files, judge: AskTaas, language: 'en' | 'ja' = 'en'): Promise<string> {
  const { documents, checkedAt } = await recordOf(files, {}, judge);
  return documents
    .map((result) => documentCells(result, language, checkedAt).slice(1).map(cellText).join(' | '))
    .join('\n');
}

const stories: readonly (readonly [
  string,
  readonly Step[],
  readonly (Answer | null)[],
  rows: string,
  result: string,
  line: RegExp,
])[] = [
  [
    'with validation data is unchanged',
    [withValidationData],
    ['yes'],
    'yes',
    'yes',
    /^Unchanged since 2026-04-01 .*later additions: validation data\.$/,
  ],
  [
    'that was renewed is unchanged since its first stamp',
    [stamp],
    ['yes', 'yes'],
    'yes yes',
    'yes',
    /^Unchanged since 2026-04-01 /,
  ],
  [
    'with a provisional stamp is unchanged',
    [],
    ['provisional'],
    'provisional',
    'provisional',
    /^Unchanged since .* \| Provisional /,
  ],
  [
    'with another amount is changed',
    [withAmountChanged],
    ['yes'],
    'changed',
    'incomplete',
    /^Changed after the stamp of 2026-04-01 .* \| Yes /,
  ],
  [
    'that was edited and stamped again is changed',
    [withAmountChanged, stamp],
    ['yes', 'yes'],
    'changed yes',
    'incomplete',
    /^Changed after the stamp of 2026-04-01 .*present version was stamped on 2026-04-02/,
  ],
  [
    'that was edited is changed, whoever its TSA is',
    [withAmountChanged],
    [null],
    'changed',
    'incomplete',
    /^Changed .* \| No evidence /,
  ],
  [
    'that was edited and is in doubt shows both',
    [withAmountChanged],
    ['inDoubt'],
    'inDoubt',
    'incomplete',
    /^Changed .* \| In doubt /,
  ],
  [
    'with unexplained bytes gets no date',
    [garbage],
    ['yes'],
    'cannotTell',
    'incomplete',
    /^Cannot tell \| Yes /,
  ],
  [
    'with unexplained bytes under a second stamp gets no date',
    [garbage, stamp],
    ['yes', 'yes'],
    'cannotTell yes',
    'incomplete',
    /^Cannot tell \| /,
  ],
  [
    'with a visible signature under a good stamp is unchanged since that',
    [visibleStamp],
    ['yes', 'yes'],
    'signedLater yes',
    'yes',
    /^Unchanged since 2026-04-02 .*Warning: A later time-stamp draws on a page.*the version of 2026-04-01/,
  ],
  [
    'with a visible signature under an unknown stamp is not unchanged',
    [visibleStamp],
    ['yes', null],
    'visibleSignature noEvidence',
    'incomplete',
    /^Visible signature added \| Yes; No evidence /,
  ],
  [
    'with a visible signature keeps the doubt about its first stamp',
    [visibleStamp],
    ['inDoubt', 'yes'],
    'inDoubt yes',
    'incomplete',
    /^Matches its stamp, which claims 2026-04-01 .* \| In doubt \| .*present version was stamped on 2026-04-02/,
  ],
  [
    'with a visible signature and another amount is changed',
    [withAmountChanged, visibleStamp],
    ['yes', 'yes'],
    'changed yes',
    'incomplete',
    /^Changed /,
  ],
  [
    'of an unknown TSA only matches its stamp',
    [],
    [null],
    'noEvidence',
    'incomplete',
    /^Matches its stamp, which claims 2026-04-01 .* \| No evidence /,
  ],
  [
    'whose clock gets a no only matches its stamp',
    [],
    ['no'],
    'no',
    'incomplete',
    /^Matches its stamp, which claims .* \| No \| /,
  ],
  [
    'fails by a stamp of a known TSA that is not shown',
    [stamp],
    ['notShown', 'yes'],
    'notShown yes',
    'incomplete',
    /^Matches its stamp, which claims 2026-04-01 .* \| Not shown \| .*Clock notShown\. .*The present version was stamped on 2026-04-02/,
  ],
  [
    "with a supplier's stamp under a good one is unchanged since the good one",
    [stamp],
    [null, 'yes'],
    'noEvidence yes',
    'yes',
    /^Unchanged since 2026-04-02 .* \| Yes \| .*another stamp, of 2026-04-01 .*no evidence/,
  ],
  [
    'with a broken signature under a good stamp is unchanged since that',
    [withLastStampBroken, stamp],
    ['yes', 'yes'],
    'unreadable yes',
    'yes',
    /^Unchanged since 2026-04-02 .* \| Yes \| .*a signature is malformed/,
  ],
  [
    'whose stamp was broken to hide an edit is changed',
    [withLastStampBroken, withAmountChanged, stamp],
    ['yes', 'yes'],
    'changed yes',
    'incomplete',
    /^Changed after the stamp \| /,
  ],
  [
    'with a final stamp stays final under a provisional one',
    [stamp],
    ['yes', 'provisional'],
    'yes provisional',
    'yes',
    /^Unchanged since 2026-04-01 .* \| Yes \| /,
  ],
  [
    'of two parties without evidence has a visible signature added',
    [visibleStamp],
    [null, null],
    'visibleSignature noEvidence',
    'incomplete',
    /^Visible signature added \| No evidence /,
  ],
  [
    'of two parties in doubt has a visible signature added',
    [visibleStamp],
    ['inDoubt', 'inDoubt'],
    'inDoubt inDoubt',
    'incomplete',
    /^Visible signature added \| In doubt /,
  ],
];
for (const [title, steps, answers, expectedRows, result, line] of stories)
  test(`an invoice ${title}`, async (t) => {
    const files = { 'a.pdf': await invoiceAfter(...steps) };
    const judge = judgeOf(...answers);
    const { documents } = await recordOf(files, {}, judge);
    const rows = documents.flatMap((one) => one.rows);
    t.is(rows.map(({ answer }) => answer).join(' '), expectedRows);
    t.is<string, string>(overallResult(countAnswers(documents)), result);
    t.regex(await linesOf(files, judge), line);
  });

test('a token beside an edited PDF does not hide the change', async (t) => {
  const edited = await invoiceAfter(withAmountChanged);
  t.regex(
    await linesOf({ 'a.pdf': edited, 'a.pdf.tsr': tokenOver(edited, 2) }, judgeOf('yes', 'yes')),
    /^Changed after the stamp of 2026-04-01 [^\n]*$/,
  );
});

test('a stamp whose imprint is not judged makes no visible signature good', async (t) => {
  const pdf = await invoiceAfter(visibleStamp);
  const judge = judgeOf('yes', null, 'yes');
  const { findings } = await findStampsOfDocument(
    {
      file: { name: 'a.pdf', open: () => Promise.resolve(bytesSource(pdf)) },
      links: [],
      isSearched: true,
      withHash: false,
    },
    new Digests(),
  );
  for (const [fault, answer] of [
    [null, 'signedLater'],
    [algorithmNotJudged('SHA-1'), 'visibleSignature'],
  ] as const) {
    const third = await checkStampToken('token', tokenOver(pdf, 3), () => Promise.resolve(fault));
    t.is(
      (await new StampJudge(judge).judgeDocument('a.pdf', { findings: [...findings, third], sha256: null }))
        .rows[0]?.answer,
      answer,
    );
  }
});

test('a stamp that is not for its signature is neither unchanged nor altered', async (t) => {
  t.is((await recordOf({ 'a.p7m': sample('foreign-stamp.p7m') })).documents[0]?.answer, 'cannotTell');
  t.regex(
    await linesOf({ 'a.p7m': sample('foreign-stamp.p7m') }, () => verdict('yes')),
    /^Cannot tell .*The stamp is not for this signature/,
  );
});

test('without evidence, the Japanese line still says that the document matches', async (t) => {
  t.regex(
    await linesOf({ 'a.pdf': await invoiceAfter() }, () => null, 'ja'),
    /^タイムスタンプと一致 .*2026-04-01 09:00:00.* \| 証拠なし /,
  );
});

test('a period shows a document whole if it is unchanged since a time inside, or is changed, and counts the others', async (t) => {
  const files = {
    'once.pdf': await invoiceAfter(withValidationData),
    'renewed.pdf': await invoiceAfter(stamp),
    'contract.pdf': await invoiceAfter(visibleStamp),
    'edited.pdf': await invoiceAfter(withAmountChanged, stamp),
  };
  for (const slow of [{}, { knowsSigner: () => Promise.resolve(true) }]) {
    const shownFrom = async (day: number): Promise<unknown> => {
      const { documents, hidden } = await recordOf(
        files,
        { from: april(day) },
        Object.assign(judgeOf('yes', 'yes'), slow),
      );
      return [...documents.map(({ file, rows }) => `${file} ${rows.length}`), hidden];
    };
    t.deepEqual(await shownFrom(2), ['contract.pdf 2', 'edited.pdf 2', { documents: 2, stamps: 3 }]);
    t.deepEqual(await shownFrom(3), ['edited.pdf 2', { documents: 3, stamps: 5 }]);
  }
});

test("an invoice is in the period of its good stamp, and in that of a supplier's earlier stamp", async (t) => {
  const files = { 'a.pdf': await invoiceAfter(stamp) };
  const judge = judgeOf(null, 'yes');
  const countIn = async (from: number, until: number): Promise<number> =>
    (await recordOf(files, { from: april(from), until: april(until) }, judge)).documents.length;
  t.deepEqual([await countIn(1, 2), await countIn(2, 3), await countIn(3, 4)], [1, 1, 0]);
});

test('a stamp whose algorithm is not judged is a remark beside a good one, unless the evidence speaks against it', async (t) => {
  const invoice = sample('invoice.txt');
  const files = { a: invoice, 'a.tsr': sample('sha1.tsr'), 'a.tst': tokenOver(invoice, 2) };
  for (const [clock, answer] of [
    ['notShown', 'yes'],
    ['yes', 'yes'],
    ['inDoubt', 'cannotTell'],
  ] as const) {
    const judge: AskTaas = ({ genTime }) => verdict(genTime.startsWith('20260402') ? 'yes' : clock);
    t.like((await recordOf(files, {}, judge)).documents, [{ answer, rows: { length: 2 } }]);
  }
});

test('a fresh token does not make good a PDF that overwhelms the reader', async (t) => {
  const ranges = Array.from({ length: 201 }, (_, i) => `% /ByteRange [0 1 2 ${i}]\n`).join('');
  const pdf = Buffer.concat([await invoiceAfter(withAmountChanged), Buffer.from(ranges)]);
  t.regex(
    await linesOf({ 'a.pdf': pdf, 'a.pdf.tsr': tokenOver(pdf, 2) }, judgeOf('yes', 'yes')),
    /^Unreadable .*limit/,
  );
});

test('the line gives the end of the newest certificate, and warns after it without changing the answer', async (t) => {
  const files = { 'a.pdf': await invoiceAfter(stamp) };
  t.regex(await linesOf(files, judgeOf('yes', 'yes')), / \| 2033-05-18 \| /);
  const judge: AskTaas = ({ seconds }) => ({ ...verdict('yes'), certificateEnds: seconds + 86_400 });
  t.regex(await linesOf(files, judge), /^Unchanged since 2026-04-01 .* \| Expired 2026-04-03 \| /);
  const record = await recordOf(files, {}, judge);
  t.is(record.documents[0]?.answer, 'yes');
  t.regex(noteLines(record)[0]?.en ?? '', /^Warning: for 1 document/);
});

const HASH_OF_ABC = 'ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad';
const abc = Buffer.from('abc');

test('each row of the CSV file is a record of the check, after the nine columns of earlier versions', async (t) => {
  const judge: AskTaas = () => ({
    ...aboutToken(verdict('provisional')),
    answer: 'provisional',
    reasons: verdict('provisional').reasons,
    basis: 'recorded',
    recordedAt: april(3),
    askAgainAt: april(4),
  });
  const record = await recordOf(
    { '=a': abc, '=a.tsr': tokenOver(abc, 2) },
    { from: april(1), until: april(9), withHashes: true },
    judge,
  );
  const [titles = [], cells = []] = csvOfCheck(record, 'en')
    .slice(1)
    .split('\r\n')
    .map((line) => line.split(','));
  t.is(titles.slice(0, 9).join(), 'File,Time (UTC),TSA,Answer,Reason,Kind,Document,Device,As known on (UTC)');
  t.regex(cells[titles.indexOf('Serial number')] ?? '', /^0x[\da-f]+$/);
  t.like(Object.fromEntries(titles.map((title, i) => [title, cells[i]])), {
    File: "'=a.tsr",
    'Unchanged since (UTC)': '2026-04-02 00:00:00',
    Basis: 'the token is on record',
    'On record since (UTC)': '2026-04-03 00:00:00',
    'Ask again after (UTC)': '2026-04-04 00:00:00',
    'SHA-256 of the document': HASH_OF_ABC,
    'Checked on (UTC)': '2026-04-30 00:00:00',
    'Period from (UTC)': '2026-04-01 00:00:00',
    'Period ends before (UTC)': '2026-04-09 00:00:00',
    'Hash of the genesis': record.geneses[0]?.hash,
    Caveats: '"This comes from a laboratory',
  });
});

test('a row says that a doubt awaits a decision, that an accuracy is disproved, and which lists are missing', async (t) => {
  const details = { awaitsDecision: true, isAccuracyDisproved: true, missingLists: ['a.tokens'] } as const;
  const { documents } = await recordOf({ 'a.pdf': await invoiceAfter() }, {}, () => ({
    ...aboutToken(verdict('inDoubt')),
    answer: 'inDoubt',
    reasons: verdict('inDoubt').reasons,
    ...details,
  }));
  t.like(documents[0]?.rows[0], details);
});

test('the head of the report names TAA, period, date and program, and gives the totals before the first document', async (t) => {
  const files = {
    a: abc,
    'a.tsr': tokenOver(abc),
    b: Buffer.from('b'),
    'z<script>.pdf': await invoiceAfter(withAmountChanged),
  };
  const record = await recordOf(files, { from: april(1), withHashes: true });
  const html = reportPage(record, 'en');
  const inOrder = [
    '3 documents: 2 need attention',
    'laboratory',
    'example-taa',
    record.geneses[0]?.hash,
    'From 2026-04-01',
    '2026-04-30',
    `taa ${packageVersion()}`,
    '<table id="totals">.*Yes, by audits</strong></th><td>1<.*No stamp</strong></th><td>1<.*Changed after the stamp</strong></th><td>1<.*Total</th><td>3<',
    'z&lt;script&gt;',
    HASH_OF_ABC,
    'was edited afterwards',
  ];
  t.regex(html, new RegExp(inOrder.join('.*')));
  t.notRegex(html, /<script/);
  t.notRegex(reportPage(record, 'ja').split('用語の説明')[1] ?? 'ブラケット', /ブラケット|ジェネシス|疑義/);
});

test('the report lists the files in a stamped ZIP file with their hashes', async (t) => {
  const zip = zipOf([['april/<b>.txt', abc]]);
  const record = await recordOf({ 'x.zip': zip, 'x.zip.tsr': tokenOver(zip) }, { withHashes: true });
  t.regex(
    reportPage(record, 'en'),
    new RegExp(`1 document: 1 Yes, by audits.*x\\.zip.*april/&lt;b&gt;\\.txt.*${HASH_OF_ABC}`),
  );
});

test('a clause that several stamps of a PDF give stands once in its reason', async (t) => {
  // The stamps between the first and the last give the same clause.
  const few = await invoiceAfter(stamp, stamp);
  const many = await invoiceAfter(stamp, stamp, stamp);
  for (const language of ['en', 'ja'] as const) {
    const lineOf = (pdf: Uint8Array): Promise<string> =>
      linesOf({ 'invoice.pdf': pdf }, judgeOf('yes', null), language);
    t.is(await lineOf(many), await lineOf(few));
  }
});
