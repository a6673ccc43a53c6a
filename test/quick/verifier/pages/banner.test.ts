/** Tests that the summary banner of verify.html claims no more than the check has shown, and gives each document the next step that fits its problem. */

import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import type { AskTaas, Verdict } from '#evidence/answer/token-verdict.js';
import { countsLine, resultHeadline } from '#verifier/documents/output/report/check-report.js';
import type { CheckRecord } from '#verifier/documents/record.js';
import { listAdvice } from '#verifier/examination/advice.js';
import { stepsOfAdvice } from '#verifier/pages/banner/advice.js';
import { fetchStep } from '#verifier/pages/banner/fetching.js';
import { april, recordOf, tokenOver, type Files } from '../../../support/verifier/documents/documents.js';
import { countSentences, savedPage } from '../../../support/verifier/pages/banners.js';

const stamped = (name: string, day: number): Files => ({
  [name]: bytesOf(name),
  [`${name}.tsr`]: tokenOver(bytesOf(name), day),
});

/** @param verdicts by the day of April on which the stamp was made */
const judgeByDay =
  (verdicts: Readonly<Record<number, Pick<Verdict, 'answer' | 'reasons'>>>): AskTaas =>
  ({ genTime }) => {
    const verdict = verdicts[Number(genTime.slice(6, 8))];
    return verdict === undefined ? null : { ...verdict, tsa: null, device: 'd-1', knownAt: null };
  };

const stepsOnPublishedPage = (record: CheckRecord) =>
  listAdvice(record)
    .flatMap((advice) => stepsOfAdvice(advice, { ...savedPage, isPublished: true }))
    .map(({ text }) => text);

test('a title about every document names the period if that leaves a document out', async (t) => {
  const files = { ...stamped('a', 1), ...stamped('b', 9) };
  const { title } = resultHeadline(await recordOf(files, { until: april(5) }));
  t.regex(title.en, /^Within the period only: Every document/);
  t.regex(title.ja, /^対象期間内のみ：すべての文書/);
  t.regex(resultHeadline(await recordOf(files, { until: april(20) })).title.en, /^Every document/);
});

test('the title says that a stamp file does not match, and calls only a forged token altered', async (t) => {
  const mixedUp = { a: bytesOf('a'), 'a.tsr': tokenOver(bytesOf('another document')) };
  t.like(resultHeadline(await recordOf(mixedUp)), {
    tone: 'bad',
    title: {
      en: 'A document does not match its stamp file',
      ja: 'タイムスタンプのファイルと一致しない文書があります',
    },
  });
  const token = Buffer.from(tokenOver(bytesOf('b'), 2));
  token.write('20260401', token.indexOf('20260402'));
  const withForgery = await recordOf({ ...mixedUp, b: bytesOf('b'), 'b.tsr': token });
  t.is(resultHeadline(withForgery).title.en, 'A document or a time-stamp was altered');
});

test('a provisional document is counted among those that need attention', async (t) => {
  const files = { ...stamped('a', 1), ...stamped('b', 2), note: bytesOf('a note') };
  const judge = judgeByDay({ 1: { answer: 'yes', reasons: [] }, 2: { answer: 'provisional', reasons: [] } });
  t.deepEqual(countsLine(await recordOf(files, {}, judge)), {
    en: '3 documents: 2 need attention.',
    ja: '文書 3 件のうち、確認が済んでいないものは 2 件です。',
  });
});

test('an old stamp need not wait until the evidence of a new stamp is published', async (t) => {
  const record = await recordOf({ ...stamped('old', 1), ...stamped('new', 29) });
  const documents = record.documents.map((one) => ({ ...one, next: 'fetchEvidence' as const }));
  const [ofOld, ofNew] = stepsOnPublishedPage({ ...record, documents });
  t.regex(ofOld?.en ?? '', /^.old.: .*current evidence file/);
  t.regex(ofNew?.en ?? '', /^.new.: Come back to this page after 2026-05/);
});

test('a stamp that lacks only the demanded outside date gets a step that names the demand', async (t) => {
  const judge = judgeByDay({
    1: {
      answer: 'notShown',
      reasons: [{ code: 'NO_OUTSIDE_DATE' }, { code: 'GET_PROOF_WITH_OUTSIDE_DATE' }],
    },
  });
  const record = await recordOf({ ...stamped('a', 1), ...stamped('foreign', 2) }, {}, judge);
  const [ofDemand, ofForeign] = stepsOnPublishedPage(record);
  t.regex(ofDemand?.en ?? '', /^.a.: You have chosen roots at “Demand an outside date”.*“Start again”/);
  t.regex(ofDemand?.ja ?? '', /^.a.：「外部による日付の証明を要求」.*「選択を解除」/);
  t.is(countSentences(ofDemand?.en ?? ''), 1);
  t.regex(ofForeign?.en ?? '', /^.foreign.: Ask the sender or the TSA for the proof file/);
});

test('an outside date under other roots than the chosen ones is not blamed on the sender', async (t) => {
  const reasons = [{ code: 'OUTSIDE_DATE_REFUSED', detail: 'unknown root' }] as const;
  const record = await recordOf(stamped('a', 1), {}, judgeByDay({ 1: { answer: 'notShown', reasons } }));
  t.is(record.documents[0]?.next, 'askSender');
  t.regex(stepsOnPublishedPage(record)[0]?.en ?? '', /^.a.: You have chosen roots/);
});

test('the Japanese page names a failed file without the English detail', (t) => {
  const url = 'https://taa.example/evidence.index';
  const failure = { url, fault: { cause: 'unreachable', detail: 'nothing for 15 s' } } as const;
  const wanted = { tokens: [], devices: [] };
  const offer = { wanted, of: 'evidence', lists: [], state: 'failed', failure } as const;
  const [detail] = fetchStep({ ...savedPage, offer }, 'date')?.details ?? [];
  t.regex(detail?.en ?? '', /evidence\.index \(nothing for 15 s\)/);
  t.is(detail?.ja, `取得できなかったファイル：\u2068${url}\u2069`);
});
