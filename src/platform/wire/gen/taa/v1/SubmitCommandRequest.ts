// Original file: proto/taa/v1/admin.proto


export interface SubmitCommandRequest {
  /**
   * The signed content: deterministic CBOR (docs/reference/formats.md, A person's signed command). 1–65,536 bytes.
   */
  'statement'?: (Buffer | Uint8Array | string);
  /**
   * Name under which the signer is registered. At most 128 characters.
   */
  'signer'?: (string);
  /**
   * Signature algorithm: ecdsa-p256-sha256, ecdsa-p384-sha384 or rsa-pkcs1-sha256.
   */
  'algorithm'?: (string);
  /**
   * Signature over `statement` by the signer's registered key. 1–1,024 bytes.
   */
  'signature'?: (Buffer | Uint8Array | string);
  /**
   * The detached body to which the statement refers; empty if there is none. At most 2,097,152 bytes, and 524,288 before version 6 of
   * the state machine.
   */
  'body'?: (Buffer | Uint8Array | string);
  /**
   * Salt of that body, 16 bytes; empty if there is none.
   */
  'bodySalt'?: (Buffer | Uint8Array | string);
}

export interface SubmitCommandRequest__Output {
  /**
   * The signed content: deterministic CBOR (docs/reference/formats.md, A person's signed command). 1–65,536 bytes.
   */
  'statement': (Buffer);
  /**
   * Name under which the signer is registered. At most 128 characters.
   */
  'signer': (string);
  /**
   * Signature algorithm: ecdsa-p256-sha256, ecdsa-p384-sha384 or rsa-pkcs1-sha256.
   */
  'algorithm': (string);
  /**
   * Signature over `statement` by the signer's registered key. 1–1,024 bytes.
   */
  'signature': (Buffer);
  /**
   * The detached body to which the statement refers; empty if there is none. At most 2,097,152 bytes, and 524,288 before version 6 of
   * the state machine.
   */
  'body': (Buffer);
  /**
   * Salt of that body, 16 bytes; empty if there is none.
   */
  'bodySalt': (Buffer);
}
