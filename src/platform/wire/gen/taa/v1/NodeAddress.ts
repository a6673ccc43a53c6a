// Original file: proto/taa/v1/time.proto


export interface NodeAddress {
  /**
   * Name of the member.
   */
  'node'?: (string);
  /**
   * Its listener for clients, host:port; an IPv6 address in brackets.
   */
  'address'?: (string);
}

export interface NodeAddress__Output {
  /**
   * Name of the member.
   */
  'node': (string);
  /**
   * Its listener for clients, host:port; an IPv6 address in brackets.
   */
  'address': (string);
}
