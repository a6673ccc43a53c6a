/** Byte-string helpers shared by encoders and decoders. They copy or compare, and never keep a reference. */

const utf8 = new TextEncoder();

/** The UTF-8 octets of `text`. */
export const bytesOf = (text: string): Uint8Array => utf8.encode(text);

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

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  // A leader compares each entry that it applies with what it proposed: up to a megabyte, and nearly always the same array.
  if (a === b) return true;
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

const hexDigits = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

/** Lower-case hexadecimal. */
export function hexOf(bytes: Uint8Array): string {
  let text = '';
  for (let at = 0; at < bytes.length; at++) text += hexDigits[bytes[at] as number] as string;
  return text;
}
