// Original file: proto/taa/v1/register.proto

import type { Long } from '@grpc/proto-loader';

export interface EntryDocument {
  /**
   * SHA-256(salt ‖ contents), 32 bytes.
   */
  'hash'?: (Buffer | Uint8Array | string);
  /**
   * Its name as a file; empty if it is not known here.
   */
  'name'?: (string);
  /**
   * The document was erased.
   */
  'erased'?: (boolean);
  /**
   * Unit: bytes. 0 if the called node does not have it.
   */
  'size'?: (number | string | Long);
}

export interface EntryDocument__Output {
  /**
   * SHA-256(salt ‖ contents), 32 bytes.
   */
  'hash': (Buffer);
  /**
   * Its name as a file; empty if it is not known here.
   */
  'name': (string);
  /**
   * The document was erased.
   */
  'erased': (boolean);
  /**
   * Unit: bytes. 0 if the called node does not have it.
   */
  'size': (string);
}
