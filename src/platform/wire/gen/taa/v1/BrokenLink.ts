// Original file: proto/taa/v1/admin.proto


/**
 * A direction in which log entries cannot travel.
 */
export interface BrokenLink {
  /**
   * Name of the member that sends.
   */
  'from'?: (string);
  /**
   * Name of the member at which the messages do not arrive.
   */
  'to'?: (string);
  /**
   * True if only large messages are lost; false if there is no connection.
   */
  'passesSmallMessages'?: (boolean);
}

/**
 * A direction in which log entries cannot travel.
 */
export interface BrokenLink__Output {
  /**
   * Name of the member that sends.
   */
  'from': (string);
  /**
   * Name of the member at which the messages do not arrive.
   */
  'to': (string);
  /**
   * True if only large messages are lost; false if there is no connection.
   */
  'passesSmallMessages': (boolean);
}
