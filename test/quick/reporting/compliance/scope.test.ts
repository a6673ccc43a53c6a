/** Tests that each row of the compliance table says what the program checked and what is left to the examiner, and claims no more. */

import test from 'ava';
import { schemes } from '#reporting/compliance/core/schemes/index.js';
import { japanTaaScopes } from '#reporting/compliance/core/schemes/japan-taa-scopes/index.js';
import { jsonOf } from '#reporting/compliance/core/table-json.js';
import { entryStatusOf } from '#state-machine/register/entry-status.js';
import type { EntryKind } from '#state-machine/register/kinds.js';
import { detailsOf } from '../../../../cmd/taactl/commands/compliance/text.js';
import { Story } from '../../../support/reporting/compliance/story.js';

const rows = schemes['japan-taa'].sections.flatMap((section) => section.rows);
const JAPANESE = /[\p{Script=Han}\p{Script=Hiragana}]/u;

test('each of the 89 rows has a scope in both languages', (t) => {
  t.is(rows.length, 89);
  t.deepEqual(
    Object.keys(japanTaaScopes),
    rows.map(({ id }) => id),
  );
  for (const { id, scope } of rows)
    for (const text of [scope?.checked, scope?.left]) {
      t.regex(text?.en ?? '', /^[A-Z][ -~]+\.$/, id);
      t.regex(text?.ja ?? '', JAPANESE, id);
    }
});

/** The papers and drills that several rows share, and the words by which a row names each. */
const sharedPapers: readonly (readonly [EntryKind, en: RegExp, ja: RegExp])[] = [
  ['operating-procedures', /operating procedures/, /業務手順書/],
  ['incident-procedures', /incident procedures/, /障害対応手順書/],
  ['continuity-plan', /continuity plan/, /事業継続計画/],
  ['organisation-chart', /organisation chart/, /組織図/],
  ['audit-rules', /audit rules/, /監査実施要綱/],
  ['terms-of-service', /terms of service/, /サービス約款/],
  ['drill-stop', /stop drill/, /停止訓練/],
  ['drill-restore', /restore/, /復旧訓練/],
  ['drill-site-loss', /drill/, /拠点喪失訓練/],
];

test('a row that is red without a shared paper or drill names it as checked', (t) => {
  for (const [kind, en, ja] of sharedPapers)
    for (const { id, scope } of rows.filter(({ entries }) => entries.some((one) => one.kind === kind))) {
      t.regex(scope?.checked.en ?? '', en, id);
      t.regex(scope?.checked.ja ?? '', ja, id);
    }
});

test('the place of a root key and the age of an issuing key, which no check demands, are left to the examiner', (t) => {
  for (const [id, en, ja] of [
    ['O1.3', /root key/, /ルート鍵/],
    ['O10.2', /root key/, /ルート鍵/],
    ['O10.3', /issuing keys|\bage\b/, /発行鍵|経過日数/],
  ] as const) {
    const { checked, left } = japanTaaScopes[id] ?? {};
    t.notRegex(checked?.en ?? '', en, id);
    t.notRegex(checked?.ja ?? '', ja, id);
    t.regex(left?.en ?? '', en, id);
    t.regex(left?.ja ?? '', ja, id);
  }
});

test("S5 names the host's clock in Japanese", async (t) => {
  const story = new Story();
  story.report();
  const { findings } = await story.row('S5');
  t.regex(findings[0]?.says.ja ?? '', /^n1：ホスト時計 − TAA 時計/);
});

test('the rows have the numbers of the published criteria', (t) => {
  const numbers = new Map(rows.map(({ id, number }) => [id, number]));
  t.deepEqual(
    ['T5', 'O1 H', 'O10.4', 'F7.2', 'S3.1', 'D1.14'].map((id) => numbers.get(id)),
    ['(1) 5', '(2) 1', '(2) 10-4', '(3) 7-2', '(4) 3-1', '(5) 1-14'],
  );
  t.is(new Set(numbers.values()).size, rows.length);
});

test('rows that are green because nothing happened say what they have not seen', async (t) => {
  const table = await new Story().table();
  const rowOf = (id: string) => jsonOf(table).rows.find((row) => row.id === id);
  t.like(rowOf('O10.4'), { colour: 'green' });
  t.regex(rowOf('O10.4')?.findings[0]?.says.en ?? '', /no destruction was due, and none was checked/);
  t.regex(rowOf('O5.3')?.checked?.en ?? '', /Only stops that were ordered/);
  t.regex(rowOf('O5.3')?.leftToExaminer?.en ?? '', /Interruptions without an order/);
  t.regex(detailsOf(table, 'ja'), /^O5\.3 .*: 緑\n {2}確認した事項: .*\n {2}審査に委ねる事項: /m);
});

test('T5 names the connections that have the TLS profile, and NTP only where it is served', async (t) => {
  const story = new Story();
  const ntp = { function: 'ntp', address: '192.0.2.1:7405' };
  story.report(({ listeners }) => ({ listeners: listeners.filter((one) => one.function !== 'ntp') }));
  story.report(() => ({ listeners: [ntp] }), ['n2']);
  const { findings } = await story.row('T5');
  const nodesWith = (words: RegExp) =>
    findings.filter(({ says }) => words.test(says.en)).map(({ statement }) => statement?.subject);
  t.deepEqual(nodesWith(/gRPC connections .* use only .*; mail, webhooks .* are not limited/), [
    'n1',
    'n2',
    'w1',
  ]);
  t.deepEqual(nodesWith(/NTP is authenticated with AES-128-CMAC/), ['n2']);
});

for (const [row, paper, readings] of [
  ['F6', 'air-conditioning', 'environment-readings'],
  ['F7.2', 'entry-control', 'entry-log'],
] as const)
  test(`${row} stays green for a month, and its readings warn seven days before they expire`, async (t) => {
    const story = new Story();
    const sites = ['fukuoka', 'osaka', 'tokyo'];
    story.open(paper, { sites });
    const number = story.open(readings, { sites });
    const after = async (days: number): Promise<string> => {
      story.passDays(days);
      const entry = (await story.look()).facts.entries.find((one) => one.number === number);
      return `${await story.colour(row)} ${entry && entryStatusOf(entry, story.today)}`;
    };
    t.is(await after(37), 'green complete');
    t.is(await after(1), 'amber soon');
    t.is(await after(7), 'amber soon');
    t.is(await after(1), 'red expired');
  });
