// Original file: proto/taa/v1/time.proto

import type { Long } from '@grpc/proto-loader';

export interface StopOrder {
  /**
   * Number of the order: its leaf index in the audit log. 0 if it is in effect before it could be committed: do not acknowledge it, the
   * same order follows with its number. Until then only this node knows of it, so do not change to another one by yourself.
   */
  'order'?: (number | string | Long);
  /**
   * As given by the person who ordered it.
   */
  'reason'?: (string);
}

export interface StopOrder__Output {
  /**
   * Number of the order: its leaf index in the audit log. 0 if it is in effect before it could be committed: do not acknowledge it, the
   * same order follows with its number. Until then only this node knows of it, so do not change to another one by yourself.
   */
  'order': (string);
  /**
   * As given by the person who ordered it.
   */
  'reason': (string);
}
