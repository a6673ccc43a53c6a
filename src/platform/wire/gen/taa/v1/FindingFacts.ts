// Original file: proto/taa/v1/admin.proto


/**
 * What a warning or a note says, for programs. Each field is empty if it does not apply.
 */
export interface FindingFacts {
  /**
   * Its code in the journal, if the subject is only the word of a monitor: e.g. DISK_SLOW under the subject disk.
   */
  'code'?: (string);
  /**
   * Under the subject link: the name of the member at the other end.
   */
  'peer'?: (string);
  /**
   * Under the subject link: a `fault` of `LinkStatus`, or, after a minute without a connection, `unheard` or `refused` (the peer turns
   * this node away). Under the subject doubt: `notEntered`, `notReviewed`, `proposed` or `lasting`.
   */
  'kind'?: (string);
}

/**
 * What a warning or a note says, for programs. Each field is empty if it does not apply.
 */
export interface FindingFacts__Output {
  /**
   * Its code in the journal, if the subject is only the word of a monitor: e.g. DISK_SLOW under the subject disk.
   */
  'code': (string);
  /**
   * Under the subject link: the name of the member at the other end.
   */
  'peer': (string);
  /**
   * Under the subject link: a `fault` of `LinkStatus`, or, after a minute without a connection, `unheard` or `refused` (the peer turns
   * this node away). Under the subject doubt: `notEntered`, `notReviewed`, `proposed` or `lasting`.
   */
  'kind': (string);
}
