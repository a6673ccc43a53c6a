/**
 * The recorded monthly reports (src/reporting/reports). Nodes derive them from the log and submit only their hashes. Apply checks each report's
 * number, so that a month never has two reports with the same number, whichever node makes them or leads.
 */

import type { LeafIndex } from '#audit/types.js';
import { equalBytes } from '#base/bytes.js';
import { beginningOf, formatMonth, monthAt, type Month } from '#base/time/month.js';
import { NS_PER_S, type TaiNs } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import { currentMembership, knownMember } from '../members/members.js';
import { notify } from './outbox.js';
import { MAX_DOCUMENTS } from '../entries/register-state.js';
import { openIncident, registerDocument } from '../entries/register.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import type { State } from '../state.js';
import type { NodeCommand } from '../commands/node-commands.js';
import type { ApplyContext } from '../apply-context.js';

type Of<K extends NodeCommand['kind']> = Extract<NodeCommand, { kind: K }>;

/** For how many months back reports are still made and corrected. Older reports stay as they are. */
export const MONTHS_OPEN = 24;

/** Document slots that reports leave free for people's documents. Unlike those, a report's file can be derived again. */
export const RESERVED_FOR_UPLOADS = 16_384;

/** The newest report of one subscriber on one month. */
export interface ReportOnRecord {
  readonly subscriber: string;
  readonly month: Month;
  /** Starts at 1, and increases with each correction. */
  readonly number: number;
  readonly leaf: LeafIndex;
  /** SHA-256 of its bytes. */
  readonly hash: Uint8Array;
  /** The hash of the report's content, regardless of its number. */
  readonly says: Uint8Array;
  /** The number of leaves from which the report was derived. */
  readonly size: number;
  readonly node: string;
  /** Cluster time of the record. */
  readonly recorded: TaiNs;
  /** The leaf that records that a node at another site derived the same bytes; null until then. */
  readonly confirmed: LeafIndex | null;
  /** When a node reported that it derived different bytes; null if none did. */
  readonly disputed: TaiNs | null;
}

/** A record that affects this month and is missing from any report that was made before it. */
export interface LaterFact {
  /** Empty if all subscribers are affected. */
  readonly subscriber: string;
  readonly month: Month;
  readonly leaf: LeafIndex;
  readonly recorded: TaiNs;
}

export interface ReportsState {
  /** By `reportKey`. */
  readonly made: Map<string, ReportOnRecord>;
  readonly later: Map<string, LaterFact>;
}

export const initialReports = (): ReportsState => ({ made: new Map(), later: new Map() });

export const reportKey = ({
  subscriber,
  month,
}: {
  readonly subscriber: string;
  readonly month: Month;
}): string => `${formatMonth(month)}/${subscriber}`;

/** The month of cluster time. TAI − UTC is not known to apply, and makes no difference that matters here. */
export const monthOfTai = (time: TaiNs): Month => monthAt(time / NS_PER_S);

/** An upper bound of TAI − UTC in seconds: a UTC month ends at most this much later in TAI. */
const MAX_TAI_MINUS_UTC = 60n;

const isOver = (month: Month, time: TaiNs): boolean =>
  time / NS_PER_S > beginningOf(month + 1) + MAX_TAI_MINUS_UTC;

export const isOpen = (month: Month, time: TaiNs): boolean => month >= monthOfTai(time) - MONTHS_OPEN;

// ---- made ----------------------------------------------------------------------------------------------------------

export function applyReport(context: ApplyContext, command: Of<'report'>): CommandOutcome {
  const { state, time } = context;
  const { subscriber, month, number, hash, says, size, document } = command;
  if (!isOver(month, time) || !isOpen(month, time)) return refuse('REPORT_NOT_DUE');
  if (!isSubscriber(state, subscriber)) return refuse('SUBSCRIBER_UNKNOWN');
  const before = state.reports.made.get(reportKey(command));
  if (before !== undefined && !mayFollow(before, context, says)) return refuse('REPORT_MADE');
  if (number !== (before?.number ?? 0) + 1) return refuse('REPORT_MADE');
  if (size > context.nextLeaf || size <= (before?.leaf ?? 0)) return refuse('REPORT_OUTDATED');
  const isKept = state.register.documents.size < MAX_DOCUMENTS - RESERVED_FOR_UPLOADS;
  const leaf = context.record('report', {
    ...{ subscriber, month: formatMonth(month), number, hash, says, size, document },
    replaces: before?.leaf,
    unregistered: isKept || !hasFeature(state.version, 'unregisteredReports') ? undefined : true,
  });
  // If no other node could confirm the report, its own record counts as the confirmation.
  const confirmed = confirmersFor(context, context.node).length === 0 ? leaf : null;
  const report: ReportOnRecord = {
    ...{ subscriber, month, number, leaf, hash, says, size, node: context.node, recorded: time },
    confirmed,
    disputed: null,
  };
  state.reports.made.set(reportKey(command), report);
  if (isKept) registerDocument(context, { hash: document, leaf });
  // One incident a month is enough, however many subscribers get a report.
  else if (hasFeature(state.version, 'unregisteredReports') && isFirstOfItsMonth(state.reports, report))
    openIncident(context, { cause: 'reportsNotKept', leaf });
  forgetOld(state.reports, time);
  if (confirmed !== null) notifyReportMade(context, report, leaf);
  return accept(leaf);
}

const isFirstOfItsMonth = ({ made }: ReportsState, report: ReportOnRecord): boolean =>
  [...made.values()].every((other) => other === report || other.month !== report.month);

/** A confirmed report can be replaced only by one with different content. A disputed report is made again, but by another node. */
const mayFollow = (before: ReportOnRecord, { node }: ApplyContext, says: Uint8Array): boolean =>
  before.confirmed !== null
    ? !equalBytes(before.says, says)
    : before.disputed !== null && before.node !== node;

export function isSubscriber({ devices }: State, subscriber: string): boolean {
  for (const { device } of devices.values()) if (device.subscriber === subscriber) return true;
  return false;
}

// ---- confirmed -----------------------------------------------------------------------------------------------------

/** Compares the hash that another node derived with the recorded one, and confirms or disputes the report. */
export function applyReportDerived(context: ApplyContext, command: Of<'reportDerived'>): CommandOutcome {
  const { made } = context.state.reports;
  const { subscriber, month, number, hash } = command;
  const report = made.get(reportKey(command));
  if (report?.number !== number) return refuse('REPORT_UNKNOWN');
  if (report.confirmed !== null) return accept(report.confirmed);
  if (!confirmersFor(context, report.node).includes(context.node)) return refuse('REPORT_SAME_SITE');
  const name = { subscriber, month: formatMonth(month), number, report: report.leaf };
  if (equalBytes(hash, report.hash)) {
    const confirmed = context.record('reportConfirmed', { ...name, hash });
    made.set(reportKey(command), { ...report, confirmed });
    notifyReportMade(context, report, confirmed);
    return accept(confirmed);
  }
  if (report.disputed !== null) return accept(null);
  const leaf = context.record('reportDisputed', { ...name, hash });
  made.set(reportKey(command), { ...report, disputed: context.time });
  return accept(leaf);
}

/** The nodes that can confirm the maker's report: those at other sites, or all other nodes if there is only one site. */
export function confirmersOf(
  members: readonly { readonly id: string; readonly site: string }[],
  maker: { readonly id: string; readonly site: string },
): readonly string[] {
  const elsewhere = members.filter(({ site }) => site !== maker.site);
  return (elsewhere.length > 0 ? elsewhere : members.filter(({ id }) => id !== maker.id)).map(({ id }) => id);
}

function confirmersFor({ state }: ApplyContext, maker: string): readonly string[] {
  const site = knownMember(state, maker)?.site ?? '';
  return confirmersOf(currentMembership(state.members).members, { id: maker, site });
}

function notifyReportMade(
  context: ApplyContext,
  { subscriber, month, number }: ReportOnRecord,
  leaf: LeafIndex,
): void {
  const facts = { month: formatMonth(month), number, correction: number > 1 ? number - 1 : undefined };
  notify(context, { kind: 'reportMade', leaf, subscribers: [subscriber], facts });
}

// ---- corrected -----------------------------------------------------------------------------------------------------

/**
 * Notes that the record at `leaf` affects the period `from` … `to` (POSIX seconds). Months that are already reported get a correction if
 * their content changes. An empty `subscriber` means all subscribers.
 */
export function markReportsAffected(
  { state, time }: ApplyContext,
  leaf: LeafIndex,
  about: { readonly subscriber: string; readonly from: bigint; readonly to: bigint },
): void {
  if (!hasFeature(state.version, 'monthlyReports')) return;
  const present = monthOfTai(time);
  const last = Math.min(monthAt(about.to), present);
  for (let month = Math.max(monthAt(about.from), present - MONTHS_OPEN); month <= last; month++) {
    const fact = { subscriber: about.subscriber, month, leaf, recorded: time };
    state.reports.later.set(reportKey(fact), fact);
  }
}

/**
 * A concern was recorded late, or changed afterwards: the reports on the months from `since` to the present may have to be corrected.
 * Reports show concerns from version 7 of the state machine on.
 * @param since TAI ns
 */
export function markReportsAffectedSince(
  context: ApplyContext,
  leaf: LeafIndex,
  subscribers: readonly string[] | 'all',
  since: bigint,
): void {
  // Cluster time is zero until a clock has synchronised. No month is reported by then, and the state cannot name a month of 1970.
  if (!hasFeature(context.state.version, 'concernNotices') || context.time === 0n) return;
  // The last seconds of a month in UTC already belong to the next one in TAI.
  const [from, to] = [since / NS_PER_S - MAX_TAI_MINUS_UTC, context.time / NS_PER_S];
  const oldest = beginningOf(monthOfTai(context.time) - MONTHS_OPEN);
  for (const subscriber of subscribers === 'all' ? [''] : subscribers)
    markReportsAffected(context, leaf, { subscriber, from: from > oldest ? from : oldest, to });
}

function forgetOld({ made, later }: ReportsState, time: TaiNs): void {
  for (const map of [made, later])
    for (const [key, { month }] of map) if (!isOpen(month, time)) map.delete(key);
}
