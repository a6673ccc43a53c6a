/** Implements RC4, which is broken and which Node no longer offers, only to read encrypted PDFs. `allowListExceptions` declares this use. */

/** @returns a function that encrypts or decrypts the successive parts of one message */
export function rc4(key: Uint8Array): (part: Uint8Array) => Uint8Array {
  const state = new Uint8Array(256).map((_, index) => index);
  /** @returns the sum of the two bytes */
  const swap = (a: number, b: number): number => {
    const first = state[a] as number;
    const second = state[b] as number;
    state[a] = second;
    state[b] = first;
    return (first + second) & 0xff;
  };
  for (let i = 0, j = 0; i < 256; i++) {
    j = (j + (state[i] as number) + (key[i % key.length] as number)) & 0xff;
    swap(i, j);
  }
  let i = 0;
  let j = 0;
  return (part) => {
    const result = new Uint8Array(part.length);
    for (let at = 0; at < part.length; at++) {
      i = (i + 1) & 0xff;
      j = (j + (state[i] as number)) & 0xff;
      result[at] = (part[at] as number) ^ (state[swap(i, j)] as number);
    }
    return result;
  };
}
