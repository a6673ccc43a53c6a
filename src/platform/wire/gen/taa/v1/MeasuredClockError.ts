// Original file: proto/taa/v1/doubt.proto

import type { Long } from '@grpc/proto-loader';

/**
 * What audits or probes have shown about a wrong clock. A correction of its doubt is widened by this error.
 */
export interface MeasuredClockError {
  /**
   * The lower bound of the time that the clock wrote minus the true time. Unit: ns.
   */
  'lowNs'?: (number | string | Long);
  /**
   * The upper bound. Unit: ns.
   */
  'highNs'?: (number | string | Long);
  /**
   * When the clock was first seen wrong. Unit: TAI ns.
   */
  'firstFailureTaiNs'?: (number | string | Long);
  /**
   * When it was last seen wrong. Unit: TAI ns.
   */
  'lastFailureTaiNs'?: (number | string | Long);
}

/**
 * What audits or probes have shown about a wrong clock. A correction of its doubt is widened by this error.
 */
export interface MeasuredClockError__Output {
  /**
   * The lower bound of the time that the clock wrote minus the true time. Unit: ns.
   */
  'lowNs': (string);
  /**
   * The upper bound. Unit: ns.
   */
  'highNs': (string);
  /**
   * When the clock was first seen wrong. Unit: TAI ns.
   */
  'firstFailureTaiNs': (string);
  /**
   * When it was last seen wrong. Unit: TAI ns.
   */
  'lastFailureTaiNs': (string);
}
