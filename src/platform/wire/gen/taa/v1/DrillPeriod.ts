// Original file: proto/taa/v1/admin.proto


export interface DrillPeriod {
  /**
   * restore, stop, site-loss or leap-second.
   */
  'drill'?: (string);
  /**
   * After the day on which it was held.
   */
  'days'?: (number);
}

export interface DrillPeriod__Output {
  /**
   * restore, stop, site-loss or leap-second.
   */
  'drill': (string);
  /**
   * After the day on which it was held.
   */
  'days': (number);
}
