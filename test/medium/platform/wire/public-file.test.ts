/** Tests downloads from URLs that third parties supply: private addresses are refused, and redirections and size are limited. */

import test from 'ava';
import { httpExchange } from '#platform/wire/http/http-client.js';
import { getPublicFile, isPublicAddress, parseWebAddress } from '#platform/wire/http/public-file.js';
import { startCaServer } from '../../../support/evidence/ca-server.js';

const options = {
  maxBytes: 3,
  allowsPrivate: true,
  privateSetting: 'SETTING',
  variables: {},
  userAgent: 'test',
};

test('loopback, link-local and private addresses are not public, in any notation', (t) => {
  const ofIpv4 = [
    '0.0.0.0',
    '127.0.0.2',
    '10.1.2.3',
    '172.31.0.1',
    '192.168.1.1',
    '169.254.1.1',
    '100.64.0.1',
  ];
  const ofIpv6 = ['::', '::1', '::ffff:10.1.2.3', '::ffff:7f00:1', 'fe80::1', 'fd00::1'];
  t.deepEqual([...ofIpv4, ...ofIpv6].filter(isPublicAddress), []);
  t.true(['198.51.100.7', '172.32.0.1', '2001:db8::1'].every(isPublicAddress));
});

test('only an HTTP address without an account is asked', (t) => {
  for (const text of ['ldap://ca.invalid/cn=CA', 'file:///ca.crl', 'http://name:word@ca.invalid/', 'ca.crl'])
    t.is(parseWebAddress(text), null);
});

test('a public file follows a few redirections, and has a limit of size', async (t) => {
  const { address, files } = await startCaServer(t);
  files.set('/file', Uint8Array.of(1, 2, 3)).set('/large', new Uint8Array(4));
  files.set('/moved', '/file').set('/loop', '/loop');
  const get = (path: string) => getPublicFile(new URL(path, address), options);
  t.deepEqual(await get('/moved'), { bytes: Buffer.of(1, 2, 3) });
  t.deepEqual(await get('/large'), { failure: 'the file is larger than 3 bytes' });
  t.deepEqual(await get('/loop'), { failure: 'the server redirects more than 3 times' });
  t.deepEqual(await get('/missing'), { failure: 'the server answers HTTP 404' });
});

test('a private host gets no request, whether its address is written or looked up', async (t) => {
  const { address, requests } = await startCaServer(t);
  const byName = new URL(address.replace('127.0.0.1', 'localhost'));
  for (const url of [new URL(address), byName])
    t.regex(
      JSON.stringify(await getPublicFile(url, { ...options, allowsPrivate: false })),
      /not a public.*SETTING/,
    );
  const checkAddress = (): void => {
    throw new Error('refused');
  };
  const request = { maxResponseBytes: 1, signal: new AbortController().signal, variables: {}, checkAddress };
  await t.throwsAsync(httpExchange(byName, { method: 'GET', ...request }), { message: 'refused' });
  t.deepEqual(requests, []);
});
