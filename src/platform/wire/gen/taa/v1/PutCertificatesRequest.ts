// Original file: proto/taa/v1/expiry.proto


export interface PutCertificatesRequest {
  /**
   * At most 16 TLS certificates in DER.
   */
  'certificates'?: (Buffer | Uint8Array | string)[];
}

export interface PutCertificatesRequest__Output {
  /**
   * At most 16 TLS certificates in DER.
   */
  'certificates': (Buffer)[];
}
