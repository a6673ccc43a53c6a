/** The console's page for the register and compliance. It shows and signs the same as `taactl approval`, `register` and `compliance`. */

import { hexOf } from '../../base/bytes.js';
import { posixLabel } from '../../base/calendar.js';
import type { Finding } from '../../compliance/core/finding.js';
import { schemes } from '../../compliance/core/schemes/index.js';
import { rowsOf, tasksOf } from '../../compliance/core/table.js';
import { gatherTable } from '../../compliance/gather.js';
import {
  answering,
  ordering,
  Refusal,
  serving,
  type ConsolePage,
  type Proposal,
  type Reach,
} from '../route.js';
import { label, posixMs } from './instants.js';
import { deviceNames, matterOfIncident } from './matters.js';
import * as api from '../view/register/api.js';
import { dayText } from '../../files/written-day.js';
import { fetchDocument } from '../../operator/documents.js';
import { ELSEWHERE } from '../../register/entry.js';
import { entryKinds } from '../../register/kinds.js';
import { lacksOf, lastDay, standingOf } from '../../register/standing.js';
import { drillDaysAt, entriesIn, today, type KnownEntry } from '../../operator/register/entries.js';
import { approvalOf, endingOf, seen, withoutExpiry } from '../../operator/orders/votes.js';
import { sourceAt } from '../../auditor/compliance-source.js';
import { isBeforeFirstTime, missingOf } from '../../operator/orders/waiting.js';

async function waitingAt({ connection }: Reach): Promise<readonly api.Waiting[]> {
  return (await connection.call('ListWaitingOrders', {})).value.orders.map((waiting) => {
    const { leafIndex, command, signer, approvedBy, approvers, untilTaiNs } = waiting;
    return {
      order: Number(leafIndex),
      command,
      signer,
      approvedBy,
      approvers,
      missing: missingOf(waiting),
      until: isBeforeFirstTime(BigInt(untilTaiNs)) ? null : label(BigInt(untilTaiNs)),
    };
  });
}

async function entriesAt(
  reach: Reach,
): Promise<{ readonly entries: readonly api.Entry[]; readonly laboratory: boolean }> {
  const { connection } = reach;
  const [entries, drillDays, status] = await Promise.all([
    entriesIn(connection),
    drillDaysAt(reach),
    connection.call('GetStatus', {}),
  ]);
  // The criteria on the same page use cluster time, which may be ahead in a laboratory.
  const day = Math.max(today(), Math.floor(posixMs(BigInt(status.value.clusterTimeTaiNs)) / 86_400_000));
  const incidents = await incidentsAmong(reach, entries);
  const open = entries.flatMap((entry): readonly api.Entry[] => {
    const standing = standingOf(entry, day, drillDays);
    if (standing === 'closed') return [];
    const { number, title, changed, responsible, people, files, erased } = entry;
    const days = [entry.due, lastDay(entry, drillDays)].filter((day) => day !== null);
    const { en, ja } = entryKinds[entry.kind];
    return [
      {
        ...{ number, title, changed, standing, kind: { en, ja }, lacks: lacksOf(entry) },
        incident: incidents.get(number) ?? null,
        responsible: responsible === ELSEWHERE ? people : (responsible ?? ''),
        next: days.length === 0 ? null : dayText(Math.min(...days)),
        documents: entry.documents
          .map(hexOf)
          .flatMap((hash, n) => (erased[n] === true ? [] : [{ hash, name: files[n] || hash.slice(0, 16) }])),
      },
    ];
  });
  const rank = ({ standing }: api.Entry): number => api.standings.indexOf(standing);
  open.sort((a, b) => rank(a) - rank(b) || (a.next ?? '9999').localeCompare(b.next ?? '9999'));
  return { entries: open, laboratory: status.value.laboratory };
}

/** The open incidents, by entry number. */
async function incidentsAmong(
  { connection }: Reach,
  entries: readonly KnownEntry[],
): Promise<ReadonlyMap<number, api.Entry['incident']>> {
  const open = entries.filter(({ kind, closed }) => kind === 'incident' && closed === null);
  const names = deviceNames(
    open.length === 0 ? [] : (await connection.call('ListClients', {})).value.clients,
  );
  const incidents = new Map<number, api.Entry['incident']>();
  for (const entry of open)
    incidents.set(entry.number, {
      ...(await matterOfIncident(connection, entry, names)),
      stage: entry.stage,
    });
  return incidents;
}

async function criteriaAt({ connection }: Reach): Promise<api.Criteria> {
  const { facts, find } = await sourceAt(connection);
  const table = await gatherTable(schemes['japan-taa'], facts, find);
  const shown = ({ colour, says, remedy, records, entries, basis, signers }: Finding): api.Finding => ({
    basis,
    signers,
    colour,
    says,
    remedy,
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
        colour: row.colour,
        basis: row.basis,
        findings: row.findings.map(shown),
      })),
    })),
    tasks: tasksOf(rowsOf(table)).map(({ finding, rows }) => ({
      ...shown(finding),
      rows,
      isPaper: finding.paper !== undefined,
    })),
  };
}

/** The command's warnings are shown beside what is signed. Only the command line can force an order. */
async function approval(reach: Reach, order: number, sha256: string): Promise<Proposal> {
  const warnings: (readonly [string, string])[] = [];
  const warn = (text: string): void => void warnings.push(['WARNING', text]);
  const vote = await approvalOf(reach, warn, { order, sha256, force: false });
  return { order: vote.order, notes: [...vote.notes, ...warnings] };
}

const ending = (route: typeof api.reject, command: 'rejectOrder' | 'withdrawOrder') =>
  ordering(route, (asked, reach) =>
    endingOf(reach, command, { order: asked.number('order'), reason: asked.text('reason') }),
  );

export const registerPage: ConsolePage = {
  id: 'register',
  title: { en: 'Register', ja: '台帳' },
  module: 'view/register/page.js',
  style: 'browser/records.css',
  isFor: (role) => role !== 'subscriber',
  routes: [
    answering(api.waitingOrders, (_asked, reach) => waitingAt(reach)),
    answering(api.seenOrder, async (asked, reach) => {
      const { proposal, statement, attached, changes, refusal } = await seen(reach, asked.number('order'));
      return {
        sha256: proposal.sha256,
        fields: [...withoutExpiry(statement), ...attached],
        changes,
        refusal,
      };
    }),
    answering(api.openEntries, (_asked, reach) => entriesAt(reach)),
    answering(api.criteria, (_asked, reach) => criteriaAt(reach)),
    serving(api.documentFile, async (asked, { connection }) => {
      if (!/^[0-9a-f]{64}$/.test(asked.text('hash')))
        throw new Refusal('MALFORMED_MESSAGE', 'hash has 64 hexadecimal digits');
      // The file name comes from another person, so it is sanitised.
      const name = asked.text('name').replace(/[\\/\p{Cc}\p{Bidi_Control}]/gu, '_');
      return {
        name,
        bytes: await fetchDocument(connection, new Uint8Array(Buffer.from(asked.text('hash'), 'hex'))),
      };
    }),
    ordering(api.approve, (asked, reach) => approval(reach, asked.number('order'), asked.text('sha256'))),
    ending(api.reject, 'rejectOrder'),
    ending(api.withdraw, 'withdrawOrder'),
  ],
};
