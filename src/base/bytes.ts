/** Byte-string helpers shared by encoders and decoders. They copy or compare, and never keep a reference to bytes. */

const utf8 = new TextEncoder();

/** V8 keeps an array of up to this many octets in its own heap, which makes it ten times cheaper than a longer one. */
const SMALL_ARRAY = 64;

/** The UTF-8 octets of `text`. */
export function bytesOf(text: string): Uint8Array {
  if (text.length > SMALL_ARRAY) return utf8.encode(text);
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit > 0x7f) return utf8.encode(text);
    bytes[at] = unit;
  }
  return bytes;
}

/** @param before number of octets to leave free at the start, for the caller to fill in */
export function concat(parts: readonly Uint8Array[], before = 0): Uint8Array {
  const whole = new Uint8Array(before + lengthOf(parts));
  let at = before;
  for (const part of parts) {
    const { length } = part;
    // For short parts, which are the majority, a loop is faster than calling `set`.
    if (length > 32) whole.set(part, at);
    else for (let i = 0; i < length; i++) whole[at + i] = part[i] as number;
    at += length;
  }
  return whole;
}

export function lengthOf(parts: readonly Uint8Array[]): number {
  let length = 0;
  for (const part of parts) length += part.length;
  return length;
}

const WORDWISE_FROM = 256;

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  // A leader compares each entry that it applies with what it proposed: up to a megabyte, and nearly always the same array.
  if (a === b) return true;
  if (a.length !== b.length) return false;
  let at = 0;
  // Certificates are compared several times for each audit. For these, four octets at a time pay for the two views.
  if (a.length >= WORDWISE_FROM) {
    const first = new DataView(a.buffer, a.byteOffset, a.length);
    const second = new DataView(b.buffer, b.byteOffset, b.length);
    for (const last = a.length - 4; at <= last; at += 4)
      if (first.getInt32(at, true) !== second.getInt32(at, true)) return false;
  }
  for (; at < a.length; at++) if (a[at] !== b[at]) return false;
  return true;
}

const hexDigits = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

/** Lower-case hexadecimal. */
export function hexOf(bytes: Uint8Array): string {
  let text = '';
  for (let at = 0; at < bytes.length; at++) text += hexDigits[bytes[at] as number] as string;
  return text;
}

/** The inverse of `hexOf`. It does not check the text. */
export const fromHex = (text: string): Uint8Array =>
  Uint8Array.from(text.match(/../g) ?? [], (byte) => parseInt(byte, 16));

const SLOT_BITS = 13;
/** Short texts that were decoded last, in the slot of their hash. Keys and names recur in every record. */
const recentTexts = new Array<string>(1 << SLOT_BITS).fill('');
const MAX_RECENT_TEXT = 48;

/**
 * The text of the octets from `from` up to `to`, if they are few and all ASCII; otherwise null. A text that recurs is not allocated again,
 * and a `Map` need not hash it again.
 */
export function shortAsciiText(bytes: Uint8Array, from: number, to: number): string | null {
  const length = to - from;
  if (length > MAX_RECENT_TEXT) return null;
  let hash = 0;
  for (let at = from; at < to; at++) {
    const byte = bytes[at] as number;
    if (byte > 0x7f) return null;
    hash = (Math.imul(hash, 31) + byte) | 0;
  }
  // Multiplying by 2^32 divided by the golden ratio spreads similar texts over the slots.
  const slot = Math.imul(hash, 0x9e37_79b1) >>> (32 - SLOT_BITS);
  const recent = recentTexts[slot] as string;
  let same = 0;
  if (recent.length === length)
    while (same < length && recent.charCodeAt(same) === bytes[from + same]) same++;
  if (same === length && recent.length === length) return recent;
  return (recentTexts[slot] = latin1Of(bytes.subarray(from, to)));
}

/** One character for each octet: a cheap key for a `Map`. Only for up to some thousand octets, because each becomes an argument. */
export const latin1Of = (bytes: Uint8Array): string =>
  Reflect.apply(String.fromCharCode, null, bytes) as string;
