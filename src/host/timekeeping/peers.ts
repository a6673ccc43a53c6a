/**
 * The clock's share of the network between nodes: the keys of the clock datagrams are agreed over it, because it is where
 * nodes are mutually authenticated. What is agreed goes to the clock's thread and nowhere else.
 *
 * Whose clocks are compared follows the members: until this node finds itself among them it is whoever the configuration
 * names, afterwards the members and nobody else. A member that the configuration does not name is found where its order says.
 */

import { PeerKeyAgreement, type ClockService } from '../../clock/index.js';
import { parseHostPort, type HostPort } from '../../wire/host-port.js';
import type { PeerDirectory, PeerNetwork } from '../../node/peer-network.js';

export interface ClockPeers {
  /** The network for everything else. */
  readonly network: PeerNetwork;
  close(): void;
}

export function connectClockPeers(
  network: PeerNetwork,
  clock: Pick<ClockService, 'setPeerKeys' | 'setPeers'>,
  names: {
    readonly cluster: string;
    readonly node: string;
    /** Of the configuration, with the UDP address of each. */
    readonly peers: readonly ConfiguredPeer[];
  },
): ClockPeers {
  const agreement = new PeerKeyAgreement({
    cluster: names.cluster,
    node: names.node,
    peers: names.peers.map(({ node }) => node),
    send: (to, offer) => network.send(to, 'control', 'clockKeys', offer),
    onKeys: (peer, keys) => clock.setPeerKeys(peer, keys),
  });
  return {
    network: {
      send: (to, lane, kind, bytes) => network.send(to, lane, kind, bytes),
      onMessage: (handler) =>
        network.onMessage((from, kind, bytes) => {
          if (kind === 'clockKeys') agreement.receive(from, bytes);
          else handler(from, kind, bytes);
        }),
      onPeerLost: (handler) => network.onPeerLost(handler),
      setDirectory: (directory) => {
        network.setDirectory(directory);
        const peers = clockPeersOf(directory, names.peers);
        agreement.setPeers(peers.map(({ name }) => name));
        clock.setPeers({ peers, votes: directory.votes });
      },
      onRefused: (handler) => network.onRefused(handler),
      onHistory: (handler) => network.onHistory(handler),
      incarnationOf: (peer) => network.incarnationOf(peer),
    },
    close: () => agreement.close(),
  };
}

export interface ConfiguredPeer {
  readonly node: string;
  readonly clock: HostPort;
}

/**
 * Whose clocks are compared, and where: what the configuration says comes before the host and port number of the peers
 * listener in the member's order. One that nobody tells the address of is not compared.
 */
export function clockPeersOf(
  { members, complete }: PeerDirectory,
  configured: readonly ConfiguredPeer[],
): readonly ({ readonly name: string; readonly votes: boolean } & HostPort)[] {
  if (!complete) return configured.map(({ node, clock }) => ({ name: node, votes: true, ...clock }));
  return members.flatMap(({ node, votes, address }) => {
    const known = configured.find((peer) => peer.node === node)?.clock ?? parseHostPort(address);
    return known === null ? [] : [{ name: node, votes, ...known }];
  });
}
