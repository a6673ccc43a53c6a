/**
 * The read-only part of chronyd's command protocol, version 6 (candm.h of chrony; 4.x uses it on UDP 323). Requests are padded
 * to the length of their replies; chronyd requires this to prevent amplification.
 *
 * Invariant: `decodeChronydReply` is total: any bytes give a reply or a reason. No request that changes chronyd can be encoded.
 */

const VERSION = 6;
const PACKET_REQUEST = 1;
const PACKET_REPLY = 2;
const REQUEST_HEADER_BYTES = 20;
const REPLY_HEADER_BYTES = 28;

const commands = { sourceCount: 14, sourceData: 15, tracking: 33 } as const;
const replies = { sourceCount: 2, sourceData: 3, tracking: 5 } as const;
/** Length of each reply in bytes, including its data. */
const replyBytes = { sourceCount: 32, sourceData: 76, tracking: 104 } as const;

export type ChronydRequest =
  | { readonly kind: 'tracking' }
  | { readonly kind: 'sourceCount' }
  /** Index from 0. */
  | { readonly kind: 'sourceData'; readonly index: number };

/** Address of a source; null for a reference clock, which is named by its refid. */
export type ChronydAddress = string | null;

export interface ChronydTracking {
  readonly kind: 'tracking';
  /** Four octets, big endian. */
  readonly refid: number;
  /** NTP server that was selected; null for a reference clock, or if there is none. */
  readonly address: ChronydAddress;
  readonly stratum: number;
  /** As in NTP: 3 means unsynchronised. */
  readonly leap: number;
  /** When chronyd last updated its clock, POSIX ns by the host's clock. */
  readonly referenceTimeNs: bigint;
  /** Seconds; positive when the host's clock is slow: true time = host's clock + correction. */
  readonly correction: number;
  readonly lastOffset: number;
  readonly rmsOffset: number;
  readonly frequencyPpm: number;
  readonly residualFrequencyPpm: number;
  readonly skewPpm: number;
  /** Seconds. */
  readonly rootDelay: number;
  /** Seconds, at the instant of the answer. */
  readonly rootDispersion: number;
  /** Seconds between the last two updates. */
  readonly lastUpdateInterval: number;
}

export interface ChronydSource {
  readonly kind: 'sourceData';
  readonly address: ChronydAddress;
  /** Refid of a reference clock; null for an NTP source. */
  readonly refid: string | null;
  /** log2 seconds. */
  readonly poll: number;
  readonly stratum: number;
  /** chronyd follows this source, alone or combined with others. */
  readonly selected: boolean;
  /** chronyd averages this source with the selected one. */
  readonly combined: boolean;
  readonly mode: 'client' | 'peer' | 'referenceClock';
  /** One bit for each of the last eight requests, set if it was answered. */
  readonly reachability: number;
  /** Seconds. */
  readonly sinceSample: number;
}

export interface ChronydSourceCount {
  readonly kind: 'sourceCount';
  readonly count: number;
}

export type ChronydReply = ChronydTracking | ChronydSource | ChronydSourceCount;

export type ChronydDecodeResult =
  | { readonly ok: true; readonly sequence: number; readonly reply: ChronydReply }
  | { readonly ok: false; readonly reason: ChronydRefusal };

export type ChronydRefusal = 'tooShort' | 'notAReply' | 'otherVersion' | 'refused' | 'unexpected';

export function encodeChronydRequest(request: ChronydRequest, sequence: number): Uint8Array {
  const bytes = new Uint8Array(Math.max(REQUEST_HEADER_BYTES + 4, replyBytes[request.kind]));
  const view = new DataView(bytes.buffer);
  view.setUint8(0, VERSION);
  view.setUint8(1, PACKET_REQUEST);
  view.setUint16(4, commands[request.kind]);
  view.setUint32(8, sequence);
  if (request.kind === 'sourceData') view.setInt32(REQUEST_HEADER_BYTES, request.index);
  return bytes;
}

/** chrony's 32-bit float: seven bits of exponent, 25 of coefficient, both signed. */
export function chronyFloat(bits: number): number {
  const exponent = bits >> 25;
  const coefficient = (bits << 7) >> 7;
  return coefficient * 2 ** (exponent - 25);
}

const families = { unspecified: 0, inet4: 1, inet6: 2 } as const;

/** An IPv6 address in its short form, as chronyc prints it; any other text as it is. */
export function shortAddress(text: string): string {
  const url = `http://[${text}]`;
  return URL.canParse(url) ? new URL(url).hostname.slice(1, -1) : text;
}

function addressAt(view: DataView, at: number): ChronydAddress {
  switch (view.getUint16(at + 16)) {
    case families.inet4:
      return [0, 1, 2, 3].map((i) => view.getUint8(at + i)).join('.');
    case families.inet6:
      return shortAddress(
        Array.from({ length: 8 }, (_, i) => view.getUint16(at + 2 * i).toString(16)).join(':'),
      );
    default:
      return null;
  }
}

/** Reads a refid of up to four printable letters. */
function lettersAt(view: DataView, at: number): string {
  return [0, 1, 2, 3]
    .map((i) => view.getUint8(at + i))
    .filter((octet) => octet >= 0x20 && octet < 0x7f)
    .map((octet) => String.fromCharCode(octet))
    .join('');
}

function trackingAt(view: DataView, at: number): ChronydTracking {
  const float = (offset: number): number => chronyFloat(view.getInt32(at + offset));
  const seconds = (view.getBigUint64(at + 28) & 0x7fff_ffff_ffff_ffffn) % (1n << 40n);
  return {
    kind: 'tracking',
    refid: view.getUint32(at),
    address: addressAt(view, at + 4),
    stratum: view.getUint16(at + 24),
    leap: view.getUint16(at + 26),
    referenceTimeNs: seconds * 1_000_000_000n + BigInt(view.getUint32(at + 36)),
    correction: float(40),
    lastOffset: float(44),
    rmsOffset: float(48),
    frequencyPpm: float(52),
    residualFrequencyPpm: float(56),
    skewPpm: float(60),
    rootDelay: float(64),
    rootDispersion: float(68),
    lastUpdateInterval: float(72),
  };
}

const modes = ['client', 'peer', 'referenceClock'] as const;
/** States of the selected source, and of those that are combined with it ("*" and "+" of chronyc). */
const STATE_SELECTED = 0;
const STATE_COMBINED = 4;

function sourceAt(view: DataView, at: number): ChronydSource | null {
  const mode = modes[view.getUint16(at + 26)];
  if (mode === undefined) return null;
  const isClock = mode === 'referenceClock';
  return {
    kind: 'sourceData',
    address: isClock ? null : addressAt(view, at),
    refid: isClock ? lettersAt(view, at) : null,
    poll: view.getInt16(at + 20),
    stratum: view.getUint16(at + 22),
    selected: view.getUint16(at + 24) === STATE_SELECTED,
    combined: view.getUint16(at + 24) === STATE_COMBINED,
    mode,
    reachability: view.getUint16(at + 30),
    sinceSample: view.getUint32(at + 32),
  };
}

function dataAt(view: DataView, kind: keyof typeof replies): ChronydReply | null {
  switch (kind) {
    case 'tracking':
      return trackingAt(view, REPLY_HEADER_BYTES);
    case 'sourceData':
      return sourceAt(view, REPLY_HEADER_BYTES);
    case 'sourceCount':
      return { kind, count: view.getUint32(REPLY_HEADER_BYTES) };
  }
}

/** @param expected kind of the request that was sent */
export function decodeChronydReply(bytes: Uint8Array, expected: ChronydRequest['kind']): ChronydDecodeResult {
  if (bytes.length < REPLY_HEADER_BYTES) return { ok: false, reason: 'tooShort' };
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (view.getUint8(1) !== PACKET_REPLY) return { ok: false, reason: 'notAReply' };
  if (view.getUint8(0) !== VERSION) return { ok: false, reason: 'otherVersion' };
  if (view.getUint16(4) !== commands[expected]) return { ok: false, reason: 'unexpected' };
  // Status 0 is success. A refusal has no data.
  if (view.getUint16(8) !== 0) return { ok: false, reason: 'refused' };
  if (view.getUint16(6) !== replies[expected]) return { ok: false, reason: 'unexpected' };
  if (bytes.length < replyBytes[expected]) return { ok: false, reason: 'tooShort' };
  const reply = dataAt(view, expected);
  if (reply === null) return { ok: false, reason: 'unexpected' };
  return { ok: true, sequence: view.getUint32(16), reply };
}
