/** Finds the genesis of each TAA that the user of `taactl check` has named, by file or by fingerprint. */

import { nodeVerifier } from '#base/crypto.js';
import { verifyNamedGenesis, type NamedGenesis } from '#evidence/fingerprint.js';
import type { VerifiedGenesis } from '#evidence/genesis.js';
import { distinctGeneses } from '#evidence/proof/taa-pools.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { readFileOf, readGenesisFile, readNamedGenesis } from '#operations/operator/trust.js';
import { fileKinds } from '#platform/files/named-file.js';
import { isGenesisName } from '#verifier/documents/names.js';
import { unlessUnreadable } from '#verifier/documents/outcomes.js';
import { withOpenFile, type DocumentFile } from '#verifier/documents/source.js';
import { genesisIn, parseGenesisHash } from '../../cli/named-taa.js';
import { resolveFlags, type GlobalFlags, type Session } from '../../cli/settings.js';
import { genesesInFolders, isFolder } from './copied-folder.js';
import { diskFile } from './document-files.js';

export interface GenesisFlags extends Omit<GlobalFlags, 'genesis'> {
  readonly genesis?: readonly string[] | undefined;
  readonly genesisHash?: readonly string[] | undefined;
  readonly dataDir?: readonly string[] | undefined;
  readonly evidence?: readonly string[] | undefined;
}

/** Whether a value of `--evidence` is the address of a published folder, and not a path. */
export const isAddress = (text: string): boolean => /^https?:\/\//i.test(text);

/** People also copy an address without its scheme, and that counts as a file. */
const OR_ADDRESS = ". Or give the address of the TAA's evidence with --evidence, beginning with https://";

export interface NamedTaas {
  /** Empty if the reader has named no TAA. */
  readonly geneses: readonly VerifiedGenesis[];
  /** The files from which they were read. */
  readonly paths: readonly string[];
  /** The fingerprints whose genesis an address must give. */
  readonly missing: readonly string[];
}

export const globalFlagsOf = (flags: GenesisFlags): GlobalFlags => ({
  ...flags,
  genesis: flags.genesis?.[0],
});

/**
 * Flags on the command line replace the genesis of the environment or the context.
 * @param documents the files to check, among which the sender may have put a genesis
 * @throws CliError
 */
export async function findNamedTaas(
  flags: GenesisFlags,
  session: Session,
  documents: readonly DocumentFile[],
): Promise<NamedTaas> {
  const own = flags.genesis ?? [resolveFlags(globalFlagsOf(flags), session).genesis ?? []].flat();
  if (flags.genesisHash === undefined)
    return { geneses: distinctGeneses(own.map(readGenesisFile)), paths: own, missing: [] };
  const fingerprints = flags.genesisHash.map((typed) => parseGenesisHash(typed));
  // Each genesis that a flag brings must be named. Of the others, only the named ones are taken.
  const brought = [...(flags.genesis ?? []), ...(flags.dataDir ?? []).map(genesisIn)];
  for (const path of brought) readNamedGenesis(path, fingerprints);
  const found: { readonly path: string; readonly genesis: NamedGenesis }[] = [];
  const consider = (path: string, bytes: Uint8Array | undefined): void => {
    const genesis = bytes && verifyNamedGenesis(bytes, fingerprints, nodeVerifier);
    if (genesis?.ok === true) found.push({ path, genesis });
  };
  for (const path of [...brought, ...own])
    consider(path, readFileOf('--genesis-hash', path, fileKinds.genesis));
  const enclosed = [
    ...documents.filter(({ name }) => isGenesisName(name)),
    ...genesesInFolders(flags.evidence?.filter(isFolder) ?? []).map(diskFile),
  ];
  for (const file of enclosed) consider(file.name, await readEnclosed(file));
  const geneses: VerifiedGenesis[] = [];
  const missing: string[] = [];
  for (const fingerprint of fingerprints) {
    const named = found.find(({ genesis }) => [genesis.fingerprint, genesis.fileHash].includes(fingerprint));
    if (named !== undefined) geneses.push(named.genesis);
    else if (flags.evidence?.some(isAddress) === true) missing.push(fingerprint);
    else
      throw usageError(
        noGenesisWith(
          fingerprint,
          enclosed.map(({ name }) => name),
        ) + OR_ADDRESS,
      );
  }
  return { geneses: distinctGeneses(geneses), paths: found.map(({ path }) => path), missing };
}

/** Undefined if the file cannot be read, or is too large. The reader has not named it, so it must not end the check. */
const readEnclosed = (file: DocumentFile): Promise<Uint8Array | undefined> =>
  unlessUnreadable(
    withOpenFile(file, async (source) =>
      source.size > fileKinds.genesis.most ? undefined : await source.read(0, source.size),
    ),
  );

export const noGenesisWith = (fingerprint: string, enclosed: readonly string[]): string =>
  enclosed.length === 0
    ? `no genesis here has the fingerprint ${fingerprint}; get that file from the TAA, and give it with --genesis`
    : `${enclosed.join(', ')} does not have the fingerprint ${fingerprint}; check that value, or get the genesis from the TAA and give it with --genesis`;

/** Whether the reader expects answers of a TAA: by a genesis, a fingerprint, a copy of a log or a cluster. Evidence files need one of these. */
export const namesTaa = (flags: GenesisFlags, session: Session, { geneses, missing }: NamedTaas): boolean =>
  geneses.length + missing.length > 0 ||
  flags.dataDir !== undefined ||
  resolveFlags(globalFlagsOf(flags), session).endpoints !== undefined;
