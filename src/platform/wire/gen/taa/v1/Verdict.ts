// Original file: proto/taa/v1/common.proto

/**
 * The result of an audit, by the interval of TSA − UTC(NICT).
 */
export const Verdict = {
  VERDICT_UNSPECIFIED: 'VERDICT_UNSPECIFIED',
  /**
   * The whole interval is inside the limits.
   */
  VERDICT_PASS: 'VERDICT_PASS',
  /**
   * The whole interval is outside the limits.
   */
  VERDICT_FAIL: 'VERDICT_FAIL',
  /**
   * The interval contains a limit, or the measurement is not sufficient for a verdict.
   */
  VERDICT_INCONCLUSIVE: 'VERDICT_INCONCLUSIVE',
} as const;

/**
 * The result of an audit, by the interval of TSA − UTC(NICT).
 */
export type Verdict =
  | 'VERDICT_UNSPECIFIED'
  | 0
  /**
   * The whole interval is inside the limits.
   */
  | 'VERDICT_PASS'
  | 1
  /**
   * The whole interval is outside the limits.
   */
  | 'VERDICT_FAIL'
  | 2
  /**
   * The interval contains a limit, or the measurement is not sufficient for a verdict.
   */
  | 'VERDICT_INCONCLUSIVE'
  | 3

/**
 * The result of an audit, by the interval of TSA − UTC(NICT).
 */
export type Verdict__Output = typeof Verdict[keyof typeof Verdict]
