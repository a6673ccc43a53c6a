/** The recoveries that a cluster has gone through, in the replicated state and in its snapshot. */

import type { LeafIndex } from '#audit/types.js';
import type { CborObject } from '#base/cbor.js';
import type { CborReader } from '#base/cbor-reader.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { MAX_MEMBERSHIP_VERSION } from '#evidence/members/membership.js';
import { decodeRecoveryOrder, orderedAt } from '#evidence/members/recovery.js';
import { leafOrNull } from '../snapshot-readers.js';
import type { State } from '../state.js';

/** A recovery under state machine version 7 or later. */
export interface Recovery {
  /** The leaf of the order's record. */
  readonly leaf: LeafIndex;
  /** Cluster time of the last entry that survived. Whatever was recorded from then until `at` is lost. */
  readonly lostFrom: TaiNs;
  readonly at: TaiNs;
  /** No later audit of any device has a lower number. */
  readonly firstAudit: number;
  /** The number that a notice at `leaf` would have. A later notice adds its distance from `leaf`. */
  readonly firstNotice: number;
  /** The number of the recovery's incident in the register; null if the register was full. */
  readonly incident: number | null;
  /** Whether the staff list has been confirmed, which the first release of a hold does. Until then new devices are held as well. */
  readonly isConfirmed: boolean;
}

/** A recovery under any version. */
export interface RecoveryView {
  /** Records from this leaf on were made after the recovery. */
  readonly leaf: LeafIndex;
  /** When it was carried out. Before version 7 only the time of its order is known. */
  readonly at: TaiNs;
  /** Null before version 7, like the next three. */
  readonly lostFrom: TaiNs | null;
  readonly firstAudit: number | null;
  readonly isConfirmed: boolean | null;
  readonly incident: number | null;
  /** False before version 7: then each node holds the devices and refuses the waiting orders itself (src/node/core/recovery). */
  readonly isEnforcedByApply: boolean;
}

/** Oldest first. */
export function listRecoveries({ members, recoveries }: State): readonly RecoveryView[] {
  const firstEnforced = recoveries[0]?.leaf ?? Infinity;
  const earlier = members.changes.filter(
    ({ allowed, inForce }) => allowed !== null && inForce < firstEnforced,
  );
  return [
    ...earlier.map(({ order, inForce }) => ({
      leaf: inForce,
      at: orderedAt(decodeRecoveryOrder(order.statement)),
      lostFrom: null,
      firstAudit: null,
      isConfirmed: null,
      incident: null,
      isEnforcedByApply: false,
    })),
    ...recoveries.map(({ leaf, at, lostFrom, firstAudit, isConfirmed, incident }) => ({
      leaf,
      at,
      lostFrom,
      firstAudit,
      isConfirmed,
      incident,
      isEnforcedByApply: true,
    })),
  ];
}

/** The leaf of the newest recovery if it was made before version 7, so that apply did not act on it; otherwise null. */
export const unenforcedRecovery = ({ members, recoveries }: State): LeafIndex | null =>
  recoveries.length > 0
    ? null
    : (members.changes.findLast(({ allowed }) => allowed !== null)?.inForce ?? null);

/** Undefined while there has been no recovery, as in the snapshots of earlier versions. */
export const recoveriesBody = (recoveries: readonly Recovery[]): readonly CborObject[] | undefined =>
  recoveries.length === 0 ? undefined : recoveries.map((recovery) => ({ ...recovery }));

export const readRecoveries = (state: CborReader): readonly Recovery[] =>
  state.has('recoveries') ? state.maps('recoveries', readRecovery, MAX_MEMBERSHIP_VERSION) : [];

const readRecovery = (reader: CborReader): Recovery => ({
  leaf: reader.uint('leaf'),
  lostFrom: taiNs(reader.int64('lostFrom')),
  at: taiNs(reader.int64('at')),
  firstAudit: reader.uint('firstAudit'),
  firstNotice: reader.uint('firstNotice'),
  incident: leafOrNull(reader, 'incident'),
  isConfirmed: reader.bool('isConfirmed'),
});
