// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Another node's clock, compared with that of the called node.
 */
export interface ClockPeer {
  /**
   * Name of the other node.
   */
  'name'?: (string);
  /**
   * Whether both clocks can be right: agree, disagree or unknown.
   */
  'verdict'?: (string);
  /**
   * It has not answered recently, which is recorded in the audit log.
   */
  'silent'?: (boolean);
  /**
   * Queries that it answered since start.
   */
  'answered'?: (number | string | Long);
  /**
   * Queries since start that it did not answer in time.
   */
  'missed'?: (number | string | Long);
  /**
   * Both clocks know the time, so that the next two fields are valid.
   */
  'compared'?: (boolean);
  /**
   * The other node's TAI − this node's TAI lies in [low, high]. Unit: ns.
   */
  'differenceLowNs'?: (number | string | Long);
  /**
   * Upper end of that interval. Unit: ns.
   */
  'differenceHighNs'?: (number | string | Long);
  /**
   * Round trip of the last answer. Unit: ns; −1 before the first.
   */
  'delayNs'?: (number | string | Long);
  /**
   * Age of the last answer. Unit: ns; −1 before the first.
   */
  'ageNs'?: (number | string | Long);
}

/**
 * Another node's clock, compared with that of the called node.
 */
export interface ClockPeer__Output {
  /**
   * Name of the other node.
   */
  'name': (string);
  /**
   * Whether both clocks can be right: agree, disagree or unknown.
   */
  'verdict': (string);
  /**
   * It has not answered recently, which is recorded in the audit log.
   */
  'silent': (boolean);
  /**
   * Queries that it answered since start.
   */
  'answered': (string);
  /**
   * Queries since start that it did not answer in time.
   */
  'missed': (string);
  /**
   * Both clocks know the time, so that the next two fields are valid.
   */
  'compared': (boolean);
  /**
   * The other node's TAI − this node's TAI lies in [low, high]. Unit: ns.
   */
  'differenceLowNs': (string);
  /**
   * Upper end of that interval. Unit: ns.
   */
  'differenceHighNs': (string);
  /**
   * Round trip of the last answer. Unit: ns; −1 before the first.
   */
  'delayNs': (string);
  /**
   * Age of the last answer. Unit: ns; −1 before the first.
   */
  'ageNs': (string);
}
