// Original file: proto/taa/v1/common.proto

/**
 * The state of a node's clock. Time is served in SYNCHRONISED and HOLDOVER only.
 */
export const ClockState = {
  CLOCK_STATE_UNSPECIFIED: 'CLOCK_STATE_UNSPECIFIED',
  /**
   * The clock has just started, or no trusted source has answered.
   */
  CLOCK_STATE_UNSYNCHRONISED: 'CLOCK_STATE_UNSYNCHRONISED',
  /**
   * Sources answer, but there are not enough samples yet, or the uncertainty is still too large.
   */
  CLOCK_STATE_ACQUIRING: 'CLOCK_STATE_ACQUIRING',
  /**
   * There are recent samples of the reference, and the uncertainty is within its limit.
   */
  CLOCK_STATE_SYNCHRONISED: 'CLOCK_STATE_SYNCHRONISED',
  /**
   * No recent sample, or a larger uncertainty: the time is right, and its uncertainty grows.
   */
  CLOCK_STATE_HOLDOVER: 'CLOCK_STATE_HOLDOVER',
  /**
   * The uncertainty is too large to serve time.
   */
  CLOCK_STATE_OUT_OF_TOLERANCE: 'CLOCK_STATE_OUT_OF_TOLERANCE',
  /**
   * An assumption was proven wrong; the clock starts anew.
   */
  CLOCK_STATE_DISRUPTED: 'CLOCK_STATE_DISRUPTED',
  /**
   * Disrupted too often, or the reference seems to be wrong: an operator has to release the clock.
   */
  CLOCK_STATE_QUARANTINED: 'CLOCK_STATE_QUARANTINED',
} as const;

/**
 * The state of a node's clock. Time is served in SYNCHRONISED and HOLDOVER only.
 */
export type ClockState =
  | 'CLOCK_STATE_UNSPECIFIED'
  | 0
  /**
   * The clock has just started, or no trusted source has answered.
   */
  | 'CLOCK_STATE_UNSYNCHRONISED'
  | 1
  /**
   * Sources answer, but there are not enough samples yet, or the uncertainty is still too large.
   */
  | 'CLOCK_STATE_ACQUIRING'
  | 2
  /**
   * There are recent samples of the reference, and the uncertainty is within its limit.
   */
  | 'CLOCK_STATE_SYNCHRONISED'
  | 3
  /**
   * No recent sample, or a larger uncertainty: the time is right, and its uncertainty grows.
   */
  | 'CLOCK_STATE_HOLDOVER'
  | 4
  /**
   * The uncertainty is too large to serve time.
   */
  | 'CLOCK_STATE_OUT_OF_TOLERANCE'
  | 5
  /**
   * An assumption was proven wrong; the clock starts anew.
   */
  | 'CLOCK_STATE_DISRUPTED'
  | 6
  /**
   * Disrupted too often, or the reference seems to be wrong: an operator has to release the clock.
   */
  | 'CLOCK_STATE_QUARANTINED'
  | 7

/**
 * The state of a node's clock. Time is served in SYNCHRONISED and HOLDOVER only.
 */
export type ClockState__Output = typeof ClockState[keyof typeof ClockState]
