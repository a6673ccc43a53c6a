// Original file: proto/taa/v1/doubt.proto

import type { DoubtPeriod as _taa_v1_DoubtPeriod, DoubtPeriod__Output as _taa_v1_DoubtPeriod__Output } from '../../taa/v1/DoubtPeriod.js';
import type { DoubtAmendment as _taa_v1_DoubtAmendment, DoubtAmendment__Output as _taa_v1_DoubtAmendment__Output } from '../../taa/v1/DoubtAmendment.js';
import type { MeasuredClockError as _taa_v1_MeasuredClockError, MeasuredClockError__Output as _taa_v1_MeasuredClockError__Output } from '../../taa/v1/MeasuredClockError.js';
import type { Long } from '@grpc/proto-loader';

/**
 * One doubt as the state of this node has it. Only a doubts file proves it.
 */
export interface Doubt {
  /**
   * Leaf index of the record that caused it.
   */
  'id'?: (number | string | Long);
  /**
   * deviceKey, unitKey, nodeKey, clockFault or recovery. unitKey without `key_sha256` stands for wrongTime, as in a doubts file.
   */
  'cause'?: (string);
  /**
   * The devices that held the compromised key, or a key of the wrong clock; empty if the doubt concerns every device.
   */
  'devices'?: (string)[];
  /**
   * The node whose certificates are in doubt; empty for those of every node.
   */
  'node'?: (string);
  /**
   * SHA-256 of the DER SubjectPublicKeyInfo of the compromised key; empty for other causes.
   */
  'keySha256'?: (Buffer | Uint8Array | string);
  /**
   * The period in force.
   */
  'period'?: (_taa_v1_DoubtPeriod | null);
  /**
   * Cluster time of the report. Unit: TAI ns.
   */
  'reportedTaiNs'?: (number | string | Long);
  /**
   * The last order that changed it; absent if none did.
   */
  'amendment'?: (_taa_v1_DoubtAmendment | null);
  /**
   * For a wrong clock whose error was measured; absent while the state machine version is below 10.
   */
  'measured'?: (_taa_v1_MeasuredClockError | null);
}

/**
 * One doubt as the state of this node has it. Only a doubts file proves it.
 */
export interface Doubt__Output {
  /**
   * Leaf index of the record that caused it.
   */
  'id': (string);
  /**
   * deviceKey, unitKey, nodeKey, clockFault or recovery. unitKey without `key_sha256` stands for wrongTime, as in a doubts file.
   */
  'cause': (string);
  /**
   * The devices that held the compromised key, or a key of the wrong clock; empty if the doubt concerns every device.
   */
  'devices': (string)[];
  /**
   * The node whose certificates are in doubt; empty for those of every node.
   */
  'node': (string);
  /**
   * SHA-256 of the DER SubjectPublicKeyInfo of the compromised key; empty for other causes.
   */
  'keySha256': (Buffer);
  /**
   * The period in force.
   */
  'period': (_taa_v1_DoubtPeriod__Output | null);
  /**
   * Cluster time of the report. Unit: TAI ns.
   */
  'reportedTaiNs': (string);
  /**
   * The last order that changed it; absent if none did.
   */
  'amendment': (_taa_v1_DoubtAmendment__Output | null);
  /**
   * For a wrong clock whose error was measured; absent while the state machine version is below 10.
   */
  'measured': (_taa_v1_MeasuredClockError__Output | null);
}
