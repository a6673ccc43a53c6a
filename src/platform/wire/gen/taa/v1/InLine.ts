// Original file: proto/taa/v1/time.proto

import type { Long } from '@grpc/proto-loader';

/**
 * The session is opened once it is this client's turn. Another connection would only cost it its place.
 */
export interface InLine {
  /**
   * Until `welcome`, as far as the node can tell. Leave a node that needs more than four times as long. Unit: ns.
   */
  'expectedNs'?: (number | string | Long);
}

/**
 * The session is opened once it is this client's turn. Another connection would only cost it its place.
 */
export interface InLine__Output {
  /**
   * Until `welcome`, as far as the node can tell. Leave a node that needs more than four times as long. Unit: ns.
   */
  'expectedNs': (string);
}
