/** Helpers for the scenarios that skip a running laboratory forward by some days, such as the leap second and the end of a month. */

import { setTimeout as delay } from 'node:timers/promises';
import { detailsOf } from '#operations/operator/submit-order.js';
import { leapListOf, type LeapTable } from '#base/time/leap-table.js';
import type { Laboratory } from '../laboratory.js';
import { allRunning, heldClocks, type LabObservation } from '../watching/observation.js';
import type { Bilingual } from '#base/language.js';

const POLL_INTERVAL_MS = 250;

export interface SkipMonitor {
  /** Called after each completed step. */
  readonly tell: (step: Bilingual) => void;
  /** Called before each step that takes time, with what the scenario is now doing. */
  readonly begin: (activity: Bilingual) => void;
  readonly signal: AbortSignal;
}

export async function pollUntil(
  lab: Laboratory,
  signal: AbortSignal,
  holds: (observation: LabObservation) => boolean | Promise<boolean>,
): Promise<LabObservation> {
  for (;;) {
    signal.throwIfAborted();
    const observation = await lab.observe();
    if (await holds(observation)) return observation;
    await delay(POLL_INTERVAL_MS);
  }
}

/** Waits for a whole audit of the honest TSA, which sends its token list first. The first certificate may be of one that had begun. */
export async function waitForAudits({ honest }: Laboratory, signal: AbortSignal): Promise<void> {
  const wanted = honest.observation.certificates + 2;
  while (honest.observation.certificates < wanted) await delay(POLL_INTERVAL_MS, undefined, { signal });
}

/** Has the administrator approve a leap-second list, and waits until every running node uses it. */
export async function installLeapList(lab: Laboratory, table: LeapTable, signal: AbortSignal): Promise<void> {
  const details = detailsOf(leapListOf(table));
  const order = { command: 'approveLeapTable', details: details.hash, source: table.source } as const;
  await lab.cluster.order(order, details);
  await lab.time.install(table);
  await pollUntil(lab, signal, (observation) =>
    allRunning(observation, ({ leapList }) => leapList === table.hash),
  );
}

export const isHeld = (observation: LabObservation): boolean => heldClocks(observation).length > 0;
