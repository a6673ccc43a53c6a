/** Tells subscribers that the certificate of a TSA or of a time-stamping unit ends: 60, 30 and 7 days before, and when it has ended. */

import { posixSeconds, type PosixSeconds } from '#base/calendar.js';
import { HOUR, NS_PER_S, taiNs } from '#base/time/types.js';
import { ALARM_DAYS, daysLeft, WARNING_DAYS } from '#evidence/certificate-expiry.js';
import { hasFeature } from '#evidence/features.js';
import type { ApplyContext } from '../apply-context.js';
import { notify } from '../subscribers/outbox.js';
import { deviceExpiries } from './list.js';
import { updateHolder } from './state.js';

/** Certificates that were renewed together end together. The other devices wait an hour, so that one entry never holds up a node. */
const MAX_DEVICES_AT_ONCE = 256;

const stageOf = (until: PosixSeconds, now: PosixSeconds): number =>
  [WARNING_DAYS, ALARM_DAYS, 7, 0].filter((days) => daysLeft(until, now) < days).length;

/** Acts once in each hour of cluster time. @param previous the cluster time of the last call */
export function notifyOfExpiries(context: ApplyContext, previous: bigint): void {
  const { state, genesis, time } = context;
  if (!hasFeature(state.version, 'certificateRenewal') || time / HOUR === previous / HOUR) return;
  const { taiMinusUtc } = state.leap.table ?? genesis;
  const now = posixSeconds(time, taiMinusUtc);
  let notified = 0;
  // Sorted, because a state restored from a snapshot iterates in a different order.
  for (const [id, { device }] of [...state.devices].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const notifiedAt = state.certificates.get(id)?.notifiedAt ?? 0;
    const due = deviceExpiries(context, device).filter(
      ({ source, hasSuccessor, until }) =>
        source === 'log' &&
        !(hasSuccessor && until < now) &&
        stageOf(until, now) > stageOf(until, notifiedAt),
    );
    if (due.length === 0) continue;
    for (const { kind, leaf, until } of due)
      notify(context, {
        kind: kind === 'unit' ? 'unitCertificateEnds' : 'certificateEnds',
        leaf,
        subscribers: [device.subscriber],
        facts: { device: id, until: taiNs(BigInt(until + taiMinusUtc) * NS_PER_S) },
      });
    updateHolder(state.certificates, id, { notifiedAt: now });
    if (++notified === MAX_DEVICES_AT_ONCE) return;
  }
}
