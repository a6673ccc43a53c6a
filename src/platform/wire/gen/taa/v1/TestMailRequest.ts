// Original file: proto/taa/v1/admin.proto


export interface TestMailRequest {
  /**
   * E-mail address of the recipient; empty: the sender's own address, and each address of the node's staff.
   */
  'to'?: (string);
}

export interface TestMailRequest__Output {
  /**
   * E-mail address of the recipient; empty: the sender's own address, and each address of the node's staff.
   */
  'to': (string);
}
