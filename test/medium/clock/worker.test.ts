/** Tests that the worker thread of a real clock notices each change of the kernel's clock source. */

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { startClock, type ClockOptions } from '#clock/index.js';
import { until } from '../../support/clock/waiting.js';
import { directoryFor } from '../../support/directory-for.js';

/** A clock whose reference never answers. */
async function lonelyClock(t: ExecutionContext, options: Partial<ClockOptions>) {
  const server = createSocket('udp4').bind(0, '127.0.0.1');
  await once(server, 'listening');
  const source = { name: 'lab', host: '127.0.0.1', port: server.address().port, role: 'reference' } as const;
  const clock = await startClock({ sources: [source], profile: 'lab', ...options });
  t.teardown(() => clock.stop().then(() => void server.close()));
  return clock;
}

test('each change of the kernel’s clock source begins a new epoch, although nothing has paused the clock', async (t) => {
  const clocksourcePath = join(directoryFor(t), 'current_clocksource');
  writeFileSync(clocksourcePath, 'tsc\n');
  const clock = await lonelyClock(t, { clocksourcePath });
  const first = clock.reading().epoch;
  for (const clocksource of ['xen', 'tsc']) {
    const { epoch } = clock.reading();
    // Without truncating the file, because the clock would take an empty one for a further source.
    writeFileSync(clocksourcePath, `${clocksource}\n`, { flag: 'r+' });
    await until(`a new epoch with ${clocksource}`, () => clock.reading().epoch > epoch);
  }
  t.is(clock.reading().epoch, first + 2);
});
