/**
 * Skips a running laboratory to the next month, by stopping it and restarting it at the date when the monthly reports are due. The nodes get
 * no instruction: they make and confirm the reports by their own schedule.
 */

import { recordAs } from '#state-machine/records/index.js';
import type { Narration } from '#console/view/lab/api.js';
import { posixNsFromTai, taiFromPosixNs } from '#base/time/leap-table.js';
import { beginningOf, formatMonth, monthAt } from '#base/time/month.js';
import { NS_PER_S, SECONDS_PER_DAY } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { STOPS_SETTLE_AFTER } from '#evidence/moment/restriction.js';
import { subscriberOf } from './lab-cluster.js';
import type { Laboratory } from './laboratory.js';
import { listOf } from './messages.js';
import { certificateSince, recordsIn, type LabObservation } from './watching/observation.js';
import { jump } from './skipped-time/jump.js';
import { pollUntil, type SkipMonitor } from './skipped-time/time-skip.js';
import { findRecords } from '#operations/cluster-client/log/log.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';

/** Reports are due within the first minute of their day, and tokens are made until the nodes have stopped. */
const MARGIN_S = 120n;

/** When the reports on the present month are due, and the answers about every token so far can be final. POSIX seconds. */
export function skipTarget(now: bigint, reportDay: number): bigint {
  const due = beginningOf(monthAt(now) + 1) + BigInt(reportDay - 1) * SECONDS_PER_DAY;
  const settled = now + STOPS_SETTLE_AFTER / NS_PER_S;
  return (due > settled ? due : settled) + MARGIN_S;
}

/**
 * Has no timeout of its own.
 * @throws the signal's reason, or RpcError if an order fails
 */
export async function endMonth(lab: Laboratory, monitor: SkipMonitor): Promise<Narration> {
  const { cluster, time } = lab;
  const { begin, signal } = monitor;
  const { table } = time;
  const today = posixNsFromTai(time.now(), table) / NS_PER_S;
  const { value: policy } = await cluster.operator.call('GetPolicy', {});
  const arrival = taiFromPosixNs(skipTarget(today, policy.reportDay) * NS_PER_S, table);
  const before = await lab.observe();
  const name = formatMonth(monthAt(today));
  const day = formatUtc(arrival, table).slice(0, 10);
  const announcement = {
    en: `The TSAs and the nodes were stopped, and start again on ${day}, when the reports on ${name} are due.`,
    ja: `TSA と全ノードを止め、${name} の月次レポートを作成する ${day} まで日時を進めて、起動し直します。`,
  };
  const arrived = await jump(lab, arrival, announcement, monitor);
  begin({
    en: 'Waiting for the nodes to make and confirm the reports …',
    ja: 'ノードによるレポートの作成と確認を待っています…',
  });
  const subscriber = subscriberOf(before.honest.name);
  const confirmers = (now: LabObservation): Promise<readonly string[]> =>
    confirmersOf(lab, { subscriber, month: name, start: recordsIn(before), end: recordsIn(now) });
  const after = await pollUntil(
    lab,
    signal,
    async (now) => certificateSince(arrived, now.honest) !== null && (await confirmers(now)).length > 0,
  );
  const { en, ja } = listOf(await confirmers(after));
  const command = `taactl report get ${subscriber} ${name}`;
  return {
    ending: 'goesOn',
    sentences: [
      {
        en: `One node derived the report of ${before.honest.name} from the log, and ${en} confirmed it by deriving the same bytes. The skipped days appear in it as time without a certificate.`,
        ja: `1 台のノードがログから ${before.honest.name} の月次レポートを作成し、${ja}が同じ内容を独立に作成して確認しました。飛ばした日は、証明書のない期間として載っています。`,
      },
      {
        en: `Open it on the page Reports, or write it as a PDF: ${command} --language en`,
        ja: `「レポート」のページで開くか、次のコマンドで PDF に書き出せます：${command} --language ja`,
      },
    ],
  };
}

async function confirmersOf(
  { cluster }: Laboratory,
  wanted: {
    readonly subscriber: string;
    readonly month: string;
    readonly start: number;
    readonly end: number;
  },
): Promise<readonly string[]> {
  const { subscriber, month, start, end } = wanted;
  const query = { filter: { type: 'reportConfirmed' }, start, end, limit: 256 };
  return (await findRecords(openLog(cluster.operator), query)).flatMap(({ leaf }) => {
    const record = recordAs('reportConfirmed', recordOf(leaf));
    return record?.subscriber === subscriber && record.month === month ? (record.node ?? []) : [];
  });
}
