/**
 * Finds the verifier's rules that a test case *meets*, which means that some selection of evidence gets a different answer without the
 * rule. It is not enough that a rule decides the case, because the next rule in the list may give the same answer.
 */

import { isDeepStrictEqual } from 'node:util';
import { reasonRules } from '#evidence/answer/covered-reason.js';
import * as lists from '#evidence/moment/rules/index.js';
import { choicesOfEvidence, judge, type Question } from './answers.js';
import type { Program } from './program.js';

type AnyRule = (facts: never) => unknown;

/** The lists are read-only for the product. This file replaces their rules, and puts them back before any other code can run. */
const ruleLists = Object.values({ ...lists, reasonRules }) as unknown as readonly AnyRule[][];

export const ruleNames: readonly string[] = ruleLists.flat().map(({ name }) => name);

/** @param action is synchronous */
function withRules<Result>(replace: (rule: AnyRule) => AnyRule, action: () => Result): Result {
  const originals = ruleLists.map((list) => ({ list, rules: [...list] }));
  for (const { list, rules } of originals) list.splice(0, list.length, ...rules.map(replace));
  try {
    return action();
  } finally {
    for (const { list, rules } of originals) list.splice(0, list.length, ...rules);
  }
}

/** The rules that applied during the action, and its result. */
function watchRules<Result>(action: () => Result): { result: Result; applied: ReadonlySet<AnyRule> } {
  const applied = new Set<AnyRule>();
  const watched =
    (rule: AnyRule): AnyRule =>
    (facts) => {
      const decision = rule(facts);
      if (decision !== null) applied.add(rule);
      return decision;
    };
  return { result: withRules(watched, action), applied };
}

function isNeeded<Result>(rule: AnyRule, action: () => Result, result: Result): boolean {
  // No list can do without its last rule.
  if (ruleLists.some((list) => list.at(-1) === rule)) return true;
  const without = withRules((other) => (other === rule ? () => null : other), action);
  return !isDeepStrictEqual(without, result);
}

/** @param program the working tree @returns those of the `wanted` rules that the question meets */
export async function rulesMetBy(
  program: Program,
  question: Question,
  wanted: ReadonlySet<string>,
): Promise<ReadonlySet<string>> {
  const met = new Set<string>();
  for (const [choice, files] of Object.entries(await choicesOfEvidence(program, question))) {
    const action = () => judge(program, question, files, choice);
    const { result, applied } = watchRules(action);
    for (const rule of applied)
      if (wanted.has(rule.name) && !met.has(rule.name) && isNeeded(rule, action, result)) met.add(rule.name);
  }
  return met;
}
