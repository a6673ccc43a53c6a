/** The first question of `taactl doctor`: are the TSAs served, and could each site take them over? The nodes report a loss of service. */

import { isLeader } from '../../client/answers.js';
import type { GetStatusResponse__Output } from '../../wire/gen/taa/v1/GetStatusResponse.js';
import { isUnreachable } from '../../wire/reach-tally.js';
import { notChecked, type Finding, type Note } from './finding.js';

type Status = GetStatusResponse__Output;

/** For example, `11 of 12 have a lease`. Null if the node's program does not say. */
export const leaseSummary = ({ service }: Status): string | null =>
  service && `${service.leased} of ${service.expected} ${service.leased === 1 ? 'has' : 'have'} a lease`;

/** The nodes that no connected TSA has reached, although too few have failed to call them unreachable. */
export const untriedNodes = ({ service }: Status): readonly string[] =>
  service === null || service.connected === 0
    ? []
    : service.reach
        .filter((counts) => counts.reached === 0 && !isUnreachable(counts, service.connected))
        .map(({ node }) => node);

/** @param best the leader's answer, if there is one */
export function tsaFindings(best: Status): readonly Finding[] {
  if (!isLeader(best))
    return [notChecked('tsas', null, 'noLeaderAnswer', 'only a leader surely knows which TSAs have a lease')];
  if (best.service === null)
    return [notChecked('tsas', best.node, 'tooOld', 'its program does not count the leases; upgrade it')];
  return untriedNodes(best).map((node) =>
    notChecked(
      'tsas',
      node,
      'untried',
      'no TSA reports that it can reach this node; ask again in two minutes, or have the subscribers upgrade their agents and SDKs',
    ),
  );
}

/** A TSA that is switched off, or that may not connect to some site, is its owner's choice. */
export function tsaNotes(best: Status): readonly Note[] {
  const { service } = best;
  if (service === null || !isLeader(best)) return [];
  const { expected, leased, connected, reach } = service;
  const notes = reach
    .filter((counts) => isUnreachable(counts, connected))
    .map(({ node, failed }): Note => {
      const message = `${failed} of ${connected} connected TSAs cannot reach this node, so it could not take them over; check its listen.clients and the firewalls`;
      return { area: 'tsas', node, code: 'unreachable', message };
    });
  if (leased === expected || best.warningSubjects.includes('SERVICE_LOST')) return notes;
  const message = `${expected - leased} of ${expected} TSAs may not issue for want of a lease; taactl client list names them`;
  return [{ area: 'tsas', node: null, code: 'withoutLease', message }, ...notes];
}
