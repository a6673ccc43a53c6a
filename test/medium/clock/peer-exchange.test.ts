/** Tests the protocol by which nodes compare their clocks: the datagram, the exchange of keys, and which senders get a response. */
import { randomBytes } from 'node:crypto';
import dgram, { createSocket } from 'node:dgram';
import type { Socket } from 'node:dgram';
import dns from 'node:dns/promises';
import { readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { mock } from 'node:test';
import test from 'ava';
import type { ExecutionContext } from 'ava';
import { PEER_PACKET_BYTES, decodePeerPacket, encodePeerPacket } from '#clock/core/packets/peer-packet.js';
import type { PeerPacket } from '#clock/core/packets/peer-packet.js';
import type { PeerExchange } from '#clock/core/peer-relation.js';
import { DisruptionMarker, parseVmClock } from '#clock/core/packets/vmclock.js';
import { watchVmClock } from '#clock/host-probes.js';
import { aesCmac } from '#clock/mac.js';
import { readMono } from '#clock/monotonic.js';
import { PeerKeyAgreement, decodeOffer, encodeOffer } from '#clock/peer-keys.js';
import type { PeerKey } from '#clock/peer-keys.js';
import { PeerSocket } from '#clock/peer-socket.js';
import type { PeerSocketOptions } from '#clock/peer-socket.js';
import { monoNs, taiNs } from '#base/time/types.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { Random } from '../../support/clock/random.js';
import { mockTimers } from '../../support/mock-timers.js';

const fixture = (name: string): Uint8Array =>
  new Uint8Array(readFileSync(join(findPackageRoot(), 'test/fixtures/formats/clock', name)));

const packet: PeerPacket = {
  kind: 'response',
  state: 'holdover',
  disputed: false,
  keyId: 0x01020304,
  number: 77n,
  nonce: 0xfedcba9876543210n,
  epoch: 12,
  ratePpb: -15_250,
  rhoPpb: 50_000,
  received: {
    mono: monoNs(5_000_000_000n),
    earliest: taiNs(1_795_478_437_000_000_000n),
    latest: taiNs(1_795_478_437_008_000_000n),
  },
  sent: {
    mono: monoNs(5_000_020_000n),
    earliest: taiNs(1_795_478_437_000_020_000n),
    latest: taiNs(1_795_478_437_008_020_000n),
  },
};
const goldenKey = Uint8Array.from({ length: 16 }, (_byte, i) => i);

function sealed(of: PeerPacket, key: Uint8Array): Uint8Array {
  const covered = encodePeerPacket(of);
  const bytes = new Uint8Array(PEER_PACKET_BYTES);
  bytes.set(covered);
  bytes.set(aesCmac(key, covered), covered.length);
  return bytes;
}

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

async function until(reached: () => boolean): Promise<void> {
  const deadline = performance.now() + 20_000;
  while (!reached()) {
    if (performance.now() > deadline) throw new Error('not reached within 20 s');
    await sleep(5);
  }
}

// ---- the datagram --------------------------------------------------------------------------------------------------

test('the peer datagram and the key offer match their golden bytes', (t) => {
  t.deepEqual(decodePeerPacket(fixture('peer-packet')), packet);
  t.deepEqual(sealed(packet, goldenKey), fixture('peer-packet'));
  const offer = decodeOffer(fixture('peer-key-offer.cbor'));
  t.truthy(offer);
  t.deepEqual(encodeOffer(offer as NonNullable<typeof offer>), fixture('peer-key-offer.cbor'));
});

// ---- the keys ------------------------------------------------------------------------------------------------------

interface Party {
  readonly agreement: PeerKeyAgreement;
  keys: readonly PeerKey[];
  readonly sent: Uint8Array[];
}

/** Two nodes whose offers are lost with some probability. */
function pair(t: ExecutionContext, options: { loss?: () => boolean; cluster?: string } = {}) {
  const parties = new Map<string, Party>();
  const make = (node: string, peer: string, cluster: string): Party => {
    const party: Party = {
      keys: [],
      sent: [],
      agreement: new PeerKeyAgreement({
        cluster,
        node,
        peers: [peer],
        send: (to, offer) => {
          party.sent.push(offer);
          if (options.loss?.() === true) return;
          setImmediate(() => parties.get(to)?.agreement.receive(node, offer));
        },
        onKeys: (_peer, keys) => {
          party.keys = keys;
        },
      }),
    };
    parties.set(node, party);
    t.teardown(() => party.agreement.close());
    return party;
  };
  return { a: make('a', 'b', 'c1.example'), b: make('b', 'a', options.cluster ?? 'c1.example') };
}

const agreed = ({ a, b }: { a: Party; b: Party }): boolean =>
  a.keys[0]?.shared === true && b.keys[0]?.shared === true && a.keys[0].id === b.keys[0].id;

// Serial, because other tests of this file keep the thread for seconds, which would count against its wait.
test.serial(
  'two nodes agree on one key a direction, although half of the offers are lost; nothing secret is sent',
  async (t) => {
    const random = new Random(9);
    const both = pair(t, { loss: () => random.below(2) === 0 });
    await until(() => agreed(both));
    const { a, b } = both;
    t.deepEqual(a.keys[0]?.outgoing, b.keys[0]?.incoming);
    t.deepEqual(a.keys[0]?.incoming, b.keys[0]?.outgoing);
    t.notDeepEqual(a.keys[0]?.outgoing, a.keys[0]?.incoming, 'what is sent back is not taken for an answer');
    const sent = Buffer.concat([...a.sent, ...b.sent]);
    t.false(sent.includes(Buffer.from(a.keys[0]?.outgoing as Uint8Array)));
  },
);

/** What `act` does sees this time, and its timers run in it. Nothing else runs meanwhile: it must not wait. */
function inVirtualTime(t: ExecutionContext, act: (advance: (ms: number) => void) => void): void {
  let now = performance.now();
  const clock = mock.method(performance, 'now', () => now);
  mockTimers(t, { apis: ['setTimeout'] });
  try {
    act((ms) => {
      now += ms;
      mock.timers.tick(ms);
    });
  } finally {
    mock.timers.reset();
    clock.mock.restore();
  }
}

test('keys change every period, and no node uses a key before its peer has it', (t) => {
  const random = new Random(31);
  const delayMs = 20;
  const periodMs = 1_000;
  inVirtualTime(t, (advance) => {
    for (let world = 0; world < 20; world++) {
      const held: Record<string, readonly PeerKey[]> = { a: [], b: [] };
      const used = new Set<number>();
      const underWay: { readonly to: string; readonly offer: Uint8Array; wait: number }[] = [];
      const make = (node: string, peer: string): PeerKeyAgreement =>
        new PeerKeyAgreement({
          cluster: 'c1.example',
          node,
          peers: [peer],
          rotateEveryMs: periodMs,
          send: (to, offer) => underWay.push({ to, offer, wait: delayMs }),
          onKeys: (_peer, keys) => {
            held[node] = keys;
          },
        });
      const a = make('a', 'b');
      // The two change their keys at almost the same time, in either order: each before it has heard of the other's.
      advance(random.below(2 * delayMs));
      const b = make('b', 'a');
      for (let ms = 0; ms < 5 * periodMs; ms++) {
        advance(1);
        for (const message of underWay) message.wait -= 1;
        while (underWay[0] !== undefined && underWay[0].wait <= 0) {
          const { to, offer } = underWay.shift() as (typeof underWay)[0];
          if (to === 'a') a.receive('b', offer);
          else b.receive('a', offer);
        }
        for (const [node, peer] of [
          ['a', 'b'],
          ['b', 'a'],
        ] as const) {
          const key = held[node]?.find(({ shared }) => shared);
          if (key === undefined) continue;
          used.add(key.id);
          if (held[peer]?.every(({ id }) => id !== key.id) === true)
            t.fail(`world ${world}, ms ${ms}: ${peer} lacks the key of ${node}`);
        }
      }
      t.true(used.size >= 4, `${used.size} keys`);
      a.close();
      b.close();
    }
  });
});

test('the keys belong to the cluster, and a point off the curve gives none', async (t) => {
  const strangers = pair(t, { cluster: 'c2.example' });
  await until(() => strangers.a.keys.length > 0 && strangers.b.keys.length > 0);
  t.not(strangers.a.keys[0]?.id, strangers.b.keys[0]?.id);
  const lonely = pair(t, { loss: () => true });
  const bad = new Uint8Array(65).fill(7);
  bad[0] = 4;
  lonely.a.agreement.receive('b', encodeOffer({ key: bad, have: new Uint8Array(0) }));
  lonely.a.agreement.receive('nobody', fixture('peer-key-offer.cbor'));
  t.deepEqual(lonely.a.keys, []);
});

test('10^5 random and mutated key offers never throw', (t) => {
  const random = new Random(6);
  const good = fixture('peer-key-offer.cbor');
  for (let i = 0; i < 100_000; i++) {
    const mutated = good.slice(0, random.below(good.length + 1));
    if (mutated.length > 0) mutated[random.below(mutated.length)] = random.below(256);
    decodeOffer(mutated);
  }
  t.is(decodeOffer(new Uint8Array(0)), null);
});

// ---- the socket ----------------------------------------------------------------------------------------------------

const key: PeerKey = { id: 5, outgoing: randomBytes(16), incoming: randomBytes(16), shared: true };
const mirrored: PeerKey = { ...key, outgoing: key.incoming, incoming: key.outgoing };

async function freePort(): Promise<number> {
  const socket = createSocket('udp4');
  await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve));
  const { port } = socket.address();
  await new Promise<void>((resolve) => socket.close(() => resolve()));
  return port;
}

interface Node {
  readonly socket: PeerSocket;
  readonly port: number;
  readonly answers: { readonly round: number; readonly exchange: PeerExchange }[];
}

/** A clock that says: TAI = mono + offset ± 1 ms. */
async function node(
  t: ExecutionContext,
  offset: bigint,
  peerPort?: number,
  given: Partial<Pick<PeerSocketOptions, 'host' | 'port' | 'peers' | 'onFailure'>> = {},
): Promise<Node> {
  const port = given.port ?? (await freePort());
  const answers: Node['answers'] = [];
  const socket = new PeerSocket({
    host: '127.0.0.1',
    port,
    peers: peerPort === undefined ? [] : [{ name: 'b', host: '127.0.0.1', port: peerPort }],
    stampAt: (mono) => ({
      mono,
      earliest: taiNs(mono + offset - 1_000_000n),
      latest: taiNs(mono + offset + 1_000_000n),
    }),
    ownState: () => ({ state: 'synchronised', disputed: false, epoch: 3, ratePpb: -7n, rhoPpb: 15_000n }),
    onAsked: () => undefined,
    onAnswer: (_peer, round, exchange) => answers.push({ round, exchange }),
    onFailure: (detail) => t.fail(detail),
    ...given,
  });
  t.teardown(() => socket.close());
  // An IP address is bound within this turn of the event loop.
  await sleep(0);
  return { socket, port, answers };
}

test('a port that is in use is reported once, however often it is retried', async (t) => {
  const holder = createSocket('udp4');
  await new Promise<void>((resolve) => holder.bind(0, '127.0.0.1', resolve));
  t.teardown(() => holder.close());
  const told: string[] = [];
  const { port } = holder.address();
  await node(t, 0n, undefined, { port, onFailure: (detail) => told.push(detail) });
  await sleep(5500);
  t.is(told.length, 1);
  t.regex(told[0] ?? '', /EADDRINUSE/);
});

/** Both ask until both have been answered. */
async function compare(a: Node, b: Node): Promise<void> {
  a.socket.setKeys('b', [key]);
  b.socket.setKeys('b', [mirrored]);
  await until(() => {
    a.socket.ask(1, ['b']);
    b.socket.ask(1, ['b']);
    return a.answers.length > 0 && b.answers.length > 0;
  });
}

test('a node that listens on [::] compares clocks with one that has an IPv4 address', async (t) => {
  const portOfA = await freePort();
  const portOfB = await freePort();
  const a = await node(t, 0n, portOfB, { host: '::', port: portOfA });
  const b = await node(t, 0n, portOfA, { port: portOfB });
  await t.notThrowsAsync(compare(a, b));
});

for (const [own, other] of [
  [['127.0.0.1'], ['::1', '127.0.0.1']],
  [['::1'], ['::1']],
  [['127.0.0.1', '::1'], ['::1']],
] as const)
  test.serial(
    `a node whose name has ${own.join(' and ')} compares clocks with one whose name has ${other.join(' and ')}`,
    async (t) => {
      const found = (name: string) =>
        Promise.resolve(
          (name === 'a.example' ? own : other).map((address) => ({ address, family: isIP(address) })),
        );
      const mocked = mock.method(dns, 'lookup', found as unknown as typeof dns.lookup);
      syncBuiltinESMExports();
      t.teardown(() => {
        mocked.mock.restore();
        syncBuiltinESMExports();
      });
      const first = { host: 'a.example', port: await freePort() };
      const second = { host: 'b.example', port: await freePort() };
      const a = await node(t, 0n, undefined, { ...first, peers: [{ name: 'b', ...second }] });
      const b = await node(t, 0n, undefined, { ...second, peers: [{ name: 'b', ...first }] });
      await t.notThrowsAsync(compare(a, b));
    },
  );

test('a peer to which nothing can be sent is reported once, but one or two refused datagrams are not', async (t) => {
  const told: string[] = [];
  const peers = [{ name: 'b', host: '::1', port: 9 }];
  const { socket } = await node(t, 0n, undefined, { peers, onFailure: (detail) => told.push(detail) });
  socket.setKeys('b', [key]);
  const ask = async (times: number): Promise<void> => {
    for (let round = 0; round < times; round++) socket.ask(round, ['b']);
    await sleep(100);
  };
  await ask(10);
  t.deepEqual(told, []);
  await ask(1_000);
  t.is(told.length, 1);
  t.regex(told[0] ?? '', /^b: .*EINVAL/);
});

test('a peer whose name cannot be resolved is reported once, with that reason', async (t) => {
  const told: string[] = [];
  // No label of a name may be this long: the lookup fails on this host, without asking anyone.
  const peers = [{ name: 'b', host: 'b'.repeat(300), port: 9 }];
  const { socket } = await node(t, 0n, undefined, { peers, onFailure: (detail) => told.push(detail) });
  socket.setKeys('b', [key]);
  await until(() => {
    for (let round = 0; round < 100; round++) socket.ask(round, ['b']);
    return told.length > 0;
  });
  for (let round = 0; round < 1_000; round++) socket.ask(round, ['b']);
  t.is(told.length, 1);
  t.regex(told[0] ?? '', /^b: the look-up of b+ has failed/);
});

test('an exchange brackets the difference of the two clocks, whatever the host was doing', async (t) => {
  const b = await node(t, 5_000_000n);
  const a = await node(t, 0n, b.port);
  a.socket.setKeys('b', [key]);
  b.socket.setKeys('a', [mirrored]);
  for (let round = 1; round <= 40; round++) {
    a.socket.ask(round, ['b']);
    await sleep(2);
  }
  await until(() => a.answers.length >= 30);
  for (const { exchange } of a.answers) {
    const { m1, m4, received, sent } = exchange;
    t.true(m1 <= received.mono && received.mono <= sent.mono && sent.mono <= m4, 'one host, one oscillator');
    t.true(sent.earliest - m4 <= 5_000_000n && received.latest - m1 >= 5_000_000n);
    t.is(exchange.epoch, 3);
    t.is(exchange.ratePpb, -7n);
  }
});

async function receiver(t: ExecutionContext): Promise<{ socket: Socket; got: Uint8Array[] }> {
  const socket = createSocket('udp4');
  const got: Uint8Array[] = [];
  socket.on('message', (bytes) => got.push(new Uint8Array(bytes)));
  await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve));
  t.teardown(() => socket.close());
  return { socket, got };
}

test('a peer answers only authentic, new requests, and never answers a response', async (t) => {
  const b = await node(t, 0n);
  b.socket.setKeys('a', [mirrored]);
  const { socket, got } = await receiver(t);
  const ask = (bytes: Uint8Array): void => {
    socket.send(bytes, b.port, '127.0.0.1');
  };
  const question = (number: bigint, change: Partial<PeerPacket> = {}): PeerPacket => ({
    ...packet,
    kind: 'request',
    keyId: key.id,
    number,
    nonce: number,
    ...change,
  });
  ask(sealed(question(1n), randomBytes(16)));
  ask(sealed(question(2n, { keyId: 99 }), key.outgoing));
  ask(sealed(question(3n), key.incoming));
  ask(sealed(question(4n), key.outgoing).slice(0, 100));
  ask(sealed(question(5n, { kind: 'response' }), key.outgoing));
  const good = sealed(question(6n), key.outgoing);
  ask(good);
  await until(() => got.length === 1);
  ask(good);
  ask(sealed(question(80n), key.outgoing));
  ask(sealed(question(79n), key.outgoing));
  ask(sealed(question(16n), key.outgoing));
  ask(sealed(question(79n), key.outgoing));
  ask(sealed(question(81n), key.outgoing));
  await until(() => got.some((bytes) => decodePeerPacket(bytes)?.nonce === 81n));
  t.deepEqual(
    got.map((bytes) => decodePeerPacket(bytes)?.nonce).sort(),
    [6n, 79n, 80n, 81n],
    'forged, cut, reflected, replayed and too old ones are not',
  );
  t.true(
    got.every((bytes) => bytes.length === PEER_PACKET_BYTES),
    'no answer is larger than its question',
  );
});

test.serial(
  'a question that is replayed from port 0 does no harm, and the true one is answered',
  async (t) => {
    const { createSocket: original } = dgram;
    const made: Socket[] = [];
    dgram.createSocket = ((...args: Parameters<typeof original>) => {
      const socket = original(...args);
      made.push(socket);
      return socket;
    }) as typeof original;
    syncBuiltinESMExports();
    const { socket, port } = await node(t, 0n);
    dgram.createSocket = original;
    syncBuiltinESMExports();
    const key = { id: 5, incoming: goldenKey, outgoing: goldenKey, shared: true };
    socket.setKeys('b', [key]);
    const question = sealed({ ...packet, kind: 'request', keyId: key.id, number: 1n }, goldenKey);
    const from = { address: '127.0.0.1', family: 'IPv4', port: 0, size: question.length } as const;
    t.notThrows(() => made.at(-1)?.emit('message', Buffer.from(question), from));
    const asker = createSocket('udp4');
    t.teardown(() => asker.close());
    const answered = new Promise((resolve) => asker.once('message', resolve));
    asker.send(question, port, '127.0.0.1');
    t.truthy(await answered);
  },
);

test('a response counts once, only for its own request, and only within a second', async (t) => {
  const { socket, got } = await receiver(t);
  const a = await node(t, 0n, socket.address().port);
  a.socket.setKeys('b', [key]);
  const answer = (number: bigint, nonce: bigint): void => {
    const sent = { ...packet.sent, mono: readMono() };
    socket.send(sealed({ ...packet, keyId: key.id, number, nonce, sent }, key.incoming), a.port, '127.0.0.1');
  };
  a.socket.ask(1, ['b']);
  await until(() => got.length === 1);
  const nonce = decodePeerPacket(got[0] as Uint8Array)?.nonce as bigint;
  answer(1n, nonce + 1n);
  answer(2n, nonce);
  answer(3n, nonce);
  await until(() => a.answers.length > 0);
  await sleep(1_100);
  t.is(a.answers.length, 1);
  a.socket.ask(2, ['b']);
  await until(() => got.length === 2);
  const late = decodePeerPacket(got[1] as Uint8Array)?.nonce as bigint;
  await sleep(1_100);
  a.socket.ask(3, ['b']);
  answer(4n, late);
  await sleep(100);
  t.is(a.answers.length, 1);
});

// ---- VMClock -------------------------------------------------------------------------------------------------------

function vmclock(fields: {
  magic?: number;
  size?: number;
  version?: number;
  sequence?: number;
  marker?: bigint;
}): Uint8Array {
  const bytes = new Uint8Array(0x70);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, fields.magic ?? 0x4b4c4356, true);
  view.setUint32(4, fields.size ?? 4096, true);
  view.setUint16(8, fields.version ?? 1, true);
  view.setUint32(12, fields.sequence ?? 2, true);
  view.setBigUint64(16, fields.marker ?? 1n, true);
  return bytes;
}

test('the VMClock marker counts only between two consistent reads', (t) => {
  t.deepEqual(parseVmClock(fixture('vmclock')), { kind: 'stable', sequence: 4, marker: 0x1122334455667788n });
  t.is(parseVmClock(vmclock({ magic: 1 })).kind, 'unusable');
  t.is(parseVmClock(vmclock({ version: 2 })).kind, 'unusable');
  t.is(parseVmClock(vmclock({ size: 8 })).kind, 'unusable');
  t.is(parseVmClock(vmclock({ sequence: 3 })).kind, 'changing');
  const marker = new DisruptionMarker();
  const look = (first: Uint8Array, second = first): string | null =>
    marker.check(parseVmClock(first), parseVmClock(second));
  t.is(look(vmclock({ marker: 7n })), null, 'the first look has nothing to compare with');
  t.is(look(vmclock({ marker: 7n, sequence: 8 })), null, 'an update that disrupts nothing');
  t.is(look(vmclock({ marker: 9n, sequence: 9 })), null, 'being written');
  t.is(
    look(vmclock({ marker: 9n, sequence: 8 }), vmclock({ marker: 9n, sequence: 10 })),
    null,
    'written between the looks',
  );
  t.regex(look(vmclock({ marker: 9n, sequence: 10 })) ?? '', /from 7 to 9/);
  t.is(look(vmclock({ marker: 9n, sequence: 12 })), null);
});

test('a VMClock read that the hypervisor delays is not taken for a removed device', (t) => {
  let page = vmclock({ marker: 7n });
  let isMoving = false;
  let isOpen = true;
  const look = watchVmClock(
    (buffer) => {
      if (isMoving) throw Object.assign(new Error('read'), { code: 'ETIMEDOUT' });
      buffer.set(page.subarray(0, buffer.length));
      return Math.min(page.length, buffer.length);
    },
    () => (isOpen = false),
  );
  t.is(look(), null);
  isMoving = true;
  t.is(look(), null);
  isMoving = false;
  page = vmclock({ marker: 8n, sequence: 4 });
  t.regex(look() ?? '', /from 7 to 8/);
  page = new Uint8Array(0);
  t.is(look(), null);
  t.false(isOpen, 'what is no VMClock is left alone');
  t.is(look(), null);
});
