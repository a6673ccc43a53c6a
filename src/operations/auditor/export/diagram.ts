/** Draws the system diagram of the accreditation dossier from the daily reports, so that a copy of the log and a running cluster give the same diagram. */

import type { Language } from '#base/language.js';
import { dateOf } from '#reporting/compliance/core/finding.js';
import type { Table } from '#reporting/compliance/core/table.js';
import { clockDiagram, type DiagramNode } from '../clock-charts/diagram.js';

/** With more, the diagram would be too small to read on one printed page. */
const MAX_DRAWN_DEVICES = 8;

const messages = {
  en: {
    reference: (name: string) => `${name}, as configured`,
    standard: 'frequency',
    monitor: 'time for comparison',
    reported: (date: string) => `as reported on ${date}`,
  },
  ja: {
    reference: (name: string) => `${name}（設定値）`,
    standard: '周波数',
    monitor: '比較用の時刻',
    reported: (date: string) => `${date} の日次報告`,
  },
} as const;

function nodesOf({ reports, scene: { facts } }: Table, language: Language): readonly DiagramNode[] {
  const say = messages[language];
  return facts.members.map(({ id, site, kind }) => {
    const reported = reports.find(({ member }) => member.id === id);
    const sources = (reported?.report.sources ?? []).map(({ name, address, role, authentication }) => ({
      name,
      address,
      role,
      authenticated: authentication !== 'none',
      gives: role === 'reference' ? say.reference(facts.policy.sourceName) : say[role],
    }));
    const state = reported === undefined ? null : say.reported(dateOf(reported.record.time));
    return { node: id, site, kind, state, unmonitored: false, sources };
  });
}

export function diagramOf(table: Table, language: Language): string {
  const { devices, policy } = table.scene.facts;
  const clients = devices
    .slice(0, MAX_DRAWN_DEVICES)
    .map(({ id, subscriber, stopped }) => ({ device: id, subscriber, stopped, connectedTo: null }));
  const input = {
    cluster: table.cluster,
    laboratory: table.laboratory,
    sourceName: policy.sourceName,
    nodes: nodesOf(table, language),
    clients,
    omittedClients: devices.length - clients.length,
  };
  return clockDiagram(input, language);
}
