// Original file: proto/taa/v1/admin.proto


export interface TransferLeadershipResponse {
  /**
   * The leader after the transfer; empty if the called node does not know it yet.
   */
  'leader'?: (string);
}

export interface TransferLeadershipResponse__Output {
  /**
   * The leader after the transfer; empty if the called node does not know it yet.
   */
  'leader': (string);
}
