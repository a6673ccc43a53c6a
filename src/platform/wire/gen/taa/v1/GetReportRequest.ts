// Original file: proto/taa/v1/report.proto

import type { Long } from '@grpc/proto-loader';

export interface GetReportRequest {
  /**
   * Month in UTC, e.g. 2026-11.
   */
  'month'?: (string);
  /**
   * Number of the report; 0: the newest.
   */
  'number'?: (number);
  /**
   * Where the part begins. Unit: bytes.
   */
  'at'?: (number | string | Long);
}

export interface GetReportRequest__Output {
  /**
   * Month in UTC, e.g. 2026-11.
   */
  'month': (string);
  /**
   * Number of the report; 0: the newest.
   */
  'number': (number);
  /**
   * Where the part begins. Unit: bytes.
   */
  'at': (string);
}
