/** Adds up which device took time from this node, by UTC day, until each day's summary is on record. */

import { readNtpSummary, type NtpSummary } from '#state-machine/ntp.js';
import { encode } from '#base/cbor.js';
import { decodeMap } from '#base/cbor-reader.js';

export interface DailyUsage extends NtpSummary {
  /** UTC days since 1970-01-01. */
  readonly day: number;
}

const nameOf = ({ day, device }: DailyUsage): string => `${day} ${device}`;

export class NtpUsage {
  readonly #days = new Map<string, DailyUsage>();

  /** Each device's days are in chronological order, because a node's time never goes back. */
  get all(): readonly DailyUsage[] {
    return [...this.#days.values()];
  }

  add(usage: DailyUsage): void {
    const known = this.#days.get(nameOf(usage));
    this.#days.set(
      nameOf(usage),
      known === undefined
        ? usage
        : {
            ...known,
            first: usage.first < known.first ? usage.first : known.first,
            last: usage.last > known.last ? usage.last : known.last,
            responses: known.responses + usage.responses,
            bound: usage.bound > known.bound ? usage.bound : known.bound,
          },
    );
  }

  remove(days: readonly DailyUsage[]): void {
    for (const usage of days) this.#days.delete(nameOf(usage));
  }
}

export const encodeUsage = (days: readonly DailyUsage[]): Uint8Array =>
  encode({ v: 1, days: days.map((usage) => ({ ...usage })) });

/** @throws CborError */
export const decodeUsage = (bytes: Uint8Array): readonly DailyUsage[] =>
  decodeMap(bytes, 'usage', (reader) => {
    reader.version(1);
    return reader.maps('days', (usage) => ({ ...readNtpSummary(usage), day: usage.uint('day') }));
  });
