// Original file: proto/taa/v1/audit.proto


export interface GetReceiptResponse {
  /**
   * The receipt bundle (docs/reference/formats.md, Receipt bundle).
   */
  'receipt'?: (Buffer | Uint8Array | string);
}

export interface GetReceiptResponse__Output {
  /**
   * The receipt bundle (docs/reference/formats.md, Receipt bundle).
   */
  'receipt': (Buffer);
}
