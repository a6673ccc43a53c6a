/**
 * Checks that each TSA takes its time from the TAA. A measurement does not show that, because a TSA passes its audits with any accurate time
 * source. The log may lack the evidence although the TSA follows the TAA, so this check never reports a failure (red).
 */

import { DAY_S } from '#base/time/types.js';
import { servedDevices, type DeviceFacts } from '../cluster-facts.js';
import {
  about,
  amber,
  dateOf,
  green,
  remark,
  type Check,
  type CheckContext,
  type CriterionFinding,
} from '../finding.js';
import { secondsOf, type PastRecord } from '../past-records.js';

/** A node records its NTP responses after midnight UTC, so the first record may come a day after the first request. Unit: s. */
const FIRST_RECORD_WITHIN = 2 * DAY_S;
/** Tolerates one more day without a record. Unit: s. */
const MAX_NTP_AGE = FIRST_RECORD_WITHIN + DAY_S;
/** Twice the maximum number of devices. */
const RECORDS = 8_192;

/** A plain clock has no lease, and is no TSA. */
const isRunningTsa = ({ byToken, lease, stopped, lastSequence }: DeviceFacts): boolean =>
  (byToken || lease > 0n) && !stopped && lastSequence > 0;

const lastResponseOf = ({ fields }: PastRecord): number => secondsOf(fields('ntpServed').last);

/** For each device that a node has answered within MAX_NTP_AGE, the record with the last response. */
function recentNtpRecords({ facts, past, now }: CheckContext): ReadonlyMap<string, PastRecord> {
  // Each node writes one record a day for each device, and the period touches one more day than it is long.
  const most = facts.members.length * facts.devices.length * (MAX_NTP_AGE / DAY_S + 1);
  const recent = past
    .records({ type: 'ntpServed' }, most)
    .filter((record) => now - lastResponseOf(record) <= MAX_NTP_AGE)
    .sort((a, b) => lastResponseOf(a) - lastResponseOf(b));
  return new Map(recent.map((record) => [record.fields('ntpServed').device, record]));
}

/** The newest record of this type for each device that has one. */
function newestByDevice(
  { past }: CheckContext,
  type: 'registration' | 'ntpKeyIssued',
): ReadonlyMap<string, PastRecord> {
  const oldestFirst = past.records({ type }, RECORDS).toReversed();
  return new Map(oldestFirst.map((record) => [record.reader.text('device'), record]));
}

/**
 * Returns a function that finds the record from which a TSA counts as new: its registration, or its first measurement if it has NTP keys
 * and was started later. The function returns undefined for an older TSA.
 */
function recentStartsIn(context: CheckContext): (device: string) => PastRecord | undefined {
  const { past, now } = context;
  const registrations = newestByDevice(context, 'registration');
  const keys = newestByDevice(context, 'ntpKeyIssued');
  return (device) => {
    const registration = registrations.get(device);
    const start =
      registration !== undefined && keys.has(device)
        ? past.firstWhere({ type: 'measurement', device }, registration.leaf, 1, () => true)
        : registration;
    return start !== undefined && now - start.time < FIRST_RECORD_WITHIN ? start : undefined;
  };
}

function servedByNtp(record: PastRecord): CriterionFinding {
  const date = dateOf(lastResponseOf(record));
  return green(
    `takes time from the TAA by NTP; a node last answered its key on ${date}`,
    `NTP で時刻を配信しています（記録上の最終配信日 ${date}）`,
    { records: [record] },
  );
}

/** The SDK answers in TAI when it takes its time over its session. A TSA with its own clock can do so too, and no node sees that. */
function statedByTsa(measurement: PastRecord): CriterionFinding {
  const date = dateOf(measurement.time);
  return green(
    `answered the audit of ${date} in TAI, the timescale that its session distributes; this is only the TSA's own statement`,
    `${date} の時刻監査に、TAA が接続を通じて配信する時刻系（TAI）で応答しています（TSA 自身の申告）`,
    { records: [measurement], basis: 'declared' },
  );
}

const tooNew = (start: PastRecord): CriterionFinding =>
  remark(
    'not judged in its first two days, because nodes record NTP only after midnight UTC',
    '利用開始から 2 日以内のため、判定の対象外です（NTP による配信は UTC の 0 時以降に記録されます）',
    { records: [start] },
  );

const onlyMeasured = (device: string, measurement: PastRecord | undefined): CriterionFinding =>
  amber(
    'the log shows measurements, but not that it takes time from the TAA; give the subscriber NTP keys for its clock',
    '計測の記録はありますが、時刻配信の記録がありません。加入者に NTP 鍵を渡し、TAA との時刻同期を依頼してください',
    { records: [measurement], remedy: [`taactl client ntp-keys ${device}`] },
  );

/** Gives one finding for each running TSA. */
export const timeDistributed: Check = (context) => {
  const { facts, past } = context;
  const devices = servedDevices(facts);
  const tsas = devices.filter(isRunningTsa);
  if (tsas.length === 0) return [];
  const ntpRecords = recentNtpRecords(context);
  const measurementOf = past.newestOfEach('measurement', devices.length);
  const recentStartOf = recentStartsIn(context);
  const judge = (device: string): CriterionFinding => {
    const served = ntpRecords.get(device);
    if (served !== undefined) return servedByNtp(served);
    const measurement = measurementOf(device);
    if (measurement?.fields('measurement').timescale === 'tai') return statedByTsa(measurement);
    const start = recentStartOf(device);
    return start === undefined ? onlyMeasured(device, measurement) : tooNew(start);
  };
  return tsas.map(({ id }) => about(id, judge(id)));
};
