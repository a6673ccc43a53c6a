// Original file: proto/taa/v1/register.proto

import type { Long } from '@grpc/proto-loader';

export interface StoredDocument {
  /**
   * SHA-256(salt ‖ contents), 32 bytes.
   */
  'hash'?: (Buffer | Uint8Array | string);
  /**
   * Leaf index of the first record that named it.
   */
  'leafIndex'?: (number | string | Long);
  /**
   * The called node has it on disk. If not, it is fetching it from the others.
   */
  'here'?: (boolean);
  /**
   * Number of an entry that names it; 0 if there is none among those that are listed.
   */
  'entry'?: (number | string | Long);
  /**
   * Its name as a file; empty if it is not known here, or if it is no file but the texts of an entry.
   */
  'name'?: (string);
}

export interface StoredDocument__Output {
  /**
   * SHA-256(salt ‖ contents), 32 bytes.
   */
  'hash': (Buffer);
  /**
   * Leaf index of the first record that named it.
   */
  'leafIndex': (string);
  /**
   * The called node has it on disk. If not, it is fetching it from the others.
   */
  'here': (boolean);
  /**
   * Number of an entry that names it; 0 if there is none among those that are listed.
   */
  'entry': (string);
  /**
   * Its name as a file; empty if it is not known here, or if it is no file but the texts of an entry.
   */
  'name': (string);
}
