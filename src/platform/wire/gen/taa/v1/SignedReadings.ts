// Original file: proto/taa/v1/time.proto

import type { Long } from '@grpc/proto-loader';

export interface SignedReadings {
  /**
   * Number of the audit request.
   */
  'request'?: (number | string | Long);
  /**
   * The signed content: deterministic CBOR {v, cluster, device, session, request, timescale, readings: [[nonce, received,
   * transmitted], …]} (docs/reference/formats.md, What a TSA signs and stores). 1–65,536 bytes.
   */
  'statement'?: (Buffer | Uint8Array | string);
  /**
   * Signature over `statement` by the key of the client's TLS certificate. 1–1,024 bytes.
   */
  'signature'?: (Buffer | Uint8Array | string);
}

export interface SignedReadings__Output {
  /**
   * Number of the audit request.
   */
  'request': (string);
  /**
   * The signed content: deterministic CBOR {v, cluster, device, session, request, timescale, readings: [[nonce, received,
   * transmitted], …]} (docs/reference/formats.md, What a TSA signs and stores). 1–65,536 bytes.
   */
  'statement': (Buffer);
  /**
   * Signature over `statement` by the key of the client's TLS certificate. 1–1,024 bytes.
   */
  'signature': (Buffer);
}
