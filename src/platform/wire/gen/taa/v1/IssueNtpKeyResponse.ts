// Original file: proto/taa/v1/admin.proto


export interface IssueNtpKeyResponse {
  /**
   * The host of the node's NTP listener, as it is configured.
   */
  'host'?: (string);
  /**
   * Its UDP port; 0 if the node does not serve NTP, and then all fields are empty.
   */
  'port'?: (number);
  /**
   * The id of the key in NTP packets, at most 65,535.
   */
  'keyId'?: (number);
  /**
   * 16 secret bytes for AES-CMAC (RFC 8573).
   */
  'key'?: (Buffer | Uint8Array | string);
}

export interface IssueNtpKeyResponse__Output {
  /**
   * The host of the node's NTP listener, as it is configured.
   */
  'host': (string);
  /**
   * Its UDP port; 0 if the node does not serve NTP, and then all fields are empty.
   */
  'port': (number);
  /**
   * The id of the key in NTP packets, at most 65,535.
   */
  'keyId': (number);
  /**
   * 16 secret bytes for AES-CMAC (RFC 8573).
   */
  'key': (Buffer);
}
