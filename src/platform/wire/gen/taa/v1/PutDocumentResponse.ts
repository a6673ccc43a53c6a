// Original file: proto/taa/v1/register.proto

import type { Long } from '@grpc/proto-loader';

export interface PutDocumentResponse {
  /**
   * So much is on the disk of the called node: the next part begins there. The document is complete when this is its size.
   */
  'have'?: (number | string | Long);
  /**
   * Voting members that have all of it.
   */
  'holders'?: (string)[];
  /**
   * So many of them must have it before a command may name it.
   */
  'needed'?: (number);
}

export interface PutDocumentResponse__Output {
  /**
   * So much is on the disk of the called node: the next part begins there. The document is complete when this is its size.
   */
  'have': (string);
  /**
   * Voting members that have all of it.
   */
  'holders': (string)[];
  /**
   * So many of them must have it before a command may name it.
   */
  'needed': (number);
}
