/**
 * Which reports are to be made or confirmed, and whose turn it is. Every node finds the same from the replicated state, so that nobody
 * has to be asked: for each report the nodes stand in an order of their own, and the next one begins when those before it had time
 * enough. Two that begin at once do no harm, for apply takes one.
 */

import {
  isOpen,
  confirmersOf,
  reportKey,
  type ReportOnRecord,
  type ReportsState,
} from '../authority/subscribers/reports.js';
import { bytesOf, hexOf } from '../base/bytes.js';
import { sha256 } from '../base/crypto.js';
import { beginningOf, monthAt, type Month } from '../time/month.js';
import { NS_PER_S, taiNs, type TaiNs, MINUTE } from '../time/types.js';

/** Seconds after midnight: only then is the month over for everybody, whatever TAI − UTC is. */
const AFTER_MIDNIGHT = 30n;
/** How long one node is waited for before the next one begins. */
const TURN = 10n * MINUTE;
/** Files are often imported one after the other, and one correction should say it all. */
const SETTLE = 10n * MINUTE;
/** Others may still confirm what one node disputes. */
const DISPUTE = 60n * MINUTE;
/** How many months are made up for: after an outage, or when the cluster has just learned to make reports. */
const MISSED = 3;

export interface ReportTask {
  readonly kind: 'make' | 'confirm';
  readonly subscriber: string;
  readonly month: Month;
  readonly number: number;
  /** To confirm a report: the log that it was derived from. To make one: the log must hold more than that. */
  readonly size: number;
  /** Since when it is to be done. */
  readonly since: TaiNs;
  /** Who can do it. */
  readonly nodes: readonly string[];
}

export interface ReportSituation {
  readonly reports: ReportsState;
  readonly subscribers: Iterable<string>;
  readonly members: readonly { readonly id: string; readonly site: string }[];
  /** Day of the following month on which reports are made. */
  readonly reportDay: number;
  /** When the cluster was. */
  readonly born: TaiNs;
  readonly now: TaiNs;
  readonly taiMinusUtc: number;
}

/** What is to be done now, the oldest first. */
export function reportTasks(situation: ReportSituation): readonly ReportTask[] {
  const tasks = [...firstReports(situation), ...onRecord(situation)];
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
  const months = Array.from({ length: MISSED }, (_, i) => present - 1 - i).filter(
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

function onRecord({ reports, members, now }: ReportSituation): readonly ReportTask[] {
  return [...reports.made.values()].flatMap((report): readonly ReportTask[] => {
    const { subscriber, month, number, size, leaf, node, recorded, confirmed, disputed } = report;
    const next = { kind: 'make', subscriber, month, number: number + 1, size: leaf } as const;
    const others = members.filter(({ id }) => id !== node).map(({ id }) => id);
    if (confirmed === null) {
      const site = members.find(({ id }) => id === node)?.site ?? '';
      const nodes = confirmersOf(members, { id: node, site });
      const confirm: ReportTask = {
        ...{ kind: 'confirm', subscriber, month, number, size, since: recorded, nodes },
      };
      const again = disputed === null ? [] : [{ ...next, since: taiNs(disputed + DISPUTE), nodes: others }];
      return [confirm, ...again];
    }
    const since = laterSince(reports, report);
    return since === null || !isOpen(month, now)
      ? []
      : [{ ...next, since: taiNs(since + SETTLE), nodes: members.map(({ id }) => id) }];
  });
}

/** Since when something is on record that this report does not say; null if nothing is. */
function laterSince({ later }: ReportsState, { subscriber, month, size }: ReportOnRecord): TaiNs | null {
  const facts = [subscriber, ''].flatMap((concerned) => {
    const fact = later.get(reportKey({ subscriber: concerned, month }));
    return fact === undefined || fact.leaf < size ? [] : [fact.recorded];
  });
  return facts.reduce<TaiNs | null>((last, at) => (last === null || at > last ? at : last), null);
}

/** Whether this node does it, at this time. */
export function isTurnOf(node: string, task: ReportTask, now: TaiNs): boolean {
  const order = task.nodes
    .map((id) => ({
      id,
      place: hexOf(sha256(bytesOf(`${reportKey(task)}/${task.number}/${task.kind}/${id}`))),
    }))
    .sort((a, b) => (a.place < b.place ? -1 : 1));
  const place = order.findIndex(({ id }) => id === node);
  return place >= 0 && now >= task.since + BigInt(place) * TURN;
}
