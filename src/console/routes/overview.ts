/** The server side of the Overview page. */

import { fetchFrozenTimes, NO_FROZEN_TIMES } from '#operations/operator/frozen-times.js';
import { clockFactsOf } from '#operations/auditor/clock-charts/history.js';
import { listEntries } from '#operations/operator/register/entries.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import { listDoubts, type DoubtsOfNode } from '#operations/cluster-client/doubts.js';
import { isLasting, isWithdrawn, type Doubt } from '#evidence/doubts/doubt.js';
import { withoutProposed } from '#evidence/doubts/proposals.js';
import type { DoubtWarning } from '#platform/wire/facts/findings.js';
import { jsonHandler, type ConsolePage } from '../route.js';
import { jumpIn } from '../view/clocks/events.js';
import { MOST_NAMED } from '#operations/operator/doctor/tsa-names.js';
import { fetchExpiryWarnings } from '#operations/operator/renewal/list.js';
import type { Matter } from '../view/matters.js';
import {
  overview,
  overviewRecords,
  type Matters,
  type Overview,
  type OverviewRecords,
} from '../view/overview/api.js';
import {
  assess,
  recordedConcerns,
  type Disruption,
  type StaffOverviewFacts,
  type SubscriberOverviewFacts,
} from './assessment.js';
import { limitsOf } from './clock-state.js';
import { listClients, devicesOf } from '#operations/cluster-client/devices.js';
import {
  causeOfIncident,
  deviceNames,
  mattersOfConcerns,
  matterOfDoubt,
  matterOfIncident,
  type DeviceNames,
} from './matters.js';
import { fetchClients } from '#operations/cluster-client/answers.js';
import { checkService } from '#operations/cluster-client/no-service.js';
import { survey } from '#operations/cluster-client/survey.js';
import { findRecords } from '#operations/cluster-client/log/log.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import type { Answer, Client } from '#operations/cluster-client/messages.js';
import { nullIfCatchingUp } from '#operations/cluster-client/refusals.js';

type RegisterEntry = Answer<'ListEntries'>['entries'][number];

/** For how long a disruption of a clock is shown. Unit: ns. */
const DISRUPTION_SHOWN = 86_400_000_000_000n;
/** How many clock transitions are searched for disruptions. */
const MOST_TRANSITIONS = 256;

export const overviewPage: ConsolePage = {
  id: 'overview',
  title: { en: 'Overview', ja: '概要' },
  module: 'view/overview/page.js',
  routes: [
    jsonHandler(overview, (_query, { connection }) =>
      connection.offers('ListConcerns') ? readOwnOverview(connection) : readStaffOverview(connection),
    ),
    jsonHandler(overviewRecords, (_query, { connection }) => readRecords(connection)),
  ],
};

async function readOwnOverview(connection: Connection): Promise<Overview> {
  const found = await survey(connection);
  const clients = await listClients(connection, found);
  const [devices, known, { isWithoutService }] = await Promise.all([
    devicesOf(connection, clients, found),
    readSubscriberFacts(connection, clients, found.now),
    checkService(connection, found, clients),
  ]);
  return assess(found, devices, { ...known, isWithoutService });
}

async function readSubscriberFacts(
  connection: Connection,
  clients: readonly Client[],
  now: bigint,
): Promise<SubscriberOverviewFacts> {
  const listed = await connection.call('ListConcerns', {}).catch(nullIfCatchingUp);
  const retired = new Set(clients.flatMap((client) => (client.retired ? client.device : [])));
  // What keeps a retired TSA out of service lasts for ever, and needs nobody.
  const concerns = listed?.value.concerns
    .toReversed()
    .map((concern) =>
      retired.has(concern.device) && ['stop', 'keySuspended', 'termination'].includes(concern.kind)
        ? { ...concern, open: false }
        : concern,
    );
  const frozenTimes = listed === null ? NO_FROZEN_TIMES : await fetchFrozenTimes(connection);
  return {
    matters:
      concerns === undefined ? null : mattersOfConcerns(concerns, deviceNames(clients), now, frozenTimes),
    onlyDoubts: concerns?.every(({ kind, open }) => !open || kind === 'doubt') ?? false,
  };
}

/**
 * It waits for as many round trips as the list of TSAs. All its other calls go out beside `ListClients`, and a node answers them from its
 * memory. Whatever reads the register or the log belongs into `readRecords`.
 */
async function readStaffOverview(connection: Connection): Promise<Overview> {
  const found = await survey(connection);
  const [clients, limits, orders, interruptions, doubts, expiries] = await Promise.all([
    listClients(connection, found),
    limitsOf(connection),
    connection.call('ListWaitingOrders', {}).catch(nullIfCatchingUp),
    connection.call('ListInterruptions', {}).catch(nullIfCatchingUp),
    listDoubts(connection),
    fetchExpiryWarnings(connection),
  ]);
  return assess(found, await devicesOf(connection, clients, found), {
    limits,
    waitingOrders: orders?.value.orders.length ?? 0,
    expiries,
    // The end of one TSA's or one subscriber's service needs nobody.
    interruptions:
      interruptions?.value.interruptions.filter(
        ({ inForce, final, scope }) => inForce && !(final && ['device', 'subscriber'].includes(scope)),
      ) ?? [],
    ...doubtFactsOf(doubts, deviceNames(clients)),
  });
}

async function readRecords(connection: Connection): Promise<OverviewRecords> {
  const found = await survey(connection);
  const [doubts, incidents, disruptions] = await Promise.all([
    listDoubts(connection),
    incidentsOf(connection).catch(nullIfCatchingUp),
    disruptionsOf(connection, found.now, Number(found.best.logSize)).catch(nullIfCatchingUp),
  ]);
  const asking =
    doubts !== null && doubts.proposed.length > 0 ? await askingForDecision(connection, incidents ?? []) : [];
  const others = incidents?.filter((incident) => !asking.includes(incident)) ?? null;
  const matters = others && (await mattersOfIncidents(connection, others).catch(nullIfCatchingUp));
  return {
    concerns: recordedConcerns({ incidents: matters, disruptions }),
    awaitingDecision: asking.map(({ number }) => Number(number)),
  };
}

/** A proposed doubt is told once: not again as a doubt in force, as its incident, or as a warning of the nodes. */
function doubtFactsOf(
  listed: DoubtsOfNode | null,
  names: DeviceNames,
): Pick<StaffOverviewFacts, 'doubts' | 'proposedDoubts' | 'restatedWarnings'> {
  const proposed = listed?.proposed.map((doubt): Doubt => ({ ...doubt, proposed: true })) ?? [];
  const inForce = withoutProposed(listed?.doubts ?? []).filter((doubt) => !isWithdrawn(doubt));
  const mattersOf = (doubts: readonly Doubt[]): Matters => ({
    count: doubts.length,
    newest: doubts
      .slice(-MOST_NAMED)
      .reverse()
      .map((doubt) => matterOfDoubt(doubt, names)),
  });
  const known = completenessOf(listed);
  const restatedWarnings: DoubtWarning[] = [];
  if (proposed.length > 0) restatedWarnings.push('proposed');
  if (inForce.some(isLasting)) restatedWarnings.push('lasting');
  if (known === 'notReviewed' || known === 'notEntered') restatedWarnings.push(known);
  return {
    doubts: { ...mattersOf(inForce), isLasting: inForce.some(isLasting), known },
    proposedDoubts: mattersOf(proposed),
    restatedWarnings,
  };
}

async function askingForDecision(
  connection: Connection,
  incidents: readonly RegisterEntry[],
): Promise<readonly RegisterEntry[]> {
  const asking: RegisterEntry[] = [];
  for (const incident of incidents)
    if ((await causeOfIncident(connection, Number(incident.openedLeaf))) === 'doubtProposed')
      asking.push(incident);
  return asking;
}

/** Those that are open. */
async function incidentsOf(connection: Connection): Promise<readonly RegisterEntry[]> {
  const entries = await listEntries(connection, { withoutTexts: true });
  return entries.filter(({ kind, closedTaiNs }) => kind === 'incident' && closedTaiNs === 0n);
}

async function mattersOfIncidents(connection: Connection, open: readonly RegisterEntry[]): Promise<Matters> {
  const newest: Matter[] = [];
  if (open.length === 0) return { count: 0, newest };
  const names = deviceNames(await fetchClients(connection));
  const frozenTimes = await fetchFrozenTimes(connection);
  for (const entry of open.slice(-MOST_NAMED).reverse()) {
    const { number, openedLeaf, sinceTaiNs, sites, subscribers, texts } = entry;
    // Texts are files at the node, so only those that are shown are read.
    const withTexts =
      texts.length === 0 ? null : await connection.call('ListEntries', { start: number, count: 1 });
    const title = withTexts?.value.entries[0]?.title ?? '';
    const incident = {
      number: Number(number),
      opened: Number(openedLeaf),
      since: sinceTaiNs,
      title,
      sites,
      subscribers,
    };
    newest.push(await matterOfIncident(connection, incident, names, frozenTimes));
  }
  return { count: open.length, newest };
}

/** A clock that follows a jump of its reference is synchronised again within seconds. Only the log still shows the jump. */
async function disruptionsOf(
  connection: Connection,
  now: bigint,
  end: number,
): Promise<readonly Disruption[]> {
  const filter = { type: 'clockTransition' };
  const records = await findRecords(openLog(connection), {
    filter,
    end,
    limit: MOST_TRANSITIONS,
    newest: true,
  });
  const disruptions = records
    .flatMap(({ index, leaf }) => clockFactsOf(index, leaf))
    .flatMap((fact) => {
      const time = fact.time ?? fact.committed;
      if (fact.kind !== 'transition' || time === null || now - time > DISRUPTION_SHOWN) return [];
      const isDisruption = (fact.to === 'disrupted' || fact.to === 'quarantined') && fact.from !== fact.to;
      return isDisruption ? [{ node: fact.node, time, jumpNs: jumpIn(fact.detail) }] : [];
    });
  const frozenTimes = disruptions.length === 0 ? NO_FROZEN_TIMES : await fetchFrozenTimes(connection);
  return disruptions.map((one) => ({ ...one, isFrozen: frozenTimes.has(one.time) }));
}

function completenessOf(doubts: DoubtsOfNode | null): StaffOverviewFacts['doubts']['known'] {
  if (doubts === null) return 'notKept';
  if (doubts.complete) return 'all';
  return doubts.awaitsReview ? 'notReviewed' : 'notEntered';
}
