/** Tests NTP requests with the kernel's packet time stamps, on loopback. To simulate a kernel that lacks a feature, a test disables that feature. */

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import test, { type ExecutionContext } from 'ava';
import type { Exchange } from '#clock/core/packet-tests.js';
import { sendNtpRequest } from '#clock/exchange.js';
import { openKernel, type Kernel } from '#clock/kernel-stamps/linux.js';
import { StampedRequests } from '#clock/kernel-stamps/stamped-requests.js';
import { readMono } from '#clock/monotonic.js';
import { unprotected } from '#clock/protection.js';
import { NS_PER_S } from '#base/time/types.js';
import { echoOf } from '../../../support/clock/kernel-stamps/echo.js';
import { stampsTest } from '../../../support/clock/kernel-stamps/stamps-test.js';

interface Seen extends Exchange {
  /** The server had the request, and began to answer. */
  readonly seen: bigint;
  /** The thread was free again. Only the kernel can have noticed the answer before. */
  readonly freed: bigint;
}

async function serverOf(t: ExecutionContext): Promise<(requests: StampedRequests) => Promise<Seen>> {
  const lookup = (
    address: string,
    _: unknown,
    done: (error: null, address: string, family: 4) => void,
  ): void => done(null, address, 4);
  const server = createSocket({ type: 'udp4', lookup });
  t.teardown(() => server.close());
  let seen = 0n;
  let freed = 0n;
  server.on('message', (request, from) => {
    seen = readMono();
    server.send(echoOf(request), from.port, from.address);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
    freed = readMono();
  });
  const listening = once(server, 'listening');
  server.bind(0, '127.0.0.1');
  await listening;
  const { port } = server.address();
  const request = { address: '127.0.0.1', family: 4, port, protect: unprotected, windowMs: 60_000 } as const;
  return (requests) =>
    new Promise((resolve, reject) => {
      const onAnswer = (exchange: Exchange): void => resolve({ ...exchange, seen, freed });
      sendNtpRequest(request, { onAnswer, onSilence: () => reject(new Error('no answer')) }, requests.send);
    });
}

function requestsOf(t: ExecutionContext, change: (real: Kernel) => Partial<Kernel>): StampedRequests {
  const real = openKernel();
  const changed = change(real);
  const kernel = new Proxy(real, {
    get: (_, name: keyof Kernel) => changed[name] ?? real[name].bind(real),
  });
  const requests = new StampedRequests(() => kernel);
  t.teardown(() => requests.close());
  return requests;
}

const isEnclosing = ({ m1, m4, seen }: Seen): boolean => m1 <= seen && seen <= m4;
const isStamped = ({ m4, freed }: Seen): boolean => m4 < freed;

/** The kernel begins to stamp a moment after it is first asked to. */
async function firstStamped(ask: () => Promise<Seen>): Promise<Seen | null> {
  for (let tries = 0; tries < 7; tries++) {
    const exchange = await ask();
    if (isStamped(exchange)) return exchange;
    await new Promise((resolve) => setTimeout(resolve, 4 ** tries));
  }
  return null;
}

stampsTest(
  'the kernel stamps a request when it leaves, and its answer although the thread is busy',
  async (t) => {
    let handedOver = 0n;
    const requests = requestsOf(t, (real) => ({
      send(socket, packet): boolean {
        handedOver = readMono();
        return real.send(socket, packet);
      },
    }));
    const ask = await serverOf(t);
    const exchange = await firstStamped(() => ask(requests));
    t.true(exchange !== null && isEnclosing(exchange) && exchange.m1 > handedOver);
    t.deepEqual(requests.status, { kind: 'kernel', note: null });
  },
);

stampsTest(
  'with a driver that stamps nothing it sends, the answers are still stamped, and a note says so',
  async (t) => {
    const requests = requestsOf(t, () => ({ sentAt: () => null }));
    const ask = await serverOf(t);
    const exchange = await firstStamped(() => ask(requests));
    t.true(exchange !== null && isEnclosing(exchange));
    t.is(requests.status.kind, 'kernel');
    t.regex(requests.status.note ?? '', /only the answers.*software-transmit/);
  },
);

stampsTest("a step of the host's clock costs one exchange its stamps, and no more", async (t) => {
  let isStepping = false;
  let stepNs = 0n;
  const requests = requestsOf(t, (real) => ({
    // The clock steps after the answer has arrived, and by so little that the stamp would still lie between the program's times.
    sentAt(socket): bigint | null {
      stepNs = isStepping ? 1_000_000n : 0n;
      return real.sentAt(socket) && null;
    },
    wallOffset() {
      const { lo, hi } = real.wallOffset();
      const by = stepNs;
      stepNs = 0n;
      return { lo: lo + by, hi: hi + by };
    },
  }));
  const ask = await serverOf(t);
  await firstStamped(() => ask(requests));
  for (let steps = 0; steps < 10; steps++) {
    isStepping = true;
    t.false(isStamped(await ask(requests)));
    isStepping = false;
    t.true(isStamped(await ask(requests)));
  }
});

for (const [what, wallNs, note] of [
  ['no stamps', null, /8 answers in a row had no stamp/],
  ['stamps of another clock', NS_PER_S, /8 answers in a row had stamps outside/],
] as const)
  stampsTest(
    `if the kernel gives ${what}, the requests soon go through Node, and a note says why`,
    async (t) => {
      let reads = 0;
      const requests = requestsOf(t, (real) => ({
        receive(socket) {
          const received = real.receive(socket);
          if (typeof received === 'string') return received;
          reads++;
          return { ...received, wallNs };
        },
      }));
      const ask = await serverOf(t);
      for (let exchanges = 0; exchanges < 10; exchanges++) t.true(isEnclosing(await ask(requests)));
      t.deepEqual([reads, requests.status.kind], [8, 'program']);
      t.regex(requests.status.note ?? '', note);
    },
  );

stampsTest(
  'without a descriptor for a stamping socket, a request goes through Node until there is one again',
  async (t) => {
    let isShort = true;
    const requests = requestsOf(t, (real) => ({ connect: (to) => (isShort ? null : real.connect(to)) }));
    const ask = await serverOf(t);
    t.true(isEnclosing(await ask(requests)));
    t.is(requests.status.kind, 'program');
    isShort = false;
    await firstStamped(() => ask(requests));
    t.deepEqual(requests.status, { kind: 'kernel', note: null });
  },
);

test('where the stamps cannot be had at all, the requests go through Node, and a note gives the reason', async (t) => {
  const requests = new StampedRequests(() => {
    throw new Error('Cannot find the native Koffi module\nRequire stack: …');
  });
  const ask = await serverOf(t);
  t.true(isEnclosing(await ask(requests)));
  t.is(requests.status.kind, 'program');
  t.regex(requests.status.note ?? '', /cannot be had.*: Cannot find the native Koffi module$/);
});
