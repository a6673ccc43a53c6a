// Original file: proto/taa/v1/time.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Asks for an audit now; a node never begins one by itself. One at a time: a request during another audit is not answered. Once a
 * measurement is recorded, its request number gives the same outcome on every node.
 */
export interface AuditRequest {
  /**
   * Number of the request: 1, 2, 3 … in this run of the client.
   */
  'request'?: (number | string | Long);
}

/**
 * Asks for an audit now; a node never begins one by itself. One at a time: a request during another audit is not answered. Once a
 * measurement is recorded, its request number gives the same outcome on every node.
 */
export interface AuditRequest__Output {
  /**
   * Number of the request: 1, 2, 3 … in this run of the client.
   */
  'request': (string);
}
