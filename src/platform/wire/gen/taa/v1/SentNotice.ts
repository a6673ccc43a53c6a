// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface SentNotice {
  /**
   * Its number: the leaf index of its record.
   */
  'notice'?: (number | string | Long);
  /**
   * Whom it names. Empty: everybody.
   */
  'subscribers'?: (string)[];
  /**
   * Cluster time of its record. Unit: TAI ns.
   */
  'timeTaiNs'?: (number | string | Long);
}

export interface SentNotice__Output {
  /**
   * Its number: the leaf index of its record.
   */
  'notice': (string);
  /**
   * Whom it names. Empty: everybody.
   */
  'subscribers': (string)[];
  /**
   * Cluster time of its record. Unit: TAI ns.
   */
  'timeTaiNs': (string);
}
