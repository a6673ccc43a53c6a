/** Tests how a clock reading for one instant is computed from the state that the clock's worker thread has published. */

import test from 'ava';
import { WORKER_STALL_NS, readingAt, type PublishedClockState } from '#clock/core/reading.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { NS_PER_MS, NS_PER_S, monoNs, taiNs, type ClockReading, type TaiNs } from '#base/time/types.js';
import { publishedAt } from '../../../support/clock/published-state.js';
import { NOVEMBER_2026 as NOW } from '../../../support/clock/simulated-world.js';

const SAMPLED = monoNs(1000n * NS_PER_S);
const published = publishedAt(SAMPLED, NOW);

/** The reading `age` after the last sample, with a worker that is alive. */
function read(state: PublishedClockState, age = 0n, floor: TaiNs | null = null): ClockReading {
  const mono = monoNs(SAMPLED + age);
  return readingAt(state, mono, mono, builtinLeapTable, floor);
}

const offsetsOf = ({ earliest, best, latest }: ClockReading) => [earliest - NOW, best - NOW, latest - NOW];

test('a reading contains both the bound and the served time, on whichever side that lies', (t) => {
  const serving = (offset: bigint) => {
    const { overlay } = publishedAt(SAMPLED, NOW + offset).known;
    return offsetsOf(read({ ...published, known: { ...published.known, overlay } }));
  };
  t.deepEqual(serving(0n), [-NS_PER_MS, 0n, NS_PER_MS]);
  t.deepEqual(serving(3n * NS_PER_MS), [-NS_PER_MS, 3n * NS_PER_MS, 3n * NS_PER_MS]);
  t.deepEqual(serving(-3n * NS_PER_MS), [-3n * NS_PER_MS, -3n * NS_PER_MS, NS_PER_MS]);
});

test('a time that is kept from going back keeps the whole bound', (t) => {
  t.deepEqual(offsetsOf(read(published, 0n, taiNs(NOW + 10n))), [-NS_PER_MS, 10n, NS_PER_MS]);
});

test('an instant that was read just before the worker published gets the published bound', (t) => {
  t.deepEqual(offsetsOf(read(published, -5n)), [-NS_PER_MS, 0n, NS_PER_MS]);
});

test('a reading does not say that the peers agree while the worker is stalled', (t) => {
  const peersAfter = (silence: bigint) =>
    readingAt(published, monoNs(SAMPLED + silence), SAMPLED, builtinLeapTable, null).peers;
  t.is(peersAfter(WORKER_STALL_NS), 'agree');
  t.is(peersAfter(WORKER_STALL_NS + 1n), 'unknown');
});

test('a reading states an outage if the last sample is stale, or a standard carries the clock', (t) => {
  const { staleAfterNs } = published.limits;
  const carried = { ...published, known: { ...published.known, standardPpb: 5 } };
  t.is(read(published, staleAfterNs).outage, undefined);
  t.like(read(published, staleAfterNs + 1n).outage, { ageNs: staleAfterNs + 1n, standardPpb: null });
  t.like(read(carried, NS_PER_S).outage, { ageNs: NS_PER_S, standardPpb: 5 });
});
