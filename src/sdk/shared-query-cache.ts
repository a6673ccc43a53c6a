/** A short-lived cache of the nodes' replies. All SDK clients in one program share the cache, since they run on the same machine. */

/** Long enough for hundreds of clients that start together. */
const FRESH_MS = 2_000;

export class SharedQueryCache<Answer> {
  readonly #answers = new Map<string, { readonly at: number; readonly answer: Promise<Answer | null> }>();

  /**
   * @param subject the cache key
   * @param ask runs the query; a null result is not shared, so the next caller queries again
   */
  async get(subject: string, ask: () => Promise<Answer | null>): Promise<Answer | null> {
    const known = this.#answers.get(subject);
    const isFresh = known !== undefined && performance.now() - known.at < FRESH_MS;
    const shared = isFresh ? await known.answer : null;
    if (shared !== null) return shared;
    const answer = ask();
    this.#answers.set(subject, { at: performance.now(), answer });
    return answer;
  }
}
