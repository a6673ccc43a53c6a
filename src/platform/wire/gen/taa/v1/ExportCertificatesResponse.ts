// Original file: proto/taa/v1/expiry.proto


export interface ExportCertificatesResponse {
  /**
   * TLS and issuing certificates in DER, of keys that are registered and neither suspended, stolen nor replaced.
   */
  'certificates'?: (Buffer | Uint8Array | string)[];
}

export interface ExportCertificatesResponse__Output {
  /**
   * TLS and issuing certificates in DER, of keys that are registered and neither suspended, stolen nor replaced.
   */
  'certificates': (Buffer)[];
}
