// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface Entry {
  /**
   * Index of the leaf, from 0.
   */
  'index'?: (number | string | Long);
  /**
   * The record as stored (docs/reference/formats.md, Records).
   */
  'leaf'?: (Buffer | Uint8Array | string);
  /**
   * With `with_proofs`, its inclusion proof: hashes of 32 bytes, from the leaf upwards.
   */
  'path'?: (Buffer | Uint8Array | string)[];
}

export interface Entry__Output {
  /**
   * Index of the leaf, from 0.
   */
  'index': (string);
  /**
   * The record as stored (docs/reference/formats.md, Records).
   */
  'leaf': (Buffer);
  /**
   * With `with_proofs`, its inclusion proof: hashes of 32 bytes, from the leaf upwards.
   */
  'path': (Buffer)[];
}
