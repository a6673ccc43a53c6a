// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface FindOwnTokenListsRequest {
  /**
   * Opaque id of the caller's device. At most 64 characters.
   */
  'device'?: (string);
  /**
   * Only lists that count for tokens dated at this instant or later. Unit: TAI ns.
   */
  'fromTaiNs'?: (number | string | Long);
  /**
   * The last instant of that period. Unit: TAI ns.
   */
  'toTaiNs'?: (number | string | Long);
  /**
   * Index of the first leaf looked at, from 0.
   */
  'start'?: (number | string | Long);
  /**
   * Proves the lists that lie in the tree of this size. Unit: leaves; 0: no proofs.
   */
  'proofSize'?: (number | string | Long);
}

export interface FindOwnTokenListsRequest__Output {
  /**
   * Opaque id of the caller's device. At most 64 characters.
   */
  'device': (string);
  /**
   * Only lists that count for tokens dated at this instant or later. Unit: TAI ns.
   */
  'fromTaiNs': (string);
  /**
   * The last instant of that period. Unit: TAI ns.
   */
  'toTaiNs': (string);
  /**
   * Index of the first leaf looked at, from 0.
   */
  'start': (string);
  /**
   * Proves the lists that lie in the tree of this size. Unit: leaves; 0: no proofs.
   */
  'proofSize': (string);
}
