// Original file: proto/taa/v1/audit.proto

import type { MeasuredDifference as _taa_v1_MeasuredDifference, MeasuredDifference__Output as _taa_v1_MeasuredDifference__Output } from '../../taa/v1/MeasuredDifference.js';
import type { Verdict as _taa_v1_Verdict, Verdict__Output as _taa_v1_Verdict__Output } from '../../taa/v1/Verdict.js';
import type { AuditEnd as _taa_v1_AuditEnd, AuditEnd__Output as _taa_v1_AuditEnd__Output } from '../../taa/v1/AuditEnd.js';
import type { Long } from '@grpc/proto-loader';

/**
 * One audit, as its records say.
 */
export interface PastAudit {
  /**
   * Counted from 1 for each device, without a gap.
   */
  'sequence'?: (number | string | Long);
  /**
   * Leaf index of the record of the measurement.
   */
  'leafIndex'?: (number | string | Long);
  /**
   * The node that measured.
   */
  'node'?: (string);
  /**
   * When and what was measured; absent if there was no exchange.
   */
  'measured'?: (_taa_v1_MeasuredDifference | null);
  /**
   * By the interval of TSA − UTC(NICT) and `limit_ns`.
   */
  'verdict'?: (_taa_v1_Verdict);
  /**
   * Why the verdict is inconclusive (docs/reference/error-reasons.md); otherwise empty.
   */
  'reason'?: (string);
  /**
   * In force at the measurement, like the following four. Unit: ns.
   */
  'limitNs'?: (number | string | Long);
  /**
   * Planned time between two audits. Unit: ns.
   */
  'intervalNs'?: (number | string | Long);
  /**
   * How long a pass permitted issuing. Unit: ns.
   */
  'leaseNs'?: (number | string | Long);
  /**
   * How long its certificate is evidence. Unit: ns.
   */
  'certificateLifeNs'?: (number | string | Long);
  /**
   * Version of the cluster's policy.
   */
  'policyVersion'?: (number | string | Long);
  /**
   * Cluster time of the record of the measurement. Unit: TAI ns.
   */
  'recordedTaiNs'?: (number | string | Long);
  /**
   * TAI − UTC at the measurement. Unit: s.
   */
  'taiMinusUtcS'?: (number);
  /**
   * What became of a pass; absent while it waits for its certificate, and for any other verdict.
   */
  'end'?: (_taa_v1_AuditEnd | null);
  /**
   * For an audit by token, the SHA-256 of the key that signed its tokens, in hexadecimal; otherwise empty.
   */
  'unitKey'?: (string);
}

/**
 * One audit, as its records say.
 */
export interface PastAudit__Output {
  /**
   * Counted from 1 for each device, without a gap.
   */
  'sequence': (string);
  /**
   * Leaf index of the record of the measurement.
   */
  'leafIndex': (string);
  /**
   * The node that measured.
   */
  'node': (string);
  /**
   * When and what was measured; absent if there was no exchange.
   */
  'measured': (_taa_v1_MeasuredDifference__Output | null);
  /**
   * By the interval of TSA − UTC(NICT) and `limit_ns`.
   */
  'verdict': (_taa_v1_Verdict__Output);
  /**
   * Why the verdict is inconclusive (docs/reference/error-reasons.md); otherwise empty.
   */
  'reason': (string);
  /**
   * In force at the measurement, like the following four. Unit: ns.
   */
  'limitNs': (string);
  /**
   * Planned time between two audits. Unit: ns.
   */
  'intervalNs': (string);
  /**
   * How long a pass permitted issuing. Unit: ns.
   */
  'leaseNs': (string);
  /**
   * How long its certificate is evidence. Unit: ns.
   */
  'certificateLifeNs': (string);
  /**
   * Version of the cluster's policy.
   */
  'policyVersion': (string);
  /**
   * Cluster time of the record of the measurement. Unit: TAI ns.
   */
  'recordedTaiNs': (string);
  /**
   * TAI − UTC at the measurement. Unit: s.
   */
  'taiMinusUtcS': (number);
  /**
   * What became of a pass; absent while it waits for its certificate, and for any other verdict.
   */
  'end': (_taa_v1_AuditEnd__Output | null);
  /**
   * For an audit by token, the SHA-256 of the key that signed its tokens, in hexadecimal; otherwise empty.
   */
  'unitKey': (string);
}
