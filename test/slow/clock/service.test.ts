import { spawnSync } from 'node:child_process';
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  readdirSync,
  writeFileSync,
} from 'node:fs';
import { open } from 'node:fs/promises';
import { getPriority } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { createSocket } from 'node:dgram';
import test from 'ava';
import type { ExecutionContext } from 'ava';
import { ClockError, startClock } from '#clock/index.js';
import type { ClockEvent, ClockOptions, ClockService } from '#clock/index.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { startReferenceServer, type ReferenceServer } from '#lab/reference-server.js';
import { directoryFor } from '../../support/directory-for.js';
import { inState, until } from '../../support/clock/waiting.js';

interface Laboratory {
  readonly reference: ReferenceServer;
  readonly clock: ClockService;
  readonly events: ClockEvent[];
}

async function laboratory(t: ExecutionContext, options: Partial<ClockOptions> = {}): Promise<Laboratory> {
  const reference = await startReferenceServer();
  const clock = await startClock({
    sources: [{ name: 'lab', host: '127.0.0.1', port: reference.port, role: 'reference' }],
    profile: 'lab',
    ...options,
  });
  const events: ClockEvent[] = [];
  clock.on((event) => events.push(event));
  t.teardown(async () => {
    await clock.stop();
    await reference.stop();
  });
  return { reference, clock, events };
}

test('a cold clock synchronises, and reports TAA − reference with every sample', async (t) => {
  const { clock, events } = await laboratory(t);
  await until('synchronised', inState(clock, 'synchronised'));
  // Events travel by message, readings by shared memory: the reading may be first.
  const transitions = (): string[] =>
    events.flatMap((e) => (e.kind === 'transition' ? [`${e.from} → ${e.to}`] : []));
  await until('both transitions', () => transitions().length >= 2);
  t.deepEqual(transitions().slice(0, 2), ['unsynchronised → acquiring', 'acquiring → synchronised']);
  await until(
    'comparisons',
    () => events.filter((e) => e.kind === 'comparison' && e.state === 'synchronised').length >= 3,
  );
  for (const event of events) {
    if (event.kind !== 'comparison') continue;
    t.is(event.role, 'reference');
    t.true(event.uncertainty > 0n);
    t.is(event.taiMinusUtc, 37);
  }
  const [source] = (await clock.status()).sources;
  t.true((source?.accepted ?? 0) >= 8);
  t.true(clock.reading().unmonitored);
});

test('the clock’s thread has a higher priority than the other threads of its process', async (t) => {
  await laboratory(t);
  const nice = readdirSync('/proc/self/task').map((thread) => {
    const [, fields = ''] = readFileSync(`/proc/self/task/${thread}/stat`, 'utf8').split(') ');
    return Number(fields.split(' ')[16]);
  });
  // Only the superuser may, or an account whose limit lets it.
  const raised = process.getuid?.() === 0 ? [-15] : [];
  t.deepEqual(
    [...new Set(nice)].sort((a, b) => a - b),
    [...raised, getPriority()],
  );
});

test('a reference moved by 200 ms disrupts at its next sample, and raises the epoch', async (t) => {
  const { reference, clock, events } = await laboratory(t);
  await until('synchronised', inState(clock, 'synchronised'));
  const { epoch, samples } = clock.reading();
  reference.setOffset(200_000_000n);
  await until('disruption', () => clock.reading().epoch > epoch);
  const find = (): ClockEvent | undefined =>
    events.find((e) => e.kind === 'transition' && e.to === 'disrupted');
  await until('its event', () => find() !== undefined);
  const disruption = find();
  t.is(disruption?.kind === 'transition' ? disruption.reason : null, 'emptyIntersection');
  // At most the exchange that was under way when it moved was still accepted.
  const before = events.filter((e) => e.kind === 'comparison' && e.epoch === epoch && e.sample > samples);
  t.true(before.every((e) => e.kind === 'comparison' && e.offset < 100_000_000n));
  t.is(clock.reading().epoch, epoch + 1);
  await until('synchronised again', inState(clock, 'synchronised'));
  t.is(clock.reading().epoch, epoch + 1);
});

test('three disruptions within an hour latch quarantine, over a restart, until an operator releases it', async (t) => {
  const memoryPath = join(directoryFor(t), 'clock-memory');
  const { reference, clock } = await laboratory(t, { memoryPath });
  for (let move = 1n; move <= 3n; move++) {
    await until('synchronised', inState(clock, 'synchronised'));
    const { epoch } = clock.reading();
    reference.setOffset(move * 200_000_000n);
    await until('disruption', () => clock.reading().epoch > epoch);
  }
  t.is(clock.reading().state, 'quarantined');
  await clock.stop();
  const options: ClockOptions = {
    sources: [{ name: 'lab', host: '127.0.0.1', port: reference.port, role: 'reference' }],
    profile: 'lab',
    memoryPath,
  };
  const again = await startClock(options);
  t.teardown(() => again.stop());
  await until('published', () => again.reading().epoch > 4);
  t.is(again.reading().state, 'quarantined');
  again.release('latch', 1);
  await until('synchronised', inState(again, 'synchronised'));
});

test('a served time is never before one that was served, nor before the high-water mark of an earlier run', async (t) => {
  const memoryPath = join(directoryFor(t), 'clock-memory');
  const first = await laboratory(t, { memoryPath });
  // Far enough ahead that a busy host does not catch up with it.
  first.reference.setOffset(600_000_000_000n);
  await until('synchronised', inState(first.clock, 'synchronised'));
  await first.clock.stop();
  const events: ClockEvent[] = [];
  const second = await startClock({
    sources: [{ name: 'lab', host: '127.0.0.1', port: first.reference.port, role: 'reference' }],
    profile: 'lab',
    memoryPath,
  });
  second.on((event) => events.push(event));
  t.teardown(() => second.stop());
  first.reference.setOffset(0n);
  await until('the mark is noticed', () =>
    events.some((e) => e.kind === 'anomaly' && e.code === 'highWaterAhead'),
  );
  t.not(second.reading().state, 'synchronised');
  second.release('highWater', 1);
  await until('synchronised', inState(second, 'synchronised'));
  let last = second.reading();
  for (let i = 0; i < 20_000; i++) {
    const next = second.reading();
    t.false(
      next.best < last.best || next.earliest > next.best || next.best > next.latest,
      'went back or left its own bound',
    );
    last = next;
  }
});

test('a clean stop writes a high-water mark that covers the last served time', async (t) => {
  const memoryPath = join(directoryFor(t), 'clock-memory');
  const { clock } = await laboratory(t, { memoryPath });
  await until('synchronised', inState(clock, 'synchronised'));
  const { best } = clock.reading();
  await clock.stop();
  const mark = BigInt(/"highWaterTai":"(\d+)"/.exec(readFileSync(memoryPath, 'utf8'))?.[1] ?? 0);
  t.true(mark >= best, `${(best - mark).toString()} ns above the mark were served`);
});

test('a clock address that another program holds is reported at the start', async (t) => {
  const holder = createSocket('udp4');
  await new Promise<void>((resolve) => holder.bind(0, '127.0.0.1', resolve));
  t.teardown(() => holder.close());
  const listen = { host: '127.0.0.1', port: holder.address().port };
  const { events } = await laboratory(t, { peering: { listen, peers: [], votes: true } });
  await t.notThrowsAsync(
    until('the report', () => events.some((e) => e.kind === 'anomaly' && e.code === 'peerSocketFailed')),
  );
});

// Serial: it blocks this thread, for which the worker waits, because its memory is written here.
test.serial('a start that takes long is no pause of the clock’s thread', async (t) => {
  const reference = await startReferenceServer();
  t.teardown(() => reference.stop());
  const starting = startClock({
    sources: [{ name: 'lab', host: '127.0.0.1', port: reference.port, role: 'reference' }],
    profile: 'lab',
  });
  for (const end = performance.now() + 2_000; performance.now() < end;);
  const clock = await starting;
  const told: string[] = [];
  clock.on((event) => told.push(event.kind === 'anomaly' ? event.code : event.kind));
  t.teardown(() => clock.stop());
  await until('samples', () => told.includes('comparison'));
  t.false(told.includes('processPaused') || told.includes('workerStalled'), told.join());
});

test('a restart labels time with a second that an operator entered, before the log says it again', async (t) => {
  const memoryPath = join(directoryFor(t), 'clock-memory');
  const list = { ...builtinLeapTable, updatedPosix: 1_690_000_000n, expiresPosix: 1_700_000_000n };
  const entries = [{ midnightPosix: 1_704_067_200n, change: 1 }] as const;
  const first = await laboratory(t, { memoryPath, leap: { list, entries } });
  await until('synchronised', inState(first.clock, 'synchronised'));
  await first.clock.stop();
  const { clock } = await laboratory(t, { memoryPath, leap: { list, entries: [] } });
  clock.setLeap({ list, entries: [] });
  await until('synchronised', inState(clock, 'synchronised'));
  t.is(clock.reading().taiMinusUtc, 38);
  t.is(clock.leapTable.entries.at(-1)?.taiMinusUtc, 38);
});

test('a damaged memory starts the clock quarantined, and says so', async (t) => {
  const memoryPath = join(directoryFor(t), 'clock-memory');
  const { clock } = await laboratory(t, { memoryPath });
  await until('synchronised', inState(clock, 'synchronised'));
  await clock.stop();
  writeFileSync(
    memoryPath,
    readFileSync(memoryPath, 'utf8').replace('"quarantined":false', '"quarantined":true '),
  );
  const { clock: damaged, events } = await laboratory(t, { memoryPath });
  await until('report', () => events.some((e) => e.kind === 'anomaly' && e.code === 'memoryRejected'));
  await t.notThrowsAsync(until('quarantined', inState(damaged, 'quarantined')));
});

test('a memory that is gone from a node that has run before starts the clock quarantined, and says so', async (t) => {
  const memoryPath = join(directoryFor(t), 'clock-memory');
  const { clock, events } = await laboratory(t, { memoryPath, hasRunBefore: true });
  await until('report', () => events.some((e) => e.kind === 'anomaly' && e.code === 'memoryRejected'));
  await until('quarantined', inState(clock, 'quarantined'));
  t.true(existsSync(memoryPath), 'and is there again, with the latch');
});

test('garbage datagrams at the server and forged answers change nothing', async (t) => {
  const { reference, clock, events } = await laboratory(t);
  await until('synchronised', inState(clock, 'synchronised'));
  const socket = createSocket('udp4');
  for (let i = 0; i < 300; i++) {
    const junk = new Uint8Array((i * 7) % 300).map((_, at) => (at * 31 + i * 17) & 0xff);
    socket.send(junk, reference.port, '127.0.0.1');
  }
  const { samples } = clock.reading();
  await until('further samples', () => clock.reading().samples > samples + 4);
  socket.close();
  t.is(clock.reading().state, 'synchronised');
  t.false(events.some((e) => e.kind === 'transition' && e.to === 'disrupted'));
});

test('a dead worker: within two seconds holdover at best, and the bound grows by ρ alone', async (t) => {
  const { clock } = await laboratory(t);
  // On a busy host the served time may lie outside the bound for a while, which is then told wider than it is.
  await until('synchronised, with the served time inside the bound', () => {
    const { state, earliest, best, latest } = clock.reading();
    return state === 'synchronised' && earliest < best && best < latest;
  });
  await clock.stop();
  const first = clock.reading();
  await until('holdover', inState(clock, 'holdover'), 2_000);
  const second = clock.reading();
  const grown = second.latest - second.earliest - (first.latest - first.earliest);
  const exact = (2n * (second.mono - first.mono) * BigInt(first.rhoPpb)) / 1_000_000_000n;
  t.true(grown >= exact - 2n && grown <= exact + 2n, `${grown.toString()} against ${exact.toString()}`);
  await t.throwsAsync(clock.status(), { instanceOf: ClockError, code: 'CLOCK_WORKER_FAILED' });
});

test('a worker that ends by itself says where it failed', async (t) => {
  const { clock, events } = await laboratory(t);
  clock.setPeers({ peers: null, votes: true } as never);
  const ends = (): string[] =>
    events.flatMap((e) => (e.kind === 'anomaly' && e.code === 'workerStopped' ? [e.detail] : []));
  await until('its end', () => ends().length > 0);
  t.regex(ends()[0] ?? '', /^the clock worker ended by itself.* TypeError: .*null.*\n +at .*worker\.[jt]s/);
});

test('a stop does not wait for a name server that is silent', async (t) => {
  const clock = await startClock({
    sources: [{ name: 'lab', host: '127.0.0.1', port: 9, role: 'reference' }],
    profile: 'lab',
    peering: { listen: { host: '127.0.0.1', port: 0 }, peers: [], votes: true },
  });
  // All threads that look names up wait for somebody who writes here.
  const pipe = join(directoryFor(t), 'pipe');
  t.is(spawnSync('mkfifo', [pipe]).status, 0);
  const waiting = Array.from({ length: 4 }, () => open(pipe, 'r'));
  clock.setPeers({ peers: [{ name: 'n2', host: 'localhost', port: 9, votes: true }], votes: true });
  await clock.status();
  const stopped = clock.stop().then(() => 'stopped');
  const outcome = await Promise.race([stopped, delay(120_000, 'waits', { ref: false })]);
  const writer = openSync(pipe, 'w');
  for (const file of await Promise.all(waiting)) await file.close();
  closeSync(writer);
  t.is(outcome, 'stopped');
  await stopped;
});

test('readings are cheap: no message to the worker, a few looks at the monotonic clock', async (t) => {
  const { clock } = await laboratory(t);
  await until('synchronised', inState(clock, 'synchronised'));
  const nsOf = (work: () => unknown): number => {
    const start = process.hrtime.bigint();
    for (let i = 0; i < 1_000; i++) work();
    return Number(process.hrtime.bigint() - start) / 1_000;
  };
  let reading = Infinity;
  let look = Infinity;
  for (let round = 0; round < 200; round++) {
    reading = Math.min(
      reading,
      nsOf(() => clock.reading()),
    );
    look = Math.min(
      look,
      nsOf(() => process.hrtime.bigint()),
    );
  }
  // In turns, so that the speed of the machine cancels out. A round trip to another thread costs hundreds of looks.
  t.log(`${reading.toFixed(0)} ns a reading, ${look.toFixed(0)} ns a look`);
  t.true(reading < 100 * look);
});

test('a memory that cannot be written is told once, and that it can again; the clock goes on', async (t) => {
  const place = join(directoryFor(t), 'not-there-yet');
  const { clock, events } = await laboratory(t, { memoryPath: join(place, 'memory') });
  const told = (): string[] =>
    events.flatMap((e) => (e.kind === 'anomaly' && e.code.startsWith('persist') ? [e.code] : []));
  await until('synchronised', inState(clock, 'synchronised'));
  await until('report', () => told().length > 0);
  // A serving clock writes about once a second.
  await new Promise((resolve) => setTimeout(resolve, 3_000));
  t.deepEqual(told(), ['persistFailed']);
  mkdirSync(place);
  await until('that it can again', () => told().length > 1);
  t.deepEqual(told(), ['persistFailed', 'persistRecovered']);
});

test('a reference in its own thread can be moved, silenced and restarted', async (t) => {
  const reference = await startReferenceServer({
    key: { id: 3, secret: new Uint8Array(32).fill(7) },
  });
  t.teardown(() => reference.stop());
  const clock = await startClock({
    sources: [
      {
        name: 'lab',
        host: '127.0.0.1',
        port: reference.port,
        role: 'reference',
        refid: 'LAB',
        key: { id: 3, secret: new Uint8Array(32).fill(7) },
      },
    ],
    profile: 'lab',
  });
  t.teardown(() => clock.stop());
  const events: ClockEvent[] = [];
  clock.on((event) => events.push(event));
  await until('synchronised', inState(clock, 'synchronised'));
  await until('an authenticated comparison', () =>
    events.some((e) => e.kind === 'comparison' && e.authenticated),
  );
  const { port } = reference;
  await reference.stop();
  await until('holdover', inState(clock, 'holdover'));
  await reference.start();
  t.is(reference.port, port);
  await until('synchronised again', inState(clock, 'synchronised'));
  const { epoch } = clock.reading();
  reference.setOffset(-200_000_000n);
  await until('disruption', () => clock.reading().epoch > epoch);
  reference.setKiss('RATE');
  await until('kiss', () => events.some((e) => e.kind === 'kod' && e.code === 'RATE'));
  const second = await t.throwsAsync(startReferenceServer({ port }), {
    instanceOf: ClockError,
  });
  t.is(second.code, 'CLOCK_REFERENCE_UNAVAILABLE');
});

test('options that cannot work are refused with the reason', async (t) => {
  const lab = { name: 'lab', host: '127.0.0.1', port: 123, role: 'reference' } as const;
  const cases: [string, ClockOptions, RegExp][] = [
    ['no reference', { sources: [{ ...lab, role: 'monitor' }], profile: 'lab' }, /role reference/],
    ['no source', { sources: [], profile: 'lab' }, /role reference/],
    ['same name', { sources: [lab, lab], profile: 'lab' }, /share the name lab/],
    ['port', { sources: [{ ...lab, port: 0 }], profile: 'lab' }, /port 0/],
    ['refid', { sources: [{ ...lab, refid: 'UTC(NICT)' }], profile: 'lab' }, /1 to 4 ASCII letters/],
  ];
  for (const [name, options, reason] of cases) {
    const error = await t.throwsAsync(startClock(options), { instanceOf: ClockError }, name);
    t.is(error.code, 'CLOCK_CONFIG_INVALID', name);
    t.regex(error.message, reason, name);
  }
});

test('a port in use is said clearly', async (t) => {
  const { reference } = await laboratory(t);
  const error = await t.throwsAsync(startReferenceServer({ port: reference.port }), {
    instanceOf: ClockError,
  });
  t.is(error.code, 'CLOCK_REFERENCE_UNAVAILABLE');
  t.regex(error.message, /choose another port/);
});
