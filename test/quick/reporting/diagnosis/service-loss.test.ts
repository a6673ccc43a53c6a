import test from 'ava';
import { countLeased, findServiceLoss } from '#reporting/diagnosis/service-loss.js';
import { NS_PER_S } from '#base/time/types.js';
import { runs } from '../../../support/runs.js';
import { Prng } from '../../../support/simulation/prng.js';

const NOW = 1_800_000_000;
const DAY = 86_400;
const ns = (seconds: number) => BigInt(seconds) * NS_PER_S;
/** A lease that began so many seconds ago. */
const ago = (seconds: number, length = 180) => ({
  from: ns(NOW - seconds),
  until: ns(NOW - seconds + length),
});
const NEVER = { from: 0n, until: 0n };

for (const [title, leases, expected] of [
  ['all TSAs are served', [ago(10), ago(50)], null],
  ['no TSA has ever been served', [NEVER, NEVER], null],
  ['all leases end together', [ago(200), ago(230), ago(255)], { lost: 3, kept: 0 }],
  ['two of three leases end together', [ago(200), ago(230), ago(5)], { lost: 2, kept: 1 }],
  ['half of the leases end together', [ago(200), ago(230), ago(5), ago(9)], null],
  ['leases of different lengths end after one cut', [ago(4000), ago(4010, 3600)], { lost: 2, kept: 0 }],
  ['the only TSA loses its lease', [ago(200)], { lost: 1, kept: 0 }],
  ['the only TSA that was ever served loses its lease', [ago(200), NEVER, NEVER], { lost: 1, kept: 0 }],
  ['the only TSA of the last day loses its lease', [ago(200), ago(2 * DAY)], { lost: 1, kept: 0 }],
  ['one of two TSAs is switched off', [ago(2 * DAY), ago(5)], null],
  ['all TSAs but one go one by one', [ago(5), ago(900), ago(3000)], null],
  ['all TSAs go one by one', [ago(200), ago(900), ago(3000)], { lost: 3, kept: 0 }],
  [
    'the own audits of all TSAs become inconclusive one by one',
    [200, 900].map((age) => ({ ...ago(age), isTurnedDown: true })),
    null,
  ],
  [
    'TSAs that left long ago outnumber the lost ones',
    [ago(200), ago(210), ago(900), ago(2000), ago(3000)],
    { lost: 2, kept: 0 },
  ],
  ['the last TSA goes long after most were lost', [ago(9000), ago(9010), ago(200)], { lost: 2, kept: 1 }],
] as const)
  test(`the service is ${expected === null ? 'not ' : ''}lost when ${title}`, (t) => {
    const loss = findServiceLoss(leases, ns(NOW));
    t.deepEqual(loss && { lost: loss.lost, kept: loss.kept }, expected);
  });

test('a dismissal ends the losses before it, and no later one', (t) => {
  const before = [ago(9000), ago(9010), ago(9020)];
  t.is(findServiceLoss([...before, ago(5), ago(9)], ns(NOW), ns(NOW - 8000)), null);
  t.like(findServiceLoss([...before, ago(200), ago(210)], ns(NOW), ns(NOW - 8000)), { lost: 2, kept: 0 });
});

test('a loss of service is found exactly if a count at every second finds one', (t) => {
  let losses = 0;
  for (let seed = 0; seed < runs(3000); seed += 1) {
    const prng = new Prng(seed);
    const leases = Array.from({ length: prng.between(2, 8) }, () =>
      ago(prng.between(0, 40), prng.between(1, 12)),
    );
    const lapsed = leases.filter(({ until }) => until < ns(NOW));
    const isTogether = Array.from({ length: 41 }, (_, back) => ns(NOW - back)).some((at) => {
      const lost = lapsed.filter(({ from, until }) => from <= at && at <= until).length;
      return lost >= 2 && lost > leases.filter(({ from, until }) => from > at || until >= ns(NOW)).length;
    });
    const expected = isTogether || lapsed.length === leases.length;
    t.is(findServiceLoss(leases, ns(NOW)) !== null, expected, `seed ${seed}`);
    t.is(countLeased(leases, ns(NOW)), leases.length - lapsed.length);
    if (expected) losses += 1;
  }
  t.true(losses > 10);
});
