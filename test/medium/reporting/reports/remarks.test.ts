/** Tests which events turn the summary box of a monthly report red, and which only get a remark. */

import test from 'ava';
import { SubscriberIndex } from '#node/runtime/backends/subscriber-index.js';
import { withIndexedRecords } from '#operations/auditor/reports/found-records.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { readReportNames } from '#reporting/reports/log-names.js';
import type { Order } from '#state-machine/orders/index.js';
import { fakeHistory } from '../../../support/reporting/history/fake-history.js';
import { Calendar } from '../../../support/reporting/reports/calendar.js';
import { incident } from '../../../support/reporting/reports/concern-stories.js';
import { LastHours, minute } from '../../../support/reporting/reports/last-hours.js';
import { at } from '../../../support/reporting/reports/month-log.js';
import { novemberPages } from '../../../support/reporting/reports/pages.js';
import { keyOf } from '../../../support/state-machine/cluster.js';
import { memoryLog, withIndex } from '../../../support/operations/memory-log.js';
import type { Log } from '#operations/cluster-client/log/log.js';

const NOTHING = ['Nothing, except to keep this report.'];

/** A TSA that has run since 21 October. */
class Running extends Calendar {
  override bypassesStateMachine = true;
  readonly device: string;

  constructor(version?: number) {
    super('2026-10-21', version);
    this.device = this.join('tsa', '2026-10-21T03:00:00Z');
  }

  give(label: string, order: Order): number {
    return this.order(this.until(label), order);
  }

  key(
    label: string,
    command: 'addCredential' | 'suspendCredential' | 'restoreCredential',
    name: string,
  ): void {
    this.give(label, { command, device: this.device, spki: keyOf(name), reason: 'as agreed' });
  }

  replaceKey(day: string): void {
    this.key(`${day}T01:00:00Z`, 'addCredential', 'new');
    this.start(this.device, 'new', `${day}T02:00:00Z`);
    this.key(`${day}T03:00:00Z`, 'suspendCredential', 'tsa');
  }

  /** Announces an interruption for everybody on 10 November, from 01:12 to 03:12. */
  announce(): void {
    // The interruption begins only if the state machine sees the time pass.
    this.bypassesStateMachine = false;
    const period = { from: at('2026-11-10T01:12:00Z'), until: at('2026-11-10T03:12:00Z') };
    const scope = { of: 'all', name: '' } as const;
    this.give('2026-11-01T03:00:00Z', { command: 'suspendService', scope, ...period, reason: 'a move' });
  }
}

for (const day of ['2026-10-23', '2026-11-12'])
  test(`a key that was replaced on ${day} gets a remark, also without the log`, async (t) => {
    const log = new Running();
    log.replaceKey(day);
    const november = await log.month('2026-11');
    for (const pages of [november.in('en'), november.withoutLog()]) {
      t.like(pages, { tone: 'good', advice: NOTHING });
      t.regex(pages.others.join(), /^A key of tsa-1 was suspended from .* \(UTC\) on\.$/);
      t.regex(pages.text, /Key suspended\ntsa-1/);
    }
  });

test('two replaced keys are counted as two keys, and one key that was suspended twice is not', async (t) => {
  const replaced = new Running();
  replaced.replaceKey('2026-10-23');
  replaced.key('2026-10-25T01:00:00Z', 'addCredential', 'newer');
  replaced.start(replaced.device, 'newer', '2026-10-25T02:00:00Z');
  replaced.key('2026-10-25T03:00:00Z', 'suspendCredential', 'new');
  const twoKeys = await replaced.month('2026-11');
  t.deepEqual(twoKeys.in('en').others, ['2 keys of tsa-1 were suspended from 23 October (UTC) on.']);
  t.deepEqual(twoKeys.in('ja').others, ['10月23日（UTC）以降、tsa-1 の鍵を2本一時停止しました。']);

  const repeated = new Running();
  repeated.replaceKey('2026-11-10');
  repeated.key('2026-11-11T01:00:00Z', 'restoreCredential', 'tsa');
  repeated.key('2026-11-12T01:00:00Z', 'suspendCredential', 'tsa');
  const oneKey = await repeated.month('2026-11');
  t.deepEqual(oneKey.in('en').others, ['2 key suspensions applied to tsa-1 from 10 November (UTC) on.']);
  t.deepEqual(oneKey.in('ja').others, ['11月10日（UTC）以降、tsa-1 の鍵の一時停止が2件ありました。']);
});

test('the suspension of the only usable key is a fault, even within a lease, and the replaced key is not blamed', async (t) => {
  const log = new Running();
  log.replaceKey('2026-10-23');
  log.key('2026-11-12T01:00:00Z', 'suspendCredential', 'new');
  log.key('2026-11-12T01:01:00Z', 'restoreCredential', 'new');
  const november = await log.month('2026-11');
  for (const pages of [november.in('en'), november.withoutLog()])
    t.like(pages, {
      tone: 'bad',
      sentence: 'A key of tsa-1 was suspended on 12 November (UTC).',
      advice: NOTHING,
    });
});

test('a suspension of an earlier month stays a fault while the TSA has no key', async (t) => {
  const log = new Running();
  log.key('2026-10-23T03:00:00Z', 'suspendCredential', 'tsa');
  log.running.clear();
  const november = await log.month('2026-11');
  for (const { tone, advice } of [november.in('en'), november.withoutLog()]) {
    t.is(tone, 'bad');
    t.regex(advice.join(), /still has no usable key/);
  }
});

test('an incident is a fault in the month in which it is recorded, and a remark while it stays open', async (t) => {
  const log = new Running();
  log.give('2026-10-23T03:00:00Z', incident({ subscribers: ['s-1'] }));
  t.is((await log.month('2026-10')).in('en').tone, 'bad');
  t.like((await log.month('2026-11')).in('en'), {
    tone: 'good',
    others: ['An incident that the TAA recorded on 23 October (UTC) was still open when the month began.'],
  });
});

for (const version of [9, 11])
  test(`at version ${version}, a spare that never starts is no fault, and a TSA that fell silent is one`, async (t) => {
    const log = new Running(version);
    const spare = log.register('spare', log.until('2026-10-22T03:00:00Z'));
    const november = await log.month('2026-11');
    t.like(november.in('en'), { tone: 'good', advice: NOTHING });
    t.regex(november.in('en').others.join(), /^The first audit of tsa-2 had not taken place/);
    if (version === 11) t.regex(november.in('en').text, /Mean availability\n100\.000 %/);
    t.is(november.withoutLog().tone, 'bad');

    // An inconclusive audit is a first audit too.
    log.audit(spare, 'spare', log.until('2026-12-20T03:00:00Z'), 500n);
    const { tone, sentence } = (await log.month('2027-01')).in('en');
    t.is(tone, 'bad');
    t.regex(sentence, /^tsa-2 (was without service|had no valid certificate) for 31 d/);
  });

test('a node, its index and a copy of the log agree on the first audits and passes, and ignore those after the report', async (t) => {
  const log = new Running();
  const spare = log.register('spare', log.until('2026-10-22T03:00:00Z'));
  const change = (
    label: string,
    command: 'addCredential' | 'suspendCredential',
    device: string,
    key: string,
  ) => log.order(log.until(label), { command, device, spki: keyOf(key), reason: 'as agreed' });
  for (const [hour, device] of [log.device, spare].entries()) {
    change(`2026-10-23T0${hour}:10:00Z`, 'addCredential', device, `unused-${hour}`);
    change(`2026-10-23T0${hour}:20:00Z`, 'suspendCredential', device, `unused-${hour}`);
  }
  const { report } = await log.month('2026-10');
  log.start(spare, 'spare', '2026-11-02T03:00:00Z');
  log.register('later', '2026-11-02T03:01:00Z');
  const expected = [
    {
      device: log.device,
      firstAudit: at('2026-10-21T03:00:01Z'),
      keyless: [],
      passesAfterSuspensions: [at('2026-10-23T06:00:01Z')],
    },
    { device: spare, firstAudit: null, keyless: [], passesAfterSuspensions: [] },
  ];

  const { leaves } = log.cluster;
  const history = fakeHistory(leaves);
  const entries = (start: number, count: number) => Promise.resolve(leaves.slice(start, start + count));
  const body = () => Promise.reject(new Error('no body is needed'));
  const ofNode = new SubscriberIndex({ size: () => leaves.length, entries, body }, history);
  t.deepEqual((await ofNode.reportBackground('s-1', report.log.size)).devices, expected);

  const findPage: Log['findPage'] = async (search) => {
    const found = await history.records(search);
    const entries = found.leaves.map((index) => ({ index, leaf: leaves[index] as Uint8Array }));
    return { entries, next: found.next };
  };
  const refuse = () => Promise.reject(new RpcError('CATCHING_UP'));
  const indexed = withIndexedRecords(log.upTo(), withIndex(memoryLog([]), findPage));
  const withoutIndex = withIndexedRecords(log.upTo(), withIndex(memoryLog(leaves), refuse));
  for (const source of [log.upTo(), indexed, withoutIndex]) {
    const { names } = await readReportNames(source, () => Promise.resolve(null), report, String);
    t.deepEqual(names.background?.devices, expected);
  }
});

test('only the time inside an announced interruption is called announced', async (t) => {
  const log = new Running();
  log.announce();
  log.start(log.device, 'tsa', '2026-11-10T03:13:59Z');
  t.like((await log.month('2026-11')).in('en'), {
    tone: 'bad',
    sentence: 'tsa-1 was without service for 2 h: service interrupted as announced.',
    advice: NOTHING,
    others: [
      'tsa-1 was without service for 2 min: waiting for the first audit after an interruption.',
      'The TAA interrupted its service as announced on 10 November (UTC).',
    ],
  });
});

test('an outage of the TAA is called announced if it ends in time, and not if it overruns', async (t) => {
  const openingIfBackAt = async (back: string, audit: string): Promise<readonly string[]> => {
    const log = new Running();
    log.announce();
    log.until('2026-11-10T01:37:00Z');
    log.offUntil(back);
    log.start(log.device, 'tsa', audit);
    const { sentence, others } = (await log.month('2026-11')).in('en');
    return [sentence, ...others];
  };
  const inTime = await openingIfBackAt('2026-11-10T02:36:00Z', '2026-11-10T03:12:10Z');
  t.true(inTime.includes('The TAA was out of service as announced, for 1 h on 10 November (UTC).'));
  const late = await openingIfBackAt('2026-11-11T01:36:00Z', '2026-11-11T01:36:10Z');
  t.is(late[0], 'The TAA was out of service for 1 d from 10 to 11 November (UTC).');
  t.deepEqual(
    late.filter((line) => line.includes('as announced')),
    [
      'tsa-1 was without service for 24 min: service interrupted as announced.',
      'The TAA interrupted its service as announced on 10 November (UTC).',
    ],
  );
});

/** The TSA's audits run from minute 200 to 210, so its lease ends at minute 213. */
function lateInTheMonth(): LastHours {
  const log = new LastHours();
  log.idle(4, 196);
  log.audits(200, 210);
  return log;
}

test('less than five minutes without service get a remark, with advice and in the availability', async (t) => {
  const log = lateInTheMonth();
  log.idle(214, 214);
  log.audits(217, 240);
  const pages = await novemberPages(log);
  t.like(pages, {
    tone: 'good',
    advice: ['Unless you switched tsa-1 off on purpose, check the host and its connection to the TAA.'],
    others: ['tsa-1 was without service for 4 min 1 s: no audit on record (TSA off, or TAA not reached).'],
  });
  t.regex(pages.rows[0]?.['Availability'] ?? '', /^89\.9/);
});

test('short losses of different causes are added up to a fault', async (t) => {
  const log = lateInTheMonth();
  log.idle(214, 214);
  log.audits(216, 220);
  log.audits(221, 225, 500n);
  log.audits(226, 240);
  const { tone, sentence, others } = await novemberPages(log);
  t.is(tone, 'bad');
  t.deepEqual(
    [sentence, ...others].map((line) => /for (\d) min/.exec(line)?.[1]),
    ['3', '3'],
  );
});

const shortFaults: Readonly<Record<string, (log: LastHours) => void>> = {
  'a failed audit': (log) => log.audits(211, 211, 2_000n),
  'a stop': (log) => {
    log.order(minute(211), { command: 'stopClient', device: log.device, reason: 'a test' });
    log.order(minute(211.5), { command: 'releaseClient', device: log.device, reason: 'over' });
  },
  'an emergency': (log) => {
    const scope = { of: 'all', name: '' } as const;
    const service = log.order(minute(211), {
      command: 'suspendService',
      scope,
      from: null,
      until: null,
      reason: 'fire',
    });
    log.order(minute(211.5), { command: 'resumeService', service, reason: 'over' });
  },
};

for (const [title, happen] of Object.entries(shortFaults))
  test(`${title} is a fault, however short, and is not called announced`, async (t) => {
    const log = lateInTheMonth();
    happen(log);
    log.audits(212, 240);
    const { tone, sentence, others } = await novemberPages(log);
    t.is(tone, 'bad');
    t.notRegex([sentence, ...others].join(), /announced/);
  });
