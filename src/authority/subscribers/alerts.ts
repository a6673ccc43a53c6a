/**
 * Alerts about lasting problems: a device that fails its audits, or a TAA clock outside its stated accuracy. Subscribers are notified at
 * once when an alert begins and ends, and daily while a device keeps failing. To keep a flapping alert from flooding them, only the first
 * few ends in a day are notified at once; later ones only after the recovery has lasted.
 */

import type { LeafIndex } from '../../audit/types.js';
import { clockReason, NS_PER_S, taiNs, type ClockState, type TaiNs, HOUR, DAY } from '../../time/types.js';
import { compareKeys } from '../../base/cbor.js';
import { everybody } from './entry-notices.js';
import { memberInForce } from '../members/members.js';
import type { Audit } from '../model.js';
import { tell } from './outbox.js';
import { openIncident } from '../entries/register.js';
import type { Turn } from '../apply-context.js';

/** A disrupted clock that recovers within this time causes no notice. */
const BRIEF = 300n * NS_PER_S;
/** How many ends of an alert are notified at once within one day. */
const PROMPT_ENDS = 3;

export interface Trouble {
  readonly of: 'device' | 'clock';
  /** The id of the device or the node. */
  readonly id: string;
  readonly since: TaiNs;
  /** The record that raised the alert. */
  readonly leaf: LeafIndex;
  /** Failed audits since then; 0 for a clock. */
  readonly failures: number;
  /** The value of `failures` at the last notice; null before the first notice. */
  readonly told: number | null;
  /** When the next summary is due. */
  readonly next: TaiNs;
  /** When the problem stopped; null while it lasts. */
  readonly well: TaiNs | null;
  /** Whether the end has been notified. */
  readonly isOver: boolean;
  /** How often the alert has ended. The count restarts after a day without the problem. */
  readonly ends: number;
}

const keyOf = (of: Trouble['of'], id: string): string => `${of}/${id}`;

// ---- devices -------------------------------------------------------------------------------------------------------

export function deviceFailed(turn: Turn, { device, leaf }: Audit): void {
  const known = turn.state.outbox.troubles.get(keyOf('device', device));
  if (known === undefined || known.isOver) begin(turn, 'device', device, leaf, known, 1);
  else put(turn, { ...known, failures: known.failures + 1, well: null });
}

export const devicePassed = (turn: Turn, { device }: Audit, leaf: LeafIndex): void =>
  becameWell(turn, keyOf('device', device), leaf);

// ---- clocks --------------------------------------------------------------------------------------------------------

export function clockBecame(turn: Turn, state: ClockState, leaf: LeafIndex): void {
  // A node that is still joining measures nobody.
  if (memberInForce(turn.state, turn.node) === undefined) return;
  const key = keyOf('clock', turn.node);
  const known = turn.state.outbox.troubles.get(key);
  if (clockReason(state) === null) becameWell(turn, key, leaf);
  else if (state === 'unsynchronised' || state === 'acquiring') return;
  else if (known === undefined || known.isOver) begin(turn, 'clock', turn.node, leaf, known, 0, state);
  else {
    put(turn, { ...known, well: null });
    if (known.told === null && state !== 'disrupted') tellBegin(turn, { ...known, well: null });
  }
}

// ---- both ----------------------------------------------------------------------------------------------------------

function begin(
  turn: Turn,
  of: Trouble['of'],
  id: string,
  leaf: LeafIndex,
  before: Trouble | undefined,
  failures: number,
  state?: ClockState,
): void {
  if (turn.state.version < 6) return;
  const { happened, time } = turn;
  const since = happened !== undefined && happened.earliest > 0n ? happened.earliest : time;
  const trouble: Trouble = {
    of,
    id,
    since,
    leaf,
    failures,
    told: null,
    next: taiNs(time + DAY),
    well: null,
    isOver: false,
    ends: before?.ends ?? 0,
  };
  put(turn, trouble);
  if (state !== 'disrupted') tellBegin(turn, trouble);
}

const put = ({ state }: Turn, trouble: Trouble): void =>
  void state.outbox.troubles.set(keyOf(trouble.of, trouble.id), trouble);

function becameWell(turn: Turn, key: string, leaf: LeafIndex): void {
  const { troubles } = turn.state.outbox;
  const known = troubles.get(key);
  if (known === undefined || known.well !== null) return;
  const well = { ...known, well: turn.time };
  if (known.told === null) troubles.delete(key);
  else if (known.ends < PROMPT_ENDS) tellEnd(turn, well, leaf);
  else put(turn, well);
}

/** Sends the notices that are due and drops old alerts. Runs once per minute of cluster time. */
export function lookAfterTroubles(turn: Turn): void {
  const { troubles } = turn.state.outbox;
  if (troubles.size === 0) return;
  // Sorted, because a state restored from a snapshot iterates in a different order.
  for (const [key, trouble] of [...troubles].sort(([a], [b]) => compareKeys(a, b))) {
    const { well, isOver, told, since, next, leaf } = trouble;
    const isGone = trouble.of === 'clock' && memberInForce(turn.state, trouble.id) === undefined;
    if (isGone || (isOver && turn.time - (well ?? since) >= DAY)) troubles.delete(key);
    else if (isOver) continue;
    else if (well !== null && turn.time - well >= HOUR) tellEnd(turn, trouble, leaf);
    else if (told === null && turn.time - since >= BRIEF) tellBegin(turn, trouble);
    else if (trouble.of === 'device' && next <= turn.time) tellCourse(turn, trouble);
  }
}

function tellBegin(turn: Turn, trouble: Trouble): void {
  const { of, id, since, leaf, failures } = trouble;
  put(turn, { ...trouble, told: failures });
  if (of === 'device') {
    tell(turn, { kind: 'deviceFailing', leaf, ...toOwner(turn, id), facts: { device: id, since } });
  } else {
    const clock = clockOf(turn, id);
    tell(turn, { kind: 'clockOut', leaf, subscribers: 'all', facts: { ...clock, since } });
    openIncident(turn, {
      cause: 'clockOutOfTolerance',
      leaf,
      sites: [clock.site],
      subscribers: everybody(turn.state),
    });
  }
}

/** Sends the daily summary, but only if audits have failed since the last one: a subscriber who switched the device off needs none. */
function tellCourse(turn: Turn, trouble: Trouble): void {
  const { id, since, leaf, failures, told } = trouble;
  put(turn, { ...trouble, told: failures, next: taiNs(trouble.next + DAY) });
  if (failures === told) return;
  const facts = { device: id, since, failures };
  tell(turn, { kind: 'deviceStillFailing', leaf, ...toOwner(turn, id), facts });
}

function tellEnd(turn: Turn, trouble: Trouble, leaf: LeafIndex): void {
  const { of, id, since, failures, ends } = trouble;
  const until = trouble.well ?? turn.time;
  put(turn, { ...trouble, isOver: true, ends: ends + 1 });
  if (of === 'device') {
    const facts = { device: id, since, until, failures };
    tell(turn, { kind: 'deviceRecovered', leaf, ...toOwner(turn, id), facts });
  } else {
    const facts = { ...clockOf(turn, id), since, until };
    tell(turn, { kind: 'clockBack', leaf, subscribers: 'all', facts });
  }
}

function toOwner({ state }: Turn, device: string): { readonly subscribers: readonly string[] } {
  const owner = state.devices.get(device)?.device.subscriber;
  return { subscribers: owner === undefined ? [] : [owner] };
}

const clockOf = ({ state }: Turn, node: string): { readonly node: string; readonly site: string } => ({
  node,
  site: memberInForce(state, node)?.site ?? '',
});
