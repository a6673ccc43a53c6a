/**
 * Which devices have opted in to coverage statements, and the day whose statements come next (src/evidence/coverage). A day is recorded once
 * two nodes have derived the same bytes, so a single node can neither forge it nor hold it up.
 */

import { bytesOf, concat, equalBytes } from '#base/bytes.js';
import type { CborObject } from '#base/cbor.js';
import { orNull, type CborReader } from '#base/cbor-reader.js';
import { sha256 } from '#base/crypto.js';
import { SALT_BYTES } from '#evidence/coverage/file.js';
import {
  dayOf,
  decodeCoverageStatement,
  dueAt,
  hasRecordingUnit,
  type CoverageTask,
} from '#evidence/coverage/statement.js';
import { hasFeature, introducesFeature } from '#evidence/features.js';
import {
  digestOfStatements,
  encodeDayStatements,
  MAX_COVERED_DEVICES,
  treeOf,
} from '#evidence/coverage/tree.js';
import type { ApplyContext } from '../apply-context.js';
import { recordDeviceState } from '../audits/device-state.js';
import { leasesOf } from '../audits/leases.js';
import { currentMembership } from '../members/members.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import type { DeviceState, State } from '../state.js';
import { confirmersOf } from './reports.js';

/** What one node has derived for a day that is not confirmed yet. */
type Derivation = Readonly<{ node: string; hash: Uint8Array; leaf: number }>;

/** It exists only while a device has opted in. */
export interface CoverageState {
  /** Sorted, each with the next day for which it gets a statement. */
  readonly devices: readonly Readonly<{ device: string; day: number }>[];
  /** At most one for each member. */
  readonly derivations: readonly Derivation[];
}

export type DueCoverage = CoverageTask & Pick<CoverageState, 'derivations'>;

export const hasOptedIn = ({ coverage }: State, id: string): boolean =>
  coverage?.devices.some(({ device }) => device === id) === true;

export function optIn({ state, time, genesis }: ApplyContext, device: string): void {
  // Cluster time is zero until a clock has synchronised.
  const day = dayOf(time === 0n ? genesis.createdAt : time);
  const devices = [...(state.coverage?.devices ?? []), { device, day }].sort((a, b) =>
    a.device < b.device ? -1 : 1,
  );
  state.coverage = { devices, derivations: state.coverage?.derivations ?? [] };
}

export function optOut(state: State, id: string): void {
  if (!hasOptedIn(state, id)) return;
  const devices = state.coverage?.devices.filter(({ device }) => device !== id) ?? [];
  if (devices.length === 0) delete state.coverage;
  else state.coverage = { devices, derivations: [] };
}

/** Call it after a raise. A day that was derived in the earlier form would look as if two nodes disagreed. */
export function dropOutdatedDerivations(state: State): void {
  if (state.coverage !== undefined && introducesFeature(state.version, 'errorClasses'))
    state.coverage = { ...state.coverage, derivations: [] };
}

function nextTask({ devices }: CoverageState, version: number): CoverageTask {
  const day = Math.min(...devices.map((one) => one.day));
  return {
    day,
    devices: devices.filter((one) => one.day === day).map(({ device }) => device),
    withErrorClasses: hasFeature(version, 'errorClasses'),
  };
}

const unsettledDevices = (state: State, { day, devices }: CoverageTask): readonly DeviceState[] =>
  devices
    .flatMap((id) => state.devices.get(id) ?? [])
    .filter(({ device }) => leasesOf(device).recordedAt < dueAt(day));

/** Null until the log holds all records from which the next day is derived. */
export function dueCoverage(state: State): DueCoverage | null {
  if (state.coverage === undefined || state.closed !== undefined) return null;
  const task = nextTask(state.coverage, state.version);
  return unsettledDevices(state, task).length > 0
    ? null
    : { ...task, derivations: state.coverage.derivations };
}

/** Records the state of devices that have had no audit since the next day became due, so that they delay nobody's statement. */
export function settleCoveredDevices(context: ApplyContext): void {
  const { state, time } = context;
  const task = state.coverage && nextTask(state.coverage, state.version);
  if (task === undefined || time < dueAt(task.day)) return;
  for (const entry of unsettledDevices(state, task)) recordDeviceState(context, entry, false);
}

function areStatementsOf(
  { day, devices }: CoverageTask,
  statements: readonly Uint8Array[],
  version: number,
): boolean {
  const decoded = statements.map((bytes) => orNull(() => decodeCoverageStatement(bytes)));
  return (
    decoded.length === devices.length &&
    decoded.every(
      (one, i) =>
        one?.day === day &&
        one.device === devices[i] &&
        (hasFeature(version, 'tokenLog') || !hasRecordingUnit(one)),
    )
  );
}

export function applyCoverage(context: ApplyContext, statements: readonly Uint8Array[]): CommandOutcome {
  const { state, node } = context;
  const [{ coverage }, task] = [state, dueCoverage(state)];
  if (coverage === undefined || task === null || !areStatementsOf(task, statements, state.version))
    return refuse('COVERAGE_NOT_DUE');
  const [{ day }, hash] = [task, digestOfStatements(statements)];
  const { members } = currentMembership(state.members);
  const equal = coverage.derivations.filter((one) => equalBytes(one.hash, hash));
  const confirmed = equal.find((one) =>
    members.some((maker) => maker.id === one.node && confirmersOf(members, maker).includes(node)),
  );
  if (confirmed !== undefined) {
    const leaf = recordRoot(context, day, statements, confirmed);
    const devices = coverage.devices.map((one) => (one.day === day ? { ...one, day: day + 1 } : one));
    state.coverage = { devices, derivations: [] };
    return accept(leaf);
  }
  if (equal.some((one) => one.node === node)) return accept(null);
  const leaf = context.record('coverageDerived', { day, hash });
  const others = coverage.derivations.filter(
    (one) => one.node !== node && members.some(({ id }) => id === one.node),
  );
  state.coverage = { ...coverage, derivations: [...others, { node, hash, leaf }] };
  return accept(leaf);
}

function recordRoot(
  context: ApplyContext,
  day: number,
  statements: readonly Uint8Array[],
  confirmed: Derivation,
): number {
  // The entry holds a random nonce, and only nodes see it.
  const seed = sha256(concat([context.digest, bytesOf('coverage')])).slice(0, SALT_BYTES);
  const body = context.detached(encodeDayStatements({ seed, statements }));
  context.bodies.push(body);
  const { root } = treeOf({ seed, statements });
  return context.record('coverageRoot', {
    day,
    root,
    size: statements.length,
    lists: body.hash,
    derived: confirmed.leaf,
  });
}

// ---- in a snapshot of the state ------------------------------------------------------------------------------------

export const coverageBody = ({ coverage }: State): CborObject | undefined => coverage && { ...coverage };

/** @throws CborError */
export const readCoverage = (reader: CborReader): Pick<State, 'coverage'> =>
  reader.optionalMap('coverage', (map) => ({
    coverage: {
      devices: map.maps(
        'devices',
        (one) => ({ device: one.text('device'), day: one.uint('day') }),
        MAX_COVERED_DEVICES,
      ),
      derivations: map.maps('derivations', (one) => ({
        node: one.text('node'),
        hash: one.bytes('hash', { length: 32 }),
        leaf: one.uint('leaf'),
      })),
    },
  })) ?? {};
