/** What state and log show of what subscribers were told and given. */

import { hexOf } from '../../../base/bytes.js';
import { asText } from '../../../base/cbor-reader.js';
import { readNoticeSent } from '../../../authority/testimony-reading.js';
import { beginningOf, formatMonth, monthAt } from '../../../time/month.js';
import { NS_PER_S } from '../../../time/types.js';
import { subscribersOf, type SubscriberFacts } from '../cluster-facts.js';
import {
  amber,
  dateOf,
  DAY,
  FEW,
  finding,
  green,
  policyChange,
  policyRecord,
  red,
  sinceVersion6,
  someOf,
  word,
  type Finding,
  type Scene,
} from '../finding.js';
import type { PastRecord } from '../past.js';

const daysOf = (ns: bigint): number => Math.floor(Number(ns / NS_PER_S) / DAY);

/** The criteria name no number. With less, nobody could move to another service. */
const LEAST_TERMINATION_DAYS = 30;

export const noticePeriodsEnforced = sinceVersion6((scene) => {
  const { suspensionNotice, terminationNotice } = scene.facts.policy;
  const [pause, end] = [daysOf(suspensionNotice), daysOf(terminationNotice)];
  return [
    finding(
      pause < 1 || end < LEAST_TERMINATION_DAYS ? 'amber' : 'green',
      `save in an emergency, a suspension is refused without ${pause} days' notice, the end of the service without ${end}`,
      `緊急時を除き、一時停止は ${pause} 日前、終了は ${end} 日前の通知がなければ拒否されます`,
      { records: [policyRecord(scene)], remedy: [policyChange(scene)] },
    ),
  ];
});

const noSubscriber = amber('there is no subscriber yet', 'まだ加入者がいません');

/** Of notices, and of records of their delivery. */
const LATEST = 256;
/** As long as a notice is owed. */
const OWED = 30 * DAY;

const contactsOf = ({ facts }: Scene): ReadonlyMap<string, SubscriberFacts> =>
  new Map(facts.subscribers.map((subscriber) => [subscriber.id, subscriber]));

const setContact = ([id = '']: readonly string[]) => ({
  remedy: [`taactl subscriber set ${word(id)} --name NAME --email ADDRESS`],
});

/** Subscribers one of whose present contacts has refused the last notice. */
function refusing(scene: Scene): ReadonlySet<string> {
  const known = contactsOf(scene);
  const last = new Map<string, string | null>();
  for (const { fields } of scene.past.records({ type: 'noticesSent' }, LATEST).toReversed())
    for (const { subscriber, details, contact, outcome } of fields.maps('results', readNoticeSent))
      if (outcome !== 'deferred' && known.get(subscriber)?.details === hexOf(details))
        last.set(`${contact} ${subscriber}`, outcome === 'refused' ? subscriber : null);
  return new Set([...last.values()].filter((subscriber) => subscriber !== null));
}

/** Subscribers for whom a notice has been waiting for more than a day. */
function waiting(scene: Scene): readonly string[] {
  const old = scene.past
    .records({ type: 'notice' }, LATEST)
    .filter(({ time }) => scene.now - time > DAY && scene.now - time < OWED)
    .map(({ leaf, fields }) => ({
      leaf,
      to: fields.optionalArray('subscribers', (id, path) => asText(id, {}, path)),
    }));
  return scene.facts.subscribers
    .filter(({ id, contacts }) =>
      old.some(({ leaf, to }) => Math.min(...contacts) <= leaf && to?.includes(id) !== false),
    )
    .map(({ id }) => id)
    .sort();
}

/** Whom a subscriber names, of its own staff or not, fetches its audits, the clock's state and the documents for subscribers. */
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
          `every subscriber (${all.length}) has somebody who can fetch this`,
          `全 ${all.length} 加入者に、これを取得できる担当者がいます`,
          {
            records: named.slice(0, FEW).map(({ name }) => past.newest({ type: 'person', person: name })),
          },
        )
      : amber(
          `nobody can fetch this for ${someOf(without)}`,
          `これを取得できる担当者がいない加入者：${someOf(without)}`,
          {
            remedy: [`taactl person register SUBSCRIBER_CERTIFICATE --subscriber ${word(without[0] ?? '')}`],
          },
        ),
  ];
});

export const subscribersTold = sinceVersion6((scene) => {
  const [known, all] = [contactsOf(scene), subscribersOf(scene.facts)];
  if (all.length === 0) return [noSubscriber];
  const without = all.filter((id) => (known.get(id)?.contacts.length ?? 0) === 0);
  const [late, refused] = [waiting(scene), [...refusing(scene)].sort()];
  const faults: readonly (readonly [readonly string[], Finding])[] = [
    [
      without,
      red(
        `no contact is known of ${someOf(without)}`,
        `連絡先のない加入者：${someOf(without)}`,
        setContact(without),
      ),
    ],
    [
      refused,
      red(
        `a contact refuses notices: ${someOf(refused)}`,
        `連絡先が通知を拒否した加入者：${someOf(refused)}`,
        setContact(refused),
      ),
    ],
    [
      late,
      red(
        `notices have waited a day for ${someOf(late)}`,
        `通知が 1 日以上届いていない加入者：${someOf(late)}`,
        { remedy: ['taactl subscriber list'] },
      ),
    ],
  ];
  const found = faults.flatMap(([who, fault]) => (who.length > 0 ? [fault] : []));
  const records = [
    scene.past.newest({ type: 'subscriber' }),
    scene.past.records({ type: 'noticesSent' }, LATEST)[0],
  ];
  return found.length > 0
    ? found
    : [
        green(
          `every subscriber (${all.length}) has a contact, and no notice is late`,
          `全 ${all.length} 加入者に連絡先があり、遅れている通知はありません`,
          { records },
        ),
      ];
});

/** Reports are made on their day, and confirmed and sent soon after. */
const REPORT_GRACE = 2 * DAY;

export const reportsDelivered = sinceVersion6((scene) => {
  const { facts, now } = scene;
  const dueOn = (month: number): number =>
    Number(beginningOf(month + 1)) + (facts.policy.reportDay - 1) * DAY;
  const previous = monthAt(BigInt(now)) - 1;
  const month = now > dueOn(previous) + REPORT_GRACE ? previous : previous - 1;
  const owed = subscribersBefore(scene, Number(beginningOf(month + 1)));
  const name = formatMonth(month);
  if (owed.length === 0)
    return [amber('no monthly report has been due yet', 'まだ月次レポートの期日が来ていません')];
  const confirmed = confirmedReports(scene, name);
  const delivered = deliveries(scene, Math.min(...[...confirmed.values()].map(({ leaf }) => leaf)));
  const lacking = owed.filter((id) => !confirmed.has(id));
  // Its notice is the record behind the one that confirms it.
  const untold = [...confirmed].filter(
    ([id, { leaf }]) => owed.includes(id) && !delivered.has(`${leaf + 1} ${id}`),
  );
  const [first] = untold;
  const due = dateOf(dueOn(month));
  if (lacking.length > 0)
    return [
      red(
        `no confirmed report on ${name}, due on ${due}: ${someOf(lacking)}`,
        `${name} のレポート（期日 ${due}）が未確定の加入者：${someOf(lacking)}`,
        { remedy: ['taactl report list'] },
      ),
    ];
  if (first !== undefined) {
    const who = someOf(untold.map(([id]) => id));
    const remedy = [`taactl subscriber set ${word(first[0])} --email ADDRESS --again ${first[1].leaf + 1}`];
    return [
      red(`the report on ${name} has not reached ${who}`, `${name} のレポートが届いていない加入者：${who}`, {
        remedy,
      }),
    ];
  }
  const records = [...confirmed]
    .slice(0, FEW)
    .flatMap(([id, record]) => [record, delivered.get(`${record.leaf + 1} ${id}`)]);
  return [
    green(
      `the reports on ${name} are confirmed and kept, and a contact of each subscriber has its notice (${owed.length})`,
      `${name} のレポート ${owed.length} 件を確定・保管し、その通知が各加入者の連絡先に届いています`,
      { records },
    ),
  ];
});

/** Records of deliveries in two months. */
const DELIVERIES = 8_192;

/** Where a delivery is on record, by notice and subscriber. The state does not say: it also settles what never arrived. */
function deliveries({ past }: Scene, start: number): ReadonlyMap<string, PastRecord> {
  const records = Number.isFinite(start) ? past.records({ type: 'noticesSent' }, DELIVERIES, start) : [];
  return new Map(
    records.flatMap((record) =>
      record.fields
        .maps('results', readNoticeSent)
        .filter(({ outcome }) => outcome === 'delivered')
        .map(({ notice, subscriber }) => [`${notice} ${subscriber}`, record] as const),
    ),
  );
}

/** Those with a device that was registered before then. One that is not among the latest registrations is taken to be. */
function subscribersBefore({ facts, past }: Scene, time: number): readonly string[] {
  const later = past.records({ type: 'registration' }, LATEST).filter((record) => record.time >= time);
  const young = new Set(later.map(({ fields }) => fields.text('device')));
  return subscribersOf({ ...facts, devices: facts.devices.filter(({ id }) => !young.has(id)) });
}

/** By subscriber, the first: a correction that is under way does not undo it. A single node confirms its own. */
function confirmedReports({ facts, past }: Scene, month: string): ReadonlyMap<string, PastRecord> {
  const type = facts.members.length === 1 ? 'report' : 'reportConfirmed';
  const records = past.records({ type }, LATEST + 3 * subscribersOf(facts).length);
  return new Map(
    records
      .filter(({ fields }) => fields.text('month') === month)
      .map((record) => [record.fields.text('subscriber'), record]),
  );
}
