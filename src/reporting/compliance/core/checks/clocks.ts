/** Compliance checks on the TAA's own clocks and on the audited clocks. */

import { conditionOf, isCertified } from '#state-machine/audits/device-condition.js';
import { FINAL_LIST_DAYS, taiFromDate } from '#base/time/leap-table.js';
import { NS_PER_S, HOUR_S, DAY_S } from '#base/time/types.js';
import { MAX_INTERVALS_APART } from '#evidence/moment/audits.js';
import { servedDevices, type DeviceFacts } from '../cluster-facts.js';
import {
  amber,
  dateOf,
  MAX_NAMED_ITEMS,
  finding,
  green,
  millisecondsOf,
  perNodeCheck,
  policyChange,
  policyRecord,
  red,
  signedBy,
  abbreviatedList,
  YEAR,
  type Check,
  type CriterionFinding,
  type CheckContext,
} from '../finding.js';
import { signaturesIn } from '../entry-history.js';
import type { PastRecord } from '../past-records.js';
import { RESTART } from '../remedies.js';
import { carriedByStandard } from './holdover.js';

/** How many recent comparisons are searched. Monitors and the host clock are compared too, some more often than the reference. */
const COMPARISONS = 128;
const levels: Readonly<Record<string, CriterionFinding['colour']>> = { ok: 'green', alarm: 'amber' };

export const clocksTraceable = perNodeCheck((context, { id }) => {
  const { past, now } = context;
  const remedy = ['taactl clock status', 'taactl clock sources'];
  const record = past.newestWhere(
    { type: 'clockComparison', node: id },
    COMPARISONS,
    ({ fields }) => fields('clockComparison').role === 'reference',
  );
  const carried = carriedByStandard(context, id, record);
  if (carried !== null) return [carried];
  if (record === undefined || now - record.time > HOUR_S)
    return [
      red(
        'not compared with its reference in the last hour',
        '直近 1 時間に基準時刻源との比較記録がありません',
        {
          remedy,
        },
      ),
    ];
  const fields = record.fields('clockComparison');
  const { state } = fields;
  // A comparison may agree while the clock is latched by an earlier fault.
  if (state !== 'synchronised' && state !== 'holdover')
    return [
      red(
        `its clock is ${state}, and serves no time`,
        `TAA 時計が正常でないため（状態：${state}）、時刻配信を停止しています`,
        {
          records: [record],
          remedy,
        },
      ),
    ];
  const stated = `${fields.source} = ${millisecondsOf(fields.offset)} ± ${millisecondsOf(fields.uncertainty)}`;
  const colour = levels[fields.level] ?? 'red';
  return [finding(colour, `TAA clock − ${stated}`, `TAA 時計 − ${stated}`, { records: [record], remedy })];
});

export const clocksStopThemselves: Check = (context) => {
  const limit = millisecondsOf(context.facts.policy.taaStop);
  const more = { records: [policyRecord(context)] };
  return [
    green(
      `a node whose clock may be off by ${limit} measures nothing`,
      `時刻差が ${limit} を超えるおそれのある TAA 時計は、時刻監査を自動停止します`,
      more,
    ),
  ];
};

export const sourceNamed: Check = (context) => {
  const { sourceName: name, sourceOid: oid } = context.facts.policy;
  const changed = context.past.newest({ type: 'clusterPolicy' });
  // The name and the OID are declared by people, not observed. The genesis has a single signer.
  const signers = changed === undefined ? [] : signaturesIn(context.past)(changed).signers;
  const more = { records: [policyRecord(context)], remedy: [policyChange(context)], ...signedBy(signers) };
  if (context.facts.laboratory)
    return [
      amber(
        'a laboratory is not linked to UTC(NICT)',
        '実験環境のため、UTC(NICT) へのトレーサビリティはありません',
        {
          records: [{ leaf: 0 }],
        },
      ),
    ];
  return [
    oid === ''
      ? amber(
          `certificates name ${name} without an OID; put sourceOid into the policy`,
          `時刻差証明書に記載する基準時刻源 ${name} に OID がありません。ポリシーに sourceOid を設定してください`,
          more,
        )
      : green(
          `certificates name ${name}, ${oid}`,
          `時刻差証明書に基準時刻源 ${name}（${oid}）を明記しています`,
          more,
        ),
  ];
};

export const faultsRecorded: Check = ({ past }) => {
  const records = [past.newest({ type: 'clockTransition' }), past.newest({ type: 'nodeStarted' })];
  return [
    records.includes(undefined)
      ? red('no node has recorded its start and its clock', 'ノードの起動と時計の状態が記録されていません', {
          remedy: ['taactl status'],
        })
      : green(
          'starts of nodes and every change and anomaly of their clocks are on record, by node',
          'ノードの起動と、時計の状態変化・異常をノードごとに記録しています',
          { records },
        ),
  ];
};

/** How many comparisons are searched while cluster time stands still: about an hour's worth from three nodes. */
const MAX_COMPARISONS_WITHOUT_TIME = 1_024;

/**
 * The time of a leap-second check. A node checks at start-up, before it knows the time. If no leader knows it either, cluster time is 0 or
 * still that of the last run, so the check is dated by the first later comparison with a newer cluster time.
 */
function timeOfCheck({ past, now }: CheckContext, { leaf, time, fields }: PastRecord): number {
  const knewTime = fields('leapCheck').clock.best > 0n;
  if (now - time <= 2 * DAY_S || (knewTime && time > 0)) return time;
  return (
    past.firstWhere(
      { type: 'clockComparison' },
      leaf,
      MAX_COMPARISONS_WITHOUT_TIME,
      (next) => next.time > time,
    )?.time ?? (time > 0 ? time : now)
  );
}

export const leapSecondsChecked = perNodeCheck((context, { id }) => {
  const { past, now } = context;
  const record = past.newest({ type: 'leapCheck', node: id });
  const look = { records: [record], remedy: ['taactl clock leap show'] };
  const checked = record === undefined ? -Infinity : timeOfCheck(context, record);
  // A node checks when it starts.
  if (record === undefined || now - checked > 2 * DAY_S)
    return [
      red('no check for leap seconds in the last two days', '直近 2 日間にうるう秒の確認がありません', {
        ...look,
        remedy: [RESTART],
      }),
    ];
  const { fields } = record;
  if (fields('leapCheck').phase === 'doubtful')
    return [red('a midnight passed in doubt', 'うるう秒の有無が不明のまま月末を過ぎました', look)];
  const more = { ...look, remedy: ['taactl clock leap approve --file LEAP_SECONDS_LIST --source TEXT'] };
  if (fields('leapCheck').approved === false)
    return [
      red('its list of leap seconds is not the approved one', 'うるう秒表が承認されたものと異なります', more),
    ];
  const left = fields('leapCheck').daysLeft;
  if (left === FINAL_LIST_DAYS)
    return [
      finding(
        'green',
        'checks daily, by a list that never expires',
        'うるう秒の有無を毎日確認しています（うるう秒表は無期限）',
        look,
      ),
    ];
  const end = dateOf(checked + left * DAY_S);
  const [en, ja] = now > 0 ? [`on ${end}`, `${end} `] : [`in ${left} days`, `${left} 日後`];
  const colour = left < 0 ? 'red' : left < 30 ? 'amber' : 'green';
  return [
    finding(
      colour,
      `checks daily, by a list that ends ${en}`,
      `うるう秒の有無を毎日確認しています。うるう秒表の有効期限は ${ja}です`,
      more,
    ),
  ];
});

// ---- audited clocks ------------------------------------------------------------------------------------------------

const noDevice = red('no device is in service', '運用中の対象機器がありません', {
  remedy: ['taactl client register --client-cert TSA_CERTIFICATE --subscriber ID'],
});

const withDevices =
  (check: Check): Check =>
  (context) => {
    const devices = servedDevices(context.facts);
    return devices.length === 0 ? [noDevice] : check({ ...context, facts: { ...context.facts, devices } });
  };

const recentRecordCheck = (type: 'measurement' | 'certificate', en: string, ja: string): Check =>
  withDevices(({ past, now }) => {
    const record = past.newest({ type });
    const more = { records: [record], remedy: ['taactl client list'] };
    return [
      record === undefined || now - record.time > DAY_S
        ? red(`no ${en} in the last 24 hours`, `直近 24 時間に${ja}の記録がありません`, more)
        : green(
            `last ${en} on ${dateOf(record.time)}`,
            `${ja}を行っています（最終実施日 ${dateOf(record.time)}）`,
            more,
          ),
    ];
  });

const anyMeasured = recentRecordCheck('measurement', 'measurement of a device', '対象機器の計測');

/** Checks every device, because one measured device does not show that the others are served. */
export const devicesMeasured = withDevices((context) => {
  const { facts, past, now } = context;
  const found = anyMeasured(context);
  if (found.some(({ colour }) => colour !== 'green')) return found;
  const measurementOf = past.newestOfEach('measurement', facts.devices.length);
  const silent = facts.devices
    .filter(({ id, stopped }) => !stopped && now - (measurementOf(id)?.time ?? 0) > DAY_S)
    .map(({ id }) => id);
  const unusable = facts.devices
    .filter(({ id, stopped }) => !stopped && tsaFailureOf(measurementOf(id)) !== undefined)
    .map(({ id }) => id);
  const withoutToken = amber(
    `the last audit got no usable token from ${abbreviatedList(unusable)}`,
    `直近の時刻監査で使用できるトークンが得られなかった機器：${abbreviatedList(unusable)}`,
    { remedy: ['taactl client list'] },
  );
  const measured = unusable.length === 0 ? found : [...found, withoutToken];
  if (silent.length === 0) return measured;
  return [
    ...measured,
    amber(
      `not measured in the last 24 hours, and not stopped: ${abbreviatedList(silent)}`,
      `停止中でないのに直近 24 時間の計測がない機器：${abbreviatedList(silent)}`,
      {
        remedy: ['taactl client list'],
      },
    ),
  ];
});

export const certificatesIssued = recentRecordCheck('certificate', 'certificate', '時刻差証明書の発行');

/** Twice the maximum number of devices. */
const ACKNOWLEDGEMENTS = 8_192;

export const devicesStoppable = withDevices((context) => {
  const { devices } = context.facts;
  // A plain clock is never permitted to issue, so a stop would have nothing to stop.
  const withInterlock = devices.filter(({ byToken, lease }) => !byToken && lease > 0n);
  const without = abbreviatedList(devices.filter(({ byToken }) => byToken).map(({ id }) => id));
  const unstoppable = amber(
    `audited by token, without interlock: ${without}; the subscriber is told of a failure at once, and must stop the TSA itself`,
    `トークンで時刻監査を行っており、インターロックがない機器：${without}。不合格は直ちに通知しますが、TSA の停止は加入者が行う必要があります`,
  );
  if (withInterlock.length === 0 && without === '')
    return [
      green(
        'no device is permitted to issue, so none needs to be stopped',
        '発行を許可された機器がないため、停止の対象はありません',
        {},
      ),
    ];
  return [
    ...(withInterlock.length === 0 ? [] : stopsAcknowledged(context, withInterlock)),
    ...(without === '' ? [] : [unstoppable]),
  ];
});

/** A device counts as stoppable only if it has signed an acknowledgement of a stop. */
function stopsAcknowledged(
  { past, now }: CheckContext,
  devices: readonly DeviceFacts[],
): readonly CriterionFinding[] {
  const last = new Map<string, PastRecord>();
  for (const record of past.records({ type: 'stopAcknowledgement' }, ACKNOWLEDGEMENTS).toReversed())
    last.set(record.fields('measurement').device, record);
  const olderThan = (age: number): readonly string[] =>
    devices.map(({ id }) => id).filter((id) => now - (last.get(id)?.time ?? 0) > age);
  const drill = (ids: readonly string[]) => ({
    remedy: ids.slice(0, MAX_NAMED_ITEMS).map((id) => `taactl drill stop ${id}`),
  });
  const never = olderThan(YEAR);
  const soon = olderThan(YEAR - 30 * DAY_S);
  if (never.length > 0)
    return [
      red(
        `no stop acknowledged within a year: ${abbreviatedList(never)}; agree a time for one with the subscriber`,
        `過去 1 年間に停止の確認応答がない機器：${abbreviatedList(never)}。加入者と日時を調整のうえ、訓練を実施してください`,
        drill(never),
      ),
    ];
  if (soon.length > 0)
    return [
      amber(
        `the last stop is almost a year ago: ${abbreviatedList(soon)}`,
        `前回の停止からまもなく 1 年になる機器：${abbreviatedList(soon)}`,
        drill(soon),
      ),
    ];
  const { length } = devices;
  const records = devices.slice(0, MAX_NAMED_ITEMS).map(({ id }) => last.get(id));
  return [
    green(
      `every device with an interlock (${length}) acknowledged a stop within a year`,
      `停止機能（インターロック）を備えた全 ${length} 台について、過去 1 年以内に停止指示への確認応答を得ています`,
      { records },
    ),
  ];
}

/** Allows one extra second, because both times were rounded to the second. */
function isRecentFor({ interval, lease }: DeviceFacts, record: PastRecord | undefined, now: number): boolean {
  const longest = lease === 0n ? MAX_INTERVALS_APART * interval : lease;
  return record !== undefined && now - record.time <= Number(longest / NS_PER_S) + 1;
}

/** The error reason of an audit by token that got no usable token, and so measured nothing. */
const tsaFailureOf = (record: PastRecord | undefined): string | undefined =>
  record?.fields('measurement').tokenAudit?.failure;

/** Gives one finding per device. A stopped device issues nothing, whatever its clock says. */
export const devicesWithinLimit = withDevices(({ facts, past, now }) => {
  const certificateOf = past.newestOfEach('certificate', facts.devices.length);
  const measurementOf = past.newestOfEach('measurement', facts.devices.length);
  return facts.devices.map((device) => {
    const { id, stopped, limit, lease } = device;
    const record = certificateOf(id);
    const measured = measurementOf(id);
    const more = { records: [record], remedy: [`taactl client history ${id}`] };
    if (stopped) return amber(`${id} is ordered to stop`, `${id} は停止指示中です`, more);
    const tai = taiFromDate(now * 1_000);
    const condition = conditionOf(device, tai);
    if (condition === 'failed')
      return red(`${id} failed its last audit`, `${id} は直近の時刻監査に不合格でした`, {
        ...more,
        records: [measured],
      });
    if (condition === 'wrongSigner')
      return red(`${id} signed with an unregistered key`, `${id} は未登録の鍵で署名しました`, {
        ...more,
        records: [measured],
      });
    if (condition === 'held')
      return amber(`${id} is held after a recovery`, `${id} は復旧後の保留中です`, more);
    if (condition === 'suspended' || condition === 'compromised')
      return red(`${id} has no key in use`, `${id} には使用できる鍵がありません`, more);
    if (lease === 0n && !isCertified(device, tai))
      return red(
        `${id} has had no certificate for three intervals`,
        `${id} には監査間隔の 3 倍以内の証明書がありません`,
        more,
      );
    return !isCertified(device, tai)
      ? red(`${id} has no certificate whose lease runs`, `${id} にはリース期間内の証明書がありません`, more)
      : green(
          `${id} is certified within ±${millisecondsOf(limit)}`,
          `${id} は ±${millisecondsOf(limit)} 以内と証明されています`,
          more,
        );
  });
});

/** Ignores the verdict, because a failed audit also shows that faults are detected. */
export const everyDeviceMeasured = withDevices(({ facts, past, now }) => {
  const measurementOf = past.newestOfEach('measurement', facts.devices.length);
  return facts.devices.map((device) => {
    const { id, stopped } = device;
    const record = measurementOf(id);
    const more = { records: [record], remedy: [`taactl client history ${id}`] };
    return isRecentFor(device, record, now) && tsaFailureOf(record) === undefined
      ? green(`${id} is being measured`, `${id} は計測されています`, more)
      : finding(stopped ? 'amber' : 'red', `${id} is not being measured`, `${id} は計測されていません`, more);
  });
});

export const limitsWithinSecond = withDevices((context) => {
  const isWide = ({ limit }: DeviceFacts): boolean => limit > NS_PER_S;
  const wide = context.facts.devices.filter(isWide).map(({ id }) => id);
  const more = {
    records: [policyRecord(context)],
    remedy: [`taactl client set-policy ${wide[0] ?? ''} --limit 1s`],
  };
  return [
    wide.length === 0
      ? green(
          'every device is audited against one second or less',
          '全機器を ±1 秒以下の許容範囲で時刻監査しています',
          more,
        )
      : red(
          `audited against more than a second: ${abbreviatedList(wide)}`,
          `許容範囲が ±1 秒を超える機器：${abbreviatedList(wide)}`,
          more,
        ),
  ];
});
