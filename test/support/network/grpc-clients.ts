/** Lists each kind of gRPC client, with its default timers, a mock node behind real listeners, and a task to perform against that node. */

import { createPrivateKey } from 'node:crypto';
import { PassThrough } from 'node:stream';
import { createConsoleTerminal } from '../../../cmd/shared/console-terminal.js';
import { followLog } from '#operations/cluster-client/log/follow.js';
import { concat } from '#base/bytes.js';
import { clocksPage } from '#console/routes/clocks.js';
import { startConsole } from '#console/server.js';
import { TOKEN_HEADER } from '#console/view/api.js';
import { clocks } from '#console/view/clocks/api.js';
import { Connection } from '#operations/cluster-client/connection.js';
import { documentOf, fetchDocument, sendDocument } from '#operations/cluster-client/documents.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import { softwareSigner } from '#platform/pki/signer.js';
import type { TlsMaterial } from '#platform/pki/tls.js';
import { addressText, type HostPort } from '#platform/wire/host-port.js';
import type { PeerLane } from '#platform/wire/peers/peer-network.js';
import type { ListenerName } from '#platform/wire/methods.js';
import { createPeerNetwork, type PeerEvent, type PeerTransport } from '#rpc/peers/peers.js';
import { startServers } from '#rpc/server.js';
import { connect } from '#sdk/index.js';
import { send } from '../console/world.js';
import { directoryFor } from '../directory-for.js';
import { DAY } from '../evidence/audited-device.js';
import { cluster, clusterId, fakeNode, unobserved, type FakeNode } from '../rpc/fake-node.js';
import { MONTH, TwoSubscribers } from '../rpc/two-subscribers.js';
import { clientOptions, pemOf, RealCluster } from '../sdk/real-cluster.js';
import type { HasTeardown } from '../teardown.js';

/** What a cell of the table offers to its client. */
export interface Scene extends HasTeardown {
  /** Where the client finds the node. */
  readonly address: HostPort;
  /** The size of a transfer. */
  readonly bytes: number;
  /** Tells the network the node's own port. */
  readonly listening: (port: number) => void;
  /** A call has reached the node, which has not answered it yet. */
  readonly called: () => void;
  /** Is told what a client that tries again by itself says about a failed attempt. */
  readonly failed?: (message: string) => void;
  readonly until: (condition: () => boolean | Promise<boolean>, what: string) => Promise<void>;
}

export interface RunningClient {
  /** Resolves when the job is done. */
  readonly done: Promise<unknown>;
  readonly close: () => unknown;
}

export interface ClientKind {
  readonly name: string;
  /** How many connections the client may keep open. */
  readonly connections: number;
  /** After so many bytes in one direction, the job is under way. Default: a third of a transfer. */
  readonly middle?: number;
  /** The largest message of this kind, if the slow line must carry more than an ordinary transfer. */
  readonly largest?: number;
  readonly start: (scene: Scene) => Promise<RunningClient>;
}

const ANY = { host: '127.0.0.1', port: 0 };
const ids = { clusterId, genesisHash: new Uint8Array(32), incarnation: new Uint8Array(16) };

async function serve(
  scene: Scene,
  listener: ListenerName,
  node: FakeNode,
  tls: TlsMaterial = cluster.material('node', 'n1'),
  peers: PeerTransport = createPeerNetwork({ ...ids, node: 'n1', peers: [], tls }),
): Promise<void> {
  node.refuse = () => {
    scene.called();
    return null;
  };
  const servers = await startServers({
    listen: { peers: ANY, clients: ANY, administration: ANY, metrics: null },
    clusterId,
    tls,
    peers,
    backend: node.backend,
    unready: () => [],
    ...unobserved,
  });
  scene.teardown(() => servers.close(0));
  scene.listening(servers.ports[listener]);
}

function requireEqual(found: number, expected: number, what: string): void {
  if (found !== expected) throw new Error(`${found} ${what} arrived instead of ${expected}`);
}

/** The agent reaches the nodes only through the same `connect`. */
export const tsaSession: ClientKind = {
  name: 'the session of the SDK and the agent',
  connections: 1,
  middle: 8_000,
  async start(scene) {
    const world = new RealCluster();
    const node = fakeNode();
    world.auditsUpTo = 5;
    Object.assign(node.backend, { sessions: world.host('n1') });
    await serve(scene, 'clients', node, world.material('node', 'n1'));
    const endpoints = [{ node: 'n1', address: addressText(scene.address) }];
    const tsa = connect(clientOptions(scene, world, endpoints));
    let sequence = 0;
    tsa
      .on('error', ({ message }) => scene.failed?.(message))
      .on('certificate', (certificate) => (sequence = certificate.sequence));
    return { done: scene.until(() => sequence === 5, 'the fifth certificate'), close: () => tsa.close() };
  },
};

const worlds = new Map<number, TwoSubscribers>();

function worldWithReport(bytes: number): TwoSubscribers {
  const known = worlds.get(bytes);
  if (known !== undefined) return known;
  const world = new TwoSubscribers();
  world.wait(32n * DAY);
  world.report('s-1', new Uint8Array(bytes));
  worlds.set(bytes, world);
  return world;
}

const tsaReport: ClientKind = {
  name: 'the SDK’s download of a report',
  connections: 1,
  async start(scene) {
    const world = worldWithReport(scene.bytes);
    const node = fakeNode();
    world.stand(node);
    await serve(scene, 'clients', node, world.material('node', 'n1'));
    const tsa = connect({
      cluster: clusterId,
      trust: world.genesisFile,
      endpoints: [{ node: 'n1', address: addressText(scene.address) }],
      tls: pemOf(world.material('client', world.name)),
      store: directoryFor(scene),
    });
    tsa.on('error', () => undefined);
    const done = tsa.report(MONTH).then(({ bytes }) => requireEqual(bytes.length, scene.bytes, 'bytes'));
    return { done, close: () => tsa.close() };
  },
};

const auditor = cluster.material('auditor', 'auditor');
const administrator = cluster.material('admin', 'admin');

/** A command ends when no endpoint answers, so it has two, both behind the faulty network. */
function taactl(
  name: string,
  prepare: (node: FakeNode, scene: Scene) => (connection: Connection) => Promise<void>,
): ClientKind {
  return {
    name: `taactl’s ${name}`,
    connections: 4,
    async start(scene) {
      const node = fakeNode();
      const job = prepare(node, scene);
      await serve(scene, 'administration', node);
      const endpoint = { node: 'n1', address: addressText(scene.address) };
      const connection = new Connection({
        cluster: clusterId,
        endpoints: [endpoint, endpoint],
        tls: administrator,
      });
      return { done: job(connection), close: () => connection.close() };
    },
  };
}

/** Appends leaves of the size of a full token list. @returns the indexes of the first leaf and after the last */
function fillLog(node: FakeNode, bytes: number): readonly [number, number] {
  const first = node.backend.log.size();
  for (let filled = 0; filled < bytes; filled += 30_000) node.append(new Uint8Array(30_000));
  return [first, node.backend.log.size()];
}

export const logPages = taactl('reading of the log', (node, { bytes }) => {
  const [first, end] = fillLog(node, bytes);
  return async (connection) => {
    let next = first;
    for await (const { index } of openLog(connection).leaves(first, end))
      requireEqual(index, next++, 'as the index');
    requireEqual(next, end, 'leaves');
  };
});

const logStream = taactl('stream of the log', (node, { bytes }) => {
  const [first, end] = fillLog(node, bytes);
  return async (connection) => {
    const enough = new AbortController();
    let next = first;
    await followLog(connection, first, enough.signal, ({ index }) => {
      requireEqual(index, next++, 'as the index');
      if (next === end) enough.abort();
    });
    requireEqual(next, end, 'leaves');
  };
});

const documents = taactl('upload and download of a document', ({ backend }, scene) => {
  const document = documentOf(Uint8Array.of(1), new Uint8Array(scene.bytes).fill(7));
  let kept: Uint8Array = new Uint8Array(0);
  backend.register.write = (_hash, { at, bytes }) => {
    if (at === kept.length) kept = concat([kept, bytes]);
    return Promise.resolve({ have: kept.length, holders: ['n1'], needed: 1 });
  };
  backend.register.read = (_hash, at) =>
    Promise.resolve({ salt: document.salt, size: kept.length, at, bytes: kept.subarray(at) });
  return async (connection) => {
    await sendDocument(connection, document);
    requireEqual((await fetchDocument(connection, document.hash)).length, scene.bytes, 'bytes');
  };
});

/** It has one endpoint, and is asked again and again, as by a page that refreshes itself. */
const webConsole: ClientKind = {
  name: 'the console',
  connections: 1,
  middle: 5_000,
  async start(scene) {
    await serve(scene, 'administration', fakeNode());
    const endpoints = [{ node: 'n1', address: addressText(scene.address) }];
    const connection = new Connection({ cluster: clusterId, endpoints, tls: auditor });
    const credentials = {
      identity: { clusterId, role: 'auditor', name: 'auditor' } as const,
      person: { name: 'auditor', signer: softwareSigner(createPrivateKey(auditor.key)) },
      tls: auditor,
      isKeyEncrypted: false,
    };
    const terminal = createConsoleTerminal(new PassThrough(), { write: () => true });
    const connected = { connection, credentials };
    const running = await startConsole({ connected, terminal, pages: [clocksPage], port: 0 });
    scene.teardown(() => running.close().then(() => terminal.close()));
    const { port, origin, hash } = new URL(running.address);
    const headers = { origin, [TOKEN_HEADER]: hash.slice('#token='.length) };
    let pages = 0;
    const refresh = async (): Promise<boolean> => {
      const { text } = await send(port, `/api/${clocks.name}`, { method: 'POST', headers, body: '{}' });
      const { answer } = JSON.parse(text) as { answer?: { nodes: readonly { clock: unknown }[] } };
      if (answer?.nodes[0]?.clock != null) pages += 1;
      else scene.failed?.(text);
      return pages === 6;
    };
    return { done: scene.until(refresh, 'six pages with the clock'), close: () => connection.close() };
  },
};

export interface Lanes {
  readonly sender: PeerTransport;
  readonly receiver: PeerTransport;
  /** Of the receiver. */
  readonly events: readonly PeerEvent[];
  /** The length of each message that has arrived. */
  readonly received: readonly number[];
}

/** The node n2 receives from n1. The other direction has connections of its own, and is left out. */
export async function startLanes(
  scene: Scene,
  onSubscribed: (lane: PeerLane, sender: PeerTransport) => void = () => undefined,
): Promise<Lanes> {
  const tls = cluster.material('node', 'n1');
  const sender: PeerTransport = createPeerNetwork({
    ...ids,
    node: 'n1',
    peers: [{ node: 'n2', ...ANY }],
    tls,
    onEvent: (event) => event.kind === 'subscribed' && onSubscribed(event.lane, sender),
  });
  await serve(scene, 'peers', fakeNode(), tls, sender);
  const events: PeerEvent[] = [];
  const received: number[] = [];
  const receiver = createPeerNetwork({
    ...ids,
    node: 'n2',
    peers: [{ node: 'n1', ...scene.address }],
    tls: cluster.material('node', 'n2'),
    onEvent: (event) => {
      events.push(event);
      if ('error' in event) scene.failed?.(event.error.message);
    },
  });
  receiver.onMessage((_from, _kind, bytes) => received.push(bytes.length));
  receiver.start();
  scene.teardown(() => receiver.close());
  return { sender, receiver, events, received };
}

/** As in Raft, a message that is lost with its connection is sent again. */
const lane = (name: PeerLane, maxBytes = Infinity): ClientKind => ({
  name: `the ${name} lane`,
  connections: 3,
  async start(scene) {
    const message = new Uint8Array(Math.min(scene.bytes, maxBytes));
    const { receiver, received } = await startLanes(scene, (subscribed, sender) => {
      if (subscribed !== name) return;
      scene.called();
      sender.send('n2', name, 'raft', message);
    });
    const isDone = (): boolean =>
      received.includes(message.length) && receiver.statistics().every(({ receiving }) => receiving);
    return { done: scene.until(isDone, 'the message'), close: () => receiver.close() };
  },
});

/** A page of the log. At 1 Mbit/s it takes 25 s, which is longer than any deadline or ping. */
const PAGE_BYTES = 3_000_000;

export const grpcClients: readonly ClientKind[] = [
  tsaSession,
  tsaReport,
  { ...logPages, largest: PAGE_BYTES },
  { ...logStream, largest: PAGE_BYTES },
  { ...documents, largest: PAGE_BYTES / 2 },
  webConsole,
  { ...lane('control', 20_000), middle: 10_000 },
  { ...lane('append'), largest: PAGE_BYTES },
  { ...lane('bulk'), largest: PAGE_BYTES },
];
