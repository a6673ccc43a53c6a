/**
 * Reads the TSTInfo of a time-stamp token (RFC 3161 §2.4.2), for the gate, the audits and the verifier alike. The state machine calls it,
 * so what it accepts may change only with a new version, and it uses no leap-second table.
 */

import { sharingBerReader } from '#base/ber.js';
import { hexOf } from '#base/bytes.js';
import { context, DerError, Tag, type DerElement } from '#base/der.js';
import { DAY_S, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { civilFromDays, daysFromCivil } from '#base/time/utc-label.js';

export interface TstInfo {
  /** The imprint: the contents of its AlgorithmIdentifier as the TSA wrote them, the OID in those, and the hash value. */
  readonly algorithm: Uint8Array;
  readonly hashOid: string;
  readonly digest: Uint8Array;
  /** The contents of the INTEGER. */
  readonly serial: Uint8Array;
  /** As the token writes it, e.g. 20261124120000.25Z. */
  readonly genTime: string;
  /** `genTime` in POSIX nanoseconds. 23:59:60 counts as the second after 23:59:59. */
  readonly posixNs: bigint;
  readonly isLeapSecond: boolean;
  /** The value of the last digit of `genTime`, in ns. */
  readonly resolution: bigint;
  /** The accuracy that the token states, in ns; zero if it states none. */
  readonly accuracy: bigint;
  readonly nonce: bigint | null;
  /** Why the token is malformed although its fields can be read, such as a 29 February in a common year; otherwise null. */
  readonly defect: string | null;
}

/** @throws DerError, also for a defect */
export function readTstInfo(content: Uint8Array): TstInfo {
  const info = parseTstInfo(content);
  if (info.defect !== null) throw new DerError(info.defect);
  return info;
}

/** Returns a token with a defect too, because state machine version 7 accepts it. @throws DerError */
export function parseTstInfo(content: Uint8Array): TstInfo {
  const info = sharingBerReader(sharingBerReader(content).element(Tag.sequence).content);
  info.element(Tag.integer);
  info.element(Tag.oid);
  const imprint = sharingBerReader(info.element(Tag.sequence).content);
  const algorithm = imprint.element(Tag.sequence).content;
  const [hashOid, digest] = [sharingBerReader(algorithm).oid(), imprint.octets()];
  const serial = info.element(Tag.integer).content;
  const { exists, genTime, posixNs, isLeapSecond, resolution } = readGenTime(
    info.element(Tag.generalizedTime).content,
  );
  const accuracy = readAccuracy(info.optional(Tag.sequence));
  info.optional(Tag.boolean);
  const nonce = info.optional(Tag.integer)?.content;
  const defects = [
    !exists && NO_INSTANT,
    !isIntegerLength(serial) && BAD_INTEGER,
    accuracy === null && 'its accuracy is out of range',
  ];
  // The gate reads every token. An object that begins with a spread would cost more than all the reading.
  return {
    genTime,
    posixNs,
    isLeapSecond,
    resolution,
    algorithm,
    hashOid,
    digest,
    serial,
    accuracy: accuracy ?? 0n,
    nonce: nonce === undefined ? null : nonceOf(nonce),
    defect: defects.find((defect) => defect !== false) ?? null,
  };
}

const NO_INSTANT = 'its genTime is not a valid UTC time';
const GEN_TIME =
  /^(\d{4})(0[1-9]|1[0-2])(0[1-9]|[12]\d|3[01])([01]\d|2[0-3])([0-5]\d)([0-5]\d|60)(?:\.(\d{1,9})\d{0,21})?Z$/;

interface GenTime extends Pick<TstInfo, 'genTime' | 'posixNs' | 'isLeapSecond' | 'resolution'> {
  readonly exists: boolean;
}

function readGenTime(content: Uint8Array): GenTime {
  const genTime = String.fromCharCode(...content.subarray(0, 64));
  const match = GEN_TIME.exec(genTime);
  if (match === null) throw new DerError(NO_INSTANT);
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = match.slice(1, 7).map(Number);
  const fraction = match[7] ?? '';
  const days = daysFromCivil(year, month, day);
  const seconds = days * DAY_S + hour * 3_600 + minute * 60 + second;
  const isLeapSecond = second === 60;
  // Any month may end with a leap second that was announced after this program was built.
  const endsMonth = seconds % DAY_S === 0 && civilFromDays(days + 1).day === 1;
  return {
    genTime,
    posixNs: BigInt(seconds) * NS_PER_S + BigInt(fraction.padEnd(9, '0')),
    isLeapSecond,
    resolution: NS_PER_S / 10n ** BigInt(fraction.length),
    exists: civilFromDays(days).day === day && (!isLeapSecond || endsMonth),
  };
}

const MAX_INTEGER_BYTES = 64;
const BAD_INTEGER = 'an integer is empty or too long';
const isIntegerLength = ({ length }: Uint8Array): boolean => length > 0 && length <= MAX_INTEGER_BYTES;

/** Read as unsigned, because some TSAs pad integers with zeros or drop the sign byte. Null if it is too long. */
export const nonceOf = (content: Uint8Array): bigint | null =>
  content.length > MAX_INTEGER_BYTES ? null : BigInt(`0x0${hexOf(content)}`);

/** Some TSAs write serial numbers at a fixed width, with leading zeros that DER forbids. @throws DerError */
export function paddedInteger(content: Uint8Array): bigint {
  if (!isIntegerLength(content)) throw new DerError(BAD_INTEGER);
  return BigInt.asIntN(8 * content.length, BigInt(`0x${hexOf(content)}`));
}

/** @returns null where `read` throws a DerError */
export function unlessMalformed<T>(read: () => T): T | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof DerError) return null;
    throw error;
  }
}

/** @returns nanoseconds; null if it is malformed */
const readAccuracy = (element: DerElement | undefined): bigint | null =>
  unlessMalformed(() => {
    if (element === undefined) return 0n;
    const accuracy = sharingBerReader(element.content);
    const parts = [Tag.integer, context(0, false), context(1, false)].map((tag) => {
      const part = accuracy.optional(tag);
      return part === undefined ? 0n : paddedInteger(part.content);
    });
    if (parts.some((part) => part < 0n || part > 1_000_000_000n)) return null;
    const [seconds = 0n, millis = 0n, micros = 0n] = parts;
    return seconds * NS_PER_S + millis * NS_PER_MS + micros * 1_000n;
  });
