// Original file: proto/taa/v1/report.proto

import type { ConfirmedReport as _taa_v1_ConfirmedReport, ConfirmedReport__Output as _taa_v1_ConfirmedReport__Output } from '../../taa/v1/ConfirmedReport.js';

export interface ListReportsResponse {
  /**
   * In the order in which they were made.
   */
  'reports'?: (_taa_v1_ConfirmedReport)[];
  /**
   * Opaque id of the subscriber.
   */
  'subscriber'?: (string);
  /**
   * The day of the month (UTC) on which the report on the previous month is made.
   */
  'reportDay'?: (number);
}

export interface ListReportsResponse__Output {
  /**
   * In the order in which they were made.
   */
  'reports': (_taa_v1_ConfirmedReport__Output)[];
  /**
   * Opaque id of the subscriber.
   */
  'subscriber': (string);
  /**
   * The day of the month (UTC) on which the report on the previous month is made.
   */
  'reportDay': (number);
}
