/** Parts of the index page of an export: documents, the configuration of the nodes, and the entries of the register with their steps. */

import { isDrill } from '#state-machine/register/drills.js';
import { MIN_DOCUMENT_BYTES, MAX_KINDS_PER_FILE } from '#state-machine/register/implausible-files.js';
import { entryKinds } from '#state-machine/register/kinds.js';
import { attemptsIn } from './checks/drills.js';
import type { EntryFacts } from './cluster-facts.js';
import type { EntryHistory } from './entry-history.js';
import { basisMessages, dateOf, signedBy, type Basis } from './finding.js';
import type { Table } from './table.js';
import type { Language } from '#base/language.js';
import { escapeHtml } from '#base/safe-text.js';

export const DIAGRAM = 'diagram.svg';

interface ExportedDocument {
  readonly name: string;
  /** Null if the document was erased or is not for examiners. */
  readonly path: string | null;
  /** In bytes; 0 if it is not known. */
  readonly size: number;
  /** Hexadecimal. */
  readonly hash: string;
}

export interface ExportedEntry {
  readonly entry: EntryFacts;
  readonly title: string;
  readonly documents: readonly ExportedDocument[];
}

/** Keyed by entry number. */
export type ExportedEntries = ReadonlyMap<number, ExportedEntry>;

const messages = {
  en: {
    withheld: 'not included',
    bytes: (size: string) => `${size} ${size === '1' ? 'byte' : 'bytes'}`,
    kinds: (count: number) => `the same file for ${count} kinds`,
    configuration: 'System configuration',
    nodeHead: ['Node (site)', 'Time sources', 'Listeners', 'Daily report'],
    roles: { reference: 'reference', monitor: 'monitor', standard: 'frequency standard' },
    authentication: { none: 'not authenticated', 'aes-cmac': 'AES-CMAC', nts: 'NTS' },
    policyUrl: 'Address of the TAA policy:',
    unknown: 'not on record',
    register: 'Entries of the register',
    entryHead: ['No.', 'Entry and documents', 'Steps'],
    steps: {
      begun: 'begun',
      failed: 'FAILED',
      passed: 'passed',
      done: 'closed',
      replaced: 'closed as replaced',
      mistaken: 'closed as a mistake',
    },
  },
  ja: {
    withheld: '未収録',
    bytes: (size: string) => `${size} バイト`,
    kinds: (count: number) => `${count} 種類の文書に同じファイル`,
    configuration: 'システム構成',
    nodeHead: ['ノード（拠点）', '時刻源', '待ち受け', '日次報告'],
    roles: { reference: '基準', monitor: '監視', standard: '周波数標準器' },
    authentication: { none: '認証なし', 'aes-cmac': 'AES-CMAC', nts: 'NTS' },
    policyUrl: '運用規程の公開アドレス：',
    unknown: '記録なし',
    register: '台帳の項目',
    entryHead: ['番号', '項目と文書', '経過'],
    steps: {
      begun: '開始',
      failed: '不合格',
      passed: '合格',
      done: '完了',
      replaced: '差し替えで終了',
      mistaken: '誤登録として終了',
    },
  },
} as const;

const japaneseStages: Readonly<Record<string, string>> = {
  valid: '登録',
  published: '公開',
  planned: '計画',
  held: '実施',
  disclosed: '開示',
  reported: '報告',
  contained: '拡大防止',
  resolved: '解決',
  found: '指摘',
  treated: '暫定対処',
  corrected: '是正',
  proposed: '提案',
  tested: '試験済み',
  installed: '適用',
};

export const link = (path: string, text: string): string =>
  `<a href="${escapeHtml(path.split('/').map(encodeURIComponent).join('/'))}">${escapeHtml(text)}</a>`;

const isolatedHtml = (text: string): string => `<bdi>${escapeHtml(text)}</bdi>`;

export function basisHtml(basis: Basis | null, language: Language, signers: readonly string[] = []): string {
  if (basis === null) return '';
  const label = `<em class="basis ${basis}">${basisMessages[basis].name[language]}</em>`;
  return signers.length === 0 ? label : `${label} ${signers.map(isolatedHtml).join(', ')}`;
}

export function documentHtml(
  { name, path, size, hash }: ExportedDocument,
  { scene }: Table,
  language: Language,
): string {
  const say = messages[language];
  const kinds = scene.kindsByDocument.get(hash)?.size ?? 1;
  const marked = (text: string, isWeak: boolean): string => (isWeak ? `<b class="amber">${text}</b>` : text);
  const notes = [
    ...(size === 0
      ? []
      : [marked(say.bytes(String(size).replace(/\B(?=(\d{3})+$)/g, ',')), size < MIN_DOCUMENT_BYTES)]),
    ...(kinds < 2 ? [] : [marked(say.kinds(kinds), kinds > MAX_KINDS_PER_FILE)]),
    ...(path === null ? [say.withheld] : []),
  ];
  return `${path === null ? isolatedHtml(name) : `<bdi>${link(path, name)}</bdi>`} (${notes.join(', ')})`;
}

const tableHtml = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [
    `<table><thead><tr>${head.map((title) => `<th>${title}</th>`).join('')}</tr></thead>`,
    ...rows.map((cells) => `<tr>${cells.map((cell) => `<td>${cell}</td>`).join('')}</tr>`),
    '</table>',
  ].join('\n');

export function configurationHtml({ reports }: Table, language: Language): string {
  const say = messages[language];
  const urls = [...new Set(reports.flatMap(({ report }) => report.safeguards?.policyUrl ?? []))];
  const rows = reports.map(({ member, record, report: { sources, listeners } }) => [
    isolatedHtml(`${member.id} (${member.site})`),
    sources
      .map(
        ({ name, role, address, authentication }) =>
          `${isolatedHtml(name)}: ${isolatedHtml(address)} <small>${say.roles[role]}, ${say.authentication[authentication]}</small>`,
      )
      .join('<br>'),
    listeners.map((listener) => isolatedHtml(`${listener.function} ${listener.address}`)).join('<br>'),
    link(`records/${record.leaf}.json`, dateOf(record.time)),
  ]);
  return [
    `<h2 id="configuration">${say.configuration}</h2>`,
    `<p><a href="${DIAGRAM}"><img src="${DIAGRAM}" alt="${say.configuration}"></a></p>`,
    tableHtml(say.nodeHead, rows),
    `<p>${say.policyUrl} ${urls.map(isolatedHtml).join(', ') || say.unknown}</p>`,
  ].join('\n');
}

function stepsHtml(history: EntryHistory, language: Language): string {
  const attempts = isDrill(history.kind) ? attemptsIn(history) : [];
  return history.steps
    .map((step) => {
      const { leaf, time, stage, signers, closing } = step;
      const attempt = attempts.find((one) => one.step === step);
      const outcome = closing?.outcome ?? attempt?.outcome;
      const isObserved = attempt !== undefined || signers.length === 0;
      const what =
        outcome === undefined
          ? escapeHtml((language === 'ja' && japaneseStages[stage]) || stage)
          : messages[language].steps[outcome];
      return [
        link(`records/${leaf}.json`, dateOf(time)),
        outcome === 'failed' ? `<b class="red">${what}</b>` : what,
        basisHtml(isObserved ? 'observed' : signedBy(signers).basis, language, signers),
        ...(closing === undefined ? [] : [`<small>${isolatedHtml(closing.reason)}</small>`]),
      ].join(' ');
    })
    .join('<br>');
}

export function registerHtml(table: Table, entries: ExportedEntries, language: Language): string {
  const say = messages[language];
  const rows = [...entries.values()].map(({ entry: { number, kind, sites }, title, documents }) => {
    const history = table.scene.histories.get(number);
    const heading = [
      `<b>${entryKinds[kind][language]}</b>`,
      ...sites.map(isolatedHtml),
      isolatedHtml(title),
    ].join(' ');
    return [
      String(number),
      [
        heading,
        ...documents.map((document) => `<small>${documentHtml(document, table, language)}</small>`),
      ].join('<br>'),
      history === undefined ? '' : stepsHtml(history, language),
    ];
  });
  return `<h2 id="register">${say.register}</h2>\n${tableHtml(say.entryHead, rows)}`;
}
