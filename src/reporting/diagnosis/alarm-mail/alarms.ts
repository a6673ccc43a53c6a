/**
 * Picks the alarms from all that a node knows to be wrong. An alarm is a problem that the staff should hear of
 * by mail. The catalogue of findings has the rule of each code; ./schedule.ts decides when a mail is due.
 */

import { catalogue, declarationOf } from '../catalogue.js';
import type { Declaration, MailRule } from '../declaration.js';

/** An impairment, a warning or a note of a node. */
export interface NodeFinding {
  /** The name of its entry in the catalogue. */
  readonly name: string;
  /** Tells apart the findings of one name, such as two revoked units. */
  readonly about?: string | undefined;
  /** The other member, if the finding is about one or about the link from it. */
  readonly peer?: string | undefined;
  /** Empty if the title says it all. */
  readonly message: string;
  readonly isNote?: boolean;
}

/** A node without a leader, or one that is behind, is `detached`: it cannot tell how the cluster is doing. */
export type Role = 'leader' | 'follower' | 'detached';

export interface NodeReport {
  readonly node: string;
  readonly role: Role;
  /** The members in force. */
  readonly members: readonly { readonly id: string; readonly kind: string; readonly isSuspended: boolean }[];
  readonly findings: readonly NodeFinding[];
}

export interface AlarmId {
  readonly name: string;
  readonly about: string;
}

export interface Alarm extends AlarmId {
  readonly messages: readonly string[];
  /** Something explains the alarm, such as an ordered suspension. It is not mailed, but has not ended either. */
  readonly isExcused: boolean;
}

const USUAL_RULE: MailRule = { afterMinutes: 15, seenBy: 'node', isExcusedBySuspension: false };

export const declarationOfAlarm = ({ name }: Pick<AlarmId, 'name'>): Declaration =>
  declarationOf(name) ?? catalogue.warning;

export function ruleOf(alarm: Pick<AlarmId, 'name'>): MailRule {
  const { mail } = declarationOfAlarm(alarm);
  return typeof mail === 'object' ? { ...USUAL_RULE, ...mail } : USUAL_RULE;
}

export const keyOf = ({ name, about }: AlarmId): string => `${name} ${about}`;

export function findAlarms(report: NodeReport): readonly Alarm[] {
  const problems = report.findings
    .filter((finding) => isMailed(finding) && !followsFromMembership(finding, report))
    .map((finding) => ({ ...finding, about: finding.about ?? finding.peer ?? '' }));
  const alarms = new Map<string, Alarm>();
  for (const problem of problems) {
    const { name, about, message } = problem;
    const earlier = alarms.get(keyOf(problem))?.messages ?? [];
    const messages = message === '' ? earlier : [...earlier, message];
    alarms.set(keyOf(problem), { name, about, messages, isExcused: isExcused(problem, report) });
  }
  return [...alarms.values()];
}

function isMailed(finding: NodeFinding): boolean {
  const { severity, mail } = declarationOfAlarm(finding);
  return finding.isNote !== true && severity === 'problem' && mail !== 'never';
}

/**
 * Hours may pass between the start of a new node and the order that adds it, whichever comes first. Nobody
 * relies on that node meanwhile, nor on one that was removed.
 */
function followsFromMembership(
  { name, peer }: NodeFinding,
  { node, members, findings }: NodeReport,
): boolean {
  const has = (wanted: string): boolean => findings.some((finding) => finding.name === wanted);
  if (has('NOT_A_MEMBER') || has('NODE_REMOVED')) return name !== 'NODE_REMOVED';
  if (peer !== undefined) return !members.some(({ id }) => id === peer);
  // A standby is not ready until it has all old records.
  const isStandby = members.some(({ id, kind }) => id === node && kind === 'standby');
  return isStandby && name === 'CATCHING_UP' && has('FETCHING_HISTORY');
}

function isExcused(finding: NodeFinding, { node, members }: NodeReport): boolean {
  const { seenBy, isExcusedBySuspension } = ruleOf(finding);
  if (!isExcusedBySuspension) return false;
  const isSuspended = (name: string | undefined): boolean =>
    members.some((member) => member.id === name && member.isSuspended);
  if (isSuspended(finding.peer)) return true;
  // The leader may stand at a suspended site, and must still report the rest of the cluster.
  return seenBy === 'all' ? members.every((member) => member.isSuspended) : isSuspended(node);
}
