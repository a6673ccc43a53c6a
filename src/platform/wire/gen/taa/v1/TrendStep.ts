// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface TrendStep {
  /**
   * Its beginning. Unit: TAI ns.
   */
  'fromTaiNs'?: (number | string | Long);
  /**
   * Audits or comparisons in it.
   */
  'count'?: (number);
  /**
   * At least one of them measured a difference, so that the next two fields are valid.
   */
  'measured'?: (boolean);
  /**
   * The lowest end of an interval of TSA − UTC(NICT), or the lowest offset TAA − UTC(NICT). Unit: ns.
   */
  'lowestNs'?: (number | string | Long);
  /**
   * The highest one. Unit: ns.
   */
  'highestNs'?: (number | string | Long);
  /**
   * Of a node: the largest uncertainty (±) of the time that it served. Unit: ns.
   */
  'boundNs'?: (number | string | Long);
  /**
   * Failed audits, or comparisons beyond the alarm level.
   */
  'faults'?: (number);
  /**
   * Inconclusive and voided audits.
   */
  'undecided'?: (number);
}

export interface TrendStep__Output {
  /**
   * Its beginning. Unit: TAI ns.
   */
  'fromTaiNs': (string);
  /**
   * Audits or comparisons in it.
   */
  'count': (number);
  /**
   * At least one of them measured a difference, so that the next two fields are valid.
   */
  'measured': (boolean);
  /**
   * The lowest end of an interval of TSA − UTC(NICT), or the lowest offset TAA − UTC(NICT). Unit: ns.
   */
  'lowestNs': (string);
  /**
   * The highest one. Unit: ns.
   */
  'highestNs': (string);
  /**
   * Of a node: the largest uncertainty (±) of the time that it served. Unit: ns.
   */
  'boundNs': (string);
  /**
   * Failed audits, or comparisons beyond the alarm level.
   */
  'faults': (number);
  /**
   * Inconclusive and voided audits.
   */
  'undecided': (number);
}
