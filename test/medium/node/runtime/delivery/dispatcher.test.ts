/** Tests the dispatcher of notices in virtual time, with recipients that refuse, servers that are down, and changes of leader. */

import test from 'ava';
import type { SubscriberDetails } from '#state-machine/subscribers/details.js';
import { Dispatcher } from '#node/runtime/delivery/dispatcher.js';
import { oldestWaitingAge } from '#node/runtime/delivery/index.js';
import type { DeliveryAttempt, Envelope, Transport } from '#node/runtime/delivery/transport.js';
import { NOTICE_LIFETIME } from '#state-machine/subscribers/outbox.js';
import { taiNs } from '#base/time/types.js';
import type { NoticeSent } from '#state-machine/subscribers/delivery-results.js';
import { faultsInto, planted } from '../../../../support/node/core/contained-faults.js';
import type { RenderedNotice } from '#reporting/notices/index.js';

const HOUR = 3_600_000;

const letter = (notice: number): RenderedNotice => ({
  notice,
  topic: 'deviceStopped',
  subject: `notice ${notice}`,
  text: 'stopped',
  values: {},
  recordedTime: 'exact',
});

/** Subscribers with one contact each, and what a node has on record of them. A name that begins with `hook` has a webhook. */
function cluster(
  names: readonly string[],
  answer: (envelope: Envelope, now: number) => DeliveryAttempt | Promise<DeliveryAttempt>,
  files: (now: number) => Envelope['files'] | null = () => [],
) {
  const record: NoticeSent[] = [];
  const sent: string[] = [];
  const told: string[] = [];
  const faults: string[] = [];
  const notices: number[] = [];
  const deferred: string[] = [];
  let now = 0;
  const log = { isCommitting: true, numberOffset: 0, isReadable: true };
  const transport: Transport = {
    send: (envelope) => {
      sent.push(`${envelope.subscriber} ${envelope.letter.notice}`);
      return Promise.resolve(answer(envelope, now));
    },
    close: () => undefined,
  };
  const settled = (subscriber: string): number =>
    Math.max(0, ...record.filter((each) => each.subscriber === subscriber).map(({ notice }) => notice + 1));
  const open = (isLeader: () => boolean, hasMail = true): Dispatcher =>
    new Dispatcher(
      {
        isLeader,
        faults: faultsInto(faults),
        subscribers: () => new Map(names.map((name) => [name, record])),
        newest: () => notices.at(-1),
        numberOf: (leaf) => leaf + log.numberOffset,
        mailbox: (subscriber) => ({
          details: subscriber === 'throws' ? planted() : Uint8Array.of(subscriber.startsWith('hook') ? 1 : 0),
          contacts: [
            notices
              .filter((leaf) => leaf >= settled(subscriber))
              .slice(0, 100)
              .map((leaf) => ({ leaf, subscribers: null, until: taiNs(0n) })),
          ],
          devices: [],
        }),
        details: ([isHook]) =>
          Promise.resolve({
            name: 'Yamada',
            language: 'ja',
            contacts: [{ way: isHook === 1 ? 'webhook' : 'email', address: 'ops@example.jp' }],
          } satisfies SubscriberDetails),
        write: (notice) => Promise.resolve(log.isReadable ? letter(notice) : null),
        files: () => Promise.resolve(files(now)),
        close: () => undefined,
        record: (results) => {
          if (!log.isCommitting) return Promise.resolve(false);
          for (const result of results)
            if (result.outcome !== 'deferred') record.push(result);
            else
              deferred.push(
                `day ${Math.floor(now / (24 * HOUR))}: ${result.subscriber} ${result.notice} ${result.reply}`,
              );
          return Promise.resolve(true);
        },
      },
      { email: hasMail ? transport : null, webhook: transport },
      { notify: ({ severity, code }) => told.push(`${severity} ${code}`) },
      () => now,
    );
  const pass = async (dispatcher: Dispatcher, ms: number, step = 10_000): Promise<void> => {
    for (const end = now + ms; now < end; now += step) {
      dispatcher.poll();
      // As many turns as a message has steps.
      for (let turn = 0; turn < 20; turn++) await Promise.resolve();
    }
  };
  return { log, faults, record, deferred, sent, told, notices, open, pass };
}

const delivered = { kind: 'delivered', reply: '250 2.0.0' } as const;

test('while a mail server is down for a day, one message at a time probes it, and none is lost or reordered', async (t) => {
  const { record, deferred, sent, told, notices, open, pass } = cluster(['a', 'b'], (_envelope, now) =>
    now < 25 * HOUR
      ? { kind: 'unavailable', isPermanent: false, reply: 'unreachable', cause: 'ECONNREFUSED' }
      : delivered,
  );
  notices.push(5, 6);
  const dispatcher = open(() => true);
  await pass(dispatcher, 25 * HOUR);
  t.deepEqual(record, []);
  t.deepEqual(deferred.sort(), [
    'day 0: a 5 unreachable',
    'day 0: b 5 unreachable',
    'day 1: a 5 unreachable',
    'day 1: b 5 unreachable',
  ]);
  t.true(sent.length < 700, `${sent.length} attempts in a day`);
  t.deepEqual(told, ['warning NOTICES_WAIT', 'alarm NOTICES_WAIT']);
  t.regex(dispatcher.warnings[0] ?? '', /email wait: ECONNREFUSED/);
  await pass(dispatcher, 600_000);
  t.deepEqual(record.map(({ subscriber, notice, outcome }) => `${subscriber} ${notice} ${outcome}`).sort(), [
    'a 5 delivered',
    'a 6 delivered',
    'b 5 delivered',
    'b 6 delivered',
  ]);
  t.deepEqual([dispatcher.warnings, told.at(-1)], [[], 'info NOTICES_WAIT']);
  dispatcher.close();
});

test('greylisting delays one contact, and a refusal ends one message, on record and with the remedy', async (t) => {
  const { record, deferred, told, notices, open, pass } = cluster(
    ['grey', 'gone', 'well'],
    ({ subscriber }, now) => {
      if (subscriber === 'grey' && now < 300_000)
        return { kind: 'deferred', cause: 'greylisted', reply: '451 4.7.1' };
      return subscriber === 'gone' ? { kind: 'refused', reply: '550 5.1.1' } : delivered;
    },
  );
  notices.push(7);
  const dispatcher = open(() => true);
  await pass(dispatcher, 60_000);
  t.deepEqual(
    record.map(({ subscriber, outcome, reply }) => [subscriber, outcome, reply]),
    [
      ['gone', 'refused', '550 5.1.1'],
      ['well', 'delivered', '250 2.0.0'],
    ],
  );
  await pass(dispatcher, HOUR);
  t.deepEqual([record.at(-1)?.subscriber, record.length], ['grey', 3]);
  t.deepEqual(
    [deferred, told],
    [['day 0: grey 7 451 4.7.1'], ['alarm NOTICE_REFUSED', 'warning NOTICES_WAIT']],
  );
  dispatcher.close();
});

test('the successor of a leader goes on from what is on record', async (t) => {
  const { record, sent, notices, open, pass } = cluster(['a'], () => delivered);
  notices.push(1, 2, 3);
  let leader = 'first';
  const first = open(() => leader === 'first');
  const second = open(() => leader === 'second');
  await pass(first, 20_000);
  leader = 'second';
  await pass(second, 60_000);
  await pass(first, 10_000);
  t.deepEqual([...new Set(sent)], ['a 1', 'a 2', 'a 3']);
  t.deepEqual([...new Set(record.map(({ notice }) => notice))], [1, 2, 3]);
  first.close();
  second.close();
});

test('without a mail server the messages wait, and the node says so once', async (t) => {
  const { record, told, notices, open, pass } = cluster(['a', 'b'], () => delivered);
  notices.push(1);
  const dispatcher = open(() => true, false);
  await pass(dispatcher, HOUR);
  t.deepEqual([record, told], [[], ['alarm NOTICES_WAIT']]);
  t.regex(dispatcher.warnings[0] ?? '', /notices\.smtp/);
  dispatcher.close();
});

test('a notice waits for its attachments, and is not sent without them meanwhile', async (t) => {
  const report = { name: 'report.pdf', type: 'application/pdf', bytes: new Uint8Array(1) };
  const attached: Envelope['files'][] = [];
  const { notices, open, pass } = cluster(
    ['a'],
    ({ files }) => {
      attached.push(files);
      return delivered;
    },
    (now) => (now < 30_000 ? null : [report]),
  );
  notices.push(1);
  const dispatcher = open(() => true);
  await pass(dispatcher, 60_000);
  t.deepEqual(attached, [[report]]);
  dispatcher.close();
});

test('attachments that never come delay later notices by minutes only', async (t) => {
  const { notices, sent, open, pass } = cluster(
    ['a'],
    () => delivered,
    () => (sent.length === 0 ? null : []),
  );
  notices.push(1, 2);
  const dispatcher = open(() => true);
  await pass(dispatcher, 360_000);
  t.deepEqual(sent, ['a 1', 'a 2']);
  dispatcher.close();
});

const accountFaults: readonly DeliveryAttempt[] = [
  { kind: 'unavailable', isPermanent: true, reply: 'mail server 530 5.7.57', cause: 'not authenticated' },
  { kind: 'blocked', reply: 'mail server 554 5.7.1', cause: 'relay denied' },
];

for (const fault of accountFaults)
  test(`the operator's own account is at fault (${fault.kind}): the notices wait, and one alarm is raised at once`, async (t) => {
    const { record, told, notices, open, pass } = cluster(['a', 'b', 'c'], (_envelope, now) =>
      now < 3 * HOUR ? fault : delivered,
    );
    notices.push(1, 2);
    const dispatcher = open(() => true);
    await pass(dispatcher, 2_000, 1_000);
    t.deepEqual(told, ['alarm NOTICES_WAIT']);
    await pass(dispatcher, 3 * HOUR);
    t.deepEqual([record, told], [[], ['alarm NOTICES_WAIT']]);
    t.regex(
      dispatcher.warnings.join('\n'),
      /^notices by email wait(: not authenticated| for subscribers a, b, c: relay denied)$/,
    );
    dispatcher.retryNow('email');
    await pass(dispatcher, 5_000, 1_000);
    t.deepEqual(
      record.map(({ outcome }) => outcome),
      Array(6).fill('delivered'),
    );
    t.deepEqual([dispatcher.warnings, told.at(-1)], [[], 'info NOTICES_WAIT']);
    dispatcher.close();
  });

for (const kind of ['blocked', 'deferred'] as const)
  test(`e-mail that is ${kind} has one finding for each reply, which names up to three subscribers`, async (t) => {
    const { notices, open, pass } = cluster(['a', 'b', 'c', 'd', 'e', 'full'], ({ subscriber }) =>
      subscriber === 'full'
        ? { kind, reply: 'x.2.2', cause: 'full' }
        : { kind, reply: 'x.1.2', cause: 'unknown' },
    );
    notices.push(1);
    const dispatcher = open(() => true);
    await pass(dispatcher, 3_000, 1_000);
    t.deepEqual(dispatcher.warnings, [
      'notices by email wait for subscribers a, b, c and 2 more: unknown',
      'notices by email wait for subscriber full: full',
    ]);
    dispatcher.close();
  });

test('the alarm is logged again once the subscribers that it names no longer wait', async (t) => {
  const { told, notices, open, pass } = cluster(['a', 'b', 'c', 'd'], ({ subscriber }, now) =>
    subscriber === 'd' || now < HOUR ? { kind: 'blocked', reply: '550', cause: 'unknown' } : delivered,
  );
  notices.push(1);
  const dispatcher = open(() => true);
  await pass(dispatcher, HOUR);
  t.deepEqual(told, ['alarm NOTICES_WAIT']);
  await pass(dispatcher, 2 * HOUR);
  t.deepEqual(told, ['alarm NOTICES_WAIT', 'alarm NOTICES_WAIT']);
  t.deepEqual(dispatcher.warnings, ['notices by email wait for subscriber d: unknown']);
  dispatcher.close();
});

test('a recipient whom the mail server blocks holds up nobody else', async (t) => {
  const { record, notices, open, pass } = cluster(['outside', 'well'], ({ subscriber }) =>
    subscriber === 'well' ? delivered : { kind: 'blocked', reply: 'mail server 554', cause: 'relay denied' },
  );
  notices.push(1, 2);
  const dispatcher = open(() => true);
  await pass(dispatcher, 4_000, 1_000);
  t.deepEqual(
    record.map(({ subscriber, notice }) => `${subscriber} ${notice}`),
    ['well 1', 'well 2'],
  );
  t.is(dispatcher.warnings.length, 1);
  dispatcher.close();
});

test('Retry-After is honoured for up to a day, and a contact that fails for an hour raises the alarm', async (t) => {
  const { sent, told, notices, open, pass } = cluster(['hook', 'hook-for-ever'], ({ subscriber }) => ({
    kind: 'deferred',
    reply: '429',
    cause: 'HTTP 429',
    retryAfterMs: subscriber === 'hook' ? HOUR : Infinity,
  }));
  notices.push(1);
  const dispatcher = open(() => true);
  await pass(dispatcher, 60_000);
  dispatcher.retryNow('email');
  await pass(dispatcher, HOUR - 60_000);
  t.deepEqual(sent, ['hook 1', 'hook-for-ever 1']);
  t.deepEqual(told, ['warning NOTICES_WAIT', 'warning NOTICES_WAIT']);
  t.is(dispatcher.warnings[0], 'notice 1 waits for contact 1 (webhook) of subscriber hook: HTTP 429');
  await pass(dispatcher, 20_000);
  t.deepEqual([sent.slice(2), told.slice(2)], [['hook 1'], ['alarm NOTICES_WAIT', 'alarm NOTICES_WAIT']]);
  await pass(dispatcher, 23 * HOUR);
  t.is(sent.filter((each) => each === 'hook-for-ever 1').length, 2);
  dispatcher.close();
});

test('a new cause is recorded at once, but a server cannot fill the log with causes', async (t) => {
  const { deferred, notices, open, pass } = cluster(['hook'], (_envelope, now) => ({
    kind: 'deferred',
    cause: '',
    reply: now === 0 ? 'unknown CA' : `${now} `.repeat(20),
  }));
  notices.push(1);
  const dispatcher = open(() => true);
  await pass(dispatcher, 80_000);
  t.deepEqual(deferred, ['day 0: hook 1 unknown CA', `day 0: hook 1 ${'60000 '.repeat(20).slice(0, 32)}`]);
  await pass(dispatcher, 23 * HOUR);
  t.is(deferred.length, 8);
  dispatcher.close();
});

test('a mail server that takes ten minutes gets each message once, and holds up no webhook', async (t) => {
  const names = [...Array.from({ length: 20 }, (_, i) => `mail-${i}`), 'hook'];
  const answers: ((attempt: DeliveryAttempt) => void)[] = [];
  const { record, sent, notices, open, pass } = cluster(names, ({ subscriber }, now) =>
    subscriber === 'hook' || now >= 600_000 ? delivered : new Promise((resolve) => answers.push(resolve)),
  );
  notices.push(1, 2);
  const dispatcher = open(() => true);
  await pass(dispatcher, 600_000);
  t.deepEqual([answers.length, record.map(({ subscriber }) => subscriber)], [8, ['hook', 'hook']]);
  for (const answer of answers) answer(delivered);
  await pass(dispatcher, 100_000);
  t.deepEqual([record.length, sent.length, new Set(sent).size], [42, 42, 42]);
  dispatcher.close();
});

test('the alarm is called off when the node stops leading, the notice lapses or the subscriber is gone', async (t) => {
  for (const end of ['leadership', 'notice', 'subscriber']) {
    const names = ['a'];
    const { told, notices, open, pass } = cluster(names, () => accountFaults[0] ?? delivered);
    notices.push(1);
    let isLeader = true;
    const dispatcher = open(() => isLeader);
    await pass(dispatcher, 60_000);
    if (end === 'leadership') isLeader = false;
    else (end === 'notice' ? notices : names).pop();
    await pass(dispatcher, 60_000);
    t.deepEqual([told, dispatcher.warnings], [['alarm NOTICES_WAIT', 'info NOTICES_WAIT'], []], end);
    dispatcher.close();
  }
});

test('the status names five causes, and counts the others', async (t) => {
  const names = Array.from({ length: 30 }, (_, i) => `hook-${i}`);
  const { notices, open, pass } = cluster(names, () => ({
    kind: 'deferred',
    reply: '503',
    cause: 'HTTP 503',
  }));
  notices.push(1);
  const dispatcher = open(() => true);
  await pass(dispatcher, 10_000, 1_000);
  t.deepEqual(dispatcher.warnings.slice(5), ['notices wait for 25 more reasons, which the journal names']);
  dispatcher.close();
});

test('a delivery that could not be committed is recorded later, and not sent again', async (t) => {
  const { log, record, sent, notices, open, pass } = cluster(['a'], () => delivered);
  notices.push(1);
  const dispatcher = open(() => true);
  log.isCommitting = false;
  await pass(dispatcher, 60_000);
  log.isCommitting = true;
  await pass(dispatcher, 20_000);
  t.deepEqual([sent, record.length], [['a 1'], 1]);
  dispatcher.close();
});

test('after a recovery the subscriber gets the number that has jumped, and the log names the leaf', async (t) => {
  const { log, record, sent, notices, open, pass } = cluster(['hook'], () => delivered);
  log.numberOffset = 1_000;
  notices.push(7);
  const dispatcher = open(() => true);
  await pass(dispatcher, 20_000);
  t.deepEqual([sent, record[0]?.notice], [['hook 1007'], 7]);
  dispatcher.close();
});

test('the age of the oldest waiting notice counts contacts, and not the SDK', (t) => {
  const madeAt = (time: bigint) => ({ leaf: 0, subscribers: null, until: taiNs(time + NOTICE_LIFETIME) });
  const ageOf = (...contacts: readonly (readonly bigint[])[]): bigint =>
    oldestWaitingAge(
      {
        subscribers: () => new Map([['a', { details: null, contacts: [], acknowledged: 0 }]]),
        mailbox: () => ({
          details: null,
          contacts: contacts.map((times) => times.map(madeAt)),
          devices: [madeAt(1n)],
        }),
      },
      1_000n,
    );
  t.deepEqual([ageOf([], []), ageOf([900n], [400n, 900n], [])], [0n, 600n]);
});

test('a notice that the leader cannot read raises the alarm, and is sent once it can', async (t) => {
  const { log, deferred, sent, told, notices, open, pass } = cluster(['a'], () => delivered);
  log.isReadable = false;
  notices.push(5);
  const dispatcher = open(() => true);
  await pass(dispatcher, 60_000);
  t.is(told.length, 0);
  await pass(dispatcher, 600_000);
  t.regex(told.join(), /NOTICES_WAIT/);
  t.deepEqual(deferred, ['day 0: a 5 unreadable on the leader']);
  log.isReadable = true;
  await pass(dispatcher, 60_000);
  t.deepEqual(sent, ['a 5']);
  dispatcher.close();
});

test('a throw in the mail to one subscriber delays only that mail, which is tried again after a pause', async (t) => {
  const { record, sent, deferred, faults, notices, open, pass } = cluster(['a', 'b'], ({ subscriber }, now) =>
    subscriber === 'a' && now === 0 ? planted() : delivered,
  );
  notices.push(5);
  const dispatcher = open(() => true);
  t.teardown(() => dispatcher.close());
  await pass(dispatcher, 50_000);
  t.deepEqual([sent, deferred], [['a 5', 'b 5'], ['day 0: a 5 internal error']]);
  t.regex(faults.join(), /^the delivery of notices to subscriber a failed \(TypeError: planted\)/);
  await pass(dispatcher, 50_000);
  t.deepEqual(
    record.map(({ subscriber }) => subscriber),
    ['b', 'a'],
  );
});

test("a throw in one subscriber's mailbox does not keep the others' notices back", async (t) => {
  const { sent, faults, notices, open, pass } = cluster(['throws', 'b'], () => delivered);
  notices.push(5);
  const dispatcher = open(() => true);
  t.teardown(() => dispatcher.close());
  await pass(dispatcher, 20_000);
  t.deepEqual(sent, ['b 5']);
  t.regex(faults.join(), /subscriber throws failed/);
});
