/**
 * What subscribers hear of the register: each version of the TAA policy, and beginning, expected recovery and end of the incidents that
 * concern them. One that began by itself is told by whatever caused it; its recovery and end are told here.
 */

import type { LeafIndex } from '../audit/types.js';
import { equalBytes } from '../base/bytes.js';
import { EVERYBODY, type Entry } from '../register/entry.js';
import { taiNs } from '../time/types.js';
import { tell } from './outbox.js';
import type { Turn } from './turn.js';

/** Null: nobody. */
const concerned = ({ kind, subscribers }: Entry): readonly string[] | 'all' | null => {
  if (kind !== 'incident' || subscribers.length === 0) return null;
  return subscribers.includes(EVERYBODY) ? 'all' : subscribers;
};

const instantOrNone = (value: bigint | null) => (value === null ? undefined : taiNs(value));

const sinceOf = ({ since }: Entry, turn: Turn) => taiNs(since ?? turn.time);

/** @param before null: it is new */
export function tellOfEntry(turn: Turn, before: Entry | null, now: Entry, leaf: LeafIndex): void {
  if (now.kind === 'taa-policy') tellOfPractice(turn, before, now, leaf);
  else tellOfIncident(turn, before, now, leaf);
}

/** Its first document is the newest version; `since` is when that comes into force. */
function tellOfPractice(turn: Turn, before: Entry | null, now: Entry, leaf: LeafIndex): void {
  const [was, is] = [before?.documents[0], now.documents[0]];
  if (is === undefined || (was !== undefined && equalBytes(was, is))) return;
  tell(turn, { kind: 'disclosureChanged', leaf, subscribers: 'all', facts: { from: sinceOf(now, turn) } });
}

function tellOfIncident(turn: Turn, before: Entry | null, now: Entry, leaf: LeafIndex): void {
  const subscribers = concerned(now);
  if (subscribers === null) return;
  const incident = String(now.number);
  const expected = instantOrNone(now.expected);
  const since = sinceOf(now, turn);
  const isNew = before === null || concerned(before) === null;
  if (now.closed !== null)
    tell(turn, { kind: 'incidentClosed', leaf, subscribers, facts: { incident, since, until: turn.time } });
  else if (isNew)
    tell(turn, { kind: 'incidentOpened', leaf, subscribers, facts: { incident, since, expected } });
  else if (now.expected !== before.expected)
    tell(turn, { kind: 'incidentChanged', leaf, subscribers, facts: { incident, expected } });
}
