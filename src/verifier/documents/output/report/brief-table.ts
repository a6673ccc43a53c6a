/**
 * The compact table of a printed report, in which each good document takes one line. Values that documents share, such as their answer and
 * their TSA, are printed once above those lines.
 */

import type { Language } from '#base/language.js';
import { safeText } from '#base/safe-text.js';
import { bidiIsolate, bilingual, counted } from '#evidence/messages/text.js';
import { addTo } from '../../names.js';
import { shownResult, type DocumentResult } from '../../rows.js';
import { titleOf, type Paper } from '../paper.js';
import { byName, hasSeveralTaas } from '../summary.js';
import { dayText, expired, isExpired, resultWord, timeWithoutZone } from '../table.js';
import { headRow, tag, type Tag } from './markup.js';

const words = {
  heading: bilingual('Good documents', '問題のない文書'),
  about: bilingual(
    'Each of these documents is unchanged since the time in its line. The report on screen and the CSV file also have each reason and the whole hash.',
    'いずれの文書も、記載の時刻以降変更されていません。判定の理由とハッシュ値の全桁は、画面表示の報告書と CSV にあります。',
  ),
  document: bilingual('Document', '文書'),
  since: bilingual('Unchanged since (UTC)', '変更なしの起点（日本時間）'),
  certificateEnds: bilingual("TSA's certificate ends", 'TSA の証明書の期限'),
  outsideDate: bilingual('Outside date by', '外部による日付の証明'),
};

const byTime = (a: DocumentResult, b: DocumentResult): number =>
  Number((a.time ?? 0n) - (b.time ?? 0n)) || byName(a, b);

export function briefTable(paper: Paper, good: readonly DocumentResult[], language: Language): Tag {
  const groups = new Map<string, DocumentResult[]>();
  for (const result of good.toSorted(byTime)) addTo(groups, describeShared(paper, result, language), result);
  return tag(
    'section',
    { id: 'brief' },
    tag('h3', {}, words.heading[language]),
    tag('p', {}, words.about[language]),
    [...groups].map(([shared, documents]) => groupTable(paper, shared, documents, language)),
  );
}

/** All that the line of a document leaves out of the full table, apart from its reason. */
function describeShared(paper: Paper, result: DocumentResult, language: Language): string {
  const { tsa, taa, certificateEnds, time, rows } = result;
  const colon = bilingual(': ', '：')[language];
  const parts = [resultWord(shownResult(result))[language], `TSA${colon}${bidiIsolate(tsa ?? '-')}`];
  if (certificateEnds !== null) {
    const mark = isExpired(result, paper.checkedAt) ? ` (${expired[1][language]})` : '';
    parts.push(words.certificateEnds[language] + colon + dayText(certificateEnds, language) + mark);
  }
  if (hasSeveralTaas(paper)) parts.push(`TAA${colon}${taa?.name ?? '-'}`);
  // The reader must judge whether this service is independent.
  const service = rows.find((row) => row.time === time)?.outsideDate?.signer;
  if (service != null) parts.push(words.outsideDate[language] + colon + bidiIsolate(service));
  return parts.join(' · ');
}

/** A browser repeats the head of a table on each page, so each page says what its documents have in common. */
function groupTable(paper: Paper, shared: string, good: readonly DocumentResult[], language: Language): Tag {
  const { columns = [] } = paper;
  const headings = [
    words.document[language],
    ...columns.map(({ heading }) => safeText(heading)),
    words.since[language],
    'SHA-256',
  ];
  const count = bilingual(counted(good.length, 'document'), `文書 ${good.length} 件`)[language];
  const caption = tag('th', { colspan: String(headings.length), class: 'good' }, `${count} · ${shared}`);
  const textCell = (text: string): Tag => tag('td', {}, tag('bdi', {}, safeText(text)));
  const rows = good.map((result) =>
    tag(
      'tr',
      {},
      textCell(titleOf(paper, result)),
      columns.map(({ texts }) => textCell(texts.get(result) ?? '')),
      tag('td', {}, result.time === null ? '-' : timeWithoutZone(result.time, language)),
      tag('td', {}, tag('code', {}, result.sha256 ?? '-')),
    ),
  );
  return tag(
    'table',
    {},
    tag('thead', {}, tag('tr', {}, caption), headRow(headings)),
    tag('tbody', {}, rows),
  );
}
