// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface AuditEnd {
  /**
   * Leaf index of the record of the certificate, or of the one that voids the audit.
   */
  'leafIndex'?: (number | string | Long);
  /**
   * Cluster time of that record. Unit: TAI ns.
   */
  'recordedTaiNs'?: (number | string | Long);
  /**
   * Why it was voided; empty: it was certified.
   */
  'voided'?: (string);
}

export interface AuditEnd__Output {
  /**
   * Leaf index of the record of the certificate, or of the one that voids the audit.
   */
  'leafIndex': (string);
  /**
   * Cluster time of that record. Unit: TAI ns.
   */
  'recordedTaiNs': (string);
  /**
   * Why it was voided; empty: it was certified.
   */
  'voided': (string);
}
