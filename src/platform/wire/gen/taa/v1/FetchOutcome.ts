// Original file: proto/taa/v1/time.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Asks again for the outcome of an earlier request, for example after a reconnect. NOT_FOUND: nothing is recorded of it, or not yet.
 */
export interface FetchOutcome {
  /**
   * Number of an audit request in this run of the client, made on any node.
   */
  'request'?: (number | string | Long);
}

/**
 * Asks again for the outcome of an earlier request, for example after a reconnect. NOT_FOUND: nothing is recorded of it, or not yet.
 */
export interface FetchOutcome__Output {
  /**
   * Number of an audit request in this run of the client, made on any node.
   */
  'request': (string);
}
