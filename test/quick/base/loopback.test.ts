import test from 'ava';
import { isLoopback } from '#base/loopback.js';

test('every spelling of a loopback address or name is loopback', (t) => {
  const addresses = ['127.0.0.1', '127.0.1.1', '::1', '[::1]', '0:0:0:0:0:0:0:1', '0000::0001'];
  const mapped = ['::ffff:127.0.0.1', '::FFFF:7f00:1'];
  const names = ['localhost', 'LOCALHOST.', 'tsa.localhost'];
  t.deepEqual(
    [...addresses, ...mapped, ...names].filter((host) => !isLoopback(host)),
    [],
  );
});

test('a host that only resembles loopback is another host', (t) => {
  const addresses = ['', '0.0.0.0', '::', '::10', '1::1', 'fe80::1', '128.0.0.1', '::ffff:192.0.2.127'];
  const names = ['127.example.jp', '127.0.0.1.example.jp', 'localhost.example.jp', 'notlocalhost'];
  t.deepEqual([...addresses, ...names].filter(isLoopback), []);
});
