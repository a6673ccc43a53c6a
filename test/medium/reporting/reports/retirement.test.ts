/** Tests that a monthly report shows a retired TSA as retired, and no longer counts that TSA in the availability. */

import test from 'ava';
import { SubscriberIndex } from '#node/runtime/backends/subscriber-index.js';
import type { Order } from '#state-machine/orders/index.js';
import { fakeHistory } from '../../../support/reporting/history/fake-history.js';
import { LastHours, minute } from '../../../support/reporting/reports/last-hours.js';
import { at } from '../../../support/reporting/reports/month-log.js';
import { namesIn, novemberPages, pagesOf } from '../../../support/reporting/reports/pages.js';
import { keyOf } from '../../../support/state-machine/cluster.js';

/** The TSA's audits run from minute 200 to 210, so its lease ends at minute 213. The month ends at minute 240. */
class Retiring extends LastHours {
  constructor() {
    super();
    this.idle(4, 196);
    this.audits(200, 210);
  }

  terminate(
    when: number,
    scope: Extract<Order, { command: 'terminateService' }>['scope'] = { of: 'device', name: this.device },
  ): number {
    return this.order(minute(when), {
      command: 'terminateService',
      scope,
      from: at('2027-03-15'),
      reason: 'replaced',
    });
  }

  key(
    when: number,
    command: 'suspendCredential' | 'restoreCredential' | 'addCredential',
    name = 'tsa',
  ): void {
    this.order(minute(when), { command, device: this.device, spki: keyOf(name), reason: 'switched off' });
  }

  retire(when: number): number {
    const termination = this.terminate(when);
    this.key(when, 'suspendCredential');
    return termination;
  }
}

test('a retirement is no incident, and the suspension stays listed with its reason', async (t) => {
  const log = new Retiring();
  log.retire(211);
  const pages = await novemberPages(log);
  t.like(pages, {
    tone: 'good',
    others: ['tsa-1 was retired on 30 November (UTC). Time in retirement does not count.'],
    rows: [{ TSA: 'tsa-1 (retired)', Availability: '100.000 %', 'Without service': 'none' }],
  });
  t.regex(pages.text, /Retirement of TSAs\nKey suspended\ntsa-1\n2026-11-30 23:31:00\n.*\nswitched off/);
  t.is(pages.text.match(/Key suspended/g)?.length, 1);
  t.like((await novemberPages(log, 'ja')).rows, [{ TSA: 'tsa-1（廃止済み）' }]);
});

test('in later months a retired TSA does not lower the availability of the others', async (t) => {
  const log = new Retiring();
  log.retire(211);
  const other = log.register('other', '2026-12-31T23:50:00Z');
  for (let at = 50; at < 60; at++) log.audit(other, 'other', `2026-12-31T23:${at}:30Z`);
  log.synchronised('n1', '2027-01-01T00:01:00Z');
  const { report } = await log.report('2026-12');
  const names = await namesIn(log, report);
  const pages = pagesOf(report, names);
  t.like(pages, { tone: 'good', rows: [{ Availability: 'retired', 'Without certificate': 'none' }] });
  t.regex(pages.text, /Mean availability\n100\.000 %/);
  const withoutLog = pagesOf(report, { ...names, background: undefined });
  t.like(withoutLog, { tone: 'bad', rows: [{ TSA: 'tsa-1', Availability: '0.000 %' }] });

  log.synchronised('n1', '2027-03-16');
  log.synchronised('n1', '2027-05-02');
  const april = (await log.report('2027-04')).report;
  t.like(pagesOf(april, { ...names, background: undefined }).rows, [
    { TSA: 'tsa-1 (retired)', Availability: 'retired' },
  ]);
});

test('an outage of the TAA counts only until the last TSA’s service has ended', async (t) => {
  const log = new Retiring();
  log.terminate(211);
  log.synchronised('n1', '2027-03-20');
  log.synchronised('n1', '2027-04-02');
  const { report } = await log.report('2027-03');
  const { text } = pagesOf(report, await namesIn(log, report));
  t.is(report.content.outages.length, 2);
  t.regex(text, /The TAA was out of service for 14 d /);
  t.notRegex(text, /2027-04-01 00:00:00/);
});

/** What happens after minute 210, the minutes that then count as unserved, and whether the TSA is retired at the end of the month. */
const stories: Record<string, readonly [(log: Retiring) => unknown, number, boolean]> = {
  'a termination alone': [(log) => log.terminate(211), 27, false],
  'a suspension alone': [(log) => log.key(211, 'suspendCredential'), 27, false],
  'a termination that is approved ten minutes after the lease ended': [
    (log) => [log.key(211, 'suspendCredential'), log.terminate(223)],
    10,
    true,
  ],
  'a spare key that is not suspended': [
    (log) => [log.key(211, 'addCredential', 'spare'), log.retire(211)],
    27,
    false,
  ],
  'the termination of the whole subscriber': [
    (log) => [log.terminate(211, { of: 'subscriber', name: 's-1' }), log.key(211, 'suspendCredential')],
    27,
    false,
  ],
  'a key that is restored': [(log) => [log.retire(211), log.key(235, 'restoreCredential')], 5, false],
  'a termination that is cancelled': [
    (log) => {
      const service = log.retire(211);
      log.order(minute(232), { command: 'resumeService', service, reason: 'needed again' });
    },
    8,
    false,
  ],
  'a retirement after the month': [
    (log) => [log.key(211, 'suspendCredential'), log.terminate(250)],
    27,
    false,
  ],
  'a retirement that is undone after the month': [
    (log) => [log.retire(211), log.key(250, 'restoreCredential')],
    0,
    true,
  ],
};

for (const [title, [story, minutes, isRetired]] of Object.entries(stories))
  test(`${minutes} minutes without service count after ${title}`, async (t) => {
    const log = new Retiring();
    story(log);
    const [row] = (await novemberPages(log)).rows;
    t.is(row?.['Without service'], minutes === 0 ? 'none' : `${minutes} min`);
    t.is(row?.['TSA'], isRetired ? 'tsa-1 (retired)' : 'tsa-1');
  });

test('a report is rendered with the log up to its own size, by staff and by a node alike', async (t) => {
  const log = new Retiring();
  log.retire(211);
  const { report } = await log.november();
  const before = await namesIn(log, report);
  log.key(300, 'restoreCredential');
  log.key(301, 'suspendCredential');
  t.like(before.background, { retirements: [{ device: log.device, from: at(minute(211)), to: null }] });
  t.deepEqual(await namesIn(log, report), before);

  const { leaves } = log.cluster;
  const entries = (start: number, count: number) => Promise.resolve(leaves.slice(start, start + count));
  const body = () => Promise.reject(new Error('no body is needed'));
  const ofNode = new SubscriberIndex({ size: () => leaves.length, entries, body }, fakeHistory(leaves));
  t.deepEqual(await ofNode.reportBackground('s-1', report.log.size), before.background);
  t.deepEqual((await ofNode.reportBackground('s-2', report.log.size)).retirements, []);
});
