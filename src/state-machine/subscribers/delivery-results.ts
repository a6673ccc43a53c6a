/** What nodes report about the delivery of notices. */

import type { CborReader } from '#base/cbor-reader.js';

/** The number of delivery results that fit into one record. */
export const MAX_NOTICES_SENT = 100;

/** The result of delivering one notice to one contact. */
export interface NoticeSent {
  readonly subscriber: string;
  /** The hash of the subscriber details that list the contact; `contact` is its position there, from 0. */
  readonly details: Uint8Array;
  readonly contact: number;
  /** Leaf of the notice. */
  readonly notice: number;
  readonly outcome: (typeof noticeOutcomes)[number];
  /** The reply of the subscriber's server without its text, which may repeat addresses. */
  readonly reply: string;
}

/** `deferred`: the notice has not been delivered yet and stays queued. */
export const noticeOutcomes = ['delivered', 'refused', 'deferred'] as const;

export const readNoticeSent = (reader: CborReader): NoticeSent => ({
  subscriber: reader.text('subscriber', { min: 1, max: 64 }),
  details: reader.bytes('details', { length: 32 }),
  contact: reader.uint('contact', 255),
  notice: reader.uint('notice'),
  outcome: reader.oneOf('outcome', noticeOutcomes),
  reply: reader.text('reply', { max: 32 }),
});
