/** Reads from the log the earlier facts about keys and wrong clocks that the replicated state lacks after an upgrade to state machine version 10. */

import { bodyOf } from '../auditor/evidence/doubts-from-log.js';
import { scanning, WHOLE_LOG } from '../auditor/scanning.js';
import { commonOf, fieldsOf } from '#state-machine/records/index.js';
import { DATING_TOLERANCE } from '#evidence/certificate/dating.js';
import type { ClockHistory } from '#evidence/doubts/earlier-versions/clock-history.js';
import type { DoubtsInLog } from '#evidence/doubts/doubts-in-log.js';
import { EarlierClocks, earlierClockRecordTypes } from '#evidence/doubts/earlier-versions/earlier-clocks.js';
import { instantIn } from '#evidence/doubts/record-fields.js';
import type { ClusterOrigin } from '#evidence/doubts/written-times.js';
import { introducesFeature } from '#evidence/features.js';
import { recordsAt, recordsOf, type NumberedRecord } from './past-records.js';
import type { Log } from '../cluster-client/log/log.js';

/** @returns null if the log was never raised to that version */
export async function missingClockHistory(
  log: Log,
  found: DoubtsInLog,
  origin: ClusterOrigin,
): Promise<ClockHistory | null> {
  const raises = await recordsOf(log, { type: 'versionRaised' });
  const [raised, raise] =
    raises.find(([, one]) => introducesFeature(fieldsOf('versionRaised', one).version, 'keyDoubts')) ?? [];
  if (raised === undefined || raise === undefined || found.recorded === null) return null;
  let records: readonly NumberedRecord[] = [];
  for (const type of earlierClockRecordTypes) records = [...records, ...(await recordsOf(log, { type }))];
  const failing = records.flatMap(([leaf, record]) =>
    leaf < raised && commonOf(record).type === 'wrongTime' ? (commonOf(record).device ?? []) : [],
  );
  const period = { from: 0n, to: (instantIn(raise, 'time') ?? 0n) + DATING_TOLERANCE };
  for (const device of new Set(failing)) {
    const audits = await scanning(log, WHOLE_LOG).audits({ device, period, failed: true });
    const byToken = audits.filter(({ verdict, unitKey }) => verdict === 'fail' && unitKey !== '');
    records = [...records, ...(await recordsAt(log, byToken))];
  }
  const earlier = new EarlierClocks(origin);
  for (const [leaf, record] of records.toSorted(([a], [b]) => a - b)) earlier.inspect(leaf, record);
  for (const hash of found.keys.unreadUnits(raised)) found.keys.learnUnits(hash, await bodyOf(log, hash));
  return earlier.missing(found.recorded, found.keys.holdings(raised));
}
