/**
 * Decides which hourly list files a check fetches in parallel, for `taactl check`, the verification page and `Verifier`. Fetching one after
 * the other would cost a round trip for each hour of a year.
 *
 * Invariant: fetching early reveals no additional hour to the server. A list is fetched early only for a token that is about to be judged, and
 * only if that token's answer still needs the list after its proof files and all other evidence have been used.
 */

import { hexOf } from '#base/bytes.js';
import { hourOf } from '#evidence/moment/list-file.js';
import { LISTS_AT_ONCE } from '#evidence/published/names.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';

export interface ListNeed {
  readonly token: TimeStampToken;
  /** The lists that could change the token's answer. */
  readonly names: readonly string[];
}

/** Tokens with the same key need the same lists, if they need any. */
function keyOf(token: TimeStampToken): string {
  const { serial, keyId } = token.signer;
  return [hourOf(token), serial, keyId && hexOf(keyId)].join();
}

/** For the evidence of one TAA. It looks ahead only when a token needs a list, so other checks pay nothing. */
export class ListsAhead {
  #expected: Iterator<TimeStampToken, undefined> = [].values();
  /** The tokens that have been judged or looked at. */
  readonly #passed = new WeakSet<TimeStampToken>();
  /** The keys of the tokens whose lists have been sought. */
  readonly #sought = new Set<string>();

  /** @param tokens all of them will be judged, in this order. Some may have been announced before */
  expect(tokens: readonly TimeStampToken[]): void {
    this.#expected = tokens.values();
  }

  noteJudged(token: TimeStampToken): void {
    this.#passed.add(token);
  }

  /** The needs of the next tokens, to be met together with that of the token which is being judged. No list occurs twice. */
  async needsBeside(
    own: ListNeed,
    usefulListsOf: (token: TimeStampToken) => Promise<readonly string[]>,
  ): Promise<readonly ListNeed[]> {
    if (this.#sought.has(keyOf(own.token))) return [];
    this.#sought.add(keyOf(own.token));
    const needs: ListNeed[] = [];
    const chosen = new Set(own.names);
    while (chosen.size < LISTS_AT_ONCE) {
      const { value: token } = this.#expected.next();
      if (token === undefined) break;
      if (this.#passed.has(token) || this.#sought.has(keyOf(token))) continue;
      this.#passed.add(token);
      const names = (await usefulListsOf(token)).filter((name) => !chosen.has(name));
      if (names.length === 0) continue;
      this.#sought.add(keyOf(token));
      for (const name of names) chosen.add(name);
      needs.push({ token, names });
    }
    return needs;
  }
}
