// Original file: proto/taa/v1/expiry.proto

import type { Long } from '@grpc/proto-loader';

export interface ExportCertificatesRequest {
  /**
   * Only certificates that end before this time. Unit: POSIX seconds.
   */
  'before'?: (number | string | Long);
}

export interface ExportCertificatesRequest__Output {
  /**
   * Only certificates that end before this time. Unit: POSIX seconds.
   */
  'before': (string);
}
