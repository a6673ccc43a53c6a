// Original file: proto/taa/v1/admin.proto


export interface GetGenesisResponse {
  /**
   * The signed genesis, byte for byte (docs/reference/formats.md, Genesis).
   */
  'genesis'?: (Buffer | Uint8Array | string);
  /**
   * For each root in it that an order has distrusted, the SHA-256 of its DER SubjectPublicKeyInfo; 32 bytes.
   */
  'distrustedRoots'?: (Buffer | Uint8Array | string)[];
}

export interface GetGenesisResponse__Output {
  /**
   * The signed genesis, byte for byte (docs/reference/formats.md, Genesis).
   */
  'genesis': (Buffer);
  /**
   * For each root in it that an order has distrusted, the SHA-256 of its DER SubjectPublicKeyInfo; 32 bytes.
   */
  'distrustedRoots': (Buffer)[];
}
