// Original file: proto/taa/v1/admin.proto


/**
 * Why a site is not safe to restart now.
 */
export interface RestartObstacle {
  /**
   * Name of the site.
   */
  'site'?: (string);
  /**
   * `critical` (its loss would stop the service), `requests` (its clock's polling budget does not hold a start), `reference` (its
   * clock gets no time from its reference) or `history` (other members still need its old records).
   */
  'reason'?: (string);
}

/**
 * Why a site is not safe to restart now.
 */
export interface RestartObstacle__Output {
  /**
   * Name of the site.
   */
  'site': (string);
  /**
   * `critical` (its loss would stop the service), `requests` (its clock's polling budget does not hold a start), `reference` (its
   * clock gets no time from its reference) or `history` (other members still need its old records).
   */
  'reason': (string);
}
