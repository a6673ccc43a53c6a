// Original file: proto/taa/v1/audit.proto


export interface GetBodyResponse {
  /**
   * 16 random bytes, so that the body cannot be guessed from its hash.
   */
  'salt'?: (Buffer | Uint8Array | string);
  /**
   * The content that is stored beside the log.
   */
  'body'?: (Buffer | Uint8Array | string);
}

export interface GetBodyResponse__Output {
  /**
   * 16 random bytes, so that the body cannot be guessed from its hash.
   */
  'salt': (Buffer);
  /**
   * The content that is stored beside the log.
   */
  'body': (Buffer);
}
