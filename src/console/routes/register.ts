/** The server side of the Register and compliance page, which offers the same data and orders as `taactl approval`, `register` and `compliance`. */

import { fetchFrozenTimes, NO_FROZEN_TIMES } from '#operations/operator/frozen-times.js';
import { hexOf } from '#base/bytes.js';
import { posixLabel } from '#base/calendar.js';
import type { CriterionFinding } from '#reporting/compliance/core/finding.js';
import { scopeLinesOf } from '#reporting/compliance/core/scheme.js';
import { schemes } from '#reporting/compliance/core/schemes/index.js';
import { rowsOf, tasksOf } from '#reporting/compliance/core/table.js';
import { gatherTable } from '#reporting/compliance/gather.js';
import {
  jsonHandler,
  orderHandler,
  Refusal,
  fileHandler,
  type ConsolePage,
  type Proposal,
} from '../route.js';
import { label, posixMs } from './instants.js';
import { deviceNames, matterOfIncident } from './matters.js';
import * as api from '../view/register/api.js';
import { dayText } from '#platform/files/written-day.js';
import { fetchDocument } from '#operations/cluster-client/documents.js';
import { UNREGISTERED_PERSON } from '#state-machine/register/entry.js';
import { entryKinds } from '#state-machine/register/kinds.js';
import { unmetDemandsOf, lastDay, entryStatusOf } from '#state-machine/register/entry-status.js';
import {
  fetchDrillDays,
  fetchEntries,
  today,
  type EntryWithTexts,
} from '#operations/operator/register/entries.js';
import { downloadNameOf } from '#operations/operator/register/entry-documents.js';
import {
  prepareApproval,
  prepareCancellation,
  inspectOrder,
  withoutExpiry,
} from '#operations/operator/orders/votes.js';
import { clusterComplianceSource, withDeviceNames } from '#operations/auditor/compliance-source.js';
import { isBeforeFirstTime, missingSignatures } from '#operations/operator/orders/waiting.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { fetchClients } from '#operations/cluster-client/answers.js';

async function fetchWaitingOrders({ connection }: ClusterAccess): Promise<readonly api.WaitingOrderView[]> {
  return (await connection.call('ListWaitingOrders', {})).value.orders.map((waiting) => {
    const { leafIndex, command, signer, approvedBy, approvers, untilTaiNs } = waiting;
    return {
      order: Number(leafIndex),
      command,
      signer,
      approvedBy,
      approvers,
      missing: missingSignatures(waiting),
      until: isBeforeFirstTime(untilTaiNs) ? null : label(untilTaiNs),
    };
  });
}

async function fetchOpenEntries(
  connected: ClusterAccess,
): Promise<{ readonly entries: readonly api.Entry[]; readonly laboratory: boolean }> {
  const { connection } = connected;
  const [entries, drillDays, status] = await Promise.all([
    fetchEntries(connection),
    fetchDrillDays(connected),
    connection.call('GetStatus', {}),
  ]);
  // The criteria on the same page use cluster time, which may be ahead in a laboratory.
  const day = Math.max(today(), Math.floor(posixMs(status.value.clusterTimeTaiNs) / 86_400_000));
  const incidents = await fetchOpenIncidents(connected, entries);
  const open = entries.flatMap((entry): readonly api.Entry[] => {
    const status = entryStatusOf(entry, day, drillDays);
    if (status === 'closed') return [];
    const { number, title, changed, responsible, people, files, erased } = entry;
    const days = [entry.due, lastDay(entry, drillDays)].filter((day) => day !== null);
    const { en, ja } = entryKinds[entry.kind];
    return [
      {
        number,
        title,
        changed,
        status,
        kind: { en, ja },
        lacks: unmetDemandsOf(entry),
        incident: incidents.get(number) ?? null,
        responsible: responsible === UNREGISTERED_PERSON ? people : (responsible ?? ''),
        next: days.length === 0 ? null : dayText(Math.min(...days)),
        documents: entry.documents
          .map(hexOf)
          .flatMap((hash, n) => (erased[n] === true ? [] : [{ hash, name: files[n] || hash.slice(0, 16) }])),
      },
    ];
  });
  const rank = ({ status: entryStatus }: api.Entry): number => api.statuses.indexOf(entryStatus);
  open.sort((a, b) => rank(a) - rank(b) || (a.next ?? '9999').localeCompare(b.next ?? '9999'));
  return { entries: open, laboratory: status.value.laboratory };
}

/** The open incidents, by entry number. */
async function fetchOpenIncidents(
  { connection }: ClusterAccess,
  entries: readonly EntryWithTexts[],
): Promise<ReadonlyMap<number, api.Entry['incident']>> {
  const open = entries.filter(({ kind, closed }) => kind === 'incident' && closed === null);
  const names = deviceNames(open.length === 0 ? [] : await fetchClients(connection));
  const frozenTimes = open.length === 0 ? NO_FROZEN_TIMES : await fetchFrozenTimes(connection);
  const incidents = new Map<number, api.Entry['incident']>();
  for (const entry of open)
    incidents.set(entry.number, {
      ...(await matterOfIncident(connection, entry, names, frozenTimes)),
      stage: entry.stage,
    });
  return incidents;
}

async function fetchCriteria({ connection }: ClusterAccess): Promise<api.Criteria> {
  const { facts, find, deviceNames: names } = await clusterComplianceSource(connection);
  const named = (text: string): string => withDeviceNames(text, names);
  const table = await gatherTable(schemes['japan-taa'], facts, find);
  const shown = ({
    colour,
    says,
    remedy,
    records,
    entries,
    basis,
    signers,
  }: CriterionFinding): api.FindingView => ({
    basis,
    signers,
    colour,
    says: { en: named(says.en), ja: named(says.ja) },
    remedy: remedy.map(named),
    records,
    entries,
  });
  return {
    title: table.title,
    time: table.time > 0 ? posixLabel(table.time) : null,
    sections: table.sections.map(({ title, rows }) => ({
      title,
      rows: rows.map((row) => ({
        id: row.id,
        title: row.title,
        scope: scopeLinesOf(row),
        colour: row.colour,
        basis: row.basis,
        findings: row.findings.map(shown),
      })),
    })),
    tasks: tasksOf(rowsOf(table)).map(({ finding, rows }) => ({
      ...shown(finding),
      rows,
      lacksDocument: finding.missingDocument !== undefined,
    })),
  };
}

/** The command's warnings are shown beside what is signed. Only the command line can force an order. */
async function approval(connected: ClusterAccess, order: number, sha256: string): Promise<Proposal> {
  const warnings: (readonly [string, string])[] = [];
  const warn = (text: string): void => void warnings.push(['WARNING', text]);
  const vote = await prepareApproval(connected, warn, { order, sha256, force: false });
  return { order: vote.order, notes: [...vote.notes, ...warnings] };
}

const ending = (route: typeof api.reject, command: 'rejectOrder' | 'withdrawOrder') =>
  orderHandler(route, (asked, connected) =>
    prepareCancellation(connected, command, { order: asked.number('order'), reason: asked.reason('reason') }),
  );

export const registerPage: ConsolePage = {
  id: 'register',
  title: { en: 'Register', ja: '台帳' },
  module: 'view/register/page.js',
  style: 'browser/records.css',
  isFor: (role) => role !== 'subscriber',
  routes: [
    jsonHandler(api.waitingOrders, (_asked, connected) => fetchWaitingOrders(connected)),
    jsonHandler(api.orderContent, async (asked, connected) => {
      const { proposal, statement, attached, changes, refusal } = await inspectOrder(
        connected,
        asked.number('order'),
      );
      return {
        sha256: proposal.sha256,
        fields: [...withoutExpiry(statement), ...attached],
        changes,
        refusal,
      };
    }),
    jsonHandler(api.openEntries, (_asked, connected) => fetchOpenEntries(connected)),
    jsonHandler(api.criteria, (_asked, connected) => fetchCriteria(connected)),
    fileHandler(api.documentFile, async (asked, { connection }) => {
      if (!/^[0-9a-f]{64}$/.test(asked.text('hash')))
        throw new Refusal('MALFORMED_MESSAGE', 'hash has 64 hexadecimal digits');
      const hash = new Uint8Array(Buffer.from(asked.text('hash'), 'hex'));
      return {
        name: downloadNameOf({ hash, name: asked.text('name') }),
        bytes: await fetchDocument(connection, hash),
      };
    }),
    orderHandler(api.approve, (asked, connected) =>
      approval(connected, asked.number('order'), asked.text('sha256')),
    ),
    ending(api.reject, 'rejectOrder'),
    ending(api.withdraw, 'withdrawOrder'),
  ],
};
