/** Tests that the first page of a monthly report tells the subscriber the month's result, and what to do. */

import test from 'ava';
import { TokenStory } from '../../../support/evidence/stories/token-audit-stories.js';
import {
  incident,
  recover,
  releasing,
  unitStolen,
} from '../../../support/reporting/reports/concern-stories.js';
import { LastHours, minute, withOutage } from '../../../support/reporting/reports/last-hours.js';
import { at, MonthLog } from '../../../support/reporting/reports/month-log.js';
import { namesIn, novemberPages, pagesOf } from '../../../support/reporting/reports/pages.js';
import { S } from '../../../support/state-machine/cluster.js';
import { ListingDevice } from '../../../support/state-machine/recording.js';

/** A TSA that is registered in the last minutes of the month, and passes each audit. */
function faultless(): LastHours {
  const log = new LastHours();
  log.idle(4, 228);
  log.audits(230, 240);
  return log;
}

test('a month without a fault is good news, although a new TSA waited for its first audit', async (t) => {
  t.like(await novemberPages(faultless()), {
    tone: 'good',
    sentence: 'tsa-1 passed all 10 audits in November 2026.',
    advice: ['Nothing, except to keep this report.'],
    rows: [{ TSA: 'tsa-1', Availability: '100.000 %', 'Without service': 'none' }],
  });
  t.is(
    (await novemberPages(faultless(), 'ja')).sentence,
    'tsa-1 は、2026年11月の時刻監査10回すべてに合格しました。',
  );
});

test('good news does not count an inconclusive audit as passed', async (t) => {
  const log = new LastHours();
  log.idle(4, 228);
  log.audits(230, 234);
  log.audits(235, 235, 500n);
  log.audits(236, 240);
  const sentence = 'tsa-1 passed 9 of 10 audits in November 2026, and failed none.';
  t.like(await novemberPages(log), { tone: 'good', sentence });
});

test('a month without audits is no good news', async (t) => {
  const log = new LastHours();
  log.idle(4, 240);
  t.like(await novemberPages(log), {
    tone: 'neutral',
    sentence: 'No TSA was audited in November 2026.',
    others: [
      'The first audit of tsa-1 had not taken place by the end of the month. The availability leaves out that time.',
    ],
    rows: [{ Availability: 'not measured' }],
  });
});

/** The second TSA fails on three days, and the TAA records nothing in between. */
function failing(): MonthLog {
  const log = new MonthLog('2026-10-30');
  const first = log.register('a', '2026-10-30');
  const second = log.register('b', '2026-10-30');
  log.audit(first, 'a', '2026-11-02');
  for (const day of ['03', '04', '05']) log.audit(second, 'b', `2026-11-${day}T12:00:00Z`, 2_000n);
  return log;
}

test('failed audits come before the outages of the TAA, however long those were', async (t) => {
  const { tone, sentence, advice, others } = await novemberPages(failing());
  t.deepEqual([tone, sentence], ['bad', 'tsa-2 failed 3 audits from 3 to 5 November (UTC).']);
  t.regex(advice[0] ?? '', /^Find out why the clock of tsa-2 was wrong/);
  t.regex(others.join('\n'), /The TAA had 5 outages from 1 to 30 November/);
  t.is(
    (await novemberPages(failing(), 'ja')).sentence,
    'tsa-2 は、11月3日～5日（UTC）の時刻監査で3回不合格になりました。',
  );
});

test('a stolen key comes before failed audits, and the advice covers both', async (t) => {
  const log = failing();
  const [device] = log.cluster.stateMachine.devices();
  log.order('2026-11-15', unitStolen(device?.id ?? '', '2026-11-10'));
  const { sentence, advice, others } = await novemberPages(log);
  t.regex(
    sentence,
    /^A key of tsa-\d was reported as stolen on 15 November \(UTC\): key of a time-stamping unit\.$/,
  );
  t.regex(others[0] ?? '', /^tsa-2 failed 3 audits/);
  t.regex(advice.join('\n'), /^Replace the stolen key.*\nCheck all documents.*\nFind out why/);
});

test('of two losses of service the longer is named first, whoever caused it', async (t) => {
  const interrupted = withOutage();
  interrupted.audits(240, 240);
  t.like(await novemberPages(interrupted), {
    sentence: 'The TAA was out of service for 31 min 59 s on 30 November (UTC).',
    others: ['tsa-1 was without service for 17 min 1 s: no audit on record (TSA off, or TAA not reached).'],
  });
  const log = new LastHours();
  log.audits(1, 2);
  log.idle(10, 240);
  t.regex((await novemberPages(log)).sentence, /^tsa-1 was without service for 3 h 48 min: no audit/);
});

test('a restriction that outlasts the month is not given an end', async (t) => {
  const log = new LastHours();
  log.idle(4, 228);
  log.audits(230, 238);
  log.order(minute(239), { command: 'stopClient', device: log.device, reason: 'unpaid' });
  t.like(await novemberPages(log), {
    sentence: 'An order to stop applied to tsa-1 from 30 November (UTC) on.',
    advice: ['If tsa-1 should be in service again, ask the TAA to lift the restriction.'],
  });
});

test('a short loss of service does not hide an incident', async (t) => {
  const log = new LastHours();
  log.idle(4, 228);
  log.audits(230, 231);
  log.order(minute(235), incident({ subscribers: ['s-1'] }));
  log.audits(236, 240);
  const { sentence, others } = await novemberPages(log);
  t.is(sentence, 'The TAA recorded an incident on 30 November (UTC).');
  t.regex(others.join(), /without service for 2 min/);
});

test('a TSA without an interlock is never said to have been stopped, or to have had no service', async (t) => {
  const { tsa } = new TokenStory((story) => story.tsa.audit({ offset: 2n * S })).passAgain();
  const log = Object.assign(new MonthLog(), { cluster: tsa.cluster });
  // The cluster goes on for ten minutes without auditing the TSA.
  for (let i = 0; i < 5; i++)
    log.compared('n1', new Date(Number(tsa.cluster.now / S + 120n - 37n) * 1_000).toISOString(), 0n);
  for (const day of ['2026-11-29', '2026-12-01']) log.synchronised('n1', day);
  const { sentence, advice, others } = await novemberPages(log);
  t.regex(sentence, /^tsa-2 failed 1 audit on/);
  t.regex(advice.join('\n'), /Check the tokens that tsa-2 issued in that time, because nothing stops/);
  t.regex(others.join('\n'), /tsa-2 passed no audit for/);
  t.notRegex([sentence, ...others].join('\n'), /stopped|tsa-2.*without service/);
});

test('no length of time exceeds the month, however many TSAs had no certificate', async (t) => {
  for (const version of [9, 11]) {
    const log = new MonthLog('2026-10-30', version);
    for (const [hour, name] of ['a', 'b', 'c', 'd'].entries()) {
      const time = `2026-10-30T0${hour}:00:00Z`;
      log.audit(log.register(name, time), name, time);
    }
    const { text, rows, sentence } = await novemberPages(log);
    t.deepEqual(new Set(text.match(/\d+ d\b/g)), new Set(['30 d']));
    t.deepEqual(
      rows.map((row) => row['Without certificate']),
      ['30 d', '30 d', '30 d', '30 d'],
    );
    if (version === 9) t.is(sentence, '4 TSAs had no valid certificate for up to 30 d each.');
  }
});

test('an older cluster’s month with an outage has no availability, even after the version is raised', async (t) => {
  const log = withOutage(9);
  const { report } = await log.november();
  log.raise('2026-12-21', 10);
  const { rows, text } = pagesOf(report, await namesIn(log, report));
  t.like(rows, [{ Availability: 'not recorded', 'Without service': 'not recorded' }]);
  t.notRegex(text, /%/);
  t.regex(text, /does not record availability or outages/);
});

test('tokens that the gate withheld for a wrong time are a fault, and the advice names their cause', async (t) => {
  const log = new MonthLog('2026-10-01');
  const tsa = ListingDevice.recording(log.cluster);
  const now = (log.cluster.now = at('2026-11-05'));
  const withheld = { at: now, from: now - 60n * S, until: now, offset: 2n * S, count: 53 };
  t.true(tsa.propose(tsa.signed({ report: 'wrongTokens', ...withheld })).accepted);
  const { tone, sentence, advice } = await novemberPages(log);
  t.deepEqual([tone, sentence], ['bad', 'tsa-1 made 53 tokens with a wrong time, which the gate withheld.']);
  t.true(advice.includes('Check where the TSA software of tsa-1 takes its time from.'));
});

test('after a loss of records, the advice says which documents to check, even if no doubt is left', async (t) => {
  const log = new LastHours();
  log.audits(1, 10);
  recover(log, minute(200));
  log.order(minute(201), releasing(log, log.device));
  log.audits(202, 239);
  const { report } = await log.november();
  const concerns = report.content.concerns.filter(({ kind }) => kind !== 'doubt');
  const withoutDoubts = { ...report, content: { ...report.content, concerns } };
  const { advice } = pagesOf(withoutDoubts, await namesIn(log, report));
  t.regex(advice.join('\n'), /^Check all documents/m);
});
