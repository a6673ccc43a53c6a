// Original file: proto/taa/v1/admin.proto

import type { Subscriber as _taa_v1_Subscriber, Subscriber__Output as _taa_v1_Subscriber__Output } from '../../taa/v1/Subscriber.js';

export interface ListSubscribersResponse {
  /**
   * By their id.
   */
  'subscribers'?: (_taa_v1_Subscriber)[];
}

export interface ListSubscribersResponse__Output {
  /**
   * By their id.
   */
  'subscribers': (_taa_v1_Subscriber__Output)[];
}
