// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface GetNoticeRequest {
  /**
   * Its number.
   */
  'notice'?: (number | string | Long);
  /**
   * As this subscriber reads it; empty: to nobody in particular.
   */
  'subscriber'?: (string);
  /**
   * "en" or "ja": the language of a notice to nobody in particular; empty: English. A subscriber's notice is always in the subscriber's own
   * language.
   */
  'language'?: (string);
}

export interface GetNoticeRequest__Output {
  /**
   * Its number.
   */
  'notice': (string);
  /**
   * As this subscriber reads it; empty: to nobody in particular.
   */
  'subscriber': (string);
  /**
   * "en" or "ja": the language of a notice to nobody in particular; empty: English. A subscriber's notice is always in the subscriber's own
   * language.
   */
  'language': (string);
}
