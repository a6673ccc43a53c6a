/** Tests the parsing of a node's configuration file as a whole. The section `clock` has tests of its own. */

import test from 'ava';
import { parseConfig } from '#node/runtime/config/index.js';

const withListeners = (listen: string) => () =>
  parseConfig(
    '/etc/taad/taad.yaml',
    `
node: n1
dataDirectory: data
genesis: genesis
keys: { directory: keys, tlsCertificate: tls.pem }
lab: true
listen: { ${listen} }
peers: []
clock: { profile: lab, sources: [{ name: n, address: "192.0.2.1:123", role: reference }] }
`,
  );

test('two listeners on one port are refused with both names when the configuration is read', (t) => {
  t.throws(
    withListeners('peers: "192.0.2.1:7401", clients: "192.0.2.1:7401", administration: "192.0.2.1:7403"'),
    {
      message: /listen\.clients: the same host and port as listen\.peers; give each a port of its own/,
    },
  );
  for (const [all, one] of [
    ['0.0.0.0', '127.0.0.1'],
    ['[::]', '127.0.0.1'],
    ['[::1]', '[::]'],
  ])
    t.throws(withListeners(`peers: "${all}:1", clients: "${one}:1", administration: "${one}:2"`), {
      message: /listen\.clients: the same host and port as listen\.peers/,
    });
  t.notThrows(withListeners('peers: "0.0.0.0:1", clients: "[::1]:1", administration: "0.0.0.0:2"'));
  t.notThrows(withListeners('peers: "192.0.2.1:1", clients: "192.0.2.2:1", administration: "192.0.2.1:2"'));
  t.notThrows(withListeners('peers: "127.0.0.1:0", clients: "127.0.0.1:0", administration: "127.0.0.1:0"'));
});

const withStore = (store: string) =>
  parseConfig(
    '/etc/taad/taad.yaml',
    `
node: n1
dataDirectory: data
genesis: genesis
keys: { directory: keys, tlsCertificate: tls.pem }
lab: true
listen: { peers: "192.0.2.1:1", clients: "192.0.2.1:2", administration: "192.0.2.1:3" }
peers: []
clock: { profile: lab, sources: [{ name: n, address: "192.0.2.1:123", role: reference }] }
store: { ${store} }
`,
  ).maintenance;

test('a number in quotes is refused with the advice to remove the quotes', (t) => {
  const says = (store: string, message: RegExp) => t.throws(() => withStore(store), { message }, store);
  says(
    'keepEntries: "20000"',
    /taad\.yaml:10: store\.keepEntries: is a quoted string; remove the quotes: keepEntries: 20000$/,
  );
  says('keepEntries: 20_000', /"20_000" is not a plain number; write keepEntries: 20000$/);
  says('keepEntries: ２００００', /write keepEntries: 20000$/);
  says('keepEntries: "3"', /3 is not possible; use a whole number from 16 to 100000000$/);
  says('keepEntries: 0x3', /0x3 is not possible/);
  says('engine: 010', /store\.engine: must be a string; put it in quotes: engine: "010"$/);
  t.throws(() => parseConfig('taad.yaml', 'lab: "true"'), {
    message: /lab: is a quoted string; remove the quotes: lab: true$/,
  });
});

test('seconds may be written as a length of time', (t) => {
  t.is(withStore('trimSeconds: 90').trimSeconds, 90);
  t.is(withStore('trimSeconds: 1h30m').trimSeconds, 5400);
  t.is(withStore('trimSeconds: 5 min, syncSeconds: 2s').syncSeconds, 2);
  t.is(withStore('keepEntries: 16').trimSeconds, 3600);
  t.throws(() => withStore('trimSeconds: 1500ms'), { message: /use whole seconds, from 1 to 31536000/ });
  t.throws(() => withStore('trimSeconds: 1:30'), {
    message: /could be hours or minutes; write e\.g\. 1h30m/,
  });
  t.throws(() => withStore('trimSeconds: "3600"'), { message: /remove the quotes: trimSeconds: 3600/ });
});

test('an IPv4 address with a missing number is refused', (t) => {
  const says = (address: string, message: RegExp) =>
    t.throws(withListeners(`peers: "${address}", clients: "192.0.2.1:1", administration: "192.0.2.1:2"`), {
      message,
    });
  says('192.0.2:7401', /listen\.peers: "192\.0\.2:7401" is not a complete IP address; write host:port/);
  says('192.0.2.1', /has no port/);
  says('2001:db8::1', /is an IPv6 address without brackets and port/);
});
