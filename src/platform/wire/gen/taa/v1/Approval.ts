// Original file: proto/taa/v1/admin.proto


export interface Approval {
  /**
   * `permits` or `routine` (docs/reference/access.md).
   */
  'orders'?: (string);
  /**
   * Whoever gives the order included.
   */
  'signatures'?: (number);
  /**
   * Roles in which people approve what somebody else ordered.
   */
  'roles'?: (string)[];
}

export interface Approval__Output {
  /**
   * `permits` or `routine` (docs/reference/access.md).
   */
  'orders': (string);
  /**
   * Whoever gives the order included.
   */
  'signatures': (number);
  /**
   * Roles in which people approve what somebody else ordered.
   */
  'roles': (string)[];
}
