// Original file: proto/taa/v1/time.proto

import type { Instant as _taa_v1_Instant, Instant__Output as _taa_v1_Instant__Output } from '../../taa/v1/Instant.js';
import type { ClockState as _taa_v1_ClockState, ClockState__Output as _taa_v1_ClockState__Output } from '../../taa/v1/ClockState.js';
import type { LeapState as _taa_v1_LeapState, LeapState__Output as _taa_v1_LeapState__Output } from '../../taa/v1/LeapState.js';

export interface GetTimeResponse {
  /**
   * The nonce of the query. 8–32 bytes.
   */
  'nonce'?: (Buffer | Uint8Array | string);
  /**
   * The node's clock when the query arrived. When the answer arrives, the true time is between `transmitted.earliest` and
   * `received.latest` plus the round trip on your monotonic clock, widened by what that clock may be wrong by.
   */
  'received'?: (_taa_v1_Instant | null);
  /**
   * The node's clock right before the answer was sent.
   */
  'transmitted'?: (_taa_v1_Instant | null);
  /**
   * State of the node's clock at `transmitted`. Only in SYNCHRONISED and HOLDOVER may the time be used. GetTime fails in any other
   * state; in a session, the answer comes all the same.
   */
  'clockState'?: (_taa_v1_ClockState);
  /**
   * What the node knew about the next leap second at `transmitted`.
   */
  'leap'?: (_taa_v1_LeapState);
  /**
   * The time is right, but the node cannot certify now: it has no quorum, or is not one that measures.
   */
  'uncertified'?: (boolean);
}

export interface GetTimeResponse__Output {
  /**
   * The nonce of the query. 8–32 bytes.
   */
  'nonce': (Buffer);
  /**
   * The node's clock when the query arrived. When the answer arrives, the true time is between `transmitted.earliest` and
   * `received.latest` plus the round trip on your monotonic clock, widened by what that clock may be wrong by.
   */
  'received': (_taa_v1_Instant__Output | null);
  /**
   * The node's clock right before the answer was sent.
   */
  'transmitted': (_taa_v1_Instant__Output | null);
  /**
   * State of the node's clock at `transmitted`. Only in SYNCHRONISED and HOLDOVER may the time be used. GetTime fails in any other
   * state; in a session, the answer comes all the same.
   */
  'clockState': (_taa_v1_ClockState__Output);
  /**
   * What the node knew about the next leap second at `transmitted`.
   */
  'leap': (_taa_v1_LeapState__Output);
  /**
   * The time is right, but the node cannot certify now: it has no quorum, or is not one that measures.
   */
  'uncertified': (boolean);
}
