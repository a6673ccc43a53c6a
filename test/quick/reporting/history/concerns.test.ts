/** Tests that every kind of problem that concerns a subscriber reaches that subscriber's notices, console and monthly report, and no other subscriber's. */

import test, { type ExecutionContext } from 'ava';
import type { Language } from '#base/language.js';
import type { Order } from '#state-machine/orders/index.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { concernKinds, type ConcernKind } from '#state-machine/concerns/table.js';
import { concernTitle, kindTitle } from '#state-machine/concerns/titles.js';
import { noticeKinds } from '#state-machine/subscribers/notice-kinds.js';
import { languages } from '#state-machine/subscribers/details.js';
import type { CborMap } from '#base/cbor.js';
import type { Concern } from '#reporting/history/concerns/concern.js';
import { ConcernLog, concernRecordTypes } from '#reporting/history/concerns/concern-log.js';
import { SubscriberIndex } from '#node/runtime/backends/subscriber-index.js';
import { messageOf } from '#reporting/notices/index.js';
import { readNoticeRecord, valuesOf } from '#reporting/notices/values.js';
import { textOf } from '#reporting/reports/rendering/page.js';
import { reportPage } from '#reporting/reports/rendering/report-page.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { doubtRecordTypes } from '#evidence/doubts/doubts-in-log.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { keyOf, type Step } from '../../../support/state-machine/cluster.js';
import {
  closing,
  incident,
  recover,
  releasing,
  unitStolen,
} from '../../../support/reporting/reports/concern-stories.js';
import { at, MonthLog } from '../../../support/reporting/reports/month-log.js';
import { fakeHistory } from '../../../support/reporting/history/fake-history.js';
import { concernsOfNotice } from '../../../support/reporting/reports/concerns-of-notices.js';
import { withoutNames } from '../../../support/reporting/reports/example.js';

function twoSubscribers(version = SUPPORTED_VERSION) {
  const log = new MonthLog('2026-06-01', version);
  const device = log.register('tsa', '2026-06-02');
  log.register('rival', '2026-06-02', 's-2');
  return { log, device };
}

/** What the node answers to the console of a subscriber. */
function onConsole({ cluster: { leaves } }: MonthLog, subscriber: string): Promise<readonly Concern[]> {
  const log = {
    size: () => leaves.length,
    entries: (start: number, count: number) => Promise.resolve(leaves.slice(start, start + count)),
    body: () => Promise.reject(new RpcError('NOT_FOUND')),
  };
  return new SubscriberIndex(log, fakeHistory(leaves)).concerns(subscriber);
}

const noticesIn = ({ records }: Step, subscriber: string): readonly CborMap[] =>
  records.filter(
    (record) =>
      record.get('type') === 'notice' &&
      (record.get('subscribers') as readonly string[] | undefined)?.includes(subscriber) !== false,
  );

/** The changes of a subscriber's concerns that no notice of the same entry announces. */
function unannounced({ cluster }: MonthLog, subscriber: string): readonly string[] {
  const concerns = new ConcernLog('recorded');
  const known = new Set<string>();
  let leaf = 0;
  concerns.add(leaf++, recordOf(cluster.leaves[0] as Uint8Array) as CborMap);
  return cluster.steps.flatMap((step) => {
    for (const record of step.records) concerns.add(leaf++, record);
    const told = noticesIn(step, subscriber).flatMap((notice) =>
      noticeKinds.flatMap((kind) => (kind === notice.get('kind') ? concernsOfNotice[kind] : [])),
    );
    return concerns.of(subscriber).flatMap(({ kind, leaf: first, device, since, until, withdrawn }) => {
      const state = [kind, first, device, since, until, withdrawn].join(' ');
      const isNew = !known.has(state);
      known.add(state);
      return isNew && !told.includes(kind) ? [state] : [];
    });
  });
}

interface Scenario {
  /** It happens in November 2026. */
  readonly run: (log: MonthLog, device: string) => void;
  readonly expected: Partial<Concern>;
  readonly concernsEverybody?: true;
}

const own = { of: 'subscriber', name: 's-1' } as const;

const scenarios: { readonly [K in ConcernKind]: Scenario } = {
  keyCompromised: {
    run: (log, device) => log.order('2026-11-10', unitStolen(device, '2026-11-05')),
    expected: {
      cause: 'unitKey',
      since: at('2026-11-05'),
      until: at('2026-11-10'),
      reason: 'the HSM was stolen',
    },
  },
  doubt: {
    run: (log, device) => {
      const since = at('2026-11-02');
      const doubt = log.order('2026-11-10', {
        command: 'revokeCredential',
        device,
        spki: keyOf('tsa'),
        since,
        reason: '',
      });
      log.order('2026-11-11', {
        command: 'correctDoubt',
        doubt,
        since: at('2026-11-07'),
        until: at('2026-11-10'),
        reason: '',
      });
    },
    expected: { cause: 'deviceKey', since: at('2026-11-07'), until: at('2026-11-10'), open: true },
  },
  recordsLost: {
    run: (log) => {
      log.synchronised('n1', '2026-11-03');
      recover(log, '2026-11-05');
    },
    expected: { since: at('2026-11-03'), until: at('2026-11-05') },
    concernsEverybody: true,
  },
  incident: {
    run: (log) => {
      log.order('2026-11-10', incident({ subscribers: ['s-1'], since: at('2026-11-09') }));
      log.order('2026-11-12', closing(log));
    },
    expected: { number: 1, since: at('2026-11-09'), until: at('2026-11-12'), open: false, reason: '' },
  },
  emergency: {
    run: (log) => {
      const scope = { of: 'all', name: '' } as const;
      const service = log.order('2026-11-10', {
        command: 'suspendService',
        scope,
        from: null,
        until: null,
        reason: 'fire',
      });
      log.order('2026-11-11', { command: 'resumeService', service, reason: '' });
      log.order('2026-11-12', closing(log));
    },
    expected: { since: at('2026-11-10'), until: at('2026-11-11'), reason: 'fire' },
    concernsEverybody: true,
  },
  hold: {
    run: (log, device) => {
      log.synchronised('n1', '2026-11-03');
      recover(log, '2026-11-05');
      log.order('2026-11-06', releasing(log, device));
    },
    expected: { since: at('2026-11-05'), until: at('2026-11-06'), open: false },
    concernsEverybody: true,
  },
  stop: {
    run: (log, device) => log.order('2026-11-10', { command: 'stopClient', device, reason: 'unpaid' }),
    expected: { since: at('2026-11-10'), until: null, open: true, reason: 'unpaid' },
  },
  keySuspended: {
    run: (log, device) => {
      log.audit(device, 'tsa', '2026-11-09');
      log.order('2026-11-10', {
        command: 'suspendCredential',
        device,
        spki: keyOf('tsa'),
        reason: 'mislaid',
      });
      log.order('2026-11-11', { command: 'restoreCredential', device, spki: keyOf('tsa'), reason: 'found' });
    },
    expected: { since: at('2026-11-10'), until: at('2026-11-11'), open: false },
  },
  interruption: {
    run: (log) => {
      const from = at('2026-11-10');
      const until = at('2026-11-11');
      log.order('2026-07-01', { command: 'suspendService', scope: own, from, until, reason: 'move' });
      log.synchronised('n1', '2026-11-10');
      log.synchronised('n1', '2026-11-11');
    },
    expected: { since: at('2026-11-10'), until: at('2026-11-11'), open: false },
  },
  termination: {
    run: (log) =>
      log.order('2026-07-01', {
        command: 'terminateService',
        scope: own,
        from: at('2026-11-10'),
        reason: '',
      }),
    expected: { since: at('2026-11-10'), until: null, open: true },
  },
};

/** How the box at the top of the report names each kind. */
const inResult: Record<(typeof concernKinds)[number], Record<(typeof languages)[number], RegExp>> = {
  keyCompromised: { en: /was reported as stolen on/, ja: /鍵の危殆化が報告/ },
  doubt: { en: /is in doubt for a period/, ja: /証拠に、疑義があります/ },
  recordsLost: { en: /lost records/, ja: /記録が失われました/ },
  emergency: { en: /without notice/, ja: /緊急停止しました/ },
  hold: { en: /After a recovery, the TAA did not audit d-/, ja: /監査を保留しました/ },
  stop: { en: /An order to stop applied to d-/, ja: /に対する停止指示がありました/ },
  incident: { en: /recorded an incident/, ja: /障害を1件記録しました/ },
  keySuspended: { en: /A key of d-\w+ was suspended/, ja: /鍵を一時停止しました/ },
  interruption: { en: /as announced/, ja: /計画停止しました/ },
  termination: {
    en: /ended its service for you on 10 November/,
    ja: /11月10日（UTC）に、TAAはサービスの提供を終了/,
  },
};

for (const kind of concernKinds) {
  test(`a concern of the kind ${kind} reaches notices, console and report`, async (t) => {
    const { run, expected, concernsEverybody = false } = scenarios[kind];
    const { log, device } = twoSubscribers();
    run(log, device);
    log.synchronised('n1', '2026-12-02');
    const ofKind = (concern: { readonly kind: string }): boolean => concern.kind === kind;

    t.deepEqual([...unannounced(log, 's-1'), ...unannounced(log, 's-2')], []);

    const shown = (await onConsole(log, 's-1')).filter(ofKind);
    t.is(shown.length, 1);
    t.like(shown[0], expected);
    const ofRival = await onConsole(log, 's-2');
    t.is(ofRival.length > 0, concernsEverybody);
    t.false(ofRival.some((concern) => concern.device === device));

    const { report, hash } = await log.report('2026-11');
    t.like(report.content.concerns.find(ofKind), { since: expected.since, until: expected.until });
    for (const language of languages) {
      const page = reportPage(report, hash, withoutNames(report), language);
      const [first] = page.blocks;
      t.true(first?.kind === 'result' && first.tone === 'bad');
      t.regex(textOf({ ...page, blocks: page.blocks.slice(0, 1) }), inResult[kind][language]);
      t.true(textOf(page).includes(kindTitle(kind, language)));
    }
  });
}

/** The texts that the owner of a device gets after a theft. No other subscriber gets any. */
function lettersAfter(t: ExecutionContext, theft: (device: string) => Order, language: Language): string[] {
  const { log, device } = twoSubscribers();
  log.order('2026-11-10', theft(device));
  const step = log.cluster.steps.at(-1) as Step;
  t.deepEqual(noticesIn(step, 's-2'), []);
  return noticesIn(step, 's-1').flatMap((record) => {
    const notice = readNoticeRecord(1, record);
    const reader = { language, leapTable: builtinLeapTable, nameOf: () => 'tsa-1' };
    return notice === null ? [] : messageOf(notice.kind, language, null, valuesOf(notice, null, reader)).text;
  });
}

test('the owner of a stolen unit is told which key it was, and that every date is in doubt', (t) => {
  const theft = (device: string) => unitStolen(device, '2026-11-05');
  const [key = '', doubt = ''] = lettersAfter(t, theft, 'en');
  t.regex(
    key,
    /Device: tsa-1 .*\nWhich key: key of a time-stamping unit\nPossibly since: 2026-11-05 09:00:00 JST/,
  );
  t.regex(doubt, /Period: every date/);
  t.notRegex(doubt, /2026-11-05/);
  t.regex(
    lettersAfter(t, theft, 'ja')[1] ?? '',
    /タイムスタンプユニットの鍵の危殆化\n.*\n対象期間: すべての日時/,
  );
});

test("the owner of a stolen TSA's key is told the period in doubt", (t) => {
  const theftSince =
    (since: string | null) =>
    (device: string): Order => ({
      command: 'revokeCredential',
      device,
      spki: keyOf('tsa'),
      since: since === null ? undefined : at(since),
      reason: '',
    });
  t.regex(
    lettersAfter(t, theftSince('2026-11-05'), 'en').join(),
    /Period: from 2026-11-05 09:00:00 JST \(.*\) until 2026-11-10 09:00:00 JST/,
  );
  t.regex(
    lettersAfter(t, theftSince(null), 'en').join(),
    /Period: from the first certificate until 2026-11-10/,
  );
  t.regex(lettersAfter(t, theftSince('2026-11-05'), 'ja').join(), /対象期間: 2026-11-05/);
});

test('a withdrawn doubt is no longer open, and the stolen key stays listed', async (t) => {
  const { log, device } = twoSubscribers();
  const doubt = log.order('2026-11-10', unitStolen(device, '2026-11-05'));
  log.order('2026-11-11', { command: 'withdrawDoubt', doubt, reason: 'the HSM was only moved' });
  t.like(await onConsole(log, 's-1'), [
    { kind: 'keyCompromised', withdrawn: false },
    { kind: 'doubt', open: false, withdrawn: true },
    { kind: 'incident', cause: 'keyCompromised', open: true },
  ]);
  t.deepEqual(unannounced(log, 's-1'), []);
});

test('a faulty clock concerns every subscriber, unless it is that of a witness, which certifies nothing', async (t) => {
  const doubtsAfterFaultOf = async (node: string): Promise<readonly string[]> => {
    const { log } = twoSubscribers();
    log.synchronised(node, '2026-11-09');
    log.quarantined(node, '2026-11-10');
    t.deepEqual(unannounced(log, 's-1'), []);
    return (await onConsole(log, 's-1')).flatMap((concern) => (concern.kind === 'doubt' ? concern.node : []));
  };
  t.deepEqual([await doubtsAfterFaultOf('n2'), await doubtsAfterFaultOf('w1')], [['n2'], []]);
});

test('an incident that names no subscriber, or was over before one came, does not concern it', async (t) => {
  const { log } = twoSubscribers();
  log.order('2026-11-01', incident({}));
  log.order('2026-11-02', incident({ subscribers: ['all'] }));
  log.order('2026-11-03', closing(log));
  log.register('late', '2026-11-04', 's-3');
  t.deepEqual(
    (await onConsole(log, 's-1')).map(({ number }) => number),
    [2],
  );
  t.deepEqual(await onConsole(log, 's-3'), []);
});

test('a cluster at version 6 records none of the new notices, and its console still shows what is wrong', async (t) => {
  const { log, device } = twoSubscribers(6);
  const key = { device, spki: keyOf('tsa'), reason: '' };
  log.order('2026-11-09', { command: 'suspendCredential', ...key });
  t.deepEqual(noticesIn(log.cluster.steps.at(-1) as Step, 's-1'), []);
  const text = { command: 'setNoticeText', kind: 'doubtRaised', language: 'en', details: null } as const;
  t.is(log.cluster.order('ada', text).reason, 'MALFORMED');
  t.true(twoSubscribers(7).log.cluster.order('ada', text).accepted);
  log.order('2026-11-10', { command: 'revokeCredential', ...key });
  log.order('2026-11-10', { command: 'compromiseKey', spki: key.spki, since: at('2026-11-05'), reason: '' });
  t.like(await onConsole(log, 's-1'), [
    { kind: 'keySuspended', open: false },
    { kind: 'keyCompromised', since: at('2026-11-05') },
    { kind: 'doubt', since: at('2026-11-05'), open: true },
  ]);
});

test('the table lists every record from which doubts follow', (t) => {
  t.deepEqual(
    doubtRecordTypes.filter((type) => !concernRecordTypes.includes(type)),
    [],
  );
});

test('a kind or cause of a later release is shown by its code', (t) => {
  t.is(concernTitle({ kind: 'constructor', cause: 'flood' }, 'en'), 'constructor: flood');
});
