// Original file: proto/taa/v1/common.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Audit policy of a device.
 */
export interface AuditPolicy {
  /**
   * For a pass, the whole interval must be inside (−limit, +limit). Unit: ns. From 1 ns to ten years, like all durations here.
   */
  'limitNs'?: (number | string | Long);
  /**
   * Planned time between two audits. Unit: ns.
   */
  'intervalNs'?: (number | string | Long);
  /**
   * Longest acceptable round trip of the best probe. Unit: ns.
   */
  'maxDelayNs'?: (number | string | Long);
  /**
   * How long a certificate is evidence, from the measurement on. Unit: ns.
   */
  'certificateLifeNs'?: (number | string | Long);
  /**
   * How long a pass permits issuing, on the device's monotonic clock from the audit request on. Unit: ns. 0 for a device that is
   * audited, but never permitted to issue.
   */
  'leaseNs'?: (number | string | Long);
  /**
   * A measurement that is not certified within this time is voided. Unit: ns of cluster time.
   */
  'voidAfterNs'?: (number | string | Long);
}

/**
 * Audit policy of a device.
 */
export interface AuditPolicy__Output {
  /**
   * For a pass, the whole interval must be inside (−limit, +limit). Unit: ns. From 1 ns to ten years, like all durations here.
   */
  'limitNs': (string);
  /**
   * Planned time between two audits. Unit: ns.
   */
  'intervalNs': (string);
  /**
   * Longest acceptable round trip of the best probe. Unit: ns.
   */
  'maxDelayNs': (string);
  /**
   * How long a certificate is evidence, from the measurement on. Unit: ns.
   */
  'certificateLifeNs': (string);
  /**
   * How long a pass permits issuing, on the device's monotonic clock from the audit request on. Unit: ns. 0 for a device that is
   * audited, but never permitted to issue.
   */
  'leaseNs': (string);
  /**
   * A measurement that is not certified within this time is voided. Unit: ns of cluster time.
   */
  'voidAfterNs': (string);
}
