/**
 * Searches for the token lists of many tokens of one device in one call to a node. No call is made until the lists of one of those tokens are
 * needed. From then on, the node searches for the next batch of tokens while the caller judges the previous batch.
 */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { hexOf } from '#base/bytes.js';
import type { IndexedLeaf, TokenSearch } from '../../../cluster-client/log/log.js';

/** By the token's hash: its lists among the first `end` leaves. */
type Found = Map<string, { readonly end: number; readonly lists: readonly IndexedLeaf[] }>;

/** Gives the lists of the first of these tokens, proved in the tree of `end` leaves. */
type FindLists = (
  tokens: readonly TokenSearch[],
  end: number,
) => Promise<readonly (readonly IndexedLeaf[])[]>;

export class ListBatches {
  readonly #findLists: FindLists;
  /** By the token's hash, in the order in which the tokens will be judged. */
  #expected = new Map<string, TokenSearch>();
  readonly #found: Found = new Map();
  #nextBatch: Promise<Found | null> | null = null;
  /** Callers take turns, because the batch that one of them awaits usually answers the others. */
  #lastTurn: Promise<unknown> = Promise.resolve();

  constructor(findLists: FindLists) {
    this.#findLists = findLists;
  }

  /** Replaces the tokens that were expected so far. */
  expect(tokens: readonly TokenSearch[]): void {
    this.#expected = new Map(tokens.map((token) => [hexOf(token.hash), token]));
    for (const name of this.#found.keys()) if (!this.#expected.has(name)) this.#found.delete(name);
  }

  /** All lists among the first `end` leaves that hold the token; null if the token needs a search of its own. @throws RpcError */
  listsOf(hash: Uint8Array, end: number): Promise<readonly IndexedLeaf[] | null> {
    const lists = this.#lastTurn.then(() => this.#listsOf(hexOf(hash), end));
    this.#lastTurn = lists.catch(() => null);
    return lists;
  }

  async #listsOf(name: string, end: number): Promise<readonly IndexedLeaf[] | null> {
    if (this.#known(name, end) === null && this.#expected.has(name)) {
      this.#keep(await this.#nextBatch);
      if (this.#known(name, end) === null) this.#keep(await this.#search(name, end));
      // A search that fails here is repeated when one of its tokens is needed, and then throws.
      this.#nextBatch = this.#search(name, end).catch(() => null);
      // Judging never waits for I/O, so the request would not leave until its answer is needed.
      await nextTurn();
    }
    return this.#known(name, end);
  }

  #known(name: string, end: number): readonly IndexedLeaf[] | null {
    const found = this.#found.get(name);
    return found?.end === end ? found.lists : null;
  }

  #keep(batch: Found | null): void {
    for (const [name, found] of batch ?? []) this.#found.set(name, found);
  }

  /** Searches for the expected tokens from `first` on whose lists are not known. The node may answer only the first of them. */
  async #search(first: string, end: number): Promise<Found | null> {
    const at = [...this.#expected.keys()].indexOf(first);
    const following = at < 0 ? [] : [...this.#expected].slice(at);
    const batch = following.filter(([name]) => this.#known(name, end) === null);
    if (batch.length < 2) return null;
    const answers = await this.#findLists(
      batch.map(([, token]) => token),
      end,
    );
    const found: Found = new Map();
    for (const [i, [name]] of batch.entries()) {
      const lists = answers[i];
      if (lists !== undefined) found.set(name, { end, lists });
    }
    return found;
  }
}
