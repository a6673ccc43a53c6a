/** Infers whether a subscriber is without service through the TAA's fault, since nodes reveal neither the leader nor their faults to subscribers. */

import type { Connection } from './connection.js';
import { hasLapsed } from './device-troubles.js';
import { deviceOf } from './devices.js';
import { servesTime, type Survey } from './survey.js';
import type { Client } from './messages.js';
import { nullIfRpcError } from './refusals.js';

export interface CheckedSurvey extends Survey {
  /** The TAA is out of service. Always false for staff, who see the cause itself. */
  readonly isWithoutService: boolean;
}

/**
 * Adds to a survey what staff read from the nodes' impairments, so that a TSA that nobody could audit is not called silent.
 * @param clients as this connection has just listed them
 */
export async function checkService(
  connection: Connection,
  survey: Survey,
  clients: readonly Client[],
): Promise<CheckedSurvey> {
  const isDown = connection.isOfSubscriber && (await isWithoutService(connection, survey, clients));
  return { ...survey, isImpaired: survey.isImpaired || isDown, isWithoutService: isDown };
}

/** An audit needs a clock, a majority, and a checkpoint. A read of the checkpoint is current only if the cluster has the last two. */
async function isWithoutService(
  connection: Connection,
  survey: Survey,
  clients: readonly Client[],
): Promise<boolean> {
  const { isTimeKnown, seen, silent } = survey;
  const owedService = clients.filter(({ retired }) => !retired);
  if (owedService.length === 0) return false;
  if (!isTimeKnown || connection.possiblyOld !== null) return true;
  // The question makes the nodes sign a checkpoint, so a page that shows nothing amiss does not ask it.
  const areNodesSound = silent.length === 0 && seen.every(({ clock }) => servesTime(clock));
  if (areNodesSound && !owedService.some((client) => hasLapsed(deviceOf(client, survey)))) return false;
  // A late checkpoint must not mark the page's other data as old.
  const probe = connection.forTask();
  await probe.call('GetCheckpoint', {}).catch(nullIfRpcError);
  return probe.possiblyOld !== null;
}
