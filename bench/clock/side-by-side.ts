/**
 * The error and the bound of several clocks, each beside a chronyd that polls as often. All follow one server at the same time. That server
 * gives the host's clock, so the true time can be read without NTP.
 */

import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { abs } from '#base/time/arithmetic.js';
import { queryChronyd } from '#clock/chronyd/query.js';
import { halfWidthOf } from '#clock/core/reading.js';
import { measureWallOffsetRange, profiles, startClock, type ClockService } from '#clock/index.js';
import { NS_PER_S } from '#base/time/types.js';
import { clientIn } from '../../test/support/clock/chronyd-launcher.js';
import { BenchError } from '../support/errors.js';
import { percentile, rounded } from '../support/statistics.js';
import type { ClockRow } from '../clock.js';

export const TAI_MINUS_UTC_NS = 37_000_000_000n;
const LOOK_MS = 40;
/** A node measures its oscillator for half an hour before it assumes the narrower rate error. Here the samples prove that rate sooner. */
const COLD_FOR_NS = 30n * NS_PER_S;
const WARM_WITHIN_MS = 180_000;

/** `log2Poll` is chrony's way to state the polling interval. */
const PACES = [
  { label: '', profile: 'lab', log2Poll: -2 },
  { label: ', leased, every 16 s', profile: 'leased', log2Poll: 4 },
  { label: ', leased, every 2 s', profile: 'leased', log2Poll: 1 },
] as const;

interface Pace {
  readonly label: string;
  readonly chronyPort: number;
  readonly clocks: readonly { readonly label: string; readonly clock: ClockService }[];
}

class Series {
  readonly #errorsUs: number[] = [];
  readonly #boundsUs: number[] = [];
  #outside = 0;

  add(errorUs: number, boundUs: number, isOutside: boolean): void {
    this.#errorsUs.push(errorUs);
    this.#boundsUs.push(boundUs);
    if (isOutside) this.#outside++;
  }

  error(part: number): number {
    return percentile(
      this.#errorsUs.toSorted((a, b) => a - b),
      part,
    );
  }

  bound(part: number): number {
    return percentile(
      this.#boundsUs.toSorted((a, b) => a - b),
      part,
    );
  }

  get figures(): Record<string, number> {
    return {
      looks: this.#errorsUs.length,
      outside: this.#outside,
      errorP50: rounded(this.error(0.5)),
      errorP95: rounded(this.error(0.95)),
      errorMax: rounded(this.error(1)),
      boundP50: rounded(this.bound(0.5)),
      boundMax: rounded(this.bound(1)),
    };
  }
}

export const us = (ns: bigint): number => Number(abs(ns)) / 1000;

/** The host's wall clock − its monotonic clock. Each look is another range around that constant. */
export function truth(): bigint {
  let { lo, hi } = measureWallOffsetRange();
  for (let looks = 0; looks < 100; looks++) {
    const next = measureWallOffsetRange();
    if (next.lo > lo) lo = next.lo;
    if (next.hi < hi) hi = next.hi;
  }
  return (lo + hi) / 2n;
}

function lookAtOurs(clock: ClockService, known: bigint, into: Series): void {
  const reading = clock.reading();
  const tai = reading.mono + known + TAI_MINUS_UTC_NS;
  // The true time itself is known to about a microsecond.
  const isOutside = reading.earliest > tai + 1_000n || reading.latest < tai - 1_000n;
  into.add(us(reading.best - tai), us(halfWidthOf(reading)), isOutside);
}

/** chrony's clock is the host's plus its correction: since the server serves the host's clock, the correction is its error. */
async function lookAtChrony(port: number, into: Series): Promise<void> {
  const { tracking } = await queryChronyd('127.0.0.1', port, 1000).view;
  const error = Math.abs(tracking.correction) * 1e6;
  // As `chronyc tracking` documents it: |error| ≤ root delay / 2 + root dispersion beside the correction.
  const bound = (tracking.rootDelay / 2 + tracking.rootDispersion) * 1e6;
  into.add(error, bound, error > bound);
}

/** Blocks this thread in pieces of 1 … 10 ms until told to stop. */
export async function saturate(stopped: () => boolean): Promise<void> {
  for (let piece = 1; !stopped(); piece = (piece % 10) + 1) {
    const end = performance.now() + piece;
    while (performance.now() < end);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

async function measure(
  paces: readonly Pace[],
  seconds: number,
  isBusy: boolean,
): Promise<readonly ClockRow[]> {
  const known = truth();
  const looks = paces.map((pace) => ({
    ...pace,
    chrony: new Series(),
    clocks: pace.clocks.map((each) => ({ ...each, ours: new Series() })),
  }));
  const end = performance.now() + seconds * 1000;
  const isOver = (): boolean => performance.now() >= end;
  const load = isBusy ? saturate(isOver) : Promise.resolve();
  while (!isOver()) {
    for (const { clocks, chronyPort, chrony } of looks) {
      for (const { clock, ours } of clocks) lookAtOurs(clock, known, ours);
      await lookAtChrony(chronyPort, chrony).catch(() => undefined);
    }
    await sleep(LOOK_MS);
  }
  await load;
  const moved = us(truth() - known);
  if (moved > 20) throw new BenchError(`the host's clock was set by ${moved} µs during the bench: repeat it`);
  return looks.flatMap(({ label: pace, clocks, chrony }) =>
    clocks.map(({ label, ours }) => {
      const row = `error and bound${pace}${label}, main thread ${isBusy ? 'saturated' : 'at rest'}`;
      const values = {
        error: rounded(ours.error(0.5) / chrony.error(0.5)),
        bound: rounded(ours.bound(0.5) / chrony.bound(0.5)),
      };
      const ratios = { of: row, to: 'chrony', values };
      return { row, unit: 'µs', target: 'outside 0', figures: ours.figures, chrony: chrony.figures, ratios };
    }),
  );
}

function clockOf(
  { profile, log2Poll }: (typeof PACES)[number],
  port: number,
  timeStamps: 'program' | 'kernel',
): Promise<ClockService> {
  const pace = profile === 'leased' ? { pollSeconds: 2 ** log2Poll } : {};
  return startClock({
    // The server's time is the truth here, so its least error is the smallest that can be stated.
    sources: [
      { name: 'chronyd', host: '127.0.0.1', port, role: 'reference', leastErrorUs: 1, timeStamps, ...pace },
    ],
    profile: { ...profiles[profile], coldForNs: COLD_FOR_NS, mayFollowNothing: true },
  });
}

async function warmUp(clocks: readonly ClockService[]): Promise<void> {
  const isWarm = (clock: ClockService): boolean => {
    const { state, rhoPpb } = clock.reading();
    return state === 'synchronised' && rhoPpb < profiles.leased.rhoColdPpb;
  };
  const end = performance.now() + WARM_WITHIN_MS;
  while (!clocks.every(isWarm)) {
    if (performance.now() > end)
      throw new BenchError(
        'a clock has not measured its oscillator in three minutes; the machine may be too busy',
      );
    await sleep(500);
  }
}

/** A row must not name the kernel's stamps if the clock has worked without them. */
async function requireStamps(clocks: readonly ClockService[]): Promise<void> {
  for (const clock of clocks)
    for (const { note } of (await clock.status()).kernelStamps ?? [])
      if (note !== null) throw new BenchError(note, 2);
}

/** @param seconds for each row. A row at rest lasts at least for two polls of 16 s */
export async function sideBySideRows(
  directory: string,
  serverPort: number,
  seconds: number,
): Promise<readonly ClockRow[]> {
  const running: { stop(): Promise<void> }[] = [];
  const paces: Pace[] = [];
  try {
    for (const pace of PACES) {
      const polling = `minpoll ${pace.log2Poll} maxpoll ${pace.log2Poll}`;
      const { client, commandPort } = await clientIn(
        mkdtempSync(join(directory, 'client-')),
        serverPort,
        polling,
      );
      running.push(client);
      await client.start();
      const clocks = [];
      for (const timeStamps of ['program', 'kernel'] as const) {
        const clock = await clockOf(pace, serverPort, timeStamps);
        running.push(clock);
        clocks.push({ label: timeStamps === 'kernel' ? ', kernel stamps' : '', clock });
      }
      paces.push({ label: pace.label, chronyPort: commandPort, clocks });
    }
    const all = paces.flatMap(({ clocks }) => clocks.map(({ clock }) => clock));
    await requireStamps(all);
    console.error('all follow; waiting until each clock has measured its oscillator, about 45 s');
    await warmUp(all);
    const atRest = await measure(paces, Math.max(seconds, 32), false);
    const saturated = await measure(paces.slice(0, 1), seconds, true);
    await requireStamps(all);
    return [...atRest, ...saturated];
  } finally {
    for (const each of running) await each.stop();
  }
}
