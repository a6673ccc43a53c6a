/** Checks, before a new policy is signed, whether that policy would interrupt any service. The cluster itself accepts every self-consistent policy. */

import { max } from '#base/time/arithmetic.js';
import type { AuditPolicy } from '#state-machine/model.js';
import type { PolicyChange } from '#state-machine/policy.js';
import type { DurNs } from '#base/time/types.js';
import { lookUpDevice } from '../../cluster-client/device-lookup.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { usageError } from '../../cluster-client/errors.js';
import { formatNs } from '#base/time/duration-text.js';
import { formatSpan } from '../time-text.js';
import { fetchClients, auditPolicyOf } from '../../cluster-client/answers.js';
import { fetchClockBounds } from '../../cluster-client/clocks.js';
import type { Client } from '../../cluster-client/messages.js';

/** @throws CliError usage for a change that would stop TSAs or most clocks */
export async function requireHarmless(
  connected: ClusterAccess,
  { audit, taaStop }: PolicyChange,
): Promise<void> {
  const isAboutTime = (audit.interval ?? audit.lease ?? audit.certificateLife) !== undefined;
  const clients = isAboutTime || audit.limit !== undefined ? await fetchClients(connected.connection) : [];
  if (isAboutTime) {
    const present = await fetchAuditPolicy(connected);
    requireNoGaps('TSAs', { ...present, ...audit }, present.interval);
    for (const { device, policy, ownPolicy } of clients) {
      const own = auditPolicyOf(policy);
      const kept = exceptionsIn(own, ownPolicy);
      requireNoGaps(device, { ...present, ...audit, ...kept }, own.interval);
    }
  }
  if (audit.limit !== undefined) {
    const followers = clients.filter(({ ownPolicy }) => !ownPolicy.includes('limit'));
    requireOffsetsWithin(
      audit.limit,
      followers.flatMap((client) => offsetOf(client) ?? []),
    );
  }
  if (taaStop !== undefined) requireClocksWithin(taaStop, await fetchClockBounds(connected));
}

/**
 * The exceptions that a device keeps after a change of the cluster policy.
 * @param named the keys of its exceptions
 */
const exceptionsIn = (own: AuditPolicy, named: readonly string[]): Partial<AuditPolicy> =>
  Object.fromEntries(Object.entries(own).filter(([key]) => named.includes(key)));

/**
 * @param device null for a device that is about to be registered
 * @param differs the device's exceptions; the rest follows the cluster policy
 * @throws CliError usage
 */
export async function requireHarmlessFor(
  connected: ClusterAccess,
  device: string | null,
  differs: Partial<AuditPolicy>,
): Promise<void> {
  const policy = { ...(await fetchAuditPolicy(connected)), ...differs };
  const client = device === null ? null : await lookUpDevice(connected, device);
  const followed = client === null ? policy : auditPolicyOf(client.policy);
  // A TSA that is audited by token has no lease that could run out.
  if (client?.tokenAudit == null) requireNoGaps(device ?? 'this TSA', policy, followed.interval);
  const offset = client === null ? null : offsetOf(client);
  // A device that is already beyond its limit may still get a looser limit.
  if (offset !== null && offset > policy.limit && policy.limit < followed.limit) {
    throw usageError(
      `limit: with ±${formatNs(policy.limit)}, ${device ?? ''} would not pass its next audit: by its last one it may be off by up to ±${formatNs(offset)}; give more than that, or have its clock corrected first (taactl client show)`,
    );
  }
}

/** The largest possible offset from UTC(NICT) of a TSA that passed its last audit; null for others. */
const offsetOf = ({
  lastVerdict,
  lastLowNs,
  lastHighNs,
}: Pick<Client, 'lastVerdict' | 'lastLowNs' | 'lastHighNs'>): bigint | null =>
  lastVerdict === 'pass' ? widest([0n - lastLowNs, lastHighNs]) : null;

/** The audit policy for devices without exceptions. */
async function fetchAuditPolicy({ connection }: ClusterAccess): Promise<AuditPolicy> {
  const { value } = await connection.call('GetPolicy', {});
  return auditPolicyOf(value.audit);
}

/**
 * Each audit must come before the previous one expires. A lease of zero permits nothing, on purpose.
 *
 * @param who the TSAs concerned, for the message
 * @param followed the interval that a connected TSA uses; a client without `Hello.follows` learns a new one only with its next session
 * @throws CliError usage
 */
export function requireNoGaps(
  who: string,
  { interval, lease, certificateLife }: Pick<AuditPolicy, 'interval' | 'lease' | 'certificateLife'>,
  followed: DurNs = interval,
): void {
  if (lease === 0n) return;
  const every = formatSpan(interval);
  if (interval >= lease) {
    throw usageError(
      `with an audit every ${every} and a lease of ${formatSpan(lease)}, ${who} could not issue until the next audit (LEASE_EXPIRED); give a lease of three intervals, or a shorter interval`,
    );
  }
  if (interval >= certificateLife) {
    throw usageError(
      `with an audit every ${every} and a certificateLife of ${formatSpan(certificateLife)}, certificates of ${who} would end before the next audit; give a longer certificateLife, or a shorter interval`,
    );
  }
  if (lease > certificateLife) {
    throw usageError(
      `with a lease of ${formatSpan(lease)} and a certificateLife of ${formatSpan(certificateLife)}, ${who} could issue what no certificate covers; give a longer certificateLife, or a shorter lease`,
    );
  }
  if (followed >= lease) {
    throw usageError(
      `${who} will ask for an audit every ${formatSpan(followed)} until the next session begins if its program does not follow changes of the policy, and could not issue in between with a lease of ${formatSpan(lease)} (LEASE_EXPIRED); change the interval first, and the lease after new sessions`,
    );
  }
}

/**
 * Without a majority of clocks nothing is measured or published.
 *
 * @param bounds of the clocks that know the time now
 * @throws CliError usage
 */
export function requireClocksWithin(taaStop: DurNs, bounds: readonly bigint[]): void {
  const beyond = bounds.filter((bound) => bound > taaStop);
  if (beyond.length * 2 <= bounds.length) return;
  throw usageError(
    `taaStop: with ±${formatNs(taaStop)}, ${beyond.length} of ${bounds.length} clocks would stop at once (CLOCK_OUT_OF_TOLERANCE): their bounds reach ±${formatNs(widest(beyond))}; give more than that (taactl clock status)`,
  );
}

/**
 * The error of the TAA clock counts against the TSA in every audit, so a wide `taaStop` lets a sound TSA fail to pass during a holdover.
 *
 * @returns a warning if `taaStop` is more than a quarter of the audit limit; otherwise null
 */
export function stopLimitWarning(taaStop: bigint, limit: bigint): string | null {
  if (4n * taaStop <= limit) return null;
  const left =
    taaStop < limit ? `a TSA must be within ±${formatNs(limit - taaStop)} to pass` : 'no TSA can pass';
  return `taaStop: ±${formatNs(taaStop)} is more than a quarter of the audit limit of ±${formatNs(limit)}; while a clock is that uncertain, ${left}. Give at most ${formatNs(limit / 4n)}`;
}

/** Like `stopLimitWarning`, for the policy after this change. Null if the change touches neither value. */
export async function stopLimitWarningAfter(
  { connection }: ClusterAccess,
  { audit, taaStop }: PolicyChange,
): Promise<string | null> {
  if (taaStop === undefined && audit.limit === undefined) return null;
  const { value } = await connection.call('GetPolicy', {});
  const limit = audit.limit ?? auditPolicyOf(value.audit).limit;
  return stopLimitWarning(taaStop ?? value.taaStopNs, limit);
}

/**
 * Catches a mistake such as 500us for 500ms, which would stop nearly every TSA at its next audit.
 *
 * @param offsets the largest possible offsets from UTC(NICT) of the TSAs that passed their last audit
 * @throws CliError usage
 */
export function requireOffsetsWithin(limit: DurNs, offsets: readonly bigint[]): void {
  const beyond = offsets.filter((offset) => offset > limit);
  if (beyond.length * 2 <= offsets.length) return;
  throw usageError(
    `audit.limit: with ±${formatNs(limit)}, ${beyond.length} of ${offsets.length} TSAs that passed their last audit would not pass the next one: they may be off by up to ±${formatNs(widest(beyond))}; give more than that, or have their clocks corrected first (taactl client list)`,
  );
}

const widest = (lengths: readonly bigint[]): bigint => lengths.reduce(max);
