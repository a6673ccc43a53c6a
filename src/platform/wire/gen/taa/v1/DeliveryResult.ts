// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface DeliveryResult {
  /**
   * Leaf index of the notice.
   */
  'notice'?: (number | string | Long);
  /**
   * Place of the contact in the subscriber's details at that time, from 0.
   */
  'contact'?: (number);
  /**
   * delivered, refused, deferred or lapsed (docs/reference/formats.md, Notices).
   */
  'outcome'?: (string);
  /**
   * The status codes of the answer, or a few words on why there was none.
   */
  'reply'?: (string);
}

export interface DeliveryResult__Output {
  /**
   * Leaf index of the notice.
   */
  'notice': (string);
  /**
   * Place of the contact in the subscriber's details at that time, from 0.
   */
  'contact': (number);
  /**
   * delivered, refused, deferred or lapsed (docs/reference/formats.md, Notices).
   */
  'outcome': (string);
  /**
   * The status codes of the answer, or a few words on why there was none.
   */
  'reply': (string);
}
