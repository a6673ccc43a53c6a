/** The first question of `taactl doctor`: are the TSAs served, and could each site take them over? The nodes report a loss of service. */

import { isLeader } from '../../cluster-client/answers.js';
import type { Device } from '../../cluster-client/device-summary.js';
import { tallyOf } from '../../cluster-client/device-troubles.js';
import type { GetStatusResponse__Output } from '#platform/wire/gen/taa/v1/GetStatusResponse.js';
import { isUnreachable } from '#platform/wire/peers/reach-tally.js';
import { found, type Finding } from './finding.js';

type Status = GetStatusResponse__Output;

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
export function tsaFindings(best: Status): readonly Finding[] {
  const { service } = best;
  if (!isLeader(best))
    return [
      {
        ...found('noLeaderAnswer', null, 'only a leader surely knows which TSAs have a lease'),
        area: 'tsas',
      },
    ];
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
          `${failed} of ${connected} connected TSAs cannot reach this node, so it could not take them over`,
        ),
      ),
  ];
}
