/** Opens a TAA's published evidence folder at a URL. The folder's index names the TAA, whose genesis is accepted only if the user trusts it. */

import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { verifyNamedGenesis, type NamedGenesis } from '#evidence/fingerprint.js';
import type { VerifiedGenesis } from '#evidence/genesis.js';
import { isIndexOf, readIndex, type EvidenceIndex } from '#evidence/published/index-file.js';
import { GENESIS_NAME, INDEX_NAME } from '#evidence/published/names.js';
import { damaged, warningAbout } from '#verifier/fetching/faults.js';
import { places } from './cache.js';
import type { CachedServer, Wanted } from './cached-server.js';
import { PublishedFolder } from './published-folder.js';

/** The TAAs that the reader has named. */
export interface Trusted {
  readonly geneses: readonly VerifiedGenesis[];
  /** Those whose genesis is still missing. */
  readonly fingerprints: readonly string[];
}

export type OpenedFolder =
  | {
      readonly kind: 'open';
      readonly genesis: VerifiedGenesis;
      /** The values by which the reader may have named that genesis. */
      readonly hashes: readonly string[];
      readonly folder: PublishedFolder;
    }
  /** The server has failed, and the cache has nothing from this address. */
  | { readonly kind: 'unknown' }
  | { readonly kind: 'ofOtherTaa'; readonly fingerprint: string };

type FoundGenesis = VerifiedGenesis | NamedGenesis | 'ofOtherTaa' | 'unknown';

export async function openPublishedFolder(server: CachedServer, trusted: Trusted): Promise<OpenedFolder> {
  const genesisOf = (index: EvidenceIndex): Promise<FoundGenesis> => findGenesis(server, index, trusted);
  const wanted: Wanted<EvidenceIndex> = {
    name: INDEX_NAME,
    place: places.index(server.address),
    verify: (bytes) => {
      const value = readIndex(bytes);
      return value === null
        ? damaged('this is not an index, or it is incomplete or of a newer version')
        : { value };
    },
    // A server that has been a trusted TAA's must not end the use of its copies by naming another TAA.
    admit: async (served, held) => {
      if (held === null || isIndexOf(served, held.fingerprint)) return null;
      if (typeof (await genesisOf(served)) !== 'string' || typeof (await genesisOf(held)) === 'string')
        return null;
      return damaged(`it is of another TAA, with the fingerprint ${hexOf(served.fingerprint)}`);
    },
  };
  const held = await server.held(wanted);
  const index = await server.refresh(wanted, held);
  if (index.file === null) return { kind: 'unknown' };
  const warning = warningAbout(index.ageSeconds, server.now);
  if (warning !== null) server.warnings.set(INDEX_NAME, warning);
  // The index bears no date, so its copy is as old as the server's last word about it.
  if (index.file === held && !index.hasFailed)
    await server.cache.write(wanted.place, { ...index.file, fetchedAt: server.now });
  const genesis = await genesisOf(index.file.value);
  if (genesis === 'unknown') return { kind: 'unknown' };
  if (genesis === 'ofOtherTaa')
    return { kind: 'ofOtherTaa', fingerprint: hexOf(index.file.value.fingerprint) };
  const hashes = [hexOf(genesis.hash), ...('fileHash' in genesis ? [genesis.fileHash] : [])];
  return { kind: 'open', genesis, hashes, folder: new PublishedFolder(server, genesis, index) };
}

/** A genesis never changes, so the server is asked only if the cache lacks it. */
async function findGenesis(
  server: CachedServer,
  index: EvidenceIndex,
  { geneses, fingerprints }: Trusted,
): Promise<FoundGenesis> {
  const given = geneses.find(({ hash }) => isIndexOf(index, hash));
  if (given !== undefined) return given;
  if (fingerprints.length === 0) return 'ofOtherTaa';
  const stated = hexOf(index.fingerprint);
  const wanted: Wanted<NamedGenesis> = {
    name: GENESIS_NAME,
    place: places.genesis(stated),
    verify: (bytes) => {
      const value = verifyNamedGenesis(bytes, [stated], nodeVerifier);
      return value.ok ? { value } : damaged(`this is not the genesis that the index names: ${value.message}`);
    },
  };
  const file = (await server.held(wanted)) ?? (await server.refresh(wanted, null)).file;
  if (file === null) return fingerprints.includes(stated) ? 'unknown' : 'ofOtherTaa';
  // The reader may have given the hash of the whole file, which only the file can show.
  return verifyNamedGenesis(file.bytes, fingerprints, nodeVerifier).ok ? file.value : 'ofOtherTaa';
}
