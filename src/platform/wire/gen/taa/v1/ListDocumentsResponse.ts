// Original file: proto/taa/v1/register.proto

import type { StoredDocument as _taa_v1_StoredDocument, StoredDocument__Output as _taa_v1_StoredDocument__Output } from '../../taa/v1/StoredDocument.js';

export interface ListDocumentsResponse {
  /**
   * In the order in which records named them.
   */
  'documents'?: (_taa_v1_StoredDocument)[];
}

export interface ListDocumentsResponse__Output {
  /**
   * In the order in which records named them.
   */
  'documents': (_taa_v1_StoredDocument__Output)[];
}
