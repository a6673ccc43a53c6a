/**
 * Tests a node's clock against a real chronyd on loopback. chronyd serves this host's CLOCK_REALTIME and never adjusts it (`-x`), so the
 * test knows the true time to a few hundred nanoseconds without NTP.
 */
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { startClock, measureWallOffsetRange } from '#clock/index.js';
import type { ClockEvent, ClockOptions, ClockService } from '#clock/index.js';
import { profiles } from '#clock/core/profile.js';
import { halfWidthOf } from '#clock/core/reading.js';
import { makeSample } from '#clock/core/sample.js';
import type { Sample } from '#clock/core/sample.js';
import { validateResponse } from '#clock/core/packet-tests.js';
import { sendNtpRequest } from '#clock/exchange.js';
import { unprotected } from '#clock/protection.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import {
  KEY,
  chronyTest,
  chronydServer,
  chronydWith,
  freePort,
} from '../../support/clock/chronyd-process.js';
import { inState, until } from '../../support/clock/waiting.js';

async function started(
  t: ExecutionContext,
  options: ClockOptions,
): Promise<{ clock: ClockService; events: ClockEvent[] }> {
  const clock = await startClock(options);
  t.teardown(() => clock.stop());
  const events: ClockEvent[] = [];
  clock.on((event) => events.push(event));
  return { clock, events };
}

/** TAI − monotonic of this host, as a range: where the millisecond of the wall clock changes is where it is known. */
function truthRange(): { lo: bigint; hi: bigint } {
  let lo = -(2n ** 63n);
  let hi = 2n ** 63n;
  // A busy host interrupts the look at just the wrong moments: then it takes longer.
  const end = process.hrtime.bigint() + 5_000_000_000n;
  for (;;) {
    const before = process.hrtime.bigint();
    const wall = BigInt(Date.now()) * 1_000_000n + 37_000_000_000n;
    const after = process.hrtime.bigint();
    if (wall - after > lo) lo = wall - after;
    if (wall + 1_000_000n - before < hi) hi = wall + 1_000_000n - before;
    if (hi - lo < 20_000n || after > end) return { lo, hi };
  }
}

chronyTest('10^4 readings against chronyd: the truth is in every one of them', async (t) => {
  const server = await chronydServer(t);
  const { clock } = await started(t, {
    sources: [{ name: 'chronyd', host: '127.0.0.1', port: server.port, role: 'reference' }],
    profile: 'lab',
  });
  await until('synchronised', inState(clock, 'synchronised'));
  const before = truthRange();
  let outside = 0;
  let wrongState = 0;
  let widest = 0n;
  for (let i = 0; i < 10_000; i++) {
    const reading = clock.reading();
    // Readings beyond what is known of the truth on both sides count as outside, to the nanosecond.
    if (reading.earliest > reading.mono + before.hi || reading.latest < reading.mono + before.lo) outside++;
    if (reading.state !== 'synchronised' && reading.state !== 'holdover') wrongState++;
    if (halfWidthOf(reading) > widest) widest = halfWidthOf(reading);
    if (i % 10 === 0) await new Promise((resolve) => setTimeout(resolve, 1));
  }
  const after = truthRange();
  t.true(
    before.lo <= after.hi && after.lo <= before.hi,
    'this host’s own clock was set during the test: repeat it',
  );
  t.is(outside, 0);
  t.is(wrongState, 0);
  t.true(after.hi - after.lo < 100_000n, 'the truth must be known better than what it judges');
  t.log(`truth known to ${(before.hi - before.lo).toString()} ns; widest half-width ${widest.toString()} ns`);
});

const SHARP_NS = 2_000n;

/**
 * TAI − monotonic of this host as sharply as it can be told: each look is another range around the same constant. On a busy host
 * most looks are interrupted, so it goes on until one was not.
 */
function sharpTruth(): { lo: bigint; hi: bigint } {
  let { lo, hi } = measureWallOffsetRange();
  const deadline = performance.now() + 5_000;
  for (let i = 0; i < 50 || (hi - lo > SHARP_NS && performance.now() < deadline); i++) {
    const look = measureWallOffsetRange();
    if (look.lo > lo) lo = look.lo;
    if (look.hi < hi) hi = look.hi;
  }
  return { lo: lo + 37_000_000_000n, hi: hi + 37_000_000_000n };
}

chronyTest(
  '10^4 single exchanges with chronyd: none is off by more than half of its round trip',
  async (t) => {
    const server = await chronydServer(t);
    const before = sharpTruth();
    const limits = { profile: profiles.lab, refid: null, nearLeap: () => false };
    const question = {
      address: '127.0.0.1',
      family: 4,
      port: server.port,
      protect: unprotected,
      windowMs: 1000,
    } as const;
    const samples: Sample[] = [];
    const exchange = (): Promise<void> =>
      new Promise((resolve) => {
        sendNtpRequest(question, {
          onAnswer: (answer) => {
            const judgement = validateResponse(answer, limits);
            if (judgement.kind === 'accepted')
              samples.push(makeSample(answer, judgement.decoded, judgement.times, builtinLeapTable));
            resolve();
          },
          onSilence: resolve,
        });
      });
    while (samples.length < 10_000) await exchange();
    const after = sharpTruth();
    t.true(
      before.lo <= after.hi && after.lo <= before.hi,
      'this host’s own clock was set during the test: repeat it',
    );
    t.true(before.hi - before.lo <= SHARP_NS, `truth known to ${(before.hi - before.lo).toString()} ns`);
    const truth = (before.lo + before.hi) / 2n;
    const unknown = (before.hi - before.lo) / 2n + 1n;
    const off = ({ theta }: Sample): bigint => (theta > truth ? theta - truth : truth - theta);
    t.deepEqual(
      samples.filter((sample) => off(sample) > sample.delay / 2n + unknown),
      [],
    );
    const [errors, delays] = [samples.map(off), samples.map(({ delay }) => delay)].map((list) =>
      list.sort((a, b) => Number(a - b)),
    );
    t.log(
      `truth known to ${(2n * unknown).toString()} ns; median error ${errors?.[5000]} ns, round trip ${delays?.[5000]} ns`,
    );
  },
);

chronyTest(
  'chronyd stops: the bound grows by exactly ρ, the clock refuses at the limit, and resumes',
  async (t) => {
    const server = await chronydServer(t);
    const rho = 1_000_000n;
    const { clock } = await started(t, {
      sources: [{ name: 'chronyd', host: '127.0.0.1', port: server.port, role: 'reference' }],
      profile: 'lab',
      rho: { floorPpb: rho },
      limits: { syncNs: 8_000_000n, holdNs: 9_000_000n },
    });
    await until('synchronised', inState(clock, 'synchronised'));
    await server.stop();
    await until('holdover', inState(clock, 'holdover'));
    const first = clock.reading();
    await new Promise((resolve) => setTimeout(resolve, 1000));
    const second = clock.reading();
    t.is(second.samples, first.samples);
    const grown = second.latest - second.earliest - (first.latest - first.earliest);
    const exact = (2n * (second.mono - first.mono) * rho) / 1_000_000_000n;
    t.true(
      grown >= exact - 2n && grown <= exact + 2n,
      `grown ${grown.toString()}, ρ·2·t = ${exact.toString()}`,
    );
    t.is(second.rhoPpb, Number(rho));
    await until('refusal', inState(clock, 'outOfTolerance'));
    t.true(halfWidthOf(clock.reading()) > 9_000_000n);
    await server.start();
    await until('synchronised again', inState(clock, 'synchronised'));
    t.true(halfWidthOf(clock.reading()) <= 8_000_000n);
  },
);

chronyTest(
  'with an AES-CMAC key chronyd’s answers are authenticated; with the wrong key there is no time',
  async (t) => {
    const server = await chronydServer(t);
    const source = { name: 'chronyd', host: '127.0.0.1', port: server.port, role: 'reference' } as const;
    const good = await started(t, { sources: [{ ...source, key: KEY }], profile: 'lab' });
    await until('synchronised', inState(good.clock, 'synchronised'));
    await until('a comparison', () => good.events.some((e) => e.kind === 'comparison' && e.authenticated));
    const wrong = { id: KEY.id, secret: KEY.secret.map((byte) => byte ^ 1) };
    const bad = await started(t, { sources: [{ ...source, key: wrong }], profile: 'lab' });
    await until('rejections', () => bad.events.filter((e) => e.kind === 'sampleRejected').length >= 3);
    t.is(bad.clock.reading().state, 'unsynchronised');
    t.is(bad.clock.reading().samples, 0);
  },
);

chronyTest(
  'with the main thread saturated the clock goes on, and the truth is in every reading',
  async (t) => {
    const server = await chronydServer(t);
    const { clock } = await started(t, {
      sources: [{ name: 'chronyd', host: '127.0.0.1', port: server.port, role: 'reference' }],
      profile: 'lab',
    });
    await until('synchronised', inState(clock, 'synchronised'));
    const before = truthRange();
    const { samples } = clock.reading();
    let outside = 0;
    let looks = 0;
    // Pieces of 1 to 10 ms without pause: nothing but microscopic gaps for anything else on this thread.
    for (let piece = 1; clock.reading().samples < samples + 8; piece = (piece % 10) + 1) {
      for (const end = performance.now() + piece; performance.now() < end;) {
        const reading = clock.reading();
        looks++;
        if (reading.earliest > reading.mono + before.hi || reading.latest < reading.mono + before.lo)
          outside++;
      }
      await new Promise((resolve) => setImmediate(resolve));
    }
    const after = truthRange();
    t.true(before.lo <= after.hi && after.lo <= before.hi, 'this host’s own clock was set: repeat the test');
    t.true(before.hi - before.lo < 20_000n, 'the truth must be known better than what it judges');
    t.is(outside, 0);
    t.log(`${looks} looks, truth known to ${(before.hi - before.lo).toString()} ns`);
  },
);

chronyTest('the smoothed time of a chronyd is refused', async (t) => {
  const server = await chronydServer(t);
  const port = await freePort();
  await chronydWith(
    t,
    `server 127.0.0.1 port ${server.port} minpoll -4 maxpoll -3 iburst`,
    'smoothtime 400 0.01',
    `port ${port}`,
    'bindaddress 127.0.0.1',
    'allow 127.0.0.1',
  );
  const { clock, events } = await started(t, {
    sources: [{ name: 'smoothing', host: '127.0.0.1', port, role: 'reference' }],
    profile: 'lab',
  });
  const refused = (): number =>
    events.filter((e) => e.kind === 'sampleRejected' && e.test === 'notSmeared').length;
  // chronyd marks an answer as smoothed only while its correction exceeds the precision of its clock. On loopback the correction
  // keeps crossing zero, and the unmarked answers of those moments are good samples.
  let samples = 0;
  let refusedBefore = 0;
  const fiveRefusedWithoutSample = (): boolean => {
    const current = clock.reading().samples;
    if (current !== samples) {
      samples = current;
      refusedBefore = refused();
    }
    return refused() - refusedBefore >= 5;
  };
  await t.notThrowsAsync(until('five smoothed answers in a row', fiveRefusedWithoutSample));
});

chronyTest('a free-running chronyd carries the clock beyond the reach of its oscillator', async (t) => {
  const reference = await chronydServer(t);
  const port = await freePort();
  // It has no source and no `local` line, so it says that it is not synchronised.
  await chronydWith(
    t,
    `port ${port}`,
    'bindaddress 127.0.0.1',
    'allow 127.0.0.1',
    `keyfile ${join(reference.directory, 'keys')}`,
  );
  const { clock, events } = await started(t, {
    sources: [
      { name: 'reference', host: '127.0.0.1', port: reference.port, role: 'reference' },
      { name: 'standard', host: '127.0.0.1', port, role: 'standard', key: KEY, ratePpb: 100 },
    ],
    profile: 'lab',
    // A very bad oscillator would otherwise take minutes to show.
    rho: { floorPpb: 5_000_000n },
  });
  const holdNs = 40_000_000n;
  clock.setLimits({ policyVersion: 1, syncNs: holdNs, holdNs, mayCarry: true });
  await until('a measurement of the standard', () => clock.reading().samples >= 20);
  await reference.stop();
  // At 5,000 ppm the oscillator alone reaches the limit after 8 s.
  await until('10 s of outage, and time is served', () => {
    const { outage, state } = clock.reading();
    return state === 'holdover' && (outage?.ageNs ?? 0n) > 10_000_000_000n;
  });
  const reading = clock.reading();
  const truth = truthRange();
  t.true(reading.earliest <= reading.mono + truth.hi && reading.latest >= reading.mono + truth.lo);
  t.is(typeof reading.outage?.standardPpb, 'number');
  t.like((await clock.status()).sources[1], { role: 'standard', authenticated: true });
  await reference.start();
  await until('the return of the reference', inState(clock, 'synchronised'));
  const codes = events.flatMap((event) =>
    event.kind === 'anomaly' && event.code.startsWith('standard') ? [event.code] : [],
  );
  t.deepEqual([...new Set(codes)], ['standardCarries']);
});
