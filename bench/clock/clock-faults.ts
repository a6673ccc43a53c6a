/**
 * Rows about faults, on virtual time: how the production discipline detects pauses, steps, silence and leap seconds; and a
 * million checks that the true time is in the stated interval.
 */

import { halfWidthOf } from '#clock/core/reading.js';
import { profiles } from '#clock/core/profile.js';
import { builtinLeapTable, withLeap } from '#base/time/leap-table.js';
import { NS_PER_MS, NS_PER_S, taiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import { edgeWorld, nothingYet, percentileOf } from '../../test/support/clock/edge-worlds.js';
import { SimulatedCluster } from '../../test/support/clock/simulated-cluster.js';
import { SimulatedWorld } from '../../test/support/clock/simulated-world.js';
import type { ClockRow } from '../clock.js';
import { ADDRESSES, nictWorld } from './clock-simulated.js';
import { percentile, rounded } from '../support/statistics.js';

const HOUR = 3600n * NS_PER_S;
const POLL = profiles['public-nict'].pollNs;
const ascending = (list: readonly number[]): number[] => [...list].sort((a, b) => a - b);

/** Compares the fitted rate with the true one over a day; `wander` gives the rate a minute later. */
function frequencyRow(
  kind: string,
  target: string,
  wander: (ppb: number, minute: number, unit: () => number) => number,
): ClockRow {
  const errors: number[] = [];
  for (let seed = 1; seed <= 4; seed++) {
    const simulated = nictWorld(seed, 8n * NS_PER_MS);
    let rate = 17_000;
    for (let minute = 0; minute < 24 * 60; minute++) {
      rate = wander(rate, minute, () => simulated.random.unit());
      simulated.ratePpb = BigInt(Math.round(rate));
      simulated.run(60n * NS_PER_S);
      const fitted = simulated.discipline.rate;
      if (minute > 240 && fitted !== null) errors.push(Math.abs(fitted.ratePpb - rate) / 1000);
    }
  }
  const sorted = ascending(errors);
  return {
    row: `frequency error, ${kind}`,
    unit: 'ppm',
    target,
    figures: { p50: rounded(percentile(sorted, 0.5)), p95: rounded(percentile(sorted, 0.95)) },
  };
}

/** A hypervisor pauses one of three nodes for 2 s without telling it, while samples of the reference are minutes apart. */
function pauseRow(): ClockRow {
  const seconds: number[] = [];
  for (let seed = 1; seed <= 20; seed++) {
    const cluster = new SimulatedCluster({
      seed,
      world: { profile: profiles['public-nict'], addresses: ADDRESSES },
    });
    const paused = cluster.node('osaka');
    const agreed = (): boolean =>
      cluster.states().every((state) => state === 'synchronised') && paused.reading().peers === 'agree';
    cluster.runUntil(agreed, 10n * 60n * NS_PER_S);
    const { epoch } = paused.reading();
    const resumes = cluster.node('tokyo').truth + 2n * NS_PER_S;
    paused.pause(2n * NS_PER_S);
    cluster.runUntil(() => paused.reading().epoch > epoch, 2n * POLL);
    seconds.push(Number(cluster.node('tokyo').truth - resumes) / 1e9);
  }
  const sorted = ascending(seconds);
  return {
    row: 'a virtual machine was paused for 2 s: its peers exclude it',
    unit: 's',
    target: '≤ 5',
    figures: { p50: rounded(percentile(sorted, 0.5)), max: rounded(sorted.at(-1) ?? Number.NaN) },
  };
}

/** Share of the reference's steps that its next samples reveal. */
function stepRow(ms: bigint, target: string): ClockRow {
  const noticed = [0, 0, 0];
  const worlds = 1000;
  for (let seed = 1; seed <= worlds; seed++) {
    const simulated = nictWorld(seed, 8n * NS_PER_MS);
    simulated.run(3n * HOUR);
    simulated.server().error = ms * NS_PER_MS;
    const before = simulated.events.length;
    noticed.forEach((share, samples) => {
      // The next request, and up to three more if its response leaves a step possible.
      simulated.run((POLL * 21n) / 20n + 3n * profiles['public-nict'].startPollNs + NS_PER_S);
      const told = simulated.events
        .slice(before)
        .some((e) => (e.kind === 'anomaly' && e.code === 'suspectSample') || e.kind === 'transition');
      if (told) noticed[samples] = share + 1;
    });
  }
  const percent = (count = 0): number => (100 * count) / worlds;
  return {
    row: `a step by ${ms.toString()} ms, public-nict profile, round trip 8 ms: noticed by the next sample`,
    unit: '%',
    target,
    figures: {
      noticed: percent(noticed[0]),
      withinTwo: percent(noticed[1]),
      withinThree: percent(noticed[2]),
    },
  };
}

function limitRow(): ClockRow {
  const simulated = nictWorld(7, 8n * NS_PER_MS);
  simulated.run(3n * HOUR);
  simulated.server().up = false;
  const start = simulated.mono;
  const { holdNs } = simulated.discipline.limits;
  let beyond = 0;
  let reading = simulated.reading();
  while (reading.state === 'synchronised' || reading.state === 'holdover') {
    if (halfWidthOf(reading) > holdNs) beyond++;
    simulated.run(NS_PER_S);
    reading = simulated.reading();
  }
  return {
    row: 'without a reference time is served until its bound reaches 50 ms, and not once beyond',
    unit: 'min',
    target: '0 beyond',
    figures: { servedFor: rounded(Number(simulated.mono - start) / 60e9), beyond },
  };
}

/** The labels of the seconds around a leap second, each once. */
function leapRow(change: 1 | -1): ClockRow {
  const july2027 = 1_814_400_000n;
  const table = withLeap(builtinLeapTable, july2027, 37 + change, july2027 + 10_000_000n, 'bench');
  const start = taiNs((july2027 + 37n - 60n) * NS_PER_S);
  const simulated = new SimulatedWorld({ seed: 3, table, start });
  const labels: string[] = [];
  let backward = 0;
  let last = 0n;
  simulated.run(
    70n * NS_PER_S,
    ({ state, best }) => {
      if (state !== 'synchronised' && state !== 'holdover') return;
      if (best <= last) backward++;
      last = best;
      const second = formatUtc(best, table).slice(11, 19);
      if (labels.at(-1) !== second) labels.push(second);
    },
    50,
  );
  const around = labels.slice(labels.indexOf('23:59:58'), labels.indexOf('00:00:00') + 1);
  const wanted = ['23:59:58', ...(change === 1 ? ['23:59:59', '23:59:60'] : []), '00:00:00'];
  return {
    row: `a leap second is ${change === 1 ? 'inserted' : 'left out'}: ${around.join(' ')}`,
    unit: '',
    target: wanted.join(' '),
    figures: { asWanted: around.join() === wanted.join() ? 1 : 0, backward },
  };
}

function promiseRow(checks: number): ClockRow {
  const outcome = nothingYet();
  for (let seed = 1; outcome.checks < checks; seed++) edgeWorld(seed, 1, outcome);
  return {
    row: 'truth inside [earliest, latest], worlds at the edge of the assumptions',
    unit: '',
    target: 'outside 0 of 10^6; half-width p95 ≤ 1.5 × that of the best sample',
    figures: {
      checks: outcome.checks,
      outside: outcome.outside,
      widthP95: rounded(percentileOf(outcome.ratios, 0.95)),
    },
  };
}

export function faultRows(print: (row: ClockRow) => void): void {
  const day = (minute: number): number => 17_000 + 300 * Math.sin((2 * Math.PI * minute) / 1440);
  print(frequencyRow('quiet oscillator: ±0.3 ppm a day', 'p95 ≤ 0.15', (_rate, minute) => day(minute)));
  print(
    frequencyRow(
      'noisy oscillator: a random walk of ±0.1 ppm a minute',
      'p95 ≤ 0.6',
      (rate, _minute, unit) => rate + 200 * (unit() - 0.5),
    ),
  );
  print(pauseRow());
  print(stepRow(5n, '100'));
  print(stepRow(2n, 'mostly; inside the bound'));
  print(limitRow());
  print(leapRow(1));
  print(leapRow(-1));
  print(promiseRow(1_000_000));
}
