/** Chooses which subsets of the evidence files for a token a test tries: a sample by default, and every subset with `npm test -- --all`. */

import { runs } from '../../runs.js';

/**
 * Subsets as bit masks: all with at most `alwaysUpTo` members, and then the others in a scattered order.
 * @param sample how many of the others a short run takes
 */
export function subsetsOf(count: number, alwaysUpTo: number, sample: number): readonly number[] {
  const all = Array.from({ length: 2 ** count }, (_, i) => (i * 2_731) % 2 ** count);
  const isSmall = (mask: number): boolean => mask.toString(2).replaceAll('0', '').length <= alwaysUpTo;
  const large = all.filter((mask) => !isSmall(mask));
  return [...all.filter(isSmall), ...large.slice(0, runs(large.length, sample))];
}

export const membersOf = <Member>(all: readonly Member[], mask: number): readonly Member[] =>
  all.filter((_, i) => (mask >> i) % 2 === 1);
