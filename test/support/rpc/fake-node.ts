/** A stub of a node that only records the calls that it gets, behind real gRPC listeners with real TLS on loopback. */

import type { ExecutionContext } from 'ava';
import type { requestCallback } from '@grpc/grpc-js';
import type { AcceptErrorListener } from '#rpc/connections.js';
import { createPeerNetwork } from '#rpc/peers/peers.js';
import { Metrics } from '#node/runtime/metrics/index.js';
import { startServers } from '#rpc/server.js';
import type { RunningServers } from '#rpc/server.js';
import type { Caller, LabBackend, NodeBackend } from '#rpc/backend.js';
import type { RpcLimits } from '#rpc/limits.js';
import type { ListenerName } from '#platform/wire/methods.js';
import type { Role } from '#evidence/identity.js';
import type { Audit, AuditPolicy, Device } from '#state-machine/model.js';
import { durNs, monoNs, taiNs } from '#base/time/types.js';
import { noExpiries } from './no-expiries.js';
import type { ClockReading, ClockState } from '#base/time/types.js';
import { clockStates, instantToProto } from '#platform/wire/mapping/common.js';
import { openClient } from '#platform/wire/clients.js';
import type { Clients } from '#platform/wire/clients.js';
import type { Refusal, SessionRequest, SessionResponse } from '#platform/wire/messages.js';
import { serviceDefinition } from '#platform/wire/descriptor.js';
import { OLDEST_SUPPORTED_RELEASE } from '#operations/operator/doctor/versions.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { channelOptions, clientCredentials } from '#platform/pki/tls.js';
import type { TlsMaterial } from '#platform/pki/tls.js';
import { clusterId, testCluster } from '../platform/pki/material.js';
import { fakeHistory } from '../reporting/history/fake-history.js';
import { snapshot } from './metrics-snapshot.js';
import type { SessionPeer } from '#platform/wire/node-types.js';

export { clusterId };
export const cluster = testCluster();
export const serverIdentity = { clusterId, role: 'node', name: 'n1' } as const;

export const policy: AuditPolicy = {
  limit: durNs(500_000_000n),
  interval: durNs(1_000_000_000n),
  maxDelay: durNs(100_000_000n),
  certificateLife: durNs(86_400_000_000_000n),
  lease: durNs(3_000_000_000n),
  voidAfter: durNs(60_000_000_000n),
};

export const device = (id: string, identity: string): Device => ({
  id,
  subscriber: 's-1',
  identity,
  credentials: [{ spki: Uint8Array.of(1, 2), suspended: true }],
  policy: {},
  stop: null,
  lastSequence: 3,
});

/** Their answers to nothing have all fields, with defaults: here a new field needs a value only where it matters. */
const { GetStatus, GetClock } = serviceDefinition('taa.v1.AdminService');

/** The fake's session: what arrived, and the ways to answer. */
export interface FakeSession {
  readonly caller: Caller;
  readonly received: SessionRequest[];
  readonly send: (message: SessionResponse) => boolean;
  readonly end: (refusal: Refusal | null) => void;
  closedTimes: number;
}

export interface FakeNode {
  readonly backend: NodeBackend;
  readonly sessions: FakeSession[];
  readonly denials: { readonly caller: Caller | null; readonly identity: string; readonly reason: string }[];
  /** Whoever was admitted to a call that tells of others. */
  readonly readers: string[];
  readonly failures: string[];
  /** Grows the log and tells those who follow it. */
  append(leaf: Uint8Array): void;
  clockState: ClockState;
  contradiction?: Partial<Pick<ClockReading, 'peers' | 'isQuestioned'>>;
  /** What `admission` answers. */
  refuse: NodeBackend['admission'];
  /** Runs for every message that a session received. */
  onMessage: (session: FakeSession, message: SessionRequest) => void;
  submit: NodeBackend['admin']['submit'];
  /** Runs before a linearizable read. */
  current: NodeBackend['log']['current'];
  /** Runs before a current read. */
  freshness: NodeBackend['log']['freshness'];
  reading: bigint;
}

export function fakeNode(lab: LabBackend | null = null): FakeNode {
  const leaves: Uint8Array[] = [Uint8Array.of(1), Uint8Array.of(2, 2), Uint8Array.of(3, 3, 3)];
  /** The last leaf is in no published checkpoint yet. */
  const publishedSize = 2;
  const followers = new Set<(size: number) => void>();
  const node: FakeNode = {
    sessions: [],
    denials: [],
    readers: [],
    failures: [],
    clockState: 'synchronised',
    refuse: () => null,
    onMessage: () => undefined,
    current: () => Promise.resolve(),
    freshness: () => Promise.resolve('current'),
    submit: () => Promise.resolve({ leaf: 7, raftIndex: 9, waiting: null }),
    reading: 2_000_000_000_000_000_000n,
    append(leaf) {
      leaves.push(leaf);
      for (const follower of [...followers]) follower(leaves.length);
    },
    backend: {
      clockReading: () => reading(node),
      certified: () => true,
      sessions: {
        open(caller, send, end): SessionPeer {
          const session: FakeSession = { caller, received: [], send, end, closedTimes: 0 };
          node.sessions.push(session);
          return {
            receive: (message) => {
              session.received.push(message);
              node.onMessage(session, message);
            },
            closed: () => {
              session.closedTimes += 1;
            },
          };
        },
      },
      history: fakeHistory(leaves),
      subscriberIndex: {
        reports: () => Promise.resolve([]),
        reportBackground: () => Promise.resolve({ rules: 4, retirements: [] }),
        concerns: () => Promise.resolve([]),
        clockOutages: () => Promise.resolve([]),
        bodies: () => Promise.resolve([]),
        unitLists: () => Promise.resolve([]),
        deliveries: () => Promise.resolve({ latest: [], undelivered: [] }),
      },
      doubts: { known: () => null, file: (id) => Promise.resolve(Buffer.from(`doubts of ${id}`)) },
      expiry: { ...noExpiries },
      register: {
        entries: () => Promise.resolve([]),
        documents: () => Promise.resolve([]),
        read: (_hash, at) =>
          Promise.resolve({ salt: new Uint8Array(16), size: at + 1, at, bytes: Uint8Array.of(7) }),
        write: (_hash, { at, bytes }) =>
          Promise.resolve({ have: at + bytes.length, holders: ['n1'], needed: 1 }),
      },
      log: {
        size: () => leaves.length,
        checkpoint: (minSize, signal) =>
          minSize <= publishedSize
            ? Promise.resolve({ note: Buffer.from('note'), size: publishedSize, members: new Uint8Array(0) })
            : new Promise((_resolve, reject) => {
                signal.addEventListener('abort', () => {
                  reject(new RpcError('NOT_YET_PUBLISHED'));
                });
              }),
        current: () => node.current(),
        freshness: (needsCheckpoint) => node.freshness(needsCheckpoint),
        entries: (start, count) => Promise.resolve(leaves.slice(start, start + count)),
        inclusionProof: (leaf, size) =>
          Promise.resolve({
            leaf: leaves[leaf] ?? new Uint8Array(),
            path: [new Uint8Array(32).fill(7)],
            size: size === 0 ? leaves.length : size,
          }),
        consistencyProof: () => Promise.resolve([new Uint8Array(32).fill(8)]),
        tile: () => Promise.resolve(new Uint8Array(64)),
        body: () => Promise.reject(new RpcError('NOT_FOUND', 'the body was erased')),
        receipt: (id, sequence) => Promise.resolve(Buffer.from(`${id}#${sequence}`)),
        onAppend(listener) {
          followers.add(listener);
          return () => followers.delete(listener);
        },
      },
      admin: {
        status: () => ({
          ...GetStatus.responseDeserialize(Buffer.alloc(0)),
          service: { expected: 0, leased: 0, connected: 0, reach: [], shutDowns: null },
          cluster: clusterId,
          laboratory: lab !== null,
          node: 'n1',
          site: 'tokyo',
          version: OLDEST_SUPPORTED_RELEASE,
          role: 'RAFT_ROLE_LEADER',
          term: '4',
          leader: 'n1',
          lastIndex: '12',
          commitIndex: '11',
          appliedIndex: '10',
          logSize: String(leaves.length),
          root: new Uint8Array(32),
          publishedSize: String(publishedSize),
          clusterTimeTaiNs: '2000000000000000001',
          clockState: clockStates.proto(node.clockState),
          nodes: [
            {
              node: 'n1',
              site: 'tokyo',
              kind: 'full',
              matchIndex: '12',
              recentlyActive: true,
              cosignedSize: '3',
              standing: 'voter',
              incarnation: new Uint8Array(16),
              suspect: false,
              history: 'complete',
              address: '',
              administration: '',
              clients: '',
              inForce: true,
              programVersion: OLDEST_SUPPORTED_RELEASE,
              supportsVersion: 2,
            },
          ],
          membershipAttested: true,
          stateMachineVersion: 6,
          supportsVersion: 2,
          sessions: String(node.sessions.length),
          storageEngine: 'memory',
        }),
        submit: (command) => node.submit(command),
        people: () => [],
        waitingOrders: () => [],
        recoveryState: () => ({}),
        subscribers: () => [],
        notices: () => [],
        testMail: () => Promise.reject(new Error('no mail in this test')),
        notice: () => Promise.reject(new RpcError('NOT_FOUND', 'nobody was told anything')),
        issueNtpKey: () => Promise.resolve(null),
        interruptions: () => [],
        closing: () => null,
        isKeyRetired: () => false,
        revokedUnits: () => [],
        checkOrder: () => ({ refusal: null, needsApproval: false }),
        transferLeadership: (to) => Promise.resolve(to),
        dismissFindings: () => Promise.resolve(0),
        clients: (id) =>
          [
            { device: device('d-1', `taa://${clusterId}/client/tsa-1`), policy, connected: true, lastAudit },
            {
              device: device('d-2', `taa://${clusterId}/client/tsa-2`),
              policy,
              connected: false,
              lastAudit: null,
            },
          ].filter((view) => id === null || view.device.id === id),
        clock: () => ({
          ...GetClock.responseDeserialize(Buffer.alloc(0)),
          node: 'n1',
          now: instantToProto(reading(node)),
          state: clockStates.proto(node.clockState),
          epoch: '1',
          acceptedSamples: '8',
          rhoPpb: '15000',
          leap: 'LEAP_STATE_NONE',
          anomaly: 'none',
          peers: 'unknown',
          sources: [
            {
              name: 'nict',
              address: '127.0.0.1:123',
              role: 'reference',
              accepted: '5',
              rejected: '1',
              lastOffsetNs: '-12345',
              lastUncertaintyNs: '50000',
              lastDelayNs: '90000',
              lastAgeNs: '1000000',
              authenticated: true,
              unanswered: '2',
              rejections: [
                { test: 'innovation', count: '1' },
                { test: 'answered', count: '2' },
              ],
              questionsLeft: '12',
              reach: 0b1111_0111,
              gives: 'phase and label',
              pollFactor: 1,
              timeStamps: 'program',
              timeStampsNote: '',
              operator: '',
              refusals: [],
            },
          ],
          sourceName: 'laboratory, not UTC(NICT)',
          toSynchronisationNs: '-1',
          correctionsNs: '1500',
          clockPeers: [
            {
              name: 'n2',
              verdict: 'agree',
              silent: false,
              answered: '41',
              missed: '1',
              compared: true,
              differenceLowNs: '-9',
              differenceHighNs: '11',
              delayNs: '70000',
              ageNs: '3',
            },
            {
              name: 'n3',
              verdict: 'unknown',
              silent: true,
              answered: '0',
              missed: '7',
              compared: false,
              differenceLowNs: '0',
              differenceHighNs: '0',
              delayNs: '-1',
              ageNs: '-1',
            },
          ],
          site: 'tokyo',
          syncLimitNs: '10000000',
          holdLimitNs: '50000000',
          leapStatus: {
            midnightPosixS: '1814400000',
            list: 'expired',
            indicator: 'silent',
            operator: 'insert',
            decision: 'insert',
            tableHash: 'ab'.repeat(20),
            followsLog: true,
            tableSource: '/etc/taa/leap-seconds.list',
            tableExpiresPosixS: '1814140800',
            tableDaysLeft: '-2',
            approvedHash: 'cd'.repeat(20),
            approvedSource: 'IERS Bulletin C 73',
            approved: false,
            announcements: [
              { midnightPosixS: '1814400000', change: 1, reference: 'Bulletin C 73', leafIndex: '41' },
            ],
          },
        }),
        policy: () => ({
          version: 3,
          audit: policy,
          taaAlarm: durNs(10_000_000n),
          taaStop: durNs(50_000_000n),
          confirmBy: 'peers',
          policyOid: '1.2.3',
          sourceOid: '',
          sourceName: 'UTC(NICT)',
        }),
        genesis: () => Buffer.from('genesis'),
        distrustedRoots: () => [],
        tlsKeys: () => [],
      },
      lab,
      admission: (caller, acts) => node.refuse(caller, acts),
      read: ({ identity }) => void node.readers.push(identity),
      failed: (method, caller, thrown) =>
        void node.failures.push(`${method} ${caller?.name ?? '-'} ${String(thrown)}`),
      denied: (caller, identity, reason) => {
        node.denials.push({ caller, identity, reason });
      },
    },
  };
  return node;
}

const lastAudit = {
  deadline: 2_000_000_000_000_000_000n,
  policy: { voidAfter: durNs(60_000_000_000n) },
  judgement: {
    verdict: 'pass',
    reason: '',
    tsaLow: durNs(-1n),
    tsaHigh: durNs(1n),
    delay: durNs(5n),
    low: durNs(-9_007_199_254_740_993n),
    high: durNs(2n),
  },
} as unknown as Audit;

/** Every reading is 1 µs after the one before. */
function reading(node: FakeNode): ClockReading {
  node.reading += 1_000n;
  return {
    earliest: taiNs(node.reading - 500n),
    best: taiNs(node.reading),
    latest: taiNs(node.reading + 500n),
    mono: monoNs(node.reading),
    state: node.clockState,
    epoch: 1,
    samples: 8,
    rhoPpb: 15_000,
    taiMinusUtc: 37,
    leap: 'none',
    unmonitored: false,
    anomaly: 'none',
    peers: 'unknown',
    peerRounds: 0,
    ...node.contradiction,
  };
}

/** Listeners of which nobody counts or scrapes anything. */
export const unobserved = {
  calls: { onCall: () => undefined, onDenied: () => undefined },
  metrics: { contentType: 'text/plain', render: () => Promise.resolve('') },
};

export interface TestServers {
  readonly node: FakeNode;
  readonly servers: RunningServers;
  readonly metrics: Metrics;
  /** A client of one service, closed after the test. */
  readonly client: <Name extends keyof Clients>(
    name: Name,
    listener: ListenerName,
    who: TlsMaterial | readonly [Role, string],
  ) => Clients[Name];
}

export interface TestServersOptions {
  /** Name in the certificate; n1 by default, for which `client` is made. */
  readonly name?: string;
  readonly lab?: LabBackend;
  readonly limits?: Partial<RpcLimits>;
  readonly unready?: () => readonly string[];
  readonly onAcceptError?: AcceptErrorListener;
}

/** Starts the listeners of a fake node; everything is closed after the test. */
export async function startFake(t: ExecutionContext, options: TestServersOptions = {}): Promise<TestServers> {
  const node = fakeNode(options.lab ?? null);
  const any = { host: '127.0.0.1', port: 0 };
  const metrics = new Metrics();
  const tls = cluster.material('node', options.name ?? 'n1');
  const peers = createPeerNetwork({
    node: 'n1',
    clusterId,
    genesisHash: new Uint8Array(32),
    incarnation: new Uint8Array(16),
    peers: [{ node: 'n2', ...any }],
    tls,
  });
  const servers = await startServers({
    listen: { peers: any, clients: any, administration: any, metrics: any },
    clusterId,
    tls,
    backend: node.backend,
    peers,
    calls: metrics,
    metrics: { contentType: metrics.contentType, render: () => metrics.render(snapshot) },
    unready: options.unready ?? (() => []),
    limits: options.limits ?? {},
    ...(options.onAcceptError && { onAcceptError: options.onAcceptError }),
  });
  const clients: { close(): void }[] = [];
  t.teardown(async () => {
    for (const client of clients) client.close();
    await servers.close(100);
  });
  return {
    node,
    servers,
    metrics,
    client: (name, listener, who) => {
      const material = 'chain' in who ? who : cluster.material(who[0], who[1]);
      const client = openClient(
        name,
        `127.0.0.1:${servers.ports[listener]}`,
        clientCredentials(material, serverIdentity),
        channelOptions(serverIdentity),
      );
      clients.push(client);
      return client;
    },
  };
}

/** Waits for a condition, looked at every 5 ms. */
export async function until(condition: () => boolean, what: string, timeoutMs = 60_000): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  while (!condition()) {
    if (performance.now() > deadline) throw new Error(`waited ${timeoutMs} ms in vain for ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

/** The answer of a unary call, or the error in our terms. */
export function answerOf<T>(call: (callback: requestCallback<T>) => unknown): Promise<T | RpcError> {
  return new Promise((resolve) => {
    call((error, value) => {
      resolve(error ? RpcError.from(error) : (value as T));
    });
  });
}

/** How a stream ended: null for OK. Reads everything that comes before. */
export function endOf(stream: {
  on(event: 'data' | 'end', listener: () => void): unknown;
  on(event: 'error', listener: (error: unknown) => void): unknown;
}): Promise<RpcError | null> {
  return new Promise((resolve) => {
    stream.on('error', (error) => {
      resolve(RpcError.from(error));
    });
    stream.on('end', () => {
      // An error, if there is one, comes right behind the end.
      setTimeout(() => {
        resolve(null);
      }, 50);
    });
    stream.on('data', () => undefined);
  });
}
