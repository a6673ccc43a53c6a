// Original file: proto/taa/v1/subscriber.proto

import type { Long } from '@grpc/proto-loader';

export interface Concern {
  /**
   * keyCompromised, doubt, recordsLost, incident, emergency, hold, stop, keySuspended, interruption or termination. Later releases may
   * have further kinds.
   */
  'kind'?: (string);
  /**
   * Leaf index of the record that began it.
   */
  'leafIndex'?: (number | string | Long);
  /**
   * Opaque id of the device; empty unless it is about one device.
   */
  'device'?: (string);
  /**
   * The node whose key or clock it is about, or empty.
   */
  'node'?: (string);
  /**
   * The sites that it is about, or empty.
   */
  'site'?: (string);
  /**
   * The number of an incident or a doubt; 0 for other kinds.
   */
  'number'?: (number | string | Long);
  /**
   * Code of the cause, e.g. unitKey; empty if there is none.
   */
  'cause'?: (string);
  /**
   * The reason in the order that began it, or empty.
   */
  'reason'?: (string);
  /**
   * When it began or will begin; 0: nobody knows. Unit: TAI ns.
   */
  'sinceTaiNs'?: (number | string | Long);
  /**
   * When it ended; 0: it has not. Unit: TAI ns.
   */
  'untilTaiNs'?: (number | string | Long);
  /**
   * When it was recorded. Unit: TAI ns.
   */
  'reportedTaiNs'?: (number | string | Long);
  /**
   * It applies now. A doubt is open until it is withdrawn; an interruption that has not begun is not open.
   */
  'open'?: (boolean);
  /**
   * It was called off, withdrawn, or closed as a mistake.
   */
  'withdrawn'?: (boolean);
}

export interface Concern__Output {
  /**
   * keyCompromised, doubt, recordsLost, incident, emergency, hold, stop, keySuspended, interruption or termination. Later releases may
   * have further kinds.
   */
  'kind': (string);
  /**
   * Leaf index of the record that began it.
   */
  'leafIndex': (string);
  /**
   * Opaque id of the device; empty unless it is about one device.
   */
  'device': (string);
  /**
   * The node whose key or clock it is about, or empty.
   */
  'node': (string);
  /**
   * The sites that it is about, or empty.
   */
  'site': (string);
  /**
   * The number of an incident or a doubt; 0 for other kinds.
   */
  'number': (string);
  /**
   * Code of the cause, e.g. unitKey; empty if there is none.
   */
  'cause': (string);
  /**
   * The reason in the order that began it, or empty.
   */
  'reason': (string);
  /**
   * When it began or will begin; 0: nobody knows. Unit: TAI ns.
   */
  'sinceTaiNs': (string);
  /**
   * When it ended; 0: it has not. Unit: TAI ns.
   */
  'untilTaiNs': (string);
  /**
   * When it was recorded. Unit: TAI ns.
   */
  'reportedTaiNs': (string);
  /**
   * It applies now. A doubt is open until it is withdrawn; an interruption that has not begun is not open.
   */
  'open': (boolean);
  /**
   * It was called off, withdrawn, or closed as a mistake.
   */
  'withdrawn': (boolean);
}
