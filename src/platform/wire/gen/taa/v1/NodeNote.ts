// Original file: proto/taa/v1/admin.proto

import type { FindingFacts as _taa_v1_FindingFacts, FindingFacts__Output as _taa_v1_FindingFacts__Output } from '../../taa/v1/FindingFacts.js';

export interface NodeNote {
  /**
   * What it is about, as in `warning_subjects`.
   */
  'subject'?: (string);
  /**
   * A sentence with cause and remedy.
   */
  'message'?: (string);
  /**
   * Always present.
   */
  'facts'?: (_taa_v1_FindingFacts | null);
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
  /**
   * Always present.
   */
  'facts': (_taa_v1_FindingFacts__Output | null);
}
