/** Allocates loopback ports that are free for both TCP and UDP. */

import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';

/**
 * The range lies below the ephemeral ports (32768 and up on Linux), which an outgoing connection could take between this check and a node's
 * start, or while a node is down.
 */
const FIRST = 10_000;
const END = 32_000;
/** Ports that a process reserves at once. It listens on the first as long as it runs, so that other processes skip the block. */
const BLOCK = 64;

/** Processes with neighbouring ids start in different blocks. */
let next = FIRST + ((process.pid * BLOCK) % (END - FIRST - BLOCK));
let left = 0;
/** Calls run one after the other, because they share the position in the block. */
let latestCall: Promise<readonly number[]> = Promise.resolve([]);

/** No port is handed out twice, by this or another process, even while nothing listens on it. */
export function freePorts(count: number): Promise<readonly number[]> {
  latestCall = latestCall.then(() => allocate(count));
  return latestCall;
}

async function allocate(count: number): Promise<readonly number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    if (left === 0) await takeBlock();
    const port = next++;
    left -= 1;
    if ((await isFreeForTcp(port)) && (await isFreeForUdp(port))) ports.push(port);
  }
  return ports;
}

async function takeBlock(): Promise<void> {
  // All processes use the same block boundaries.
  next = FIRST + Math.ceil((next - FIRST) / BLOCK) * BLOCK;
  for (;;) {
    if (next + BLOCK > END) next = FIRST;
    const first = next;
    next += BLOCK;
    if (!(await tryReserve(first))) continue;
    next = first + 1;
    left = BLOCK - 1;
    return;
  }
}

/** Tries to listen on the port until this process ends; resolves to whether that succeeded. */
function tryReserve(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => resolve(true));
    server.unref();
  });
}

function isFreeForTcp(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}

function isFreeForUdp(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4');
    socket.once('error', () => socket.close(() => resolve(false)));
    socket.bind(port, '127.0.0.1', () => socket.close(() => resolve(true)));
  });
}
