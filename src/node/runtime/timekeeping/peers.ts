/**
 * Connects the clock to the peer network. The keys for clock datagrams are agreed over that network, because it authenticates both nodes.
 * The agreed keys go only to the clock's thread.
 *
 * The clock compares itself with the configured peers until this node is a member, and then only with the members. A member that is not in
 * the configuration is reached at the address in the order that added it. A member that has moved is reached at the address that it has
 * announced.
 */

import { isDeepStrictEqual } from 'node:util';
import { PeerKeyAgreement, type ClockService } from '#clock/index.js';
import { parseHostPort, type HostPort } from '#platform/wire/host-port.js';
import type { PeerDirectory, PeerNetwork } from '#platform/wire/peers/peer-network.js';

export interface ClockPeers {
  /** The peer network for all other messages. */
  readonly network: PeerNetwork;
  /** To be called when a peer has been reached, which may have been at a new address. */
  followAddresses(): void;
  close(): void;
}

export function connectClockPeers(
  network: PeerNetwork,
  clock: Pick<ClockService, 'setPeerKeys' | 'setPeers'>,
  names: {
    readonly cluster: string;
    readonly node: string;
    /** The configured peers, with their UDP addresses. */
    readonly peers: readonly ConfiguredPeer[];
  },
  announcedClockOf: (peer: string) => HostPort | null = () => null,
): ClockPeers {
  const agreement = new PeerKeyAgreement({
    cluster: names.cluster,
    node: names.node,
    peers: names.peers.map(({ node }) => node),
    send: (to, offer) => network.send(to, 'control', 'clockKeys', offer),
    onKeys: (peer, keys) => clock.setPeerKeys(peer, keys),
  });
  let latest: PeerDirectory | null = null;
  let inUse: ReturnType<typeof clockPeersOf> = [];
  const setPeers = (directory: PeerDirectory): void => {
    latest = directory;
    inUse = clockPeersOf(directory, names.peers, announcedClockOf);
    agreement.setPeers(inUse.map(({ name }) => name));
    clock.setPeers({ peers: inUse, votes: directory.votes });
  };
  return {
    followAddresses: () => {
      if (latest !== null && !isDeepStrictEqual(inUse, clockPeersOf(latest, names.peers, announcedClockOf)))
        setPeers(latest);
    },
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
        setPeers(directory);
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
 * The peers whose clocks are compared, with their addresses. A configured address takes precedence over that of the peers listener in the
 * member's order. A peer without any address is left out.
 */
export function clockPeersOf(
  { members, complete }: PeerDirectory,
  configured: readonly ConfiguredPeer[],
  announcedClockOf: (peer: string) => HostPort | null = () => null,
): readonly ({ readonly name: string; readonly votes: boolean } & HostPort)[] {
  if (!complete)
    return configured.map(({ node, clock }) => ({
      name: node,
      votes: true,
      ...(announcedClockOf(node) ?? clock),
    }));
  return members.flatMap(({ node, votes, address }) => {
    const known =
      announcedClockOf(node) ??
      configured.find((peer) => peer.node === node)?.clock ??
      parseHostPort(address);
    return known === null ? [] : [{ name: node, votes, ...known }];
  });
}
