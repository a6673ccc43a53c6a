// Original file: proto/taa/v1/audit.proto

import type { PastAudit as _taa_v1_PastAudit, PastAudit__Output as _taa_v1_PastAudit__Output } from '../../taa/v1/PastAudit.js';
import type { Long } from '@grpc/proto-loader';

export interface ListAuditsResponse {
  /**
   * Ordered by their sequence numbers.
   */
  'audits'?: (_taa_v1_PastAudit)[];
  /**
   * Where the next page starts; 0: there is none.
   */
  'next'?: (number | string | Long);
  /**
   * The size of the log from which this was answered. Unit: leaves.
   */
  'size'?: (number | string | Long);
}

export interface ListAuditsResponse__Output {
  /**
   * Ordered by their sequence numbers.
   */
  'audits': (_taa_v1_PastAudit__Output)[];
  /**
   * Where the next page starts; 0: there is none.
   */
  'next': (string);
  /**
   * The size of the log from which this was answered. Unit: leaves.
   */
  'size': (string);
}
