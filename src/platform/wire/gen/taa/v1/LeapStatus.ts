// Original file: proto/taa/v1/admin.proto

import type { LeapAnnouncement as _taa_v1_LeapAnnouncement, LeapAnnouncement__Output as _taa_v1_LeapAnnouncement__Output } from '../../taa/v1/LeapAnnouncement.js';
import type { Long } from '@grpc/proto-loader';

/**
 * The next possible leap second, and the list that the node uses.
 */
export interface LeapStatus {
  /**
   * 00:00:00 UTC of the first of the next month. Unit: POSIX seconds; 0 while the clock does not know the time.
   */
  'midnightPosixS'?: (number | string | Long);
  /**
   * What the node's leap-seconds.list says about that midnight: none, insert, remove, or expired.
   */
  'list'?: (string);
  /**
   * What the leap indicators of the NTP servers say: silent, insert, remove, or divided.
   */
  'indicator'?: (string);
  /**
   * What an operator entered: silent, none, insert or remove.
   */
  'operator'?: (string);
  /**
   * The conclusion from all three (docs/internals/clock.md, Leap seconds): none, insert, remove, unknown or contradiction.
   */
  'decision'?: (string);
  /**
   * Hash of the node's leap-seconds.list, as stated in the file.
   */
  'tableHash'?: (string);
  /**
   * Where the node's list comes from.
   */
  'tableSource'?: (string);
  /**
   * The expiry that the list states. A list that reaches 2027-05-20, the end of leap seconds, never expires. Unit: POSIX seconds.
   */
  'tableExpiresPosixS'?: (number | string | Long);
  /**
   * Time until then. Unit: days, rounded down; negative once the list has expired; 99999 if it never expires.
   */
  'tableDaysLeft'?: (number | string | Long);
  /**
   * Hash of the list that an administrator approved; empty before the first approval.
   */
  'approvedHash'?: (string);
  /**
   * Source that was stated with the approval; empty before the first.
   */
  'approvedSource'?: (string);
  /**
   * Whether the node's list is the approved one or, before the first approval, the one built into the program.
   */
  'approved'?: (boolean);
  /**
   * What operators entered, by month.
   */
  'announcements'?: (_taa_v1_LeapAnnouncement)[];
  /**
   * Always true: the node takes an approved list from the log.
   */
  'followsLog'?: (boolean);
}

/**
 * The next possible leap second, and the list that the node uses.
 */
export interface LeapStatus__Output {
  /**
   * 00:00:00 UTC of the first of the next month. Unit: POSIX seconds; 0 while the clock does not know the time.
   */
  'midnightPosixS': (string);
  /**
   * What the node's leap-seconds.list says about that midnight: none, insert, remove, or expired.
   */
  'list': (string);
  /**
   * What the leap indicators of the NTP servers say: silent, insert, remove, or divided.
   */
  'indicator': (string);
  /**
   * What an operator entered: silent, none, insert or remove.
   */
  'operator': (string);
  /**
   * The conclusion from all three (docs/internals/clock.md, Leap seconds): none, insert, remove, unknown or contradiction.
   */
  'decision': (string);
  /**
   * Hash of the node's leap-seconds.list, as stated in the file.
   */
  'tableHash': (string);
  /**
   * Where the node's list comes from.
   */
  'tableSource': (string);
  /**
   * The expiry that the list states. A list that reaches 2027-05-20, the end of leap seconds, never expires. Unit: POSIX seconds.
   */
  'tableExpiresPosixS': (string);
  /**
   * Time until then. Unit: days, rounded down; negative once the list has expired; 99999 if it never expires.
   */
  'tableDaysLeft': (string);
  /**
   * Hash of the list that an administrator approved; empty before the first approval.
   */
  'approvedHash': (string);
  /**
   * Source that was stated with the approval; empty before the first.
   */
  'approvedSource': (string);
  /**
   * Whether the node's list is the approved one or, before the first approval, the one built into the program.
   */
  'approved': (boolean);
  /**
   * What operators entered, by month.
   */
  'announcements': (_taa_v1_LeapAnnouncement__Output)[];
  /**
   * Always true: the node takes an approved list from the log.
   */
  'followsLog': (boolean);
}
