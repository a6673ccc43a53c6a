// Original file: proto/taa/v1/time.proto

import type { AuditPolicy as _taa_v1_AuditPolicy, AuditPolicy__Output as _taa_v1_AuditPolicy__Output } from '../../taa/v1/AuditPolicy.js';
import type { StopOrder as _taa_v1_StopOrder, StopOrder__Output as _taa_v1_StopOrder__Output } from '../../taa/v1/StopOrder.js';
import type { StopRelease as _taa_v1_StopRelease, StopRelease__Output as _taa_v1_StopRelease__Output } from '../../taa/v1/StopRelease.js';
import type { Long } from '@grpc/proto-loader';

/**
 * Sent once the opening of the session is committed: what it says about stop orders was true at that point of the log.
 */
export interface Welcome {
  /**
   * Opaque id of the device in the audit log.
   */
  'device'?: (string);
  /**
   * Name of the answering node.
   */
  'node'?: (string);
  /**
   * Site of that node, as stated in the genesis or in the order that added it.
   */
  'site'?: (string);
  /**
   * Policy in force for this device.
   */
  'policy'?: (_taa_v1_AuditPolicy | null);
  /**
   * Present while a stop stands. Acknowledge it again unless you know that a node received that.
   */
  'stop'?: (_taa_v1_StopOrder | null);
  /**
   * Sequence number of the device's last audit; 0 if there was none.
   */
  'lastSequence'?: (number | string | Long);
  /**
   * Present if the stop order that Hello reported has been released, and no other one stands.
   */
  'released'?: (_taa_v1_StopRelease | null);
}

/**
 * Sent once the opening of the session is committed: what it says about stop orders was true at that point of the log.
 */
export interface Welcome__Output {
  /**
   * Opaque id of the device in the audit log.
   */
  'device': (string);
  /**
   * Name of the answering node.
   */
  'node': (string);
  /**
   * Site of that node, as stated in the genesis or in the order that added it.
   */
  'site': (string);
  /**
   * Policy in force for this device.
   */
  'policy': (_taa_v1_AuditPolicy__Output | null);
  /**
   * Present while a stop stands. Acknowledge it again unless you know that a node received that.
   */
  'stop': (_taa_v1_StopOrder__Output | null);
  /**
   * Sequence number of the device's last audit; 0 if there was none.
   */
  'lastSequence': (string);
  /**
   * Present if the stop order that Hello reported has been released, and no other one stands.
   */
  'released': (_taa_v1_StopRelease__Output | null);
}
