/**
 * Keeps the true time of a simulation, and schedules its scripted events (`Story` generators). Instants and durations are nanoseconds since
 * the simulation began.
 */

import { builtinLeapTable, withLeap, type LeapTable } from '#base/time/leap-table.js';
import { monoNs, NS_PER_S, taiNs, type MonoNs, type TaiNs } from '#base/time/types.js';
import { Scheduler } from '../simulation/scheduler.js';
import { MS, S } from '../simulation/units.js';

/** A story yields each duration or condition that it waits for. */
export type Story<T = void> = Generator<number | (() => boolean), T, undefined>;

/** 2027-01-01, in POSIX seconds. Every world crosses this midnight. */
const MIDNIGHT = 1_798_761_600n;
const WITH_LEAP = withLeap(builtinLeapTable, MIDNIGHT, 38, MIDNIGHT + 15_000_000n, 'simulated');
const POLL_EVERY = 50 * MS;

export class Timeline {
  readonly scheduler = new Scheduler();
  /** The leap seconds that the nodes know. Verifiers know only the built-in ones. */
  readonly leapTable: LeapTable;
  /** When 23:59:60 begins; Infinity if there is no such second. */
  readonly leapAt: number;
  readonly #startPosix: bigint;
  readonly #print: ((line: string) => void) | undefined;

  /** @param midnight a whole number of seconds */
  constructor(midnight: number, hasLeapSecond: boolean, print?: (line: string) => void) {
    this.leapTable = hasLeapSecond ? WITH_LEAP : builtinLeapTable;
    this.leapAt = hasLeapSecond ? midnight : Infinity;
    this.#startPosix = MIDNIGHT * NS_PER_S - BigInt(midnight);
    this.#print = print;
  }

  get now(): number {
    return this.scheduler.now;
  }

  mono(): MonoNs {
    return monoNs(BigInt(Math.floor(this.now) + S));
  }

  tai(instant = this.now): TaiNs {
    return taiNs(this.#startPosix + BigInt(Math.floor(instant) + 37 * S));
  }

  instantOf(tai: bigint): number {
    return Number(tai - this.tai(0));
  }

  /** As Linux counts: 23:59:60 repeats the second before it. */
  posixNs(instant = this.now): bigint {
    return this.#startPosix + BigInt(Math.floor(instant) - (instant >= this.leapAt ? S : 0));
  }

  isLeapSecond(instant: number): boolean {
    return instant >= this.leapAt && instant < this.leapAt + S;
  }

  trace(text: string): void {
    this.#print?.(`${formatInstant(this.now).padStart(10)}  ${text}`);
  }

  /** Runs a story beside the others. @returns whether it has ended */
  start<T>(story: Story<T>, done?: (result: T) => void): () => boolean {
    let hasEnded = false;
    const poll = (condition: () => boolean): void => {
      if (condition()) resume();
      else this.scheduler.after(POLL_EVERY, () => poll(condition));
    };
    const resume = (): void => {
      const step = story.next();
      if (step.done === true) {
        hasEnded = true;
        done?.(step.value);
      } else if (typeof step.value === 'number') this.scheduler.after(Math.floor(step.value), resume);
      else poll(step.value);
    };
    resume();
    return () => hasEnded;
  }

  /** Waits for a condition that must come true. @throws if it does not */
  *expect(what: string, condition: () => boolean, within = 300 * S): Story {
    const deadline = this.now + within;
    yield () => condition() || this.now > deadline;
    if (!condition()) throw new Error(`not within ${within / S} s: ${what}`);
  }

  /** Lets time pass until the story has ended. */
  run<T>(story: Story<T>): T {
    const results: T[] = [];
    this.start(story, (result) => results.push(result));
    while (results.length === 0) this.scheduler.step(Infinity);
    return results[0] as T;
  }
}

export const formatInstant = (instant: number): string => (instant / S).toFixed(3);
