// Original file: proto/taa/v1/admin.proto


export interface GetGenesisResponse {
  /**
   * The signed genesis, byte for byte (docs/reference/formats.md, Genesis).
   */
  'genesis'?: (Buffer | Uint8Array | string);
}

export interface GetGenesisResponse__Output {
  /**
   * The signed genesis, byte for byte (docs/reference/formats.md, Genesis).
   */
  'genesis': (Buffer);
}
