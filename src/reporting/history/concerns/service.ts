/** Reads the events that affect the whole service from the log, as concerns (./concern.ts): interruptions, termination, and the loss of records. */

import { taiNs } from '#base/time/types.js';
import {
  beginConcern,
  endConcern,
  type ConcernReader,
  type LogRecord,
  type TrackedConcern,
} from './concern.js';
import { strictFieldsOf } from '#state-machine/records/index.js';

type ServiceKind = 'emergency' | 'interruption' | 'termination';

export class Interruptions implements ConcernReader {
  readonly #wanted: ServiceKind;
  /** By the leaf of the order. */
  readonly #all = new Map<number, TrackedConcern>();

  constructor(wanted: ServiceKind) {
    this.#wanted = wanted;
  }

  add(record: LogRecord): void {
    const { type, time, leaf, map } = record;
    if (type === 'serviceSuspended' || type === 'serviceTerminated') {
      this.#ordered(record);
      return;
    }
    const known = this.#all.get(strictFieldsOf('serviceResumed', map, leaf).service);
    if (known === undefined) return;
    if (type === 'interruption') {
      if (strictFieldsOf(type, map, leaf).change === 'began') known.open = true;
      else endConcern(known, time);
    } else if (!known.open) {
      // It was called off before it began.
      known.until = known.since;
      known.withdrawn = true;
      known.revised = leaf;
    }
  }

  #ordered(record: LogRecord): void {
    const { type, time, leaf, map } = record;
    const fields = strictFieldsOf('serviceSuspended', map, leaf);
    const from = fields.from === undefined ? null : taiNs(fields.from);
    const kind = type === 'serviceTerminated' ? 'termination' : from === null ? 'emergency' : 'interruption';
    if (kind !== this.#wanted) return;
    const { of, name } = fields.scope;
    const concern = beginConcern(record, {
      audience: of === 'subscriber' ? [name] : 'all',
      device: of === 'device' ? name : '',
      site: of === 'site' ? name : '',
      reason: fields.reason,
      since: from ?? time,
      open: false,
    });
    this.#all.set(leaf, concern);
  }

  all(): Iterable<TrackedConcern> {
    return this.#all.values();
  }
}

/** The period between the last surviving record and a recovery. Before version 7 of the state machine the record does not say it. */
export class LostRecords implements ConcernReader {
  readonly #all: TrackedConcern[] = [];

  add(record: LogRecord): void {
    const fields = strictFieldsOf('recovery', record.map, record.leaf);
    if (fields.at === undefined) return;
    const at = taiNs(fields.at);
    this.#all.push(beginConcern(record, { until: at, reported: at, open: false }));
  }

  all(): Iterable<TrackedConcern> {
    return this.#all;
  }
}
