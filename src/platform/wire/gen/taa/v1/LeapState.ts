// Original file: proto/taa/v1/common.proto

/**
 * What a node knows about the next leap second.
 */
export const LeapState = {
  LEAP_STATE_UNSPECIFIED: 'LEAP_STATE_UNSPECIFIED',
  /**
   * None is announced.
   */
  LEAP_STATE_NONE: 'LEAP_STATE_NONE',
  /**
   * One is announced and still to come.
   */
  LEAP_STATE_ANNOUNCED: 'LEAP_STATE_ANNOUNCED',
  /**
   * A leap second is less than 5 s away, before or after: the UTC of other clocks cannot be trusted.
   */
  LEAP_STATE_IN_PROGRESS: 'LEAP_STATE_IN_PROGRESS',
  /**
   * It is in doubt whether the next possible leap second takes place: the table has expired, or the sources disagree.
   */
  LEAP_STATE_INFO_STALE: 'LEAP_STATE_INFO_STALE',
  /**
   * The same, and that midnight is less than an hour away or has passed: nothing is issued.
   */
  LEAP_STATE_DOUBTFUL: 'LEAP_STATE_DOUBTFUL',
} as const;

/**
 * What a node knows about the next leap second.
 */
export type LeapState =
  | 'LEAP_STATE_UNSPECIFIED'
  | 0
  /**
   * None is announced.
   */
  | 'LEAP_STATE_NONE'
  | 1
  /**
   * One is announced and still to come.
   */
  | 'LEAP_STATE_ANNOUNCED'
  | 2
  /**
   * A leap second is less than 5 s away, before or after: the UTC of other clocks cannot be trusted.
   */
  | 'LEAP_STATE_IN_PROGRESS'
  | 3
  /**
   * It is in doubt whether the next possible leap second takes place: the table has expired, or the sources disagree.
   */
  | 'LEAP_STATE_INFO_STALE'
  | 4
  /**
   * The same, and that midnight is less than an hour away or has passed: nothing is issued.
   */
  | 'LEAP_STATE_DOUBTFUL'
  | 5

/**
 * What a node knows about the next leap second.
 */
export type LeapState__Output = typeof LeapState[keyof typeof LeapState]
