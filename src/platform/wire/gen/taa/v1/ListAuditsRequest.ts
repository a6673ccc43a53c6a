// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface ListAuditsRequest {
  /**
   * Opaque device id. At most 128 characters.
   */
  'device'?: (string);
  /**
   * Only audits measured at this instant or later. Unit: TAI ns; 0: from the first one on.
   */
  'fromTaiNs'?: (number | string | Long);
  /**
   * Only audits measured before this instant. Unit: TAI ns; 0: up to the newest.
   */
  'toTaiNs'?: (number | string | Long);
  /**
   * Only those that ended without a certificate: failed, inconclusive, voided.
   */
  'failed'?: (boolean);
  /**
   * Only audits whose measurement stands at this leaf index or behind it: `next` of the page before.
   */
  'start'?: (number | string | Long);
  /**
   * Length of a page, 1–20000 audits.
   */
  'count'?: (number);
  /**
   * Answer after a bounded search, even with a short or empty page; `next` then says where to go on.
   */
  'partial'?: (boolean);
}

export interface ListAuditsRequest__Output {
  /**
   * Opaque device id. At most 128 characters.
   */
  'device': (string);
  /**
   * Only audits measured at this instant or later. Unit: TAI ns; 0: from the first one on.
   */
  'fromTaiNs': (string);
  /**
   * Only audits measured before this instant. Unit: TAI ns; 0: up to the newest.
   */
  'toTaiNs': (string);
  /**
   * Only those that ended without a certificate: failed, inconclusive, voided.
   */
  'failed': (boolean);
  /**
   * Only audits whose measurement stands at this leaf index or behind it: `next` of the page before.
   */
  'start': (string);
  /**
   * Length of a page, 1–20000 audits.
   */
  'count': (number);
  /**
   * Answer after a bounded search, even with a short or empty page; `next` then says where to go on.
   */
  'partial': (boolean);
}
