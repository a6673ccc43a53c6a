// Original file: proto/taa/v1/admin.proto


/**
 * An order that is not signed yet, or one that waits for approval.
 */
export interface CheckOrderRequest {
  /**
   * As in SubmitCommandRequest. The statement of a waiting order is checked as an order of the person who proposed it.
   */
  'statement'?: (Buffer | Uint8Array | string);
  /**
   * As in SubmitCommandRequest; not needed for a waiting order.
   */
  'body'?: (Buffer | Uint8Array | string);
}

/**
 * An order that is not signed yet, or one that waits for approval.
 */
export interface CheckOrderRequest__Output {
  /**
   * As in SubmitCommandRequest. The statement of a waiting order is checked as an order of the person who proposed it.
   */
  'statement': (Buffer);
  /**
   * As in SubmitCommandRequest; not needed for a waiting order.
   */
  'body': (Buffer);
}
