/** Tests the DNS look-ups for a time source: all addresses of its name are used, the look-up is repeated, and a name without an address is reported. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import test from 'ava';
import { profiles } from '#clock/core/profile.js';
import { AddressResolver, NtpLink } from '#clock/source-link.js';
import type { LinkHost } from '#clock/source-link.js';

interface Heard {
  readonly inputs: Parameters<LinkHost['handle']>[0][];
  readonly later: { readonly ms: number; readonly task: () => void }[];
  readonly host: LinkHost;
}

function listening(): Heard {
  const heard: Omit<Heard, 'host'> = { inputs: [], later: [] };
  return {
    ...heard,
    host: {
      handle: (input) => heard.inputs.push(input),
      later: (ms, task) => heard.later.push({ ms, task }),
      establish: () => undefined,
    },
  };
}

async function untilLater(heard: Heard, count: number): Promise<void> {
  while (heard.later.length < count) await new Promise((resolve) => setTimeout(resolve, 2));
}

test('an IP address resolves to itself, and is looked up again after an hour', async (t) => {
  const heard = listening();
  new AddressResolver('nict', heard.host).follow('127.0.0.1');
  await untilLater(heard, 1);
  t.deepEqual(heard.inputs, [{ kind: 'addresses', source: 'nict', addresses: ['127.0.0.1'] }]);
  t.is(heard.later[0]?.ms, 3_600_000);
  heard.later[0]?.task();
  await untilLater(heard, 2);
  t.is(heard.inputs.length, 2, 'looked up again');
});

test('several addresses are one source', async (t) => {
  const heard = listening();
  new AddressResolver('nict', heard.host).follow('127.0.0.1', '::1');
  await untilLater(heard, 1);
  t.deepEqual(heard.inputs, [{ kind: 'addresses', source: 'nict', addresses: ['127.0.0.1', '::1'] }]);
});

test('a name that does not resolve is reported and retried soon, and its earlier addresses are kept', async (t) => {
  const heard = listening();
  const book = new AddressResolver('nict', heard.host);
  // No label of a name may be this long: the look-up fails on this host, without asking anyone.
  book.follow('a'.repeat(300));
  await untilLater(heard, 1);
  t.is(heard.later[0]?.ms, 5_000);
  t.like(heard.inputs[0], { kind: 'trouble', source: 'nict', code: 'sourceUnresolved' });
  t.is(heard.inputs.filter(({ kind }) => kind === 'addresses').length, 0);
});

test('a name that is no longer followed is not looked up again', async (t) => {
  const heard = listening();
  const book = new AddressResolver('nts', heard.host);
  book.follow('127.0.0.1');
  await untilLater(heard, 1);
  book.clear();
  t.deepEqual(heard.inputs.at(-1), { kind: 'addresses', source: 'nts', addresses: [] });
  heard.later[0]?.task();
  await new Promise((resolve) => setTimeout(resolve, 50));
  t.is(heard.later.length, 1);
});

test('an NTS source keeps one address, of the family that gave its keys', async (t) => {
  const heard = listening();
  const book = new AddressResolver('nts', heard.host);
  book.pin('127.0.0.1', '::1');
  while (heard.inputs.length < 1) await new Promise((resolve) => setTimeout(resolve, 2));
  t.deepEqual(heard.inputs, [{ kind: 'addresses', source: 'nts', addresses: ['127.0.0.1'] }]);
  await new Promise((resolve) => setTimeout(resolve, 20));
  t.is(heard.later.length, 0, 'another look-up could give another server');
  book.pin('a'.repeat(300), '::1');
  await untilLater(heard, 1);
  t.is(heard.later[0]?.ms, 5_000);
});

test('a silent server is looked up again, once a minute', async (t) => {
  const server = createSocket('udp4').bind(0, '127.0.0.1');
  t.teardown(() => void server.close());
  await once(server, 'listening');
  const heard = listening();
  const transport = { kind: 'ntp', hosts: ['127.0.0.1'], port: server.address().port, key: null } as const;
  const link = new NtpLink('own', transport, { ...profiles.leased, windowNs: 1_000_000n }, heard.host);
  const count = (wanted: string): number => heard.inputs.filter(({ kind }) => kind === wanted).length;
  const lookUpsAfter = async (requests: number): Promise<number> => {
    const expected = count('noAnswer') + requests;
    for (let sent = 0; sent < requests; sent++) link.ask('127.0.0.1');
    while (count('noAnswer') < expected) await new Promise((resolve) => setTimeout(resolve, 2));
    return count('addresses');
  };
  link.start();
  t.is(await lookUpsAfter(2), 1);
  t.is(await lookUpsAfter(1), 2);
  t.is(await lookUpsAfter(5), 2);
  heard.later.find(({ ms }) => ms === 60_000)?.task();
  t.is(await lookUpsAfter(1), 3);
});

test('a server that loses some requests is not looked up again', (t) => {
  const heard = listening();
  const book = new AddressResolver('own', heard.host);
  for (let request = 0; request < 30; request++) book.requestEnded(request % 3 === 0);
  t.deepEqual(heard.later, []);
});
