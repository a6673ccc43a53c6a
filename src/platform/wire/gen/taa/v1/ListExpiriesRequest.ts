// Original file: proto/taa/v1/expiry.proto


export interface ListExpiriesRequest {
  /**
   * Only what needs attention now.
   */
  'dueOnly'?: (boolean);
  /**
   * First record the certificates with which callers have connected. A node otherwise does that within a minute.
   */
  'refresh'?: (boolean);
}

export interface ListExpiriesRequest__Output {
  /**
   * Only what needs attention now.
   */
  'dueOnly': (boolean);
  /**
   * First record the certificates with which callers have connected. A node otherwise does that within a minute.
   */
  'refresh': (boolean);
}
