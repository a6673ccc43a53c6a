// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Samples that failed one test.
 */
export interface SourceRejection {
  /**
   * Name of the first test that failed.
   */
  'test'?: (string);
  /**
   * Number of such samples since start.
   */
  'count'?: (number | string | Long);
}

/**
 * Samples that failed one test.
 */
export interface SourceRejection__Output {
  /**
   * Name of the first test that failed.
   */
  'test': (string);
  /**
   * Number of such samples since start.
   */
  'count': (string);
}
