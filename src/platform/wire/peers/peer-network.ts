/**
 * The network between nodes, as src/node/core needs it: messages of consensus, checkpoints and clocks, on shared lanes.
 * src/rpc/peers/peers.ts implements it over gRPC, the simulator without sockets. It is unreliable and unordered: a message that cannot be
 * sent is dropped, and the sender repeats it if necessary.
 */

import type { PeerMessage } from '../../wire/peers/peer-message.js';

export type PeerLane = 'control' | 'append' | 'bulk';

/**
 * `raft` is for consensus and `checkpoint` for the cosigner; `clock` is clock gossip, see src/node/core/cluster-time/cluster-time.ts;
 * `clockKeys` is for the keys of the clock datagrams, see src/node/runtime/timekeeping/peers.ts; `snapshot` is for lagging nodes, see
 * src/node/core/catch-up/snapshot-messages.ts; `linkReport` and `linkProbe` are for src/node/runtime/monitors/links.ts.
 * The network handles membership histories itself, and delivers them by `onHistory`.
 */
export type PeerMessageKind = Exclude<PeerMessage['kind'], 'members'>;

export interface PeerNetwork {
  /**
   * Never throws and never blocks; what cannot be sent is dropped. `bytes` must not be changed afterwards.
   *
   * @returns false if it was dropped at once: the peer is not connected, or the lane is full
   */
  send(to: string, lane: PeerLane, kind: PeerMessageKind, bytes: Uint8Array): boolean;
  onMessage(handler: (from: string, kind: PeerMessageKind, bytes: Uint8Array) => void): void;
  /** A connection was lost. That is only a hint: the peer may still be alive. */
  onPeerLost(handler: (peer: string) => void): void;
  /** Sets who may connect and who is dialled. Until the first call, these are the nodes in the configuration. */
  setDirectory(directory: PeerDirectory): void;
  /** The handler is called with the reason code when a peer refuses this node. */
  onRefused(handler: (peer: string, reason: string) => void): void;
  /**
   * A peer presented the signed history of the members, which this node has to verify. It comes from a peer that this node does not
   * know, or that refuses this node (then before `onRefused`). If the history proves a new member, the handler calls `setDirectory`
   * before it returns.
   */
  onHistory(handler: (from: string, history: Uint8Array) => void): void;
  /** The id of the data directory of a connected peer; null while it is not connected. */
  incarnationOf(peer: string): Uint8Array | null;
}

export interface PeerDirectory {
  /** Without this node. */
  readonly members: readonly PeerMember[];
  /** Whether this node is a voter in force. */
  readonly votes: boolean;
  /** Names of removed members, which are refused for good. */
  readonly former: readonly string[];
  /** False while this node is not among the members that it knows: then it also talks to the nodes in its configuration. */
  readonly complete: boolean;
  /** Whether a TLS key was reported as compromised, DER SubjectPublicKeyInfo. Absent: none was. */
  readonly isLost?: (tlsKey: Uint8Array) => boolean;
  /** The signed history of the members, presented to peers that may not know it; empty while it is that of the genesis. */
  readonly history: Uint8Array;
}

export interface PeerMember {
  readonly node: string;
  /** It is a voter in force: not a standby, nor a member whose addition is only ordered. */
  readonly votes: boolean;
  /** host:port; empty if it is only known from the configuration. */
  readonly address: string;
  /** DER SubjectPublicKeyInfo that its certificate must have; null allows any certificate of the cluster's CA. */
  readonly tlsKey: Uint8Array | null;
  /** The id of its data directory; null while any is allowed. */
  readonly incarnation: Uint8Array | null;
}
