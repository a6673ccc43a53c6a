// Original file: proto/taa/v1/audit.proto

import type { TrendStep as _taa_v1_TrendStep, TrendStep__Output as _taa_v1_TrendStep__Output } from '../../taa/v1/TrendStep.js';

export interface GetTrendResponse {
  /**
   * Ascending. Steps in which nothing was recorded are left out.
   */
  'steps'?: (_taa_v1_TrendStep)[];
}

export interface GetTrendResponse__Output {
  /**
   * Ascending. Steps in which nothing was recorded are left out.
   */
  'steps': (_taa_v1_TrendStep__Output)[];
}
