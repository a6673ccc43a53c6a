// Original file: proto/taa/v1/consensus.proto

import type { Lane as _taa_v1_Lane, Lane__Output as _taa_v1_Lane__Output } from '../../taa/v1/Lane.js';

export interface SubscribeRequest {
  /**
   * Cluster id, as in the genesis.
   */
  'cluster'?: (string);
  /**
   * SHA-256 of the genesis document, 32 bytes: a node with another genesis is refused.
   */
  'genesisHash'?: (Buffer | Uint8Array | string);
  /**
   * The lane to subscribe to; each lane has its own connection.
   */
  'lane'?: (_taa_v1_Lane);
  /**
   * Random id of the subscriber's data directory. 16 bytes.
   */
  'incarnation'?: (Buffer | Uint8Array | string);
  /**
   * The signed history of the members, as the subscriber knows it (docs/reference/formats.md). From it, a node that was away learns about a
   * node that has joined in the meantime. Empty while the members are those of the genesis.
   */
  'members'?: (Buffer | Uint8Array | string);
}

export interface SubscribeRequest__Output {
  /**
   * Cluster id, as in the genesis.
   */
  'cluster': (string);
  /**
   * SHA-256 of the genesis document, 32 bytes: a node with another genesis is refused.
   */
  'genesisHash': (Buffer);
  /**
   * The lane to subscribe to; each lane has its own connection.
   */
  'lane': (_taa_v1_Lane__Output);
  /**
   * Random id of the subscriber's data directory. 16 bytes.
   */
  'incarnation': (Buffer);
  /**
   * The signed history of the members, as the subscriber knows it (docs/reference/formats.md). From it, a node that was away learns about a
   * node that has joined in the meantime. Empty while the members are those of the genesis.
   */
  'members': (Buffer);
}
