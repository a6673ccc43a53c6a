/** Tests the verifier's answer about a token of a TSA that is audited by token, and so has no interlock. */

import test from 'ava';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit, type TimeStampingUnit } from '#lab/rfc3161/unit.js';
import { answerNamed, unnamed } from '../../../support/verifier/pages/named-taas.js';
import { presentAnswer } from '#verifier/pages/outcome-messages.js';
import { taiNs } from '#base/time/types.js';
import { nodeVerifier, verifyCertificateBundle } from '#verifier/index.js';
import { decodeBracket, encodeBracket } from '#evidence/moment/bracket.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { describeCertificate, describeMoment } from '#evidence/messages/answers.js';
import type { Asked, JudgedMoment } from '#evidence/moment/index.js';
import { MS, S } from '../../../support/state-machine/cluster.js';
import { DAY, instant } from '../../../support/evidence/audited-device.js';
import { judgeFetched } from '../../../support/evidence/judge-fetched.js';
import {
  betweenPasses,
  lateFailures,
  overtaken,
  stealUnit,
  TokenStory,
} from '../../../support/evidence/stories/token-audit-stories.js';
import { askCertificate, askAudits } from '../../../support/evidence/asking.js';

function judge(
  story: TokenStory,
  files: readonly Uint8Array[],
  asked: Asked = instant(story.moment),
): JudgedMoment {
  const judged = askAudits(files, asked, story.source.trust, nodeVerifier);
  if (!judged.ok) throw new Error(judged.message);
  return judged;
}

const answerAbout = async (story: TokenStory, asked: Asked = instant(story.moment)): Promise<JudgedMoment> =>
  judgeFetched(await story.evidence(asked), asked, story.source.trust) as JudgedMoment;

const lineOf = (judged: JudgedMoment, field: string): string | undefined =>
  describeMoment(judged).lines.find((line) => line.field === field)?.text.en;

function tokenAt(time: bigint, unit: TimeStampingUnit): Asked {
  const request = encodeTimeStampRequest({ digest: new Uint8Array(32), nonce: 1n });
  return { token: answerTimeStampRequest(request, unit, time - 37n * S, { wholeSeconds: true }) };
}

for (const [title, [happens, answer, because]] of Object.entries(betweenPasses))
  test(`between two passes by token ${title}: ${answer}`, async (t) => {
    const judged = await answerAbout(new TokenStory(happens).passAgain().settle());
    t.like(judged, {
      answer,
      covered: because === undefined,
      withoutInterlock: true,
      clock: because === undefined ? { by: 'bracket' } : { because },
      issuing: { permitted: false },
    });
    t.notRegex(JSON.stringify(describeMoment(judged)), /permitted|\blease|undefined/);
  });

for (const [title, [tell, answer, because]] of Object.entries(lateFailures))
  test(`two passes by token do not vouch for the time between them if ${title}`, async (t) => {
    const story = tell();
    t.like(await answerAbout(story), { answer, clock: { because } }, 'as soon as it is recorded');
    const [bracket, doubts] = await story.settle().evidence();
    t.like(judge(story, [bracket, doubts]), { answer, clock: { because } });
    const whole = decodeBracket(bracket);
    const trimmed = encodeBracket({ ...whole, records: whole.records.slice(1) });
    const left = answer === 'inDoubt' ? { answer } : { answer: 'provisional', missing: ['settlement'] };
    t.like(judge(story, [trimmed, doubts]), left, 'left out');
  });

test('at version 7, where a failed audit causes no doubt, the time around it is not shown', async (t) => {
  const wrong = { node: 'n3', offset: 700n * MS };
  const inTime = new TokenStory(({ tsa }) => tsa.audit(wrong), 7).passAgain();
  for (const story of [inTime, overtaken((tsa) => tsa.facts(wrong), 1, 7)])
    t.like(await answerAbout(story.settle()), { answer: 'notShown', clock: { because: 'AUDIT_FAILED' } });
});

test('at version 7, a failure that was recorded late is named as such, and leaves other times alone', async (t) => {
  const story = new TokenStory(undefined, 7).passAgain();
  const { tsa } = story;
  const time = tsa.cluster.now;
  const facts = tsa.facts({ node: 'n3', offset: 700n * MS });
  story.passAgain('n1');
  tsa.cluster.measure('n3', facts);
  story.settle();
  t.is((await answerAbout(story)).answer, 'yesWithoutInterlock');
  t.regex(
    lineOf(await answerAbout(story, instant(time)), 'clock') ?? '',
    /^No: audit 4 failed, and its node began it before it knew of audit 3\. The failure was recorded late/,
  );
});

test('a stop of a TSA without interlock that was recorded late gets a no', async (t) => {
  const story = new TokenStory();
  const { tsa } = story;
  const now = taiNs(tsa.cluster.now);
  const { device } = tsa;
  const order = tsa.keyed.signed({ command: 'stopClient', device, reason: 'unpaid' });
  story.passAgain();
  t.is((await answerAbout(story, instant(now + S))).answer, 'provisional');
  t.true(tsa.cluster.propose('n3', order, { earliest: now, latest: now }).accepted);
  t.is((await answerAbout(story, instant(now + S))).answer, 'no');
});

test('the answer without interlock says whether two sites audited', async (t) => {
  const two = new TokenStory().passAgain().settle();
  const one = new TokenStory().passAgain('n1').settle();
  const { title, tone } = describeMoment(await answerAbout(two));
  t.is(tone, 'good');
  t.regex(title.en, /^Yes, by spot checks: .* from two sites/);
  t.regex(title.ja, /^はい（抜き取り検査）：.*2 つの拠点/);
  t.regex(describeMoment(await answerAbout(one)).title.en, /^Yes, by spot checks: .* from one site/);
  t.regex(lineOf(await answerAbout(one), 'sites') ?? '', /rest on that site alone/);
});

test('one pass by token vouches for no moment, not even that of its measurement', async (t) => {
  const story = new TokenStory();
  const { before, answer } = await answerAbout(story);
  const measured = await answerAbout(story, instant(before?.statement.measuredAt.earliest ?? 0n));
  t.deepEqual([answer, measured.answer], ['notShown', 'notShown']);
  t.regex(lineOf(measured, 'clock') ?? '', /vouched for only between two/);
});

test('two receipts cannot hide a wrong signer or a failure between them', async (t) => {
  for (const title of ['another key signed', 'the clock was wrong']) {
    const [happens, answer] = betweenPasses[title] ?? [];
    const story = new TokenStory(happens).passAgain();
    const receipts = [1, 3].map((sequence) => receiptFromLog(story.source.log(), story.tsa.device, sequence));
    const [, doubts] = await story.evidence();
    t.is(
      judge(story, [...(await Promise.all(receipts)), doubts]).answer as string | undefined,
      answer,
      title,
    );
  }
});

test('a TSA without interlock that was ordered to stop gets a no', async (t) => {
  const story = new TokenStory(({ source, tsa: { device } }) =>
    source.order({ command: 'stopClient', device, reason: 'unpaid' }),
  );
  story.wait(10n * S);
  const judged = await answerAbout(story, instant(story.moment + 15n * S));
  t.regex(describeMoment(judged).title.en, /^No: a stop order stood since/);
});

test('without interlock, the answer waits for a doubts file, and for an audit two days after the second pass', async (t) => {
  const story = new TokenStory().passAgain();
  const [bracket] = await story.evidence();
  const judged = judge(story, [bracket]);
  t.like(judged, { answer: 'provisional', covered: true, missing: ['settlement', 'doubts'] });
  t.regex(describeMoment(judged).title.en, /^Provisional, by spot checks: /);
  t.regex(lineOf(judged, 'missing') ?? '', /no stop or failed audit was recorded late/);
  story.wait(2n * DAY - 20n * S);
  story.tsa.audit();
  t.deepEqual((await answerAbout(story)).missing, ['settlement']);
  t.is((await answerAbout(story.passAgain())).answer, 'yesWithoutInterlock');
});

test('a stolen unit key puts the audits in doubt that it signed, and the moments before them', async (t) => {
  const story = new TokenStory().passAgain();
  stealUnit(story);
  const [bracket] = await story.evidence();
  t.is(judge(story, [bracket]).answer, 'inDoubt');
});

test('at version 7, a token gets a yes only if both audits measured its unit, and the answer names a change of the URL', async (t) => {
  const story = new TokenStory(undefined, 7);
  const { tsa } = story;
  const [spare, foreign] = ['Spare', 'Foreign'].map((name) =>
    createUnit(name, { notBefore: 1_700_000_000, notAfter: 2_100_000_000 }),
  ) as [TimeStampingUnit, TimeStampingUnit];
  tsa.units([tsa.unit.certificate, spare.certificate]);
  const time = story.passAgain().tsa.cluster.now;
  const url = new TextEncoder().encode('https://other.example/');
  tsa.orderWith(url, (details) => ({ command: 'setTokenUrl', device: tsa.device, details }));
  const later = story.passAgain('n1').tsa.cluster.now;
  story.wait(40n * S);
  tsa.audit({ unit: spare });
  story.settle();
  const own = await answerAbout(story, tokenAt(time, tsa.unit));
  t.is(own.answer, 'yesWithoutInterlock');
  t.regex(lineOf(own, 'clock') ?? '', /The URL of the TSA was changed/);
  for (const asked of [tokenAt(time, spare), tokenAt(later, spare), tokenAt(later, tsa.unit)])
    t.like(await answerAbout(story, asked), { answer: 'notShown', clock: { because: 'UNIT_NOT_AUDITED' } });
  t.is((await answerAbout(story, tokenAt(time, foreign))).answer, 'notShown');
});

test('a certificate by token says that there is no interlock, also in verify.html', async (t) => {
  const story = new TokenStory().passAgain();
  const { source, tsa } = story;
  const receipt = await receiptFromLog(source.log(), tsa.device, 1);
  const [, doubts] = await story.evidence();
  const audit = verifyCertificateBundle(null, receipt, source.trust, nodeVerifier);
  const judged = audit.ok ? askCertificate(audit, [doubts], source.trust, nodeVerifier) : audit;
  if (!judged.ok) throw new Error(judged.message);
  t.regex(describeCertificate(judged).title.en, /^Yes, by spot checks: the certificate is genuine/);
  const files = [source.genesisFile, receipt, doubts].map(unnamed);
  const page = JSON.stringify(presentAnswer(answerNamed({ files, at: '' }), taiNs(tsa.cluster.now)));
  t.regex(page, /By 2 RFC 3161 tokens with a resolution of 1(\.0+)?\ss, without interlock/);
  t.regex(page, /nothing stops it when an audit fails/);
});
