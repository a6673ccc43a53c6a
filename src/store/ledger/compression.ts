/**
 * When bundles are compressed: from the moment at which no program can go on with the directory any more that would not read them. Until
 * then a node may go back to the release before.
 *
 * Older bundles stay as they are. To write them again, the engine would have to merge tables that nobody has read for years, and one
 * damaged block among them can end the node (seen with LevelDB). A node that fetches its ledger from the others has all of them compressed.
 */

/** Whoever can read a replicated state of this format reads compressed bundles, too. */
const STATE_FORMAT = 6;

/**
 * The format in which the replicated state is encoded. It is the first field: `v` alone has a name of one letter, and shorter names come
 * first in CBOR. 0: this is no state.
 */
export function stateFormatOf([map = 0, text, name, version = 0]: Uint8Array): number {
  return map >> 5 === 5 && text === 0x61 && name === 0x76 ? version : 0;
}

export class Compression {
  /** Null: it was called, or nothing is ever compressed. */
  #begin: (() => Promise<void>) | null;
  #isOn = false;

  /** @param begin has older programs refuse the directory, before the first compressed bundle; null: none is ever written */
  constructor(begin: (() => Promise<void>) | null) {
    this.#begin = begin;
  }

  /** @param stateFormat that of the newest state that is stored */
  async isDue(stateFormat: number): Promise<boolean> {
    if (this.#begin !== null && stateFormat >= STATE_FORMAT) {
      await this.#begin();
      this.#begin = null;
      this.#isOn = true;
    }
    return this.#isOn;
  }
}
