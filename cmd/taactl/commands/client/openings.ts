/** The sentences with which `taactl client show`, `stop` and `release` open on a terminal. */

import { deviceMessages, gapMessages, shownState } from '#console/view/devices.js';
import { nameOf } from '#operations/cluster-client/device-lookup.js';
import type { Device } from '#operations/cluster-client/device-summary.js';
import { gapToTell } from '#operations/cluster-client/device-troubles.js';
import type { Client__Output } from '#platform/wire/gen/taa/v1/Client.js';

export interface ShownClient {
  readonly judged: Device;
  readonly stopAcknowledged: boolean;
  /** The day on which its service is ordered to end; null if there is no such order, or the day has come. */
  readonly endsOn: string | null;
  readonly isAccuracyDisproved: boolean;
}

/** The state in the console's words, and whatever the rows below hold against a good state. */
export function showOpening({ judged, stopAcknowledged, endsOn, isAccuracyDisproved }: ShownClient): string {
  const state = shownState(judged);
  const gap = gapToTell(judged);
  const clauses = [
    `${judged.name}: ${deviceMessages.en[state]}`,
    state === 'stopped' && !stopAcknowledged && 'the TSA has not acknowledged the stop order',
    gap !== null && gapMessages(gap, 'en').title.replace(/^./, (first) => first.toLowerCase()),
    isAccuracyDisproved && 'the accuracy that its tokens state is disproved',
    judged.retirementProposed && 'its retirement awaits approval',
    endsOn !== null && `its service ends on ${endsOn}`,
  ];
  return `${clauses.filter((clause) => clause !== false).join('; ')}.`;
}

export interface OrderedClient {
  readonly name: string;
  readonly lacksInterlock: boolean;
}

/** @param client undefined if no node has told whom the order is about */
export const orderedClient = (typed: string, client: Client__Output | undefined): OrderedClient => ({
  name: client === undefined ? typed : nameOf(client),
  lacksInterlock: client?.tokenAudit != null,
});

/** The order is on record, but the TSA may not have heard of it yet. */
export const stopOpening = ({ name, lacksInterlock }: OrderedClient): string =>
  lacksInterlock
    ? `${name} is ordered to stop, but goes on issuing until its owner stops it.`
    : `${name} is ordered to stop, and must not issue until it is released.`;

/** The sentence promises no more than the order does: a suspended key or an interruption may still keep the TSA from issuing. */
export const releaseOpening = ({ name }: OrderedClient): string =>
  `${name} is released, and must pass an audit before it issues again.`;
