/** The doubts that a node's own reports about its clock cause. */

import type { CborMap, CborValue } from '#base/cbor.js';
import { clamp, NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { hasRoomFor } from './caps.js';
import type { Doubt } from './doubt.js';
import { withDoubts, type Head, type KnownDoubts } from './known-doubts.js';
import { withProposal } from './proposals.js';
import { instantIn, mapIn } from './record-fields.js';

/** How long a clock fault may go unnoticed. With the slowest profile, this covers two samples of the reference. */
export const CLOCK_FAULT_PERIOD = 600n * NS_PER_S;

const isServing = (state: CborValue | undefined): boolean => state === 'synchronised' || state === 'holdover';

/**
 * Whether a `clockTransition` record says that the clock may have been wrong while it served. A bound that grew too wide for lack of samples
 * was true all along, and a suspended machine is noticed before it serves again: these cause no doubt.
 */
export function isClockFault(record: CborMap): boolean {
  const [from, to, reason] = [record.get('from'), record.get('to'), record.get('reason')];
  if (from === to || reason === 'suspended' || reason === 'machineDisrupted') return false;
  if (reason === 'excessRate') return true;
  if (reason === 'leapLearnt') return isServing(from);
  // A record without a reason, from a clock that was not serving, means that it started with an earlier fault still latched.
  return (to === 'disrupted' || to === 'quarantined') && (reason !== undefined || isServing(from));
}

export function afterClockTransition(known: KnownDoubts, record: CborMap, head: Head): KnownDoubts {
  const doubt = newClockFault(known, record, head);
  if (doubt === null) return known;
  return hasRoomFor(known.doubts, doubt)
    ? withDoubts(known, doubt.id, [doubt])
    : withProposal(known, doubt.id, doubt);
}

export const clockFaultsOf = ({ doubts }: KnownDoubts, node: string | null): readonly Doubt[] =>
  doubts.filter((doubt) => doubt.cause === 'clockFault' && doubt.node === node);

/** The doubt that a `clockTransition` record causes; null if it reports no new fault. */
export function newClockFault(known: KnownDoubts, record: CborMap, head: Head): Doubt | null {
  const node = record.get('node');
  const period = isClockFault(record) ? faultPeriod(record, head.reported) : null;
  if (typeof node !== 'string' || node === '' || period === null) return null;
  const last = clockFaultsOf(known, node).at(-1);
  // The same fault goes on: the node has certified nothing since it reported it.
  const goesOn = last?.amendment === null && !isServing(record.get('from')) && last.until >= period.since;
  return goesOn ? null : { ...head, ...period, cause: 'clockFault', node };
}

/**
 * The period of a clock fault. Certificates are dated by the faulty clock, so the period extends to that clock's own reading, if it is
 * ahead by a plausible amount. The reading's bounds are not used, because a disrupted clock has none.
 * @returns null in a new cluster in which no node has known the time yet
 */
function faultPeriod(
  record: CborMap,
  recorded: TaiNs,
): { readonly since: TaiNs; readonly until: TaiNs } | null {
  const happened = instantIn(mapIn(record, 'happened'), 'earliest') ?? 0n;
  // A node that never knew the time reports zero or less.
  const noticed = happened > 0n && happened < recorded + CLOCK_FAULT_PERIOD ? happened : recorded;
  if (noticed <= 0n) return null;
  const reading = instantIn(mapIn(record, 'clock'), 'best') ?? noticed;
  return {
    since: taiNs(noticed - CLOCK_FAULT_PERIOD),
    until: taiNs(clamp<bigint>(reading, noticed, noticed + CLOCK_FAULT_PERIOD)),
  };
}
