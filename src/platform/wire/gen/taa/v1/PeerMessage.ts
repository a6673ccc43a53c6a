// Original file: proto/taa/v1/consensus.proto


export interface PeerMessage {
  /**
   * A Raft message (docs/internals/node-formats.md, Messages between nodes).
   */
  'raft'?: (Buffer | Uint8Array | string);
  /**
   * Cosignatures and checkpoints, deterministic CBOR (docs/internals/node-formats.md, Cosignatures between nodes).
   */
  'checkpoint'?: (Buffer | Uint8Array | string);
  /**
   * A reading of the sender's clock, deterministic CBOR (docs/internals/node-formats.md, Clock gossip).
   */
  'clock'?: (Buffer | Uint8Array | string);
  /**
   * A public key for the clock datagrams between the two nodes, deterministic CBOR (docs/internals/node-formats.md, Clock datagrams).
   */
  'clockKeys'?: (Buffer | Uint8Array | string);
  /**
   * Requests and answers for a node that has fallen behind, deterministic CBOR (docs/internals/node-formats.md, Snapshots between nodes).
   */
  'snapshot'?: (Buffer | Uint8Array | string);
  /**
   * The same as SubscribeRequest.members. The only message to a subscriber that is refused.
   */
  'members'?: (Buffer | Uint8Array | string);
  /**
   * What the sender receives from each member (docs/internals/node-formats.md, Link reports).
   */
  'linkReport'?: (Buffer | Uint8Array | string);
  /**
   * Padding that shows whether large messages arrive.
   */
  'linkProbe'?: (Buffer | Uint8Array | string);
  'body'?: "raft"|"checkpoint"|"clock"|"clockKeys"|"snapshot"|"members"|"linkReport"|"linkProbe";
}

export interface PeerMessage__Output {
  /**
   * A Raft message (docs/internals/node-formats.md, Messages between nodes).
   */
  'raft'?: (Buffer);
  /**
   * Cosignatures and checkpoints, deterministic CBOR (docs/internals/node-formats.md, Cosignatures between nodes).
   */
  'checkpoint'?: (Buffer);
  /**
   * A reading of the sender's clock, deterministic CBOR (docs/internals/node-formats.md, Clock gossip).
   */
  'clock'?: (Buffer);
  /**
   * A public key for the clock datagrams between the two nodes, deterministic CBOR (docs/internals/node-formats.md, Clock datagrams).
   */
  'clockKeys'?: (Buffer);
  /**
   * Requests and answers for a node that has fallen behind, deterministic CBOR (docs/internals/node-formats.md, Snapshots between nodes).
   */
  'snapshot'?: (Buffer);
  /**
   * The same as SubscribeRequest.members. The only message to a subscriber that is refused.
   */
  'members'?: (Buffer);
  /**
   * What the sender receives from each member (docs/internals/node-formats.md, Link reports).
   */
  'linkReport'?: (Buffer);
  /**
   * Padding that shows whether large messages arrive.
   */
  'linkProbe'?: (Buffer);
  'body'?: "raft"|"checkpoint"|"clock"|"clockKeys"|"snapshot"|"members"|"linkReport"|"linkProbe";
}
