// Original file: proto/taa/v1/admin.proto

import type { DeliveryResult as _taa_v1_DeliveryResult, DeliveryResult__Output as _taa_v1_DeliveryResult__Output } from '../../taa/v1/DeliveryResult.js';

export interface NoticeDeliveries {
  /**
   * The newest result at each of the present contacts that has one.
   */
  'latest'?: (_taa_v1_DeliveryResult)[];
  /**
   * Notices of any age that were refused or have lapsed, and that no contact has accepted. Oldest first; the newest 1,000.
   */
  'undelivered'?: (_taa_v1_DeliveryResult)[];
}

export interface NoticeDeliveries__Output {
  /**
   * The newest result at each of the present contacts that has one.
   */
  'latest': (_taa_v1_DeliveryResult__Output)[];
  /**
   * Notices of any age that were refused or have lapsed, and that no contact has accepted. Oldest first; the newest 1,000.
   */
  'undelivered': (_taa_v1_DeliveryResult__Output)[];
}
