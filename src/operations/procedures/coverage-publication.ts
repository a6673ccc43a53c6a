/**
 * Keeps a directory of public evidence up to date: a file and a page for each TSA that has opted in, and none for one that has opted out.
 * ./folder-publication.ts adds the index files that lead readers to each TSA's files.
 */

import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { evidenceAssembler } from '../auditor/coverage/evidence-files.js';
import { coverageChoices } from '../auditor/coverage/records.js';
import { ProofError } from '../auditor/evidence/leaf-proof.js';
import { bytesOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { makePublicDirectory, writePublicFile } from '#platform/files/atomic-file.js';
import { withTemporaryLock } from '#node/store/temporary-lock.js';
import { fetchClosing, type ClosedCluster } from '../cluster-client/closing.js';
import type { Connection } from '../cluster-client/connection.js';
import { nameOf } from '../cluster-client/device-lookup.js';
import { fetchDoubtsFile } from '../cluster-client/doubts.js';
import { checkPage } from '#verifier/pages/pages.js';
import { HOUR } from '#base/time/types.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { verifyEvidenceFile } from '#evidence/coverage/file.js';
import { dayOf, dueAt, formatDay } from '#evidence/coverage/statement.js';
import type { Genesis } from '#evidence/genesis.js';
import { listFilesOf, publishLists, type PublishedLists } from './list-publication.js';
import {
  attempt,
  EvidenceKept,
  filesOf,
  notContinued,
  readPublished,
  type NotUpdated,
} from './published-files.js';
import { publishFolderFiles } from './folder-publication.js';
import {
  fileOfAnotherTaaKept,
  foreignFileKept,
  isEvidenceOfAnotherTaa,
  isForeignFile,
  isForeignPage,
} from './foreign-files.js';
import { removeWithdrawnFiles, type ConsentSource, type Withdrawals } from './withdrawn-files.js';
import type { PossiblyOld } from '../cluster-client/possibly-old.js';
import { openLog } from '../cluster-client/log/open-log.js';
import type { Client } from '../cluster-client/messages.js';
import { fetchClients } from '../cluster-client/answers.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { mayReplaceEvidence } from '#evidence/doubts/replacement.js';
import { explainRefusal } from '#evidence/messages/render.js';

/** Nodes need minutes. This still leaves half a day before a token is four days old. */
const OVERDUE_AFTER = 6n * HOUR;
/** No name of a TSA begins with a dot. */
const LOCK_NAME = '.lock';

export interface CoverageSite {
  readonly directory: string;
  readonly genesis: Genesis;
  readonly genesisFile: Uint8Array;
}

export interface PublishedCoverage extends PublishedLists {
  readonly device: string;
  readonly name: string;
  /** The paths of the two files. */
  readonly page: string;
  readonly evidence: string;
  readonly days: number;
  readonly lastDay: string | null;
  /** Never true for a retired TSA, which is expected to have no tokens. */
  readonly isLastDayEmpty: boolean;
  /** The cluster should have recorded a later day by now. */
  readonly isOverdue: boolean;
}

const METRICS_HEADING = '# TYPE taa_coverage_published_timestamp_seconds gauge';

/** Prometheus fetches this text from the web server, so it sees the age of what the public gets. */
export const publicationMetrics = (published: readonly PublishedCoverage[], nowMs: number): string =>
  [
    METRICS_HEADING,
    `taa_coverage_published_timestamp_seconds ${Math.floor(nowMs / 1000)}`,
    '# TYPE taa_coverage_overdue_devices gauge',
    `taa_coverage_overdue_devices ${published.filter(({ isOverdue }) => isOverdue).length}`,
    '',
  ].join('\n');

/** What the public files of all devices are made from. */
export interface CoverageSource extends ConsentSource, Pick<CoverageSite, 'genesisFile'> {
  readonly closed: ClosedCluster | null;
  readonly assemble: Awaited<ReturnType<typeof evidenceAssembler>>;
}

/** @throws RpcError; ProofError */
export async function coverageSourceOf(
  connection: Connection,
  { genesis, genesisFile }: CoverageSite,
): Promise<CoverageSource> {
  const log = openLog(connection);
  return {
    connection,
    log,
    genesis,
    genesisFile,
    closed: await fetchClosing(connection),
    choices: await coverageChoices(log),
    assemble: await evidenceAssembler(log, (device) => fetchDoubtsFile(connection, device)),
    clients: await fetchClients(connection),
  };
}

/**
 * Each file is verified first and replaced atomically, so a failure leaves the earlier one. A state that may be old only replaces an evidence
 * file that it continues, so that a new doubt gets out during an outage too.
 * @throws RpcError; ProofError; EvidenceKept
 */
export async function publishDevice(
  { connection, log, genesis, genesisFile, closed, choices, assemble }: CoverageSource,
  directory: string,
  client: Client,
  writesLists: boolean,
): Promise<PublishedCoverage> {
  const { device } = client;
  const name = nameOf(client);
  const { page, evidence } = filesOf(directory, name);
  const { file, statements } = await assemble(device);
  const verified = verifyEvidenceFile(file, trustOfGenesis(genesis), nodeVerifier);
  if (!verified.ok)
    throw new ProofError(
      `the evidence of ${name} does not verify with this genesis, and is not published: ${explainRefusal(verified).en}`,
    );
  const old = connection.possiblyOld;
  // The TSA may have withdrawn its consent since, or got a doubt.
  if (old !== null && !existsSync(evidence))
    throw new EvidenceKept(`${evidence} is not created from a state that may be old`);
  const held = await readPublished(evidence, genesis);
  if (held === null && (await isEvidenceOfAnotherTaa(evidence, genesis)))
    throw fileOfAnotherTaaKept(evidence);
  if (held !== null && !mayReplaceEvidence(held, verified))
    throw notContinued(evidence, held.doubts, verified.doubts, old);
  await writePublicFile(evidence, file);
  if (old === null) {
    if (await isForeignPage(page, genesis, 'ofTsa')) throw foreignFileKept(page);
    // Lists that are kept without a consent still give their holders a Yes.
    const hasLists = writesLists || (await listFilesOf(directory, device)).length > 0;
    const html = checkPage({ evidence: file, genesis: genesisFile, hasLists });
    await writePublicFile(page, bytesOf(html));
  }
  const lists =
    writesLists && old === null
      ? await publishLists(log, directory, device, genesis, closed?.endedAt)
      : { newLists: 0, oversizedLists: [] };
  const last = statements.at(-1);
  // As in the state machine, a consent from before the cluster had a time counts from the genesis.
  const chosenAt = choices.get(device)?.time || genesis.createdAt;
  const nextDay = Math.max(dayOf(chosenAt), last === undefined ? 0 : last.day + 1);
  return {
    device,
    name,
    page,
    evidence,
    days: statements.length,
    ...lists,
    lastDay: last === undefined ? null : formatDay(last.day),
    isLastDayEmpty: closed === null && !client.retired && last?.units.length === 0,
    isOverdue: closed === null && verified.doubts.some(({ asOf }) => asOf > dueAt(nextDay) + OVERDUE_AFTER),
  };
}

export interface Publication extends Pick<Withdrawals, 'removed'> {
  readonly published: readonly PublishedCoverage[];
  /** The TSAs of which some files stay as they were, and such files of the whole folder. */
  readonly refused: readonly NotUpdated[];
  readonly possiblyOld: PossiblyOld | null;
  /** Every file holds the cluster's current state. */
  readonly isComplete: boolean;
}

/**
 * Two runs would share their temporary files, and the slower one would write the older state. So the folder is locked before the log is read.
 * @throws RpcError; ProofError; StoreError DIRECTORY_LOCKED; EvidenceKept if only the metrics could not be written
 */
export async function publishCoverage(connection: Connection, site: CoverageSite): Promise<Publication> {
  const { directory } = site;
  await makePublicDirectory(directory);
  const busy = `another run is publishing into ${directory}`;
  return withTemporaryLock(join(directory, LOCK_NAME), busy, () => publishLocked(connection, site));
}

async function publishLocked(connection: Connection, site: CoverageSite): Promise<Publication> {
  const { directory } = site;
  const source = await coverageSourceOf(connection, site);
  const published: PublishedCoverage[] = [];
  const { removed, kept } = await removeWithdrawnFiles(source, directory);
  const refused = [...kept];
  for (const client of source.clients) {
    if (source.choices.get(client.device)?.isPublic !== true) continue;
    const name = nameOf(client);
    const publish = async (): Promise<void> => {
      try {
        published.push(await publishDevice(source, directory, client, client.publishesLists));
      } catch (error) {
        if (!(error instanceof RpcError) || connection.possiblyOld === null) throw error;
        throw new EvidenceKept(`the files of ${name} are kept: ${error.detail}`);
      }
    };
    refused.push(...(await attempt(name, publish)));
  }
  const { possiblyOld } = connection;
  if (possiblyOld === null) refused.push(...(await publishFolderFiles(source, directory)));
  // After an incomplete run the metric keeps its date, so that the alert about old evidence fires if this lasts.
  const isComplete = possiblyOld === null && refused.length === 0;
  if (isComplete) await writeMetrics(join(directory, 'metrics.txt'), published);
  return { published, removed, refused, possiblyOld, isComplete };
}

async function writeMetrics(file: string, published: readonly PublishedCoverage[]): Promise<void> {
  const isForeign = await isForeignFile(file, (text) => text.startsWith(METRICS_HEADING));
  if (published.length === 0) {
    if (!isForeign) await rm(file, { force: true });
    return;
  }
  if (isForeign) throw foreignFileKept(file);
  await writePublicFile(file, bytesOf(publicationMetrics(published, Date.now())));
}
