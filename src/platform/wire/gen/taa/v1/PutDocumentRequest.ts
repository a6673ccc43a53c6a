// Original file: proto/taa/v1/register.proto

import type { Long } from '@grpc/proto-loader';

export interface PutDocumentRequest {
  /**
   * SHA-256(salt ‖ contents), 32 bytes.
   */
  'hash'?: (Buffer | Uint8Array | string);
  /**
   * 16 random bytes.
   */
  'salt'?: (Buffer | Uint8Array | string);
  /**
   * Length of the whole document. Unit: bytes, at most 20,000,000.
   */
  'size'?: (number | string | Long);
  /**
   * Where the part begins. Unit: bytes.
   */
  'at'?: (number | string | Long);
  /**
   * The part, at most 1,048,576 bytes. Empty: only asks how far the document is here.
   */
  'data'?: (Buffer | Uint8Array | string);
}

export interface PutDocumentRequest__Output {
  /**
   * SHA-256(salt ‖ contents), 32 bytes.
   */
  'hash': (Buffer);
  /**
   * 16 random bytes.
   */
  'salt': (Buffer);
  /**
   * Length of the whole document. Unit: bytes, at most 20,000,000.
   */
  'size': (string);
  /**
   * Where the part begins. Unit: bytes.
   */
  'at': (string);
  /**
   * The part, at most 1,048,576 bytes. Empty: only asks how far the document is here.
   */
  'data': (Buffer);
}
