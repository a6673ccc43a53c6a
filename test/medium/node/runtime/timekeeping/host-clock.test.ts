/** Tests that a node records whether the host's clock is properly synchronised, at the start and at each change. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { checkHostClock } from '#clock/index.js';
import type { ClockService } from '#clock/index.js';
import { freePorts } from '#lab/ports.js';
import type { NodeCore } from '#node/core/node.js';
import type { ClockConfig } from '#node/runtime/config/clock.js';
import { HostClockMonitor } from '#node/runtime/timekeeping/host-clock.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { HOUR_MS } from '#base/time/types.js';
import {
  chronydClient,
  chronydServer,
  chronydWith,
  chronyTest,
} from '../../../../support/clock/chronyd-process.js';
import { until } from '../../../../support/cluster/until.js';
import { directoryFor } from '../../../../support/directory-for.js';

chronyTest('a healthy host clock is recorded at the start, and after each problem', async (t) => {
  const directory = directoryFor(t, 'taa-host-');
  const configuration = join(directory, 'chrony.conf');
  const bounded = (): void => writeFileSync(configuration, 'maxslewrate 5\n');
  const chronyd = await chronydClient(t, (await chronydServer(t)).port);
  const command = { host: '127.0.0.1', port: chronyd.commandPort };
  bounded();
  const asked = { address: command.host, port: command.port, configuration, rhoFloorPpb: 15_000 };
  await until('chronyd is synchronised', async () => (await checkHostClock(asked)).length === 0);

  const told: string[] = [];
  const watch = (): HostClockMonitor => {
    const started = new HostClockMonitor(
      { nodeCommands: { clockAnomaly: (code: string) => told.push(code) } } as unknown as NodeCore,
      // After five seconds the monitor reads the TAA clock; without a time there it compares nothing.
      { reading: () => ({ state: 'unsynchronised' }) } as unknown as ClockService,
      { hostClock: { chronyd: command, configuration }, rhoFloorPpb: 15_000 } as unknown as ClockConfig,
      { notify: ({ severity, code }) => told.push(`${severity} ${code}`) },
    );
    t.teardown(() => started.close());
    return started;
  };
  watch();
  await until('the first look', () => told.length > 0);
  t.deepEqual(told.splice(0), ['info HOST_CLOCK', 'hostClockInOrder']);

  writeFileSync(configuration, '');
  const host = watch();
  await until('the first look at another', () => told.length > 0);
  await host.check();
  bounded();
  await host.check();
  await host.check();
  t.deepEqual(told, ['warning HOST_CLOCK', 'hostSlewUnbounded', 'info HOST_CLOCK', 'hostClockInOrder']);
});

chronyTest('a chronyd without a source is a note for three hours, and then a warning', async (t) => {
  const configuration = join(directoryFor(t, 'taa-host-'), 'chrony.conf');
  writeFileSync(configuration, '');
  const chronyd = { host: '127.0.0.1', port: (await chronydWith(t)).commandPort };
  const logged: string[] = [];
  let nowMs = 0;
  const host = new HostClockMonitor(
    { nodeCommands: { clockAnomaly: () => undefined } } as unknown as NodeCore,
    { reading: () => ({ state: 'unsynchronised' }) } as unknown as ClockService,
    { hostClock: { chronyd, configuration }, rhoFloorPpb: 15_000 } as unknown as ClockConfig,
    { notify: ({ severity, message }) => message.includes('has no source') && logged.push(severity) },
    () => nowMs,
  );
  t.teardown(() => host.close());
  await until('an answer of chronyd', async () => {
    await host.check();
    return host.sentences().notes.length > 0;
  });
  t.regex(host.sentences().notes.join(), /^chronyd runs, but has no source/);
  t.regex(host.sentences().warnings.join(), /^.+chrony\.conf lets chronyd slew/);
  t.deepEqual(logged, ['info']);
  nowMs = 3 * HOUR_MS;
  await host.check();
  await host.check();
  t.deepEqual(logged, ['info', 'warning']);
  const later = host.sentences();
  t.deepEqual([later.notes.length, later.warnings.length], [0, 2]);
});

test("a host clock far from the TAA clock raises an alarm, but not under a laboratory's own calendar", async (t) => {
  const reading = { state: 'synchronised', mono: 0n, earliest: 0n, best: 0n, latest: 0n };
  const isAlarmed = async (hostClock: ClockConfig['hostClock']): Promise<boolean> => {
    let isCompared = false;
    const host = new HostClockMonitor(
      {
        nodeCommands: { clockAnomaly: () => undefined, clockComparison: () => (isCompared = true) },
      } as unknown as NodeCore,
      { reading: () => reading, leapTable: builtinLeapTable } as unknown as ClockService,
      { hostClock, rhoFloorPpb: 15_000 } as unknown as ClockConfig,
      { notify: () => undefined },
    );
    t.teardown(() => host.close());
    await until('a comparison', () => isCompared);
    return host.findings.some(({ code }) => code === 'hostClockWrong');
  };
  const [port = 0] = await freePorts(1);
  const inService = {
    chronyd: { host: '127.0.0.1', port },
    configuration: join(directoryFor(t), 'chrony.conf'),
  };
  t.deepEqual(await Promise.all([inService, null].map(isAlarmed)), [true, false]);
});
