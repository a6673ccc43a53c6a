/** Tests how a node's clock reacts when its process is killed or stopped, its worker thread is blocked, or its machine is paused. */

import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { existsSync, openSync, readFileSync, writeFileSync, writeSync, closeSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import test from 'ava';
import type { ExecutionContext } from 'ava';
import { startClock } from '#clock/index.js';
import type { ClockEvent, ClockOptions, ClockService } from '#clock/index.js';
import { startReferenceServer } from '#lab/reference-server.js';
import { BLOCKING_ROUNDS, blockedWorker, briefSuspend } from '../../support/cluster/builds/alterations.js';
import { alteredBuild } from '../../support/cluster/builds/altered-build.js';
import { fixture } from '../../support/evidence/fixtures.js';
import { directoryFor } from '../../support/directory-for.js';
import { until } from '../../support/clock/waiting.js';

const MS = 1_000_000n;

async function referencePort(t: ExecutionContext): Promise<number> {
  const reference = await startReferenceServer();
  t.teardown(() => reference.stop());
  return reference.port;
}

type Line = Readonly<Record<string, string>>;

class ClockProcess {
  readonly exited: Promise<void>;
  readonly #child: ChildProcess;
  /** It writes into a file, which takes everything at once and keeps it after a kill. */
  readonly #output: string;

  constructor(t: ExecutionContext, port: number, ...memoryPath: readonly string[]) {
    const program = fileURLToPath(new URL('../../support/clock/clock-process.js', import.meta.url));
    this.#output = join(directoryFor(t), 'output');
    const output = openSync(this.#output, 'w');
    this.#child = spawn(process.execPath, [program, String(port), ...memoryPath], {
      stdio: ['pipe', output, 'inherit'],
    });
    closeSync(output);
    this.exited = new Promise((resolve) => this.#child.once('exit', () => resolve()));
    t.teardown(() => this.#child.kill('SIGKILL'));
  }

  get lines(): readonly Line[] {
    const whole = readFileSync(this.#output, 'utf8').split('\n').slice(0, -1);
    return whole.map((line) => JSON.parse(line) as Line);
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Lines that say this. */
  saying(key: string): readonly Line[] {
    return this.lines.filter((line) => key in line);
  }
}

test('a clock that is killed has served nothing above the mark that it wrote, and its successor serves nothing below it', async (t) => {
  // The mark only holds if a write takes less than a second, which a disk that other tests use does not promise.
  const memoryPath = join(directoryFor(t, 'taa-', existsSync('/dev/shm') ? '/dev/shm' : undefined), 'memory');
  const port = await referencePort(t);
  const first = new ClockProcess(t, port, memoryPath);
  // Well past the writes that its start makes.
  await until('it has served for three seconds', () => {
    const served = first.saying('served');
    return BigInt(served.at(-1)?.['served'] ?? 0) - BigInt(served[0]?.['served'] ?? 0) > 3000n * MS;
  });
  const markOnDisk = (): bigint =>
    BigInt(/"highWaterTai":"(\d+)"/.exec(readFileSync(memoryPath, 'utf8'))?.[1] ?? 0);
  // A mark may be written after the last reading, so its lead is judged by a reading that is certainly later.
  const earlierMark = markOnDisk();
  const said = first.saying('served').length;
  await until('a later reading', () => first.saying('served').length > said + 1);
  first.signal('SIGKILL');
  await first.exited;
  const last = BigInt(first.saying('served').at(-1)?.['served'] ?? 0);
  const mark = markOnDisk();
  t.true(mark >= last, `${((last - mark) / MS).toString()} ms above the mark were served`);
  t.true(earlierMark - last <= 2000n * MS, 'no further ahead than the lease');

  const second = new ClockProcess(t, port, memoryPath);
  await until('the successor serves', () => second.saying('served').length > 0);
  t.true(BigInt(second.saying('served')[0]?.['served'] ?? 0) >= mark);
  t.false(
    second.saying('anomaly').some((line) => line['anomaly'] === 'highWaterAhead'),
    'a lease is no poisoned mark',
  );
});

test('a process that stood still says so when it goes on, before its clock is synchronised again', async (t) => {
  const clock = new ClockProcess(t, await referencePort(t));
  await until('synchronised', () => clock.saying('served').length > 0);
  clock.signal('SIGSTOP');
  await sleep(2_000);
  // A busy host may have made it stand still before.
  const before = clock.lines.length;
  const since = (): readonly Line[] => clock.lines.slice(before);
  const resumed = process.hrtime.bigint();
  clock.signal('SIGCONT');
  const paused = (): Line | undefined => since().find((line) => line['anomaly'] === 'processPaused');
  const returned = (): Line | undefined => since().find((line) => 'resumed' in line);
  await until('both sides', () => paused() !== undefined && returned() !== undefined);
  const back = returned();
  const noticed = BigInt(paused()?.['mono'] ?? 0);
  const after = noticed - resumed;
  t.log(
    `noticed after ${(Number(after) / 1e6).toFixed(1)} ms, synchronised ${(Number(BigInt(back?.['serving'] ?? 0) - noticed) / 1e6).toFixed(1)} ms later`,
  );
  t.true(after > 0n, `${after.toString()} ns`);
  t.true(BigInt(back?.['serving'] ?? 0) >= noticed, 'no reading was synchronised before');
});

async function laboratory(
  t: ExecutionContext,
  start: typeof startClock,
  options: Partial<ClockOptions> = {},
): Promise<{ clock: ClockService; events: ClockEvent[] }> {
  const clock = await start({
    sources: [{ name: 'lab', host: '127.0.0.1', port: await referencePort(t), role: 'reference' }],
    profile: 'lab',
    ...options,
  });
  t.teardown(() => clock.stop());
  const events: ClockEvent[] = [];
  clock.on((event) => events.push(event));
  await until('synchronised', () => clock.reading().state === 'synchronised');
  return { clock, events };
}

test('a hypervisor that paused the machine disrupts the clock before anything more is served', async (t) => {
  const page = join(directoryFor(t), 'vmclock0');
  const head = new Uint8Array(readFileSync(fixture('formats/clock/vmclock')));
  writeFileSync(page, head);
  const { clock, events } = await laboratory(t, startClock, { vmClockPath: page });
  const { epoch } = clock.reading();
  await sleep(300);
  t.is(clock.reading().epoch, epoch, 'a marker that stays says nothing');

  // The same page, as a device is: not a new file in its place.
  const device = openSync(page, 'r+');
  writeSync(device, new Uint8Array([(head[0x10] ?? 0) + 1]), 0, 1, 0x10);
  closeSync(device);
  await until('a new epoch', () => clock.reading().epoch === epoch + 1);
  const disruption = (): ClockEvent | undefined =>
    events.find((e) => e.kind === 'transition' && e.to === 'disrupted');
  await until('its event', () => disruption() !== undefined);
  t.like(disruption(), { reason: 'machineDisrupted', from: 'synchronised' });
  await until('synchronised again, by fresh samples', () => clock.reading().state === 'synchronised');
  t.is(clock.reading().epoch, epoch + 1);
});

test('a change of the kernel’s clock source restarts the clock, and its memory is stored for the new source', async (t) => {
  const where = directoryFor(t);
  const clocksourcePath = join(where, 'current_clocksource');
  const memoryPath = join(where, 'memory');
  writeFileSync(clocksourcePath, 'tsc\n');
  const { clock, events } = await laboratory(t, startClock, { clocksourcePath, memoryPath });
  const { epoch } = clock.reading();
  // Without truncating it: the clock would take an empty file for a third counter.
  writeFileSync(clocksourcePath, 'hpet\n', { flag: 'r+' });
  await until('a new epoch', () => clock.reading().epoch === epoch + 1);
  await until('its event', () => events.some((e) => e.kind === 'transition' && /by hpet now/.test(e.detail)));
  await until('synchronised again', () => clock.reading().state === 'synchronised');
  await clock.stop();
  t.regex(readFileSync(memoryPath, 'utf8'), /"clocksource":"hpet"/);
});

test('a suspend of a thirtieth of a second is detected', async (t) => {
  const build = alteredBuild([briefSuspend], ['src']);
  t.teardown(() => build.remove());
  const entry = pathToFileURL(join(build.directory, 'dist/src/clock/index.js')).href;
  const { startClock: startAltered } = (await import(entry)) as { startClock: typeof startClock };
  const { events } = await laboratory(t, startAltered);
  await until('it is noticed', () => events.some((e) => e.kind === 'transition' && e.reason === 'suspended'));
  t.is(events.filter((e) => e.kind === 'transition' && e.to === 'disrupted').length, 1);
});

test('while the clock worker is blocked, the service reports it and is in holdover at best', async (t) => {
  const build = alteredBuild([blockedWorker], ['src']);
  const released = join(build.directory, 'dist/src/clock/released');
  t.teardown(() => build.remove());
  const entry = pathToFileURL(join(build.directory, 'dist/src/clock/index.js')).href;
  const { startClock: startAltered } = (await import(entry)) as { startClock: typeof startClock };
  const { clock, events } = await laboratory(t, startAltered);
  const blocked = process.hrtime.bigint();
  events.length = 0;
  clock.requestPeerRounds(BLOCKING_ROUNDS);
  const stall = (): ClockEvent | undefined =>
    events.find((e) => e.kind === 'anomaly' && e.code === 'workerStalled');
  await until('the stall', () => stall() !== undefined);
  t.is(clock.reading().state, 'holdover');
  const after = (stall()?.mono ?? 0n) - blocked;
  t.log(`seen after ${(Number(after) / 1e6).toFixed(0)} ms`);
  writeFileSync(released, '');
  await until('it goes on', () => clock.reading().state === 'synchronised');
  await until('and says that it stood still', () =>
    events.some((e) => e.kind === 'anomaly' && e.code === 'processPaused'),
  );
});
