/** Functions such as `min` and `max` for bigints, which `Math` lacks. The result keeps the arguments' type, so the later of two `TaiNs` is a `TaiNs`. */

export const min = <Value extends bigint>(a: Value, b: Value): Value => (a < b ? a : b);

export const max = <Value extends bigint>(a: Value, b: Value): Value => (a > b ? a : b);

export const abs = (value: bigint): bigint => (value < 0n ? -value : value);
