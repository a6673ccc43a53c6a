/**
 * The error for a request for old records that a node lacks: its text for people, and how a caller interprets it. The node refuses with
 * `CATCHING_UP`, because that reason makes clients ask the next node. The error's `missingHistory` says whether waiting will help.
 */

import type { RpcError } from './rpc-error.js';

const GUIDE = 'docs/guides/recovery.md#when-no-member-has-the-history';

export const STILL_FETCHING = 'this node is still fetching old records from the others';
export const NO_SOURCE = 'this node lacks old records, and no member that it reaches has them';

export const WITHOUT_HISTORY =
  'no token can be checked, not even a new one, and no report, archive or backup can be made';

export const BRING_HISTORY = `bring back the member that has them, or add one that is restored from a whole backup (${GUIDE})`;

export const ABANDONED_HISTORY =
  `Without these records ${WITHOUT_HISTORY}, and taactl audit verify fails. ` +
  `That lasts for ever unless a copy turns up, so the subscribers need a new TAA (${GUIDE})`;

export const isStillFetching = ({ missingHistory }: RpcError): boolean => missingHistory?.kind === 'fetching';

/** While a node builds its index, it still answers a subscriber's search of at most this many leaves. That is the size of a bundle. */
export const SCAN_LEAVES = 256;

export const buildingIndex = (read: number, size: number): string =>
  `this node is still building its index of past audits: ${read} of ${size} records are read`;

/** Null unless the node refused because it is building its index. */
export const indexProgressIn = ({ missingHistory }: RpcError): { read: number; size: number } | null =>
  missingHistory?.kind === 'indexing' ? missingHistory : null;

/** Whether the same call may succeed within minutes. */
export const isWorthRepeating = ({ retryable, missingHistory }: RpcError): boolean =>
  retryable && missingHistory?.kind !== 'noSource';
