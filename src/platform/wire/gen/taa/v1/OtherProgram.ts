// Original file: proto/taa/v1/time.proto


export interface OtherProgram {
  /**
   * Name of the node with which it opened its session.
   */
  'node'?: (string);
}

export interface OtherProgram__Output {
  /**
   * Name of the node with which it opened its session.
   */
  'node': (string);
}
