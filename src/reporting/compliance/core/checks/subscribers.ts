/** Compliance checks on notice periods, subscribers' access and the delivery of monthly reports. */

import { shellQuote } from '#base/safe-text.js';
import { beginningOf, formatMonth, monthAt } from '#base/time/month.js';
import { NS_PER_S, DAY_S } from '#base/time/types.js';
import { subscribersOf } from '../cluster-facts.js';
import {
  amber,
  dateOf,
  MAX_NAMED_ITEMS,
  finding,
  green,
  policyChange,
  policyRecord,
  red,
  sinceVersion6,
  abbreviatedList,
  type CheckContext,
} from '../finding.js';
import type { PastRecord } from '../past-records.js';
import { deliveryAttempts, deliveryKey, noSubscriber } from './notices.js';

const daysOf = (ns: bigint): number => Math.floor(Number(ns / NS_PER_S) / DAY_S);

/** The criteria give no number. With less notice, a subscriber could not move to another service. */
const LEAST_TERMINATION_DAYS = 30;

export const noticePeriodsEnforced = sinceVersion6((context) => {
  const { suspensionNotice, terminationNotice } = context.facts.policy;
  const pause = daysOf(suspensionNotice);
  const end = daysOf(terminationNotice);
  const isShort = pause < 1 || end < LEAST_TERMINATION_DAYS;
  const [en, ja] = isShort
    ? [
        `; the policy should ask for at least 1 and ${LEAST_TERMINATION_DAYS}`,
        `。それぞれ 1 日、${LEAST_TERMINATION_DAYS} 日以上に設定してください`,
      ]
    : ['', ''];
  return [
    finding(
      isShort ? 'amber' : 'green',
      `save in an emergency, a suspension is refused without ${pause} days' notice, the end of the service without ${end}${en}`,
      `緊急時を除き、一時停止は ${pause} 日前、終了は ${end} 日前までに通知しなければ実行できません${ja}`,
      { records: [policyRecord(context)], remedy: [policyChange(context)] },
    ),
  ];
});

/** How many recent registration and report records are read. */
const LATEST = 256;

/** Each subscriber needs a registered person (staff or not) who can fetch its audits, the clock state and its documents. */
export const subscribersHaveAccess = sinceVersion6(({ facts, past }) => {
  const all = subscribersOf(facts);
  if (all.length === 0) return [noSubscriber];
  const served = new Set(
    facts.people.flatMap(({ subscriber, suspended }) => (suspended ? [] : [subscriber])),
  );
  const without = all.filter((id) => !served.has(id));
  const named = facts.people.filter(({ subscriber, suspended }) => subscriber !== '' && !suspended);
  return [
    without.length === 0
      ? green(
          `every subscriber (${all.length}) has a person who can fetch the disclosed information`,
          `全加入者（${all.length} 者）について、開示情報を閲覧できる担当者を登録済みです`,
          {
            records: named
              .slice(0, MAX_NAMED_ITEMS)
              .map(({ name }) => past.newest({ type: 'person', person: name })),
          },
        )
      : amber(
          `nobody can fetch the disclosed information for ${abbreviatedList(without)}`,
          `開示情報を閲覧できる担当者が未登録の加入者：${abbreviatedList(without)}`,
          {
            remedy: without
              .slice(0, MAX_NAMED_ITEMS)
              .map((id) => `taactl person register SUBSCRIBER_CERTIFICATE --subscriber ${shellQuote(id)}`),
          },
        ),
  ];
});

/** The time allowed after the report day for confirming and sending the reports. */
const REPORT_GRACE = 2 * DAY_S;

export const reportsDelivered = sinceVersion6((context) => {
  const { facts, now } = context;
  const dueOn = (month: number): number =>
    Number(beginningOf(month + 1)) + (facts.policy.reportDay - 1) * DAY_S;
  const previous = monthAt(BigInt(now)) - 1;
  const month = now > dueOn(previous) + REPORT_GRACE ? previous : previous - 1;
  const owed = subscribersBefore(context, Number(beginningOf(month + 1)));
  const name = formatMonth(month);
  if (owed.length === 0)
    return [amber('no monthly report has been due yet', '月次レポートの提出期日がまだ到来していません')];
  const confirmed = confirmedReports(context, name);
  const { delivered } = deliveryAttempts(context);
  const lacking = owed.filter((id) => !confirmed.has(id));
  // A report's notice is the leaf directly after its confirmation.
  const untold = [...confirmed].filter(
    ([id, { leaf }]) => owed.includes(id) && !delivered.has(deliveryKey(leaf + 1, id)),
  );
  const [first] = untold;
  const due = dateOf(dueOn(month));
  if (lacking.length > 0)
    return [
      red(
        `no confirmed report on ${name}, due on ${due}: ${abbreviatedList(lacking)}`,
        `${name} の月次レポート（期日 ${due}）が未確定の加入者：${abbreviatedList(lacking)}`,
        { remedy: ['taactl report list'] },
      ),
    ];
  if (first !== undefined) {
    const who = abbreviatedList(untold.map(([id]) => id));
    const remedy = [
      `taactl subscriber set ${shellQuote(first[0])} --email ADDRESS --again ${first[1].leaf + 1}`,
    ];
    return [
      red(
        `the report on ${name} has not reached ${who}`,
        `${name} の月次レポートが届いていない加入者：${who}`,
        {
          remedy,
        },
      ),
    ];
  }
  const records = [...confirmed]
    .slice(0, MAX_NAMED_ITEMS)
    .flatMap(([id, record]) => [record, delivered.get(deliveryKey(record.leaf + 1, id))]);
  return [
    green(
      `the reports on ${name} are confirmed and kept, and a contact of each subscriber has its notice (${owed.length})`,
      `${name} の月次レポート ${owed.length} 件を確定・保管し、その通知が各加入者の連絡先に届いています`,
      { records },
    ),
  ];
});

/** Subscribers with a device registered before `time`. Devices missing from the latest registrations are assumed to be older. */
function subscribersBefore({ facts, past }: CheckContext, time: number): readonly string[] {
  const later = past.records({ type: 'registration' }, LATEST).filter((record) => record.time >= time);
  const young = new Set(later.map(({ fields }) => fields('registration').device));
  return subscribersOf({ ...facts, devices: facts.devices.filter(({ id }) => !young.has(id)) });
}

/** Each subscriber's first confirmed report, which a pending correction does not undo. A one-node cluster confirms its own. */
function confirmedReports({ facts, past }: CheckContext, month: string): ReadonlyMap<string, PastRecord> {
  const type = facts.members.length === 1 ? 'report' : 'reportConfirmed';
  const records = past.records({ type }, LATEST + 3 * subscribersOf(facts).length);
  return new Map(
    records
      .filter(({ fields }) => fields('reportConfirmed').month === month)
      .map((record) => [record.fields('reportConfirmed').subscriber, record]),
  );
}
