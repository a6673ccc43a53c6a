// Original file: proto/taa/v1/time.proto

import type { Long } from '@grpc/proto-loader';

/**
 * The device must reject requests beyond this quota, because their tokens could not be recorded.
 */
export interface TokenLogTerms {
  /**
   * The registered certificates whose tokens must be recorded, in DER.
   */
  'units'?: (Buffer | Uint8Array | string)[];
  /**
   * On average. Unit: tokens a second.
   */
  'rate'?: (number | string | Long);
  /**
   * At once. Unit: tokens.
   */
  'burst'?: (number | string | Long);
  /**
   * A list may begin with the mark of confirmed tokens, as it may from state machine version 11 on.
   */
  'takesConfirmed'?: (boolean);
}

/**
 * The device must reject requests beyond this quota, because their tokens could not be recorded.
 */
export interface TokenLogTerms__Output {
  /**
   * The registered certificates whose tokens must be recorded, in DER.
   */
  'units': (Buffer)[];
  /**
   * On average. Unit: tokens a second.
   */
  'rate': (string);
  /**
   * At once. Unit: tokens.
   */
  'burst': (string);
  /**
   * A list may begin with the mark of confirmed tokens, as it may from state machine version 11 on.
   */
  'takesConfirmed': (boolean);
}
