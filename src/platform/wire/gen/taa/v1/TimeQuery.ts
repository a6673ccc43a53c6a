// Original file: proto/taa/v1/time.proto

import type { ReachReport as _taa_v1_ReachReport, ReachReport__Output as _taa_v1_ReachReport__Output } from '../../taa/v1/ReachReport.js';

/**
 * Answered by `time` in SessionResponse with the same nonce.
 */
export interface TimeQuery {
  /**
   * Chosen by the client, 8–32 bytes; returned unchanged.
   */
  'nonce'?: (Buffer | Uint8Array | string);
  /**
   * Optional. It stands until the session ends or another query brings a new one.
   */
  'reach'?: (_taa_v1_ReachReport | null);
  /**
   * The client's owner shuts it down, so the end of its lease is no fault of the TAA. Close the stream after this query.
   */
  'shutsDown'?: (boolean);
  /**
   * Optional. Why the TSA refuses its customers for a cause of its own, such as CHRONY_SLEW: up to 40 capitals, digits and underscores.
   * It stands until the next query, or the end of the session. It is only shown to people, and no record holds it.
   */
  'closure'?: (string);
}

/**
 * Answered by `time` in SessionResponse with the same nonce.
 */
export interface TimeQuery__Output {
  /**
   * Chosen by the client, 8–32 bytes; returned unchanged.
   */
  'nonce': (Buffer);
  /**
   * Optional. It stands until the session ends or another query brings a new one.
   */
  'reach': (_taa_v1_ReachReport__Output | null);
  /**
   * The client's owner shuts it down, so the end of its lease is no fault of the TAA. Close the stream after this query.
   */
  'shutsDown': (boolean);
  /**
   * Optional. Why the TSA refuses its customers for a cause of its own, such as CHRONY_SLEW: up to 40 capitals, digits and underscores.
   * It stands until the next query, or the end of the session. It is only shown to people, and no record holds it.
   */
  'closure': (string);
}
