import type { CborMap } from '../../base/cbor.js';
import { NS_PER_S, taiNs, type TaiNs } from '../../time/types.js';
import { fieldsOf, type TolerantRecord } from '../../authority/records/index.js';

/** Records with the reading of a clock in them. */
export const clockTypes = ['clockTransition', 'leapCheck'] as const;

/** Clocks that never knew the time are recorded with such limits. */
const UNKNOWN = 1n << 62n;

/** Every node checks its leap seconds once a day. Seconds. */
const HEARD = 2n * 86_400n;

/**
 * The TAI instant of a 00:00:00 UTC, by what the clocks of the cluster said of TAI − UTC. Not by the leap-second table of this program:
 * programs of different age must find the same. What counts is what each node said first in the two days that begin with the first word
 * after that midnight; the most decide.
 */
export class UtcBoundary {
  readonly posix: bigint;
  readonly #offsets = new Map<string, number>();
  /** When the first of them spoke, POSIX seconds. */
  #first: bigint | null = null;
  #isClosed = false;

  constructor(posix: bigint) {
    this.posix = posix;
  }

  /** Records from there on cannot matter less: earlier ones do not count. */
  get since(): TaiNs {
    return taiNs(this.posix * NS_PER_S);
  }

  /** No later record changes anything. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** @param record of one of `clockTypes`, in the order of the log */
  add(record: CborMap): void {
    // Both of the `clockTypes` declare these fields alike.
    const { node, clock, time = 0n } = fieldsOf('leapCheck', record);
    const said = readingIn(clock);
    if (this.#isClosed || node === undefined || said === null) return;
    if (time < this.since) return;
    const at = (said.best - BigInt(said.offset) * NS_PER_S) / NS_PER_S;
    // In an inserted second, the old offset already counts to midnight. Without one, most clocks speak in the first second of the day.
    if (at < this.posix || (at === this.posix && said.isNearLeap)) return;
    this.#first ??= at;
    if (at > this.#first + HEARD) this.#isClosed = true;
    else if (!this.#offsets.has(node)) this.#offsets.set(node, said.offset);
  }

  /** TAI − UTC from that second on; null while no clock has said it. */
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
