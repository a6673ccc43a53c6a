// Original file: proto/taa/v1/audit.proto


export interface GetBodyRequest {
  /**
   * SHA-256(salt ‖ body), as stated in the record. 32 bytes.
   */
  'hash'?: (Buffer | Uint8Array | string);
}

export interface GetBodyRequest__Output {
  /**
   * SHA-256(salt ‖ body), as stated in the record. 32 bytes.
   */
  'hash': (Buffer);
}
