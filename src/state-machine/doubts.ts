/**
 * The doubts in the replicated state, from version 7 on. src/evidence/doubts/causes.ts decides which record causes which doubt. This file
 * notifies subscribers of each change, and records the root by which a doubts file proves that it is complete: at each change, once a day,
 * and when a node asks for it.
 */

import { commonOf } from './records/index.js';
import type { LeafIndex } from '#audit/types.js';
import { bytesOf, concat, equalBytes } from '#base/bytes.js';
import type { CborMap, CborObject } from '#base/cbor.js';
import type { CborReader } from '#base/cbor-reader.js';
import { sha256 } from '#base/crypto.js';
import { NS_PER_S, taiNs, type TaiNs, DAY } from '#base/time/types.js';
import { hasFeature, introducesFeature } from '#evidence/features.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { doubtsAfter } from '#evidence/doubts/causes.js';
import { areComplete, isSameDoubt, NO_DOUBTS, type KnownDoubts } from '#evidence/doubts/known-doubts.js';
import { decisionFields, type DecisionFields, type StatedPeriod } from '#evidence/doubts/decisions.js';
import {
  doubtBody,
  endOfPeriod,
  isWithdrawn,
  readDoubt,
  sourceOf,
  type Doubt,
} from '#evidence/doubts/doubt.js';
import { changedFailingKeys, keyHolderBody, readKeyHolder } from '#evidence/doubts/key-holders.js';
import { readMeasuredError } from '#evidence/doubts/measured-error.js';
import type { UnitClock, WrittenTimes } from '#evidence/doubts/written-times.js';
import { DoubtTree, encodeDoubtLists, MAX_DOUBTS } from '#evidence/doubts/lists.js';
import { isOfSameClock, MAX_PROPOSED_EACH } from '#evidence/doubts/caps.js';
import { runsAfter } from '#evidence/doubts/failure-runs.js';
import { contentsOfLists, listedProposals, proposalKinds } from '#evidence/doubts/proposals.js';
import { openIncident } from './entries/register.js';
import type { Device } from './model.js';
import type { DeviceState, State } from './state.js';
import { notifyDoubtChange } from './concerns/doubt-notices.js';
import { memberInForce } from './members/members.js';
import { accept, type CommandOutcome } from './refusals.js';
import type { ApplyContext } from './apply-context.js';

/** Cosigners' time-stamps are whole seconds, so a more recent root would not give a later date. */
const MIN_ROOT_INTERVAL = NS_PER_S;

/** The tree of lists in the last `doubtRoot` record. It is built again only when a doubt or the set of devices has changed. */
interface RecordedTree {
  readonly root: Uint8Array;
  readonly size: number;
  /** Hash of the detached body from which the tree follows. */
  readonly lists: Uint8Array;
  /** SHA-256 of the ids of the devices that have a list in it. */
  readonly devices: Uint8Array;
}

export interface DoubtState extends KnownDoubts {
  /** The last `doubtRoot` record. It always holds the doubts above, but may lack devices that were registered after it. */
  readonly lastRoot: (RecordedTree & { readonly leaf: LeafIndex; readonly time: TaiNs }) | null;
}

export const initialDoubts: DoubtState = { ...NO_DOUBTS, lastRoot: null };

/** Earlier versions did not keep the causes of doubts in the state, so those doubts are unknown until an order enters them. */
export function beginDoubts(context: ApplyContext, raised: LeafIndex): void {
  const { state } = context;
  if (introducesFeature(state.version, 'doubts')) state.doubts = { ...initialDoubts, unknownUntil: raised };
  if (introducesFeature(state.version, 'proposedDoubts')) beginListingProposals(context, raised);
  if (introducesFeature(state.version, 'lastingDoubts')) extendOpenRuns(context);
  if (introducesFeature(state.version, 'keyDoubts')) beginFollowingKeys(context, raised);
  if (introducesFeature(state.version, 'clockFindings')) dateRegistrations(context);
  if (introducesFeature(state.version, 'automaticDoubtMarkers')) beginMarking(context);
  if (!introducesFeature(state.version, 'wrongTimeDoubts')) return;
  const awaitsReview = state.recoveries.at(-1)?.isConfirmed === false ? true : undefined;
  state.doubts = { ...state.doubts, awaitsReview, lastRoot: null };
  recordRoot(context);
}

/** Earlier versions kept no such date, and raised no doubt about a device that never had a lease. */
function dateRegistrations({ state, time }: ApplyContext): void {
  for (const entry of state.devices.values()) entry.device = { ...entry.device, registeredAt: time };
}

/** A doubt that is open at the raise must not apply to the confirmed tokens that follow. */
function beginMarking(context: ApplyContext): void {
  context.state.doubts = { ...context.state.doubts, lastRoot: null };
  recordRoot(context);
}

function beginListingProposals(context: ApplyContext, raised: LeafIndex): void {
  context.state.doubts = { ...context.state.doubts, lastRoot: null };
  notifyProposals(context, raised, []);
  recordRoot(context);
}

/** Version 8 did not keep the URL of a run. That of the last failure is known unless many audits without a verdict have followed. */
function extendOpenRuns(context: ApplyContext): void {
  for (const id of deviceIds(context)) {
    const entry = context.state.devices.get(id) as DeviceState;
    const failed = entry.recent.findLast(({ judgement }) => judgement.verdict === 'fail');
    recordFailingUnits(context, entry, failed?.facts.session ?? entry.device.tokenAudit?.session);
  }
}

/** The state knows only the present units. People enter the earlier ones from the log (./orders/enter-doubts.ts). */
function beginFollowingKeys(context: ApplyContext, raised: LeafIndex): void {
  const { state } = context;
  state.doubts = { ...state.doubts, historyUnknownUntil: raised };
  recordHeldKeys(
    context,
    deviceIds(context).map((id) => (state.devices.get(id) as DeviceState).device),
  );
}

/** Call it when the units of devices have changed. Lists of units are detached bodies, so a record names their keys. */
export function recordHeldKeys(
  context: ApplyContext,
  devices: readonly Pick<Device, 'id' | 'subscriber' | 'units' | 'standing' | 'tokenAudit'>[],
): void {
  if (!hasFeature(context.state.version, 'keyDoubts')) return;
  const first = context.nextLeaf;
  for (const { id: device, subscriber, units, standing, tokenAudit } of devices) {
    // Of a list from before version 8 that no node has entered yet, only audits by token know the keys.
    const held =
      units?.certificates.filter(({ isIssuer }) => !isIssuer).map(({ key }) => key) ??
      (tokenAudit?.keys ?? []).map((spki) => sha256(spki));
    const keys = held.filter((key, i) => held.findIndex((one) => equalBytes(one, key)) === i);
    context.record('heldKeys', { device, subscriber, keys, units: (units && standing?.units) ?? undefined });
  }
  updateDoubts(context, first);
  for (const id of deviceIds(context))
    followFailingKeys(context, context.state.devices.get(id) as DeviceState);
}

/** Ends or resumes the runs of a device whose failing key has lost its last holder, or has got one again. */
function followFailingKeys(context: ApplyContext, entry: DeviceState): void {
  const keys = changedFailingKeys(entry.device.unitClocks ?? [], context.state.doubts.holders ?? []);
  if (keys !== null)
    doubtWrittenTimes(context, entry, context.record('failingUnits', { device: entry.device.id, keys }));
}

/** Records which of the device's failing units are registered, and what that means for their runs. */
export function recordFailingUnits(context: ApplyContext, entry: DeviceState, session?: Uint8Array): void {
  if (hasFeature(context.state.version, 'keyDoubts')) {
    followFailingKeys(context, entry);
    return;
  }
  const { id: device, tokenAudit, unitClocks = [], standing } = entry.device;
  const failing = unitClocks.filter(({ run }) => run !== undefined);
  if (!hasFeature(context.state.version, 'lastingDoubts') || tokenAudit === undefined || failing.length === 0)
    return;
  const keys = tokenAudit.keys
    .map((spki) => sha256(spki))
    .filter((key) => failing.some(({ unit }) => equalBytes(unit, key)));
  const units = standing?.units ?? undefined;
  doubtWrittenTimes(context, entry, context.record('failingUnits', { device, keys, units, session }));
}

const recordAt = (context: ApplyContext, leaf: LeafIndex): CborMap =>
  recordOf(context.leaves.at(leaf - context.nextLeaf) as Uint8Array) ?? new Map();

/** Puts in doubt the times that a wrong clock wrote. Call it for each record that `runsAfter` reads, in the entry that made it. */
export function doubtWrittenTimes(context: ApplyContext, entry: DeviceState, leaf: LeafIndex): void {
  const record = recordAt(context, leaf);
  const isAudit = commonOf(record).type === 'measurement';
  for (const fields of advanceRuns(context, entry, leaf, record))
    updateDoubts(
      context,
      context.record('wrongTime', fields),
      isAudit && fields.ongoing && fields.doubt !== leaf,
    );
}

/** Puts in doubt the period of a `tokenFault`, and the run that follows from it. Subscribers hear only of the result. */
export function doubtReportedTimes(context: ApplyContext, entry: DeviceState, leaf: LeafIndex): void {
  for (const fields of advanceRuns(context, entry, leaf, recordAt(context, leaf)))
    context.record('wrongTime', fields);
  updateDoubts(context, leaf);
}

/** @returns the `wrongTime` records that must follow this record */
function advanceRuns(
  { genesis, state }: ApplyContext,
  entry: DeviceState,
  leaf: LeafIndex,
  record: CborMap,
): readonly WrittenTimes[] {
  const { unitClocks = [] } = entry.device;
  const { clocks, records } = runsAfter(unitClocks, leaf, record, genesis, state.version);
  if (clocks !== unitClocks) entry.device = { ...entry.device, unitClocks: clocks };
  return records;
}

const clocksOf = ({ devices }: State, [doubt]: readonly Doubt[]): readonly UnitClock[] =>
  (doubt && devices.get(sourceOf(doubt))?.device.unitClocks) ?? [];

/** The further fields for the record of an order about the doubt with this number. @param stated null for a withdrawal */
export function fieldsOfDecision(
  context: ApplyContext,
  id: number,
  stated: StatedPeriod | null,
): DecisionFields {
  const present = doubtsNumbered(context, id);
  return decisionFields(present, clocksOf(context.state, present), stated, context.state.version);
}

/** Applies the record of an order about the doubt with this number. */
export function decideDoubt(context: ApplyContext, id: number, leaf: LeafIndex): CommandOutcome {
  updateDoubts(context, leaf);
  for (const device of doubtsNumbered(context, id).flatMap(({ devices }) => devices)) {
    const entry = context.state.devices.get(device);
    if (entry !== undefined) doubtWrittenTimes(context, entry, leaf);
  }
  return accept(leaf);
}

/**
 * Updates the doubts from this entry's records, starting at leaf `first`. Call it after making records that can cause or change a doubt.
 * @param isInterim the period will change again, so subscribers are not told of this change
 */
export function updateDoubts(context: ApplyContext, first: LeafIndex, isInterim = false): void {
  const { state } = context;
  if (!hasFeature(state.version, 'doubts')) return;
  const before = state.doubts;
  const after = context.leaves
    .slice(first - context.nextLeaf)
    .reduce<KnownDoubts>(
      (known, leaf, i) => doubtsAfter(known, first + i, recordOf(leaf) ?? new Map(), state.version),
      before,
    );
  if (after === before) return;
  if (after.holders !== before.holders && haveSameLists(before, after)) {
    state.doubts = { ...after, lastRoot: before.lastRoot };
    return;
  }
  const isOnlyProposed =
    !hasFeature(state.version, 'proposedDoubts') &&
    after.proposed !== before.proposed &&
    after.doubts === before.doubts;
  state.doubts = { ...after, lastRoot: isOnlyProposed ? before.lastRoot : null };
  askForDecision(context, first, before.proposed ?? []);
  if (isOnlyProposed) return;
  // Doubts are replaced and never modified, so comparing by identity finds those that changed.
  const unchanged = new Set(before.doubts);
  const proposals = listedProposals(before, state.version);
  for (const doubt of after.doubts.filter((one) => !unchanged.has(one))) {
    const announced = isWithdrawn(doubt) ? [...before.doubts, ...proposals] : before.doubts;
    notifyDoubt(
      context,
      first,
      doubt,
      announced.find((one) => isSameDoubt(one, doubt)),
      isInterim,
    );
  }
  if (after.proposed !== before.proposed) notifyProposals(context, first, proposals, isInterim);
  recordRoot(context);
}

const haveSameLists = (a: KnownDoubts, b: KnownDoubts): boolean =>
  a.doubts === b.doubts && a.proposed === b.proposed && a.unknownUntil === b.unknownUntil;

const haveSamePeriod = (a: Doubt, b: Doubt): boolean => a.since === b.since && a.until === b.until;

/** @param earlier the listed proposals before this change */
function notifyProposals(
  context: ApplyContext,
  leaf: LeafIndex,
  earlier: readonly Doubt[],
  isInterim = false,
): void {
  const { doubts, version } = context.state;
  const former = new Map(earlier.map((doubt) => [doubt.id, doubt]));
  for (const doubt of listedProposals(doubts, version)) {
    const was = former.get(doubt.id);
    former.delete(doubt.id);
    if (was === undefined || !haveSamePeriod(was, doubt) || was.devices.length < doubt.devices.length)
      notifyDoubt(context, leaf, doubt, was, isInterim);
  }
  for (const doubt of former.values()) {
    // One that is now in the lists has had its notice, and only its reports are left to mark. Otherwise another doubt has replaced it.
    const isListed = doubts.doubts.some((one) => isSameDoubt(one, doubt));
    const amendment = { kind: 'withdrawn', time: context.time, leaf, original: doubt } as const;
    notifyDoubt(context, leaf, { ...doubt, amendment }, doubt, isListed);
  }
}

/** Opens an incident with the first proposed doubt about a clock. */
function askForDecision(context: ApplyContext, leaf: LeafIndex, earlier: readonly Doubt[]): void {
  const { doubts, devices } = context.state;
  const newest = doubts.proposed?.at(-1);
  if (newest === undefined || earlier.some((other) => isOfSameClock(other, newest))) return;
  const subscribers = newest.devices.flatMap((id) => devices.get(id)?.device.subscriber ?? []);
  openIncident(context, { cause: 'doubtProposed', leaf, subscribers });
}

/** The doubts in the lists and the proposed ones that have this number. */
export const doubtsNumbered = ({ state: { doubts } }: ApplyContext, id: number): readonly Doubt[] =>
  [...doubts.doubts, ...(doubts.proposed ?? [])].filter((doubt) => doubt.id === id);

function notifyDoubt(
  context: ApplyContext,
  leaf: LeafIndex,
  doubt: Doubt,
  was: Doubt | undefined,
  isInterim: boolean,
): void {
  const { id, cause, since } = doubt;
  const until = hasFeature(context.state.version, 'lastingDoubts') ? endOfPeriod(doubt) : doubt.until;
  const gained = doubt.devices.filter((device) => was?.devices.includes(device) !== true);
  const isRaised = was === undefined || gained.length > 0;
  if (was !== undefined && hasFeature(context.state.version, 'keyDoubts')) {
    const isAsBefore = haveSamePeriod(was, doubt) && was.amendment?.leaf === doubt.amendment?.leaf;
    // Only its measured error has changed.
    if (isAsBefore && !isRaised) return;
    // Heirs hear of a new doubt, and the other devices of its change.
    if (isRaised && !isAsBefore)
      notifyDoubt(context, leaf, { ...doubt, devices: was.devices }, was, isInterim);
  }
  // No notice is sent for a device that is added to a withdrawn doubt.
  if (isRaised && isWithdrawn(doubt)) return;
  // A witness certifies nothing, so a fault of its clock concerns no subscriber.
  if (doubt.node !== null && memberInForce(context.state, doubt.node)?.kind === 'witness') return;
  notifyDoubtChange(context, leaf, {
    change: isRaised
      ? doubt.proposed
        ? 'proposed'
        : 'raised'
      : isWithdrawn(doubt)
        ? 'withdrawn'
        : 'corrected',
    doubt: id,
    cause,
    devices: doubt.devices.length === 0 ? 'all' : isRaised ? gained : doubt.devices,
    node: doubt.node ?? undefined,
    since,
    until,
    was: isRaised ? undefined : was,
    isInterim: isInterim && !isRaised,
  });
}

/** Records a root with the present time. A node asks for one when somebody fetches a doubts file. A final root needs no new date. */
export function renewDoubtRoot(context: ApplyContext): CommandOutcome {
  const {
    doubts: { lastRoot },
    closed,
  } = context.state;
  const isFresh =
    lastRoot !== null &&
    (closed !== undefined || context.time - lastRoot.time < MIN_ROOT_INTERVAL) &&
    equalBytes(lastRoot.devices, digestOfDevices(deviceIds(context)));
  return accept(isFresh ? lastRoot.leaf : recordRoot(context));
}

/**
 * Records a root with the first entry of each TAI day, so that a backup or a copied directory holds one that is at most a day old.
 * @param before a cluster time of the entry before this one; 0 if there was none
 */
export function recordDailyDoubtRoot(context: ApplyContext, before: bigint): void {
  if (hasFeature(context.state.version, 'doubts') && before > 0n && context.time / DAY > before / DAY)
    recordRoot(context);
}

export function recordRoot(context: ApplyContext): LeafIndex {
  const { state } = context;
  const { lastRoot, awaitsReview } = state.doubts;
  const ids = deviceIds(context);
  const devices = digestOfDevices(ids);
  const { root, size, lists } =
    lastRoot !== null && equalBytes(lastRoot.devices, devices) ? lastRoot : buildTree(context, ids, devices);
  const leaf = context.record('doubtRoot', {
    root,
    size,
    complete: areComplete(state.doubts),
    awaitsReview,
    lists,
    closed: state.closed && { ...state.closed },
  });
  state.doubts = { ...state.doubts, lastRoot: { root, size, lists, devices, leaf, time: context.time } };
  return leaf;
}

function buildTree(context: ApplyContext, ids: readonly string[], devices: Uint8Array): RecordedTree {
  // Subscribers know neither the entry nor the ids of all devices, and the record reveals only hashes of them.
  const seed = sha256(concat([context.digest, devices])).slice(0, 16);
  const lists = { seed, devices: ids, ...contentsOfLists(context.state.doubts, context.state.version) };
  const body = context.detached(encodeDoubtLists(lists));
  context.bodies.push(body);
  const { root, size } = new DoubtTree(lists);
  return { root, size, lists: body.hash, devices };
}

const deviceIds = ({ state }: ApplyContext): readonly string[] => [...state.devices.keys()].sort();

export const digestOfDevices = (ids: readonly string[]): Uint8Array => sha256(bytesOf(ids.join(' ')));

// ---- in a snapshot of the state ------------------------------------------------------------------------------------

const storedDoubtBody = (doubt: Doubt): CborObject => ({
  ...doubtBody(doubt),
  source: doubt.source,
  unit: doubt.unit,
  measured: doubt.measured && { ...doubt.measured },
});

const readStoredDoubt = (reader: CborReader): Doubt => ({
  ...readDoubt(reader),
  ...(reader.has('source') && { source: reader.text('source') }),
  ...(reader.has('unit') && { unit: reader.bytes('unit', { length: 32 }) }),
  ...(reader.has('measured') && { measured: reader.map('measured', readMeasuredError) }),
});

/** Undefined while the doubt state is empty, as it always is before version 7. */
export const doubtStateBody = ({
  doubts,
  unknownUntil,
  proposed,
  awaitsReview,
  holders,
  historyUnknownUntil,
  lastRoot,
}: DoubtState): CborObject | undefined =>
  doubts.length === 0 && (unknownUntil ?? lastRoot ?? holders ?? historyUnknownUntil) === undefined
    ? undefined
    : {
        doubts: doubts.map(storedDoubtBody),
        unknownUntil: unknownUntil ?? undefined,
        proposed: proposed?.map((doubt) => ({ ...storedDoubtBody(doubt), kind: doubt.kind })),
        awaitsReview,
        holders: holders?.map(keyHolderBody),
        historyUnknownUntil,
        lastRoot: lastRoot === null ? undefined : { ...lastRoot },
      };

/** @throws CborError */
export const readDoubtState = (reader: CborReader): DoubtState => ({
  doubts: reader.maps('doubts', readStoredDoubt, MAX_DOUBTS),
  unknownUntil: reader.optionalUint('unknownUntil') ?? null,
  ...(reader.has('proposed') && {
    proposed: reader.maps(
      'proposed',
      (one) => ({ ...readStoredDoubt(one), kind: one.optionalOneOf('kind', proposalKinds) }),
      MAX_PROPOSED_EACH * MAX_DOUBTS,
    ),
  }),
  ...(reader.optionalBool('awaitsReview') === true && { awaitsReview: true }),
  ...(reader.has('holders') && { holders: reader.maps('holders', readKeyHolder) }),
  ...(reader.has('historyUnknownUntil') && { historyUnknownUntil: reader.uint('historyUnknownUntil') }),
  lastRoot:
    reader.optionalMap('lastRoot', (last) => ({
      root: last.bytes('root', { length: 32 }),
      size: last.uint('size'),
      lists: last.bytes('lists', { length: 32 }),
      devices: last.bytes('devices', { length: 32 }),
      leaf: last.uint('leaf'),
      time: taiNs(last.int64('time')),
    })) ?? null,
});
