/** Tests when a clock needs an operator because its time is earlier than the latest time that it has already served (the high-water mark). */

import test from 'ava';
import { freshMemory } from '#clock/core/memory.js';
import { profiles } from '#clock/core/profile.js';
import { Timekeeper } from '#clock/core/timekeeper.js';
import { HOUR, NS_PER_MS, monoNs } from '#base/time/types.js';
import { NOVEMBER_2026 } from '../../../support/clock/simulated-world.js';

test('a time behind the high-water mark needs no operator while the reference itself may have jumped', (t) => {
  const mono = monoNs(0n);
  const config = { profile: profiles.lab, limits: { syncNs: 10n * NS_PER_MS, holdNs: 50n * NS_PER_MS } };
  const memory = { ...freshMemory, highWaterTai: NOVEMBER_2026 + HOUR };
  const time = new Timekeeper(config, memory, { mono, wallNs: NOVEMBER_2026 }, () => undefined);
  const bound = { mono, lo: NOVEMBER_2026, hi: NOVEMBER_2026 + NS_PER_MS, ratePpb: 0n, rhoPpb: 15_000n };
  time.resume({ bound, lastSampleMono: mono, standardPpb: null, voters: [] });
  time.assess(true);
  t.false(time.waitsForOperator);
  time.assess(false);
  t.true(time.waitsForOperator);
});
