// Original file: proto/taa/v1/admin.proto

import type { WaitingOrder as _taa_v1_WaitingOrder, WaitingOrder__Output as _taa_v1_WaitingOrder__Output } from '../../taa/v1/WaitingOrder.js';
import type { Long } from '@grpc/proto-loader';

export interface SubmitCommandResponse {
  /**
   * Leaf index of the command's record in the audit log.
   */
  'leafIndex'?: (number | string | Long);
  /**
   * Index of its entry in the Raft log.
   */
  'raftIndex'?: (number | string | Long);
  /**
   * The order that still waits for more signatures: this one, or the one that it approves. Not set: it took effect.
   */
  'waiting'?: (_taa_v1_WaitingOrder | null);
}

export interface SubmitCommandResponse__Output {
  /**
   * Leaf index of the command's record in the audit log.
   */
  'leafIndex': (string);
  /**
   * Index of its entry in the Raft log.
   */
  'raftIndex': (string);
  /**
   * The order that still waits for more signatures: this one, or the one that it approves. Not set: it took effect.
   */
  'waiting': (_taa_v1_WaitingOrder__Output | null);
}
