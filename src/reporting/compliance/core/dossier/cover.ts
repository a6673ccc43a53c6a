/** Renders the cover of the accreditation dossier: the applicant, the date, the TAA, and the list of enclosed samples. */

import { posixLabel, type PosixSeconds } from '#base/calendar.js';
import type { Language, Bilingual } from '#base/language.js';
import { escapeHtml } from '#base/safe-text.js';
import { HOUR_S } from '#base/time/types.js';
import { colours, dateOf } from '../finding.js';
import { countOf, type Table } from '../table.js';
import { inBrackets, link, partTitles, textHtml, verdictText } from './html.js';

/** The criteria name these two papers of a subscriber as evidence. */
export const sampleKinds = ['certificate', 'report'] as const;
export type SampleKind = (typeof sampleKinds)[number];

export interface EnclosedSample {
  /** Within the export. */
  readonly paths: Readonly<Record<Language, string>>;
  /** What tells it from others of its kind, such as the subscriber and the month. */
  readonly label: string;
}

export interface Cover {
  /** Null leaves a line on which the name is written by hand. */
  readonly applicant: string | null;
  /** The TAA's fingerprint, hexadecimal. */
  readonly fingerprint: string;
  readonly samples: Readonly<Partial<Record<SampleKind, EnclosedSample>>>;
}

export const dossierTitle: Bilingual = { en: 'Dossier of evidence', ja: '審査用証拠資料' };

const messages = {
  en: {
    applicant: 'Applicant',
    date: 'Date',
    day: (time: PosixSeconds) => `${dateOf(time)} (UTC)`,
    timeless: 'None: no clock of the cluster has synchronised yet',
    cluster: 'Name of the TAA',
    fingerprint: 'Fingerprint of the TAA',
    sites: 'Sites',
    source: 'Derived from',
    records: (size: number, time: string) => `${size} records of the audit log, up to ${time}`,
    verdicts: 'Verdicts',
    count: (rows: number) => `${rows} ${rows === 1 ? 'row' : 'rows'}`,
    certificate: 'Sample of an audit certificate',
    report: 'Sample of a monthly report',
    missing: 'Not enclosed',
    laboratory:
      'This is a laboratory. It shows the software, and proves nothing of UTC(NICT) or of any business.',
    contents: 'Contents',
  },
  ja: {
    applicant: '申請者',
    date: '作成基準日',
    day: japaneseDayOf,
    timeless: 'なし（時計が一度も同期していません）',
    cluster: 'TAA の名称',
    fingerprint: 'TAA の識別値',
    sites: '拠点',
    source: '根拠とした記録',
    records: (size: number, time: string) => `${time} までの監査ログ ${size} 件`,
    verdicts: '確認結果',
    count: (rows: number) => `${rows} 項目`,
    certificate: '時刻監査証の見本',
    report: '月次レポートの見本',
    missing: '添付なし',
    laboratory:
      '本資料は実験環境で作成したものです。ソフトウェアの動作例であり、UTC(NICT) との関係や実際の業務を証明するものではありません。',
    contents: '目次',
  },
} as const;

function japaneseDayOf(time: PosixSeconds): string {
  const [year, month, day] = dateOf(time + 9 * HOUR_S)
    .split('-')
    .map(Number);
  return `${year} 年 ${month} 月 ${day} 日（日本時間）`;
}

function sampleHtml(sample: EnclosedSample | undefined, language: Language): string {
  if (sample === undefined) return `<b class="amber">${messages[language].missing}</b>`;
  const path = sample.paths[language];
  return link(path, path) + inBrackets(textHtml(sample.label), language);
}

export function coverHtml(table: Table, cover: Cover, language: Language): string {
  const say = messages[language];
  const hasTime = table.time > 0;
  const counts = colours.map(
    (colour) =>
      `<span class="count ${colour}">${verdictText(colour, language)} <b>${say.count(countOf(table, colour))}</b></span>`,
  );
  const fields = [
    [say.applicant, `<span class="applicant">${textHtml(cover.applicant ?? '')}</span>`],
    [say.date, hasTime ? say.day(table.time) : say.timeless],
    [say.cluster, textHtml(table.cluster)],
    [say.fingerprint, `<code>${escapeHtml(cover.fingerprint)}</code>`],
    [say.sites, table.sites.map(textHtml).join(', ')],
    ...(hasTime ? [[say.source, say.records(table.size, posixLabel(table.time))]] : []),
    [say.verdicts, counts.join(' ')],
    ...sampleKinds.map((kind) => [say[kind], sampleHtml(cover.samples[kind], language)]),
  ];
  const parts = Object.entries(partTitles).map(
    ([part, title]) => `<li><a href="#${part}">${title[language]}</a></li>`,
  );
  return [
    '<header>',
    `<h1>${dossierTitle[language]}</h1>`,
    `<p class="scheme">${escapeHtml(table.title[language])}</p>`,
    ...(table.laboratory ? [`<p class="notice">${say.laboratory}</p>`] : []),
    '<table class="fields">',
    ...fields.map(([name, value]) => `<tr><th>${name}</th><td>${value}</td></tr>`),
    '</table>',
    `<h3>${say.contents}</h3>`,
    `<ol>${parts.join('')}</ol>`,
    '</header>',
  ].join('\n');
}
