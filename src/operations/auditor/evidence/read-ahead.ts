/**
 * Prefetches the evidence for the next tokens while the caller judges the current token. A bracket takes about five calls, and most calls
 * depend on the previous reply. Handling one token at a time would mostly wait for the network, and on a busy host for the scheduler.
 */

import { concat, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';

/** A node queues eight calls of a subscriber, and a token of a pair of hosts is fetched for both. */
const TOKENS_AHEAD = 3;

/** The signature counts too, because the audits that are chosen depend on the signer. */
const nameOf = ({ info, signer }: TimeStampToken): string => hexOf(sha256(concat([info, signer.signature])));

export class ReadAhead<Files> {
  /** In the order in which the tokens will be judged. */
  #expected: readonly { readonly name: string; readonly token: TimeStampToken }[] = [];
  readonly #begun = new Map<string, Promise<Files | null>>();
  #last = '';

  /** Replaces the tokens that were expected so far. */
  expect(tokens: readonly TimeStampToken[]): void {
    const unique = new Map(tokens.map((token) => [nameOf(token), token]));
    this.#expected = Array.from(unique, ([name, token]) => ({ name, token }));
    for (const name of this.#begun.keys()) if (!unique.has(name)) this.#begun.delete(name);
  }

  /** Reads ahead only after two expected tokens in a row, because the tokens that a coverage statement answers need no bracket. */
  async read(token: TimeStampToken, fetch: (token: TimeStampToken) => Promise<Files>): Promise<Files> {
    const name = nameOf(token);
    const begun = this.#begun.get(name);
    this.#begun.delete(name);
    const at = this.#expected.findIndex((one) => one.name === name);
    const isInSequence = this.#expected[at - 1]?.name === this.#last;
    this.#last = name;
    // A fetch that fails ahead is repeated in its token's turn, and then throws.
    for (const next of isInSequence ? this.#expected.slice(at + 1, at + 1 + TOKENS_AHEAD) : [])
      this.#begun.set(next.name, this.#begun.get(next.name) ?? fetch(next.token).catch(() => null));
    return (await begun) ?? fetch(token);
  }
}
