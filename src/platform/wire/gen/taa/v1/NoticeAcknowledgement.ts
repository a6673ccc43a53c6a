// Original file: proto/taa/v1/time.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Sent once the program has the notice.
 */
export interface NoticeAcknowledgement {
  /**
   * Number of the notice.
   */
  'notice'?: (number | string | Long);
  /**
   * The signed content: deterministic CBOR {v, cluster, notice} (docs/reference/formats.md, Notices). 1–65,536 bytes.
   */
  'statement'?: (Buffer | Uint8Array | string);
  /**
   * Signature over `statement` by the key of the client's TLS certificate. 1–1,024 bytes.
   */
  'signature'?: (Buffer | Uint8Array | string);
}

/**
 * Sent once the program has the notice.
 */
export interface NoticeAcknowledgement__Output {
  /**
   * Number of the notice.
   */
  'notice': (string);
  /**
   * The signed content: deterministic CBOR {v, cluster, notice} (docs/reference/formats.md, Notices). 1–65,536 bytes.
   */
  'statement': (Buffer);
  /**
   * Signature over `statement` by the key of the client's TLS certificate. 1–1,024 bytes.
   */
  'signature': (Buffer);
}
