// Original file: proto/taa/v1/common.proto

/**
 * The timescale in which a reading was taken.
 */
export const Timescale = {
  TIMESCALE_UNSPECIFIED: 'TIMESCALE_UNSPECIFIED',
  /**
   * TAI, without leap seconds.
   */
  TIMESCALE_TAI: 'TIMESCALE_TAI',
  /**
   * UTC, converted to TAI by the client's own leap-second table; audits within 5 s of a leap second are inconclusive.
   */
  TIMESCALE_UTC: 'TIMESCALE_UTC',
} as const;

/**
 * The timescale in which a reading was taken.
 */
export type Timescale =
  | 'TIMESCALE_UNSPECIFIED'
  | 0
  /**
   * TAI, without leap seconds.
   */
  | 'TIMESCALE_TAI'
  | 1
  /**
   * UTC, converted to TAI by the client's own leap-second table; audits within 5 s of a leap second are inconclusive.
   */
  | 'TIMESCALE_UTC'
  | 2

/**
 * The timescale in which a reading was taken.
 */
export type Timescale__Output = typeof Timescale[keyof typeof Timescale]
