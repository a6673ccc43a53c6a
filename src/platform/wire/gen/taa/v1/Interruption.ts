// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface Interruption {
  /**
   * Leaf index of the order, by which people name it.
   */
  'leafIndex'?: (number | string | Long);
  /**
   * What is interrupted: all, site, subscriber or device.
   */
  'scope'?: (string);
  /**
   * Name of the site, or id of the subscriber or device; empty for all.
   */
  'name'?: (string);
  /**
   * When it begins, on the TAI scale since 1970. Unit: ns.
   */
  'fromTaiNs'?: (number | string | Long);
  /**
   * When the service goes on by itself, on the same scale; 0 if somebody has to order it. Unit: ns.
   */
  'untilTaiNs'?: (number | string | Long);
  /**
   * The service ends for good.
   */
  'final'?: (boolean);
  /**
   * It has begun.
   */
  'inForce'?: (boolean);
  /**
   * Why, as it was ordered.
   */
  'reason'?: (string);
}

export interface Interruption__Output {
  /**
   * Leaf index of the order, by which people name it.
   */
  'leafIndex': (string);
  /**
   * What is interrupted: all, site, subscriber or device.
   */
  'scope': (string);
  /**
   * Name of the site, or id of the subscriber or device; empty for all.
   */
  'name': (string);
  /**
   * When it begins, on the TAI scale since 1970. Unit: ns.
   */
  'fromTaiNs': (string);
  /**
   * When the service goes on by itself, on the same scale; 0 if somebody has to order it. Unit: ns.
   */
  'untilTaiNs': (string);
  /**
   * The service ends for good.
   */
  'final': (boolean);
  /**
   * It has begun.
   */
  'inForce': (boolean);
  /**
   * Why, as it was ordered.
   */
  'reason': (string);
}
