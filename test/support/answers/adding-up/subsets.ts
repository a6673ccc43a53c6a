/** Chooses which subsets of a sender's files a test tries. A subset is a bit mask. */

export const sizeOf = (mask: number): number => mask.toString(2).replaceAll('0', '').length;

/** All subsets with at most `upTo` members, and a scattered `sample` of the larger ones. */
export function subsetsOf(count: number, upTo: number, sample: number): readonly number[] {
  const all = Array.from({ length: 2 ** count }, (_, i) => (i * 2_731) % 2 ** count);
  const small = all.filter((mask) => sizeOf(mask) <= upTo);
  return [...small, ...all.filter((mask) => sizeOf(mask) > upTo).slice(0, sample)];
}

export const membersOf = <Member>(all: readonly Member[], mask: number): readonly Member[] =>
  all.filter((_, i) => (mask >> i) % 2 === 1);
