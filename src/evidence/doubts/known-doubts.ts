/** The doubts that follow from the records so far, and the operations with which the rules of ./causes.ts change them. */

import type { CborMap } from '#base/cbor.js';
import { taiNs } from '#base/time/types.js';
import { countOf } from './caps.js';
import type { Doubt } from './doubt.js';
import type { KeyHolder } from './key-holders.js';
import { MAX_DOUBTS } from './lists.js';
import type { Proposal } from './proposals.js';
import { instantIn } from './record-fields.js';

export interface KnownDoubts {
  /** In the order of their ids. */
  readonly doubts: readonly Doubt[];
  /** Leaf index of the newest record up to which causes of doubt may be missing here; null if none is missing. */
  readonly unknownUntil: number | null;
  /** Doubts that wait for people's decision. One may have the id of a doubt in force, and would then lengthen it. */
  readonly proposed?: readonly Proposal[] | undefined;
  /** A recovery may have lost doubts, and people have not confirmed its review yet. */
  readonly awaitsReview?: true | undefined;
  /** From version 10 on, the devices with the keys that they have and had. */
  readonly holders?: readonly KeyHolder[] | undefined;
  /** Leaf index of the raise to version 10, until people have entered the history before it (./earlier-versions/clock-history.ts). */
  readonly historyUnknownUntil?: number | undefined;
}

/** Whether a wrong clock may have written times that are not in doubt for all holders of its key. */
export const lacksClockHistory = ({ historyUnknownUntil, doubts, proposed = [] }: KnownDoubts): boolean =>
  historyUnknownUntil !== undefined && [...doubts, ...proposed].some(({ cause }) => cause === 'wrongTime');

export const areComplete = ({ unknownUntil, awaitsReview }: KnownDoubts): boolean =>
  unknownUntil === null && awaitsReview !== true;

export const NO_DOUBTS: KnownDoubts = { doubts: [], unknownUntil: null };

/** What every doubt takes from the record that causes it. */
export type Head = Omit<Doubt, 'cause' | 'since' | 'until'>;

export const headOf = (leaf: number, record: CborMap): Head => ({
  id: leaf,
  devices: [],
  node: null,
  key: null,
  reported: instantIn(record, 'time') ?? taiNs(0n),
  amendment: null,
});

/** One key can be that of a node and of a unit, and its report then causes two doubts with one id. */
export const isSameDoubt = (a: Doubt, b: Doubt): boolean => a.id === b.id && a.cause === b.cause;

/** Adds doubts; a known doubt only gains devices. A doubt beyond `MAX_DOUBTS` is dropped, and makes all findings "unknown". */
export function withDoubts(known: KnownDoubts, leaf: number, added: readonly Doubt[]): KnownDoubts {
  return added.reduce((before: KnownDoubts, doubt): KnownDoubts => {
    const same = before.doubts.find((other) => isSameDoubt(other, doubt));
    const devices = [...new Set([...(same?.devices ?? []), ...doubt.devices])].sort();
    if (devices.length === same?.devices.length) return before;
    const after =
      same === undefined
        ? { ...before, doubts: [...before.doubts, doubt].sort((a, b) => a.id - b.id) }
        : replaceDoubt(before, same, { ...same, devices });
    return countOf(after.doubts) > MAX_DOUBTS ? { ...before, unknownUntil: leaf } : after;
  }, known);
}

export const replaceDoubt = (known: KnownDoubts, old: Doubt, doubt: Doubt): KnownDoubts => ({
  ...known,
  doubts: known.doubts.map((other) => (other === old ? doubt : other)),
});

/** Changes doubts and proposals. Readers compare by identity, so whatever has not changed stays the same object. */
export function changeDoubts(known: KnownDoubts, change: (doubt: Proposal) => Proposal): KnownDoubts {
  const changed = (list: readonly Proposal[]): readonly Proposal[] => {
    const next = list.map(change);
    return next.every((doubt, i) => doubt === list[i]) ? list : next;
  };
  const [doubts, proposed] = [changed(known.doubts), known.proposed && changed(known.proposed)];
  return doubts === known.doubts && proposed === known.proposed
    ? known
    : { ...known, doubts, ...(proposed && { proposed }) };
}
