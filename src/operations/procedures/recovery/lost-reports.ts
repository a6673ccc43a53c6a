/** Decides which reports of stolen keys and wrong clocks a recovery has lost, by comparing the cluster with evidence of the lost period. */

import type { Order } from '#state-machine/orders/index.js';
import { hexOf } from '#base/bytes.js';
import type { TaiNs } from '#base/time/types.js';
import {
  concernsDevice,
  covers,
  isAboutKey,
  isOpenEnded,
  isWithdrawn,
  spanning,
  type Doubt,
} from '#evidence/doubts/doubt.js';

export const REENTRY_REASON = 'entered again after the recovery';

export interface KeyReport {
  /** SHA-256 of the DER SubjectPublicKeyInfo. */
  readonly key: Uint8Array;
  readonly since: TaiNs | null;
}

export interface Reports {
  readonly doubts: readonly Doubt[];
  /** Some stolen keys, such as those of people, cause no doubt. */
  readonly keys: readonly KeyReport[];
}

export type LostReport =
  | ({ readonly kind: 'key' } & KeyReport)
  | { readonly kind: 'doubt'; readonly order: Order<'addDoubt' | 'correctDoubt'> };

/**
 * Only restrictions are proposed. A lost withdrawal is left to people, because a later lost order may have undone it.
 * @param lost from verified evidence of the lost period
 * @param known what the recovered cluster has
 */
export const lostReports = (lost: Reports, known: Reports): readonly LostReport[] => [
  ...lostKeys(lost, known).map((report) => ({ kind: 'key', ...report }) as const),
  ...widestOfEach(lost.doubts.flatMap(forEachHolder)).flatMap((doubt) => {
    const order = orderToRestore(doubt, known.doubts);
    return order === null ? [] : [{ kind: 'doubt', order } as const];
  }),
];

/** An order adds a doubt to one device, and no file says which of the holders of a key had the wrong clock. */
const forEachHolder = (doubt: Doubt): readonly Doubt[] =>
  doubt.cause === 'wrongTime' ? doubt.devices.map((device) => ({ ...doubt, devices: [device] })) : [doubt];

const keysIn = ({ doubts, keys }: Reports): readonly KeyReport[] => [
  ...keys,
  ...doubts.flatMap(({ key, since }) => (key === null ? [] : [{ key, since }])),
];

/** Each key once, with its earliest `since`. */
function lostKeys(lost: Reports, known: Reports): readonly KeyReport[] {
  const latestFirst = keysIn(lost).toSorted((a, b) => Number((b.since ?? 0n) - (a.since ?? 0n)));
  const byKey = new Map(latestFirst.map((report) => [hexOf(report.key), report]));
  for (const { key } of keysIn(known)) byKey.delete(hexOf(key));
  return [...byKey.values()];
}

/** Ids are reused after a recovery, but not with the same time. */
const identityOf = ({ id, cause, reported }: Doubt): string => `${id} ${cause} ${reported}`;
const changedAt = ({ amendment, reported }: Doubt): TaiNs => amendment?.time ?? reported;

/** A doubt without an end is an earlier stage of the same doubt with one. If it were entered again, no pass would end it. */
const endedLike = (doubt: Doubt, stage: Doubt): Doubt =>
  isOpenEnded(doubt) && doubt.proposed === stage.proposed ? { ...doubt, until: stage.until } : doubt;

/** Several files may hold the same doubt at different stages. */
function widestOfEach(doubts: readonly Doubt[]): readonly Doubt[] {
  const widest = new Map<string, Doubt>();
  for (const doubt of doubts
    .filter((one) => !isWithdrawn(one))
    .sort((a, b) => Number(changedAt(a) - changedAt(b)))) {
    const key = `${identityOf(doubt)} ${doubt.proposed} ${doubt.cause === 'wrongTime' ? doubt.devices.join() : ''}`;
    const other = widest.get(key) ?? doubt;
    widest.set(key, { ...doubt, ...spanning(endedLike(doubt, other), endedLike(other, doubt)) });
  }
  return [...widest.values()];
}

function orderToRestore(lost: Doubt, known: readonly Doubt[]): Order<'addDoubt' | 'correctDoubt'> | null {
  const { cause, key, node, devices, since, until } = lost;
  const same = known.find((doubt) =>
    key === null ? identityOf(doubt) === identityOf(lost) : doubt.cause === cause && isAboutKey(doubt, key),
  );
  if (same !== undefined) {
    const isDecidedSince = same.amendment !== null && changedAt(same) >= changedAt(lost);
    if (isDecidedSince || (!isWithdrawn(same) && covers(same, endedLike(lost, same)))) return null;
  }
  if (cause !== 'wrongTime' && cause !== 'clockFault')
    return same === undefined
      ? null
      : { command: 'correctDoubt', doubt: same.id, ...spanning(same, lost), reason: REENTRY_REASON };
  const isRestored = known.some(
    (doubt) =>
      doubt !== same &&
      doubt.cause === cause &&
      doubt.node === node &&
      devices.every((device) => concernsDevice(doubt, device)) &&
      covers(doubt.amendment?.original ?? doubt, lost),
  );
  return isRestored
    ? null
    : {
        command: 'addDoubt',
        device: devices[0],
        node: node ?? undefined,
        since,
        until,
        reason: REENTRY_REASON,
      };
}
