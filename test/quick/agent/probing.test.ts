/** Tests the agent's probes against a TSA whose `genTime` has only whole seconds, in virtual time. The clock's limit is 500 ms. */

import test from 'ava';
import { TsaProbing, type ProbingState } from '#agent/core/probing.js';
import { statusAt, type Open } from '#agent/core/status.js';
import { contradiction, type TokenTime } from '#agent/core/tokens.js';
import { NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import type { TokenFault } from '#evidence/device-reports.js';
import { NOON_MS, clocksAt, snapshotOf, timeOf } from '../../support/agent/snapshots.js';

const openAt = (ms: number): Open => statusAt(snapshotOf(clocksAt(ms)), clocksAt(ms)) as Open;

function tokenAt(ms: number): TokenTime {
  const from = BigInt(Math.floor((NOON_MS + ms) / 1000)) * NS_PER_S;
  return { from, to: from + NS_PER_S };
}

class ProbedTsa {
  readonly probing: TsaProbing;
  readonly faults: TokenFault[] = [];
  probes = 0;
  ms: number;
  responseMs = 4;
  /** The part of its response time after which it reads its clock. */
  readsAfter = 0.5;

  constructor(startMs = 0, stored?: ProbingState, bootMs?: number) {
    const uptime = () => (bootMs === undefined ? null : BigInt(Math.round(this.ms - bootMs)) * NS_PER_MS);
    this.probing = new TsaProbing({ every: 60n * NS_PER_S, timeout: 10n * NS_PER_S, uptime }, stored);
    this.ms = startMs;
  }

  run(durationMs: number, offsetMs: number): void {
    const endMs = this.ms + durationMs;
    for (;;) {
      const waitMs = Number(this.probing.waitBeforeProbe(openAt(this.ms)) / NS_PER_MS);
      this.ms = Math.min(endMs, this.ms + waitMs);
      if (this.ms === endMs) return;
      const fault = this.probing.answered(
        tokenAt(this.ms + this.readsAfter * this.responseMs + offsetMs),
        openAt(this.ms),
        openAt(this.ms + this.responseMs),
      );
      if (fault !== null) this.faults.push(fault);
      this.probes += 1;
      this.ms += this.responseMs;
    }
  }
}

test('one round of probes tells an offset inside the limit from one outside, wherever in the second it begins', (t) => {
  for (const offsetMs of [0, 250, 480, 520, 700, 1_200, 60_000].flatMap((ms) => [ms, -ms]))
    for (let startMs = 0; startMs < 1_000; startMs += 70) {
      const tsa = new ProbedTsa(startMs);
      tsa.run(11_000, offsetMs);
      t.is(
        tsa.probing.lastResult,
        Math.abs(offsetMs) < 500 ? 'good' : 'wrong',
        `${offsetMs} from ${startMs}`,
      );
      if (offsetMs === 0) t.true(tsa.probes <= 3);
    }
});

test('a wrong probe is reported once, for the time since the last good round', (t) => {
  const tsa = new ProbedTsa();
  tsa.run(150_000, 0);
  tsa.probing.suspect();
  tsa.run(3_000, 1_200);
  t.true(tsa.probing.isClosed);
  tsa.run(100_000, 1_200);
  const secondsOf = (tai = 0n): number => Number((tai - timeOf(NOON_MS).best) / NS_PER_S);
  const from = secondsOf(tsa.faults[0]?.from);
  const until = secondsOf(tsa.faults[0]?.until);
  t.is(tsa.faults.length, 1);
  t.true(from > 100 && from < 119 && until >= 150 && until < 154, `${from} to ${until}`);
});

for (const [start, bootS, fromS] of [
  ['a boot of its host', 199_970, 199_956],
  ['a restart of the agent alone', -500, -12],
  ['a start on a system that tells no uptime', undefined, -12],
] as const)
  test(`a wrong probe after days and ${start} is reported from second ${fromS} on`, (t) => {
    const first = new ProbedTsa();
    first.run(5_000, 0);
    const tsa = new ProbedTsa(200_000_000, first.probing.state, bootS && 1_000 * bootS);
    tsa.run(3_000, -2_000);
    const from = Number((tsa.faults[0]?.from ?? 0n) - timeOf(NOON_MS).best) / 1e9;
    t.true(Math.abs(from - fromS) < 1.5, `${from}`);
  });

test('a closed gate opens only when probes bound the offset inside the limit, also after a restart', (t) => {
  const first = new ProbedTsa();
  first.run(5_000, -1_200);
  const tsa = new ProbedTsa(first.ms, first.probing.state);
  tsa.probing.failed(openAt(tsa.ms));
  for (const offsetMs of [-600, -500, 500]) {
    tsa.run(60_000, offsetMs);
    t.true(tsa.probing.isClosed);
    tsa.probing.failed(openAt(tsa.ms));
  }
  tsa.run(70_000, 100);
  t.deepEqual([tsa.probing.isClosed, tsa.faults], [false, []]);
});

test("clients' wrong tokens neither close the gate nor flood the TSA with probes", (t) => {
  const tsa = new ProbedTsa();
  for (let i = 0; i < 1_000; i++) {
    tsa.probing.suspect();
    tsa.run(10, 0);
  }
  t.false(tsa.probing.isClosed);
  t.true(tsa.probes > 3 && tsa.probes < 30);
});

test('a clock that repeats a second at a leap second does not close the gate', (t) => {
  const tsa = new ProbedTsa(Date.UTC(2017, 0, 1) - NOON_MS - 1_000);
  tsa.run(3_000, -1_000);
  t.false(tsa.probing.isClosed);
});

test('a slow TSA may write any time between the request and its response', (t) => {
  const errors = [-2_000, 0, 3_000, 4_000].map((ms) => contradiction(tokenAt(ms), openAt(0), openAt(3_000)));
  t.deepEqual(
    errors.map((error) => Math.sign(Number(error))),
    [-1, 0, 0, 1],
  );
});

test('the gate of a slow TSA opens again, and only the time since the last round is reported', (t) => {
  for (const responseMs of [300, 490, 700, 1_000, 3_000])
    for (const readsAfter of [0, 0.5, 1]) {
      const tsa = Object.assign(new ProbedTsa(), { responseMs, readsAfter });
      tsa.run(600_000, 0);
      tsa.probing.suspect();
      tsa.run(5_000, -60_000);
      const restarted = Object.assign(new ProbedTsa(tsa.ms, tsa.probing.state), { responseMs, readsAfter });
      t.true(restarted.probing.isClosed);
      for (const one of [tsa, restarted]) {
        one.run(30_000, 0);
        t.false(one.probing.isClosed, `${responseMs} ms, read after ${readsAfter}`);
      }
      t.true((tsa.faults[0]?.from ?? 0n) > timeOf(NOON_MS + 490_000).best);
    }
});

test('a TSA that has become slow opens the gate only once its error is gone', (t) => {
  const tsa = new ProbedTsa();
  tsa.run(10_000, 1_400);
  Object.assign(tsa, { responseMs: 2_000, readsAfter: 0 });
  tsa.run(600_000, 1_400);
  t.true(tsa.probing.isClosed);
  tsa.run(300_000, 0);
  t.false(tsa.probing.isClosed);
});

test('a day of probes costs what the guide says, and never more than the budget', (t) => {
  const cases = [
    { responseMs: 4, offsetMs: 0, most: 2_900 },
    { responseMs: 700, offsetMs: 0, most: 4_300 },
    { responseMs: 700, offsetMs: 60_000, most: 1_450 },
    { responseMs: 4, offsetMs: 500, most: 5_760 },
  ];
  for (const { responseMs, offsetMs, most } of cases) {
    const tsa = Object.assign(new ProbedTsa(), { responseMs });
    tsa.run(86_400_000, offsetMs);
    t.true(tsa.probes > 1_400 && tsa.probes <= most, `${tsa.probes} of ${most}`);
  }
});

test('restarts do not renew the budget of probes', (t) => {
  let tsa = new ProbedTsa();
  let probes = 0;
  while (tsa.ms < 3_600_000) {
    tsa = new ProbedTsa(tsa.ms, tsa.probing.state);
    tsa.run(4_000, 0);
    probes += tsa.probes;
  }
  t.true(probes <= 480, String(probes));
});
