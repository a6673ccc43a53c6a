/**
 * The supplement: the receipts, records and lists of units that an answer needs and that the format of a bracket cannot hold. These items
 * have a file of their own, because older verifiers would refuse a bracket that held them. Most moments need no supplement.
 */

import { encode, type CborLimits } from '#base/cbor.js';
import { decodeFile } from '#base/cbor/budget.js';
import { excerptBody, readExcerpt, readSaltedUnits, type LogExcerpt } from './bracket.js';
import type { SaltedUnits } from './units.js';

const SUPPLEMENT_VERSION = 1;
const LIMITS: CborLimits = { maxBytes: 1 << 23, maxDepth: 6 };
/** With an audit every minute, this covers a token whose accuracy is half an hour. */
export const MAX_SUPPLEMENT_RECEIPTS = 64;
export const MAX_SUPPLEMENT_RECORDS = 512;
export const MAX_SUPPLEMENT_LISTS = 8;

/** Further proven records and lists of units, for a moment that its bracket alone cannot answer. */
export interface Supplement extends LogExcerpt {
  readonly units: readonly SaltedUnits[];
}

export const encodeSupplement = (supplement: Supplement): Uint8Array =>
  encode({
    v: SUPPLEMENT_VERSION,
    type: 'supplement',
    ...excerptBody(supplement),
    units: supplement.units.map(({ salt, body }) => ({ salt, body })),
  });

/** Decodes a supplement of at most 8 MiB without verifying it. @throws CborError */
export const decodeSupplement = (bytes: Uint8Array): Supplement =>
  decodeFile(
    bytes,
    'supplement',
    (reader) => {
      reader.version(SUPPLEMENT_VERSION);
      reader.oneOf('type', ['supplement']);
      return {
        ...readExcerpt(reader, MAX_SUPPLEMENT_RECEIPTS, MAX_SUPPLEMENT_RECORDS),
        units: reader.maps('units', readSaltedUnits, MAX_SUPPLEMENT_LISTS),
      };
    },
    LIMITS,
  );
