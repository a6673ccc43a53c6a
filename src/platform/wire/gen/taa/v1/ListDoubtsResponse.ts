// Original file: proto/taa/v1/doubt.proto

import type { Doubt as _taa_v1_Doubt, Doubt__Output as _taa_v1_Doubt__Output } from '../../taa/v1/Doubt.js';

export interface ListDoubtsResponse {
  /**
   * In the order of their ids, with the corrected and withdrawn ones.
   */
  'doubts'?: (_taa_v1_Doubt)[];
  /**
   * The cluster keeps doubts. False while the state machine version is below 7.
   */
  'kept'?: (boolean);
  /**
   * No doubt is missing. False until the doubts from before version 7 have been entered (taactl doubt enter), and while `awaits_review`.
   */
  'complete'?: (boolean);
  /**
   * Doubts that await people's decision (taactl doubt confirm), each with its whole period.
   */
  'proposed'?: (_taa_v1_Doubt)[];
  /**
   * A recovery may have lost doubts, and its review is not confirmed yet (taactl recovery review).
   */
  'awaitsReview'?: (boolean);
  /**
   * The part of each proposed doubt that applies meanwhile. Empty while the state machine version is below 9.
   */
  'listedProposals'?: (_taa_v1_Doubt)[];
  /**
   * A clock was found wrong, and the history before version 10 has not been entered yet (taactl doubt enter). Only staff are told.
   */
  'lacksClockHistory'?: (boolean);
}

export interface ListDoubtsResponse__Output {
  /**
   * In the order of their ids, with the corrected and withdrawn ones.
   */
  'doubts': (_taa_v1_Doubt__Output)[];
  /**
   * The cluster keeps doubts. False while the state machine version is below 7.
   */
  'kept': (boolean);
  /**
   * No doubt is missing. False until the doubts from before version 7 have been entered (taactl doubt enter), and while `awaits_review`.
   */
  'complete': (boolean);
  /**
   * Doubts that await people's decision (taactl doubt confirm), each with its whole period.
   */
  'proposed': (_taa_v1_Doubt__Output)[];
  /**
   * A recovery may have lost doubts, and its review is not confirmed yet (taactl recovery review).
   */
  'awaitsReview': (boolean);
  /**
   * The part of each proposed doubt that applies meanwhile. Empty while the state machine version is below 9.
   */
  'listedProposals': (_taa_v1_Doubt__Output)[];
  /**
   * A clock was found wrong, and the history before version 10 has not been entered yet (taactl doubt enter). Only staff are told.
   */
  'lacksClockHistory': (boolean);
}
