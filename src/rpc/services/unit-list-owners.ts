/**
 * Remembers which device owns each list of time-stamping units that a recently served record names. A subscriber who fetches a bracket asks
 * next for such a list. The node must then check whose list it is. For a list that has since been replaced, that would otherwise need a
 * search of the whole history.
 */

import { hexOf } from '#base/bytes.js';
import { readDeviceHistory, recordOf } from '#evidence/log/audit-records.js';

export class UnitListOwners {
  /** By the hash of the list. A device has a few lists in a year. */
  readonly #devices = new Map<string, string>();

  /** @param entries records of this device */
  learn(device: string, entries: readonly { readonly leaf: Uint8Array }[]): void {
    for (const { leaf } of entries) {
      const units = readDeviceHistory(recordOf(leaf) ?? new Map())?.units;
      if (units != null) this.#devices.set(hexOf(units), device);
    }
  }

  deviceOf(hash: Uint8Array): string | undefined {
    return this.#devices.get(hexOf(hash));
  }
}
