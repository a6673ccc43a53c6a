/**
 * Makes a doubt about a wrong clock follow its key, from state machine version 10 on. A token names a key and a claimed time, and is judged
 * by the device that held that key at that time. A wrong clock claims other times than the true ones, so that device may be another than the
 * one that was found wrong, the *source*. A *holder* is a device that has or had the key. An *heir* is a holder that gets the doubt too.
 *
 * Invariant: every device that held the key at a time which the clock may have written has the doubt in its list.
 *
 *   A holds the key    [────────────────────────]
 *   B holds the key                    [───────────── fails, 60 s behind ──▶
 *   B's clock wrote             [──────────────────────────────────────────▶     A is an heir
 *
 * A token proves an error of its key's clock to anybody. Any other finding is the word of the source or of one node, so it concerns all keys
 * of the source, but only the holders of the same subscriber.
 */

import { fromHex, hexOf } from '#base/bytes.js';
import type { CborMap, CborObject } from '#base/cbor.js';
import type { CborReader } from '#base/cbor-reader.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { sourceOf, type Doubt } from './doubt.js';
import { instantIn, listOf } from './record-fields.js';
import type { UnitClock } from './written-times.js';

export interface HeldKey {
  /** SHA-256 of the DER SubjectPublicKeyInfo of a unit, in hexadecimal. */
  readonly key: string;
  /** The device has not had the key since this time. Undefined while the key is registered for it. */
  readonly removed?: TaiNs | undefined;
}

export interface KeyHolder {
  readonly device: string;
  readonly subscriber: string;
  readonly keys: readonly HeldKey[];
}

function isRegisteredAnywhere(holders: readonly KeyHolder[], unit: Uint8Array): boolean {
  const wanted = hexOf(unit);
  return holders.some(({ keys }) => keys.some(({ key, removed }) => key === wanted && removed === undefined));
}

/** The keys of these clocks that were seen wrong and that any device has now; null if their runs agree with that already. */
export function changedFailingKeys(
  clocks: readonly UnitClock[],
  holders: readonly KeyHolder[],
): readonly Uint8Array[] | null {
  const failing = clocks.filter(({ run }) => run !== undefined && run.leaseEnd === undefined);
  const registered = failing.filter(({ unit }) => isRegisteredAnywhere(holders, unit));
  const isChanged = failing.some((clock) => registered.includes(clock) === (clock.run?.isRemoved === true));
  return isChanged ? registered.map(({ unit }) => unit) : null;
}

/** The holders after a `heldKeys` record. Its device is the last of them. */
export function holdersAfter(holders: readonly KeyHolder[], record: CborMap): readonly KeyHolder[] {
  const [device, subscriber] = [record.get('device'), record.get('subscriber')];
  if (typeof device !== 'string' || typeof subscriber !== 'string') return holders;
  const time = instantIn(record, 'time') ?? taiNs(0n);
  const held = listOf(record.get('keys')).flatMap((key) => (key instanceof Uint8Array ? [hexOf(key)] : []));
  const former = (holders.find((holder) => holder.device === device)?.keys ?? [])
    .filter(({ key }) => !held.includes(key))
    .map(({ key, removed = time }) => ({ key, removed }));
  const keys = [...former, ...held.map((key) => ({ key }))];
  return [...holders.filter((holder) => holder.device !== device), { device, subscriber, keys }];
}

/** The holders that have or had one of these keys. */
export const holdersOf = (holders: readonly KeyHolder[], keys: readonly HeldKey[]): readonly KeyHolder[] => {
  const wanted = new Set(keys.map(({ key }) => key));
  return holders.filter((holder) => holder.keys.some(({ key }) => wanted.has(key)));
};

/** Adds the heirs among these holders to the devices of a doubt. Returns `doubt` itself if it has them all. */
export function withHeirs<D extends Doubt>(doubt: D, holders: readonly KeyHolder[]): D {
  if (doubt.cause !== 'wrongTime') return doubt;
  const { since, unit, devices } = doubt;
  const source = holders.find(({ device }) => device === sourceOf(doubt));
  const concerned = new Set(unit === undefined ? source?.keys.map(({ key }) => key) : [hexOf(unit)]);
  // A device that had given the key up before the period vouches for none of its tokens, and keeps the yes for those of its next key.
  const isConcerned = ({ key, removed }: HeldKey): boolean =>
    concerned.has(key) && (removed === undefined || since === null || since <= removed);
  const heirs = holders
    .filter(({ subscriber }) => unit !== undefined || subscriber === source?.subscriber)
    .filter(({ device, keys }) => keys.some(isConcerned) && !devices.includes(device))
    .map(({ device }) => device);
  return heirs.length === 0
    ? doubt
    : { ...doubt, source: sourceOf(doubt), devices: [...devices, ...heirs].sort() };
}

// ---- in a snapshot of the state ------------------------------------------------------------------------------------

export const keyHolderBody = ({ device, subscriber, keys }: KeyHolder): CborObject => ({
  device,
  subscriber,
  keys: keys.map(({ key, removed }) => ({ key: fromHex(key), removed })),
});

/** @throws CborError */
export const readKeyHolder = (reader: CborReader): KeyHolder => ({
  device: reader.text('device'),
  subscriber: reader.text('subscriber'),
  keys: reader.maps('keys', (held) => ({
    key: hexOf(held.bytes('key', { length: 32 })),
    ...(held.has('removed') && { removed: taiNs(held.int64('removed')) }),
  })),
});
