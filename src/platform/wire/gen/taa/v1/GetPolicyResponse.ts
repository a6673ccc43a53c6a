// Original file: proto/taa/v1/admin.proto

import type { AuditPolicy as _taa_v1_AuditPolicy, AuditPolicy__Output as _taa_v1_AuditPolicy__Output } from '../../taa/v1/AuditPolicy.js';
import type { Approval as _taa_v1_Approval, Approval__Output as _taa_v1_Approval__Output } from '../../taa/v1/Approval.js';
import type { DrillPeriod as _taa_v1_DrillPeriod, DrillPeriod__Output as _taa_v1_DrillPeriod__Output } from '../../taa/v1/DrillPeriod.js';
import type { Long } from '@grpc/proto-loader';

export interface GetPolicyResponse {
  /**
   * Grows by one with every change; an order to change the policy names the version on which it is based.
   */
  'version'?: (number | string | Long);
  /**
   * The audit policy of devices without values of their own.
   */
  'audit'?: (_taa_v1_AuditPolicy | null);
  /**
   * Uncertainty of a node's clock at which an alarm is recorded. Unit: ns.
   */
  'taaAlarmNs'?: (number | string | Long);
  /**
   * Uncertainty of a node's clock at which it stops measuring. Unit: ns.
   */
  'taaStopNs'?: (number | string | Long);
  /**
   * What confirms a measurement: `reference`, or `peers` (other nodes or the reference, whichever comes first).
   */
  'confirmBy'?: (string);
  /**
   * OID under which certificates are issued.
   */
  'policyOid'?: (string);
  /**
   * OID of the time source in certificates; empty if none is published.
   */
  'sourceOid'?: (string);
  /**
   * Name of the time source in certificates, e.g. UTC(NICT).
   */
  'sourceName'?: (string);
  /**
   * How many people must sign orders, by class. A class that is missing needs one signature.
   */
  'approvals'?: (_taa_v1_Approval)[];
  /**
   * How long before it begins a planned interruption of the service is announced at least. Unit: ns.
   */
  'suspensionNoticeNs'?: (number | string | Long);
  /**
   * The same for the end of the service. Unit: ns.
   */
  'terminationNoticeNs'?: (number | string | Long);
  /**
   * Day of the next month on which monthly reports are made, 1–28.
   */
  'reportDay'?: (number);
  /**
   * When drills are due again. One that is missing is after a year; that of a leap second is not asked for then.
   */
  'drillDays'?: (_taa_v1_DrillPeriod)[];
  /**
   * The most tokens that one audit by token requests.
   */
  'maxTokens'?: (number);
  /**
   * The longest round trip with which an audit by token passes. Unit: ns.
   */
  'tokenMaxDelayNs'?: (number | string | Long);
  /**
   * The URLs of the outside services that time-stamp checkpoints.
   */
  'anchors'?: (string)[];
  /**
   * The age at which a TLS or NTP key is due for replacement. Unit: ns.
   */
  'keyLifeNs'?: (number | string | Long);
}

export interface GetPolicyResponse__Output {
  /**
   * Grows by one with every change; an order to change the policy names the version on which it is based.
   */
  'version': (string);
  /**
   * The audit policy of devices without values of their own.
   */
  'audit': (_taa_v1_AuditPolicy__Output | null);
  /**
   * Uncertainty of a node's clock at which an alarm is recorded. Unit: ns.
   */
  'taaAlarmNs': (string);
  /**
   * Uncertainty of a node's clock at which it stops measuring. Unit: ns.
   */
  'taaStopNs': (string);
  /**
   * What confirms a measurement: `reference`, or `peers` (other nodes or the reference, whichever comes first).
   */
  'confirmBy': (string);
  /**
   * OID under which certificates are issued.
   */
  'policyOid': (string);
  /**
   * OID of the time source in certificates; empty if none is published.
   */
  'sourceOid': (string);
  /**
   * Name of the time source in certificates, e.g. UTC(NICT).
   */
  'sourceName': (string);
  /**
   * How many people must sign orders, by class. A class that is missing needs one signature.
   */
  'approvals': (_taa_v1_Approval__Output)[];
  /**
   * How long before it begins a planned interruption of the service is announced at least. Unit: ns.
   */
  'suspensionNoticeNs': (string);
  /**
   * The same for the end of the service. Unit: ns.
   */
  'terminationNoticeNs': (string);
  /**
   * Day of the next month on which monthly reports are made, 1–28.
   */
  'reportDay': (number);
  /**
   * When drills are due again. One that is missing is after a year; that of a leap second is not asked for then.
   */
  'drillDays': (_taa_v1_DrillPeriod__Output)[];
  /**
   * The most tokens that one audit by token requests.
   */
  'maxTokens': (number);
  /**
   * The longest round trip with which an audit by token passes. Unit: ns.
   */
  'tokenMaxDelayNs': (string);
  /**
   * The URLs of the outside services that time-stamp checkpoints.
   */
  'anchors': (string)[];
  /**
   * The age at which a TLS or NTP key is due for replacement. Unit: ns.
   */
  'keyLifeNs': (string);
}
