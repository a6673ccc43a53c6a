// Original file: proto/taa/v1/time.proto

import type { Long } from '@grpc/proto-loader';

/**
 * All probes of the audit have been answered: the client now signs its replies.
 */
export interface ReadingsRequest {
  /**
   * Number of the audit request.
   */
  'request'?: (number | string | Long);
  /**
   * The readings may include `interlock`, the report of what the client checks, as they may from state machine version 9 on.
   */
  'takesInterlock'?: (boolean);
  /**
   * That report may include `probedOffset` and `wrongProbe`, as it may from state machine version 10 on.
   */
  'takesProbedOffset'?: (boolean);
  /**
   * The readings may include `host`, with the uptime and an admitted error, as they may from state machine version 11 on.
   */
  'takesHostReport'?: (boolean);
}

/**
 * All probes of the audit have been answered: the client now signs its replies.
 */
export interface ReadingsRequest__Output {
  /**
   * Number of the audit request.
   */
  'request': (string);
  /**
   * The readings may include `interlock`, the report of what the client checks, as they may from state machine version 9 on.
   */
  'takesInterlock': (boolean);
  /**
   * That report may include `probedOffset` and `wrongProbe`, as it may from state machine version 10 on.
   */
  'takesProbedOffset': (boolean);
  /**
   * The readings may include `host`, with the uptime and an admitted error, as they may from state machine version 11 on.
   */
  'takesHostReport': (boolean);
}
