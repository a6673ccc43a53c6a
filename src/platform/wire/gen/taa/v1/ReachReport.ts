// Original file: proto/taa/v1/time.proto


/**
 * Tells the operators of the TAA whether a site could take this client over. Leave out the nodes that were not tried.
 */
export interface ReachReport {
  /**
   * Names of the nodes to which the client could connect when it last tried. Each has at most 64 characters.
   */
  'reached'?: (string)[];
  /**
   * Names of the nodes to which the client could not connect, twice in a row. Try these nodes again every minute.
   */
  'failed'?: (string)[];
}

/**
 * Tells the operators of the TAA whether a site could take this client over. Leave out the nodes that were not tried.
 */
export interface ReachReport__Output {
  /**
   * Names of the nodes to which the client could connect when it last tried. Each has at most 64 characters.
   */
  'reached': (string)[];
  /**
   * Names of the nodes to which the client could not connect, twice in a row. Try these nodes again every minute.
   */
  'failed': (string)[];
}
