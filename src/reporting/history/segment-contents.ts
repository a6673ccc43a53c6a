/** Encodes the header of a stored segment of the history index: the segment's position in the log, and the values that its other parts refer to. */

import { encode } from '#base/cbor.js';
import { asText, decodeMap, type CborReader } from '#base/cbor-reader.js';
import { type SharedAuditValues, storedTermFields } from './audit-table.js';
import type { Period } from './segment.js';
import type { TokenListContents } from './token-list-table.js';
import { parseFields } from '#state-machine/records/fields.js';

export interface SegmentContents extends SharedAuditValues {
  readonly first: number;
  readonly end: number;
  /** RFC 6962 hash of the last leaf, which shows that the segment was built from this log. */
  readonly lastHash: Uint8Array;
  readonly measured: Period | null;
  /** See ./mentions.ts. */
  readonly mentions: string;
  /** In the order of their parts. */
  readonly devices: readonly string[];
  readonly tokenLists?: TokenListContents | undefined;
}

const VERSION = 6;
/** Occurs in no device id. The ids are joined into one string, because a query decodes those of hundreds of segments. */
const SEPARATOR = '\n';

export const encodeContents = ({
  terms,
  measured,
  devices,
  tokenLists,
  ...contents
}: SegmentContents): Uint8Array =>
  encode({
    v: VERSION,
    ...contents,
    devices: devices.map((device) => `${device}${SEPARATOR}`).join(''),
    measured: measured && { ...measured },
    tokenLists: tokenLists && { ...tokenLists },
    terms,
  });

/** @throws CborError for malformed bytes or another version */
export const decodeContents = (encoded: Uint8Array): SegmentContents =>
  decodeMap(encoded, 'contents', (reader) => {
    reader.version(VERSION);
    return {
      first: reader.uint('first'),
      end: reader.uint('end'),
      lastHash: reader.bytes('lastHash', { length: 32 }),
      measured: reader.value('measured') === null ? null : reader.map('measured', readPeriod),
      mentions: reader.text('mentions'),
      devices: reader.text('devices').split(SEPARATOR).slice(0, -1),
      tokenLists: reader.optionalMap('tokenLists', (lists) => ({
        ...readPeriod(lists),
        devices: lists.array('devices', (id, path) => asText(id, {}, path)),
      })),
      terms: reader.maps('terms', (shared) => parseFields(storedTermFields, shared)),
      endings: reader.array('endings', (reason, path) => asText(reason, {}, path)),
    };
  });

const readPeriod = (reader: CborReader): Period => ({ from: reader.int64('from'), to: reader.int64('to') });
