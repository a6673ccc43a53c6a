/**
 * Derives from the `noticesSent` records which notices have reached each subscriber's contacts. The replicated state cannot tell this,
 * because it marks a refused or expired notice as done, just like a delivered one.
 */

import { hexOf } from '#base/bytes.js';
import type { CborReader } from '#base/cbor-reader.js';
import { noticeOutcomes } from '#state-machine/subscribers/delivery-results.js';

/** Nodes report the first three. Apply itself records `lapsed`, which also stands for the earlier notices that waited for that contact. */
const outcomes = [...noticeOutcomes, 'lapsed'] as const;

export interface DeliveryResult {
  readonly subscriber: string;
  /** The hexadecimal hash of the subscriber details that list the contact, and the contact's index in them. */
  readonly details: string;
  readonly contact: number;
  readonly notice: number;
  readonly outcome: (typeof outcomes)[number];
  readonly reply: string;
}

/** One of the `results` of a `noticesSent` record. @throws CborError */
export const readDeliveryResult = (reader: CborReader): DeliveryResult => ({
  subscriber: reader.text('subscriber'),
  details: hexOf(reader.bytes('details')),
  contact: reader.uint('contact'),
  notice: reader.uint('notice'),
  outcome: reader.oneOf('outcome', outcomes),
  reply: reader.text('reply'),
});

export interface SubscriberDeliveries {
  /** The newest result for each current contact that has one. */
  readonly latest: readonly DeliveryResult[];
  /** The refusal or expiry of each notice that no contact has ever accepted, oldest first. */
  readonly undelivered: readonly DeliveryResult[];
}

interface Tally {
  readonly delivered: Set<number>;
  /** By notice. */
  readonly undelivered: Map<number, DeliveryResult>;
  /** Keyed by the contact's index. */
  readonly latest: Map<number, DeliveryResult>;
}

export class Deliveries {
  readonly #bySubscriber = new Map<string, Tally>();

  /** Results must come in the order of the log. */
  take(result: DeliveryResult): void {
    const { subscriber, contact, notice, outcome } = result;
    const tally: Tally = this.#bySubscriber.get(subscriber) ?? {
      delivered: new Set(),
      undelivered: new Map(),
      latest: new Map(),
    };
    this.#bySubscriber.set(subscriber, tally);
    tally.latest.set(contact, result);
    if (outcome === 'delivered') {
      tally.delivered.add(notice);
      tally.undelivered.delete(notice);
    } else if (outcome !== 'deferred' && !tally.delivered.has(notice)) tally.undelivered.set(notice, result);
  }

  /** @param details hexadecimal hash of the subscriber's present details */
  of(subscriber: string, details: string): SubscriberDeliveries {
    const tally = this.#bySubscriber.get(subscriber);
    return {
      latest: [...(tally?.latest.values() ?? [])].filter((result) => result.details === details),
      undelivered: [...(tally?.undelivered.values() ?? [])].sort((a, b) => a.notice - b.notice),
    };
  }
}
