// Original file: proto/taa/v1/report.proto

import type { Long } from '@grpc/proto-loader';

/**
 * A period in which every key of a device was suspended or reported as stolen.
 */
export interface KeylessPeriod {
  /**
   * When the period began. Unit: TAI ns.
   */
  'fromTaiNs'?: (number | string | Long);
  /**
   * When the device got a usable key; 0 if it has not. Unit: TAI ns.
   */
  'toTaiNs'?: (number | string | Long);
}

/**
 * A period in which every key of a device was suspended or reported as stolen.
 */
export interface KeylessPeriod__Output {
  /**
   * When the period began. Unit: TAI ns.
   */
  'fromTaiNs': (string);
  /**
   * When the device got a usable key; 0 if it has not. Unit: TAI ns.
   */
  'toTaiNs': (string);
}
