/**
 * What people are told about old records that a node lacks. A node refuses with `CATCHING_UP`, because that reason makes the clients of
 * every release ask the next node. So only the detail tells whether waiting will help.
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

export const isStillFetching = ({ detail }: RpcError): boolean => detail.startsWith(STILL_FETCHING);

/** While a node builds its index, it still answers a subscriber's search of at most this many leaves. That is the size of a bundle. */
export const SCAN_LEAVES = 256;

export const buildingIndex = (read: number, size: number): string =>
  `this node is still building its index of past audits: ${read} of ${size} records are read`;

/** Null unless the node refused with `buildingIndex`, or with the same sentence of an earlier release. */
export function indexProgressIn({ reason, detail }: RpcError): { read: number; size: number } | null {
  const [, read, size] = /of past audits: (\d+) of (\d+) records are read/.exec(detail) ?? [];
  return reason === 'CATCHING_UP' && read !== undefined ? { read: Number(read), size: Number(size) } : null;
}

/** Whether the same call may succeed within minutes. */
export const isWorthRepeating = ({ retryable, detail }: RpcError): boolean =>
  retryable && !detail.startsWith(NO_SOURCE);
