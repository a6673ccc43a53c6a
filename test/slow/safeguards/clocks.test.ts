/** Tests that the operator is warned when the monitors or the frequency standard of a clock fail while the clock goes on serving. */

import test from 'ava';
import { profiles } from '#clock/core/profile.js';
import { ClockAlarms } from '#node/runtime/timekeeping/alarms.js';
import { MINUTE, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { SimulatedWorld, type SimulatedServer } from '../../support/clock/simulated-world.js';
import { checkSafeguard } from '../../support/safeguards.js';

type Row = readonly [
  failure: string,
  source: 'ptb' | 'standard',
  change: Partial<SimulatedServer>,
  minutes: number,
  finding: RegExp,
  minutesToEnd?: number,
];

const rows: readonly Row[] = [
  [
    'a monitor that is away',
    'ptb',
    { up: false },
    65,
    /CLOCK_MONITOR_SILENT: the monitor ptb .* UDP port 4123/,
  ],
  ['a monitor that has lost its own time', 'ptb', { leap: 3 }, 65, /CLOCK_MONITOR_SILENT: the monitor ptb/],
  [
    'a monitor with a wrong time',
    'ptb',
    { error: 900n * NS_PER_MS },
    20,
    /CLOCK_CONTRADICTED: the monitor ptb/,
  ],
  ['a standard that is away', 'standard', { up: false }, 6, /CLOCK_STANDARD: .* has not answered/],
  [
    'a standard that fell back to a crystal',
    'standard',
    { stratum: 10 },
    6,
    /CLOCK_STANDARD: .* not as declared/,
    24 * 60 + 6,
  ],
];

for (const [failure, source, change, minutes, finding, minutesToEnd = minutes] of rows)
  test(`${failure} is reported within ${minutes} minutes, and until the repair`, (t) =>
    checkSafeguard(t, finding, ({ logger }) => {
      const world = new SimulatedWorld({
        seed: 1,
        monitors: ['ptb'],
        profile: profiles['public-nict'],
        addresses: ['192.0.2.1', '192.0.2.2'],
        ...(source === 'standard' && { standardPpb: 100n }),
      });
      const server = Object.assign(world.server(source), { authenticated: true });
      const sound = { ...server };
      const alarms = new ClockAlarms(logger, world.mono);
      const runWith = (state: Partial<SimulatedServer>, duration = minutes): void => {
        Object.assign(server, state);
        world.run(BigInt(duration) * MINUTE);
        const status = {
          ...world.discipline.status(),
          workerDelayMs: 0,
          negotiatedPorts: new Map([['ptb', 4123]]),
        };
        alarms.update(status, world.mono, world.truth - 37n * NS_PER_S);
        t.regex(world.reading().state, /^(synchronised|holdover)$/);
      };
      world.run(20n * MINUTE);
      runWith(sound);
      return { fail: () => runWith(change), repair: () => runWith(sound, minutesToEnd) };
    }));
