// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface MeasuredDifference {
  /**
   * The measurement took place between this instant and `latest_tai_ns`. Unit: TAI ns.
   */
  'earliestTaiNs'?: (number | string | Long);
  /**
   * Unit: TAI ns.
   */
  'latestTaiNs'?: (number | string | Long);
  /**
   * TSA − UTC(NICT) was between this and `high_ns`. Unit: ns.
   */
  'lowNs'?: (number | string | Long);
  /**
   * Unit: ns.
   */
  'highNs'?: (number | string | Long);
}

export interface MeasuredDifference__Output {
  /**
   * The measurement took place between this instant and `latest_tai_ns`. Unit: TAI ns.
   */
  'earliestTaiNs': (string);
  /**
   * Unit: TAI ns.
   */
  'latestTaiNs': (string);
  /**
   * TSA − UTC(NICT) was between this and `high_ns`. Unit: ns.
   */
  'lowNs': (string);
  /**
   * Unit: ns.
   */
  'highNs': (string);
}
