// Original file: proto/taa/v1/register.proto


export interface ListEntriesRequest {
  /**
   * Leaves title, people, note and the names of documents empty. They are files, which the node would have to read.
   */
  'withoutTexts'?: (boolean);
}

export interface ListEntriesRequest__Output {
  /**
   * Leaves title, people, note and the names of documents empty. They are files, which the node would have to read.
   */
  'withoutTexts': (boolean);
}
