/**
 * An *outage* is the time in which a node's clock gets no sample of its reference. Nothing outside the cluster checks the clock meanwhile, so
 * a fault that is found during the outage, or by the comparison at its end, may be as old as the outage. Such a fault proposes a doubt.
 *
 * Invariant: the proposal covers every certificate that the node has issued since its last reference sample on record, and no earlier one.
 *
 *   samples on record    ── • ── • ── •                                         •
 *   the clock serves     ─────────────────────────────────────┤ fault
 *   in force                                       [─ 10 min ─]
 *   proposed                          [───────────────────────]
 *
 * The beginning is taken from the log and not from the node's word, so a stolen node cannot reach further back than it has been silent.
 */

import type { LeafIndex } from '#audit/types.js';
import type { CborObject } from '#base/cbor.js';
import type { CborReader } from '#base/cbor-reader.js';
import { clamp, clockReason, HOUR, taiNs, type TaiNs } from '#base/time/types.js';
import { CLOCK_FAULT_PERIOD } from '#evidence/doubts/clock-faults.js';
import { hasFeature } from '#evidence/features.js';
import type { ApplyContext } from '../apply-context.js';
import type { NodeCommand } from '../commands/node-commands.js';
import { updateDoubts } from '../doubts.js';
import { accept, type CommandOutcome } from '../refusals.js';
import { readMapOf } from '../snapshot-readers.js';
import { serviceMayHaveStopped } from '../subscribers/alerts.js';
import { notify } from '../subscribers/outbox.js';
import { memberInForce } from './members.js';

type Of<K extends NodeCommand['kind']> = Extract<NodeCommand, { kind: K }>;

interface Outage {
  /** The node's `sampled` when the outage was first recorded. The outage is running for as long as the two are equal. */
  readonly since: TaiNs;
  /** The node's own time in that record. */
  readonly noticed: TaiNs;
  /** The end of the holdover that subscribers were told to expect. */
  readonly announced?: TaiNs | undefined;
}

/** What the log has shown of one node's clock, from state machine version 10 on. */
export interface ClockOnRecord {
  /** Cluster time of the last comparison with a reference that the clock made while it served time. */
  readonly sampled: TaiNs;
  /** When the clock stopped serving time; absent while it serves. */
  readonly stopped?: TaiNs | undefined;
  /** When subscribers were last told that its holdover runs out. */
  readonly warned?: TaiNs | undefined;
  /** Kept until the comparison that ends it is recorded, which the records of later samples may overtake. */
  readonly outage?: Outage | undefined;
}

/**
 * The reasons of transitions that rest on peers, monitors, people or many samples. A single answer of the reference may be forged, so
 * `emptyIntersection`, `innovation` and `repeatedDisruption` are left to the comparison at the end of the outage.
 */
const provenFaults: ReadonlySet<string | undefined> = new Set([
  'outvoted',
  'disputed',
  'oscillatorDoubted',
  'referenceAnomaly',
  'excessRate',
  'leapLearnt',
]);

/** Whether half of the holdover is spent. That leaves 40 minutes of a holdover of 80 minutes, and 36 hours of one of three days. */
export const isRunningOut = ({
  lastSample,
  at,
  servesUntil,
}: Pick<Of<'clockHoldover'>, 'lastSample' | 'at' | 'servesUntil'>): boolean =>
  servesUntil - at <= at - lastSample;

const runningOutageOf = ({ sampled, outage }: ClockOnRecord): Outage | undefined =>
  outage?.since === sampled ? outage : undefined;

/** A cluster that was raised to version 10 during an outage has only the node's word for the last sample. */
const clockOf = ({ state, node }: ApplyContext, lastSample: TaiNs): ClockOnRecord =>
  state.clocks.get(node) ?? { sampled: lastSample };

/** A clock that acquires time anew has not been compared with the time that it carried, so its samples do not count. */
export function referenceSampled(context: ApplyContext, { role, state }: Of<'clockComparison'>): void {
  const { clocks, version } = context.state;
  if (hasFeature(version, 'holdoverDoubts') && role === 'reference' && clockReason(state) === null)
    clocks.set(context.node, { ...clocks.get(context.node), sampled: context.time });
}

export function clockHoldover(context: ApplyContext, command: Of<'clockHoldover'>): CommandOutcome {
  const leaf = context.record('clockHoldover', { ...command, kind: undefined });
  const clock = clockOf(context, command.lastSample);
  // The first sample after the outage may be recorded first.
  if (command.at <= clock.sampled) return accept(leaf);
  const outage = runningOutageOf(clock) ?? { since: clock.sampled, noticed: command.at };
  const { servesUntil } = command;
  // The end comes nearer if a standard fails. One notice an hour is the most that a node can cause.
  const isNews = outage.announced === undefined || servesUntil < outage.announced - HOUR;
  const warns = isRunningOut(command) && isNews && context.time - (clock.warned ?? 0n) >= HOUR;
  context.state.clocks.set(
    context.node,
    warns
      ? { ...clock, warned: context.time, outage: { ...outage, announced: servesUntil } }
      : { ...clock, outage },
  );
  if (warns) tellSubscribers(context, 'holdoverRunsOut', leaf, command.lastSample, servesUntil);
  serviceMayHaveStopped(context, leaf);
  return accept(leaf);
}

function tellSubscribers(
  context: ApplyContext,
  kind: 'holdoverRunsOut' | 'referenceBack',
  leaf: LeafIndex,
  since: TaiNs,
  until: TaiNs,
): void {
  const { node, state } = context;
  const member = memberInForce(state, node);
  // A witness, or a node that is still joining, measures nobody.
  if (member !== undefined && member.kind !== 'witness')
    notify(context, { kind, leaf, subscribers: 'all', facts: { node, site: member.site, since, until } });
}

export function clockOutage(context: ApplyContext, command: Of<'clockOutage'>): CommandOutcome {
  const leaf = context.record('clockOutage', { ...command, kind: undefined, ...context.delay });
  const { outage: last, ...clock } = clockOf(context, command.lastSample);
  // The end of an earlier outage may have been lost in a crash.
  const outage = last !== undefined && command.lastSample <= last.noticed ? last : undefined;
  context.state.clocks.set(context.node, clock);
  const offset = 0n - (command.comparison?.offset ?? 0n);
  if (command.contradicted) proposeDoubt(context, leaf, outage?.since ?? clock.sampled, offset);
  else if (outage?.announced !== undefined)
    tellSubscribers(context, 'referenceBack', leaf, command.lastSample, command.ended);
  return accept(leaf);
}

/** Call it after the doubt that the transition causes by itself, so that a short outage, which that doubt covers, proposes nothing. */
export function outageAfterTransition(
  context: ApplyContext,
  { from, to, reason, clock: reading }: Of<'clockTransition'>,
  leaf: LeafIndex,
): void {
  const { state, node, time } = context;
  const clock = state.clocks.get(node);
  if (clock === undefined) return;
  // Certificates are dated by the clock itself, which may be ahead.
  const now = taiNs(clamp<bigint>(reading.best, time, time + CLOCK_FAULT_PERIOD));
  state.clocks.set(node, {
    ...clock,
    stopped: clockReason(to) === null ? undefined : (clock.stopped ?? now),
  });
  // A clock that does not serve has dropped the carried time, and may hold nothing but a forged answer.
  if (provenFaults.has(reason) && clockReason(from) === null) doubtRunningOutage(context, leaf);
}

/** Proposes a doubt if the node is in an outage. @param leaf the record of the fault */
export function doubtRunningOutage(context: ApplyContext, leaf: LeafIndex): void {
  const clock = context.state.clocks.get(context.node);
  const outage = clock && runningOutageOf(clock);
  if (outage !== undefined) proposeDoubt(context, leaf, outage.since, 0n);
}

/** Released verifiers derive doubts from the log themselves, and `wrongReference` is the record by which they know a proposal about a node. */
function proposeDoubt(context: ApplyContext, view: LeafIndex, since: TaiNs, offset: bigint): void {
  const until = context.state.clocks.get(context.node)?.stopped ?? context.time;
  if (since <= until)
    updateDoubts(
      context,
      context.record('wrongReference', { faulty: context.node, view, since, until, offset }),
    );
}

// ---- in a snapshot of the state ------------------------------------------------------------------------------------

/** Undefined while there is none, as before version 10. */
export const clocksBody = (clocks: ReadonlyMap<string, ClockOnRecord>): Map<string, CborObject> | undefined =>
  clocks.size === 0
    ? undefined
    : new Map(
        [...clocks].map(([node, { outage, ...clock }]) => [
          node,
          { ...clock, outage: outage && { ...outage } },
        ]),
      );

/** @throws CborError */
export const readClocks = (reader: CborReader): Map<string, ClockOnRecord> =>
  reader.has('clocks') ? readMapOf(reader, 'clocks', readClock) : new Map<string, never>();

const optionalInstant = (reader: CborReader, key: string): TaiNs | undefined =>
  reader.has(key) ? taiNs(reader.int64(key)) : undefined;

const readClock = (reader: CborReader): ClockOnRecord => ({
  sampled: taiNs(reader.int64('sampled')),
  stopped: optionalInstant(reader, 'stopped'),
  warned: optionalInstant(reader, 'warned'),
  outage: reader.optionalMap('outage', (outage) => ({
    since: taiNs(outage.int64('since')),
    noticed: taiNs(outage.int64('noticed')),
    announced: optionalInstant(outage, 'announced'),
  })),
});
