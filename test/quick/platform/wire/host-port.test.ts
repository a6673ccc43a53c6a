import test from 'ava';
import { addressText, hostPortFault, parseHostPort } from '#platform/wire/host-port.js';

test('addresses and host names with a port are parsed', (t) => {
  for (const [text, host, port] of [
    ['192.0.2.1:7401', '192.0.2.1', 7401],
    ['[2001:db8::1]:7401', '2001:db8::1', 7401],
    ['tokyo.example.jp:0', 'tokyo.example.jp', 0],
    ['node-1:65535', 'node-1', 65_535],
    ['3com.example:1', '3com.example', 1],
  ] as const) {
    t.deepEqual(parseHostPort(text), { host, port });
    t.is(addressText({ host, port }), text);
  }
});

test('an incomplete IP address is refused, although the system would complete it', (t) => {
  for (const host of [
    '192.0.2',
    '192.0.2.1.',
    '192.0.2.256',
    '192.0.2.01',
    '3221225985',
    '0xc0000201',
    '192.0.2.0x1',
    '1',
  ])
    t.is(hostPortFault(`${host}:7401`), 'is not a complete IP address', host);
  for (const host of ['[2001:db8]', '[]', '[::1%eth0]', '[192.0.2.1]'])
    t.is(hostPortFault(`${host}:7401`), 'is not a complete IPv6 address', host);
  for (const text of [
    '',
    'a',
    'a:',
    ':1',
    'a:b',
    'a:70000',
    'a b:1',
    '2001:db8::1',
    '::1:7401',
    'http://a:1',
  ])
    t.is(parseHostPort(text), null, text);
});
