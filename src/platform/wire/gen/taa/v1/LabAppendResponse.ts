// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

/**
 * `count` records from `first_id` on are committed, and applied on the called node.
 */
export interface LabAppendResponse {
  /**
   * The client's number of the first of these records.
   */
  'firstId'?: (number | string | Long);
  /**
   * Number of records.
   */
  'count'?: (number);
  /**
   * Leaf index of the first of them; the others follow consecutively.
   */
  'firstLeafIndex'?: (number | string | Long);
  /**
   * An error reason if these records were refused, and none of them appended; otherwise empty.
   */
  'refused'?: (string);
}

/**
 * `count` records from `first_id` on are committed, and applied on the called node.
 */
export interface LabAppendResponse__Output {
  /**
   * The client's number of the first of these records.
   */
  'firstId': (string);
  /**
   * Number of records.
   */
  'count': (number);
  /**
   * Leaf index of the first of them; the others follow consecutively.
   */
  'firstLeafIndex': (string);
  /**
   * An error reason if these records were refused, and none of them appended; otherwise empty.
   */
  'refused': (string);
}
