/** Tests a node's NTP server, packet by packet. test/slow/clock/ntp-server has chrony as its client. */

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import test from 'ava';
import {
  appendMac,
  decodeNtp,
  encodeRequest,
  nsFromShort,
  posixNsFromNtp,
  type DecodedNtp,
} from '#clock/core/packets/ntp-packet.js';
import { macIsGood, makeMac, type NtpKey } from '#clock/mac.js';
import { servedTimeOf, type ServedTime } from '#clock/ntp-server/served-time.js';
import { answerNtp, startNtpServer, type NtpResponder } from '#clock/ntp-server/server.js';
import { NS_PER_S, taiNs, type LeapState } from '#base/time/types.js';

const TIME: ServedTime = { posixNs: 1_800_000_000_250_000_000n, boundNs: 3_000_001n, leap: 0 };
const KEY: NtpKey = { id: 7, secret: new Uint8Array(16).fill(1) };
const plain = encodeRequest(42n);
const signed = (key: NtpKey): Uint8Array => appendMac(plain, makeMac(key, plain));

const open: NtpResponder = { stratum: 2, refid: 5, now: () => TIME };
const keyed = (required: boolean): NtpResponder => ({
  ...open,
  authentication: { required, keyOf: (id) => (id === KEY.id ? KEY : undefined) },
});

function responseOf(request: Uint8Array, responder: NtpResponder): DecodedNtp {
  const exchange = answerNtp(request, responder);
  const decoded = exchange.outcome === 'answered' ? decodeNtp(exchange.response) : null;
  if (decoded?.ok !== true) throw new Error(`no response: ${exchange.outcome}`);
  return decoded;
}

test('a response has the time, and the whole bound in its root dispersion', (t) => {
  const { packet } = responseOf(plain, open);
  t.like(packet, { leap: 0, version: 4, mode: 4, stratum: 2, refid: 5, origin: 42n, rootDelay: 0 });
  t.is(posixNsFromNtp(packet.transmit), TIME.posixNs);
  t.true(nsFromShort(packet.rootDispersion) >= TIME.boundNs);
  t.true(nsFromShort(packet.rootDispersion - 1) < TIME.boundNs);
});

test('without time at either reading, a response has leap indicator 3, no time stamps, and still a MAC', (t) => {
  const tooWide = { ...TIME, boundNs: 70_000n * NS_PER_S };
  for (const readings of [
    [null, TIME],
    [TIME, null],
    [tooWide, TIME],
    [TIME, tooWide],
  ]) {
    const response = responseOf(signed(KEY), { ...keyed(true), now: () => readings.shift() ?? null });
    t.like(response.packet, { leap: 3, stratum: 0, origin: 42n, receive: 0n, transmit: 0n });
    t.true(macIsGood(KEY, response.covered, response.mac));
  }
});

test('the NTP server answers only valid client requests', (t) => {
  const withFirstOctet = (octet: number): Uint8Array => Uint8Array.of(octet, ...plain.subarray(1));
  const cases: readonly (readonly [string, Uint8Array, NtpResponder, string])[] = [
    ['the right key', signed(KEY), keyed(true), 'answered'],
    ['no MAC where none is required', plain, keyed(false), 'answered'],
    ['a MAC to a server without keys', signed(KEY), open, 'answered'],
    ['version 3', withFirstOctet(0x1b), open, 'answered'],
    ['no MAC', plain, keyed(true), 'unauthenticated'],
    ['an unknown key', signed({ ...KEY, id: 8 }), keyed(false), 'unauthenticated'],
    ['a wrong secret', signed({ ...KEY, secret: new Uint8Array(16) }), keyed(false), 'unauthenticated'],
    ['an empty MAC', signed(KEY).subarray(0, 52), keyed(true), 'unauthenticated'],
    ['a response', withFirstOctet(0x24), open, 'malformed'],
    ['a control message', withFirstOctet(0x26), open, 'malformed'],
    ['version 2', withFirstOctet(0x13), open, 'malformed'],
    ['version 5', withFirstOctet(0x2b), open, 'malformed'],
    ['a short datagram', plain.subarray(0, 47), open, 'malformed'],
  ];
  for (const [name, request, responder, outcome] of cases) {
    const exchange = answerNtp(request, responder);
    t.is<string, string>(exchange.outcome, outcome, name);
    if (exchange.outcome === 'answered') t.true(exchange.response.length <= request.length, name);
  }
});

test('the server answers over UDP, and a port that is taken is an error', async (t) => {
  const server = await startNtpServer({ ...open, host: '127.0.0.1', port: 0 });
  const client = createSocket('udp4');
  t.teardown(() => Promise.all([server.close(), once(client.close(), 'close')]).then(() => undefined));
  client.send(plain, server.port, '127.0.0.1');
  const [response] = (await once(client, 'message')) as [Buffer];
  t.like(decodeNtp(response), { packet: { origin: 42n, stratum: 2 } });
  await t.throwsAsync(startNtpServer({ ...open, host: '127.0.0.1', port: server.port }), {
    code: 'EADDRINUSE',
  });
});

test('the bound of a served time is the longer side of the clock’s interval', (t) => {
  const best = taiNs(TIME.posixNs);
  const boundOf = (below: bigint, above: bigint) => {
    const interval = { earliest: taiNs(best - below), latest: taiNs(best + above) };
    return servedTimeOf({ ...interval, best, taiMinusUtc: 37, leap: 'none' }, 0)?.boundNs;
  };
  t.is(boundOf(5n, 9n), 9n);
  t.is(boundOf(9n, 5n), 9n);
});

test('a leap second is announced on its day only, and no time is served in it or in doubt', (t) => {
  const midnight = BigInt(Date.UTC(2027, 6, 1) / 1000);
  const served = (secondsBefore: bigint, leap: LeapState, change: number): ServedTime | null => {
    const best = taiNs((midnight + 37n - secondsBefore) * NS_PER_S);
    const interval = { earliest: taiNs(best - 5n), latest: taiNs(best + 9n) };
    return servedTimeOf({ ...interval, best, taiMinusUtc: 37, leap }, change);
  };
  t.deepEqual(served(60n, 'none', 0), { posixNs: (midnight - 60n) * NS_PER_S, boundNs: 9n, leap: 0 });
  t.is(served(86_401n, 'announced', 1)?.leap, 0);
  t.is(served(86_400n, 'announced', 1)?.leap, 1);
  t.is(served(60n, 'announced', -1)?.leap, 2);
  t.is(served(0n, 'inProgress', 1), null);
  t.is(served(60n, 'doubtful', 0), null);
});
