/** Renders the system's configuration for the accreditation dossier: a diagram, and each node's time sources and listeners from its daily report. */

import type { Language } from '#base/language.js';
import type { MemberReport } from '../checks/node-reports.js';
import { dateOf } from '../finding.js';
import type { Table } from '../table.js';
import { commas, partHeading, recordLink, tableHtml, textHtml } from './html.js';

export const diagramNames: Readonly<Record<Language, string>> = { en: 'diagram.svg', ja: 'diagram.ja.svg' };

const messages = {
  en: {
    diagram: 'System diagram',
    node: 'Node (site)',
    sources: 'Time sources',
    listeners: 'Listeners',
    report: 'Daily report',
    roles: { reference: 'reference', monitor: 'monitor', standard: 'frequency standard' },
    authentication: { none: 'not authenticated', 'aes-cmac': 'AES-CMAC', nts: 'NTS' },
    policyUrl: 'Address of the TAA policy: ',
    unknown: 'not on record',
  },
  ja: {
    diagram: 'システム構成図',
    node: 'ノード（拠点）',
    sources: '時刻源',
    listeners: '待受アドレス',
    report: '日次報告',
    roles: { reference: '基準時刻源', monitor: '監視用', standard: '周波数標準器' },
    authentication: { none: '認証なし', 'aes-cmac': 'AES-CMAC', nts: 'NTS' },
    policyUrl: '運用規程の公開アドレス：',
    unknown: '記録なし',
  },
} as const;

const nameOf = ({ member: { id, site } }: MemberReport): string =>
  textHtml(id === site ? id : `${id} (${site})`);

/** Nodes with the same time sources share a line. */
function sourceLines(reports: readonly MemberReport[], language: Language): readonly (readonly string[])[] {
  const say = messages[language];
  const nodesBySources = new Map<string, string[]>();
  for (const reported of reports) {
    const sources = reported.report.sources
      .map(({ name, role, address, authentication }) => {
        const use = [say.roles[role], say.authentication[authentication]].join(commas[language]);
        return `${textHtml(name)}: ${textHtml(address)} <small>${use}</small>`;
      })
      .join('<br>');
    nodesBySources.getOrInsert(sources, []).push(nameOf(reported));
  }
  return [...nodesBySources].map(([sources, nodes]) => [nodes.join(', '), sources]);
}

function listenerLine(reported: MemberReport): readonly string[] {
  const { record, report } = reported;
  const listeners = report.listeners.map((listener) => textHtml(`${listener.function} ${listener.address}`));
  return [nameOf(reported), listeners.join(', '), recordLink(record.leaf, dateOf(record.time))];
}

export function configurationHtml({ reports }: Table, language: Language): string {
  const say = messages[language];
  const urls = [...new Set(reports.flatMap(({ report }) => report.safeguards?.policyUrl ?? []))];
  const diagram = diagramNames[language];
  return [
    '<section class="diagram">',
    partHeading('configuration', language),
    `<a href="${diagram}"><img src="${diagram}" alt="${say.diagram}"></a>`,
    '</section>',
    tableHtml('nodes', [say.node, say.sources], sourceLines(reports, language)),
    tableHtml('nodes', [say.node, say.listeners, say.report], reports.map(listenerLine)),
    `<p>${say.policyUrl}${urls.map(textHtml).join(', ') || say.unknown}</p>`,
  ].join('\n');
}
