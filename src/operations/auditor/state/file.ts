/**
 * The file in which `audit verify --state` saves its progress: the line `taa-verify-state 1`, a CBOR map, and the SHA-256 of both, which
 * detects accidental damage. Whoever can write the file can make the verifier skip anything, so the auditor protects it like the genesis.
 *
 * Every version of the program can read the map and its checkpoint. Only the version that wrote the file uses the rest.
 */

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { TreeSize } from '#audit/types.js';
import { bytesOf, concat, equalBytes, hexOf } from '#base/bytes.js';
import { asBytes, decodeMap, orNull } from '#base/cbor-reader.js';
import { encode } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { writeKeepingMode } from '#platform/files/atomic-file.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { usageError } from '../../cluster-client/errors.js';
import { readFileOf } from '../../operator/trust.js';
import { HASH_BYTES } from '#evidence/log/merkle.js';

/** The result of checking the first `size` leaves of a log, in which nothing was wrong. */
export interface VerifiedState {
  /** The `verifierDigest` of the program that checked them. */
  readonly verifier: Uint8Array;
  readonly size: TreeSize;
  /** `TreeEdge.hashes()` of these leaves. */
  readonly edge: readonly (readonly Uint8Array[])[];
  /** A published checkpoint whose tree contains them: the proof if a later log does not. */
  readonly checkpoint: Uint8Array;
  /** See ../checks/check-state.ts. */
  readonly checks: Uint8Array;
}

export interface StateFile {
  readonly path: string;
  /** SHA-256 of the trusted genesis. */
  readonly genesis: Uint8Array;
  /** Null if there is no such file yet. */
  readonly saved: VerifiedState | null;
}

const MAGIC = bytesOf('taa-verify-state 1\n');
const FILE_KIND = { name: 'a state file', most: 2_000_000_000 };

/** @throws CliError usage if the file holds anything but a state for this genesis */
export function readStateFile(path: string, genesis: Uint8Array): StateFile {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found?.isFile() === false) throw usageError(`--state: ${path} is not a regular file; name another one`);
  if (found === undefined || found.size === 0) return { path, genesis, saved: null };
  const bytes = readFileOf('--state', path, FILE_KIND);
  if (!equalBytes(bytes.subarray(0, MAGIC.length), MAGIC))
    throw usageError(
      `--state: ${path} is not a state file of audit verify and is not overwritten; name another file`,
    );
  const state = decodeState(bytes);
  if (state === null)
    throw usageError(
      `--state: ${path} is damaged; restore your copy of it, or name a new file to verify the whole log again`,
    );
  const { genesis: own, ...saved } = state;
  if (!equalBytes(own, genesis))
    throw usageError(
      `--state: ${path} belongs to the genesis ${hexOf(own)}, not to ${hexOf(genesis)}; name another file`,
    );
  return { path, genesis, saved };
}

/** A crash leaves either the old state or the new one. @throws errors of the file system */
export async function writeStateFile({ path, genesis }: StateFile, state: VerifiedState): Promise<void> {
  const content = concat([
    MAGIC,
    encode({ ...state, genesis, edge: state.edge.map((level) => concat(level)) }),
  ]);
  const target = statSync(path, { throwIfNoEntry: false }) === undefined ? path : realpathSync(path);
  await writeKeepingMode(target, concat([content, sha256(content)]), 0o600);
}

function decodeState(bytes: Uint8Array): (VerifiedState & { readonly genesis: Uint8Array }) | null {
  const content = bytes.subarray(0, -HASH_BYTES);
  if (!equalBytes(sha256(content), bytes.subarray(-HASH_BYTES))) return null;
  return orNull(() =>
    decodeMap(
      content.subarray(MAGIC.length),
      'state',
      (reader) => ({
        genesis: reader.bytes('genesis'),
        verifier: reader.bytes('verifier'),
        size: reader.uint('size'),
        edge: reader.array('edge', (level, path) => hashesIn(asBytes(level, {}, path))),
        checkpoint: reader.bytes('checkpoint'),
        checks: reader.bytes('checks'),
      }),
      { maxBytes: FILE_KIND.most, maxDepth: 2 },
    ),
  );
}

const hashesIn = (level: Uint8Array): readonly Uint8Array[] =>
  Array.from({ length: level.length / HASH_BYTES }, (_, i) =>
    level.slice(i * HASH_BYTES, (i + 1) * HASH_BYTES),
  );

let digest: Uint8Array | undefined;

/**
 * Identifies this verifier by the SHA-256 of its compiled sources. A version number would have to be raised by whoever adds a check, and if
 * that were forgotten, the old records would never get the new check.
 */
export function verifierDigest(): Uint8Array {
  if (digest !== undefined) return digest;
  const sources = join(findPackageRoot(), 'dist', 'src');
  const hash = createHash('sha256');
  for (const name of readdirSync(sources, { recursive: true, encoding: 'utf8' }).sort())
    if (name.endsWith('.js')) hash.update(`${name}\0`).update(readFileSync(join(sources, name)));
  return (digest = new Uint8Array(hash.digest()));
}
