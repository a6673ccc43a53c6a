/** Compliance checks on how the clocks get through an outage of the reference. */

import { NS_PER_S } from '#base/time/types.js';
import { amber, dateOf, green, millisecondsOf, perNodeCheck, YEAR } from '../finding.js';
import type { Check, CheckContext, CriterionFinding } from '../finding.js';
import { secondsOf, type PastRecord } from '../past-records.js';
import { MAX_REPORT_AGE } from './node-reports.js';

/** A clock in holdover reports every four minutes. Unit: s. */
const MAX_HOLDOVER_AGE = 600;

/** Rounded down: `81 minutes`, `72 hours`. */
function lengthOf(ns: bigint): readonly [en: string, ja: string] {
  const minutes = ns / (60n * NS_PER_S);
  return minutes < 180n
    ? [`${minutes} minutes`, `${minutes} 分`]
    : [`${minutes / 60n} hours`, `${minutes / 60n} 時間`];
}

/**
 * Amber while a frequency standard carries the node's clock: the standard was measured against UTC(NICT), but nothing checks it now.
 * @param compared the node's last comparison with its reference
 */
export function carriedByStandard(
  { past, now }: CheckContext,
  node: string,
  compared: PastRecord | undefined,
): CriterionFinding | null {
  const record = past.newest({ type: 'clockHoldover', node });
  if (record === undefined || now - record.time > MAX_HOLDOVER_AGE) return null;
  const { lastSample, at, servesUntil, halfWidth, standardPpb } = record.fields('clockHoldover');
  const changed = past.newest({ type: 'clockTransition', node });
  const { to = 'holdover', time = 0n } = changed?.fields('clockTransition') ?? {};
  const isOver =
    (compared !== undefined && compared.time >= secondsOf(at)) || (to !== 'holdover' && time >= at);
  if (standardPpb === undefined || isOver) return null;
  const age = lengthOf(at - lastSample);
  const left = lengthOf(servesUntil - at);
  const bound = millisecondsOf(halfWidth);
  return amber(
    `its reference has been silent for ${age[0]}; a frequency standard carries the clock within ±${bound}, for another ${left[0]}`,
    `基準時刻源が ${age[1]}応答していません。周波数標準器が時計を ±${bound} 以内に保っています（残り ${left[1]}）`,
    { records: [record], remedy: ['taactl clock status', 'taactl clock sources'] },
  );
}

/** States how long each clock would last without its reference, and how its last outage ended. Version 10 records both. */
export const holdoverAvailable: Check = perNodeCheck((context, { id }) => [
  ...availableHoldover(context, id),
  ...lastOutage(context, id),
]);

function availableHoldover({ past, now }: CheckContext, node: string): readonly CriterionFinding[] {
  const record = past.newest({ type: 'nodeReport', node });
  if (record === undefined || now - record.time > MAX_REPORT_AGE) return [];
  const { holdover } = record.fields('nodeReport');
  if (holdover === undefined) return [];
  const [en, ja] = lengthOf(holdover);
  const date = dateOf(record.time);
  return [
    green(
      `on ${date}, its clock would have served for ${en} without its reference`,
      `${date} 時点で、基準時刻源が途絶しても ${ja}は時刻配信を継続できる状態です`,
      { records: [record] },
    ),
  ];
}

/** A contradiction proposes a doubt, which the rows about clock faults follow up. */
function lastOutage({ past, now }: CheckContext, node: string): readonly CriterionFinding[] {
  const record = past.newest({ type: 'clockOutage', node });
  if (record === undefined || now - record.time > YEAR) return [];
  const { lastSample, comparison, contradicted } = record.fields('clockOutage');
  const days = [dateOf(secondsOf(lastSample)), dateOf(record.time)];
  const difference =
    comparison && `${millisecondsOf(comparison.offset)} ± ${millisecondsOf(comparison.uncertainty)}`;
  const [en, ja] =
    difference === undefined
      ? ['the clock had carried no time to compare', '比較できる時刻は保持されていませんでした']
      : [
          `carried time − reference = ${difference}${contradicted ? ', outside the stated bound' : ''}`,
          `保持した時刻 − 基準時刻源 = ${difference}${contradicted ? '（公称の範囲外）' : ''}`,
        ];
  return [
    green(
      `its last outage of the reference lasted from ${days[0]} to ${days[1]}; ${en}`,
      `基準時刻源の前回の途絶は ${days[0]} から ${days[1]} までです。${ja}`,
      { records: [record] },
    ),
  ];
}
