// Original file: proto/taa/v1/admin.proto


export interface DismissFindingRequest {
  /**
   * The code that the finding begins with, e.g. MEMBER_SUSPECT.
   */
  'code'?: (string);
  /**
   * Why it is dismissed: 1 to 500 bytes.
   */
  'reason'?: (string);
}

export interface DismissFindingRequest__Output {
  /**
   * The code that the finding begins with, e.g. MEMBER_SUSPECT.
   */
  'code': (string);
  /**
   * Why it is dismissed: 1 to 500 bytes.
   */
  'reason': (string);
}
