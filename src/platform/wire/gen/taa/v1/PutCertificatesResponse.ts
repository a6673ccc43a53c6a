// Original file: proto/taa/v1/expiry.proto


export interface PutCertificatesResponse {
  /**
   * For each certificate, why it was refused; empty if it is on record, or a later one is.
   */
  'refusals'?: (string)[];
}

export interface PutCertificatesResponse__Output {
  /**
   * For each certificate, why it was refused; empty if it is on record, or a later one is.
   */
  'refusals': (string)[];
}
