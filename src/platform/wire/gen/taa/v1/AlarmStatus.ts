// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface AlarmStatus {
  /**
   * The `code` of the line in the journal.
   */
  'code'?: (string);
  /**
   * Time since the last such line. Unit: seconds.
   */
  'ageSeconds'?: (number | string | Long);
}

export interface AlarmStatus__Output {
  /**
   * The `code` of the line in the journal.
   */
  'code': (string);
  /**
   * Time since the last such line. Unit: seconds.
   */
  'ageSeconds': (string);
}
