// Original file: proto/taa/v1/expiry.proto


export interface GetOwnCertificateResponse {
  /**
   * The newest TLS certificate on record for the caller's name and key, in DER; empty if there is none.
   */
  'certificate'?: (Buffer | Uint8Array | string);
}

export interface GetOwnCertificateResponse__Output {
  /**
   * The newest TLS certificate on record for the caller's name and key, in DER; empty if there is none.
   */
  'certificate': (Buffer);
}
