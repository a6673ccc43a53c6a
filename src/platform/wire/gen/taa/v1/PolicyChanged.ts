// Original file: proto/taa/v1/time.proto

import type { AuditPolicy as _taa_v1_AuditPolicy, AuditPolicy__Output as _taa_v1_AuditPolicy__Output } from '../../taa/v1/AuditPolicy.js';

export interface PolicyChanged {
  /**
   * Replaces the policy that Welcome stated. A lease that was granted before keeps its length.
   */
  'policy'?: (_taa_v1_AuditPolicy | null);
}

export interface PolicyChanged__Output {
  /**
   * Replaces the policy that Welcome stated. A lease that was granted before keeps its length.
   */
  'policy': (_taa_v1_AuditPolicy__Output | null);
}
