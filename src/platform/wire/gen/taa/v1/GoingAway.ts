// Original file: proto/taa/v1/time.proto


export interface GoingAway {
  /**
   * Why, from the closed list of error reasons (docs/reference/error-reasons.md).
   */
  'reason'?: (string);
}

export interface GoingAway__Output {
  /**
   * Why, from the closed list of error reasons (docs/reference/error-reasons.md).
   */
  'reason': (string);
}
