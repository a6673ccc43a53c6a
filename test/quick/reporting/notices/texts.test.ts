/** Tests the texts of notices to subscribers: the built-in texts, operators' own texts, and that inserted names cannot change the layout. */

import test from 'ava';
import { noticeKinds, type NoticeKind } from '#state-machine/subscribers/notice-kinds.js';
import { languages } from '#state-machine/subscribers/details.js';
import type { CborMap } from '#base/cbor.js';
import { builtinText, messageOf } from '#reporting/notices/index.js';
import { TemplateError, fill, parseTemplate } from '#reporting/notices/template.js';
import { readNoticeRecord, plainValuesOf, valuesOf } from '#reporting/notices/values.js';
import { variablesOf } from '#reporting/notices/variables.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { parseUtc } from '#base/time/utc-label.js';

const at = (utc: string): bigint => parseUtc(utc, builtinLeapTable) as bigint;

const record = (kind: NoticeKind, facts: readonly (readonly [string, unknown])[]): CborMap =>
  new Map<string, unknown>([
    ['type', 'notice'],
    ['kind', kind],
    ['about', 41],
    ['time', at('2026-12-23T20:00:00Z')],
    ['facts', new Map(facts)],
  ]) as CborMap;

function read(
  kind: NoticeKind,
  facts: readonly (readonly [string, unknown])[],
  behind: CborMap | null,
  language: 'ja' | 'en',
  name = 'tsa1',
) {
  const notice = readNoticeRecord(42, record(kind, facts));
  if (notice === null) throw new Error('no notice');
  const reader = { language, leapTable: builtinLeapTable, nameOf: () => name };
  return messageOf(kind, language, null, {
    ...valuesOf(notice, behind, reader),
    service: 'taa.example',
    subscriber: 'Yamada',
  });
}

test('every kind of notice has a text in both languages, for any values', (t) => {
  for (const kind of noticeKinds) {
    const all = Object.fromEntries(variablesOf(kind).map((name) => [name, `<${name}>`]));
    for (const language of languages) {
      const full = messageOf(kind, language, null, all);
      // An incident that has not ended has another text.
      const lasting = messageOf(kind, language, null, { ...all, ended: undefined });
      // A site cannot be terminated.
      const unused = kind === 'serviceTerminated' ? ['at', 'site'] : ['at'];
      for (const name of variablesOf(kind).filter((one) => !unused.includes(one)))
        t.true((full.text + lasting.text).includes(`<${name}>`), `${kind} ${language} ${name}`);
      const least = messageOf(kind, language, null, { number: '1' });
      t.true(least.subject.length > 5);
      t.notRegex(`${full.subject}${least.subject}${least.text}`, /[{}]|undefined/);
    }
  }
});

test('a Japanese notice that names cert get or check says how to get their answers in Japanese', (t) => {
  const texts = noticeKinds.map((kind) => messageOf(kind, 'ja', null, { number: '1' }).text);
  const withCommands = texts.filter((text) => /taactl (cert get|check)/.test(text));
  t.not(withCommands.length, 0);
  for (const text of withCommands) t.true(text.includes('--language ja'), text);
});

test('a notice says what happened, since when in JST and UTC, what it means and what to do', (t) => {
  const since = at('2026-12-23T20:00:00Z');
  const { subject, text } = read(
    'deviceFailing',
    [
      ['device', 'd-12'],
      ['since', since],
    ],
    null,
    'ja',
  );
  t.is(subject, '【時刻監査】時刻監査の不合格');
  t.is(
    text,
    `Yamada 御中

tsa1 (d-12) が時刻監査に不合格となりました。
発生日時: 2026-12-24 05:00:00 JST (2026-12-23 20:00:00 UTC)

合格するまで、この機器はタイムスタンプを発行できません。
機器の時刻と、その同期元をご確認ください。この状態が続く間は 1 日 1 回お知らせし、回復した際にもお知らせします。

taa.example（通知番号 42）
`,
  );
  const terms = (limit: bigint) => new Map([['limit', limit]]);
  const cut = read(
    'termsChanged',
    [
      ['was', terms(500_000_000n)],
      ['now', terms(100_000_000n)],
    ],
    null,
    'en',
  );
  t.regex(cut.text, /\n- limit of the time difference: 500 ms → 100 ms\n/);
  t.notRegex(cut.text, /Device:/, 'a line without its value is left out');
});

test('line breaks, quotes and direction marks in names cannot change the layout of a notice', (t) => {
  const reason = 'drill\r\nBcc: all@example.org\n\u202Eevil\u2066 "=1+1", {device}';
  const behind = new Map([['reason', reason]]) as CborMap;
  const { text } = read('deviceStopped', [['device', 'd-1']], behind, 'en', 'שרת\u200F1\n');
  t.true(text.includes('\nReason: drill Bcc: all@example.org evil "=1+1", {device}\n'));
  t.true(text.includes('שרת\u200F1 (d-1) was ordered'));
  const template = parseTemplate('deviceStopped', 'Stop: {reason}\nText');
  t.is(
    fill(template, { reason: 'a\r\nBcc: b\u2028c' }).subject,
    'Stop: a Bcc: b c',
    'a subject is one line, whoever makes the values',
  );
});

test('a text with a variable that does not exist is refused when it is given, with its line', (t) => {
  const fault = (text: string): string => {
    const error = t.throws(() => parseTemplate('deviceStopped', text), { instanceOf: TemplateError });
    return error.message;
  };
  t.is(
    fault('Stopped\r\nSince {since}'),
    'line 2: there is no {since} in a notice of this kind; use one of {subscriber}, {service}, {number}, {at}, {contact}, {device}, {reason}, {interlock}',
  );
  t.regex(fault('Stopped\n{device'), /line 2: a single "\{"/);
  t.regex(fault('\uFEFF\n\n'), /line 1: the first line is the subject/);
  const own = '\uFEFF{{Halt}} { device }\r\n\r\nReason: {reason}\r\n';
  const message = messageOf('deviceStopped', 'en', own, { device: 'tsa1' });
  t.deepEqual(message, { subject: '{Halt} tsa1', text: '\n' });
  t.notThrows(() => parseTemplate('deviceStopped', builtinText('deviceStopped', 'ja')));
});

test('the machine-readable form of a notice has plain values', (t) => {
  const facts = [
    ['device', 'd-1'],
    ['since', at('2026-12-23T20:00:00Z')],
    ['failures', 3],
  ] as const;
  const notice = readNoticeRecord(1, record('deviceRecovered', facts));
  t.deepEqual(notice && plainValuesOf(notice, builtinLeapTable), {
    device: 'd-1',
    since: '2026-12-23T20:00:00.000000000Z',
    failures: '3',
  });
  t.is(
    readNoticeRecord(
      1,
      new Map([
        ['type', 'notice'],
        ['kind', 'ofLater'],
      ]) as CborMap,
    ),
    null,
  );
});

test('the notice of the end for one device speaks only of that device', (t) => {
  const values = { device: 'tsa-1', from: '2027-07-01' };
  const [en = '', ja = ''] = (['en', 'ja'] as const).map(
    (language) => messageOf('serviceTerminated', language, null, values).text,
  );
  t.regex(en, /The service for tsa-1 will end.*2027-07-01.*no other device/s);
  t.regex(ja, /tsa-1 へのサービスを終了します.*2027-07-01.*その他の機器/s);
  t.notRegex(en + ja, /your devices|another time authority|他の時刻監査サービス/);
  t.is(messageOf('serviceTerminated', 'en', 'End\nOur own text', values).text, 'Our own text\n');
});

test('the notice of a termination says when the gate closes, how to move, and which answers last', (t) => {
  const text = (language: 'en' | 'ja'): string =>
    read('serviceTerminated', [['from', at('2027-06-30T15:00:00Z')]], null, language).text;
  t.regex(
    text('en'),
    /2027-07-01 00:00:00 JST.*gate of taa-agent .* close for good.*in front of your present gate.*stamped again.*keeps its Yes for ever.*becomes Provisional/s,
  );
  t.regex(
    text('ja'),
    /2027-07-01 00:00:00 JST.*ゲート.*発行を停止.*手前に置く.*付け直す.*「はい」のまま.*「暫定」/s,
  );
});
