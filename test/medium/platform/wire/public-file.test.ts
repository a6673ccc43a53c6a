/** Tests downloads from URLs that third parties supply: private addresses are refused, and redirections and size are limited. */

import test from 'ava';
import { httpExchange } from '#platform/wire/http/http-client.js';
import { getPublicFile, isPublicAddress, parseWebAddress } from '#platform/wire/http/public-file.js';
import { forwardingProxyFor } from '#platform/wire/http/proxy.js';
import { startCaServer } from '../../../support/evidence/ca-server.js';
import { httpServer } from '../../../support/node/runtime/delivery/http-servers.js';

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

test('an address of NAT64 counts as the IPv4 address in it', (t) => {
  t.deepEqual(['64:ff9b::10.1.2.3', '64:ff9b::7f00:1', '64:ff9b::c0a8:101'].filter(isPublicAddress), []);
  t.true(isPublicAddress('64:ff9b::198.51.100.7'));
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
  t.deepEqual(await get('/large'), { failure: 'the file is larger than 3 bytes', isTooLarge: true });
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

test('a public file is asked of the proxy in http_proxy by its whole URL, also after a redirection', async (t) => {
  const server = await startCaServer(t);
  const proxy = await httpServer(t, ({ url }) =>
    url.endsWith('/moved') ? [302, { location: '/file?a=1#part' }] : [200, {}, 'crl'],
  );
  const variables = { http_proxy: `http://me:p%40ss@127.0.0.1:${proxy.port}` };
  const file = await getPublicFile(new URL('/moved', server.address), { ...options, variables });
  t.deepEqual(file, { bytes: Buffer.from('crl') });
  t.deepEqual(
    proxy.requests.map(({ url }) => url),
    [`${server.address}/moved`, `${server.address}/file?a=1`],
  );
  const authorization = `Basic ${btoa('me:p@ss')}`;
  t.like(proxy.requests[0]?.headers, {
    host: new URL(server.address).host,
    'proxy-authorization': authorization,
  });
  t.deepEqual(server.requests, []);
});

test('no_proxy excepts a public file, and no other request follows http_proxy', async (t) => {
  const server = await httpServer(t, () => [200]);
  const proxy = await httpServer(t, () => [200]);
  const url = new URL(server.origin);
  const variables = { http_proxy: proxy.origin.replace('//', '//me:word@') };
  await getPublicFile(url, { ...options, variables: { ...variables, no_proxy: '127.0.0.0/8' } });
  const signal = new AbortController().signal;
  await httpExchange(url, { method: 'GET', maxResponseBytes: 1, signal, variables });
  t.deepEqual(
    server.requests.map(({ headers }) => headers['proxy-authorization']),
    [undefined, undefined],
  );
  t.deepEqual(proxy.requests, []);
});

test('a port in no_proxy is that of the URL, or of its scheme', (t) => {
  const isDirect = (no_proxy: string): boolean =>
    forwardingProxyFor(new URL('http://ca.invalid/'), { http_proxy: 'proxy.invalid', no_proxy }) === null;
  t.deepEqual(['ca.invalid:80', 'ca.invalid:443'].map(isDirect), [true, false]);
});

test('a proxy is not asked for a host whose spelling shows that it is private', async (t) => {
  const { address } = await startCaServer(t);
  const proxy = await httpServer(t, () => [200]);
  const guarded = { ...options, allowsPrivate: false, variables: { http_proxy: proxy.origin } };
  for (const url of [address, address.replace('127.0.0.1', 'localhost')])
    t.regex(JSON.stringify(await getPublicFile(new URL(url), guarded)), /not a public/);
  t.deepEqual(proxy.requests, []);
});

test('a refusal through a proxy names the proxy, and never its password', async (t) => {
  const { address } = await startCaServer(t);
  const proxy = await httpServer(t, () => [407]);
  const get = (http_proxy: string) =>
    getPublicFile(new URL(address), { ...options, variables: { http_proxy } });
  t.deepEqual(await get(`me:secret@127.0.0.1:${proxy.port}`), {
    failure: `the server or the proxy 127.0.0.1:${proxy.port} answers HTTP 407`,
  });
  const misconfigured = JSON.stringify(await get(`socks5://me:secret@127.0.0.1:${proxy.port}`));
  t.regex(misconfigured, /HTTP_PROXY is not the URL of an HTTP proxy/);
  t.notRegex(misconfigured, /secret/);
});
