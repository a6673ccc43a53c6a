/** Decides which TAAs the verification page trusts: those whose genesis is built in, or else those whose fingerprints the visitor has typed. */

import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import {
  hashGenesisFile,
  parseFingerprints,
  verifyNamedGenesis,
  type NamedGenesis,
} from '#evidence/fingerprint.js';
import { GenesisError, type VerifiedGenesis } from '#evidence/genesis.js';
import { distinctGeneses } from '#evidence/proof/taa-pools.js';
import type { GivenFile, InputProblem, NoAnswer } from './outcome.js';

export interface TrustedGenesis extends VerifiedGenesis {
  /** `typedFileHash`: the visitor typed the SHA-256 of the whole file. */
  readonly pinnedBy: 'typedHash' | 'typedFileHash' | 'page' | 'pageOfSeveral';
}

export type TrustedGeneses = readonly [TrustedGenesis, ...TrustedGenesis[]];

const namesOf = (files: readonly GivenFile[]): readonly string[] => files.flatMap(({ name }) => name ?? []);

const lacking = (lack: InputProblem, files: readonly GivenFile[] = []): NoAnswer => ({
  is: 'lacking',
  lack,
  files: namesOf(files),
});

/** Empty for a damaged genesis, which `trustNamed` then refuses. */
function fingerprintOf(file: Uint8Array): string {
  try {
    return hashGenesisFile(file).fingerprint;
  } catch (error) {
    if (error instanceof GenesisError) return '';
    throw error;
  }
}

/** The geneses of other TAAs among the visitor's files. Any sender can enclose one, so they are set aside, and end no check. */
export function foreignGeneses<File extends GivenFile>(
  files: readonly File[],
  trusted: readonly VerifiedGenesis[],
): readonly File[] {
  const own = trusted.map(({ hash }) => hexOf(hash));
  return files.filter(({ kind, bytes }) => kind === 'genesis' && !own.includes(fingerprintOf(bytes)));
}

/** The page trusts no other TAA. */
export function trustBuiltIn(builtIn: readonly Uint8Array[]): TrustedGeneses | NoAnswer {
  const own = builtIn.map(fingerprintOf);
  const pinnedBy = new Set(own).size === 1 ? 'page' : 'pageOfSeveral';
  const files = builtIn.map((bytes): GivenFile => ({ kind: 'genesis', bytes }));
  return trustNamed(files, own, () => pinnedBy);
}

/** Nothing shows whether the visitor got a genesis from its TAA or from a forger, so each needs its fingerprint. */
export function trustTyped(given: readonly GivenFile[], published: string): TrustedGeneses | NoAnswer {
  if (given.length === 0) return lacking('genesis');
  const typed = parseFingerprints(published);
  if (typed === null) return lacking('readableHash');
  return trustNamed(given, typed, ({ fingerprint }) =>
    typed.includes(fingerprint) ? 'typedHash' : 'typedFileHash',
  );
}

function trustNamed(
  files: readonly GivenFile[],
  fingerprints: readonly string[],
  pinOf: (genesis: NamedGenesis) => TrustedGenesis['pinnedBy'],
): TrustedGeneses | NoAnswer {
  const isSeveral = new Set(files.map(({ bytes }) => fingerprintOf(bytes))).size > 1;
  const named: NamedGenesis[] = [];
  const unnamed: GivenFile[] = [];
  let refusal: NoAnswer | undefined;
  for (const file of files) {
    const result = verifyNamedGenesis(file.bytes, fingerprints, nodeVerifier);
    if (result.ok) named.push(result);
    else if (result.code === 'OTHER_GENESIS' && (isSeveral || fingerprints.length === 0)) unnamed.push(file);
    else refusal ??= { is: 'refused', codes: [result.code], message: result.message, files: namesOf([file]) };
  }
  const [first, ...further] = distinctGeneses(named).map((one) => ({ ...one, pinnedBy: pinOf(one) }));
  const found = named.flatMap(({ fingerprint, fileHash }) => [fingerprint, fileHash]);
  // A fingerprint without its genesis means a further TAA, which could object.
  if (first !== undefined && fingerprints.every((one) => found.includes(one))) return [first, ...further];
  if (refusal !== undefined) return refusal;
  return unnamed.length > 0
    ? lacking(isSeveral ? 'fingerprints' : 'fingerprint', unnamed)
    : lacking('genesis');
}
