// Original file: proto/taa/v1/admin.proto


/**
 * What the state machine would answer.
 */
export interface CheckOrderResponse {
  /**
   * The reason of the refusal, e.g. NOTICE_TOO_SHORT; empty if the order would be accepted.
   */
  'refusal'?: (string);
  /**
   * The refusal in a sentence; empty if there is none.
   */
  'detail'?: (string);
  /**
   * Other people must approve the order. It is checked again when the last of them signs.
   */
  'needsApproval'?: (boolean);
}

/**
 * What the state machine would answer.
 */
export interface CheckOrderResponse__Output {
  /**
   * The reason of the refusal, e.g. NOTICE_TOO_SHORT; empty if the order would be accepted.
   */
  'refusal': (string);
  /**
   * The refusal in a sentence; empty if there is none.
   */
  'detail': (string);
  /**
   * Other people must approve the order. It is checked again when the last of them signs.
   */
  'needsApproval': (boolean);
}
