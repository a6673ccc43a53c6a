// Original file: proto/taa/v1/admin.proto


export interface IssueNtpKeyRequest {
  /**
   * Id of a registered device.
   */
  'device'?: (string);
  /**
   * Replaces the key. The old one stops working even if the call then fails.
   */
  'renew'?: (boolean);
}

export interface IssueNtpKeyRequest__Output {
  /**
   * Id of a registered device.
   */
  'device': (string);
  /**
   * Replaces the key. The old one stops working even if the call then fails.
   */
  'renew': (boolean);
}
