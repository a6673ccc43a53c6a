/**
 * Finds the wrong times that a device's clock may have written into tokens, from the faults that the device reported before state machine version 10.
 * Those versions put only the period of a `tokenFault` report in doubt, and made no doubt when the device reported that it had withheld wrong tokens.
 */

import type { CborMap } from '#base/cbor.js';
import { commonOf, fieldsOf } from '#state-machine/records/index.js';
import { wrongClockOfFault, wrongClockOfWithheld } from '#state-machine/unchecked-devices.js';
import { taiNs } from '#base/time/types.js';
import { decodeAnyDeviceReport } from '#evidence/device-reports.js';
import { OPEN_END } from '#evidence/doubts/doubt.js';
import { runsAfter } from '#evidence/doubts/failure-runs.js';
import type { ClusterOrigin, UnitClock } from '#evidence/doubts/written-times.js';
import { firstVersionWith } from '#evidence/features.js';
import { interlockIn } from '#evidence/interlock-report.js';
import type { EarlierWrongTimes } from './earlier-wrong-times.js';
import { recordsAt, recordsOf, withFields, type AuditRow } from './past-records.js';
import type { Log } from '../cluster-client/log/log.js';
import { scanning, WHOLE_LOG } from '../auditor/scanning.js';

/**
 * Only its record shows whether an audit ends a run, and a TSA may refuse probes for months. So after this many audits, only every such
 * audit is read, which can make the period a little too long.
 */
const STRIDE = 32;

/**
 * Replays the reports as if the device had a unit that does not record. A period is open if no audit has shown the clock right since.
 * @param raisedAt the leaf of the raise to version 10
 */
export async function timesOfEarlierReports(
  log: Log,
  device: string,
  raisedAt: number,
  origin: ClusterOrigin,
): Promise<readonly EarlierWrongTimes[]> {
  const reports = [
    ...(await recordsOf(log, { type: 'tokenFault', device })),
    ...(await recordsOf(log, { type: 'wrongTokens', device })),
  ].filter(([leaf]) => leaf < raisedAt);
  if (reports.length === 0) return [];
  const audits = await scanning(log, WHOLE_LOG).audits({
    device,
    period: { from: 0n, to: OPEN_END },
    failed: false,
  });
  const events = [...reports.map(([leaf, report]) => ({ leaf, report })), ...audits].sort(
    (a, b) => a.leaf - b.leaf,
  );
  const recordOfAudit = async (audit: AuditRow | undefined): Promise<CborMap> =>
    (await recordsAt(log, audit === undefined ? [] : [audit]))[0]?.[1] ?? new Map();

  const found: EarlierWrongTimes[] = [];
  let clocks: readonly UnitClock[] = [];
  const replay = (leaf: number, record: CborMap): void => {
    const after = runsAfter(clocks, leaf, record, origin, firstVersionWith.openLeaseRuns);
    clocks = after.clocks;
    // A device has one run at a time, so an open period is always the one that the next record continues or ends.
    for (const { since, until } of after.records) {
      const first = found.at(-1)?.until === OPEN_END ? found.pop()?.leaf : undefined;
      found.push({
        device,
        finding: 'report',
        leaf: first ?? leaf,
        since: taiNs(since),
        until: taiNs(until),
      });
    }
  };
  let lastAudit: AuditRow | undefined;
  let lastWithheld = 0n;
  let auditsSinceReport = 0;
  for (const [i, event] of events.entries()) {
    if ('report' in event) {
      const { leaf, report: record } = event;
      const { statement = new Uint8Array() } = fieldsOf('tokenFault', record);
      const report = decodeAnyDeviceReport(statement)?.report;
      const time = commonOf(record).time ?? 0n;
      if (report?.report === 'tokenFault') {
        const interlock = interlockIn(await recordOfAudit(lastAudit));
        replay(leaf, withFields(record, wrongClockOfFault(report, time, interlock)));
      } else if (report?.report === 'wrongTokens') {
        replay(leaf, withFields(record, wrongClockOfWithheld(report, time, lastWithheld)));
        lastWithheld = report.at;
      }
      auditsSinceReport = 0;
      continue;
    }
    lastAudit = event;
    auditsSinceReport++;
    const isLast = !('sequence' in (events[i + 1] ?? {}));
    const isRead = auditsSinceReport <= STRIDE || auditsSinceReport % STRIDE === 0 || isLast;
    // Failed audits have their own entries in the list for people.
    if (clocks.length > 0 && isRead && event.verdict !== 'fail')
      replay(event.leaf, await recordOfAudit(event));
  }
  return found.filter(({ leaf }) => leaf < raisedAt);
}
