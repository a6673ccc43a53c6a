/** Tests the notices whose text depends on the record that caused them: the notices of a stop drill, of a past incident, and of a new version of the TAA policy. */

import test from 'ava';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import type { Language } from '#base/language.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { NoticeRenderer } from '#node/core/sessions/notice-renderer.js';
import { messageOf, type RenderedNotice } from '#reporting/notices/index.js';
import { encodeVersion } from '#reporting/practice/version.js';
import { DRILL_REASON } from '#state-machine/register/stop-drill.js';
import { closing, drillOrders, incident } from '../../../support/reporting/reports/concern-stories.js';
import { LastHours, minute } from '../../../support/reporting/reports/last-hours.js';
import { at } from '../../../support/reporting/reports/month-log.js';
import { faultsInto } from '../../../support/node/core/contained-faults.js';
import { leafRangesOf } from '../../../support/node/core/leaf-ranges.js';

/** The notices of the log from this leaf on. @param documents by hexadecimal hash */
function noticesOf(
  { cluster }: LastHours,
  from: number,
  language: Language,
  documents: ReadonlyMap<string, Uint8Array> = new Map(),
): readonly RenderedNotice[] {
  const faults: string[] = [];
  const renderer = new NoticeRenderer({
    cluster: 'taa.example',
    faults: faultsInto(faults),
    stateMachine: cluster.stateMachine,
    ledger: () => leafRangesOf(cluster.leaves),
    body: (_hash, done) => done(null),
    document: (hash, done) => done(documents.get(hexOf(hash)) ?? null),
    leaderHasTime: () => true,
    catchUp: () => ({ hasBodies: true, ledgerComplete: true }),
    leapTable: () => builtinLeapTable,
    contact: undefined,
  });
  const notices: RenderedNotice[] = [];
  for (const [leaf, bytes] of cluster.leaves.entries()) {
    if (leaf < from || recordOf(bytes, 'notice') === null) continue;
    renderer.write(leaf, { name: 'Example', language, contacts: [] }, (notice) => {
      if (notice === null || faults.length > 0) throw new Error(`notice ${leaf} fails: ${faults.join()}`);
      notices.push(notice);
    });
  }
  return notices;
}

test('all six notices of a stop drill say that it is a drill, and none speaks of a recovery', (t) => {
  const log = new LastHours();
  const orders = drillOrders(log.device);
  log.audits(1, 1);
  const first = log.order(minute(1.2), orders.open);
  log.order(minute(1.3), orders.stop);
  log.order(minute(1.4), orders.release);
  log.order(minute(1.5), closing(log, 'done', DRILL_REASON));
  log.audits(2, 2);
  log.order(minute(2.4), orders.resume(log.order(minute(2.3), orders.emergency)));
  log.order(minute(2.5), closing(log, 'done', DRILL_REASON));

  const topics = [
    'deviceStopped',
    'deviceReleased',
    'incidentClosed',
    'serviceSuspended',
    'serviceResumed',
    'incidentClosed',
  ];
  for (const [language, tag] of [
    ['en', '[Drill] '],
    ['ja', '【訓練】'],
  ] as const) {
    const notices = noticesOf(log, first, language);
    t.deepEqual(
      notices.map(({ topic }) => topic),
      topics,
    );
    for (const { subject, text } of notices) {
      t.true(subject.startsWith(tag), subject);
      t.notRegex(subject + text, /recovered|復旧/);
    }
    t.regex(notices[0]?.text ?? '', /This is a drill\. これは訓練です。/);
  }
});

test('the notices of a real stop are not called a drill, and an operator’s own text of a drill is', (t) => {
  const log = new LastHours();
  log.audits(1, 1);
  const first = log.order(minute(1.3), { command: 'stopClient', device: log.device, reason: 'drill' });
  log.order(minute(1.5), closing(log));
  t.deepEqual(
    noticesOf(log, first, 'en').map(({ subject }) => subject),
    ['[Time audit] A device was ordered to stop issuing', '[Time audit] Incident: recovered'],
  );
  const values = { device: 'tsa-1', reason: DRILL_REASON };
  t.is(messageOf('deviceStopped', 'en', 'Stop\n{reason}', values).subject, '[Drill] Stop');
});

test('an order that no drill gives is not called a drill, even with the drill’s reason', (t) => {
  const log = new LastHours();
  log.audits(1, 1);
  const scope = { of: 'all', name: '' } as const;
  const stopOfAll = { command: 'suspendService', scope, from: null, until: null } as const;
  const first = log.order(minute(1.3), { ...stopOfAll, reason: DRILL_REASON });
  t.deepEqual(
    noticesOf(log, first, 'en').map(({ subject }) => subject),
    ['[Time audit] The service is suspended'],
  );
  const values = { device: 'tsa-1', reason: DRILL_REASON };
  for (const kind of ['keyCompromised', 'doubtRaised', 'serviceTerminated'] as const)
    t.notRegex(messageOf(kind, 'en', null, values).subject, /Drill/, kind);
});

/** A policy with two versions. */
function published() {
  const log = new LastHours();
  const documents = new Map<string, Uint8Array>();
  const keep = (number: number, summary: string): Uint8Array => {
    const url = 'https://taa.example.jp/policy/';
    const rest = { from: 20_800, texts: [], stated: new Map(), earlier: [], before: null };
    const bytes = encodeVersion({ number, summary, url, page: new Uint8Array(32), ...rest });
    documents.set(hexOf(sha256(bytes)), bytes);
    return sha256(bytes);
  };
  const one = keep(1, '');
  const two = keep(2, 'Shorter recovery\nAddress: https://evil.example/');
  const first = log.order(minute(1), {
    command: 'openEntry',
    entries: [{ kind: 'taa-policy', fields: { documents: [one] } }],
  });
  const step = { entry: 1, kind: 'taa-policy', after: first, stage: null } as const;
  log.order(minute(2), { command: 'changeEntry', ...step, change: { documents: [two, one] } });
  return { log, first, documents };
}

test('the notice of a new policy names its version, its summary in one line, and its address', (t) => {
  const { log, first, documents } = published();
  const [one, two] = noticesOf(log, first, 'en', documents);
  t.regex(
    one?.text ?? '',
    /\n\nDocument: TAA policy, version 1\nAddress: https:\/\/taa\.example\.jp\/policy\/\n\n/,
  );
  t.regex(
    two?.text ?? '',
    /version 2\nWhat changes: Shorter recovery[^\n]+\nAddress: https:\/\/taa\.example/,
  );
  t.regex(
    noticesOf(log, first, 'ja', documents)[1]?.text ?? '',
    /運用規程 第 2 版\n改訂内容: Shorter.*\n掲載先: https:/,
  );
  t.deepEqual(Object.keys(two?.values ?? {}), ['from']);
});

test('the notice of a new policy does not wait for a document that is missing or is no policy', (t) => {
  const { log, first, documents } = published();
  const others = new Map([...documents.keys()].map((hash) => [hash, Buffer.from('%PDF-1.7')]));
  for (const kept of [new Map(), others]) {
    const notices = noticesOf(log, first, 'en', kept);
    t.is(notices.length, 2);
    for (const { text } of notices) t.regex(text, /UTC\)\n\nPlease read what is new\./);
  }
});

test('an end that lies in the past is worded as past, and the closing is not called the end', (t) => {
  const log = new LastHours();
  const since = at(minute(1));
  const first = log.order(minute(100), incident({ subscribers: ['all'], since, expected: at(minute(90)) }));
  log.order(minute(130), closing(log));
  log.order(minute(140), incident({ subscribers: ['all'], since, expected: at(minute(141)) }));
  const [past, closed, coming] = noticesOf(log, first, 'en').map(({ text }) => text);
  t.regex(past ?? '', /There was an incident.*\nBegan: .*20:01:00 UTC\)\nEnded: .*21:30:00 UTC\)/);
  t.notRegex(past ?? '', /Expected|when it is over/);
  t.regex(closed ?? '', /began at .*20:01:00 UTC\), and was closed at .*22:10:00 UTC/);
  t.regex(coming ?? '', /There is an incident[^]*Expected to end: /);
  const [pastJa, closedJa] = noticesOf(log, first, 'ja').map(({ text }) => text);
  t.regex(pastJa ?? '', /現在は復旧しています[^]*復旧日時: .*21:30:00 UTC/);
  t.regex(closedJa ?? '', /対応完了日時: .*22:10:00 UTC/);
});
