// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface ReportedStop {
  /**
   * Always true, because a node refuses a Hello without a stop report.
   */
  'supported'?: (boolean);
  /**
   * It obeys a stop order that is not in the log, and that nobody has entered again.
   */
  'lost'?: (boolean);
  /**
   * Number of that order among the lost records.
   */
  'order'?: (number | string | Long);
  /**
   * Reason of that order, as the device states it.
   */
  'reason'?: (string);
}

export interface ReportedStop__Output {
  /**
   * Always true, because a node refuses a Hello without a stop report.
   */
  'supported': (boolean);
  /**
   * It obeys a stop order that is not in the log, and that nobody has entered again.
   */
  'lost': (boolean);
  /**
   * Number of that order among the lost records.
   */
  'order': (string);
  /**
   * Reason of that order, as the device states it.
   */
  'reason': (string);
}
