// Original file: proto/taa/v1/admin.proto


export interface DismissFindingResponse {
  /**
   * How many findings have ended; 0 if the node has none with this code that a person can dismiss.
   */
  'count'?: (number);
}

export interface DismissFindingResponse__Output {
  /**
   * How many findings have ended; 0 if the node has none with this code that a person can dismiss.
   */
  'count': (number);
}
