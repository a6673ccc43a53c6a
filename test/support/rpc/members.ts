/** Starts test members that run only the network between nodes, on real sockets, and no other part of a node. */

import { promises as dns } from 'node:dns';
import type { ExecutionContext } from 'ava';
import { freePorts } from '#lab/ports.js';
import type { TlsMaterial } from '#platform/pki/tls.js';
import { createPeerNetwork } from '#rpc/peers/peers.js';
import type { PeerEvent, PeerNetworkOptions, PeerTransport, SubscriptionTiming } from '#rpc/peers/peers.js';
import { startServers, type RunningServers } from '#rpc/server.js';
import { cluster, clusterId, fakeNode, unobserved } from './fake-node.js';

export const genesisHash = new Uint8Array(32).fill(1);
export const timing = { backoffMinMs: 20, backoffMaxMs: 100, dialTimeoutMs: 15_000 };

/**
 * CPU time of this process, which is both ends. What a message waits for here costs CPU time; what other programs take of
 * the machine meanwhile does not count. Unit: ms.
 */
export const cpuMs = (): number => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
};

export interface Received {
  readonly from: string;
  readonly kind: string;
  readonly bytes: Uint8Array;
  /** CPU time of this process when it arrived. */
  readonly cpu: number;
}

export interface Member {
  readonly name: string;
  readonly network: PeerTransport;
  servers: RunningServers;
  readonly received: Received[];
  readonly lost: string[];
  readonly events: PeerEvent[];
  readonly denials: { readonly identity: string; readonly reason: string }[];
  stop(): Promise<void>;
  restart(host?: string): Promise<void>;
}

interface MemberOptions {
  readonly name: string;
  readonly ports: ReadonlyMap<string, number>;
  readonly tls?: TlsMaterial;
  readonly genesisHash?: Uint8Array;
  readonly timing?: SubscriptionTiming;
  /** Where the others are. Default: 127.0.0.1. */
  readonly host?: string;
  /** What it tells its peers about its own addresses. */
  readonly announces?: Pick<PeerNetworkOptions, 'announcement' | 'administration' | 'clients'>;
}

export async function startMember(t: ExecutionContext, options: MemberOptions): Promise<Member> {
  const { name, ports } = options;
  const tls = options.tls ?? cluster.material('node', name);
  const received: Received[] = [];
  const lost: string[] = [];
  const events: PeerEvent[] = [];
  const node = fakeNode();
  const network = createPeerNetwork({
    node: name,
    clusterId,
    genesisHash: options.genesisHash ?? genesisHash,
    incarnation: new Uint8Array(16).fill(3),
    peers: [...ports]
      .filter(([peer]) => peer !== name)
      .map(([peer, port]) => ({ node: peer, host: options.host ?? '127.0.0.1', port })),
    tls,
    timing: options.timing ?? timing,
    onEvent: (event) => events.push(event),
    ...options.announces,
  });
  network.onMessage((from, kind, bytes) => received.push({ from, kind, bytes, cpu: cpuMs() }));
  network.onPeerLost((peer) => lost.push(peer));
  const any = { host: '127.0.0.1', port: 0 };
  const start = (host = '127.0.0.1'): Promise<RunningServers> =>
    startServers({
      listen: {
        peers: { host, port: ports.get(name) ?? 0 },
        clients: any,
        administration: any,
        metrics: null,
      },
      clusterId,
      tls,
      backend: node.backend,
      peers: network,
      ...unobserved,
      unready: () => [],
    });
  const member: Member = {
    name,
    network,
    servers: await start(),
    received,
    lost,
    events,
    denials: node.denials,
    stop: () => member.servers.close(0),
    restart: async (host) => {
      member.servers = await start(host);
    },
  };
  network.start();
  t.teardown(async () => {
    network.close();
    await member.stop();
  });
  return member;
}

export async function portsOf(names: readonly string[]): Promise<ReadonlyMap<string, number>> {
  const ports = await freePorts(names.length);
  return new Map(names.map((name, i) => [name, ports[i] as number] as const));
}

export const connected = ({ network }: Member): boolean =>
  network.statistics().every((link) => link.receiving && link.sending);

/** Answers every lookup of a name meanwhile. @returns the names that were looked up */
export function nameService(t: ExecutionContext, answer: () => Promise<readonly string[]>): string[] {
  const { lookup } = dns;
  const asked: string[] = [];
  const answered = async (name: string): Promise<object> => {
    if (name === '127.0.0.1') return [{ address: name, family: 4 }];
    asked.push(name);
    const addresses = await answer();
    return addresses.map((address) => ({ address, family: address.includes(':') ? 6 : 4 }));
  };
  dns.lookup = answered as typeof lookup;
  t.teardown(() => {
    dns.lookup = lookup;
  });
  return asked;
}
