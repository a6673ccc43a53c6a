/** Tests the schedule on which anchors are requested from outside time-stamping services, minute by minute over many days. */

import test from 'ava';
import { overdueWarning, servicesToAsk, type NamedService } from '#node/core/anchor-schedule.js';
import { DAY, HOUR, MINUTE } from '#base/time/types.js';

const START = 1_000n * DAY;

type Answer = 'token' | 'failure' | 'lost';

/**
 * @param services each with its pace in hours, and the minute of its last token before the start
 * @returns for each service the minutes at which it was asked
 */
function run(
  services: readonly (readonly [paceHours: number, lastMinute: number])[],
  days: number,
  answer: (service: number, minute: number) => Answer = () => 'token',
): readonly (readonly number[])[] {
  const asked = services.map((): number[] => []);
  const state = services.map(([pace, minute], i): NamedService => {
    const url = String(i);
    const since = START + BigInt(minute) * MINUTE;
    return { url, pace: BigInt(pace) * HOUR, last: { url, since, attempted: since, isFailing: false } };
  });
  for (let minute = 0; minute < days * 1_440; minute += 10) {
    const now = START + BigInt(minute) * MINUTE;
    for (const { url, pace, last } of servicesToAsk(state, now)) {
      const outcome = answer(Number(url), minute);
      asked[Number(url)]?.push(minute);
      const isFailing = outcome === 'failure';
      const since = last?.since ?? now;
      if (outcome !== 'lost')
        state[Number(url)] = {
          url,
          pace,
          last: { url, since: isFailing ? since : now, attempted: now, isFailing },
        };
    }
  }
  return asked;
}

const gapsOf = (minutes: readonly number[]): readonly number[] =>
  minutes.slice(1).map((minute, i) => minute - (minutes[i] ?? 0));

test('two services fall into step within two days, whatever their paces and their last tokens, and then keep their paces', (t) => {
  for (const [fast, slow] of [
    [6, 6],
    [6, 12],
    [6, 24],
    [12, 24],
    [24, 24],
  ] as const)
    for (const ago of [0, 10, 50, 60, 70, 180, 350])
      for (const [fastAgo, slowAgo] of [
        [ago, 0],
        [0, ago],
      ] as const) {
        const asked = run(
          [
            [fast, -fastAgo],
            [slow, -slowAgo],
          ],
          5,
        );
        const [ofFast = [], ofSlow = []] = asked.map((minutes) =>
          minutes.filter((minute) => minute >= 2_880),
        );
        const name = [fast, slow, fastAgo, slowAgo].join();
        t.true(
          ofSlow.every((minute) => ofFast.includes(minute)),
          name,
        );
        t.deepEqual([...new Set(gapsOf(ofFast)), ...new Set(gapsOf(ofSlow))], [60 * fast, 60 * slow], name);
        t.true(
          asked.flatMap(gapsOf).every((gap) => gap >= 60),
          name,
        );
      }
});

test('a service that is down, or whose answers are lost, costs the others at most one token', (t) => {
  for (const outcome of ['failure', 'lost'] as const) {
    const [broken = [], sound = []] = run(
      [
        [6, -120],
        [6, 0],
      ],
      3,
      (service) => (service === 0 ? outcome : 'token'),
    );
    t.true(sound.length <= 12 && sound.length >= 11, outcome);
    t.true(Math.max(...gapsOf(broken)) <= 60, outcome);
  }
});

test('the warning comes after 30 hours without a token, once an attempt has failed or stayed unrecorded for two hours', (t) => {
  const url = 'https://tsa.example/';
  const warning = (hours: bigint, isFailing: boolean | null, dueHours: bigint | null): string => {
    const last = isFailing === null ? undefined : { url, since: START, attempted: START, isFailing };
    const now = START + hours * HOUR;
    return (
      overdueWarning({ url, pace: 6n * HOUR, last }, now, dueHours === null ? null : now - dueHours * HOUR) ??
      ''
    );
  };
  t.deepEqual(
    [warning(29n, true, null), warning(29n, false, 23n), warning(99n, false, 1n), warning(29n, null, 29n)],
    ['', '', '', ''],
  );
  t.regex(warning(30n, true, null), /anchorFailed say why/);
  t.regex(warning(30n, false, 2n), /no attempt has reached the log/);
  t.regex(warning(30n, null, 30n), /no attempt has reached the log/);
  t.regex(warning(-25n, false, null), /moved cluster time ahead/);
});
