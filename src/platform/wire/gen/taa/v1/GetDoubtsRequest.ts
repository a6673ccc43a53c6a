// Original file: proto/taa/v1/doubt.proto


export interface GetDoubtsRequest {
  /**
   * Opaque device id. At most 128 characters.
   */
  'device'?: (string);
}

export interface GetDoubtsRequest__Output {
  /**
   * Opaque device id. At most 128 characters.
   */
  'device': (string);
}
