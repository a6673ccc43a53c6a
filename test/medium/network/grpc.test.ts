/**
 * Tests every kind of gRPC client under every network fault, on real sockets and with the default timers. In each combination the call must
 * succeed without an operator's help, and neither end may leak a socket. The cases mostly wait, so they all run at the same time.
 */

import { setTimeout as delay } from 'node:timers/promises';
import test from 'ava';
import { LinkProxy } from '#lab/link-proxy.js';
import { freePorts } from '#lab/ports.js';
import type { PeerLane } from '#platform/wire/peers/peer-network.js';
import { silentPort } from '../../support/cluster/silent-port.js';
import {
  grpcClients,
  logPages,
  startLanes,
  tsaSession,
  type ClientKind,
  type Lanes,
  type Scene,
} from '../../support/network/grpc-clients.js';
import { nameFor } from '../../support/network/names.js';
import { socketsAt, socketsTo } from '../../support/network/open-sockets.js';
import { sampled } from '../../support/runs.js';

const SLOW_LINE = 1_000_000;
/** Longer than the deadline of a call and the dial of a lane, so that some clients have given up when the held bytes arrive. */
const HELD_MS = 6_000;

async function until(condition: () => boolean | Promise<boolean>, what: string): Promise<void> {
  for (let looks = 0; !(await condition()); looks++) {
    if (looks === 360) throw new Error(`waited in vain for ${what}`);
    await delay(250);
  }
}

/** The path from one client to one node, which the client knows by a host name. */
class Network implements Scene {
  readonly address;
  readonly until = until;
  bytes = 150_000;
  called = (): void => undefined;
  nodePort = 0;
  readonly proxies: LinkProxy[] = [];
  readonly #name = nameFor('127.0.0.1');
  readonly #teardowns: (() => unknown)[] = [];

  constructor(port: number) {
    this.address = { host: this.#name.host, port };
  }

  readonly listening = (port: number): void => void (this.nodePort = port);
  readonly teardown = (task: () => unknown): void => void this.#teardowns.unshift(task);

  async open(host = '127.0.0.1'): Promise<LinkProxy> {
    const proxy = await LinkProxy.start(() => this.nodePort, { host, port: this.address.port });
    this.proxies.push(proxy);
    this.teardown(() => proxy.close());
    return proxy;
  }

  async moveName(): Promise<void> {
    await this.open('127.0.0.2');
    this.#name.moveTo('127.0.0.2');
  }

  async close(): Promise<void> {
    for (const task of this.#teardowns) await task();
  }
}

/** Prepares the network before the client starts. @returns what happens to the network afterwards */
type Fault = (network: Network, client: ClientKind) => Promise<() => Promise<unknown>>;
type Phase = (proxy: LinkProxy, network: Network, client: ClientKind) => void;

const inTheMiddle: Phase = (proxy, { bytes }, { middle = bytes / 3 }) =>
  proxy.cutAt(({ bytesToClient, bytesToServer }) => Math.max(bytesToClient, bytesToServer) > middle);

const phases: Readonly<Record<string, Phase>> = {
  'in the TLS handshake': (proxy) => proxy.cutAt(({ turn }) => turn === 1),
  'before the HTTP/2 settings': (proxy) => proxy.cutAt(({ turn }) => turn === 4),
  'before the first answer': (proxy, network) => {
    network.called = () => {
      network.called = () => undefined;
      proxy.cut();
    };
  },
  'in the middle of a transfer': inTheMiddle,
};

const silence =
  (phase: Phase, end: (proxy: LinkProxy, network: Network) => Promise<void>): Fault =>
  async (network, client) => {
    const proxy = await network.open();
    phase(proxy, network, client);
    return () => until(() => proxy.isCut, 'the silence').then(() => end(proxy, network));
  };

const unansweredSyn =
  (end: (network: Network, free: () => Promise<unknown>) => Promise<unknown>): Fault =>
  async (network) => {
    const { close: free } = await silentPort(network.address.port);
    network.teardown(free);
    const isDialling = (): boolean => socketsTo(network.address.port).some(({ connecting }) => connecting);
    return () => until(isDialling, 'a dial').then(() => end(network, free));
  };

const faults: readonly (readonly [string, Fault])[] = [
  [
    'a line of 1 Mbit/s',
    async (network, { largest = 600_000 }) => {
      network.bytes = largest;
      const proxy = await network.open();
      proxy.throttle(SLOW_LINE);
      proxy.delay(20);
      return () => Promise.resolve();
    },
  ],
  ['a name that gets a new address', silence(inTheMiddle, (_proxy, network) => network.moveName())],
  [
    'silence in the TCP handshake, until a repeated SYN passes',
    unansweredSyn(async (network, free) => {
      await delay(2_000);
      await free();
      await network.open();
    }),
  ],
  // A firewall takes every SYN for a new connection, so only an address can stay silent in this phase.
  [
    'silence in the TCP handshake, for ever at the old address',
    unansweredSyn((network) => network.moveName()),
  ],
  ...Object.entries(phases).flatMap(([when, phase]): (readonly [string, Fault])[] => [
    [
      `silence ${when}, until the held bytes arrive`,
      silence(phase, (proxy) => delay(HELD_MS).then(() => proxy.resume())),
    ],
    [
      `silence ${when}, for ever on the old connections`,
      silence(phase, (proxy) => delay(500).then(() => proxy.forget())),
    ],
  ]),
];

async function runCell(network: Network, client: ClientKind, fault: Fault): Promise<void> {
  const goOn = await fault(network, client);
  const running = await client.start(network);
  network.teardown(running.close);
  await Promise.all([goOn(), running.done]);
  const dials = network.proxies.reduce((sum, { accepted }) => sum + accepted, 0);
  if (dials > 5 * client.connections) throw new Error(`the client has dialled ${dials} times`);
  const ends = () => [socketsTo(network.address.port), socketsAt(network.nodePort)];
  await until(
    () => ends().every(({ length }) => length <= client.connections),
    'a running client and its node to close the sockets that they gave up',
  );
  await running.close();
  await until(() => ends().flat().length === 0, 'the last socket to close');
}

const cells: ((network: Network) => Promise<unknown>)[] = [];
let outcomes: readonly Promise<unknown>[] | undefined;

/** Resolves when this thread has time to spare, so that a slow machine runs fewer cells at once and delays none of their timers. */
async function idleMoment(): Promise<void> {
  for (let isBusy = true; isBusy;) {
    const before = performance.eventLoopUtilization();
    await delay(30);
    isBusy = performance.eventLoopUtilization(before).utilization > 0.5;
  }
}

function startCells(): readonly Promise<unknown>[] {
  let turn: Promise<unknown> = Promise.resolve();
  return cells.map(async (run) => {
    const ports = turn.then(idleMoment).then(() => freePorts(1));
    turn = ports;
    const network = new Network((await ports)[0] as number);
    return run(network).finally(() => network.close());
  });
}

/** The first test that runs starts all cells. */
function cell(title: string, run: (network: Network) => Promise<unknown>): void {
  const index = cells.push(run) - 1;
  test(title, async (t) => {
    outcomes ??= startCells();
    void Promise.allSettled(outcomes);
    await t.notThrowsAsync(outcomes[index] as Promise<unknown>);
  });
}

// The longest cell starts first.
cell(
  'a node keeps the connection of a reader whose answer to a ping waits 28 s behind a page',
  async (network) => {
    (await network.open()).throttle(SLOW_LINE / 2);
    network.bytes = 1_750_000;
    const running = await logPages.start(network);
    network.teardown(running.close);
    await running.done;
    if (socketsAt(network.nodePort).length === 0) throw new Error('the node has closed the connection');
  },
);

for (const [turn, [name, fault]] of faults.entries())
  for (const client of sampled(grpcClients, 3, turn))
    cell(`${client.name} goes on after ${name}`, (network) => runCell(network, client, fault));

const count = ({ events }: Lanes, kind: string, lane: PeerLane): number =>
  events.filter((event) => event.kind === kind && event.lane === lane).length;

async function openLanes(network: Network): Promise<Lanes> {
  const lanes = await startLanes(network);
  await until(() => lanes.receiver.statistics().every(({ receiving }) => receiving), 'all lanes');
  return lanes;
}

cell(
  'when the control lane is back, the silent lanes are dialled again before they time out',
  async (network) => {
    const proxy = await network.open();
    const lanes = await openLanes(network);
    proxy.forget();
    for (const lane of ['append', 'bulk'] as const) {
      await until(() => count(lanes, 'opened', lane) > 1, `a new ${lane} lane`);
      const wasLost = lanes.events.some(
        (event) => event.lane === lane && 'wasOpen' in event && event.wasOpen,
      );
      if (wasLost) throw new Error(`the ${lane} lane has waited for its own timeout`);
    }
  },
);

cell('a lane in the middle of a slow message stays when the control lane reconnects', async (network) => {
  const proxy = await network.open();
  const lanes = await openLanes(network);
  proxy.throttle(SLOW_LINE);
  lanes.sender.send('n2', 'bulk', 'raft', new Uint8Array(1_500_000));
  const sockets = () => socketsTo(network.address.port);
  await until(() => sockets().some(({ bytesRead }) => bytesRead > 400_000), 'a part of the message');
  for (const socket of sockets()) if (socket.bytesRead < 400_000) socket.destroy();
  await until(() => count(lanes, 'opened', 'control') > 1, 'a new control lane');
  await until(() => lanes.received.length > 0 || count(lanes, 'opened', 'bulk') > 1, 'the message');
  if (lanes.received.length === 0) throw new Error('the message was lost with its lane');
});

cell('a TSA keeps its place while it waits 12 s in the queue for handshakes', async (network) => {
  const proxy = await network.open();
  proxy.cut();
  const running = await tsaSession.start(network);
  network.teardown(running.close);
  await delay(12_000);
  proxy.resume();
  await running.done;
  if (proxy.accepted > 1) throw new Error(`the TSA has dialled ${proxy.accepted} times`);
});
