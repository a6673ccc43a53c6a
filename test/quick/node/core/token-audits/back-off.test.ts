import test from 'ava';
import { backOff, httpDetail } from '#node/core/token-audits/back-off.js';
import { MINUTE } from '#base/time/types.js';

const times = (count: number, status: number): string[] =>
  Array.from({ length: count }, () => httpDetail(status, null));

const cases: readonly (readonly [
  after: string,
  newestFirst: readonly (string | undefined)[],
  minutes: bigint,
])[] = [
  ['a pass that follows refusals', [undefined, ...times(3, 429)], 0n],
  ['errors of the server', times(8, 500), 0n],
  ['the first refusal since a pass', [...times(1, 429), undefined, ...times(3, 429)], 2n],
  ['three refusals', times(3, 429), 8n],
  ['many refusals', times(8, 429), 60n],
  ['a denial at each site', times(3, 403), 0n],
  ['further denials', times(5, 403), 4n],
  ['a Retry-After of 20 minutes', [httpDetail(503, 1_200)], 20n],
  ['a Retry-After within the interval', [httpDetail(429, 1)], 1n],
  ['an absurd Retry-After', [httpDetail(429, 1e30)], 60n],
];

for (const [after, details, minutes] of cases)
  test(`audits by token back off for ${minutes} minutes after ${after}`, (t) => {
    t.is(
      backOff((age) => ({ detail: details[age] }), MINUTE),
      minutes * MINUTE,
    );
  });
