/** What the table of the criteria is made from: a running cluster, or a copied data directory. Both give the same. */

import { setTimeout as delay } from 'node:timers/promises';
import type { Evidence } from '../../../../src/auditor/export/write.js';
import { hexOf } from '../../../../src/base/bytes.js';
import { factsOf, type ClusterFacts } from '../../../../src/compliance/core/cluster-facts.js';
import { historiesIn, withFilingDays } from '../../../../src/compliance/core/entry-history.js';
import { gather, type FindRecords } from '../../../../src/compliance/gather.js';
import type { Connection } from '../../../../src/operator/connection.js';
import { fetchSalted } from '../../../../src/operator/documents.js';
import { LogReader } from '../../../../src/operator/log-reader.js';
import { drillDaysIn } from '../../../../src/register/drills.js';
import { RpcError } from '../../../../src/wire/rpc-error.js';
import { entriesIn, type KnownEntry } from '../register/entries.js';
import { withConnection, type GlobalFlags, type Session } from '../../cli/settings.js';

export interface Source {
  readonly facts: ClusterFacts;
  readonly find: FindRecords;
  readonly evidence: () => Promise<Evidence>;
}

export function withSource<T>(
  flags: GlobalFlags & { readonly dataDir?: string | undefined },
  session: Session,
  work: (source: Source) => Promise<T>,
): Promise<T> {
  if (flags.dataDir !== undefined) return withCopy(flags.dataDir, work);
  return withConnection(flags, session, async ({ connection }) => work(await sourceAt(connection)));
}

export async function sourceAt(connection: Connection): Promise<Source> {
  await connection.askNewest();
  const log = new LogReader(connection);
  const facts = await factsAt(connection);
  // After the state, so that the log has every record that the state names.
  return { facts, find: await recordFinder(log), evidence: () => evidenceAt(connection, log) };
}

/** Answers from the log as far as it goes now. */
export async function recordFinder(log: LogReader): Promise<FindRecords> {
  const end = await log.size();
  return (question) => patiently(() => log.find({ ...question, end, newest: question.oldest !== true }));
}

/** Adds the days on which their documents were filed, which limit how long they are valid. */
export const withFiling = async (
  connection: Connection,
  entries: readonly KnownEntry[],
): Promise<readonly KnownEntry[]> =>
  withFilingDays(entries, await gather(await recordFinder(new LogReader(connection)), historiesIn));

const PAUSE_MS = 250;

/** At the rate that a node allows. */
async function patiently<T>(call: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await call();
    } catch (error) {
      if (RpcError.from(error).reason !== 'RATE_LIMITED') throw error;
      await delay(PAUSE_MS);
    }
  }
}

async function factsAt(connection: Connection): Promise<ClusterFacts> {
  const [{ value: status }, { value: policy }, people, clients, subscribers, entries] = await Promise.all([
    connection.call('GetStatus', {}),
    connection.call('GetPolicy', {}),
    connection.call('ListPeople', {}),
    connection.call('ListClients', {}),
    connection.call('ListSubscribers', {}),
    entriesIn(connection, { withoutTexts: true }),
  ]);
  const permits = policy.approvals.find(({ orders }) => orders === 'permits');
  return {
    cluster: status.cluster,
    laboratory: status.laboratory,
    version: status.stateMachineVersion,
    members: status.nodes
      .filter(({ inForce }) => inForce)
      .map(({ node, site, kind }) => ({ id: node, site, kind })),
    policy: {
      version: Number(policy.version),
      sourceName: policy.sourceName,
      sourceOid: policy.sourceOid,
      taaStop: BigInt(policy.taaStopNs),
      signatures: permits?.signatures ?? 1,
      approvers: permits?.roles ?? [],
      suspensionNotice: BigInt(policy.suspensionNoticeNs),
      terminationNotice: BigInt(policy.terminationNoticeNs),
      reportDay: policy.reportDay,
      drillDays: drillDaysIn(policy.drillDays),
    },
    people: people.value.people,
    devices: clients.value.clients.map(({ device, subscriber, stopped, held, policy: own }) => ({
      id: device,
      subscriber,
      stopped,
      held,
      limit: BigInt(own?.limitNs ?? 0),
      lease: BigInt(own?.leaseNs ?? 0),
    })),
    subscribers: subscribers.value.subscribers.map(({ subscriber, details, settledBefore }) => ({
      id: subscriber,
      details: hexOf(details),
      contacts: settledBefore.map(Number),
    })),
    entries,
  };
}

async function evidenceAt(connection: Connection, log: LogReader): Promise<Evidence> {
  const { documents } = (await connection.call('ListDocuments', {})).value;
  const leaves = new Map(documents.map(({ hash, leafIndex }) => [hexOf(hash), Number(leafIndex)]));
  return {
    genesis: new Uint8Array((await connection.call('GetGenesis', {})).value.genesis),
    checkpoint: (size) => patiently(() => log.checkpoint(size)),
    inclusionProof: (leaf, size) => patiently(() => log.inclusionProof(leaf, size)),
    document: async (hash) => {
      const leaf = leaves.get(hexOf(hash));
      return leaf === undefined ? null : { ...(await patiently(() => fetchSalted(connection, hash))), leaf };
    },
  };
}

/** What no checkpoint in the copy covers is left out: nothing there proves it. */
async function withCopy<T>(path: string, work: (source: Source) => Promise<T>): Promise<T> {
  const { withDirectoryLog } = await import('../../../../src/auditor/offline/log.js');
  const { CopiedHistory } = await import('../../../../src/auditor/offline/copied-history.js');
  const { keptSizes } = await import('../../../../src/auditor/offline/copied-documents.js');
  return withDirectoryLog(path, async (log) => {
    const history = new CopiedHistory(path, log, Math.max(1, Math.min(await log.size(), log.published)));
    const named = log.authority.register().documents;
    try {
      return await work({
        facts: factsOf(log.authority, log.genesis.lab, keptSizes(path)),
        find: (question) => history.newest(question),
        evidence: async () => ({
          ...log,
          genesis: log.genesisFile,
          document: await documentsIn(path, named),
        }),
      });
    } finally {
      history.close();
    }
  });
}

async function documentsIn(
  path: string,
  named: ReadonlyMap<string, { readonly leaf: number }>,
): Promise<Evidence['document']> {
  const { keptDocuments } = await import('../../../../src/auditor/offline/copied-documents.js');
  const kept = keptDocuments(path);
  return (hash) => {
    const leaf = named.get(hexOf(hash))?.leaf;
    return Promise.resolve(leaf === undefined ? null : { ...kept(hash), leaf });
  };
}
