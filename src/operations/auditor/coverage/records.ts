/** Reads the consents to coverage statements, and the recorded daily statements, from a running cluster or a copy of its log. */

import { strictFieldsOf, type RecordType, type StrictRecord } from '#state-machine/records/index.js';
import type { CoverageLog } from '#reporting/reports/coverage/derive.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { bodyOf } from '../evidence/doubts-from-log.js';
import { scanning, WHOLE_LOG } from '../scanning.js';
import { findRecords, type Log } from '../../cluster-client/log/log.js';

/** All records of a type from leaf `start` on, oldest first. */
export async function recordsOfType<T extends RecordType>(
  log: Log,
  type: T,
  start = 0,
): Promise<readonly { readonly index: number; readonly fields: StrictRecord<T> }[]> {
  const found = await findRecords(scanning(log, WHOLE_LOG), { filter: { type }, start });
  return found.map(({ index, leaf }) => ({
    index,
    fields: strictFieldsOf(type, recordOf(leaf) ?? new Map(), index),
  }));
}

/** A consent or its withdrawal, with the place and the time of its record. */
export interface Choice {
  readonly isPublic: boolean;
  readonly leaf: number;
  readonly time: bigint;
}

async function lastChoices(
  log: Log,
  type: 'coverageChoice' | 'listPublication',
): Promise<ReadonlyMap<string, Choice>> {
  const records = await recordsOfType(log, type);
  return new Map(
    records.map(({ index, fields: { device, choice, time } }) => [
      device,
      { isPublic: choice === 'public', leaf: index, time },
    ]),
  );
}

/** The last choice about coverage statements of each device that has made one. */
export const coverageChoices = (log: Log): Promise<ReadonlyMap<string, Choice>> =>
  lastChoices(log, 'coverageChoice');

/** The same about token lists. */
export const listChoices = (log: Log): Promise<ReadonlyMap<string, Choice>> =>
  lastChoices(log, 'listPublication');

export const coverageLogOf = (log: Log): CoverageLog => ({
  recordsSince: async function* (time) {
    const size = await log.size();
    yield* log.leaves(await log.firstAt(time, size), size);
  },
  body: (hash) => bodyOf(log, hash),
  pause: () => Promise.resolve(),
});
