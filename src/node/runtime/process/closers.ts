/** A stack of resources to close, added as they are opened. They are closed in reverse order, so that no resource outlives one that it depends on. */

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
