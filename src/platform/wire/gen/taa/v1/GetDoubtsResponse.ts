// Original file: proto/taa/v1/doubt.proto


export interface GetDoubtsResponse {
  /**
   * The doubts file of the device (docs/reference/formats.md, Doubts); empty while the state machine version is below 7.
   */
  'file'?: (Buffer | Uint8Array | string);
}

export interface GetDoubtsResponse__Output {
  /**
   * The doubts file of the device (docs/reference/formats.md, Doubts); empty while the state machine version is below 7.
   */
  'file': (Buffer);
}
