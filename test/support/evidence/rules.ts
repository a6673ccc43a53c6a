/** Lets tests see the facts that the verifier's rules get about a token, and find which rule of a list decides the answer. */

import { nodeVerifier } from '#base/crypto.js';
import { readMakerFacts } from '#evidence/moment/cases/read-cases.js';
import { queryOfToken, type FromLog } from '#evidence/moment/index.js';
import type { MakerFacts } from '#evidence/moment/rules/makers.js';
import type { Rule } from '#evidence/moment/rules/rule.js';
import { sharedChecks } from '#evidence/moment/shared-checks.js';
import { readTimeStampToken, type TimeStampToken } from '#evidence/time-stamp-token.js';
import type { Scene } from './stories/token-stories.js';

export const decidingRule = <Facts>(
  rules: readonly Rule<Facts, unknown>[],
  facts: Facts,
): string | undefined => rules.find((rule) => rule(facts) !== null)?.name;

export const namesOf = (rules: readonly { readonly name: string }[]): readonly string[] =>
  rules.map(({ name }) => name);

/** @throws if the files do not verify */
export function makerFactsOf(
  { tsa, token: bytes }: Scene,
  files: readonly Uint8Array[],
  fromLog?: FromLog,
): MakerFacts {
  const token = readTimeStampToken(bytes) as TimeStampToken;
  const checks = sharedChecks(tsa.trust, nodeVerifier);
  const opened = files.map(checks.open);
  const lists = opened
    .flatMap((file) => file.lists ?? [])
    .map((file) => checks.lists(file))
    .filter((verified) => verified.ok);
  const facts = readMakerFacts(
    opened.filter((file) => file.lists === undefined),
    { ...queryOfToken(token), token, fromLog },
    { checks, verifier: nodeVerifier, inLog: [], lists },
  );
  if ('ok' in facts) throw new Error(facts.message);
  return facts;
}
