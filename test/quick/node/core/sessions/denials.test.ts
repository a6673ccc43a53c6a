import test from 'ava';
import { Denials, type Denial } from '#node/core/sessions/denials.js';
import { monoNs } from '#base/time/types.js';

const S = 1_000_000_000n;

test('repeated denials are recorded once, then counted each minute, and recorded at once again after a quiet minute', (t) => {
  let now = 0n;
  const told: string[] = [];
  const denials = new Denials(
    () => monoNs(now),
    ({ identity, address }, count) => told.push(`${now / S} ${identity} ${address ?? '-'} ${count}`),
  );
  const knock = (identity: string): void => {
    const denial: Denial = { identity, reason: 'NOT_A_MEMBER', address: `192.0.2.1:${now / S}` };
    denials.add(denial);
  };
  for (; now < 90n * S; now += S) {
    knock('nagoya');
    denials.flush();
  }
  knock('sapporo');
  for (; now < 300n * S; now += S) denials.flush();
  knock('nagoya');
  t.deepEqual(told, [
    '0 nagoya 192.0.2.1:0 1',
    '60 nagoya 192.0.2.1:59 59',
    '90 sapporo 192.0.2.1:90 1',
    '120 nagoya 192.0.2.1:89 30',
    '300 nagoya 192.0.2.1:300 1',
  ]);
});
