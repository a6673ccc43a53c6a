// Original file: proto/taa/v1/time.proto


/**
 * A report that the cluster would refuse is ignored.
 */
export interface DeviceReport {
  /**
   * The signed content: deterministic CBOR (docs/reference/formats.md, What a TSA signs and stores). 1–65,536 bytes.
   */
  'statement'?: (Buffer | Uint8Array | string);
  /**
   * Signature over `statement` by the key of the client's TLS certificate. 1–1,024 bytes.
   */
  'signature'?: (Buffer | Uint8Array | string);
  /**
   * 16 random bytes if the statement has `details`, otherwise empty.
   */
  'salt'?: (Buffer | Uint8Array | string);
  /**
   * The announced certificates, so that `details` is SHA-256(salt ‖ body). At most 65,536 bytes.
   */
  'body'?: (Buffer | Uint8Array | string);
}

/**
 * A report that the cluster would refuse is ignored.
 */
export interface DeviceReport__Output {
  /**
   * The signed content: deterministic CBOR (docs/reference/formats.md, What a TSA signs and stores). 1–65,536 bytes.
   */
  'statement': (Buffer);
  /**
   * Signature over `statement` by the key of the client's TLS certificate. 1–1,024 bytes.
   */
  'signature': (Buffer);
  /**
   * 16 random bytes if the statement has `details`, otherwise empty.
   */
  'salt': (Buffer);
  /**
   * The announced certificates, so that `details` is SHA-256(salt ‖ body). At most 65,536 bytes.
   */
  'body': (Buffer);
}
