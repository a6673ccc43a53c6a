// Original file: proto/taa/v1/doubt.proto

import type { DoubtPeriod as _taa_v1_DoubtPeriod, DoubtPeriod__Output as _taa_v1_DoubtPeriod__Output } from '../../taa/v1/DoubtPeriod.js';
import type { Long } from '@grpc/proto-loader';

/**
 * An order that corrected the period of a doubt, or withdrew it.
 */
export interface DoubtAmendment {
  /**
   * The doubt is withdrawn; otherwise its period was corrected.
   */
  'withdrawn'?: (boolean);
  /**
   * Cluster time of the order's record. Unit: TAI ns.
   */
  'timeTaiNs'?: (number | string | Long);
  /**
   * Leaf index of that record.
   */
  'leafIndex'?: (number | string | Long);
  /**
   * The period as it was first reported.
   */
  'original'?: (_taa_v1_DoubtPeriod | null);
}

/**
 * An order that corrected the period of a doubt, or withdrew it.
 */
export interface DoubtAmendment__Output {
  /**
   * The doubt is withdrawn; otherwise its period was corrected.
   */
  'withdrawn': (boolean);
  /**
   * Cluster time of the order's record. Unit: TAI ns.
   */
  'timeTaiNs': (string);
  /**
   * Leaf index of that record.
   */
  'leafIndex': (string);
  /**
   * The period as it was first reported.
   */
  'original': (_taa_v1_DoubtPeriod__Output | null);
}
