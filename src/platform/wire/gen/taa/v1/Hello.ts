// Original file: proto/taa/v1/time.proto

import type { StopReport as _taa_v1_StopReport, StopReport__Output as _taa_v1_StopReport__Output } from '../../taa/v1/StopReport.js';
import type { Long } from '@grpc/proto-loader';

export interface Hello {
  /**
   * 16 random bytes, new for each run of the client. Together with a request number, they identify an audit on every node, so that
   * it is made only once.
   */
  'session'?: (Buffer | Uint8Array | string);
  /**
   * Name and version of the client software, for the audit log. At most 64 characters, no control characters.
   */
  'software'?: (string);
  /**
   * The client takes notices to its subscriber, and acknowledges them.
   */
  'notices'?: (boolean);
  /**
   * For how long the client waits for its turn where many connect at the same time. A node that expects it to take longer says when to
   * come back (`retryAfterMs` in the details of OVERLOADED). 0: the client knows no `in_line`. Unit: ns.
   */
  'patienceNs'?: (number | string | Long);
  /**
   * Required, and empty if the client obeys no stop order. The client keeps a stop order until a node names it as released.
   */
  'stopReport'?: (_taa_v1_StopReport | null);
  /**
   * The client follows the cluster: it takes `policy_changed`, `members` and `root_distrusted`.
   */
  'follows'?: (boolean);
  /**
   * The client takes `device_state`.
   */
  'deviceState'?: (boolean);
}

export interface Hello__Output {
  /**
   * 16 random bytes, new for each run of the client. Together with a request number, they identify an audit on every node, so that
   * it is made only once.
   */
  'session': (Buffer);
  /**
   * Name and version of the client software, for the audit log. At most 64 characters, no control characters.
   */
  'software': (string);
  /**
   * The client takes notices to its subscriber, and acknowledges them.
   */
  'notices': (boolean);
  /**
   * For how long the client waits for its turn where many connect at the same time. A node that expects it to take longer says when to
   * come back (`retryAfterMs` in the details of OVERLOADED). 0: the client knows no `in_line`. Unit: ns.
   */
  'patienceNs': (string);
  /**
   * Required, and empty if the client obeys no stop order. The client keeps a stop order until a node names it as released.
   */
  'stopReport': (_taa_v1_StopReport__Output | null);
  /**
   * The client follows the cluster: it takes `policy_changed`, `members` and `root_distrusted`.
   */
  'follows': (boolean);
  /**
   * The client takes `device_state`.
   */
  'deviceState': (boolean);
}
