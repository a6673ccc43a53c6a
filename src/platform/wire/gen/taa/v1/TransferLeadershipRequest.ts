// Original file: proto/taa/v1/admin.proto


export interface TransferLeadershipRequest {
  /**
   * The node that is to become leader; empty: the most suitable one. At most 64 characters.
   */
  'node'?: (string);
}

export interface TransferLeadershipRequest__Output {
  /**
   * The node that is to become leader; empty: the most suitable one. At most 64 characters.
   */
  'node': (string);
}
