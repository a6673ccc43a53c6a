// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

/**
 * What an operator entered about the end of one month.
 */
export interface LeapAnnouncement {
  /**
   * 00:00:00 UTC of the first of the next month. Unit: POSIX seconds.
   */
  'midnightPosixS'?: (number | string | Long);
  /**
   * 1: 23:59:60 is inserted; −1: 23:59:59 is omitted; 0: no leap second.
   */
  'change'?: (number);
  /**
   * Where it was announced, e.g. IERS Bulletin C 73.
   */
  'reference'?: (string);
  /**
   * Leaf index of the order's record.
   */
  'leafIndex'?: (number | string | Long);
}

/**
 * What an operator entered about the end of one month.
 */
export interface LeapAnnouncement__Output {
  /**
   * 00:00:00 UTC of the first of the next month. Unit: POSIX seconds.
   */
  'midnightPosixS': (string);
  /**
   * 1: 23:59:60 is inserted; −1: 23:59:59 is omitted; 0: no leap second.
   */
  'change': (number);
  /**
   * Where it was announced, e.g. IERS Bulletin C 73.
   */
  'reference': (string);
  /**
   * Leaf index of the order's record.
   */
  'leafIndex': (string);
}
