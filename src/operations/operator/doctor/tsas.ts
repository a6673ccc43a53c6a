/** The first question of `taactl doctor`: are the TSAs served, and could each site take them over? The nodes report a loss of service. */

import { isLeader } from '../../cluster-client/answers.js';
import type { Device } from '../../cluster-client/device-summary.js';
import { stateToTell, tallyOf } from '../../cluster-client/device-troubles.js';
import type { GetStatusResponse__Output } from '#platform/wire/gen/taa/v1/GetStatusResponse.js';
import { isUnreachable } from '#platform/wire/peers/reach-tally.js';
import { found, isOneOf, type DoctorFinding } from './finding.js';
import { hasUnnamedShutDowns, someNames } from './tsa-names.js';

type Status = GetStatusResponse__Output;

export const leasesUnknown: DoctorFinding = {
  ...found('noLeaderAnswer', null, 'only a leader surely knows which TSAs have a lease'),
  area: 'tsas',
};
export const tsasUnlisted: DoctorFinding = {
  ...found('noAnswer', null, 'no node lists the TSAs'),
  area: 'tsas',
};

/** For example, `11 of 12 may issue`. */
export function tsaSummary(devices: readonly Device[] | null): string {
  if (devices === null) return 'not known';
  const { interlocked, byToken, auditedOnly, unknown } = tallyOf(devices);
  const parts = [
    interlocked.all > 0 && `${interlocked.issuing} of ${interlocked.all} may issue`,
    byToken.all > 0 && `${byToken.passing} of ${byToken.all} passed by token`,
    auditedOnly > 0 && `${auditedOnly} audited without a lease`,
    unknown > 0 && `${unknown} not known from here`,
  ];
  return parts.filter(Boolean).join('; ') || 'none in service';
}

/**
 * The loss of service if no TSA may issue, and one of them only lacks a new lease. The nodes report that loss only after a delay.
 * @param devices without those that their owners have shut down
 * @param reported the findings of the node that has listed them
 */
export function lapseFindings(
  devices: readonly Device[],
  reported: readonly DoctorFinding[],
): readonly DoctorFinding[] {
  if (tallyOf(devices).interlocked.issuing > 0) return [];
  // Only the nodes know which silent TSAs these notes excuse, so their own report decides.
  const mayBeExcused =
    hasUnnamedShutDowns(reported) || reported.some((one) => isOneOf(one, 'SERVICE_LOSS_DISMISSED'));
  const names = devices
    .filter(({ hadLease }) => hadLease)
    .filter((one) => stateToTell(one) === 'expired' || (stateToTell(one) === 'silent' && !mayBeExcused))
    .map(({ name }) => name);
  if (names.length === 0) return [];
  return [
    found(
      'SERVICE_LOST',
      null,
      `SERVICE_LOST: no TSA may issue, and no lease was renewed for ${someNames(names)}`,
    ),
  ];
}

/** The nodes that no connected TSA has reached, although too few have failed to call them unreachable. */
export const untriedNodes = ({ service }: Status): readonly string[] =>
  service === null || service.connected === 0
    ? []
    : service.reach
        .filter((counts) => counts.reached === 0 && !isUnreachable(counts, service.connected))
        .map(({ node }) => node);

/**
 * A TSA that is switched off, or that may not connect to some site, is its owner's choice, and so only a note.
 * @param best the leader's answer, if there is one
 */
export function tsaFindings(best: Status): readonly DoctorFinding[] {
  const { service } = best;
  if (!isLeader(best)) return [leasesUnknown];
  if (service === null)
    return [{ ...found('tooOld', best.node, 'its program does not count the leases'), area: 'tsas' }];
  const { expected, leased, connected, reach } = service;
  return [
    ...untriedNodes(best).map((node) =>
      found('nodeUntried', node, 'no TSA reports that it can reach this node'),
    ),
    ...(leased === expected || best.warningSubjects.includes('SERVICE_LOST')
      ? []
      : [
          found(
            'withoutLease',
            null,
            `${expected - leased} of ${expected} TSAs may not issue for want of a lease`,
          ),
        ]),
    ...reach
      .filter((counts) => isUnreachable(counts, connected))
      .map(({ node, failed }) =>
        found(
          'unreachable',
          node,
          `${failed} of ${connected} connected TSAs did not reach this node at their last try, so it does not count as a reserve`,
        ),
      ),
  ];
}
