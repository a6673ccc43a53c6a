// Original file: proto/taa/v1/admin.proto


/**
 * The TSAs that their owners have shut down, and that have not connected since.
 */
export interface ShutDowns {
  /**
   * Their names, which are the last parts of their identities.
   */
  'tsas'?: (string)[];
  /**
   * Every other TSA that has lost its lease had lost it before one of these shutdowns, and the service was not lost then. The node
   * reports no SERVICE_LOST while this holds.
   */
  'othersEndedBefore'?: (boolean);
}

/**
 * The TSAs that their owners have shut down, and that have not connected since.
 */
export interface ShutDowns__Output {
  /**
   * Their names, which are the last parts of their identities.
   */
  'tsas': (string)[];
  /**
   * Every other TSA that has lost its lease had lost it before one of these shutdowns, and the service was not lost then. The node
   * reports no SERVICE_LOST while this holds.
   */
  'othersEndedBefore': (boolean);
}
