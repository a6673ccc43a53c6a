/** An ordered list of rules, of which the first that applies decides. The name of a rule is the name of its function. */

/** Returns null if the rule does not apply. A rule may assume that no earlier rule of its list applies. */
export type Rule<Facts, Result> = (facts: Facts) => Result | null;

/** The last rule of a list always applies. */
export type Rules<Facts, Result> = readonly [...Rule<Facts, Result>[], (facts: Facts) => Result];

export function applyRules<Facts, Result>(rules: Rules<Facts, Result>, facts: Facts): Result {
  for (const rule of rules) {
    const result = rule(facts);
    if (result !== null) return result;
  }
  throw new Error('the last rule of a list must always apply');
}
