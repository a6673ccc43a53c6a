/**
 * Checks that notices reached the subscribers. Only delivery records prove that: the replicated state also marks a notice as done if it was
 * refused, has expired, or predates the subscriber's first contact.
 */

import { shellQuote } from '#base/safe-text.js';
import { readDeliveryResult, type DeliveryResult } from '../../../history/deliveries.js';
import { EVERYBODY } from '#state-machine/register/entry.js';
import { subscribersOf } from '../cluster-facts.js';
import { fieldsOf, lastStepOf } from '../entry-history.js';
import {
  amber,
  dateOf,
  MAX_NAMED_ITEMS,
  finding,
  green,
  sinceVersion6,
  abbreviatedList,
  YEAR,
  type CriterionFinding,
  type CheckContext,
} from '../finding.js';
import type { PastRecord } from '../past-records.js';
import { explainedAfter, incidentCommands } from './incidents.js';
import { DAY_S } from '#base/time/types.js';

/** How many notice, delivery and registration records are read. If a year has more, only the newest are judged. */
const RECORDS = 8_192;
/** How long a notice can be resent. */
const RESEND_PERIOD = 30 * DAY_S;

export const noSubscriber = amber('there is no subscriber yet', '加入者が未登録です');

export const deliveryKey = (notice: number, subscriber: string): string => `${notice} ${subscriber}`;

interface Attempts {
  /** By `deliveryKey`. */
  readonly delivered: ReadonlyMap<string, PastRecord>;
  readonly refused: ReadonlySet<string>;
  /** The newest outcome at each contact that subscribers have now. */
  readonly latest: readonly DeliveryResult[];
  /** The first leaf that was read; the outcome of earlier notices is unknown. */
  readonly start: number;
}

export function deliveryAttempts({ facts, past }: CheckContext): Attempts {
  const records = past.records({ type: 'noticesSent' }, RECORDS).toReversed();
  const details = new Map(facts.subscribers.map((subscriber) => [subscriber.id, subscriber.details]));
  const delivered = new Map<string, PastRecord>();
  const refused = new Set<string>();
  const latest = new Map<string, DeliveryResult>();
  for (const record of records)
    for (const result of record.reader.maps('results', readDeliveryResult)) {
      const { notice, subscriber, contact, outcome } = result;
      if (outcome === 'delivered') delivered.set(deliveryKey(notice, subscriber), record);
      if (outcome === 'refused') refused.add(deliveryKey(notice, subscriber));
      if (outcome !== 'deferred' && details.get(subscriber) === result.details)
        latest.set(`${contact} ${subscriber}`, result);
    }
  return {
    delivered,
    refused,
    latest: [...latest.values()],
    start: records.length < RECORDS ? 0 : (records[0]?.leaf ?? 0),
  };
}

/** Maps each subscriber to the leaf of its first device registration (0 if too old). Earlier notices were not meant for it. */
function firstRegistrations({ facts, past }: CheckContext): ReadonlyMap<string, number> {
  const leaves = new Map(
    past
      .records({ type: 'registration' }, RECORDS)
      .map(({ fields, leaf }) => [fields('registration').device, leaf]),
  );
  const first = new Map<string, number>();
  for (const { id, subscriber } of facts.devices)
    first.set(subscriber, Math.min(leaves.get(id) ?? 0, first.get(subscriber) ?? Infinity));
  return first;
}

/** By subscriber, the notices of the last year that none of its contacts has accepted; oldest first. */
function undelivered(
  context: CheckContext,
  { delivered, start }: Attempts,
): ReadonlyMap<string, readonly PastRecord[]> {
  const since = firstRegistrations(context);
  const lacking = new Map<string, PastRecord[]>([...since.keys()].sort().map((id) => [id, []]));
  for (const notice of context.past.records({ type: 'notice' }, RECORDS).toReversed()) {
    const { leaf, time, fields } = notice;
    if (leaf < start || context.now - time > YEAR) continue;
    for (const id of fields('notice').subscribers ?? since.keys())
      if (leaf > (since.get(id) ?? Infinity) && !delivered.has(deliveryKey(leaf, id)))
        lacking.get(id)?.push(notice);
  }
  return lacking;
}

/** Whether an expired notice is made up for by an incident that names the subscriber and files the letter sent instead. */
const isMadeUpFor = (context: CheckContext, subscriber: string, { leaf, time }: PastRecord): boolean =>
  explainedAfter(context, leaf).some(
    (incident) =>
      lastStepOf(incident).time >= time + RESEND_PERIOD &&
      fieldsOf(incident).subscribers?.some((id) => id === subscriber || id === EVERYBODY),
  );

type Fault = 'noContact' | 'lost' | 'refusing' | 'late' | 'lapsed' | 'onItsWay';

const sentences: Readonly<Record<Fault, readonly [en: string, ja: string]>> = {
  noContact: ['no contact is known of', '連絡先が未登録の加入者'],
  lost: [
    'a notice was refused or never sent, and has not reached',
    '通知が拒否されたか未送信で、届いていない加入者',
  ],
  refusing: ['a contact refuses notices of', '連絡先が通知を拒否している加入者'],
  late: [
    'a notice has not arrived after a day, or a refusal, at',
    '1 日以上経っても、または再送しても通知が届いていない加入者',
  ],
  lapsed: [
    'a notice never arrived and is too old to be sent again; file the letter by which you told',
    '通知が届かないまま再送期限を過ぎました。別途連絡した文書を登録してください。対象の加入者',
  ],
  onItsWay: ['a notice is on its way to', '通知を送信中の加入者'],
};

interface Case {
  readonly fault: Fault;
  readonly subscriber: string;
  /** The oldest notice affected. */
  readonly notice: PastRecord | undefined;
}

function casesOf(context: CheckContext, attempts: Attempts): readonly Case[] {
  const contactsOf = new Map(context.facts.subscribers.map(({ id, contacts }) => [id, contacts]));
  const refusing = new Set(
    attempts.latest.flatMap(({ subscriber, outcome }) => (outcome === 'refused' ? [subscriber] : [])),
  );
  return [...undelivered(context, attempts)].flatMap(([subscriber, notices]) => {
    const contacts = contactsOf.get(subscriber) ?? [];
    const lapsed = notices.find(
      (notice) => context.now - notice.time >= RESEND_PERIOD && !isMadeUpFor(context, subscriber, notice),
    );
    const notice = notices.find(({ time }) => context.now - time < RESEND_PERIOD);
    const faultNow = (): Fault | null => {
      if (contacts.length === 0) return 'noContact';
      if (notice !== undefined && notice.leaf < Math.min(...contacts)) return 'lost';
      if (refusing.has(subscriber)) return 'refusing';
      if (notice === undefined) return null;
      return context.now - notice.time > DAY_S || attempts.refused.has(deliveryKey(notice.leaf, subscriber))
        ? 'late'
        : 'onItsWay';
    };
    const fault = faultNow();
    return [
      ...(fault === null ? [] : [{ fault, subscriber, notice }]),
      ...(lapsed === undefined ? [] : [{ fault: 'lapsed', subscriber, notice: lapsed } as const]),
    ];
  });
}

function remedyOf({ fault, subscriber, notice }: Case): readonly string[] {
  const id = shellQuote(subscriber);
  const again = notice === undefined ? '' : ` --again ${notice.leaf}`;
  switch (fault) {
    case 'noContact':
      return [`taactl subscriber set ${id} --name COMPANY --email ADDRESS${again}`];
    case 'lost':
    case 'refusing':
      return [`taactl subscriber set ${id} --email ADDRESS${again}`];
    case 'late':
      return [`taactl subscriber show ${id}`];
    case 'lapsed':
      return incidentCommands(` --subscriber ${id}`);
    case 'onItsWay':
      return [];
  }
}

function findingOf(fault: Fault, cases: readonly Case[]): CriterionFinding {
  const [en, ja] = sentences[fault];
  const who = abbreviatedList(cases.map(({ subscriber }) => subscriber));
  const shown = cases.slice(0, MAX_NAMED_ITEMS);
  const oldest = Math.min(...cases.map(({ notice }) => notice?.time ?? Infinity));
  const since = Number.isFinite(oldest) ? dateOf(oldest) : null;
  return finding(
    fault === 'onItsWay' ? 'amber' : 'red',
    `${en} ${who}${since === null ? '' : ` (since ${since})`}`,
    `${ja}：${who}${since === null ? '' : `（${since} 以降）`}`,
    { records: [...new Set(shown.map(({ notice }) => notice))], remedy: shown.flatMap(remedyOf) },
  );
}

export const subscribersTold = sinceVersion6((context) => {
  const { length } = subscribersOf(context.facts);
  if (length === 0) return [noSubscriber];
  const attempts = deliveryAttempts(context);
  const cases = casesOf(context, attempts);
  if (cases.length > 0)
    return [...new Set(cases.map(({ fault }) => fault))].map((fault) =>
      findingOf(
        fault,
        cases.filter((one) => one.fault === fault),
      ),
    );
  return [
    green(
      `every subscriber (${length}) has a contact, and no notice of the last year is outstanding`,
      `全加入者（${length} 者）の連絡先を登録済みで、過去 1 年間に未達の通知はありません`,
      { records: [context.past.newest({ type: 'subscriber' }), [...attempts.delivered.values()].at(-1)] },
    ),
  ];
});
