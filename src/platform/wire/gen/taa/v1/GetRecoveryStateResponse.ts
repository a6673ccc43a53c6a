// Original file: proto/taa/v1/admin.proto

import type { PastRecovery as _taa_v1_PastRecovery, PastRecovery__Output as _taa_v1_PastRecovery__Output } from '../../taa/v1/PastRecovery.js';
import type { Long } from '@grpc/proto-loader';

export interface GetRecoveryStateResponse {
  /**
   * The number of records that led to this state.
   */
  'logSize'?: (number | string | Long);
  /**
   * Oldest first.
   */
  'recoveries'?: (_taa_v1_PastRecovery)[];
  /**
   * By device id: how many stops, releases and refused keys the device has had.
   */
  'restrictions'?: ({[key: string]: number});
  /**
   * The SHA-256 of each key that was reported as compromised.
   */
  'compromisedKeys'?: (Buffer | Uint8Array | string)[];
  /**
   * By the name of each present, ordered and former member: its last issuing key, as DER SubjectPublicKeyInfo.
   */
  'issuingKeys'?: ({[key: string]: Buffer | Uint8Array | string});
}

export interface GetRecoveryStateResponse__Output {
  /**
   * The number of records that led to this state.
   */
  'logSize': (string);
  /**
   * Oldest first.
   */
  'recoveries': (_taa_v1_PastRecovery__Output)[];
  /**
   * By device id: how many stops, releases and refused keys the device has had.
   */
  'restrictions': ({[key: string]: number});
  /**
   * The SHA-256 of each key that was reported as compromised.
   */
  'compromisedKeys': (Buffer)[];
  /**
   * By the name of each present, ordered and former member: its last issuing key, as DER SubjectPublicKeyInfo.
   */
  'issuingKeys': ({[key: string]: Buffer});
}
