/** Tests that the kernel's packet time stamps narrow an NTP exchange without cutting off the true send or receive time, even if the host's clock steps. */

import test from 'ava';
import { narrowed } from '#clock/kernel-stamps/narrowing.js';
import { monoNs } from '#base/time/types.js';
import { Random } from '../../../support/clock/random.js';

const WALL_NS = 1_800_000_000_000_000_000n;
const own = { m1: monoNs(1_000n), m4: monoNs(9_000n) };
const offset = { lo: WALL_NS - 10n, hi: WALL_NS + 10n };
const stampedAt = (sent: bigint | null, arrived: bigint): ReturnType<typeof narrowed> =>
  narrowed(own, {
    sentWallNs: sent === null ? null : WALL_NS + sent,
    arrivedWallNs: WALL_NS + arrived,
    offsetBefore: offset,
    offsetAfter: offset,
  });

test("the kernel's stamps narrow an exchange, less what is unknown about the wall clock", (t) => {
  t.deepEqual(stampedAt(3_000n, 5_000n), { m1: 2_990n, m4: 5_010n });
  t.deepEqual(stampedAt(null, 5_000n), { m1: 1_000n, m4: 5_010n });
});

test("a stamp counts only inside the program's own two times, and in their order", (t) => {
  t.deepEqual(
    [stampedAt(900n, 5_000n), stampedAt(3_000n, 9_100n), stampedAt(6_000n, 5_000n)],
    [null, null, null],
  );
});

test("a step of the host's clock, of any size and at any instant, never puts a stamp on the wrong side of the packet", (t) => {
  const random = new Random(1);
  let used = 0;
  let wrong = 0;
  for (let exchange = 0; exchange < 20_000; exchange++) {
    const sent = random.ns(1_000n, 4_000n);
    const arrived = random.ns(4_000n, 9_000n);
    const stepAt = random.ns(-2_000n, 12_000n);
    const stepNs = BigInt(Math.round(10 ** (9 * random.unit() ** 2))) * random.pick([-1n, 1n]);
    const offsetAt = (mono: bigint): bigint => WALL_NS + (mono >= stepAt ? stepNs : 0n);
    const measuredAt = (mono: bigint): typeof offset => ({
      lo: offsetAt(mono) - random.ns(0n, 200n),
      hi: offsetAt(mono) + random.ns(0n, 200n),
    });
    const instants = narrowed(own, {
      sentWallNs: sent + offsetAt(sent),
      arrivedWallNs: arrived + offsetAt(arrived),
      offsetBefore: measuredAt(0n),
      offsetAfter: measuredAt(10_000n),
    });
    if (instants === null) continue;
    used++;
    if (instants.m1 > sent || instants.m4 < arrived) wrong++;
  }
  t.is(wrong, 0);
  t.true(used > 10_000);
});
