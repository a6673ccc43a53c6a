// Original file: proto/taa/v1/admin.proto

import type { Interruption as _taa_v1_Interruption, Interruption__Output as _taa_v1_Interruption__Output } from '../../taa/v1/Interruption.js';
import type { Long } from '@grpc/proto-loader';

export interface ListInterruptionsResponse {
  /**
   * In the order in which they were planned or began.
   */
  'interruptions'?: (_taa_v1_Interruption)[];
  /**
   * When the cluster was closed for good, on the TAI scale since 1970; 0 if it is not closed. Unit: ns.
   */
  'closedTaiNs'?: (number | string | Long);
  /**
   * SHA-256 of the genesis that the closing order names as the successor; empty if it names none.
   */
  'successor'?: (Buffer | Uint8Array | string);
}

export interface ListInterruptionsResponse__Output {
  /**
   * In the order in which they were planned or began.
   */
  'interruptions': (_taa_v1_Interruption__Output)[];
  /**
   * When the cluster was closed for good, on the TAI scale since 1970; 0 if it is not closed. Unit: ns.
   */
  'closedTaiNs': (string);
  /**
   * SHA-256 of the genesis that the closing order names as the successor; empty if it names none.
   */
  'successor': (Buffer);
}
