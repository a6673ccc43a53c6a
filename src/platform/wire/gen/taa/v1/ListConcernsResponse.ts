// Original file: proto/taa/v1/subscriber.proto

import type { Concern as _taa_v1_Concern, Concern__Output as _taa_v1_Concern__Output } from '../../taa/v1/Concern.js';

export interface ListConcernsResponse {
  /**
   * In the order in which they were recorded. Of more than 1,000, the open ones and the newest are given.
   */
  'concerns'?: (_taa_v1_Concern)[];
}

export interface ListConcernsResponse__Output {
  /**
   * In the order in which they were recorded. Of more than 1,000, the open ones and the newest are given.
   */
  'concerns': (_taa_v1_Concern__Output)[];
}
