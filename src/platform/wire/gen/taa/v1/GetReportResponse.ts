// Original file: proto/taa/v1/report.proto

import type { RetiredPeriod as _taa_v1_RetiredPeriod, RetiredPeriod__Output as _taa_v1_RetiredPeriod__Output } from '../../taa/v1/RetiredPeriod.js';
import type { DeviceBackground as _taa_v1_DeviceBackground, DeviceBackground__Output as _taa_v1_DeviceBackground__Output } from '../../taa/v1/DeviceBackground.js';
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
  /**
   * The format by whose rules the report was derived, which may be later than the file's own; 0 unless `at` is 0.
   * This field and the next three are for rendering pages, and the receipt does not sign them.
   */
  'rules'?: (number);
  /**
   * As far as the report's part of the log shows them; empty unless `at` is 0.
   */
  'retirements'?: (_taa_v1_RetiredPeriod)[];
  /**
   * The subscriber's devices in the report's part of the log; empty unless `at` is 0.
   */
  'devices'?: (_taa_v1_DeviceBackground)[];
  /**
   * Leaf indexes of the stops and incidents that were drills with those devices; empty unless `at` is 0.
   */
  'drillRecords'?: (number | string | Long)[];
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
  /**
   * The format by whose rules the report was derived, which may be later than the file's own; 0 unless `at` is 0.
   * This field and the next three are for rendering pages, and the receipt does not sign them.
   */
  'rules': (number);
  /**
   * As far as the report's part of the log shows them; empty unless `at` is 0.
   */
  'retirements': (_taa_v1_RetiredPeriod__Output)[];
  /**
   * The subscriber's devices in the report's part of the log; empty unless `at` is 0.
   */
  'devices': (_taa_v1_DeviceBackground__Output)[];
  /**
   * Leaf indexes of the stops and incidents that were drills with those devices; empty unless `at` is 0.
   */
  'drillRecords': (string)[];
}
