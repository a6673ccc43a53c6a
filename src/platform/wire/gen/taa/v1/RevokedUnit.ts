// Original file: proto/taa/v1/admin.proto


export interface RevokedUnit {
  /**
   * The first 16 hexadecimal digits of the SHA-256 of its certificate.
   */
  'unit'?: (string);
  /**
   * The node's finding: a sentence with the date, the CA's reason and the remedy.
   */
  'message'?: (string);
}

export interface RevokedUnit__Output {
  /**
   * The first 16 hexadecimal digits of the SHA-256 of its certificate.
   */
  'unit': (string);
  /**
   * The node's finding: a sentence with the date, the CA's reason and the remedy.
   */
  'message': (string);
}
