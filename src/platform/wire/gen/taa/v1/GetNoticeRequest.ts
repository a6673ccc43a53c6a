// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface GetNoticeRequest {
  /**
   * Its number.
   */
  'notice'?: (number | string | Long);
  /**
   * As this subscriber reads it; empty: in English, to nobody in particular.
   */
  'subscriber'?: (string);
}

export interface GetNoticeRequest__Output {
  /**
   * Its number.
   */
  'notice': (string);
  /**
   * As this subscriber reads it; empty: in English, to nobody in particular.
   */
  'subscriber': (string);
}
