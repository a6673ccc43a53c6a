// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface TokenSearch {
  /**
   * As `tokens_from_tai_ns`. Unit: TAI ns.
   */
  'fromTaiNs'?: (number | string | Long);
  /**
   * As `tokens_to_tai_ns`. Unit: TAI ns.
   */
  'toTaiNs'?: (number | string | Long);
  /**
   * SHA-256 of the token's TSTInfo: 32 bytes.
   */
  'hash'?: (Buffer | Uint8Array | string);
}

export interface TokenSearch__Output {
  /**
   * As `tokens_from_tai_ns`. Unit: TAI ns.
   */
  'fromTaiNs': (string);
  /**
   * As `tokens_to_tai_ns`. Unit: TAI ns.
   */
  'toTaiNs': (string);
  /**
   * SHA-256 of the token's TSTInfo: 32 bytes.
   */
  'hash': (Buffer);
}
