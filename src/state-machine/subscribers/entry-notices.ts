/**
 * Notices about the register: each version of the TAA policy, and the beginning, expected recovery and end of incidents. The beginning of
 * an automatically opened incident is announced by the notice about its cause; its recovery and end are announced here.
 */

import type { LeafIndex } from '#audit/types.js';
import { equalBytes } from '#base/bytes.js';
import { EVERYBODY, type Entry } from '../register/entry.js';
import { taiNs } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import { notify } from './outbox.js';
import { refuse, type CommandRefusal } from '../refusals.js';
import { markReportsAffectedSince } from './reports.js';
import type { State } from '../state.js';
import type { ApplyContext } from '../apply-context.js';

type Audience = readonly string[] | 'all';

const audienceOf = ({ kind, subscribers }: Pick<Entry, 'kind' | 'subscribers'>): Audience =>
  kind !== 'incident' ? [] : subscribers.includes(EVERYBODY) ? 'all' : subscribers;

/**
 * The subscribers of an incident whose cause is announced to all of them, so that all of them hear of its end. Before version 7 of the
 * state machine such an incident named nobody.
 */
export const allSubscribers = ({ version }: State): readonly string[] =>
  hasFeature(version, 'concernNotices') ? [EVERYBODY] : [];

function without({ devices, outbox }: State, these: Audience, those: Audience): Audience {
  if (those === 'all') return [];
  if (those.length === 0) return these;
  const named =
    these === 'all'
      ? [...[...devices.values()].map(({ device }) => device.subscriber), ...outbox.subscribers.keys()]
      : these;
  const left = new Set(those);
  return named.filter((subscriber) => !left.has(subscriber));
}

/**
 * Refuses a change that removes subscribers from an incident, because those who were notified of its beginning must be notified of its end.
 */
export function checkAudienceKept(entry: Entry, subscribers = entry.subscribers): CommandRefusal | null {
  const [notified, now] = [audienceOf(entry), audienceOf({ kind: entry.kind, subscribers })];
  const dropped =
    now === 'all' ? [] : notified === 'all' ? [EVERYBODY] : notified.filter((one) => !now.includes(one));
  return dropped.length === 0
    ? null
    : refuse(
        'ENTRY_NOT_ALLOWED',
        `subscribers who were told of this entry must be told of its end; name ${dropped.join(', ')} again`,
      );
}

const instantOrNone = (value: bigint | null) => (value === null ? undefined : taiNs(value));

const sinceOf = ({ since }: Entry, context: ApplyContext) => taiNs(since ?? context.time);

/** @param before null for a new entry */
export function notifyEntryChange(
  context: ApplyContext,
  before: Entry | null,
  now: Entry,
  leaf: LeafIndex,
): void {
  if (now.kind === 'taa-policy') notifyPracticeChange(context, before, now, leaf);
  else notifyIncidentChange(context, before, now, leaf);
}

/** The entry's first document is the newest version; `since` is when that version comes into force. */
function notifyPracticeChange(
  context: ApplyContext,
  before: Entry | null,
  now: Entry,
  leaf: LeafIndex,
): void {
  const [was, is] = [before?.documents[0], now.documents[0]];
  if (is === undefined || (was !== undefined && equalBytes(was, is))) return;
  notify(context, {
    kind: 'disclosureChanged',
    leaf,
    subscribers: 'all',
    facts: { from: sinceOf(now, context) },
  });
}

function notifyIncidentChange(
  context: ApplyContext,
  before: Entry | null,
  now: Entry,
  leaf: LeafIndex,
): void {
  const notified = before === null ? [] : audienceOf(before);
  const incident = String(now.number);
  const expected = instantOrNone(now.expected);
  const since = sinceOf(now, context);
  correctReports(context, before, now, leaf);
  if (now.closed !== null) {
    notify(context, {
      kind: 'incidentClosed',
      leaf,
      subscribers: notified,
      facts: { incident, since, until: context.time },
    });
    return;
  }
  const added = without(context.state, audienceOf(now), notified);
  notify(context, { kind: 'incidentOpened', leaf, subscribers: added, facts: { incident, since, expected } });
  if (now.expected !== before?.expected)
    notify(context, { kind: 'incidentChanged', leaf, subscribers: notified, facts: { incident, expected } });
}

/** An incident can be dated back, be extended to other subscribers, or turn out to be a mistake after its month was reported. */
function correctReports(context: ApplyContext, before: Entry | null, now: Entry, leaf: LeafIndex): void {
  const isAsBefore = before?.since === now.since && before.subscribers === now.subscribers;
  if (isAsBefore && now.outcome !== 'mistaken') return;
  for (const entry of [before ?? now, now])
    markReportsAffectedSince(context, leaf, audienceOf(now), sinceOf(entry, context));
}
