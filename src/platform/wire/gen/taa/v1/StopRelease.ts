// Original file: proto/taa/v1/time.proto

import type { Long } from '@grpc/proto-loader';

export interface StopRelease {
  /**
   * Leaf index of the stop order that no longer stands.
   */
  'order'?: (number | string | Long);
}

export interface StopRelease__Output {
  /**
   * Leaf index of the stop order that no longer stands.
   */
  'order': (string);
}
