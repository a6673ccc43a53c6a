/** Tests that only a confirmed token gets a plain Yes, and that the holder of a document can demand confirmed tokens. */

import { rmSync } from 'node:fs';
import { dirname } from 'node:path';
import test from 'ava';
import { csvOfCheck } from '#verifier/documents/output/csv.js';
import { totalsLine } from '#verifier/documents/output/summary.js';
import { cellText, documentCells } from '#verifier/documents/output/table.js';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { resultHeadline } from '#verifier/documents/output/report/check-report.js';
import { answerForToken, answerNamed, unnamed } from '../../../support/verifier/pages/named-taas.js';
import { presentAnswer } from '#verifier/pages/outcome-messages.js';
import { reportPage } from '#verifier/documents/output/report/html.js';
import { taiNs } from '#base/time/types.js';
import { nodeVerifier, type Answer } from '#verifier/index.js';
import { describeMoment } from '#evidence/messages/answers.js';
import type { Asked } from '#evidence/moment/index.js';
import type { AskTaas } from '#evidence/answer/token-verdict.js';
import { directoryFor } from '../../../support/directory-for.js';
import { april, askOn, recordOf, tokenOver } from '../../../support/verifier/documents/documents.js';
import { withAmountChanged, withStamp } from '../../../support/verifier/documents/pdf-updates.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';
import { taactlOnFirstDay as taactl } from '../../../support/today.js';
import { proofOf } from '../../../support/evidence/anchoring.js';
import { close } from '../../../support/evidence/closing.js';
import { publishedEvidence } from '../../../support/evidence/coverage.js';
import { recordedInvoice } from '../../../support/evidence/recorded-invoice.js';
import { RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { askAudits, saying } from '../../../support/evidence/asking.js';

/** @param stamps for those of 1 April, 2 April and so on: an answer, and `confirmed` if the token is; or `unknown` */
const judgeOf =
  (...stamps: readonly string[]): AskTaas =>
  ({ genTime }) => {
    const [answer = 'unknown', confirmed] = stamps[Number(genTime.slice(6, 8)) - 1]?.split(' ') ?? [];
    const verdict = { reasons: saying('why'), tsa: null, device: 'd-1', knownAt: null };
    return answer === 'unknown'
      ? null
      : { ...verdict, answer: answer as Answer, ...(confirmed !== undefined && { isConfirmed: true }) };
  };

/** With one stamp on each day from 1 April on. */
async function invoiceWith(stamps: number): Promise<Uint8Array> {
  let pdf = (await stampedPdf(askOn(1))) ?? new Uint8Array(0);
  for (let day = 2; day <= stamps; day++) pdf = await withStamp(pdf, askOn(day));
  return pdf;
}

async function lineOf(pdf: Uint8Array, stamps: readonly string[], confirmed: boolean): Promise<string> {
  const { documents, checkedAt } = await recordOf({ 'a.pdf': pdf }, { confirmed }, judgeOf(...stamps));
  const [, state, clock] = documents.flatMap((one) => documentCells(one, 'en', checkedAt).map(cellText));
  return `${state?.replace(/2026-04-0(\d).*/, '$1 April')} | ${clock}`;
}

const NOT_SHOWN = 'Matches its stamp, which claims 1 April | Not shown';

const table: readonly (readonly [stamps: string, usual: string, demanded?: string])[] = [
  ['yes confirmed', 'Unchanged since 1 April | Yes'],
  ['yes', 'Unchanged since 1 April | Yes, by audits', NOT_SHOWN],
  ['yesWithoutInterlock', 'Unchanged since 1 April | Yes, by spot checks', NOT_SHOWN],
  ['provisional', 'Unchanged since 1 April | Provisional', NOT_SHOWN],
  ['provisional confirmed', 'Unchanged since 1 April | Provisional'],
  ['inDoubt confirmed', 'Matches its stamp, which claims 1 April | In doubt'],
  ['yes, yes', 'Unchanged since 1 April | Yes, by audits', NOT_SHOWN],
  ['yes confirmed, yes', 'Unchanged since 1 April | Yes'],
  ['unknown, yes confirmed', 'Unchanged since 2 April | Yes'],
  [
    'yes, yes confirmed, yes confirmed',
    'Unchanged since 1 April | Yes, by audits',
    'Unchanged since 2 April | Yes',
  ],
  [
    'yes, provisional confirmed',
    'Unchanged since 1 April | Yes, by audits',
    'Unchanged since 2 April | Provisional',
  ],
  ['no, yes confirmed', 'Matches its stamp, which claims 1 April | No'],
  ['notShown, yes confirmed', NOT_SHOWN],
];

for (const [list, usual, demanded = usual] of table)
  test(`stamps with "${list}" give "${usual}", and "${demanded}" if confirmed ones are demanded`, async (t) => {
    const stamps = list.split(', ');
    const pdf = await invoiceWith(stamps.length);
    t.deepEqual([await lineOf(pdf, stamps, false), await lineOf(pdf, stamps, true)], [usual, demanded]);
  });

test('a confirmed stamp hides no edit after an unconfirmed one', async (t) => {
  const pdf = await withStamp(withAmountChanged(await invoiceWith(1)), askOn(2));
  t.regex(await lineOf(pdf, ['yes', 'yes confirmed'], true), /^Changed after the stamp of 1 April/);
  t.regex(await lineOf(pdf, ['yes', 'yes confirmed'], false), /\| Yes, by audits; Yes$/);
});

test('the confirmed stamp of a ZIP file dates a document in it that has only an unconfirmed one', async (t) => {
  const zip = zipOf([['a.pdf', await invoiceWith(1)]]);
  const files = { 'all.zip': zip, 'all.zip.tsr': tokenOver(zip, 2) };
  const { documents } = await recordOf(files, { confirmed: true }, judgeOf('yes', 'yes confirmed'));
  t.like(
    documents.find(({ file }) => file.endsWith('a.pdf')),
    { answer: 'yes', isConfirmed: true, time: april(2) },
  );
});

test('totals and report tell the two kinds of Yes apart, and the rows for programs do not', async (t) => {
  const files = { 'a.pdf': await invoiceWith(1), 'b.pdf': (await stampedPdf(askOn(2))) ?? new Uint8Array(0) };
  const record = await recordOf(files, {}, judgeOf('yes', 'yes confirmed'));
  t.deepEqual(totalsLine(record), {
    en: '2 documents: 1 Yes; 1 Yes, by audits.',
    ja: '文書 2 件：問題なし 1 件、問題なし（監査による） 1 件。',
  });
  t.like(resultHeadline(record), {
    tone: 'good',
    title: { en: 'Every document is unchanged, and the TAA vouches for its date' },
  });
  t.regex(reportPage(record, 'en'), /class="good">Yes, by audits<.*a normal, good answer/s);
  t.regex(reportPage(record, 'ja'), /class="good">はい（監査による）<.*正常な判定結果/s);
  t.notRegex(csvOfCheck(record, 'en'), /by audits/);
  t.deepEqual(
    record.documents.flatMap(({ rows }) => rows.map(({ answer }) => answer)),
    ['yes', 'yes'],
  );
  const allConfirmed = await recordOf(files, {}, judgeOf('yes confirmed', 'yes confirmed'));
  t.regex(resultHeadline(allConfirmed).title.en, /its date is confirmed/);
});

function sceneOf(kind: 'plain' | 'confirmed'): RecordingScene {
  const scene = new RecordingScene(11).recording().pass(-30);
  scene.at(10).recordTokens([scene.token], kind);
  return scene.pass(30).idle(3);
}

for (const [kind, en, ja, jaAtClosing] of [
  ['confirmed', 'Yes', 'はい', 'はい（TAA が閉鎖'],
  ['plain', 'Yes, by audits', 'はい（監査による）', 'はい（監査による。TAA が閉鎖'],
] as const) {
  test(`a ${kind} token gets a green "${en}", also after the closing, and its moment a plain Yes`, async (t) => {
    const scene = sceneOf(kind);
    const wordsOf = async (asked: Asked) => {
      const judged = askAudits((await scene.fetch()).files, asked, scene.tsa.trust, nodeVerifier);
      if (!judged.ok) throw new Error(judged.message);
      const { tone, title } = describeMoment(judged);
      return `${tone} ${title.en} ${title.ja}`;
    };
    t.regex(await wordsOf({ token: scene.token }), new RegExp(`^good ${en}: .* ${ja}：`));
    t.regex(await wordsOf({ at: scene.read.made }), /^good Yes: .* はい：/);
    await close(scene.tsa);
    t.regex(
      await wordsOf({ token: scene.token }),
      new RegExp(`^good ${en}, as known when the TAA closed .* ${jaAtClosing}`),
    );
  });

  test(`the page gives a ${kind} token "${en}", and meets the demand only with a confirmed one`, async (t) => {
    const scene = sceneOf(kind);
    const published = [await publishedEvidence(scene.tsa), ...(await scene.lists())];
    const now = taiNs(scene.tsa.cluster.now);
    const { files: parts } = await scene.fetch();
    const titleOf = (given: readonly Uint8Array[], confirmed: boolean, at = ''): string => {
      const files = [scene.tsa.genesisFile, ...given].map(unnamed);
      const outcome = answerNamed({ files, at, confirmed }, now);
      return outcome.is === 'documents' ? '' : answerForToken(presentAnswer(outcome, now)).en;
    };
    for (const evidence of [parts, [await proofOf(scene)], published]) {
      t.regex(titleOf([scene.token, ...evidence], false), new RegExp(`^${en}: `));
      t.regex(
        titleOf([scene.token, ...evidence], true),
        kind === 'confirmed'
          ? /^Yes: /
          : /^Not shown: Have the document stamped again, .* The stamp is not confirmed.*otherwise be "Yes, by audits"/,
      );
    }
    t.regex(titleOf(parts, true, '2026-12-23 00:06:23'), /^Only a time-stamp can be confirmed/);
  });

  test(`check --confirmed tells a ${kind} stamp from published lists and from a saved proof`, async (t) => {
    const { genuine, genesis, evidence } = await recordedInvoice(directoryFor(t), undefined, 11, false, kind);
    const check = (...more: string[]) => taactl(['check', genuine, '--genesis', genesis, ...more]);
    const isConfirmed = kind === 'confirmed';
    const expectDemand = async (...more: string[]): Promise<void> => {
      const { code, out } = await check('--confirmed', ...more);
      t.regex(out, isConfirmed ? /Unchanged since/ : /Not shown .*The stamp is not confirmed/);
      t.regex(out, /^Confirmed stamps were demanded/m);
      t.is(code, isConfirmed ? 0 : 6);
    };
    await expectDemand('--evidence', evidence, '--save-proof');
    rmSync(dirname(evidence), { recursive: true });
    await expectDemand();
    const usual = await check('-o', 'json');
    t.like(usual.json(), { demandsConfirmed: false, rows: [{ isConfirmed }], documents: [{ isConfirmed }] });
    t.is(usual.code, 0);
  });
}
