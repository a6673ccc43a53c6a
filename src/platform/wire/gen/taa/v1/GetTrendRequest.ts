// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface GetTrendRequest {
  /**
   * Opaque device id, at most 128 characters; empty if a node is meant.
   */
  'device'?: (string);
  /**
   * Name of the node, at most 64 characters; empty if a device is meant.
   */
  'node'?: (string);
  /**
   * Beginning of the first step; for a node a multiple of five minutes. Unit: TAI ns.
   */
  'fromTaiNs'?: (number | string | Long);
  /**
   * End of the period, not included: at most 2000 steps later. Unit: TAI ns.
   */
  'toTaiNs'?: (number | string | Long);
  /**
   * For a node a multiple of five minutes; whole days from a multiple of a day on are answered fastest. Unit: ns.
   */
  'stepNs'?: (number | string | Long);
  /**
   * No leaf before this index need be looked at.
   */
  'start'?: (number | string | Long);
  /**
   * Nor any from this index on; 0: up to the end of the log.
   */
  'end'?: (number | string | Long);
}

export interface GetTrendRequest__Output {
  /**
   * Opaque device id, at most 128 characters; empty if a node is meant.
   */
  'device': (string);
  /**
   * Name of the node, at most 64 characters; empty if a device is meant.
   */
  'node': (string);
  /**
   * Beginning of the first step; for a node a multiple of five minutes. Unit: TAI ns.
   */
  'fromTaiNs': (string);
  /**
   * End of the period, not included: at most 2000 steps later. Unit: TAI ns.
   */
  'toTaiNs': (string);
  /**
   * For a node a multiple of five minutes; whole days from a multiple of a day on are answered fastest. Unit: ns.
   */
  'stepNs': (string);
  /**
   * No leaf before this index need be looked at.
   */
  'start': (string);
  /**
   * Nor any from this index on; 0: up to the end of the log.
   */
  'end': (string);
}
