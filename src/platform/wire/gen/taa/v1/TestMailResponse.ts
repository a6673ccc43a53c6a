// Original file: proto/taa/v1/admin.proto


export interface TestMailResponse {
  /**
   * The node's mail server, host:port; empty if it has none.
   */
  'server'?: (string);
  /**
   * To whom the message was addressed, separated by commas. After a failure, only the first address that failed.
   */
  'recipient'?: (string);
  /**
   * The status codes with which the server accepted it; empty if it did not.
   */
  'reply'?: (string);
  /**
   * Why it was not accepted, with the remedy; empty if it was.
   */
  'problem'?: (string);
  /**
   * Weak settings of the node's mail account, as sentences with the remedy.
   */
  'warnings'?: (string)[];
}

export interface TestMailResponse__Output {
  /**
   * The node's mail server, host:port; empty if it has none.
   */
  'server': (string);
  /**
   * To whom the message was addressed, separated by commas. After a failure, only the first address that failed.
   */
  'recipient': (string);
  /**
   * The status codes with which the server accepted it; empty if it did not.
   */
  'reply': (string);
  /**
   * Why it was not accepted, with the remedy; empty if it was.
   */
  'problem': (string);
  /**
   * Weak settings of the node's mail account, as sentences with the remedy.
   */
  'warnings': (string)[];
}
