// Original file: proto/taa/v1/report.proto

import type { Long } from '@grpc/proto-loader';

export interface ConfirmedReport {
  /**
   * Month in UTC, e.g. 2026-11.
   */
  'month'?: (string);
  /**
   * 1, and one more for each correction.
   */
  'number'?: (number);
  /**
   * SHA-256 of the file, 32 bytes.
   */
  'hash'?: (Buffer | Uint8Array | string);
  /**
   * Leaf index of its record.
   */
  'leafIndex'?: (number | string | Long);
  /**
   * The node that made it.
   */
  'node'?: (string);
  /**
   * The node that confirmed it: the same one if the cluster has no other.
   */
  'confirmedBy'?: (string);
  /**
   * Leaf index of the record that says so.
   */
  'confirmedLeafIndex'?: (number | string | Long);
}

export interface ConfirmedReport__Output {
  /**
   * Month in UTC, e.g. 2026-11.
   */
  'month': (string);
  /**
   * 1, and one more for each correction.
   */
  'number': (number);
  /**
   * SHA-256 of the file, 32 bytes.
   */
  'hash': (Buffer);
  /**
   * Leaf index of its record.
   */
  'leafIndex': (string);
  /**
   * The node that made it.
   */
  'node': (string);
  /**
   * The node that confirmed it: the same one if the cluster has no other.
   */
  'confirmedBy': (string);
  /**
   * Leaf index of the record that says so.
   */
  'confirmedLeafIndex': (string);
}
