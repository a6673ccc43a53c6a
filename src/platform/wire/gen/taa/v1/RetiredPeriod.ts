// Original file: proto/taa/v1/report.proto

import type { Long } from '@grpc/proto-loader';

/**
 * A period in which a device's own termination was ordered, and all its keys were suspended.
 */
export interface RetiredPeriod {
  /**
   * Opaque id of the device.
   */
  'device'?: (string);
  /**
   * When the period began. Unit: TAI ns.
   */
  'fromTaiNs'?: (number | string | Long);
  /**
   * When the termination was cancelled or the device got a usable key; 0 if neither happened. Unit: TAI ns.
   */
  'toTaiNs'?: (number | string | Long);
}

/**
 * A period in which a device's own termination was ordered, and all its keys were suspended.
 */
export interface RetiredPeriod__Output {
  /**
   * Opaque id of the device.
   */
  'device': (string);
  /**
   * When the period began. Unit: TAI ns.
   */
  'fromTaiNs': (string);
  /**
   * When the termination was cancelled or the device got a usable key; 0 if neither happened. Unit: TAI ns.
   */
  'toTaiNs': (string);
}
