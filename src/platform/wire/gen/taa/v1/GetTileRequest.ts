// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface GetTileRequest {
  /**
   * Level of the tile, 0–6; 0 holds leaf hashes, each level above the hashes of 256 times as many leaves.
   */
  'level'?: (number);
  /**
   * Number of the tile within its level, from 0.
   */
  'index'?: (number | string | Long);
}

export interface GetTileRequest__Output {
  /**
   * Level of the tile, 0–6; 0 holds leaf hashes, each level above the hashes of 256 times as many leaves.
   */
  'level': (number);
  /**
   * Number of the tile within its level, from 0.
   */
  'index': (string);
}
