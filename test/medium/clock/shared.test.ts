/** Tests how other threads read the clock's state from shared memory, also if the clock's worker stalls or dies, and the file that stores the state. */
import { createHash } from 'node:crypto';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import test from 'ava';
import { decodeMemory, encodeMemory, freshMemory } from '#clock/core/memory.js';
import type { ClockMemory } from '#clock/core/memory.js';
import { readingAt } from '#clock/core/reading.js';
import type { PublishedClockState } from '#clock/core/reading.js';
import { MemoryWriter, interpretMemory, loadMemory, memoryText } from '#clock/memory-file.js';
import { SharedStateReader, SharedStateWriter, createSharedState } from '#clock/shared-state.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { monoNs, taiNs } from '#base/time/types.js';
import type { ClockState } from '#base/time/types.js';
import { fixture } from '../../support/evidence/fixtures.js';
import { Random } from '../../support/clock/random.js';
import { directoryFor } from '../../support/directory-for.js';
import { runs } from '../../support/runs.js';

const T0 = 1_795_478_437_000_000_000n;
const second = 1_000_000_000n;

const limits = {
  samplesNeeded: 8,
  addressesNeeded: 1,
  staleAfterNs: 3n * second,
  syncNs: 100_000n,
  holdNs: 300_000n,
};

function published(n: bigint): PublishedClockState {
  return {
    state: 'synchronised',
    epoch: 3,
    samples: Number(n),
    known: {
      bound: { mono: monoNs(n), lo: T0 - 1_000n, hi: T0 + 1_000n, ratePpb: n, rhoPpb: n },
      overlay: { mono: monoNs(n), tai: taiNs(T0 + n), ratePpb: n, untilMono: monoNs(n), afterPpb: n },
      lastSampleMono: monoNs(n),
    },
    limits,
    leap: 'announced',
    unmonitored: true,
    anomaly: 'suspected',
    peers: 'agree',
    peerRounds: Number(n),
  };
}

test('readers see exactly the published clock state, with or without a known time', (t) => {
  const buffer = createSharedState();
  const writer = new SharedStateWriter(buffer);
  const reader = new SharedStateReader(buffer);
  t.is(reader.read().known, null);
  t.is(reader.read().state, 'unsynchronised');
  writer.publish(published(17n));
  t.deepEqual(reader.read(), published(17n));
  const unknown: PublishedClockState = {
    ...published(1n),
    state: 'quarantined',
    known: null,
    leap: 'infoStale',
    unmonitored: false,
  };
  writer.publish(unknown);
  t.deepEqual(reader.read(), unknown);
  writer.heartbeat(monoNs(99n));
  t.is(reader.heartbeat(), monoNs(99n));
});

test('when the count of writes comes round to 0 after years, readers go on seeing what is published', (t) => {
  const buffer = createSharedState();
  const writer = new SharedStateWriter(buffer);
  const reader = new SharedStateReader(buffer);
  const generation = new Int32Array(buffer, 0, 1);
  Atomics.store(generation, 0, -4);
  for (const [n, expected] of [-2, 0, 2].entries()) {
    writer.publish(published(BigInt(n)));
    t.is(Atomics.load(generation, 0), expected);
    t.deepEqual(reader.read(), published(BigInt(n)));
  }
});

test('a worker that died in the middle of a write leaves readers with the last whole state', (t) => {
  const buffer = createSharedState();
  const writer = new SharedStateWriter(buffer);
  const reader = new SharedStateReader(buffer);
  writer.publish(published(5n));
  t.is(reader.read().samples, 5);
  Atomics.add(new Int32Array(buffer, 0, 1), 0, 1);
  t.is(reader.read().samples, 5);
  // A reader that starts only now has no whole state and says that it knows nothing.
  t.is(new SharedStateReader(buffer).read().known, null);
});

// Serial: the other tests would hold this thread while the writer writes.
test.serial('under a writer that hardly rests, no reader ever sees half of a state', async (t) => {
  const buffer = createSharedState();
  const source = new URL('../../../src/clock/shared-state.js', import.meta.url).href;
  // The writer goes on until the reader has seen enough, since either may be kept from running.
  const progress = new Int32Array(new SharedArrayBuffer(4));
  const worker = new Worker(
    `import(${JSON.stringify(source)}).then(({ SharedStateWriter }) => {
      const { workerData, parentPort } = require('node:worker_threads');
      const writer = new SharedStateWriter(workerData.buffer);
      const end = Date.now() + 700;
      let n = 0n;
      while (Date.now() < end || Atomics.load(workerData.progress, 0) <= 10) {
        n++;
        writer.publish({ state: 'synchronised', epoch: 3, samples: Number(n), leap: 'announced', unmonitored: true, anomaly: 'none', peers: 'agree', peerRounds: Number(n), known: {
          bound: { mono: n, lo: 0n, hi: n, ratePpb: n, rhoPpb: n },
          overlay: { mono: n, tai: n, ratePpb: n, untilMono: n, afterPpb: n }, lastSampleMono: n } });
        // Twenty thousand times a second: a hundred times more often than the clock ever does.
        for (const next = process.hrtime.bigint() + 50_000n; process.hrtime.bigint() < next; );
      }
      parentPort.postMessage(Number(n));
    });`,
    { eval: true, workerData: { buffer, progress } },
  );
  const reader = new SharedStateReader(buffer);
  let torn = 0;
  let seen = 0;
  let last = -1;
  const done = new Promise<number>((resolve) => worker.once('message', resolve));
  let written = 0;
  void done.then((n) => (written = n));
  while (written === 0) {
    for (let i = 0; i < 2000; i++) {
      const { known, samples } = reader.read();
      if (samples === last || known === null) continue;
      last = samples;
      seen++;
      const n = BigInt(samples);
      const values: bigint[] = [
        known.bound.mono,
        known.bound.hi,
        known.bound.ratePpb,
        known.overlay.tai,
        known.overlay.afterPpb,
        known.lastSampleMono,
      ];
      if (values.some((value) => value !== n)) torn++;
    }
    Atomics.store(progress, 0, seen);
    await new Promise((resolve) => setImmediate(resolve));
  }
  await worker.terminate();
  t.is(torn, 0);
  t.true(seen > 10, `${seen} states seen of ${written}`);
});

test('without the worker, a reader’s bound grows and its state degrades, and it never claims more than the worker did', (t) => {
  const state: PublishedClockState = {
    ...published(0n),
    known: {
      bound: { mono: monoNs(0n), lo: T0 - 50_000n, hi: T0 + 50_000n, ratePpb: 0n, rhoPpb: 50_000n },
      overlay: { mono: monoNs(0n), tai: taiNs(T0), ratePpb: 0n, untilMono: monoNs(0n), afterPpb: 0n },
      lastSampleMono: monoNs(0n),
    },
  };
  // [seconds since the worker published, milliseconds since its last sign of life, expected state]
  const rows: [bigint, bigint, ClockState][] = [
    [0n, 0n, 'synchronised'],
    [1n, 0n, 'synchronised'],
    [1n, 700n, 'synchronised'],
    [1n, 701n, 'holdover'],
    [2n, 0n, 'holdover'],
    [4n, 0n, 'holdover'],
    [5n, 0n, 'holdover'],
    [6n, 0n, 'outOfTolerance'],
    [600n, 600_000n, 'outOfTolerance'],
  ];
  for (const [age, silence, expected] of rows) {
    const mono = monoNs(age * second);
    // The bound reaches the sync limit (100 µs) after one second and the hold limit (300 µs) after five.
    const reading = readingAt(state, mono, monoNs(mono - silence * 1_000_000n), builtinLeapTable, null);
    t.is(reading.state, expected, `${age.toString()} s old, silent for ${silence.toString()} ms`);
    t.is(reading.latest - reading.earliest, 100_000n + 2n * age * 50_000n);
  }
  for (const low of [
    'unsynchronised',
    'acquiring',
    'holdover',
    'outOfTolerance',
    'disrupted',
    'quarantined',
  ] as const) {
    const reading = readingAt({ ...state, state: low }, monoNs(0n), monoNs(0n), builtinLeapTable, null);
    t.is(reading.state, low);
  }
});

test('the bound widens to contain the served time', (t) => {
  const state: PublishedClockState = {
    ...published(0n),
    known: {
      bound: { mono: monoNs(0n), lo: T0 - 100n, hi: T0 + 100n, ratePpb: 0n, rhoPpb: 0n },
      overlay: {
        mono: monoNs(0n),
        tai: taiNs(T0 + 5_000n),
        ratePpb: 0n,
        untilMono: monoNs(0n),
        afterPpb: 0n,
      },
      lastSampleMono: monoNs(0n),
    },
  };
  const reading = readingAt(state, monoNs(0n), monoNs(0n), builtinLeapTable, null);
  t.is(reading.latest, reading.best);
  t.is(reading.earliest, taiNs(T0 - 100n));
  const floored = readingAt(state, monoNs(0n), monoNs(0n), builtinLeapTable, taiNs(T0 + 9_000n));
  t.is(floored.best, taiNs(T0 + 9_000n));
  t.is(floored.latest, taiNs(T0 + 9_000n));
});

const memory: ClockMemory = {
  driftPpb: -1234.5,
  highWaterTai: T0,
  epoch: 7,
  quarantined: true,
  rateHeld: false,
  disputed: true,
  released: 41,
  leapDoubt: {
    midnightPosix: 1_814_400_000n,
    why: 'contradiction',
    listHash: 'ab'.repeat(20),
    operator: 'insert',
  },
  leapEntries: [{ midnightPosix: 1_814_400_000n, change: 1 }],
  disruptions: [1n, 2n],
  sources: {
    nict: {
      budget: { milliTokens: 3_500n, updatedWallNs: T0 },
      backOff: { pollFactor: 4, notBefore: { '192.0.2.1': T0 } },
    },
  },
};
const host = { host: 'a', clocksource: 'tsc' };

test('the clock memory round-trips, and on another oscillator only its restrictions are kept', (t) => {
  t.deepEqual(interpretMemory(memoryText(memory, host), host, T0), { memory, problem: null });
  for (const other of [
    { host: 'b', clocksource: 'tsc' },
    { host: 'a', clocksource: 'hpet' },
  ]) {
    const loaded = interpretMemory(memoryText(memory, host), other, T0);
    t.deepEqual(loaded.memory, { ...memory, driftPpb: null });
    t.regex(loaded.problem ?? '', /drift was dropped/);
  }
});

test('the golden memories of all versions are read, the newest one is written as it stands', (t) => {
  const golden = (version: number): string =>
    readFileSync(fixture(`formats/clock/memory-v${version.toString()}`), 'utf8');
  t.is(memoryText(memory, host), golden(3));
  t.deepEqual(interpretMemory(golden(3), host, T0), { memory, problem: null });
  t.deepEqual(interpretMemory(golden(2), host, T0), {
    memory: { ...memory, leapEntries: [] },
    problem: null,
  });
  t.deepEqual(interpretMemory(golden(1), host, T0), {
    memory: { ...memory, leapDoubt: null, leapEntries: [] },
    problem: null,
  });
});

test('a memory of version 1 is read: no doubt about a leap second, and the last release is known', (t) => {
  const { leapDoubt, leapEntries, ...before } = memory;
  t.not(leapDoubt, null);
  t.is(leapEntries.length, 1);
  const body = `{"version":1,"host":"a","clocksource":"tsc","memory":${encodeMemory(before as ClockMemory)}}`;
  const text = `${body}\n${createHash('sha256').update(body).digest('hex')}\n`;
  t.deepEqual(interpretMemory(text, host, T0), {
    memory: { ...before, leapDoubt: null, leapEntries: [] },
    problem: null,
  });
  t.true(interpretMemory(text.replace('"version":1', '"version":4'), host, T0).memory.quarantined);
});

test('every flipped bit of the memory is noticed, and fails closed', (t) => {
  const text = memoryText(memory, host);
  for (let at = 0; at < text.length; at++) {
    const damaged = text.slice(0, at) + String.fromCharCode(text.charCodeAt(at) ^ 1) + text.slice(at + 1);
    const loaded = interpretMemory(damaged, host, T0);
    // The last character is the line end behind the checksum: it carries nothing.
    if (at === text.length - 1) continue;
    t.false(
      loaded.problem === null || !loaded.memory.quarantined || loaded.memory.epoch < 1_000_000,
      `at ${at}`,
    );
  }
});

test('random and mutated memories decode to null or to something sane', (t) => {
  const random = new Random(8);
  const text = encodeMemory(memory);
  t.deepEqual(decodeMemory(text), memory);
  t.deepEqual(decodeMemory(encodeMemory(freshMemory)), freshMemory);
  for (let i = 0; i < runs(100_000); i++) {
    const at = random.below(text.length);
    const mutated =
      text.slice(0, at) + String.fromCharCode(random.below(128)) + text.slice(at + random.below(3));
    const decoded = decodeMemory(mutated);
    if (
      decoded !== null &&
      !(decoded.epoch >= 0 && Object.values(decoded.sources).every((s) => s.backOff.pollFactor >= 1))
    ) {
      t.fail(mutated);
      return;
    }
  }
  for (const bad of [
    '',
    'null',
    '[]',
    '{}',
    '{"epoch":-1}',
    text.replace('"7"', '7').replace('"epoch":7', '"epoch":7.5'),
  ]) {
    t.is(decodeMemory(bad), null, bad);
  }
});

test('the clock memory file is replaced atomically; a missing directory is reported, and the next write retries', async (t) => {
  const directory = directoryFor(t, 'taa-memory-');
  const path = join(directory, 'clock-memory');
  const failures: Error[] = [];
  const written = (failure: Error | null): void => {
    if (failure !== null) failures.push(failure);
  };
  const writer = new MemoryWriter(path, host, written);
  for (let epoch = 1; epoch <= 50; epoch++) writer.write({ ...memory, epoch });
  await writer.flushed();
  t.is(loadMemory(path, host, T0).memory.epoch, 50);
  t.deepEqual(readdirSync(directory), ['clock-memory']);
  t.true(readFileSync(path, 'utf8').endsWith('\n'));
  t.deepEqual(failures, []);
  const lost = new MemoryWriter(join(directory, 'missing', 'x'), host, written);
  lost.write(memory);
  await lost.flushed();
  lost.write(memory);
  await lost.flushed();
  t.is(failures.length, 2);
  t.deepEqual(loadMemory(join(directory, 'none'), host, T0), { memory: freshMemory, problem: null });
});
