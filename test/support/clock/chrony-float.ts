/** Encodes numbers in the floating-point format of chronyd's packets. */

/** Inverse of `chronyFloat`, to the nearest representable value. For tests. */
export function toChronyFloat(value: number): number {
  if (value === 0) return 0;
  const exponent = Math.max(-64, Math.min(63, Math.floor(Math.log2(Math.abs(value))) + 2));
  const coefficient = Math.round(value / 2 ** (exponent - 25));
  return ((exponent << 25) | (coefficient & 0x1ff_ffff)) >>> 0;
}
