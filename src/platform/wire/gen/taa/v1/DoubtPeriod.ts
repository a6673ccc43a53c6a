// Original file: proto/taa/v1/doubt.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Both ends belong to the period.
 */
export interface DoubtPeriod {
  /**
   * Unit: TAI ns; 0: the period has no beginning.
   */
  'sinceTaiNs'?: (number | string | Long);
  /**
   * Unit: TAI ns.
   */
  'untilTaiNs'?: (number | string | Long);
}

/**
 * Both ends belong to the period.
 */
export interface DoubtPeriod__Output {
  /**
   * Unit: TAI ns; 0: the period has no beginning.
   */
  'sinceTaiNs': (string);
  /**
   * Unit: TAI ns.
   */
  'untilTaiNs': (string);
}
