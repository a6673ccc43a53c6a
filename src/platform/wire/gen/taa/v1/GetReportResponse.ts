// Original file: proto/taa/v1/report.proto

import type { Long } from '@grpc/proto-loader';

export interface GetReportResponse {
  /**
   * Number of the report: ask for the other parts with it.
   */
  'number'?: (number);
  /**
   * Length of the whole file. Unit: bytes, at most 20,000,000.
   */
  'size'?: (number | string | Long);
  /**
   * The part from `at` on, at most 262,144 bytes.
   */
  'data'?: (Buffer | Uint8Array | string);
  /**
   * Proves that the cluster made and confirmed this file (src/evidence/report-receipt.ts); empty unless `at` is 0.
   */
  'receipt'?: (Buffer | Uint8Array | string);
}

export interface GetReportResponse__Output {
  /**
   * Number of the report: ask for the other parts with it.
   */
  'number': (number);
  /**
   * Length of the whole file. Unit: bytes, at most 20,000,000.
   */
  'size': (string);
  /**
   * The part from `at` on, at most 262,144 bytes.
   */
  'data': (Buffer);
  /**
   * Proves that the cluster made and confirmed this file (src/evidence/report-receipt.ts); empty unless `at` is 0.
   */
  'receipt': (Buffer);
}
