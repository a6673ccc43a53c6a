import test from 'ava';
import { expiryOf } from '#operations/operator/submit-order.js';

const MINUTE = 60n * 10n ** 9n;
const HOUR = 3600n * 10n ** 9n;

test('an order expires within what the cluster accepts, also while its time stands still or is ahead', (t) => {
  const now = 1000n * HOUR;
  const expiry = (cluster: bigint): bigint => expiryOf(now, cluster);
  const tenMinutes = 10n * MINUTE;
  t.is(expiry(0n), now + tenMinutes, 'it has no time yet');
  t.is(expiry(now - 100n), now + tenMinutes);
  const ahead = now + HOUR;
  t.is(expiry(ahead), ahead + tenMinutes);
  const frozen = now - 30n * HOUR;
  const valid = expiry(frozen) - frozen;
  t.true(valid > 23n * HOUR && valid <= 24n * HOUR, 'a day is the most that it accepts');
});
