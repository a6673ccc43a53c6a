// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface ListStandingTimesResponse {
  /**
   * A record with one of these times was made at that time or later. Ascending; of more than 100,000, the newest. Unit: TAI ns.
   */
  'timesTaiNs'?: (number | string | Long)[];
}

export interface ListStandingTimesResponse__Output {
  /**
   * A record with one of these times was made at that time or later. Ascending; of more than 100,000, the newest. Unit: TAI ns.
   */
  'timesTaiNs': (string)[];
}
