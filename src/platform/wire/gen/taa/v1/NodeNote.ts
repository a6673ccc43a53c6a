// Original file: proto/taa/v1/admin.proto


export interface NodeNote {
  /**
   * What it is about, as in `warning_subjects`.
   */
  'subject'?: (string);
  /**
   * A sentence with cause and remedy.
   */
  'message'?: (string);
}

export interface NodeNote__Output {
  /**
   * What it is about, as in `warning_subjects`.
   */
  'subject': (string);
  /**
   * A sentence with cause and remedy.
   */
  'message': (string);
}
