/** The discipline of the host's clock is on record from the start, in order or not, and so is each change of it. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkHostClock } from '../../../../src/clock/index.js';
import type { ClockService } from '../../../../src/clock/index.js';
import type { NodeCore } from '../../../../src/node/node.js';
import type { ClockConfig } from '../../../../src/host/config/clock.js';
import { HostClockMonitor } from '../../../../src/host/timekeeping/host-clock.js';
import { chronydClient, chronydServer, chronyTest } from '../../../support/clock/chronyd-process.js';
import { until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';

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
