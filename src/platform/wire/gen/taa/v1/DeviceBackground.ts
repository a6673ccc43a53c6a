// Original file: proto/taa/v1/report.proto

import type { KeylessPeriod as _taa_v1_KeylessPeriod, KeylessPeriod__Output as _taa_v1_KeylessPeriod__Output } from '../../taa/v1/KeylessPeriod.js';
import type { Long } from '@grpc/proto-loader';

/**
 * What the pages of a report need to know about a device, although the report's file does not say it.
 */
export interface DeviceBackground {
  /**
   * Opaque id of the device.
   */
  'device'?: (string);
  /**
   * When the first audit of the device was recorded, whether it passed or not; 0 if the device was never audited. Unit: TAI ns.
   */
  'firstAuditTaiNs'?: (number | string | Long);
  /**
   * In the order of time.
   */
  'keyless'?: (_taa_v1_KeylessPeriod)[];
  /**
   * When the device first passed an audit after each suspension of a key. Unit: TAI ns.
   */
  'passesAfterSuspensionsTaiNs'?: (number | string | Long)[];
}

/**
 * What the pages of a report need to know about a device, although the report's file does not say it.
 */
export interface DeviceBackground__Output {
  /**
   * Opaque id of the device.
   */
  'device': (string);
  /**
   * When the first audit of the device was recorded, whether it passed or not; 0 if the device was never audited. Unit: TAI ns.
   */
  'firstAuditTaiNs': (string);
  /**
   * In the order of time.
   */
  'keyless': (_taa_v1_KeylessPeriod__Output)[];
  /**
   * When the device first passed an audit after each suspension of a key. Unit: TAI ns.
   */
  'passesAfterSuspensionsTaiNs': (string)[];
}
