/** The post of notices, in virtual time: contacts that refuse, servers that are away, and leaders that change. */

import test from 'ava';
import type { SubscriberDetails } from '../../../src/authority/subscriber-details.js';
import type { NoticeSent } from '../../../src/authority/testimony.js';
import { Dispatcher, type Attempt, type Envelope } from '../../../src/host/delivery/dispatcher.js';
import type { Letter } from '../../../src/node/letters.js';
import { taiNs } from '../../../src/time/types.js';

const HOUR = 3_600_000;

const letter = (notice: number): Letter => ({
  notice,
  topic: 'deviceStopped',
  subject: `notice ${notice}`,
  text: 'stopped',
  values: {},
});

/** Subscribers with one e-mail contact each, and what a node has on record of them. */
function town(
  names: readonly string[],
  answer: (envelope: Envelope, now: number) => Attempt,
  files: (now: number) => Envelope['files'] | null = () => [],
) {
  const record: NoticeSent[] = [];
  const sent: string[] = [];
  const told: string[] = [];
  const notices: number[] = [];
  const deferred: string[] = [];
  let now = 0;
  const hash = new Uint8Array(32);
  const settled = (subscriber: string): number =>
    Math.max(0, ...record.filter((each) => each.subscriber === subscriber).map(({ notice }) => notice + 1));
  const open = (isLeader: () => boolean, hasMail = true): Dispatcher =>
    new Dispatcher(
      {
        isLeader,
        subscribers: () => new Map(names.map((name) => [name, record])),
        newest: () => notices.at(-1),
        mailbox: (subscriber) => ({
          details: hash,
          contacts: [
            notices
              .filter((leaf) => leaf >= settled(subscriber))
              .slice(0, 100)
              .map((leaf) => ({ leaf, subscribers: null, until: taiNs(0n) })),
          ],
          devices: [],
        }),
        details: () =>
          Promise.resolve({
            name: 'Yamada',
            language: 'ja',
            contacts: [{ way: 'email', address: 'ops@example.jp' }],
          } satisfies SubscriberDetails),
        write: (notice) => Promise.resolve(letter(notice)),
        files: () => Promise.resolve(files(now)),
        close: () => undefined,
        record: (results) => {
          for (const result of results)
            if (result.outcome !== 'deferred') record.push(result);
            else
              deferred.push(
                `day ${Math.floor(now / (24 * HOUR))}: ${result.subscriber} ${result.notice} ${result.reply}`,
              );
          return Promise.resolve();
        },
      },
      {
        email: hasMail
          ? {
              send: (envelope) => {
                sent.push(`${envelope.subscriber} ${envelope.letter.notice}`);
                return Promise.resolve(answer(envelope, now));
              },
              close: () => undefined,
            }
          : null,
        webhook: null,
      },
      { notify: ({ code }) => told.push(code) },
      () => now,
    );
  const pass = async (post: Dispatcher, ms: number, step = 10_000): Promise<void> => {
    for (const end = now + ms; now < end; now += step) {
      post.look();
      // As many turns as a message has steps.
      for (let turn = 0; turn < 20; turn++) await Promise.resolve();
    }
  };
  return { record, deferred, sent, told, notices, open, pass };
}

const delivered = { kind: 'delivered', reply: '250 2.0.0' } as const;

test('a mail server that is away for a day: nothing is lost, one message at a time finds out, and the order stays', async (t) => {
  const { record, deferred, sent, told, notices, open, pass } = town(['a', 'b'], (_envelope, now) =>
    now < 25 * HOUR ? { kind: 'away', why: 'ECONNREFUSED' } : delivered,
  );
  notices.push(5, 6);
  const post = open(() => true);
  await pass(post, 25 * HOUR);
  t.deepEqual(record, []);
  t.deepEqual(deferred.sort(), [
    'day 0: a 5 unreachable',
    'day 0: b 5 unreachable',
    'day 1: a 5 unreachable',
    'day 1: b 5 unreachable',
  ]);
  t.true(sent.length < 700, `${sent.length} attempts in a day`);
  t.deepEqual(told, ['NOTICES_WAIT']);
  t.regex(post.warnings[0] ?? '', /email wait: ECONNREFUSED/);
  await pass(post, 600_000);
  t.deepEqual(record.map(({ subscriber, notice, outcome }) => `${subscriber} ${notice} ${outcome}`).sort(), [
    'a 5 delivered',
    'a 6 delivered',
    'b 5 delivered',
    'b 6 delivered',
  ]);
  t.deepEqual(post.warnings, []);
  post.close();
});

test('greylisting delays one contact, and a refusal ends one message, on record and with the remedy', async (t) => {
  const { record, deferred, told, notices, open, pass } = town(
    ['grey', 'gone', 'well'],
    ({ subscriber }, now) => {
      if (subscriber === 'grey' && now < 300_000)
        return { kind: 'later', why: 'greylisted', reply: '451 4.7.1' };
      return subscriber === 'gone' ? { kind: 'refused', reply: '550 5.1.1' } : delivered;
    },
  );
  notices.push(7);
  const post = open(() => true);
  await pass(post, 60_000);
  t.deepEqual(
    record.map(({ subscriber, outcome, reply }) => [subscriber, outcome, reply]),
    [
      ['gone', 'refused', '550 5.1.1'],
      ['well', 'delivered', '250 2.0.0'],
    ],
  );
  await pass(post, HOUR);
  t.deepEqual([record.at(-1)?.subscriber, record.length], ['grey', 3]);
  t.deepEqual([deferred, told], [['day 0: grey 7 451 4.7.1'], ['NOTICE_REFUSED']]);
  post.close();
});

test('the successor of a leader goes on from what is on record', async (t) => {
  const { record, sent, notices, open, pass } = town(['a'], () => delivered);
  notices.push(1, 2, 3);
  let leader = 'first';
  const [first, second] = [open(() => leader === 'first'), open(() => leader === 'second')];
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
  const { record, told, notices, open, pass } = town(['a', 'b'], () => delivered);
  notices.push(1);
  const post = open(() => true, false);
  await pass(post, HOUR);
  t.deepEqual([record, told], [[], ['NOTICES_WAIT']]);
  t.regex(post.warnings[0] ?? '', /notices\.smtp/);
  post.close();
});

test('a letter waits for its files, and is not sent without them meanwhile', async (t) => {
  const report = { name: 'report.pdf', type: 'application/pdf', bytes: new Uint8Array(1) };
  const attached: Envelope['files'][] = [];
  const { notices, open, pass } = town(
    ['a'],
    ({ files }) => {
      attached.push(files);
      return delivered;
    },
    (now) => (now < 30_000 ? null : [report]),
  );
  notices.push(1);
  const post = open(() => true);
  await pass(post, 60_000);
  t.deepEqual(attached, [[report]]);
  post.close();
});

test('files that never come hold up the later letters for minutes, not for a month', async (t) => {
  const { notices, sent, open, pass } = town(
    ['a'],
    () => delivered,
    () => (sent.length === 0 ? null : []),
  );
  notices.push(1, 2);
  const post = open(() => true);
  await pass(post, 360_000);
  t.deepEqual(sent, ['a 1', 'a 2']);
  post.close();
});
