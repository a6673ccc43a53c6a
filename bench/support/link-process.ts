/** The links between the sites, in a process of their own: their processor time is neither the servers' nor the client's. */

import { createServer, connect } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { LinkProxy } from '#lab/link-proxy.js';
import { median } from './statistics.js';

/**
 * `open` creates `count` links, and is answered with their ports. `lead` later sets where one of them leads, and `delay` changes the delay of all.
 * `roundTrip` is answered with the median round trip of one byte since it was last asked, in ms.
 */
export type ToLinks =
  | { readonly kind: 'open'; readonly count: number; readonly delayMs: number }
  | { readonly kind: 'lead'; readonly line: number; readonly port: number }
  | { readonly kind: 'delay'; readonly delayMs: number }
  | { readonly kind: 'roundTrip' };

export type FromLinks =
  | { readonly kind: 'ports'; readonly ports: readonly number[] }
  | { readonly kind: 'roundTrip'; readonly medianMs: number };

const PAUSE_BETWEEN_TRIPS_MS = 5;

const targets: number[] = [];
const proxies: LinkProxy[] = [];
let roundTripsMs: number[] = [];

async function open(count: number, delayMs: number): Promise<readonly number[]> {
  const lines = await Promise.all(
    Array.from({ length: count }, (_, line) => LinkProxy.start(() => targets[line] ?? null)),
  );
  proxies.push(...lines);
  const echo = await echoBehind();
  delayAll(delayMs);
  void keepMeasuring(echo);
  return lines.map(({ port }) => port);
}

function delayAll(delayMs: number): void {
  for (const proxy of proxies) proxy.delay(delayMs);
}

/** A connection to an echo server, through a link of its own. */
async function echoBehind(): Promise<Socket> {
  const echo = createServer((socket) => socket.pipe(socket));
  await new Promise<void>((resolve) => echo.listen(0, '127.0.0.1', resolve));
  const line = await LinkProxy.start(() => (echo.address() as AddressInfo).port);
  proxies.push(line);
  return connect(line.port, '127.0.0.1').setNoDelay(true);
}

/**
 * Measures all the time. Timers fire late, and later under load, so that only round trips made during a write tell what the write
 * waited for.
 */
async function keepMeasuring(socket: Socket): Promise<never> {
  for (;;) {
    const begun = performance.now();
    const back = new Promise((resolve) => socket.once('data', resolve));
    socket.write('x');
    await back;
    roundTripsMs.push(performance.now() - begun);
    await sleep(PAUSE_BETWEEN_TRIPS_MS);
  }
}

const answer = (message: FromLinks): void => void process.send?.(message);

process.on('message', (message: ToLinks) => {
  switch (message.kind) {
    case 'open':
      void open(message.count, message.delayMs).then((ports) => answer({ kind: 'ports', ports }));
      return;
    case 'lead':
      targets[message.line] = message.port;
      return;
    case 'delay':
      delayAll(message.delayMs);
      return;
    case 'roundTrip':
      answer({ kind: 'roundTrip', medianMs: median(roundTripsMs) });
      roundTripsMs = [];
  }
});
// The benchmark has ended, for whatever reason.
process.on('disconnect', () => process.exit());
