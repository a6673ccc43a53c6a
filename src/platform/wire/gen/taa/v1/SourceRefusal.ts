// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

/**
 * An address that is not queried for now.
 */
export interface SourceRefusal {
  /**
   * IP address of the server.
   */
  'address'?: (string);
  /**
   * When it may be queried again, by the clock of the node's host. Unit: POSIX seconds.
   */
  'untilPosixS'?: (number | string | Long);
  /**
   * The server refused service (DENY, RSTR), and a release of the clock ends the wait. False if its time was wrong.
   */
  'denied'?: (boolean);
}

/**
 * An address that is not queried for now.
 */
export interface SourceRefusal__Output {
  /**
   * IP address of the server.
   */
  'address': (string);
  /**
   * When it may be queried again, by the clock of the node's host. Unit: POSIX seconds.
   */
  'untilPosixS': (string);
  /**
   * The server refused service (DENY, RSTR), and a release of the clock ends the wait. False if its time was wrong.
   */
  'denied': (boolean);
}
