// Original file: proto/taa/v1/time.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Keep the hashes until a proof verifies. Without one, sign them again with a later `at`, and send them after a pause.
 */
export interface TokenListOutcome {
  /**
   * `at` of the list. Unit: TAI ns.
   */
  'atTaiNs'?: (number | string | Long);
  /**
   * Its record under a published checkpoint, in the format of `RootDistrusted.proof`; empty if there is a `reason`.
   */
  'proof'?: (Buffer | Uint8Array | string);
  /**
   * Why there is no proof, from the closed list of error reasons (docs/reference/error-reasons.md).
   */
  'reason'?: (string);
}

/**
 * Keep the hashes until a proof verifies. Without one, sign them again with a later `at`, and send them after a pause.
 */
export interface TokenListOutcome__Output {
  /**
   * `at` of the list. Unit: TAI ns.
   */
  'atTaiNs': (string);
  /**
   * Its record under a published checkpoint, in the format of `RootDistrusted.proof`; empty if there is a `reason`.
   */
  'proof': (Buffer);
  /**
   * Why there is no proof, from the closed list of error reasons (docs/reference/error-reasons.md).
   */
  'reason': (string);
}
