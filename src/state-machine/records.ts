/**
 * Records are the leaves of the audit log. A leaf is small and permanent: a deterministic CBOR map with text keys, readable without a
 * schema. It names clients only by opaque ids and contains 16 unguessable bytes, so that its hash reveals nothing. Only apply makes
 * records, so that every node makes the same ones.
 *
 * `recordCatalogue` lists everything that is recorded and how long it is kept. Every record type has a retention class (accreditation
 * criteria O7, O7.1).
 */

import type { TaiNs } from '#base/time/types.js';
import { RECORD_VERSION } from '#evidence/log/audit-records.js';
import { concat } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import type { RecordDeclaration } from './records/declaration.js';
import { recordTypes, type RecordFields, type RecordType } from './records/index.js';

/** The retention classes, each with the minimum number of years for which its records are kept. */
export const retentionClasses = {
  /** Certificates, the measurements and clocks behind them, and people's orders. */
  evidence: { minimumYears: 10 },
  /** The state of nodes and clocks. */
  operation: { minimumYears: 5 },
  /** Sessions and denied access. */
  access: { minimumYears: 3 },
  /** Laboratories only. */
  laboratory: { minimumYears: 0 },
} as const;

export type RetentionClass = keyof typeof retentionClasses;

export { recordTypes, type RecordFields, type RecordType } from './records/index.js';

export interface CatalogueEntry extends Pick<RecordDeclaration, 'retention' | 'says'> {
  readonly type: RecordType;
  readonly minimumYears: number;
}

/** Every record type with its retention, as the accreditation criteria require. */
export const recordCatalogue: readonly CatalogueEntry[] = Object.entries(recordTypes).map(
  ([type, { retention, says }]) => ({
    type: type as RecordType,
    retention,
    says,
    minimumYears: retentionClasses[retention].minimumYears,
  }),
);

/** The fields that every record has. */
export interface RecordHead {
  readonly type: RecordType;
  /** Cluster time of the entry. */
  readonly time: TaiNs;
  /** Index of the log entry that made it; 0 for the genesis. */
  readonly index: number;
  /** The node that proposed the entry; empty if that could not be read. */
  readonly node: string;
  /** 16 bytes derived from the entry, see `leafRandom`. */
  readonly rnd: Uint8Array;
}

/** @param fields of the record's type. They are checked by `Turn.record`, or by `satisfies RecordFields<…>`. */
export function encodeRecord(head: RecordHead, fields: object): Uint8Array {
  const { type, time, index, node, rnd } = head;
  // The spread comes last: V8 adds properties after a spread one by one, which takes longer than the whole encoding.
  return encode({
    v: RECORD_VERSION,
    type,
    ret: recordTypes[type].retention,
    time,
    index,
    node,
    rnd,
    ...fields,
  });
}

/**
 * The unguessable bytes of leaf number `position` of the entry at `index`. They derive from the digest of the entry,
 * which contains the proposer's random nonce. The hash keeps somebody who was given one leaf from computing these bytes
 * for its neighbours, which may belong to another client. The index makes them differ if the same payload is committed
 * twice.
 */
export function leafRandom(entryDigest: Uint8Array, index: number, position: number): Uint8Array {
  placeView.setBigUint64(0, BigInt(index));
  placeView.setUint32(8, position);
  return sha256(concat([entryDigest, place])).slice(0, 16);
}

/** Shared by all calls, because a view of a new array costs as much as the hash. */
const place = new Uint8Array(12);
const placeView = new DataView(place.buffer);

/**
 * Encodes many laboratory items at once. The result is the same as that of `encodeRecord`, but everything except `rnd`
 * and `data` is encoded only once per command. All items belong to one caller, so `rnd` is simply the digest with the
 * position mixed in, without a hash.
 */
export function encodeLabItems(
  head: Omit<RecordHead, 'type' | 'rnd'>,
  entryDigest: Uint8Array,
  position: number,
  items: readonly Uint8Array[],
): readonly Uint8Array[] {
  const { time, index, node } = head;
  const template = encodeRecord({ type: 'labItem', time, index, node, rnd: new Uint8Array(16) }, {
    data: new Uint8Array(0),
  } satisfies RecordFields<'labItem'>);
  // Keys are ordered by length, then bytewise: v, ret, rnd, data, node, …
  const beforeRnd =
    1 + keyLength('v') + 1 + keyLength('ret') + 1 + 'laboratory'.length + keyLength('rnd') + 1;
  const beforeData = beforeRnd + 16 + keyLength('data');
  const front = template.subarray(0, beforeData);
  const tail = template.subarray(beforeData + 1);
  const heads = items.map((data) => byteStringHead(data.length));
  const overhead = beforeData + tail.length;
  // One buffer for all records: hundreds of small ones would cost more than everything else here.
  const area = new Uint8Array(
    items.reduce((sum, data, i) => sum + overhead + data.length + (heads[i] as Uint8Array).length, 0),
  );
  let at = 0;
  return items.map((data, i) => {
    const length = heads[i] as Uint8Array;
    const start = at;
    area.set(front, at);
    mixIn(area, at + beforeRnd, entryDigest, position + i);
    area.set(length, at + beforeData);
    area.set(data, at + beforeData + length.length);
    at += beforeData + length.length + data.length;
    area.set(tail, at);
    at += tail.length;
    return area.subarray(start, at);
  });
}

function mixIn(target: Uint8Array, at: number, entryDigest: Uint8Array, position: number): void {
  for (let i = 0; i < 12; i++) target[at + i] = entryDigest[i] as number;
  for (let i = 12; i < 16; i++) target[at + i] = (entryDigest[i] as number) ^ (position >>> (8 * (15 - i)));
}

const keyLength = (key: string): number => 1 + key.length;

function byteStringHead(length: number): Uint8Array {
  if (length < 24) return Uint8Array.of(0x40 | length);
  if (length < 0x100) return Uint8Array.of(0x58, length);
  return Uint8Array.of(0x59, length >>> 8, length);
}
