// Original file: proto/taa/v1/admin.proto

import type { Person as _taa_v1_Person, Person__Output as _taa_v1_Person__Output } from '../../taa/v1/Person.js';

export interface ListPeopleResponse {
  /**
   * In the order in which they were registered.
   */
  'people'?: (_taa_v1_Person)[];
  /**
   * Always true: this node refuses a key that was reported as compromised even if its holder is not registered.
   */
  'refusesReportedKeys'?: (boolean);
}

export interface ListPeopleResponse__Output {
  /**
   * In the order in which they were registered.
   */
  'people': (_taa_v1_Person__Output)[];
  /**
   * Always true: this node refuses a key that was reported as compromised even if its holder is not registered.
   */
  'refusesReportedKeys': (boolean);
}
