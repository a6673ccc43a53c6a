/**
 * Decides which node audits a TSA by token next. Every node derives the same sequence of nodes from the replicated state, so no coordination
 * is needed. The first node begins when the audit is due. Each further node begins if no audit was recorded during the turns of the earlier
 * nodes.
 */

import { MINUTE, NS_PER_S, clamp } from '#base/time/types.js';
import type { AuditSummary } from '#state-machine/audits/summary.js';

export interface Auditor {
  readonly id: string;
  readonly site: string;
}

/**
 * The nodes in the order of their turns. Sites rotate, so the site of the last audit comes last. Within a site, nodes take turns too.
 * @param lastSite null before the first audit
 * @param rotation any number that differs between devices and audits; it spreads the work
 */
export function auditorsInOrder(
  auditors: readonly Auditor[],
  lastSite: string | null,
  rotation: number,
): readonly Auditor[] {
  const sites = [...new Set(auditors.map(({ site }) => site))].sort();
  const first = lastSite === null ? rotation : sites.filter((site) => site <= lastSite).length;
  return rotated(sites, first).flatMap((site) => {
    const local = auditors.filter((auditor) => auditor.site === site).sort((a, b) => (a.id < b.id ? -1 : 1));
    return rotated(local, Math.floor(rotation / sites.length));
  });
}

const rotated = <T>(items: readonly T[], by: number): readonly T[] => [
  ...items.slice(by % items.length),
  ...items.slice(0, by % items.length),
];

/**
 * How many turns this node lets pass before it begins; null if it audits nothing. Nodes that are silent or have no time are not waited
 * for. The site of the last audit still waits for one turn, because a node of another site may only seem silent from here.
 */
export function turnsToWait(
  node: string,
  order: readonly Auditor[],
  lastSite: string | null,
  isServing: (node: string) => boolean,
): number | null {
  const place = order.findIndex(({ id }) => id === node);
  if (place < 0) return null;
  const before = order.slice(0, place);
  const yields = order[place]?.site === lastSite && before.some(({ site }) => site !== lastSite);
  return Math.max(before.filter(({ id }) => isServing(id)).length, yields ? 1 : 0);
}

/** The length of a turn. All nodes get theirs within one interval, unless the interval is so short that an audit would not fit. */
export const turnLength = (interval: bigint, auditors: number): bigint =>
  clamp(interval / BigInt(auditors + 1), 2n * NS_PER_S, MINUTE);

/** These failures cost no token, and may be those of one site alone, such as its firewall or its password. */
const localFailures: readonly unknown[] = ['TSA_UNREACHABLE', 'TSA_ACCESS_DENIED', 'TSA_HTTP_ERROR'];

/** How long after `now` (TAI) the audit after this one is due; zero if it is overdue. @param backOff the least pause after its record */
export function dueIn(
  { facts, deadline, policy }: AuditSummary,
  interval: bigint,
  now: bigint,
  backOff = 0n,
): bigint {
  const recorded = deadline - policy.voidAfter;
  if (backOff > 0n) return clamp(recorded + backOff - now, 0n, backOff);
  const sent = facts.samples[0]?.t1 ?? recorded;
  const { failure, requests = 0 } = facts.tokenAudit ?? {};
  const pause = localFailures.includes(failure) && requests <= 1 ? interval / 2n : interval;
  // The first request waits up to a second for its instant. Beginning early keeps that wait from adding up over the audits.
  const early = clamp(interval / 4n, 0n, NS_PER_S / 2n);
  // The upper limit holds where a false reference has taken cluster time ahead.
  return clamp((sent < recorded ? sent : recorded) + pause - early - now, 0n, pause);
}
