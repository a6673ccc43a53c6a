// Original file: proto/taa/v1/time.proto

import type { NodeAddress as _taa_v1_NodeAddress, NodeAddress__Output as _taa_v1_NodeAddress__Output } from '../../taa/v1/NodeAddress.js';

/**
 * Who the members are, and where they listen.
 */
export interface Members {
  /**
   * The signed changes of the members since the genesis (docs/reference/formats.md, Following the members from the genesis); empty if
   * there were none. Verify them, and ignore a history that is older than the one you know.
   */
  'history'?: (Buffer | Uint8Array | string);
  /**
   * Unsigned hints, at most 16: a server is a member only if its TLS certificate says so. The sending node is not among them.
   */
  'addresses'?: (_taa_v1_NodeAddress)[];
}

/**
 * Who the members are, and where they listen.
 */
export interface Members__Output {
  /**
   * The signed changes of the members since the genesis (docs/reference/formats.md, Following the members from the genesis); empty if
   * there were none. Verify them, and ignore a history that is older than the one you know.
   */
  'history': (Buffer);
  /**
   * Unsigned hints, at most 16: a server is a member only if its TLS certificate says so. The sending node is not among them.
   */
  'addresses': (_taa_v1_NodeAddress__Output)[];
}
