/** Tests the content of the dossier for the accreditation examiner. test/slow/reporting/printed-dossier.test.ts prints the dossier. */

import test from 'ava';
import type { Language } from '#base/language.js';
import { diagramOf } from '#operations/auditor/export/diagram.js';
import type { Cover } from '#reporting/compliance/core/dossier/cover.js';
import { dossierHtml } from '#reporting/compliance/core/dossier/index.js';
import { newExpiry } from '#state-machine/expiry/expiry.js';
import { policyTitle } from '#state-machine/register/policy-title.js';
import { schemes } from '#reporting/compliance/core/schemes/index.js';
import { gatherTable } from '#reporting/compliance/gather.js';
import { verificationText } from '../../../../cmd/taactl/commands/compliance/verification-text.js';
import { sound, Story } from '../../../support/reporting/compliance/story.js';

const bare: Cover = { applicant: null, fingerprint: 'ab'.repeat(32), samples: {} };

async function dossierOf(story: Story, language: Language, cover = bare): Promise<string> {
  const table = await story.table();
  const entries = table.scene.facts.entries.map((entry) => ({ entry, title: '', documents: [] }));
  return dossierHtml({ table, cover, entries }, language);
}

/** The text from one mark of the HTML to the next, with one line for each line of the HTML. */
function textBetween(html: string, from: string, to: string): string {
  const start = html.indexOf(from);
  const part = html.slice(html.lastIndexOf('<', start), html.indexOf(to, start + from.length));
  return part.replaceAll(/<\/t[dh]>/g, '|').replaceAll(/<[^>]*>?/g, '');
}

test('the cover names the applicant as text, the day in Japan, the fingerprint, and the missing sample', async (t) => {
  const story = new Story();
  const paths = { en: 'samples/certificate.en.pdf', ja: 'samples/certificate.ja.pdf' };
  const cover = {
    ...bare,
    applicant: '株式会社<b>時刻</b>',
    samples: { certificate: { label: 'd-1 #7', paths } },
  };
  const text = textBetween(await dossierOf(story, 'ja', cover), '<header>', '</header>');
  const inJapan = new Date((story.now + 9 * 3600) * 1000);
  for (const line of [
    '申請者|株式会社&lt;b&gt;時刻&lt;/b&gt;|',
    `作成基準日|${inJapan.getUTCFullYear()} 年 ${inJapan.getUTCMonth() + 1} 月 ${inJapan.getUTCDate()} 日`,
    `TAA の識別値|${bare.fingerprint}|`,
    '時刻監査証の見本|samples/certificate.ja.pdf',
    '月次レポートの見本|添付なし|',
  ])
    t.true(text.includes(line), `${line} in ${text}`);
});

test('the list of verdicts has one verdict for each row, and counts the sites that lack something', async (t) => {
  const story = new Story();
  story.open('fire-alarm', { sites: ['tokyo', 'osaka'] });
  story.open('organisation-chart');
  const lines = textBetween(await dossierOf(story, 'en'), 'class="verdicts"', '</table>').split('\n');
  t.is(lines.filter((line) => /^\(\d\) [\d-]+\|[^|]+\|[○△×] \w+\|/.test(line)).length, 89);
  t.true(lines.includes('(3) 5|Fire alarm and extinguishers|× lacking||1 of 3|'));
  t.true(lines.includes('(2) 3-1|An independent organisation|○ shown|declared||'));
});

test('what is equal at all sites stands once with the evidence of each, and a site that differs stands apart', async (t) => {
  const story = new Story();
  for (const site of ['fukuoka', 'osaka', 'tokyo']) story.open('flood-protection', { sites: [site] });
  story.open('fire-resistance', { sites: ['osaka', 'tokyo'] });
  story.open('line-contract', { sites: ['fukuoka', 'osaka', 'tokyo'] });
  story.report();
  const html = await dossierOf(story, 'en');
  const findingsOf = (id: string): string[] =>
    textBetween(html.slice(html.indexOf(`id="row-${id}"`)), 'class="findings"', '</ul>')
      .trim()
      .split('\n');
  t.deepEqual(findingsOf('F3'), [
    '○Flood protection: in force (all sites) declared ada entry 1, entry 2, entry 3',
  ]);
  t.deepEqual(
    findingsOf('F2').map((line) => line.trim()),
    [
      '×Fire resistance of the building (fukuoka): not in the register',
      '○Fire resistance of the building: in force (osaka, tokyo) declared ada entry 4',
    ],
  );
  t.is(findingsOf('T1').filter((line) => line.includes('Contract for a line')).length, 1);
  const mail = findingsOf('T5').filter((line) => line.includes('mail server'));
  t.regex(
    mail.join('\n'),
    /^○it reaches its mail server with TLS \(all nodes\) observed (record \d+(, |$)){3}$/,
  );
});

test('a line that names a missing record, or only the age of a key, carries no ○, and a weak one keeps its △', async (t) => {
  const story = new Story();
  const keys = [
    { name: 'root', digest: new Uint8Array(32).fill(1) },
    { name: 'log', digest: new Uint8Array(32).fill(2), place: 'token' },
  ] as const;
  story.report(() => ({ safeguards: { ...sound, keys } }));
  const { facts, find } = await story.look();
  const expiries = [newExpiry('issuing', 'node/n1', { until: 2 * story.now, keySince: 1 })];
  const table = await gatherTable(schemes['japan-taa'], { ...facts, expiries }, find);
  const html = dossierHtml({ table, cover: bare, entries: [] }, 'ja');
  const lines = textBetween(html, 'id="evidence"', 'id="configuration"').split('\n');
  const signsOf = (words: string): readonly string[] => [
    ...new Set(lines.filter((line) => line.includes(words)).map((line) => line.charAt(0))),
  ];
  t.deepEqual(signsOf('場所の記録なし'), ['※']);
  t.deepEqual(signsOf('発行鍵の経過日数'), ['※']);
  t.deepEqual(signsOf('トークンが応答しませんでした'), ['△']);
});

test('the register names the version of the TAA policy once, and keeps a title that a person wrote', async (t) => {
  const story = new Story();
  story.open('taa-policy');
  const table = await story.table();
  const nameWith = (title: string, language: Language): string | undefined => {
    const entries = table.scene.facts.entries.map((entry) => ({ entry, title, documents: [] }));
    const html = dossierHtml({ table, cover: bare, entries }, language);
    return textBetween(html, 'id="entry-1"', '</tr>').split('|')[1];
  };
  t.is(nameWith('運用規程 TAA policy 1', 'ja'), '運用規程 第 1 版');
  t.is(nameWith(policyTitle(12), 'en'), 'TAA policy version 12');
  t.is(nameWith('運用規程 TAA policy 1 (old)', 'en'), 'TAA policy 運用規程 TAA policy 1 (old)');
});

test('each attempt at a drill has a Japanese summary, which tells of success only after a pass', async (t) => {
  const story = new Story();
  story.drill('drill-stop', 'passed');
  story.drill('drill-restore', 'failed');
  story.drill('drill-site-loss', 'killed');
  story.complete('drill-leap-second');
  const html = await dossierOf(story, 'ja');
  const lines = textBetween(html, 'class="drills"', '</table>').trim().split('\n').slice(1);
  t.deepEqual(
    lines.map((line) => [line.split('|')[2], line.includes('確認しました')]),
    [
      ['合格', true],
      ['不合格', false],
      ['結果なし', false],
      ['記録なし', false],
    ],
  );
  t.false(html.includes('the drill passed'));
});

test('a repeated stop drill names the TSA of each attempt', async (t) => {
  const story = new Story();
  const since = story.cluster.now;
  const first = 'd-0000000000000001';
  const second = 'd-0000000000000002';
  const entry = story.open('drill-stop', { since, subscribers: ['s-1', first], documents: [] });
  const protocols = [new Uint8Array(32).fill(1), new Uint8Array(32).fill(2)];
  story.stage(entry, 'planned', { since, documents: protocols.slice(0, 1) });
  story.stage(entry, 'planned', { since, subscribers: ['s-1', second] });
  story.stage(entry, 'held', { since, documents: protocols });
  const text = textBetween(await dossierOf(story, 'en'), 'class="drills"', '</table>');
  t.deepEqual(text.match(/FAILED|passed(?=\|)|no result|d-\d+/g), ['FAILED', first, 'passed', second]);
});

test('every link within the dossier has its target', async (t) => {
  const story = new Story();
  story.open('training');
  story.drill('drill-stop', 'passed');
  const html = await dossierOf(story, 'ja');
  const targets = [...html.matchAll(/href="#([^"]+)"/g)].map(([, id]) => id);
  t.true(targets.includes('entry-1'));
  t.deepEqual(
    targets.filter((id) => html.split(`id="${id}"`).length !== 2),
    [],
  );
});

test('the Japanese diagram has no English words of its own, and counts the TSAs that it leaves out', async (t) => {
  const story = new Story();
  for (let n = 0; n < 11; n++) story.cluster.device(`tsa-${n}`);
  story.report();
  const table = await story.table();
  const texts = (language: Language): string[] =>
    [...diagramOf(table, language).matchAll(/<text[^>]*>([^<]*)</g)].map(([, text = '']) => text);
  t.deepEqual(
    texts('ja').filter((text) => /[a-z]{2} [a-z]{2}|registered|witness|reference|monitor/.test(text)),
    [],
  );
  t.true(texts('ja').includes('ほか 3 台'));
  t.true(texts('en').includes('and 3 more'));
});

const intact = {
  faults: [],
  skippedFolders: [],
  files: 157,
  checksum: 'cd'.repeat(32),
  taaFingerprint: bare.fingerprint,
};

test('a verified export is not said to have the right colours, and the command that derives them is named', (t) => {
  const text = verificationText({ ...intact, result: 'verified', expected: intact.checksum }, 'en');
  const [proved = '', notProved = ''] = text.split('Not proved:');
  t.notRegex(proved, /colours/);
  t.regex(proved, /pages, table and samples/);
  t.regex(notProved, /the colours of the rows.*taactl compliance status --data-dir/s);
  const unconfirmed = verificationText({ ...intact, result: 'notFullyChecked', expected: undefined }, 'en');
  t.regex(unconfirmed, new RegExp(`Not proved:.*pages, table and samples.*${intact.checksum}`, 's'));
});

test("somebody who gives the TAA's fingerprint from the cover is told to give the export's checksum", (t) => {
  const failed = { ...intact, result: 'failed' } as const;
  t.regex(verificationText({ ...failed, expected: bare.fingerprint }, 'en'), /Give the export's checksum/);
  t.is(verificationText({ ...failed, expected: 'ef'.repeat(32) }, 'en'), 'This folder does not verify.\n');
});
