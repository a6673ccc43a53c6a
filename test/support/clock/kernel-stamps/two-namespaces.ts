/**
 * `node --expose-gc two-namespaces.js EXCHANGES`, as root of a new network namespace: asks ./far-server.ts over a veth pair, with the
 * kernel's time stamps, and prints the measured results (`Findings`) as JSON.
 */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { sendNtpRequest } from '#clock/exchange.js';
import { StampedRequests, type StampStatus } from '#clock/kernel-stamps/stamped-requests.js';
import { readMono } from '#clock/monotonic.js';
import { unprotected, type Protect } from '#clock/protection.js';
import type { FarOrder } from './far-server.js';

/** `wrong`: the stamps do not enclose the instant at which the server had the request. `late`: it has waited for ARP, and its stamp shows that. */
type Outcome = 'answered' | 'late' | 'wrong' | 'silent' | 'notSent';

interface Usage {
  readonly descriptors: number;
  readonly heapBytes: number;
  readonly residentBytes: number;
}

export interface Findings {
  readonly single: Readonly<Record<string, Outcome>>;
  readonly counts: Readonly<Record<Outcome, number>>;
  /** After the first half of the exchanges, and after all. */
  readonly usage: readonly Usage[];
  readonly status: StampStatus;
}

const FAR = '192.0.2.2';
const PATIENT_MS = 60_000;
const AT_ONCE = 100;
const BATCH = 2_500;

const ip = (...lines: readonly string[]): void =>
  void execFileSync('ip', ['-batch', '-'], { input: lines.join('\n') });

const server = spawn('unshare', ['--net', process.execPath, join(import.meta.dirname, 'far-server.js')], {
  stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
});

async function tell(order: FarOrder): Promise<void> {
  server.send(order);
  await once(server, 'message');
}

const requests = new StampedRequests();
/** When the server was last told to answer ARP again. */
let arpAnsweredMono = 0n;

const toBeLost: Protect = (request) => unprotected(request.with(1, 1));

function ask(address: string, port = 123, protect = unprotected, windowMs = PATIENT_MS): Promise<Outcome> {
  const began = readMono();
  return new Promise((resolve) =>
    sendNtpRequest(
      { address, family: address.includes(':') ? 6 : 4, port, protect, windowMs },
      {
        onAnswer({ m1, m4, bytes }): void {
          const seen = Buffer.from(bytes).readBigInt64BE(40);
          if (began > m1 || m1 > seen || seen > m4 || m4 > readMono()) resolve('wrong');
          else resolve(began < arpAnsweredMono && arpAnsweredMono < m1 ? 'late' : 'answered');
        },
        onSilence: () => resolve('silent'),
        onNotSent: () => resolve('notSent'),
      },
      requests.send,
    ),
  );
}

async function whileArpIsLate<T>(work: () => Promise<T>): Promise<T> {
  await tell('ignoreArp');
  ip('neighbour flush dev near');
  const working = work();
  await sleep(100);
  arpAnsweredMono = readMono();
  await tell('answerArp');
  return working;
}

const counts = { answered: 0, late: 0, wrong: 0, silent: 0, notSent: 0 };

/** Of ten requests, one is lost and one meets a closed port. Some of the lost ones leave only after their sockets are closed. */
async function batch(): Promise<void> {
  let left = BATCH;
  const askOn = async (): Promise<void> => {
    while (left > 0) {
      const kind = left-- % 10;
      counts[
        await (kind === 0
          ? ask(FAR, 123, toBeLost, 20)
          : ask(FAR, kind === 1 ? 124 : 123, unprotected, 2_000))
      ]++;
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, askOn));
}

async function usageAfter(exchanges: number): Promise<Usage> {
  for (let made = 0; made < exchanges; made += BATCH) await whileArpIsLate(batch);
  // Buffers are freed in the background, and the second collection waits for that.
  globalThis.gc?.();
  globalThis.gc?.();
  const { heapUsed, external, rss } = process.memoryUsage();
  return {
    descriptors: readdirSync('/proc/self/fd').length,
    heapBytes: heapUsed + external,
    residentBytes: rss,
  };
}

async function main(): Promise<void> {
  await once(server, 'message');
  ip(
    `link add near type veth peer name far netns ${server.pid ?? 0}`,
    'address add 192.0.2.1/24 dev near',
    'address add 2001:db8::1/64 dev near nodad',
    'ntable change name arp_cache dev near retrans 20 mcast_probes 10000',
    'link set near up',
  );
  await tell('connect');
  await ask(FAR);

  const single = {
    afterLateArp: await whileArpIsLate(() => ask(FAR)),
    overIpv6: await ask('2001:db8::2'),
    toClosedPort: await ask(FAR, 124),
    withoutRoute: await ask('198.51.100.1'),
  };
  const half = Number(process.argv[2]) / 2;
  const usage = [await usageAfter(half), await usageAfter(half)];
  console.log(JSON.stringify({ single, counts, usage, status: requests.status } satisfies Findings));
  requests.close();
  server.disconnect();
}

void main();
