/**
 * Alerts about lasting problems: a device that fails its audits, a TSA that gives no usable token or whose tokens
 * lack evidence, a TAA clock outside its stated accuracy, or a service whose clocks confirm no audit. Subscribers are notified at
 * once when an alert begins and ends, and daily while a device keeps failing. To keep a flapping alert from flooding them, only the first
 * few ends in a day are notified at once; later ones only after the recovery has lasted.
 */

import type { LeafIndex } from '#audit/types.js';
import { clockReason, NS_PER_S, taiNs, type ClockState, type TaiNs, HOUR, DAY } from '#base/time/types.js';
import { compareKeys } from '#base/cbor.js';
import { hasFeature } from '#evidence/features.js';
import { tsaFailures, type TsaFailure } from '#evidence/token/audit.js';
import { asEvidenceGap, evidenceGaps, type EvidenceGap } from '../audits/conditions.js';
import { evidenceGapOf } from '../audits/evidence-gap.js';
import { allSubscribers } from './entry-notices.js';
import { memberInForce } from '../members/members.js';
import type { Audit } from '../model.js';
import { interlockFact, versionOfNotice } from './notice-kinds.js';
import { notify } from './outbox.js';
import { markReportsAffectedSince } from './reports.js';
import { canAnySiteAudit } from './service-stop.js';
import { openIncident } from '../entries/register.js';
import type { ApplyContext } from '../apply-context.js';

/** A disrupted clock that recovers within this time causes no notice, nor does a new device that gets its first unit. */
const GRACE_PERIOD = 300n * NS_PER_S;
/** How many ends of an alert are notified at once within one day. */
const MAX_IMMEDIATE_END_NOTICES = 3;

export interface SubscriberAlert {
  /** Each outcome of an audit by token is an alert of its own, so that a TSA that is down does not hide a wrong clock or signer. */
  readonly of: 'device' | 'clock' | 'service' | 'wrongTokens' | TsaFailure | EvidenceGap;
  /** The id of the device or the node; empty for the service. */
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

const keyOf = (of: SubscriberAlert['of'], id: string): string => `${of}/${id}`;

// ---- devices -------------------------------------------------------------------------------------------------------

/** Call it for the verdict `fail`, and for an audit by token that got no usable token. */
export function deviceFailed(
  context: ApplyContext,
  { device, leaf, facts }: Pick<Audit, 'device' | 'leaf' | 'facts'>,
): void {
  const of = facts.tokenAudit?.failure ?? 'device';
  const known = context.state.outbox.troubles.get(keyOf(of, device));
  if (known === undefined || known.isOver) raiseAlert(context, of, device, leaf, known, 1);
  else storeAlert(context, { ...known, failures: known.failures + 1, well: null });
}

export function devicePassed(context: ApplyContext, { device, facts }: Audit, leaf: LeafIndex): void {
  resolveAlert(context, keyOf('device', device), leaf);
  if (facts.tokenAudit !== undefined)
    for (const of of tsaFailures) resolveAlert(context, keyOf(of, device), leaf);
}

/** Tells the subscriber and the staff, at most once a day. No record says when it has ended, so the alert only marks that day. */
export function wrongTokensReported(
  context: ApplyContext,
  device: string,
  leaf: LeafIndex,
  { from, until, count }: { readonly from: bigint; readonly until: bigint; readonly count: number },
): void {
  const [{ state, time }, kind, owner] = [context, 'wrongTokens' as const, toOwner(context, device)];
  markReportsAffectedSince(context, leaf, owner.subscribers, from);
  if (state.outbox.troubles.has(keyOf(kind, device))) return;
  const ended = { failures: 0, told: 0, next: time, well: time, isOver: true, ends: 0 };
  storeAlert(context, { of: kind, id: device, since: time, leaf, ...ended });
  notify(context, {
    kind,
    leaf,
    ...owner,
    facts: { device, since: taiNs(from), until: taiNs(until), count },
  });
  openIncident(context, { cause: kind, leaf, ...owner });
}

/** Raises and ends the alerts about tokens that would get no Yes. Their notices are about the device's last audit, or else the genesis. */
function evaluateEvidenceGaps(context: ApplyContext): void {
  const { state } = context;
  if (state.version < versionOfNotice('evidenceMissing')) return;
  const { troubles } = state.outbox;
  const alerted = new Set([...troubles.values()].map(({ id }) => id));
  const concerned = [...state.devices.values()]
    // A stop hides a gap and does not end it. A device that has never connected issues nothing yet.
    .filter(
      ({ device }) => device.stop === null && (device.lastSequence > 0 || device.tokenAudit !== undefined),
    )
    .map((entry) => ({
      id: entry.device.id,
      leaf: entry.recent.at(-1)?.leaf ?? 0,
      gap: evidenceGapOf(state, entry),
    }))
    .filter(({ id, gap }) => gap !== null || alerted.has(id))
    .sort((a, b) => compareKeys(a.id, b.id));
  for (const { id, leaf, gap } of concerned) {
    const known = gap === null ? undefined : troubles.get(keyOf(gap, id));
    // A gap that another one has replaced before its notice must not be announced.
    if (gap !== 'noUnit' && troubles.get(keyOf('noUnit', id))?.told === null)
      troubles.delete(keyOf('noUnit', id));
    if (gap === null) for (const ended of evidenceGaps) resolveAlert(context, keyOf(ended, id), leaf);
    else if (known === undefined || known.isOver) raiseAlert(context, gap, id, leaf, known, 0);
    else storeAlert(context, { ...known, well: null });
  }
}

// ---- clocks --------------------------------------------------------------------------------------------------------

export function clockStateChanged(context: ApplyContext, state: ClockState, leaf: LeafIndex): void {
  // A node that is still joining measures nobody.
  if (memberInForce(context.state, context.node) === undefined) return;
  const key = keyOf('clock', context.node);
  const known = context.state.outbox.troubles.get(key);
  if (clockReason(state) === null) resolveAlert(context, key, leaf);
  else if (state === 'unsynchronised' || state === 'acquiring') return;
  else if (known === undefined || known.isOver)
    raiseAlert(context, 'clock', context.node, leaf, known, 0, state);
  else {
    storeAlert(context, { ...known, well: null });
    if (known.told === null && state !== 'disrupted') notifyAlertRaised(context, { ...known, well: null });
  }
}

// ---- the whole service ---------------------------------------------------------------------------------------------

const SERVICE = keyOf('service', '');

/**
 * Call it when a clock has stopped for more than a moment, or has lost its reference. There is no grace period, because cluster time stands
 * still once the last clock has stopped.
 */
export function serviceMayHaveStopped(context: ApplyContext, leaf: LeafIndex): void {
  const { version, outbox, clocks } = context.state;
  // A cluster that has never served has not stopped.
  if (!hasFeature(version, 'serviceStopNotices') || clocks.size === 0 || canAnySiteAudit(context)) return;
  const known = outbox.troubles.get(SERVICE);
  if (known === undefined || known.isOver) raiseAlert(context, 'service', '', leaf, known, 0);
  else storeAlert(context, { ...known, well: null });
}

/**
 * @param transition of the node's clock, if that is the news. The record of a sample may come only minutes after it, and cluster time
 *   may not have moved since the stop
 */
export function serviceMayHaveResumed(
  context: ApplyContext,
  leaf: LeafIndex,
  transition?: { readonly to: ClockState; readonly clock: { readonly earliest: TaiNs } },
): void {
  const { state, node, time } = context;
  if (!state.outbox.troubles.has(SERVICE)) return;
  const audits = transition?.to === 'synchronised' && memberInForce(state, node)?.kind === 'full';
  const at = transition?.clock.earliest ?? time;
  if (audits || canAnySiteAudit(context)) resolveAlert(context, SERVICE, leaf, at > time ? at : time);
}

// ---- all alerts ----------------------------------------------------------------------------------------------------

function raiseAlert(
  context: ApplyContext,
  of: SubscriberAlert['of'],
  id: string,
  leaf: LeafIndex,
  before: SubscriberAlert | undefined,
  failures: number,
  state?: ClockState,
): void {
  if (!hasFeature(context.state.version, 'notices')) return;
  const { happened, time } = context;
  const since = happened !== undefined && happened.earliest > 0n ? happened.earliest : time;
  const alert: SubscriberAlert = {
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
  storeAlert(context, alert);
  if (state !== 'disrupted' && of !== 'noUnit') notifyAlertRaised(context, alert);
}

const storeAlert = ({ state }: ApplyContext, alert: SubscriberAlert): void =>
  void state.outbox.troubles.set(keyOf(alert.of, alert.id), alert);

function resolveAlert(context: ApplyContext, key: string, leaf: LeafIndex, at = context.time): void {
  const { troubles } = context.state.outbox;
  const known = troubles.get(key);
  if (known === undefined || known.well !== null) return;
  const well = { ...known, well: at };
  if (known.told === null) troubles.delete(key);
  else if (known.ends < MAX_IMMEDIATE_END_NOTICES) notifyAlertEnded(context, well, leaf);
  else storeAlert(context, well);
}

/** Sends the notices that are due and drops old alerts. Runs once per minute of cluster time. */
export function evaluateAlerts(context: ApplyContext): void {
  evaluateEvidenceGaps(context);
  const { troubles } = context.state.outbox;
  if (troubles.size === 0) return;
  // Sorted, because a state restored from a snapshot iterates in a different order.
  for (const [key, alert] of [...troubles].sort(([a], [b]) => compareKeys(a, b))) {
    const { well, isOver, told, since, next, leaf } = alert;
    const isGone = alert.of === 'clock' && memberInForce(context.state, alert.id) === undefined;
    if (isGone || (isOver && context.time - (well ?? since) >= DAY)) troubles.delete(key);
    else if (isOver) continue;
    else if (well !== null && context.time - well >= HOUR) notifyAlertEnded(context, alert, leaf);
    else if (told === null && context.time - since >= GRACE_PERIOD) notifyAlertRaised(context, alert);
    else if (alert.of !== 'clock' && alert.of !== 'service' && next <= context.time)
      notifyStillFailing(context, alert);
  }
}

function notifyAlertRaised(context: ApplyContext, alert: SubscriberAlert): void {
  const { of, id, since, leaf, failures } = alert;
  storeAlert(context, { ...alert, told: failures });
  if (of === 'device') {
    const facts = { device: id, since, ...interlockOf(context, id) };
    notify(context, { kind: 'deviceFailing', leaf, ...toOwner(context, id), facts });
  } else if (asEvidenceGap(of) !== null) {
    notify(context, {
      kind: 'evidenceMissing',
      leaf,
      ...toOwner(context, id),
      facts: { device: id, gap: of, since },
    });
  } else if (of === 'service') {
    notify(context, { kind: 'auditsStopped', leaf, subscribers: 'all', facts: { since } });
  } else if (of !== 'clock') {
    notifyNoToken(context, alert);
  } else {
    const clock = clockOf(context, id);
    notify(context, { kind: 'clockOut', leaf, subscribers: 'all', facts: { ...clock, since } });
    openIncident(context, {
      cause: 'clockOutOfTolerance',
      leaf,
      sites: [clock.site],
      subscribers: allSubscribers(context.state),
    });
  }
}

/** Sends the daily summary, but only if audits have failed since the last one: a subscriber who switched the device off needs none. */
function notifyStillFailing(context: ApplyContext, alert: SubscriberAlert): void {
  const { id, since, leaf, failures, told } = alert;
  storeAlert(context, { ...alert, told: failures, next: taiNs(alert.next + DAY) });
  if (failures === told) return;
  const facts = { device: id, since, failures, ...interlockOf(context, id) };
  if (alert.of === 'device')
    notify(context, { kind: 'deviceStillFailing', leaf, ...toOwner(context, id), facts });
  else notifyNoToken(context, alert);
}

function notifyNoToken(context: ApplyContext, { of, id, since, leaf, failures }: SubscriberAlert): void {
  const facts = { device: id, outcome: of, since, failures };
  notify(context, { kind: 'tokensUnusable', leaf, ...toOwner(context, id), facts });
}

function notifyAlertEnded(context: ApplyContext, alert: SubscriberAlert, leaf: LeafIndex): void {
  const { of, id, since, failures, ends } = alert;
  const until = alert.well ?? context.time;
  storeAlert(context, { ...alert, isOver: true, ends: ends + 1 });
  if (of === 'device') {
    const facts = { device: id, since, until, failures };
    notify(context, { kind: 'deviceRecovered', leaf, ...toOwner(context, id), facts });
  } else if (asEvidenceGap(of) !== null) {
    notify(context, {
      kind: 'evidenceResumed',
      leaf,
      ...toOwner(context, id),
      facts: { device: id, since, until },
    });
  } else if (of === 'service') {
    notify(context, { kind: 'auditsResumed', leaf, subscribers: 'all', facts: { since, until } });
  } else if (of !== 'clock') {
    const facts = { device: id, outcome: of, since, until, failures };
    notify(context, { kind: 'tokensUsable', leaf, ...toOwner(context, id), facts });
  } else {
    const facts = { ...clockOf(context, id), since, until };
    notify(context, { kind: 'clockBack', leaf, subscribers: 'all', facts });
  }
}

function toOwner({ state }: ApplyContext, device: string): { readonly subscribers: readonly string[] } {
  const owner = state.devices.get(device)?.device.subscriber;
  return { subscribers: owner === undefined ? [] : [owner] };
}

const interlockOf = ({ state }: ApplyContext, device: string) =>
  interlockFact(state.devices.get(device)?.device);

const clockOf = (
  { state }: ApplyContext,
  node: string,
): { readonly node: string; readonly site: string } => ({
  node,
  site: memberInForce(state, node)?.site ?? '',
});
