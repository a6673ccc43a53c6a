// Original file: proto/taa/v1/register.proto

import type { Long } from '@grpc/proto-loader';

export interface GetDocumentResponse {
  /**
   * The salt with which it is hashed, 16 bytes.
   */
  'salt'?: (Buffer | Uint8Array | string);
  /**
   * Length of the whole document. Unit: bytes.
   */
  'size'?: (number | string | Long);
  /**
   * The part from `at` on, at most 262,144 bytes.
   */
  'data'?: (Buffer | Uint8Array | string);
}

export interface GetDocumentResponse__Output {
  /**
   * The salt with which it is hashed, 16 bytes.
   */
  'salt': (Buffer);
  /**
   * Length of the whole document. Unit: bytes.
   */
  'size': (string);
  /**
   * The part from `at` on, at most 262,144 bytes.
   */
  'data': (Buffer);
}
