/** What `Math` lacks for bigints. The result keeps the type of the arguments, so the later of two `TaiNs` is a `TaiNs`. */

export const min = <Value extends bigint>(a: Value, b: Value): Value => (a < b ? a : b);

export const max = <Value extends bigint>(a: Value, b: Value): Value => (a > b ? a : b);

export const abs = (value: bigint): bigint => (value < 0n ? -value : value);
