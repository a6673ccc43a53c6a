/** Counts the tokens that each device recorded in one month. A token whose hash was recorded twice, for example after a crash, counts twice. */

import { fieldsOf } from '#state-machine/records/index.js';
import { CborKeyPicker } from '#base/cbor/pick.js';
import type { Span } from './format.js';

/** The hashes, which are nearly all of a list, are not decoded. */
const listHead = new CborKeyPicker(['time', 'device', 'count']);

export class TokenMonth {
  readonly period: Span;
  readonly #counts = new Map<string, number>();

  constructor(period: Span) {
    this.period = period;
  }

  /** Takes the `tokenList` records from the beginning of the month on. @returns false for the first one after it */
  add(leaf: Uint8Array): boolean {
    const { time = 0n, device = '', count = 0 } = fieldsOf('tokenList', listHead.pick(leaf));
    if (time >= this.period.to) return false;
    this.#counts.set(device, this.of(device) + count);
    return true;
  }

  of(device: string): number {
    return this.#counts.get(device) ?? 0;
  }
}
