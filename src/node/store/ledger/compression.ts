/**
 * Decides when the ledger begins to compress its bundles of records. Older releases cannot read compressed bundles, so compression begins
 * only once the replicated state has a format that those releases cannot read either. Until then a node can still be downgraded.
 *
 * Older bundles stay uncompressed. Rewriting them would make the engine merge tables that have not been read for years, and one damaged
 * block among them can crash the node (seen with LevelDB). A node that fetches its ledger from its peers compresses all of them.
 */

/** Every program that reads this format of the replicated state also reads compressed bundles. */
const STATE_FORMAT = 6;

/**
 * The format version of an encoded replicated state; 0 if the bytes are not a state. It is the first field, because `v` is the only
 * one-letter key and CBOR sorts shorter keys first.
 */
export function stateFormatOf([map = 0, text, name, version = 0]: Uint8Array): number {
  return map >> 5 === 5 && text === 0x61 && name === 0x76 ? version : 0;
}

export class Compression {
  /** Null once it has been called, or if compression is disabled. */
  #begin: (() => Promise<void>) | null;
  #isOn = false;

  /** @param begin called before the first compressed bundle, to make older programs refuse the directory; null disables compression */
  constructor(begin: (() => Promise<void>) | null) {
    this.#begin = begin;
  }

  /** @param stateFormat the format of the newest stored state */
  async isDue(stateFormat: number): Promise<boolean> {
    if (this.#begin !== null && stateFormat >= STATE_FORMAT) {
      await this.#begin();
      this.#begin = null;
      this.#isOn = true;
    }
    return this.#isOn;
  }
}
