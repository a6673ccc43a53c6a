// Original file: proto/taa/v1/admin.proto

import type { WaitingOrder as _taa_v1_WaitingOrder, WaitingOrder__Output as _taa_v1_WaitingOrder__Output } from '../../taa/v1/WaitingOrder.js';

export interface ListWaitingOrdersResponse {
  /**
   * Oldest first.
   */
  'orders'?: (_taa_v1_WaitingOrder)[];
}

export interface ListWaitingOrdersResponse__Output {
  /**
   * Oldest first.
   */
  'orders': (_taa_v1_WaitingOrder__Output)[];
}
