// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface TokenMatch {
  /**
   * The leaves of all lists that hold the token, ascending; each is among `entries`. Empty: no list holds it.
   */
  'leaves'?: (number | string | Long)[];
}

export interface TokenMatch__Output {
  /**
   * The leaves of all lists that hold the token, ascending; each is among `entries`. Empty: no list holds it.
   */
  'leaves': (string)[];
}
