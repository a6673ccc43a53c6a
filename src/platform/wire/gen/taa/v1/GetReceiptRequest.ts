// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface GetReceiptRequest {
  /**
   * Opaque device id; a client may ask for its own only. At most 128 characters.
   */
  'device'?: (string);
  /**
   * Sequence number of the audit, from 1; one of the device's last 8.
   */
  'sequence'?: (number | string | Long);
}

export interface GetReceiptRequest__Output {
  /**
   * Opaque device id; a client may ask for its own only. At most 128 characters.
   */
  'device': (string);
  /**
   * Sequence number of the audit, from 1; one of the device's last 8.
   */
  'sequence': (string);
}
