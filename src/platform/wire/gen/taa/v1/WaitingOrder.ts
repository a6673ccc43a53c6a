// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface WaitingOrder {
  /**
   * Leaf index of its proposal, by which people name it.
   */
  'leafIndex'?: (number | string | Long);
  /**
   * What is ordered (docs/reference/formats.md, A person's signed command).
   */
  'command'?: (string);
  /**
   * Who gave it.
   */
  'signer'?: (string);
  /**
   * Who has approved it since.
   */
  'approvedBy'?: (string)[];
  /**
   * How many people must sign it, whoever gave it included.
   */
  'signatures'?: (number);
  /**
   * It waits until this cluster time, on the TAI scale since 1970. Unit: ns.
   */
  'untilTaiNs'?: (number | string | Long);
  /**
   * Who can approve it now.
   */
  'approvers'?: (string)[];
}

export interface WaitingOrder__Output {
  /**
   * Leaf index of its proposal, by which people name it.
   */
  'leafIndex': (string);
  /**
   * What is ordered (docs/reference/formats.md, A person's signed command).
   */
  'command': (string);
  /**
   * Who gave it.
   */
  'signer': (string);
  /**
   * Who has approved it since.
   */
  'approvedBy': (string)[];
  /**
   * How many people must sign it, whoever gave it included.
   */
  'signatures': (number);
  /**
   * It waits until this cluster time, on the TAI scale since 1970. Unit: ns.
   */
  'untilTaiNs': (string);
  /**
   * Who can approve it now.
   */
  'approvers': (string)[];
}
