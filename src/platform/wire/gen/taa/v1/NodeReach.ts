// Original file: proto/taa/v1/admin.proto


/**
 * What the connected TSAs report of their way to a member. A TSA that has not tried, or whose SDK does not report, is in neither count.
 */
export interface NodeReach {
  /**
   * Name of the member.
   */
  'node'?: (string);
  /**
   * TSAs that could connect to it.
   */
  'reached'?: (number);
  /**
   * TSAs that could not. If these are more than half of `connected`, the member does not count in `critical_sites` as one that audits.
   */
  'failed'?: (number);
}

/**
 * What the connected TSAs report of their way to a member. A TSA that has not tried, or whose SDK does not report, is in neither count.
 */
export interface NodeReach__Output {
  /**
   * Name of the member.
   */
  'node': (string);
  /**
   * TSAs that could connect to it.
   */
  'reached': (number);
  /**
   * TSAs that could not. If these are more than half of `connected`, the member does not count in `critical_sites` as one that audits.
   */
  'failed': (number);
}
