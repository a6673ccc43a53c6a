/** Reads the data for the table of compliance with the accreditation criteria. A running cluster and a copied data directory give the same data. */

import { fetchCurrentStatus, fetchClients } from '../cluster-client/answers.js';
import type { ExportSource } from './export/write.js';
import { withPublishedPolicy } from './published-policy.js';
import { hexOf } from '#base/bytes.js';
import { conditionFactsIn } from '../cluster-client/device-condition.js';
import { type ClusterFacts, factsOf } from '#reporting/compliance/core/cluster-facts.js';
import { type FindRecords, gather } from '#reporting/compliance/gather.js';
import type { Connection } from '../cluster-client/connection.js';
import type { EvidenceSource } from './evidence/source.js';
import { clusterReportSource, scannedReportSource, type ReportSource } from './reports/log.js';
import { nameOf, selectDevice } from '../cluster-client/device-lookup.js';
import { fetchDocument, fetchSalted } from '../cluster-client/documents.js';
import { fetchExpiries } from '../operator/renewal/list.js';
import { withinRate } from '../cluster-client/retry.js';
import { findRecords, type Log } from '../cluster-client/log/log.js';
import { openLog } from '../cluster-client/log/open-log.js';
import type { Client } from '../cluster-client/messages.js';
import { drillDaysIn } from '#state-machine/register/drills.js';
import { fetchEntries, type EntryWithTexts } from '../operator/register/entries.js';
import { historiesIn, withFilingDays } from '#reporting/compliance/core/entry-history.js';

export interface ComplianceSource {
  readonly facts: ClusterFacts;
  readonly find: FindRecords;
  /** By id. The table has only ids, because an examiner gets it too. */
  readonly deviceNames: ReadonlyMap<string, string>;
  readonly evidence: () => Promise<ExportSource>;
  /** For the applicant's name and the samples of a dossier. */
  readonly reports: () => Promise<ReportSource>;
  readonly deviceEvidence: (device: string) => Promise<EvidenceSource>;
}

/** For findings and remedies that staff read. Commands take a device's name as well as its id. */
export const withDeviceNames = (text: string, names: ComplianceSource['deviceNames']): string =>
  text.replaceAll(/\bd-[\da-f]{16}\b/g, (id) => names.get(id) ?? id);

export async function clusterComplianceSource(connection: Connection): Promise<ComplianceSource> {
  const log = openLog(connection);
  const clients = await fetchClients(connection);
  const facts = await withPublishedPolicy(await fetchFacts(connection, clients), (hash) =>
    withinRate(() => fetchDocument(connection, hash)),
  );
  const deviceNames = new Map(clients.map((client) => [client.device, nameOf(client)]));
  // The log size is read after the state, so that the log has every record that the state refers to.
  return {
    facts,
    deviceNames,
    find: await recordFinder(log),
    evidence: () => fetchEvidence(connection, log),
    reports: () => clusterReportSource(connection),
    deviceEvidence: async (device) => {
      const { clusterSource } = await import('./evidence/source.js');
      return clusterSource(connection, selectDevice(clients, device));
    },
  };
}

/** Returns a function that searches the log up to its present size. */
export async function recordFinder(log: Log): Promise<FindRecords> {
  const end = await log.size();
  return (query) => findRecords(log, { ...query, end, newest: query.oldest !== true });
}

async function fetchFacts(connection: Connection, clients: readonly Client[]): Promise<ClusterFacts> {
  const [status, { value: policy }, people, subscribers, entries] = await Promise.all([
    fetchCurrentStatus(connection),
    connection.call('GetPolicy', {}),
    connection.call('ListPeople', {}),
    connection.call('ListSubscribers', {}),
    fetchEntries(connection, { withoutTexts: true }),
  ]);
  const permits = policy.approvals.find(({ orders }) => orders === 'permits');
  return {
    cluster: status.cluster,
    laboratory: status.laboratory,
    version: status.stateMachineVersion,
    members: status.nodes
      .filter(({ inForce }) => inForce)
      .map(({ node, site, kind }) => ({ id: node, site, kind })),
    ...(status.brokenLinks.length > 0 && { brokenLinks: status.brokenLinks }),
    policy: {
      version: Number(policy.version),
      sourceName: policy.sourceName,
      sourceOid: policy.sourceOid,
      taaStop: policy.taaStopNs,
      signatures: permits?.signatures ?? 1,
      approvers: permits?.roles ?? [],
      suspensionNotice: policy.suspensionNoticeNs,
      terminationNotice: policy.terminationNoticeNs,
      reportDay: policy.reportDay,
      drillDays: drillDaysIn(policy.drillDays),
      ...(policy.anchors.length > 0 && { anchors: policy.anchors }),
    },
    people: people.value.people,
    devices: clients.map((client) => ({
      ...conditionFactsIn(client),
      id: client.device,
      retired: client.retired,
      subscriber: client.subscriber,
      limit: client.policy?.limitNs ?? 0n,
      lease: client.policy?.leaseNs ?? 0n,
    })),
    subscribers: subscribers.value.subscribers.map(({ subscriber, details, settledBefore }) => ({
      id: subscriber,
      details: hexOf(details),
      contacts: settledBefore.map(Number),
    })),
    entries,
    expiries: await fetchExpiries(connection),
  };
}

async function fetchEvidence(connection: Connection, log: Log): Promise<ExportSource> {
  const { documents } = (await connection.call('ListDocuments', {})).value;
  const leaves = new Map(documents.map(({ hash, leafIndex }) => [hexOf(hash), Number(leafIndex)]));
  return {
    ...log,
    genesis: (await connection.call('GetGenesis', {})).value.genesis,
    checkpoint: (size) => withinRate(() => log.checkpoint(size)),
    inclusionProof: (leaf, size) => withinRate(() => log.inclusionProof(leaf, size)),
    document: async (hash) => {
      const leaf = leaves.get(hexOf(hash));
      return leaf === undefined ? null : { ...(await withinRate(() => fetchSalted(connection, hash))), leaf };
    },
  };
}

/** Adds the days on which the entries' documents were filed, which limit how long they are valid. */
export const withFiling = async (
  connection: Connection,
  entries: readonly EntryWithTexts[],
): Promise<readonly EntryWithTexts[]> =>
  withFilingDays(entries, await gather(await recordFinder(openLog(connection)), historiesIn));

/** Ignores records beyond the copy's last published checkpoint, because nothing in the copy proves them. */
export async function withCopiedComplianceSource<T>(
  path: string,
  work: (source: ComplianceSource) => Promise<T>,
): Promise<T> {
  const { withDirectoryState } = await import('./offline/log.js');
  const { CopiedHistory } = await import('./offline/copied-history.js');
  const { keptDocuments, keptSizes } = await import('./offline/copied-documents.js');
  return withDirectoryState(path, async (log) => {
    const history = new CopiedHistory(path, log, Math.max(1, Math.min(await log.size(), log.published)));
    const named = log.stateMachine.register().documents;
    try {
      return await work({
        facts: await withPublishedPolicy(
          factsOf(log.stateMachine, log.genesis.lab, keptSizes(path)),
          (hash) => keptDocuments(path)(hash).bytes,
        ),
        deviceNames: new Map(log.stateMachine.devices().map((device) => [device.id, nameOf(device)])),
        find: (query) => history.newest(query),
        evidence: async () => ({
          ...log,
          genesis: log.genesisFile,
          document: await documentsIn(path, named),
        }),
        reports: () => scannedReportSource(log),
        deviceEvidence: async (device) => {
          const { directorySource } = await import('./evidence/source.js');
          return directorySource(log, selectDevice(log.devices, device));
        },
      });
    } finally {
      history.close();
    }
  });
}

async function documentsIn(
  path: string,
  named: ReadonlyMap<string, { readonly leaf: number }>,
): Promise<ExportSource['document']> {
  const { keptDocuments } = await import('./offline/copied-documents.js');
  const kept = keptDocuments(path);
  return (hash) => {
    const leaf = named.get(hexOf(hash))?.leaf;
    return Promise.resolve(leaf === undefined ? null : { ...kept(hash), leaf });
  };
}
