/** Tests that the generated draft of the TAA policy agrees with the accreditation criteria and with the program's behaviour. */

import test from 'ava';
import { allowList, tlsProfile } from '#base/allow-list.js';
import { languages } from '#state-machine/subscribers/details.js';
import { recordCatalogue } from '#state-machine/records.js';
import { japaneseDraft } from '#reporting/practice/draft-ja.js';
import { markupFaultsOf } from '#reporting/practice/markdown.js';
import { pageOf } from '#reporting/practice/page.js';
import { recordKinds, retentionTable } from '#reporting/practice/retention.js';
import { misnamesFingerprint, readSource } from '#reporting/practice/source.js';
import { findOutdatedVariables } from '#reporting/practice/terms.js';
import { nextVersion, statesFileHash } from '#reporting/practice/version.js';
import { earlierVersion, said, terms, written } from '../../../support/reporting/practice/samples.js';

const version = nextVersion(null, said, written, terms);
const [japanese = '', english = ''] = version.texts.map(({ text }) => text);

const ARTICLE_HEADING = /^### (?:第|Article )(\d+)/;
const articlesOf = (text: string): readonly string[] =>
  text.split(/^(?=##)/m).filter((part) => ARTICLE_HEADING.test(part));
const numberOf = (article: string): number => Number(ARTICLE_HEADING.exec(article)?.[1]);
const numbersIn = (text: string): readonly number[] => (text.match(/\d+/g) ?? []).map(Number);

test('a failed audit or a stop ends the validity of a certificate, as a printed certificate says', (t) => {
  const ofCertificates = (text: string): string => articlesOf(text).find((one) => numberOf(one) === 13) ?? '';
  t.regex(
    ofCertificates(japanese),
    /不合格となったとき、又は停止の指示を受けたときは、有効期間はその時点で終了/,
  );
  t.regex(ofCertificates(english), /failed time audit or stop order ends the validity/);
});

/** The rows of the last table, without its header. */
const annexOf = (text: string) =>
  (readSource(text).sections.at(-1)?.lines ?? [])
    .filter((line) => line.text.startsWith('|'))
    .slice(2)
    .map((line) => {
      const [, criterion = '', , articles = ''] = line.text.split('|');
      return { criterion: criterion.trim(), articles: numbersIn(articles) };
    });

/** Each row of the criteria whose evidence names the 運用規程, with words that an answer to that row needs. */
const demands: Readonly<Record<string, RegExp>> = {
  '技術基準 4': /改ざん.*時刻差証明書及びその発行記録 \| 10 年以上/s,
  '技術基準 5': /CRYPTREC/,
  '運用基準 1-1': /時刻を配信.*時刻監査を行い/s,
  '運用基準 1-2': /時刻差証明書を発行/,
  '運用基準 1-3': /鍵の生成.*鍵の保管/s,
  '運用基準 1-4': /使用を中止.*加入者に通知.*失効を請求/s,
  '運用基準 1-5': /提出.*10 年以上保管/s,
  '運用基準 2-1': /賠償責任/,
  '運用基準 2-2': /免責事項/,
  '運用基準 5-1': /7 日前までに.*91 日前までに/s,
  '運用基準 5-2': /移行するための期間/,
  '運用基準 5-3': /事前の通知なく本サービスを一時停止しません/,
  '運用基準 7-1': /保存期間/,
  '運用基準 7-2': /完全性.*閲覧できる者.*必要に応じて利用/s,
  '運用基準 7-3': /システムの動作異常/,
  '運用基準 10-1': /複数の要員の立会い/,
  '運用基準 10-2': /暗号化したファイル/,
  '運用基準 10-3': /有効期間.*最新の安全性評価/s,
  '運用基準 10-4': /満了した鍵、失効した鍵及び危殆化した鍵.*廃棄/,
  '情報開示の基準 1-1': /事業者名.*所在地.*問い合わせ窓口/s,
  '情報開示の基準 1-2': /UTC\(NICT\) に同期.*±50 ms 以内/s,
  '情報開示の基準 1-3': /1\.2\.3\.4.*UTC\(NICT\) の提供に関するポリシー/s,
  '情報開示の基準 1-4': /±500 ms 未満/,
  '情報開示の基準 1-5': /次の業務.*次の義務/s,
  '情報開示の基準 1-6': /賠償責任.*免責事項/s,
  '情報開示の基準 1-7': /システムの構成.*暗号技術/s,
  '情報開示の基準 1-8': /運用体制.*業務監査/s,
  '情報開示の基準 1-9': /時刻監査の測定値.*10 年以上/,
  '情報開示の基準 1-10': /サービス約款.*注意事項/s,
  '情報開示の基準 1-11': /取得及び管理.*保存、廃棄及び開示/s,
  '情報開示の基準 1-12': /一時停止.*終了/s,
  '情報開示の基準 1-13': /復旧の見通し/,
  '情報開示の基準 1-14': /日本国の法令及び規制/,
};

test('the annex of the drafted policy leads from each criterion to articles that answer it', (t) => {
  const annex = annexOf(japanese);
  t.deepEqual(
    annex.map(({ criterion }) => criterion),
    Object.keys(demands),
  );
  for (const { criterion, articles } of annex) {
    const named = articlesOf(japanese).filter((article) => articles.includes(numberOf(article)));
    t.is(named.length, articles.length, criterion);
    t.regex(named.join(''), demands[criterion] ?? /^$/, criterion);
  }
});

test('both languages of the drafted policy have the same articles, paragraphs and references', (t) => {
  const outlineOf = (text: string) => ({
    articles: articlesOf(text).map((article) => ({
      number: numberOf(article),
      marks: article.match(/^ *(?:\d+\.|\(\d+\)|\|)(?= )/gm),
      references: [...article.matchAll(/第(\d+)条|Article (\d+)/g)].map(([, ja, en]) => ja ?? en),
    })),
    annex: annexOf(text).map(({ criterion, articles }) => [numbersIn(criterion), articles]),
  });
  t.deepEqual(outlineOf(english), outlineOf(japanese));
  const numbers = articlesOf(japanese).map(numberOf);
  t.deepEqual(
    numbers,
    numbers.map((_, at) => at + 1),
  );
});

test('the articles that limit stops make an exception for a drill that the subscriber has agreed to', (t) => {
  const articlesWith = (text: string, words: RegExp): readonly number[] =>
    articlesOf(text)
      .filter((article) => words.test(article))
      .map(numberOf);
  t.deepEqual(articlesWith(japanese, /合意.*停止訓練|停止訓練.*合意/), [10, 39]);
  t.deepEqual(articlesWith(english, /stop drill.*agreed|agreement.*stop drill/), [10, 39]);
});

test('the drafted policy defines the terms of its articles, and says when it is in force', (t) => {
  for (const term of ['基準時刻源', '監視用時刻源', '要員', '疑義ファイル'])
    t.true(japanese.includes(`**${term}**：`), term);
  for (const term of ['Time source', 'Monitoring source', 'Staff', 'Doubts file'])
    t.true(english.includes(`**${term}**: `), term);
  t.regex(japanese, /^## 附則\n\n.*施行日から施行します。$/m);
  t.regex(english, /^## Supplementary provision\n\n.* in force from /m);
});

test('a text that is filled in never runs on from a finished Japanese sentence', (t) => {
  const source = japaneseDraft.replaceAll(/【記入: [^】]*】/g, '記入済み');
  const page = pageOf(nextVersion(null, said, [{ language: 'ja', source }], terms));
  t.regex(page, /保管します。<br>\s*記入済み/);
  t.notRegex(page, /。\s*記入済み/);
});

test('the page of the drafted policy shows chapters, and no mark or identifier of the program', (t) => {
  const shown = pageOf(version)
    .replace(/<style>.*<\/style>/s, '')
    .replace(/<[^>]*>/g, ' ');
  t.regex(shown, /第5章 配信ポリシー.*Chapter 5\. Distribution policy/s);
  t.notRegex(shown, /D1\.\d|\b[a-z]+[A-Z]|[|*`\\]/);
  for (const { source } of written) t.deepEqual(markupFaultsOf(readSource(source)), []);
});

test('the page of a policy keeps the mark of an item if the heading has no other number', (t) => {
  t.regex(pageOf(earlierVersion), /<h2 id="en-D1\.7">D1\.7 Technical information<\/h2>/);
});

test('the drafted policy states the retention of every type of record', (t) => {
  const stated = recordKinds.flatMap((kind) =>
    kind.types.map((type) => {
      const row = retentionTable('en')
        .split('\n')
        .find((line) => line.includes(kind.en));
      return `${type} ${/at least (\d+) years/.exec(row ?? '')?.[1]}`;
    }),
  );
  const kept = recordCatalogue
    .filter(({ retention }) => retention !== 'laboratory')
    .map(({ type, minimumYears }) => `${type} ${minimumYears}`);
  t.deepEqual(stated.sort(), kept.sort());
  for (const language of languages)
    t.true(version.texts.some(({ text }) => text.includes(retentionTable(language))));
});

test('the drafted policy claims TLS 1.3 only for the connections that the nodes limit to it', (t) => {
  const article = articlesOf(english).find((one) => one.includes('(Cryptography)')) ?? '';
  const [limited = '', others = ''] = article.split(/^2\. /m);
  t.true(limited.includes(tlsProfile.version.replace('v', ' ')));
  t.regex(limited, /by NTP \| authentication by CMAC/);
  for (const connection of ['e-mail', 'webhook', 'Audits by token', 'outside time-stamping', 'time source']) {
    t.false(limited.includes(connection), connection);
    t.true(others.includes(connection), connection);
  }
  // The criteria name the list of 2013, so the policy points out what only a later edition has.
  const later = allowList.algorithms.filter(({ in2013 }) => !in2013).map(({ listed }) => listed);
  t.deepEqual(later, ['EdDSA']);
  t.regex(limited, /EdDSA is on the\s+edition of that list of 30 March 2023/);
});

test('the drafted policy names every kind of signature that the programs allow', (t) => {
  const signing = allowList.algorithms.filter(({ name }) => /^(?:ecdsa|rsa|ed25519)/.test(name));
  t.not(signing.length, 0);
  for (const text of [japanese, english])
    for (const { listed } of signing) t.true(text.includes(listed), listed);
});

test('a new policy shows the fingerprint under its name, and never the hash of the file', (t) => {
  const { fingerprint, fileHash } = terms.genesis;
  t.regex(japanese, new RegExp(`TAA の識別値は、次のとおりです。.*\\n.*${fingerprint}`));
  t.regex(english, new RegExp(`The fingerprint of the TAA is .*\\n.*${fingerprint}`));
  t.false(pageOf(version).includes(fileHash));
  t.deepEqual([version, earlierVersion].map(statesFileHash), [false, true]);
  const sources = [...version.texts, ...earlierVersion.texts].map(({ source }) => source);
  t.deepEqual(sources.map(misnamesFingerprint), [false, false, true]);
});

test('a new policy stores the values of release 0.12, and a policy of that release is not outdated', (t) => {
  for (const [name, value] of earlierVersion.stated) t.is(version.stated.get(name), value, name);
  t.deepEqual(findOutdatedVariables(earlierVersion.stated, terms), []);
});
