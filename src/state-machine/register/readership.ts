/**
 * Which subscribers may read the documents of an open register entry. A node uses this rule to answer a subscriber, and `taactl` uses it
 * to warn before an order shares documents with all subscribers. Apply does not use it.
 */

import { EVERYBODY } from './entry.js';

export interface Readership {
  /** One of the levels in `readers` (./entry.ts). */
  readonly readers: string;
  /** The subscribers that the entry is about. */
  readonly subscribers: readonly string[];
}

/**
 * The level `subscribers` is limited to the subscribers that the entry names, so an entry that names none is for all of them. The level
 * `everybody` is never limited: a contract that names acme and has `everybody` as its readers is for all subscribers too.
 */
export function isReadByAllSubscribers({ readers, subscribers }: Readership): boolean {
  if (readers === 'everybody') return true;
  return readers === 'subscribers' && (subscribers.length === 0 || subscribers.includes(EVERYBODY));
}

export const isReadBySubscriber = (entry: Readership, subscriber: string): boolean =>
  isReadByAllSubscribers(entry) ||
  (entry.readers === 'subscribers' && entry.subscribers.includes(subscriber));
