/**
 * Reads the register's incidents from the log as concerns (./concern.ts) for subscribers. An incident's texts and the reason for closing it
 * are only for the TAA's staff, and are not read here.
 */

import { EVERYBODY } from '#state-machine/register/entry.js';
import { taiNs } from '#base/time/types.js';
import {
  beginConcern,
  endConcern,
  type ConcernReader,
  type LogRecord,
  type TrackedConcern,
} from './concern.js';
import { strictFieldsOf, type StrictRecord } from '#state-machine/records/index.js';
import type { IncidentCause } from '#state-machine/register/kinds.js';

type Extent = Partial<Pick<StrictRecord<'entryChanged'>['change'], 'since' | 'subscribers' | 'sites'>>;

/** Before state machine version 7, incidents with these causes named no subscriber, because they were announced to all. */
const announcedToAll: readonly string[] = ['emergencyStop', 'clockOutOfTolerance'] satisfies IncidentCause[];

export class Incidents implements ConcernReader {
  readonly #byNumber = new Map<number, TrackedConcern>();

  add(record: LogRecord): void {
    const { type, leaf, time, map } = record;
    if (type === 'incident') {
      const { entry, cause, sites, subscribers } = strictFieldsOf(type, map, leaf);
      const named = { sites, subscribers };
      const isOfAll = subscribers.length === 0 && announcedToAll.includes(cause);
      this.#open(record, entry, cause, isOfAll ? { ...named, subscribers: [EVERYBODY] } : named);
    } else if (type === 'entryOpened') {
      const { entries, first } = strictFieldsOf(type, map, leaf);
      entries.forEach((entry, i) => {
        if (entry.kind === 'incident') this.#open(record, first + i, '', entry);
      });
    } else {
      const fields = strictFieldsOf('entryClosed', map, leaf);
      const known = this.#byNumber.get(fields.entry);
      if (known === undefined) return;
      if (type === 'entryChanged') {
        change(known, strictFieldsOf(type, map, leaf).change, leaf);
        return;
      }
      endConcern(known, time);
      if (fields.outcome === 'mistaken') {
        known.withdrawn = true;
        known.revised = leaf;
      }
    }
  }

  #open(record: LogRecord, number: number, cause: string, named: Extent): void {
    const incident = beginConcern(record, { number, cause, audience: [] });
    change(incident, named, record.leaf);
    this.#byNumber.set(number, incident);
  }

  all(): Iterable<TrackedConcern> {
    return this.#byNumber.values();
  }
}

function change(incident: TrackedConcern, { since, subscribers, sites }: Extent, leaf: number): void {
  if (since !== undefined) incident.since = taiNs(since ?? incident.reported);
  // A subscriber that was named cannot be removed again, so an empty list changes nothing.
  if (subscribers !== undefined && subscribers.length > 0)
    incident.audience = subscribers.includes(EVERYBODY) ? 'all' : subscribers;
  if (sites !== undefined) incident.site = sites.join(', ');
  if (since !== undefined || subscribers !== undefined) incident.revised = leaf;
}
