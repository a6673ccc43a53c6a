// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

/**
 * A recovery from the loss of the majority.
 */
export interface PastRecovery {
  /**
   * The leaf of its record. Before state machine version 7: that of the following record, which puts the new membership in force.
   */
  'leaf'?: (number | string | Long);
  /**
   * The statement that the administrator signed.
   */
  'statement'?: (Buffer | Uint8Array | string);
  /**
   * When the recovery was carried out; before version 7, when it was ordered. Unit: ns.
   */
  'atTaiNs'?: (number | string | Long);
  /**
   * The time of the last entry that survived; 0 before version 7. Unit: ns.
   */
  'lostFromTaiNs'?: (number | string | Long);
  /**
   * No later audit has a lower number; 0 before version 7.
   */
  'firstAudit'?: (number | string | Long);
  /**
   * Whether no release has confirmed its review; false before version 7.
   */
  'unreviewed'?: (boolean);
}

/**
 * A recovery from the loss of the majority.
 */
export interface PastRecovery__Output {
  /**
   * The leaf of its record. Before state machine version 7: that of the following record, which puts the new membership in force.
   */
  'leaf': (string);
  /**
   * The statement that the administrator signed.
   */
  'statement': (Buffer);
  /**
   * When the recovery was carried out; before version 7, when it was ordered. Unit: ns.
   */
  'atTaiNs': (string);
  /**
   * The time of the last entry that survived; 0 before version 7. Unit: ns.
   */
  'lostFromTaiNs': (string);
  /**
   * No later audit has a lower number; 0 before version 7.
   */
  'firstAudit': (string);
  /**
   * Whether no release has confirmed its review; false before version 7.
   */
  'unreviewed': (boolean);
}
