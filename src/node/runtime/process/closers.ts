/** What must be closed, listed as it is made. It closes in reverse order, so that nothing outlives what it was made from. */

interface Closable {
  close(): unknown;
}

export class Closers {
  readonly #open: Closable[] = [];
  #closing: Promise<void> | undefined;

  add<T extends Closable>(thing: T): T {
    this.#open.push(thing);
    return thing;
  }

  /** Waits for each before it closes the next. A second call waits for the first. */
  close(): Promise<void> {
    return (this.#closing ??= this.#closeAll());
  }

  async #closeAll(): Promise<void> {
    for (const thing of this.#open.toReversed()) await thing.close();
  }
}
