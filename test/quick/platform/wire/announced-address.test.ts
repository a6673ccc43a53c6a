import test from 'ava';
import { resolveAnnouncedAddress } from '#platform/wire/peers/announced-address.js';

test('an announced listener is passed on as people elsewhere can reach it', (t) => {
  const cases = [
    ['192.0.2.9:7403', '198.51.100.1', '192.0.2.9:7403'],
    ['0.0.0.0:7403', 'osaka.example', 'osaka.example:7403'],
    ['[::]:7403', '2001:db8::1', '[2001:db8::1]:7403'],
    ['127.0.0.1:7403', '127.0.0.1', '127.0.0.1:7403'],
    ['127.0.0.1:7403', '198.51.100.1', null],
    ['[::1]:7403', '198.51.100.1', null],
    ['192.0.2.9', '198.51.100.1', null],
    [undefined, '198.51.100.1', null],
  ] as const;
  for (const [announced, dialled, reached] of cases)
    t.is(resolveAnnouncedAddress(announced, dialled), reached, announced);
});
