// Original file: proto/taa/v1/expiry.proto

import type { Expiry as _taa_v1_Expiry, Expiry__Output as _taa_v1_Expiry__Output } from '../../taa/v1/Expiry.js';

export interface ListExpiriesResponse {
  /**
   * People, nodes, roots, devices, and then the rest.
   */
  'expiries'?: (_taa_v1_Expiry)[];
}

export interface ListExpiriesResponse__Output {
  /**
   * People, nodes, roots, devices, and then the rest.
   */
  'expiries': (_taa_v1_Expiry__Output)[];
}
