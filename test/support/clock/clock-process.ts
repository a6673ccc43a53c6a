/**
 * Runs a clock in a process of its own, for tests that kill or stop it: `node clock-process.js PORT [MEMORY]`. Each line that it writes is a
 * JSON object: `{served}` (TAI, every few milliseconds while time is served), `{anomaly, mono}`, and `{resumed, serving}` after this
 * process was paused: when its main thread first read the clock again, and when the clock was synchronised.
 */

import { writeSync } from 'node:fs';
import { startClock } from '#clock/index.js';
import type { ClockReading } from '#base/time/types.js';

const LOOK_MS = 5;
const STOOD_STILL_NS = 1_000_000_000n;
const RETURN_TIMEOUT_NS = 5_000_000_000n;

const [port, memoryPath] = process.argv.slice(2);
// Written before anything else happens: what a killed process has said is known.
const say = (line: Readonly<Record<string, bigint | string>>): void => {
  const text = JSON.stringify(line, (_key, value: unknown) =>
    typeof value === 'bigint' ? String(value) : value,
  );
  writeSync(1, `${text}\n`);
};

const clock = await startClock({
  sources: [{ name: 'lab', host: '127.0.0.1', port: Number(port), role: 'reference' }],
  profile: 'lab',
  ...(memoryPath === undefined ? {} : { memoryPath }),
});
clock.on((event) => {
  if (event.kind === 'anomaly') say({ anomaly: event.code, mono: event.mono });
});

/** Without a pause, so that no reading between the two instants goes unseen. */
function watchReturn(first: ClockReading): void {
  let reading = first;
  while (reading.state !== 'synchronised' && reading.mono - first.mono < RETURN_TIMEOUT_NS)
    reading = clock.reading();
  say({ resumed: first.mono, serving: reading.mono });
}

let before = clock.reading();
setInterval(() => {
  const reading = clock.reading();
  const hasStoodStill = reading.mono - before.mono > STOOD_STILL_NS;
  if (hasStoodStill) watchReturn(reading);
  else if (reading.state === 'synchronised') say({ served: reading.best });
  // A stop that comes while this function runs must be seen by the next look.
  before = hasStoodStill ? clock.reading() : reading;
}, LOOK_MS);

// The test is gone: so is this process.
process.stdin.resume();
process.stdin.once('end', () => process.exit());
