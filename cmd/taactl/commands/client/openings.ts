/** The summary sentences that `taactl client show`, `stop` and `release` print first on a terminal. */

import { deviceMessages, gapMessages, shownState } from '#console/view/devices.js';
import { nameOf } from '#operations/cluster-client/device-lookup.js';
import type { Device } from '#operations/cluster-client/device-summary.js';
import { gapToTell, isRemedyWaiting, stateToTell } from '#operations/cluster-client/device-troubles.js';
import type { Client } from '#operations/cluster-client/messages.js';

export interface ShownClient {
  readonly judged: Device;
  readonly stopAcknowledged: boolean;
  /** The day on which its service is ordered to end; null if there is no such order, or the day has come. */
  readonly endsOn: string | null;
  readonly isAccuracyDisproved: boolean;
  /** A doubt without an end concerns it. */
  readonly isInDoubt: boolean;
  readonly hasRevokedUnit?: boolean;
}

/** The state in the console's words, and whatever the rows below hold against a good state. */
export function showOpening(shown: ShownClient): string {
  const { judged, stopAcknowledged, endsOn, isAccuracyDisproved, isInDoubt, hasRevokedUnit = false } = shown;
  const told = stateToTell(judged);
  const state = shownState(judged);
  const gap = gapToTell(judged);
  const clauses = [
    `${judged.name}: ${deviceMessages.en[state]}`,
    told === 'noTime' && 'no node that answers serves time',
    told === 'interrupted' && 'its service is interrupted',
    told === 'stopped' && isRemedyWaiting(judged) && 'its release awaits approval',
    state === 'stopped' && !stopAcknowledged && 'the TSA has not acknowledged the stop order',
    gap !== null && gapMessages(gap, 'en').title.replace(/^./, (first) => first.toLowerCase()),
    hasRevokedUnit && 'a CRL lists one of its units as revoked',
    isInDoubt && 'a doubt without an end applies to its new tokens',
    isAccuracyDisproved && 'the accuracy that its tokens state is disproved',
    judged.retirementProposed && 'its retirement awaits approval',
    endsOn !== null && `its service ends on ${endsOn}`,
  ];
  return `${clauses.filter((clause) => clause !== false).join('; ')}.`;
}

/** What holds after an order about a TSA. */
export interface OrderedClient {
  /** As the person typed it. */
  readonly typed: string;
  /** Undefined if no node has told whom the order is about. */
  readonly client: Client | undefined;
  /** The order needs more signatures. */
  readonly isWaiting: boolean;
}

const nameIn = ({ typed, client }: OrderedClient): string => (client === undefined ? typed : nameOf(client));

/** The order is on record, but the TSA may not have heard of it yet. */
export function stopOpening(ordered: OrderedClient): string {
  const name = nameIn(ordered);
  if (ordered.isWaiting) return `${name} is not stopped yet: the order waits for approval.`;
  return ordered.client?.tokenAudit == null
    ? `${name} is ordered to stop, and must not issue until it is released.`
    : `${name} is ordered to stop, but goes on issuing until its owner stops it.`;
}

/** The sentence promises no more than the order does: a suspended key may still keep the TSA from issuing. */
export function releaseOpening(ordered: OrderedClient): string {
  const { client, isWaiting } = ordered;
  const name = nameIn(ordered);
  if (isWaiting) return `${name} is still stopped: its release waits for approval.`;
  if (client === undefined) return `${name} is released.`;
  if (client.retired) return `${name} is released, but stays retired, and must not issue.`;
  if (client.stoppedByInterruption)
    return `${name} is released, but stays stopped while its service is interrupted.`;
  if (client.tokenAudit != null)
    return `${name} is released, and is audited again. It has no interlock, so its owner should wait for a passed audit.`;
  if (client.policy?.leaseNs === 0n) return `${name} is released, and is audited again.`;
  return `${name} is released, and must pass an audit before it issues again.`;
}
