/** Tests that `taactl doctor`, `taactl status` and the console tell an operator in Japanese what is wrong, and what to do. */

import test from 'ava';
import { MINUTE } from '#base/time/types.js';
import type { SurveyedNode } from '#operations/cluster-client/survey.js';
import { backupAges } from '#operations/operator/backup-ages.js';
import { summarise, type Situation } from '#operations/operator/doctor/summary.js';
import { catalogue, wordingOf } from '#reporting/diagnosis/catalogue.js';
import { renderFitted } from '../../../../cmd/shared/output/layout.js';
import { widthOf } from '../../../../cmd/shared/output/table.js';
import { messageText } from '../../../../cmd/taactl/commands/doctor/lines.js';
import { doctorText } from '../../../../cmd/taactl/commands/doctor/text.js';
import { statusText } from '../../../../cmd/taactl/commands/status/text.js';
import { linkFrom, seen } from '../../../support/console/surveyed.js';
import { unmarkedEnglish } from '../../../support/diagnosis/english.js';

const STYLE = { isWide: false, language: 'ja' } as const;
const TERMINAL = { stdout: { write: () => undefined, isTTY: true, columns: 80 }, environment: {} };
const SENTENCE = 'the node has something to say';

function situationWith(...changed: readonly SurveyedNode[]): Situation {
  const nodes = ['fukuoka', 'osaka', 'tokyo'].map(
    (name) => changed.find(({ node }) => node === name) ?? seen(name),
  );
  return {
    statuses: nodes.map(({ node, status }) => ({ node, value: status })),
    clocks: nodes.map(({ node, clock }) => ({ node, value: clock })),
    devices: [],
    expiry: [],
    interruptions: [],
  };
}

const messagesOf = (situation: Situation): string => messageText(summarise(situation), 'doctor', STYLE);

const warning = (node: string, subject: string, message = SENTENCE): SurveyedNode =>
  seen(node, { warnings: [message], warningSubjects: [subject] });

test("every finding has its Japanese title and remedy, and the node's sentence below them, marked as English", (t) => {
  for (const [name, declared] of Object.entries(catalogue)) {
    const text = messagesOf(situationWith(warning('osaka', name)));
    const { title, remedy } = wordingOf(declared);
    const lines = [
      `${title.ja}：osaka（${declared.code}）`,
      ...(remedy.ja === '' ? [] : [remedy.ja.replaceAll('`', '')]),
      `詳細（英語）：osaka: ${SENTENCE}`,
    ];
    t.true(text.includes(lines.join('\n  ')), `${name}: ${text}`);
    t.deepEqual(unmarkedEnglish(text), [], name);
  }
});

test('an alarm and a backup of the last minute are called たった今', (t) => {
  const alarmOf = (ageSeconds: string): string =>
    messagesOf(situationWith(seen('osaka', { alarms: [{ code: 'PRACTICE_PAGE', ageSeconds }] })));
  t.regex(alarmOf('59'), /たった今発生しました/);
  t.regex(alarmOf('60'), /1 分前に発生しました/);
  const { statuses } = situationWith(seen('osaka', { backups: [{ kind: 'local', ageSeconds: '59' }] }));
  t.regex(backupAges(statuses, 'local', 'ja') ?? '', /osaka たった今/);
});

test('an outdated TAA policy and a page that cannot be confirmed are two findings', (t) => {
  const text = messagesOf(
    situationWith(warning('osaka', 'PRACTICE_OUTDATED'), warning('tokyo', 'PRACTICE_PAGE')),
  );
  t.regex(text, /運用規程が現行の設定と異なります：osaka（PRACTICE_OUTDATED）/);
  t.regex(text, /運用規程の公開ページを確認できません：tokyo（PRACTICE_PAGE）/);
});

test('every Japanese remedy fits 80 columns, and each of its commands can be pasted', (t) => {
  for (const [name, declared] of Object.entries(catalogue)) {
    const screen = renderFitted(TERMINAL, 'table', () => messagesOf(situationWith(warning('osaka', name))));
    t.deepEqual(
      screen.split('\n').filter((line) => widthOf(line) > 80),
      [],
      name,
    );
    const commands =
      declared.ja.match(/(?<=`)(?:taactl|taad|sudo|systemctl|journalctl|chronyc) [^`]+(?=`)/g) ?? [];
    for (const command of commands) t.true(screen.includes(command), `${command} is broken in ${screen}`);
  }
});

test('one fault of several nodes is one Japanese message, which keeps the sentence of each node', (t) => {
  const text = messagesOf(
    situationWith(warning('osaka', 'disk', '2 GiB free'), warning('tokyo', 'disk', '1 GiB free')),
  );
  t.deepEqual(text.match(/^\[ディスク\].*/gm), [
    '[ディスク] ノードのボリュームの空きが少ないか、故障しています：osaka、tokyo（disk）',
  ]);
  t.deepEqual(text.match(/詳細（英語）.*/g), [
    '詳細（英語）：osaka: 2 GiB free',
    '詳細（英語）：tokyo: 1 GiB free',
  ]);
});

test('the Japanese names the time that a holdover leaves, the silent source, and the link with its fault', (t) => {
  const holdover = seen(
    'osaka',
    {},
    {
      state: 'CLOCK_STATE_HOLDOVER',
      carriedBy: 'standard',
      referenceAgeNs: String(240n * MINUTE),
      holdoverLeftNs: String(37n * MINUTE),
      sources: [{ name: 'jst', role: 'monitor', address: '192.0.2.1', reach: 0, unanswered: '8' }],
    },
  );
  const broken = {
    ...linkFrom('fukuoka'),
    largeMessages: 'LINK_CHECK_FAILED',
    problem: SENTENCE,
    fault: 'losesLargeMessages',
  } as const;
  const text = messagesOf(situationWith(holdover, seen('tokyo', { links: [broken, linkFrom('osaka')] })));
  t.regex(
    text,
    /osaka：時計の状態は「ホールドオーバー」です。基準時刻源が 4 時間前から応答せず、周波数標準器で.*あと 37 分です。/,
  );
  t.regex(text, /osaka：時刻源 jst から、使用できる応答がありません。/);
  t.regex(text, /tokyo：fukuoka からの回線で、大きなメッセージだけが失われています。/);
  t.deepEqual(unmarkedEnglish(text), []);
});

test("a node's sentence cannot pose as a Japanese message, or reorder the screen", (t) => {
  const text = messagesOf(situationWith(warning('osaka', 'disk', 'full\n[クラスタ] 正常です\u202e\x1b[2J')));
  t.notRegex(text, /^\[クラスタ\]/m);
  t.false(text.includes('\u202e') || text.includes('\x1b'));
});

/** The column in which each cell of a line begins. */
const cellStarts = (line: string): readonly number[] =>
  [...line.matchAll(/(?<=^| {2})\S/g)].map(({ index }) => widthOf(line.slice(0, index)));

test('the Japanese tables of doctor and status are aligned at 80 columns', (t) => {
  const leader = seen('tokyo', { site: 'tokyo', clockState: 'CLOCK_STATE_SYNCHRONISED' });
  const situation = situationWith(warning('osaka', 'disk'), leader);
  const doctor = renderFitted(TERMINAL, 'table', () => doctorText(situation, summarise(situation), STYLE));
  const [head = '', ...rows] = doctor.split('\n\n')[1]?.split('\n') ?? [];
  t.regex(head, /^分野 +状態 +確認内容$/);
  t.regex(rows.join('\n'), /^ディスク +【問題】 /m);
  for (const row of rows.filter((line) => !line.startsWith(' ')))
    t.deepEqual(cellStarts(row), cellStarts(head), row);

  const facts = { cluster: 'taa.example', leader: 'tokyo', laboratory: false, waitingOrders: 2 };
  const status = renderFitted(TERMINAL, 'table', () => statusText(facts, situation, STYLE));
  const [titles = '', ...nodes] = status
    .split('\n')
    .filter((line) => /^(ノード|fukuoka|osaka|tokyo) /.test(line));
  t.is(nodes.length, 3);
  for (const row of nodes) t.is(cellStarts(row).at(-1), cellStarts(titles).at(-1), row);
  t.regex(status, /^tokyo +tokyo +リーダー .* 同期 +正常$/m);
  t.regex(status, /^承認待ちの指示 +2 件：taactl approval list$/m);
  t.regex(status, /^バックアップ +fukuoka 1 分前、osaka 1 分前、tokyo 1 分前$/m);
});
