// Original file: proto/taa/v1/admin.proto


export interface PersonTlsKey {
  /**
   * SHA-256 of a signing key, 32 bytes. This TLS key admits the person only while that is the registered key.
   */
  'signingKey'?: (Buffer | Uint8Array | string);
  /**
   * DER SubjectPublicKeyInfo of the TLS key.
   */
  'spki'?: (Buffer | Uint8Array | string);
}

export interface PersonTlsKey__Output {
  /**
   * SHA-256 of a signing key, 32 bytes. This TLS key admits the person only while that is the registered key.
   */
  'signingKey': (Buffer);
  /**
   * DER SubjectPublicKeyInfo of the TLS key.
   */
  'spki': (Buffer);
}
