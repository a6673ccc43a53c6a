/**
 * What the state lacks about wrong clocks after the raise to state machine version 10, and people enter from the log: the keys that devices
 * had earlier, and the key and the measured error of each earlier doubt. ./earlier-clocks.ts reads it from the log.
 */

import { hexOf } from '#base/bytes.js';
import type { CborObject } from '#base/cbor.js';
import { asBytes, type CborReader } from '#base/cbor-reader.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { isWithdrawn, type Doubt, type MeasuredError } from '../doubt.js';
import type { KeyHolder } from '../key-holders.js';
import { readMeasuredError } from '../measured-error.js';

export interface EarlierKeys {
  readonly device: string;
  /** SHA-256 hashes. */
  readonly keys: readonly Uint8Array[];
}

export interface EarlierClock {
  readonly doubt: number;
  /** As in `Doubt`. */
  readonly unit?: Uint8Array | undefined;
  readonly measured: MeasuredError;
  /** Version 9 ended the doubt `at` the removal of the unit. The clock may have written times `until` this later one. */
  readonly cut?: { readonly at: TaiNs; readonly until: TaiNs } | undefined;
}

export interface ClockHistory {
  readonly holders: readonly EarlierKeys[];
  readonly clocks: readonly EarlierClock[];
}

/** Returns `doubt` itself if the history adds nothing to it. An end that people have chosen stays. */
export function withEarlierClock<D extends Doubt>(doubt: D, clocks: readonly EarlierClock[]): D {
  const clock = doubt.cause === 'wrongTime' ? clocks.find((one) => one.doubt === doubt.id) : undefined;
  if (clock === undefined) return doubt;
  const { unit = clock.unit, measured = clock.measured } = doubt;
  const { cut } = clock;
  const isCut = cut !== undefined && cut.at === doubt.until && cut.until > cut.at && !isWithdrawn(doubt);
  return isCut || unit !== doubt.unit || measured !== doubt.measured
    ? { ...doubt, ...(unit && { unit }), measured, until: isCut ? cut.until : doubt.until }
    : doubt;
}

/** The keys that the state does not know the device to have had. A device that is no longer registered vouches for no token. */
function unknownKeysOf(holders: readonly KeyHolder[], { device, keys }: EarlierKeys): readonly Uint8Array[] {
  const known = holders.find((holder) => holder.device === device)?.keys;
  return known === undefined ? [] : keys.filter((one) => !known.some(({ key }) => key === hexOf(one)));
}

/** @param removed a time by which these keys had been removed */
export const withEarlierKeys = (
  holders: readonly KeyHolder[],
  entered: readonly EarlierKeys[],
  removed: TaiNs,
): readonly KeyHolder[] =>
  holders.map((holder) => {
    const added = new Set(entered.flatMap((earlier) => unknownKeysOf([holder], earlier)).map(hexOf));
    return { ...holder, keys: [...Array.from(added, (key) => ({ key, removed })), ...holder.keys] };
  });

/** The part of a history that the state lacks. @param doubts those in force and the proposed ones */
export const missingHistory = (
  history: ClockHistory,
  doubts: readonly Doubt[],
  holders: readonly KeyHolder[],
): ClockHistory => ({
  holders: history.holders
    .map((earlier) => ({ ...earlier, keys: unknownKeysOf(holders, earlier) }))
    .filter(({ keys }) => keys.length > 0),
  clocks: history.clocks.filter((clock) =>
    doubts.some((doubt) => doubt.id === clock.doubt && withEarlierClock(doubt, [clock]) !== doubt),
  ),
});

export const isEmptyHistory = ({ holders, clocks }: ClockHistory): boolean =>
  holders.length + clocks.length === 0;

// ---- as CBOR: the same in the order and in its record --------------------------------------------------------------

export const clockHistoryBody = ({ holders, clocks }: ClockHistory) =>
  ({
    holders: holders.map(({ device, keys }) => ({ device, keys })),
    clocks: clocks.map(({ doubt, unit, measured, cut }) => ({
      doubt,
      unit,
      measured: { ...measured },
      cut: cut && { ...cut },
    })),
  }) satisfies CborObject;

/** @throws CborError */
export const readClockHistory = (reader: CborReader): ClockHistory => ({
  holders: reader.maps('holders', (holder) => ({
    device: holder.text('device', { min: 1, max: 64 }),
    keys: holder.array('keys', (key, path) => asBytes(key, { length: 32 }, path)),
  })),
  clocks: reader.maps('clocks', (clock) => ({
    doubt: clock.uint('doubt'),
    unit: clock.optionalBytes('unit', { length: 32 }),
    measured: clock.map('measured', readMeasuredError),
    cut: clock.optionalMap('cut', (cut) => ({
      at: taiNs(cut.int64('at')),
      until: taiNs(cut.int64('until')),
    })),
  })),
});
