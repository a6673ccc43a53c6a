/**
 * The format of a bracket: one file with all the evidence about a moment. A bracket holds the unchanged receipts of the audits around the
 * moment, and further records. All are proven under one checkpoint, so that records from before and after a recovery, whose sequence numbers
 * can repeat, are never mixed. A bracket also holds the certificates of the device's time-stamping units, which records name only by a hash.
 *
 * ./index.ts judges the contents of a bracket.
 */

import { encode, type CborLimits, type CborObject } from '#base/cbor.js';
import { decodeFile } from '#base/cbor/budget.js';
import { asBytes, type CborReader } from '#base/cbor-reader.js';
import { MAX_DOUBTS_FILE_BYTES } from '../doubts/file.js';
import { readSteps, stepBody, type MembershipStep } from '../members/membership-chain.js';
import { MAX_NOTE_BYTES } from '../log/note.js';
import { provenLeafBody, readProvenLeaf, type ProvenLeaf } from '../log/receipt.js';
import { MAX_UNITS_BYTES, type SaltedUnits } from './units.js';

/** The format version of a bracket without doubts. See also `DOUBTED_BRACKET_VERSION`. */
export const BRACKET_VERSION = 1;
/** A bracket that carries a doubt. Verifiers that know nothing of doubts refuse this version; they would say yes to its audits. */
export const DOUBTED_BRACKET_VERSION = 2;

/** Parts of the log about one device, proven under one checkpoint. */
export interface LogExcerpt {
  /** Signed note. All receipts have the same one. */
  readonly checkpoint: Uint8Array;
  /** The membership changes up to the checkpoint; absent if there were none. */
  readonly members?: readonly MembershipStep[] | undefined;
  /** Receipt bundles of the audits around the moment, oldest first. */
  readonly receipts: readonly Uint8Array[];
  /** Further records of the device, oldest first: a failed audit, a stop, a later measurement. */
  readonly records: readonly ProvenLeaf[];
}

/** The evidence about one moment: the records of a device's audits around it, with their proofs. */
export interface Bracket extends LogExcerpt {
  readonly units: SaltedUnits | null;
  /** The doubts file of the device. It is present only if a doubt applied to the moment when the bracket was made. */
  readonly doubts?: Uint8Array | undefined;
}

const LIMITS: CborLimits = { maxBytes: (1 << 22) + MAX_DOUBTS_FILE_BYTES, maxDepth: 6 };
/** The same limit as for a receipt on its own. */
const MAX_RECEIPT_BYTES = 1 << 20;
/** The last audit certified before the moment, the last one measured before it, and the next one. */
export const MAX_BRACKET_RECEIPTS = 3;
/** Ample: a stop and its release take two records, and most devices are never stopped. */
export const MAX_BRACKET_RECORDS = 64;

export const excerptBody = ({ checkpoint, members, receipts, records }: LogExcerpt): CborObject => ({
  checkpoint,
  members: members?.map(stepBody),
  receipts,
  records: records.map(provenLeafBody),
});

/** @throws CborError */
export const readExcerpt = (reader: CborReader, maxReceipts: number, maxRecords: number): LogExcerpt => ({
  checkpoint: reader.bytes('checkpoint', { max: MAX_NOTE_BYTES }),
  members: reader.has('members') ? readSteps(reader, 'members') : undefined,
  receipts: reader.array(
    'receipts',
    (value, path) => asBytes(value, { min: 1, max: MAX_RECEIPT_BYTES }, path),
    maxReceipts,
  ),
  records: reader.array('records', (value, path) => readProvenLeaf(value, path), maxRecords),
});

/** @throws CborError */
export const readSaltedUnits = (reader: CborReader): SaltedUnits => ({
  salt: reader.bytes('salt', { length: 16 }),
  body: reader.bytes('body', { max: MAX_UNITS_BYTES }),
});

/** Encodes a bracket as a file. Inverse of `decodeBracket`. */
export const encodeBracket = ({ units, doubts, ...excerpt }: Bracket): Uint8Array =>
  encode({
    v: doubts === undefined ? BRACKET_VERSION : DOUBTED_BRACKET_VERSION,
    type: 'bracket',
    ...excerptBody(excerpt),
    units: units === null ? undefined : { salt: units.salt, body: units.body },
    doubts,
  });

/** Decodes a bracket of at most 8 MiB without verifying it. @throws CborError */
export const decodeBracket = (bytes: Uint8Array): Bracket =>
  decodeFile(
    bytes,
    'bracket',
    (reader) => {
      const isDoubted = reader.has('doubts');
      reader.version(isDoubted ? DOUBTED_BRACKET_VERSION : BRACKET_VERSION);
      reader.oneOf('type', ['bracket']);
      return {
        ...readExcerpt(reader, MAX_BRACKET_RECEIPTS, MAX_BRACKET_RECORDS),
        units: reader.optionalMap('units', readSaltedUnits) ?? null,
        ...(isDoubted ? { doubts: reader.bytes('doubts', { min: 1, max: MAX_DOUBTS_FILE_BYTES }) } : {}),
      };
    },
    LIMITS,
  );
