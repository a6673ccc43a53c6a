// Original file: proto/taa/v1/expiry.proto

import type { Long } from '@grpc/proto-loader';

/**
 * A value that does not apply is 0 or empty.
 */
export interface Expiry {
  /**
   * person, node, tsa (their TLS certificates), issuing, unit, root, tlsKey, ntpKey (the lifetimes of keys), leapList, cap or approvers.
   */
  'kind'?: (string);
  /**
   * The holder, such as admin/yamada; the name of a cap; or the roles of the approvers.
   */
  'name'?: (string);
  /**
   * The id of the device, if the entry concerns one.
   */
  'device'?: (string);
  /**
   * log: it is on record. node: only the called node knows it. none: the date is unknown, and `until` is at most presumed.
   */
  'source'?: (string);
  /**
   * When it ends. Unit: POSIX seconds.
   */
  'until'?: (number | string | Long);
  /**
   * The end of a renewed certificate that its holder has not presented yet. Unit: POSIX seconds.
   */
  'renewedUntil'?: (number | string | Long);
  /**
   * Another root, or another unit of the device, lasts longer.
   */
  'hasSuccessor'?: (boolean);
  /**
   * SHA-256 of the DER SubjectPublicKeyInfo.
   */
  'key'?: (Buffer | Uint8Array | string);
  /**
   * The start of the key's oldest known certificate, or when an NTP key was made. Unit: POSIX seconds.
   */
  'keySince'?: (number | string | Long);
  /**
   * How much of a cap is used, or how many approvers are needed. Unit: count.
   */
  'used'?: (number);
  /**
   * The cap, or how many approvers there are. Unit: count.
   */
  'limit'?: (number);
  /**
   * The record that shows it. Unit: leaf index.
   */
  'leaf'?: (number | string | Long);
}

/**
 * A value that does not apply is 0 or empty.
 */
export interface Expiry__Output {
  /**
   * person, node, tsa (their TLS certificates), issuing, unit, root, tlsKey, ntpKey (the lifetimes of keys), leapList, cap or approvers.
   */
  'kind': (string);
  /**
   * The holder, such as admin/yamada; the name of a cap; or the roles of the approvers.
   */
  'name': (string);
  /**
   * The id of the device, if the entry concerns one.
   */
  'device': (string);
  /**
   * log: it is on record. node: only the called node knows it. none: the date is unknown, and `until` is at most presumed.
   */
  'source': (string);
  /**
   * When it ends. Unit: POSIX seconds.
   */
  'until': (string);
  /**
   * The end of a renewed certificate that its holder has not presented yet. Unit: POSIX seconds.
   */
  'renewedUntil': (string);
  /**
   * Another root, or another unit of the device, lasts longer.
   */
  'hasSuccessor': (boolean);
  /**
   * SHA-256 of the DER SubjectPublicKeyInfo.
   */
  'key': (Buffer);
  /**
   * The start of the key's oldest known certificate, or when an NTP key was made. Unit: POSIX seconds.
   */
  'keySince': (string);
  /**
   * How much of a cap is used, or how many approvers are needed. Unit: count.
   */
  'used': (number);
  /**
   * The cap, or how many approvers there are. Unit: count.
   */
  'limit': (number);
  /**
   * The record that shows it. Unit: leaf index.
   */
  'leaf': (string);
}
