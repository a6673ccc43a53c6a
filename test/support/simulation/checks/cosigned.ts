/** Reads the Merkle tree's size from the message that a node cosigns: the line of digits in a checkpoint's text, plain or time-stamped. */
export function readCosigned(message: Uint8Array): number {
  const size = /(?:^|\n)(\d+)\n/.exec(new TextDecoder().decode(message));
  return Number(size?.[1] ?? Number.NaN);
}
