// Original file: proto/taa/v1/time.proto

import type { StopOrder as _taa_v1_StopOrder, StopOrder__Output as _taa_v1_StopOrder__Output } from '../../taa/v1/StopOrder.js';

/**
 * After a recovery from a backup, the client may be the only one who knows of a stop order.
 */
export interface StopReport {
  /**
   * The stop order that the client obeys; absent if there is none.
   */
  'stop'?: (_taa_v1_StopOrder | null);
}

/**
 * After a recovery from a backup, the client may be the only one who knows of a stop order.
 */
export interface StopReport__Output {
  /**
   * The stop order that the client obeys; absent if there is none.
   */
  'stop': (_taa_v1_StopOrder__Output | null);
}
