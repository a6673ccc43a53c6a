// Original file: proto/taa/v1/register.proto

import type { Long } from '@grpc/proto-loader';

export interface GetDocumentRequest {
  /**
   * SHA-256(salt ‖ contents), 32 bytes.
   */
  'hash'?: (Buffer | Uint8Array | string);
  /**
   * Where the part begins. Unit: bytes.
   */
  'at'?: (number | string | Long);
}

export interface GetDocumentRequest__Output {
  /**
   * SHA-256(salt ‖ contents), 32 bytes.
   */
  'hash': (Buffer);
  /**
   * Where the part begins. Unit: bytes.
   */
  'at': (string);
}
