// Original file: proto/taa/v1/time.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Sent once the client has stored the stop order durably.
 */
export interface StopAcknowledgement {
  /**
   * Leaf index of the stop order.
   */
  'order'?: (number | string | Long);
  /**
   * The signed content: deterministic CBOR {v, cluster, order, stoppedAt} (docs/reference/formats.md, What a TSA signs and stores).
   * 1–65,536 bytes.
   */
  'statement'?: (Buffer | Uint8Array | string);
  /**
   * Signature over `statement` by the key of the client's TLS certificate. 1–1,024 bytes.
   */
  'signature'?: (Buffer | Uint8Array | string);
}

/**
 * Sent once the client has stored the stop order durably.
 */
export interface StopAcknowledgement__Output {
  /**
   * Leaf index of the stop order.
   */
  'order': (string);
  /**
   * The signed content: deterministic CBOR {v, cluster, order, stoppedAt} (docs/reference/formats.md, What a TSA signs and stores).
   * 1–65,536 bytes.
   */
  'statement': (Buffer);
  /**
   * Signature over `statement` by the key of the client's TLS certificate. 1–1,024 bytes.
   */
  'signature': (Buffer);
}
