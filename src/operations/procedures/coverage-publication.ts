/** Keeps a directory of public evidence up to date: a file and a page for each TSA that has opted in, and none for one that has opted out. */

import { existsSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { evidenceAssembler } from '../auditor/coverage/evidence-files.js';
import { coverageChoices } from '../auditor/coverage/records.js';
import { ProofError } from '../auditor/evidence/leaf-proof.js';
import { bytesOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { fetchClosing, type ClosedCluster } from '../cluster-client/closing.js';
import type { Connection } from '../cluster-client/connection.js';
import { nameOf } from '../cluster-client/device-lookup.js';
import { fetchDoubtsFile } from '../cluster-client/doubts.js';
import { LogReader } from '../cluster-client/log-reader.js';
import { checkPage } from '#verifier/pages/pages.js';
import { HOUR } from '#base/time/types.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { verifyEvidenceFile } from '#evidence/coverage/file.js';
import { dueAt, formatDay } from '#evidence/coverage/statement.js';
import type { Genesis } from '#evidence/genesis.js';
import type { Client__Output } from '#platform/wire/gen/taa/v1/Client.js';
import { publishLists, READABLE_FOR_ALL, withdrawLists, type PublishedLists } from './list-publication.js';
import { readFileIfPresent } from '#node/store/backup/files.js';
import { CliError, exitCodes } from '../cluster-client/errors.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { mayReplaceEvidence } from '#evidence/doubts/replacement.js';

/** Nodes need minutes. This still leaves half a day before a token is four days old. */
const OVERDUE_AFTER = 6n * HOUR;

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
  readonly isLastDayEmpty: boolean;
  /** The cluster should have recorded a later day by now. */
  readonly isOverdue: boolean;
}

/** Prometheus fetches this text from the web server, so it sees the age of what the public gets. */
export const publicationMetrics = (published: readonly PublishedCoverage[], nowMs: number): string =>
  [
    '# TYPE taa_coverage_published_timestamp_seconds gauge',
    `taa_coverage_published_timestamp_seconds ${Math.floor(nowMs / 1000)}`,
    '# TYPE taa_coverage_overdue_devices gauge',
    `taa_coverage_overdue_devices ${published.filter(({ isOverdue }) => isOverdue).length}`,
    '',
  ].join('\n');

/** What the public files of all devices are made from. */
export interface CoverageSource extends Pick<CoverageSite, 'genesis' | 'genesisFile'> {
  readonly connection: Pick<Connection, 'possiblyOld'>;
  readonly log: LogReader;
  readonly closed: ClosedCluster | null;
  readonly clients: readonly Client__Output[];
  readonly choices: Awaited<ReturnType<typeof coverageChoices>>;
  readonly assemble: Awaited<ReturnType<typeof evidenceAssembler>>;
}

/** @throws RpcError; ProofError */
export async function coverageSourceOf(
  connection: Connection,
  { genesis, genesisFile }: CoverageSite,
): Promise<CoverageSource> {
  const log = new LogReader(connection);
  return {
    ...{ connection, log, genesis, genesisFile },
    closed: await fetchClosing(connection),
    choices: await coverageChoices(log),
    assemble: await evidenceAssembler(log, (device) => fetchDoubtsFile(connection, device)),
    clients: (await connection.call('ListClients', { device: '' })).value.clients,
  };
}

const filesOf = (directory: string, name: string): Pick<PublishedCoverage, 'page' | 'evidence'> => ({
  page: join(directory, `${name}.html`),
  evidence: join(directory, `${name}.evidence`),
});

/** A file was left as it is, because publishing could have taken a doubt away. */
export class EvidenceKept extends CliError {
  constructor(message: string) {
    super(exitCodes.notFullyChecked, 'EVIDENCE_KEPT', message);
  }
}

export const notContinued = (file: string): EvidenceKept =>
  new EvidenceKept(
    `${file} is kept, because the node's evidence does not continue it. If taactl status shows a quorum, the log was rolled back: keep a copy of the file, and run taactl audit verify`,
  );

/** Each file is verified first and replaced atomically, so a failure leaves the earlier one. @throws RpcError; ProofError; EvidenceKept */
export async function publishDevice(
  { connection, log, genesis, genesisFile, closed, choices, assemble }: CoverageSource,
  directory: string,
  client: Client__Output,
  hasLists: boolean,
): Promise<PublishedCoverage> {
  const [{ device }, name] = [client, nameOf(client)];
  const { page, evidence } = filesOf(directory, name);
  const { file, statements } = await assemble(device);
  const verified = verifyEvidenceFile(file, trustOfGenesis(genesis), nodeVerifier);
  if (!verified.ok)
    throw new ProofError(
      `the evidence of ${name} does not verify with this genesis, and is not published: ${verified.message}`,
    );
  const isCurrent = connection.possiblyOld === null;
  const present = await readFileIfPresent(evidence);
  // The TSA may have withdrawn its consent since, or got a doubt.
  if (present === null && !isCurrent)
    throw new EvidenceKept(`${evidence} is not created from a state that may be old`);
  const held = present && verifyEvidenceFile(present, trustOfGenesis(genesis), nodeVerifier);
  if (held?.ok === true && !mayReplaceEvidence(held, verified)) throw notContinued(evidence);
  await writeFileAtomically(evidence, file, READABLE_FOR_ALL);
  await writeFileAtomically(
    page,
    bytesOf(checkPage({ evidence: file, genesis: genesisFile, hasLists })),
    READABLE_FOR_ALL,
  );
  const lists =
    hasLists && isCurrent
      ? await publishLists(log, directory, device, genesis, closed?.endedAt)
      : { newLists: 0, oversizedLists: [] };
  const last = statements.at(-1);
  const nextDay = Math.max(choices.get(device)?.day ?? 0, last === undefined ? 0 : last.day + 1);
  return {
    ...{ device, name, page, evidence, days: statements.length },
    ...lists,
    lastDay: last === undefined ? null : formatDay(last.day),
    isLastDayEmpty: closed === null && last?.units.length === 0,
    isOverdue: closed === null && verified.doubts.some(({ asOf }) => asOf > dueAt(nextDay) + OVERDUE_AFTER),
  };
}

export interface Publication {
  readonly published: readonly PublishedCoverage[];
  /** The TSAs whose files stay as they were. */
  readonly refused: readonly { readonly name: string; readonly error: Error }[];
  /** Every file holds the cluster's current state. */
  readonly isComplete: boolean;
}

/** @throws RpcError; ProofError */
export async function publishCoverage(connection: Connection, site: CoverageSite): Promise<Publication> {
  const [{ directory }, source] = [site, await coverageSourceOf(connection, site)];
  if (!existsSync(directory)) await mkdir(directory);
  const published: PublishedCoverage[] = [];
  const refused: Publication['refused'][number][] = [];
  for (const client of source.clients) {
    const [name, choice] = [nameOf(client), source.choices.get(client.device)];
    if (choice === undefined) continue;
    if (!choice.isPublic || !client.publishesLists) await withdrawLists(directory, client.device);
    if (!choice.isPublic) {
      for (const path of Object.values(filesOf(directory, name))) await rm(path, { force: true });
      continue;
    }
    try {
      published.push(await publishDevice(source, directory, client, client.publishesLists));
    } catch (error) {
      if (error instanceof CliError || error instanceof ProofError) refused.push({ name, error });
      else if (error instanceof RpcError && connection.possiblyOld !== null)
        refused.push({ name, error: new EvidenceKept(`the files of ${name} are kept: ${error.detail}`) });
      else throw error;
    }
  }
  // Otherwise the metric keeps its date, so that the alert about old evidence fires if this lasts.
  const isComplete = connection.possiblyOld === null && refused.length === 0;
  if (isComplete) await writeMetrics(join(directory, 'metrics.txt'), published);
  return { published, refused, isComplete };
}

const writeMetrics = (file: string, published: readonly PublishedCoverage[]): Promise<void> =>
  published.length === 0
    ? rm(file, { force: true })
    : writeFileAtomically(file, bytesOf(publicationMetrics(published, Date.now())), READABLE_FOR_ALL);
