// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface TailResponse {
  /**
   * Index of the leaf, from 0.
   */
  'index'?: (number | string | Long);
  /**
   * The record as stored (docs/reference/formats.md, Records).
   */
  'leaf'?: (Buffer | Uint8Array | string);
}

export interface TailResponse__Output {
  /**
   * Index of the leaf, from 0.
   */
  'index': (string);
  /**
   * The record as stored (docs/reference/formats.md, Records).
   */
  'leaf': (Buffer);
}
