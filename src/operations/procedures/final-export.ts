/**
 * Writes the final evidence of a closed cluster: for each subscriber, a folder that the subscriber can publish unchanged. The gap proofs are
 * private, so they go into a second folder, which is not published.
 */

import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { ProofError } from '../auditor/evidence/leaf-proof.js';
import { clusterSource } from '../auditor/evidence/source.js';
import { nodeVerifier } from '#base/crypto.js';
import type { Connection } from '../cluster-client/connection.js';
import { nameOf } from '../cluster-client/device-lookup.js';
import { fetchDoubtsFile } from '../cluster-client/doubts.js';
import { CliError, exitCodes } from '../cluster-client/errors.js';
import { makePublicDirectory, writePublicFile } from '#platform/files/atomic-file.js';
import { type BundleTrust, trustOfGenesis } from '#evidence/certificate/bundle.js';
import { verifyEvidenceFile } from '#evidence/coverage/file.js';
import { verifyDoubts } from '#evidence/doubts/file.js';
import type { Genesis } from '#evidence/genesis.js';
import { coverageSourceOf, publishDevice, type CoverageSite } from './coverage-publication.js';
import { exportGapProofs, type ExportedGapProofs } from './gap-proof-export.js';
import { HourlyLists } from './list-publication.js';
import { notContinued } from './published-files.js';
import { exportServiceFolders, type ServiceFolder } from './service-folders.js';
import { readFileIfPresent } from '#node/store/backup/files.js';
import { requireCurrent } from '../cluster-client/possibly-old.js';
import type { Client } from '../cluster-client/messages.js';
import { mayReplaceDoubts } from '#evidence/doubts/replacement.js';

export interface FinalEvidence {
  readonly subscriber: string;
  readonly device: string;
  readonly name: string;
  readonly folder: string;
  /** The days that its evidence file covers. Null if the TSA has not opted in, so that it gets only its final doubts. */
  readonly days: number | null;
  /** The hours whose token lists do not fit into a file. */
  readonly oversizedLists: readonly string[];
  readonly gapProofs: ExportedGapProofs;
  /** Copies of `folder`, each for the holders who trust one outside service. Empty if `folder` serves them all. */
  readonly serviceFolders: readonly ServiceFolder[];
}

/** A subscriber's id is free text. Capital letters are escaped too, because some file systems would give `Acme` and `acme` one folder. */
const folderName = (subscriber: string): string =>
  subscriber.replaceAll(
    /[^a-z0-9_\-\P{ASCII}]/gu,
    (one) => `%${one.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );

const NOT_EXPORTED = 'no final evidence is exported';

/** A repeated run completes an interrupted one, and brings the doubts that were added since. @throws CliError; RpcError; ProofError */
export async function exportFinalEvidence(
  connection: Connection,
  site: CoverageSite,
  maxGapProofBytes: number,
  progress: (devices: number, total: number) => void = () => undefined,
): Promise<readonly FinalEvidence[]> {
  const source = await coverageSourceOf(connection, site);
  requireCurrent(connection.possiblyOld, NOT_EXPORTED);
  if (source.closed === null)
    throw new CliError(
      exitCodes.failed,
      'NOT_CLOSED',
      'the cluster is not closed, so its evidence is not final; taactl service close --dry-run --reason TEXT lists what is missing',
    );
  const trust = trustOfGenesis(site.genesis);
  const exported: Omit<FinalEvidence, 'serviceFolders'>[] = [];
  const finals = new Map<Client, Uint8Array>();
  for (const client of source.clients)
    finals.set(client, await finalDoubts(connection, client.device, site.genesis));
  requireCurrent(connection.possiblyOld, NOT_EXPORTED);
  // Nobody publishes the folder of all subscribers, so the umask decides who may enter it.
  await mkdir(site.directory, { recursive: true });
  for (const [client, doubts] of finals) {
    progress(exported.length, finals.size);
    const { subscriber, device } = client;
    const name = nameOf(client);
    const folder = join(site.directory, folderName(subscriber));
    await makePublicDirectory(folder);
    await writePublicFile(join(folder, 'genesis'), site.genesisFile);
    await replaceDoubts(join(folder, `${name}.doubts`), doubts, trust);
    // The subscriber gets its lists without a consent, because nobody can ask for a proof file any more.
    const { days = null, oversizedLists = [] } =
      source.choices.get(device)?.isPublic === true ? await publishDevice(source, folder, client, true) : {};
    const evidence =
      days === null ? null : verifyEvidenceFile((await source.assemble(device)).file, trust, nodeVerifier);
    const ofSubscriber = [...finals].filter(([other]) => other.subscriber === subscriber);
    const request = {
      log: source.log,
      source: clusterSource(connection, client),
      evidence: evidence?.ok === true ? evidence : null,
      doubts: new Map(ofSubscriber.map(([other, file]) => [other.device, file])),
      maxBytes: maxGapProofBytes,
    };
    const gapProofs = await exportGapProofs(request, `${folder}.private`, trust);
    exported.push({ subscriber, device, name, folder, days, oversizedLists, gapProofs });
  }
  const lists = new HourlyLists(source.log, site.genesis, await source.log.checkpoint());
  const copies = new Map<string, readonly ServiceFolder[]>();
  for (const folder of new Set(exported.map((each) => each.folder)))
    copies.set(folder, await exportServiceFolders(lists, folder));
  requireCurrent(connection.possiblyOld, 'the final evidence is not complete');
  return exported.map((each) => ({ ...each, serviceFolders: copies.get(each.folder) ?? [] }));
}

async function replaceDoubts(path: string, file: Uint8Array, trust: BundleTrust): Promise<void> {
  const [held, next] = [await readFileIfPresent(path), file].map(
    (each) => each && verifyDoubts(each, trust, nodeVerifier),
  );
  if (held?.ok === true && next?.ok === true && !mayReplaceDoubts(held, next))
    throw notContinued(path, [held], [next], null);
  await writePublicFile(path, file);
}

async function finalDoubts(connection: Connection, device: string, genesis: Genesis): Promise<Uint8Array> {
  const fetched = await fetchDoubtsFile(connection, device);
  if (!fetched.ok) throw new ProofError(fetched.message);
  const verified = verifyDoubts(fetched.file, trustOfGenesis(genesis), nodeVerifier);
  if (!verified.ok)
    throw new ProofError(`the doubts of ${device} do not verify with this genesis: ${verified.message}`);
  if (verified.closed !== undefined && verified.complete) return fetched.file;
  throw new CliError(
    exitCodes.failed,
    'NOT_CLOSED',
    'the newest list of doubts is not complete and final; taactl doubt list says what to do',
  );
}
