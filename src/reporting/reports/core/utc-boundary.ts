import type { CborMap } from '#base/cbor.js';
import { NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { fieldsOf, type TolerantRecord } from '#state-machine/records/index.js';

/** Records with the reading of a clock in them. */
export const clockTypes = ['clockTransition', 'leapCheck'] as const;

/** A clock that has never known the time is recorded with bounds of at least this size. */
const UNKNOWN = 1n << 62n;

/** The voting period in seconds. It is two days, because every node records a leap-second check daily. */
const VOTING_PERIOD_S = 2n * 86_400n;

/**
 * Finds the TAI instant of a UTC midnight from the TAI − UTC that the cluster's clocks recorded. The built-in leap-second table is not
 * used, because programs of different ages must agree. Each node votes with its first reading in the two days from the first reading after
 * that midnight, and the most frequent value wins.
 */
export class UtcBoundary {
  readonly posix: bigint;
  readonly #offsets = new Map<string, number>();
  /** The time of the first reading, in POSIX seconds. */
  #first: bigint | null = null;
  #isClosed = false;

  constructor(posix: bigint) {
    this.posix = posix;
  }

  /** The earliest cluster time at which a record counts. */
  get since(): TaiNs {
    return taiNs(this.posix * NS_PER_S);
  }

  /** True once no later record can change the result. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** @param record of one of `clockTypes`, in the order of the log */
  add(record: CborMap): void {
    // Both of the `clockTypes` declare these fields alike.
    const { node, clock, time = 0n } = fieldsOf('leapCheck', record);
    const reading = readingIn(clock);
    if (this.#isClosed || node === undefined || reading === null) return;
    if (time < this.since) return;
    const at = (reading.best - BigInt(reading.offset) * NS_PER_S) / NS_PER_S;
    // During an inserted second the old offset already gives midnight, so that reading is skipped. Otherwise the day's first second counts,
    // as most clocks record a reading in it.
    if (at < this.posix || (at === this.posix && reading.isNearLeap)) return;
    this.#first ??= at;
    if (at > this.#first + VOTING_PERIOD_S) this.#isClosed = true;
    else if (!this.#offsets.has(node)) this.#offsets.set(node, reading.offset);
  }

  /** TAI − UTC from that midnight on; null until a clock has recorded it. */
  get offset(): number | null {
    const votes = new Map<number, number>();
    for (const offset of this.#offsets.values()) votes.set(offset, (votes.get(offset) ?? 0) + 1);
    const [first] = [...votes].sort(([a, of], [b, other]) => other - of || a - b);
    return first?.[0] ?? null;
  }

  get instant(): TaiNs | null {
    const { offset } = this;
    return offset === null ? null : taiNs((this.posix + BigInt(offset)) * NS_PER_S);
  }
}

function readingIn(
  clock: TolerantRecord<'leapCheck'>['clock'],
): { readonly best: bigint; readonly offset: number; readonly isNearLeap: boolean } | null {
  if (clock === undefined) return null;
  const { earliest, best, latest, taiMinusUtc: offset } = clock;
  if (earliest === undefined || best === undefined || latest === undefined || offset === undefined)
    return null;
  return earliest <= -UNKNOWN || latest >= UNKNOWN
    ? null
    : { best, offset, isNearLeap: clock.leap === 'inProgress' };
}
