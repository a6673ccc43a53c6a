/**
 * The RFC 6962 tree over the statements of one day. Each leaf has a salt that is published only with its statement, so the hashes in a
 * proof say nothing about other devices.
 */

import { concat } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { asBytes, decodeMap, type CborReader } from '#base/cbor-reader.js';
import { sha256 } from '#base/crypto.js';
import { parentsOf } from '../doubts/lists.js';
import { leafHash } from '../log/merkle.js';
import type { ProvenLeaf } from '../log/receipt.js';
import { SALT_BYTES } from './file.js';
import { MAX_STATEMENT_BYTES } from './statement.js';

/** A node holds a day of audits of all these devices in memory while it derives their statements. */
export const MAX_COVERED_DEVICES = 64;

/** The detached body of a `coverageRoot` record. */
export interface DayStatements {
  /** Secret, and new for each day. */
  readonly seed: Uint8Array;
  /** Sorted by device. */
  readonly statements: readonly Uint8Array[];
}

export const encodeDayStatements = (day: DayStatements): Uint8Array => encode({ v: 1, ...day });

/** @throws CborError */
export const readStatements = (reader: CborReader): readonly Uint8Array[] =>
  reader.array(
    'statements',
    (one, path) => asBytes(one, { max: MAX_STATEMENT_BYTES }, path),
    MAX_COVERED_DEVICES,
  );

/** @throws CborError */
export const decodeDayStatements = (bytes: Uint8Array): DayStatements =>
  decodeMap(
    bytes,
    'dayStatements',
    (reader) => {
      reader.version(1);
      return { seed: reader.bytes('seed', { length: SALT_BYTES }), statements: readStatements(reader) };
    },
    { maxBytes: 1 << 20, maxDepth: 2 },
  );

/** What two nodes compare. */
export const digestOfStatements = (statements: readonly Uint8Array[]): Uint8Array =>
  sha256(encode(statements));

export function treeOf({ seed, statements }: DayStatements): {
  readonly root: Uint8Array;
  readonly leaves: readonly ProvenLeaf[];
} {
  const leaves = statements.map((statement) =>
    concat([sha256(concat([seed, statement])).slice(0, SALT_BYTES), statement]),
  );
  const levels: (readonly Uint8Array[])[] = [];
  let top = leaves.map(leafHash);
  for (; top.length > 1; top = parentsOf(top)) levels.push(top);
  return {
    root: top[0] ?? sha256(new Uint8Array(0)),
    leaves: leaves.map((leaf, index) => ({
      leaf,
      index,
      path: levels.flatMap((level, height) => level[(index >> height) ^ 1] ?? []),
    })),
  };
}
