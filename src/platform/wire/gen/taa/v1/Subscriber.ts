// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface Subscriber {
  /**
   * Opaque id.
   */
  'subscriber'?: (string);
  /**
   * Hash of name, language and contacts (LogService.GetBody); empty if only the SDK reaches it.
   */
  'details'?: (Buffer | Uint8Array | string);
  /**
   * For each contact, in the order of the details: the notices before this leaf index are settled.
   */
  'settledBefore'?: (number | string | Long)[];
  /**
   * A device of the subscriber has acknowledged the notices before this leaf index.
   */
  'acknowledgedBefore'?: (number | string | Long);
  /**
   * Opaque ids of its devices.
   */
  'devices'?: (string)[];
}

export interface Subscriber__Output {
  /**
   * Opaque id.
   */
  'subscriber': (string);
  /**
   * Hash of name, language and contacts (LogService.GetBody); empty if only the SDK reaches it.
   */
  'details': (Buffer);
  /**
   * For each contact, in the order of the details: the notices before this leaf index are settled.
   */
  'settledBefore': (string)[];
  /**
   * A device of the subscriber has acknowledged the notices before this leaf index.
   */
  'acknowledgedBefore': (string);
  /**
   * Opaque ids of its devices.
   */
  'devices': (string)[];
}
