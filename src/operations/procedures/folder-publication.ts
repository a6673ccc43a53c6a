/** Writes the files that let a reader find the evidence in a published folder: the genesis, the index file, and the page for all TSAs. */

import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesOf } from '#base/bytes.js';
import { genesisDocument, genesisHash } from '#evidence/genesis.js';
import { isIdentityName } from '#evidence/identity.js';
import { encodeIndex, type IndexedTsa } from '#evidence/published/index-file.js';
import { FOLDER_PAGE_NAME, GENESIS_NAME, INDEX_NAME } from '#evidence/published/names.js';
import { readFileIfPresent } from '#node/store/backup/files.js';
import { writePublicFile } from '#platform/files/atomic-file.js';
import { folderPage } from '#verifier/pages/pages.js';
import { decodeEvidenceFile } from '#evidence/coverage/file.js';
import { readUnitCertificate } from '#evidence/time-stamp-token.js';
import { nameOf } from '../cluster-client/device-lookup.js';
import {
  fileOfAnotherTaaKept,
  foreignFileKept,
  isForeignPage,
  isForeignText,
  isGenesisOfAnotherTaa,
} from './foreign-files.js';
import {
  attempt,
  filesOf,
  namesOfEvidence,
  readPublishedOrNull,
  type NotUpdated,
} from './published-files.js';
import type { ConsentSource } from './withdrawn-files.js';

interface FolderSource extends Pick<ConsentSource, 'genesis' | 'choices' | 'clients'> {
  readonly genesisFile: Uint8Array;
}

/**
 * Call this after the files of the TSAs are written, so that the index names no file that is still missing.
 * @returns the files that stay as they were
 */
export async function publishFolderFiles(
  source: FolderSource,
  directory: string,
): Promise<readonly NotUpdated[]> {
  const ofGenesis = await attempt(GENESIS_NAME, () => writeGenesis(source, join(directory, GENESIS_NAME)));
  // A folder belongs to the TAA whose genesis it holds, and so do its index and its page.
  if (ofGenesis.length > 0) return ofGenesis;
  return [
    ...(await attempt(INDEX_NAME, () => writeIndex(source, directory))),
    ...(await attempt(FOLDER_PAGE_NAME, () => writePage(source, directory))),
  ];
}

async function writeGenesis({ genesis, genesisFile }: FolderSource, path: string): Promise<void> {
  const held = await readFileIfPresent(path);
  if (held !== null && isGenesisOfAnotherTaa(held, genesis)) throw fileOfAnotherTaaKept(path);
  if (await isForeignText(path)) throw foreignFileKept(path);
  await writePublicFile(path, genesisFile);
}

/** Lists what the folder holds, and not what this run has written: a file that could not be updated still has its doubts and its answers. */
async function writeIndex({ genesis, choices }: FolderSource, directory: string): Promise<void> {
  const path = join(directory, INDEX_NAME);
  if (await isForeignText(path)) throw foreignFileKept(path);
  const names = namesOfEvidence(await readdir(directory)).filter(isIdentityName);
  const tsas: IndexedTsa[] = [];
  for (const name of names.toSorted()) {
    const { evidence } = filesOf(directory, name);
    const held = await readPublishedOrNull(evidence, genesis);
    if (held === null || choices.get(held.device)?.isPublic === false) continue;
    // The holder of a fresh token must find the file even if no statement names the token's unit yet.
    const { certificates } = decodeEvidenceFile(await readFile(evidence));
    tsas.push({
      name,
      device: held.device,
      certificates: certificates.flatMap((der) => readUnitCertificate(der) ?? []),
    });
  }
  const fingerprint = genesisHash(genesisDocument(genesis));
  await writePublicFile(path, encodeIndex({ fingerprint, tsas }));
}

async function writePage(source: FolderSource, directory: string): Promise<void> {
  const { genesis, genesisFile, clients, choices } = source;
  const path = join(directory, FOLDER_PAGE_NAME);
  // A TSA that is named "check" keeps the address of its own page.
  const published = clients.filter(({ device }) => choices.get(device)?.isPublic === true);
  if (published.some((client) => filesOf(directory, nameOf(client)).page === path)) return;
  if (await isForeignPage(path, genesis, 'ofFolder')) throw foreignFileKept(path);
  await writePublicFile(path, bytesOf(folderPage(genesisFile)));
}
