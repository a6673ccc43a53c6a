/**
 * Finds the devices that keep causing far more records than their policy implies. Every node keeps those records for ever. The devices are
 * only reported and never throttled, because an SDK that is refused changes nodes, which causes further records.
 */

import { CborKeyPicker } from '#base/cbor/pick.js';
import type { RecordType } from '#state-machine/records.js';
import { DAY, HOUR, MINUTE } from '#base/time/types.js';

/** Measurement, confirmation and certificate. */
const RECORDS_PER_AUDIT = 3;
/** Leaves room for repeated audits, and for the eight sessions that one device may have. */
const TOLERATED_FACTOR = 10;
/** With a longer interval, a few restarts would look like a flood. */
const LONGEST_INTERVAL = MINUTE;
/** A device is judged by this much of the past, so its finding ends at most this long after the flood. */
const OBSERVED = 10n * MINUTE;
/** One burst may fall into two periods. */
const MIN_PERIODS = 3;

/** Token lists have their own quota, and the TAA sets the pace of the other two. */
const NOT_COUNTED: ReadonlySet<unknown> = new Set<RecordType>([
  'tokenList',
  'noticeAcknowledgement',
  'ntpServed',
]);
const picker = new CborKeyPicker(['type', 'device', 'signer']);

interface Tally {
  records: number;
  bytes: number;
  audits: number;
}

/** A period in which a device caused more records than are tolerated. Times are in ns since the first period began. */
interface Excess extends Readonly<Tally> {
  readonly from: bigint;
  readonly until: bigint;
}

export interface RecordFlood {
  readonly device: string;
  readonly recordsPerHour: number;
  /** What the device's policy implies. */
  readonly plannedPerHour: number;
  /** False if most records are about something else, such as sessions. */
  readonly isOfAudits: boolean;
  readonly ledgerBytesPerYear: number;
  readonly backupBytesPerYear: number;
}

const planned = (length: bigint, interval: bigint): number =>
  (RECORDS_PER_AUDIT * Number(length)) / Number(interval);

const tolerated = (length: bigint, interval: bigint): number =>
  TOLERATED_FACTOR * planned(length, interval < LONGEST_INTERVAL ? interval : LONGEST_INTERVAL);

export class RecordFloods {
  readonly #intervalOf: (device: string) => bigint | null;
  /** Of the present period, by device. */
  readonly #tallies = new Map<string, Tally>();
  readonly #excesses = new Map<string, readonly Excess[]>();
  #now = 0n;

  /** @param intervalOf the audit interval of the device's policy in ns; null for a device that is not judged */
  constructor(intervalOf: (device: string) => bigint | null) {
    this.#intervalOf = intervalOf;
  }

  /** @param isServing false while this node is impaired, which makes sound TSAs go from node to node */
  count(leaf: Uint8Array, isServing: boolean): void {
    const record = picker.pick(leaf);
    const type = record.get('type');
    const device = record.get('device');
    if (typeof device !== 'string' || record.has('signer') || NOT_COUNTED.has(type)) return;
    if (!isServing && (type === 'sessionOpened' || type === 'sessionClosed')) return;
    const tally = this.#tallies.get(device) ?? { records: 0, bytes: 0, audits: 0 };
    tally.records += 1;
    tally.bytes += leaf.length;
    if (type === 'measurement') tally.audits += 1;
    this.#tallies.set(device, tally);
  }

  /** @param length the time in which the records since the last call were written, in ns @returns the largest flood first */
  endPeriod(length: bigint): readonly RecordFlood[] {
    const from = this.#now;
    this.#now += length;
    for (const [device, tally] of this.#tallies)
      this.#excesses.set(device, [
        ...(this.#excesses.get(device) ?? []),
        { ...tally, from, until: this.#now },
      ]);
    this.#tallies.clear();
    return [...this.#excesses]
      .flatMap(([device, periods]) => this.#judge(device, periods) ?? [])
      .sort((a, b) => b.ledgerBytesPerYear - a.ledgerBytesPerYear);
  }

  /** Earlier periods are judged again, so that a policy which allows the pace ends the finding at once. */
  #judge(device: string, periods: readonly Excess[]): RecordFlood | null {
    const interval = this.#intervalOf(device);
    this.#excesses.delete(device);
    if (interval === null) return null;
    const excesses = periods.filter(
      ({ records, from, until }) =>
        until > this.#now - OBSERVED && records > tolerated(until - from, interval),
    );
    if (excesses.length > 0) this.#excesses.set(device, excesses);
    const isFlood =
      excesses.length >= MIN_PERIODS && sumOf(excesses, 'records') > tolerated(OBSERVED, interval);
    return isFlood ? floodOf(device, excesses, interval) : null;
  }
}

const sumOf = (excesses: readonly Excess[], key: keyof Tally): number =>
  excesses.reduce((sum, excess) => sum + excess[key], 0);

/** A ledger compresses records to about a sixth, and a backup not at all. Both add a hash for each (docs/guides/capacity.md). */
const COMPRESSION = 6;
const HASH_BYTES = 32;

function floodOf(device: string, excesses: readonly Excess[], interval: bigint): RecordFlood {
  // The flood began somewhere within the first period, which would understate the pace.
  const [first, ...later] = excesses;
  const length = Number((later.at(-1)?.until ?? 0n) - (first?.until ?? 0n));
  const records = sumOf(later, 'records');
  const bytes = sumOf(later, 'bytes');
  const perYear = (stored: number): number => ((stored + HASH_BYTES * records) * Number(365n * DAY)) / length;
  return {
    device,
    recordsPerHour: (records * Number(HOUR)) / length,
    plannedPerHour: planned(HOUR, interval),
    isOfAudits: RECORDS_PER_AUDIT * sumOf(later, 'audits') > records / 2,
    ledgerBytesPerYear: perYear(bytes / COMPRESSION),
    backupBytesPerYear: perYear(bytes),
  };
}
