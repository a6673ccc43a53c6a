// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface BackupStatus {
  /**
   * `local` (taad backup) or `offsite` (taad offsite).
   */
  'kind'?: (string);
  /**
   * Age of the newest record in the last good backup. Unit: seconds; −1 if none was made.
   */
  'ageSeconds'?: (number | string | Long);
  /**
   * The last run failed; `warnings` says why.
   */
  'failed'?: (boolean);
}

export interface BackupStatus__Output {
  /**
   * `local` (taad backup) or `offsite` (taad offsite).
   */
  'kind': (string);
  /**
   * Age of the newest record in the last good backup. Unit: seconds; −1 if none was made.
   */
  'ageSeconds': (string);
  /**
   * The last run failed; `warnings` says why.
   */
  'failed': (boolean);
}
