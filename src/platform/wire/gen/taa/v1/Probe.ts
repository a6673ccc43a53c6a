// Original file: proto/taa/v1/time.proto

import type { Long } from '@grpc/proto-loader';

/**
 * To be answered immediately with readings of the audited clock.
 */
export interface Probe {
  /**
   * Number of the audit request.
   */
  'request'?: (number | string | Long);
  /**
   * 16 random bytes.
   */
  'nonce'?: (Buffer | Uint8Array | string);
}

/**
 * To be answered immediately with readings of the audited clock.
 */
export interface Probe__Output {
  /**
   * Number of the audit request.
   */
  'request': (string);
  /**
   * 16 random bytes.
   */
  'nonce': (Buffer);
}
