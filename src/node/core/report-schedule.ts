/**
 * Schedules the making and confirming of monthly reports. Every node derives the same schedule from the replicated state, so no coordination
 * is needed: the nodes take turns in a sequence that depends on the report, and the next node begins when the earlier nodes have had enough
 * time. If two nodes begin at once, the state machine accepts only one report.
 */

import {
  isOpen,
  confirmersOf,
  reportKey,
  type ReportOnRecord,
  type ReportsState,
} from '#state-machine/subscribers/reports.js';
import { bytesOf, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { beginningOf, monthAt, type Month } from '#base/time/month.js';
import { NS_PER_S, taiNs, type TaiNs, MINUTE } from '#base/time/types.js';

/** Seconds after midnight: only then is the month over for everybody, whatever TAI − UTC is. */
const AFTER_MIDNIGHT = 30n;
/** How long one node is waited for before the next one begins. */
const TIME_SLOT = 10n * MINUTE;
/** A correction waits this long: files are often imported one after the other, and one correction should cover them all. */
const CORRECTION_DELAY = 10n * MINUTE;
/** A disputed report is made again only after this long, because other nodes may still confirm it. */
const DISPUTE_DELAY = 60n * MINUTE;
/** How many missed months get a report, after an outage or an upgrade to a version that makes reports. */
const MAX_MISSED_MONTHS = 3;

export interface ReportTask {
  readonly kind: 'make' | 'confirm';
  readonly subscriber: string;
  readonly month: Month;
  readonly number: number;
  /** To confirm a report: the size of the log that it was derived from. To make one: a size that the log must exceed. */
  readonly size: number;
  /** When the task became due. */
  readonly since: TaiNs;
  /** The nodes that may carry out the task. */
  readonly nodes: readonly string[];
}

export interface ReportSituation {
  readonly reports: ReportsState;
  /** Those who get a first report on each month. */
  readonly subscribers: Iterable<string>;
  readonly members: readonly { readonly id: string; readonly site: string }[];
  /** Day of the following month on which reports are made. */
  readonly reportDay: number;
  /** When the cluster was created. */
  readonly born: TaiNs;
  readonly now: TaiNs;
  readonly taiMinusUtc: number;
}

/** The tasks that are due now, oldest first. */
export function reportTasks(situation: ReportSituation): readonly ReportTask[] {
  const tasks = [...firstReports(situation), ...followUpTasks(situation)];
  return tasks
    .filter(({ since }) => since <= situation.now)
    .sort((a, b) => Number(a.since - b.since) || (reportKey(a) < reportKey(b) ? -1 : 1));
}

function firstReports({
  reports,
  subscribers,
  members,
  reportDay,
  born,
  now,
  taiMinusUtc,
}: ReportSituation): readonly ReportTask[] {
  const offset = BigInt(taiMinusUtc);
  const present = monthAt(now / NS_PER_S - offset);
  const nodes = members.map(({ id }) => id);
  const months = Array.from({ length: MAX_MISSED_MONTHS }, (_, i) => present - 1 - i).filter(
    (month) => beginningOf(month + 1) > born / NS_PER_S - offset,
  );
  return [...new Set(subscribers)].flatMap((subscriber) =>
    months
      .filter((month) => !reports.made.has(reportKey({ subscriber, month })))
      .map((month): ReportTask => {
        const day = beginningOf(month + 1) + BigInt(reportDay - 1) * 86_400n;
        const since = taiNs((day + offset + AFTER_MIDNIGHT) * NS_PER_S);
        return { kind: 'make', subscriber, month, number: 1, size: 0, since, nodes };
      }),
  );
}

function followUpTasks({ reports, members, now }: ReportSituation): readonly ReportTask[] {
  return [...reports.made.values()].flatMap((report): readonly ReportTask[] => {
    const { subscriber, month, number, size, leaf, node, recorded, confirmed, disputed } = report;
    const next = { kind: 'make', subscriber, month, number: number + 1, size: leaf } as const;
    const others = members.filter(({ id }) => id !== node).map(({ id }) => id);
    if (confirmed === null) {
      const site = members.find(({ id }) => id === node)?.site ?? '';
      const nodes = confirmersOf(members, { id: node, site });
      const confirm: ReportTask = {
        kind: 'confirm',
        subscriber,
        month,
        number,
        size,
        since: recorded,
        nodes,
      };
      const again =
        disputed === null ? [] : [{ ...next, since: taiNs(disputed + DISPUTE_DELAY), nodes: others }];
      return [confirm, ...again];
    }
    const since = laterSince(reports, report);
    return since === null || !isOpen(month, now)
      ? []
      : [{ ...next, since: taiNs(since + CORRECTION_DELAY), nodes: members.map(({ id }) => id) }];
  });
}

/** When the newest record that this report does not cover was made; null if there is none. */
function laterSince({ later }: ReportsState, { subscriber, month, size }: ReportOnRecord): TaiNs | null {
  const facts = [subscriber, ''].flatMap((concerned) => {
    const fact = later.get(reportKey({ subscriber: concerned, month }));
    return fact === undefined || fact.leaf < size ? [] : [fact.recorded];
  });
  return facts.reduce<TaiNs | null>((last, at) => (last === null || at > last ? at : last), null);
}

/** Whether this node's time slot for the task has begun. */
export function isScheduledFor(node: string, task: ReportTask, now: TaiNs): boolean {
  const order = task.nodes
    .map((id) => ({
      id,
      place: hexOf(sha256(bytesOf(`${reportKey(task)}/${task.number}/${task.kind}/${id}`))),
    }))
    .sort((a, b) => (a.place < b.place ? -1 : 1));
  const place = order.findIndex(({ id }) => id === node);
  return place >= 0 && now >= task.since + BigInt(place) * TIME_SLOT;
}
