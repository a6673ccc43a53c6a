// Original file: proto/taa/v1/register.proto

import type { Long } from '@grpc/proto-loader';

export interface ListEntriesRequest {
  /**
   * Leaves title, people, note and the names of documents empty. They are files, which the node would have to read.
   */
  'withoutTexts'?: (boolean);
  /**
   * No entry before this number.
   */
  'start'?: (number | string | Long);
  /**
   * At most so many; 0: as many as one answer holds.
   */
  'count'?: (number);
}

export interface ListEntriesRequest__Output {
  /**
   * Leaves title, people, note and the names of documents empty. They are files, which the node would have to read.
   */
  'withoutTexts': (boolean);
  /**
   * No entry before this number.
   */
  'start': (string);
  /**
   * At most so many; 0: as many as one answer holds.
   */
  'count': (number);
}
