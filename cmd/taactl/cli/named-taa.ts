/** The flags that say which TAA the user trusts. A genesis in an archive, backup or data directory counts only if the user gives its fingerprint. */

import { join } from 'node:path';
import type { Language } from '#base/language.js';
import { bilingual } from '#evidence/messages/text.js';
import { parseFingerprint } from '#evidence/fingerprint.js';
import type { VerifiedGenesis } from '#evidence/genesis.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { readGenesisFile, readNamedGenesis } from '#operations/operator/trust.js';
import { optionalString } from '../../shared/options.js';
import { requireSetting, resolveFlags, type GlobalFlags, type Session } from './settings.js';

export const genesisHashOption = optionalString(
  "the TAA's published fingerprint; any other genesis is refused. With it, an archive or --data-dir needs no --genesis",
);

export interface NamingFlags extends GlobalFlags {
  readonly genesisHash?: string | undefined;
  readonly dataDir?: string | undefined;
}

export const NAME_THE_TAA =
  'give --genesis-hash with the fingerprint that the TAA publishes, or --genesis with your own copy of its genesis';

const noFingerprint = bilingual(
  '--genesis-hash takes the fingerprint that the TAA publishes, which has 64 hexadecimal digits',
  '--genesis-hash には、TAA が公表している識別値（16 進数 64 桁）を指定してください',
);

/** @throws CliError usage */
export function parseGenesisHash(typed: string, language: Language = 'en'): string {
  const fingerprint = parseFingerprint(typed);
  if (fingerprint === null) throw usageError(noFingerprint[language]);
  return fingerprint;
}

/** Archives, backups and data directories all keep their genesis under this name. */
export const genesisIn = (directory: string): string => join(directory, 'genesis');

/** Null if the reader has named no TAA. @throws CliError */
export function findNamedGenesis(flags: NamingFlags, session: Session): VerifiedGenesis | null {
  const resolved = resolveFlags(flags, session);
  if (flags.genesisHash === undefined)
    return resolved.genesis === undefined ? null : readGenesisFile(resolved.genesis);
  const fingerprint = parseGenesisHash(flags.genesisHash);
  // A typed fingerprint goes before the genesis of the environment or the context, which may be that of another TAA.
  const file =
    flags.dataDir !== undefined && flags.genesis === undefined
      ? genesisIn(flags.dataDir)
      : requireSetting(resolved, 'genesis', '--genesis-hash is compared with it');
  return readNamedGenesis(file, [fingerprint]);
}

/** @throws CliError usage if the reader has named no TAA */
export function requireNamedGenesis(flags: NamingFlags, session: Session): VerifiedGenesis {
  const named = findNamedGenesis(flags, session);
  if (named !== null) return named;
  if (flags.dataDir === undefined)
    return readGenesisFile(requireSetting(flags, 'genesis', 'evidence is verified against it'));
  throw usageError(
    `anybody can make a genesis, so the one in ${flags.dataDir} does not count by itself; ${NAME_THE_TAA}`,
  );
}
