/**
 * Reconstructs the history of each register entry from the log. The replicated state holds only an entry's current content; the entry's
 * signers, filing dates and drill outcomes are in the records.
 */

import { hexOf } from '#base/bytes.js';
import type { PosixSeconds } from '#base/calendar.js';
import {
  outcomes,
  readFields,
  type Day,
  type EntryFields,
  type Outcome,
} from '#state-machine/register/entry.js';
import { entryKindNames, firstStage, type EntryKind } from '#state-machine/register/kinds.js';
import { isDeviceId } from '#state-machine/register/stop-drill.js';
import { StopDrills } from '../../reports/core/stop-drills.js';
import type { EntryFacts } from './cluster-facts.js';
import type { PastRecords, PastRecord } from './past-records.js';
import { DAY_S } from '#base/time/types.js';

interface Signatures {
  /** The proposer, followed by the approvers. Empty for an automatically opened incident. */
  readonly signers: readonly string[];
  /** The leaves of the approvals. */
  readonly approvals: readonly number[];
}

export interface Step extends Pick<PastRecord, 'leaf' | 'time'>, Signatures {
  /** The entry's stage after this step. */
  readonly stage: string;
  /** The fields that this step sets. */
  readonly fields: Partial<EntryFields>;
  readonly closing?: { readonly outcome: Outcome; readonly reason: string };
}

export interface EntryHistory {
  readonly number: number;
  readonly kind: EntryKind;
  /** For an automatically opened incident: the cause code and the leaf of the triggering record. */
  readonly cause?: { readonly code: string; readonly leaf: number };
  /** Oldest first; the first one opened it. */
  readonly steps: readonly [Step, ...Step[]];
}

/** By the number of the entry. */
export type Histories = ReadonlyMap<number, EntryHistory>;

/** Records read per type: twice the number of entries that the state can hold. An older entry counts as declared by one person. */
const RECORDS = 8_192;

/** @returns a function that says who signed the record of an order */
export function signaturesIn(past: PastRecords): (record: PastRecord) => Signatures {
  const approving = past
    .records({ type: 'orderVote' }, RECORDS)
    .filter((vote) => vote.fields('orderVote').vote === 'approved');
  const votes = Map.groupBy(approving.toReversed(), ({ reader }) => reader.uint('proposal'));
  return (record) => {
    const approvals = votes.get(record.fields('entryChanged').proposal ?? -1) ?? [];
    return {
      signers: [record, ...approvals].flatMap(({ reader }) => reader.optionalText('signer') ?? []),
      approvals: approvals.map(({ leaf }) => leaf),
    };
  };
}

const registerRecords = (past: PastRecords): PastRecord[] =>
  (['entryOpened', 'incident', 'entryChanged', 'entryClosed'] as const).flatMap((type) =>
    past.records({ type }, RECORDS),
  );

const byLeaf = (a: PastRecord, b: PastRecord): number => a.leaf - b.leaf;

export function historiesIn(past: PastRecords): Histories {
  const signaturesOf = signaturesIn(past);
  const histories = new Map<number, EntryHistory & { readonly steps: [Step, ...Step[]] }>();
  for (const record of registerRecords(past).sort(byLeaf)) {
    const head = { leaf: record.leaf, time: record.time, ...signaturesOf(record) };
    for (const { fields, ...opened } of openedBy(record))
      histories.set(opened.number, {
        ...opened,
        steps: [{ ...head, stage: firstStage(opened.kind), fields }],
      });
    const steps = record.fields('entryChanged').has('after')
      ? histories.get(record.fields('entryChanged').entry)?.steps
      : undefined;
    steps?.push({ ...head, ...changeBy(record, steps.at(-1)?.stage ?? '') });
  }
  return histories;
}

function openedBy({
  fields,
  reader,
}: PastRecord): readonly (Omit<EntryHistory, 'steps'> & Pick<Step, 'fields'>)[] {
  if (fields('entryOpened').has('entries'))
    return reader
      .maps('entries', (entry) => ({ kind: entry.oneOf('kind', entryKindNames), fields: readFields(entry) }))
      .map((entry, place) => ({ ...entry, number: fields('entryOpened').first + place }));
  if (!fields('incident').has('cause')) return [];
  const { subscribers } = fields('incident');
  const cause = { code: fields('incident').cause, leaf: fields('incident').because };
  return [{ number: fields('incident').entry, kind: 'incident', cause, fields: { subscribers } }];
}

function changeBy({ fields, reader }: PastRecord, stage: string): Pick<Step, 'stage' | 'fields' | 'closing'> {
  if (fields('entryClosed').has('outcome'))
    return {
      stage,
      fields: {},
      closing: { outcome: reader.oneOf('outcome', outcomes), reason: fields('entryClosed').reason },
    };
  return {
    stage: fields('entryChanged').stage ?? stage,
    fields: reader.map('change', readFields),
  };
}

/** Maps the number of each incident that a stop drill opened to the number of the drill's entry, by the proof that monthly reports use. */
export function drillIncidentsIn(past: PastRecords, histories: Histories): ReadonlyMap<number, number> {
  const devices = [...histories.values()]
    .filter(({ kind }) => kind === 'drill-stop')
    .flatMap(({ steps }) => steps.flatMap(({ fields }) => fields.subscribers ?? []))
    .filter(isDeviceId);
  if (devices.length === 0) return new Map();
  const records = [
    ...registerRecords(past),
    ...past.records({ type: 'serviceSuspended' }, RECORDS),
    // Each interruption of the whole service writes a stop order for every device, so only those of the drills' devices are read.
    ...[...new Set(devices)].flatMap((device) => past.records({ type: 'stopOrder', device }, RECORDS)),
  ];
  const drills = new StopDrills();
  for (const { leaf, map } of records.sort(byLeaf)) drills.add(leaf, map);
  return drills.incidents();
}

export const lastStepOf = ({ steps }: EntryHistory): Step => steps.at(-1) ?? steps[0];

/** The entry's fields after all its steps. */
export const fieldsOf = ({ steps }: EntryHistory): Partial<EntryFields> =>
  steps.reduce<Partial<EntryFields>>((all, { fields }) => ({ ...all, ...fields }), {});

export const dayOf = (time: PosixSeconds): Day => Math.floor(time / DAY_S);

type Filed = Pick<EntryFacts, 'number' | 'kind' | 'sites' | 'documents' | 'erased'>;

/**
 * Adds to each entry the day on which its newest document was first filed for that kind and those sites, so that refiling or redating an
 * old file does not renew it. The TAA policy is the exception: a review, signed like a permission, renews it.
 */
export function withFilingDays<T extends Filed>(
  entries: readonly T[],
  histories: Histories,
): (T & { readonly filed: Day | null })[] {
  const keyOf = (kind: EntryKind, sites: readonly string[], hash: Uint8Array): string =>
    JSON.stringify([kind, sites.toSorted(), hexOf(hash)]);
  const firstFiled = new Map<string, Day>();
  for (const history of histories.values()) {
    const { sites = [] } = fieldsOf(history);
    for (const { time, fields } of history.steps)
      for (const key of (fields.documents ?? []).map((hash) => keyOf(history.kind, sites, hash)))
        firstFiled.set(key, Math.min(dayOf(time), firstFiled.get(key) ?? Infinity));
  }
  return entries.map((entry) => {
    const { number, kind, sites, documents, erased } = entry;
    const days =
      kind === 'taa-policy'
        ? (histories.get(number)?.steps ?? []).map(({ time }) => dayOf(time))
        : documents.flatMap((hash, n) =>
            erased[n] === true ? [] : (firstFiled.get(keyOf(kind, sites, hash)) ?? []),
          );
    // Before the first clock has synchronised, records have no time.
    const newest = Math.max(0, ...days);
    return { ...entry, filed: newest === 0 ? null : newest };
  });
}

/**
 * Rebuilds the key ceremonies that the state has dropped a year after closing, because a ceremony counts as long as its keys are in use.
 * Nodes serve the documents of such entries only to the team.
 */
export function forgottenCeremonies(
  entries: readonly EntryFacts[],
  histories: Histories,
): readonly EntryFacts[] {
  const known = new Set(entries.map(({ number }) => number));
  return [...histories.values()].flatMap((history): readonly EntryFacts[] => {
    const { number, kind, steps } = history;
    const { leaf: changed, stage, closing } = lastStepOf(history);
    if (kind !== 'key-ceremony' || known.has(number) || closing === undefined) return [];
    const { documents = [], from = null, responsible = null } = fieldsOf(history);
    return [
      {
        of: null,
        sites: [],
        subscribers: [],
        until: null,
        due: null,
        since: null,
        expected: null,
        texts: null,
        number,
        kind,
        stage,
        from,
        responsible,
        readers: 'team',
        opened: steps[0].leaf,
        changed,
        closed: 0n,
        outcome: closing.outcome,
        documents,
        erased: documents.map(() => false),
        sizes: [],
      },
    ];
  });
}
