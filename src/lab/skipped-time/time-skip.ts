/** Helpers for the scenarios that skip a running laboratory forward by some days, such as the leap second and the end of a month. */

import { setTimeout as delay } from 'node:timers/promises';
import { detailsOf } from '#operations/operator/submit-order.js';
import { leapListOf, type LeapTable } from '#base/time/leap-table.js';
import { NS_PER_S, type TaiNs } from '#base/time/types.js';
import type { Laboratory } from '../laboratory.js';
import { listOf } from '../messages.js';
import { allRunning, heldClocks, type LabObservation } from '../watching/observation.js';
import type { Bilingual } from '#base/language.js';

const POLL_INTERVAL_MS = 250;

export interface SkipMonitor {
  /** Called after each completed step. */
  readonly tell: (step: Bilingual) => void;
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

/** After a skip to `arrival`, waits until every clock has followed, or until `isLate`. */
export async function waitForArrival(
  lab: Laboratory,
  arrival: TaiNs,
  { tell, signal }: SkipMonitor,
  isLate = (): boolean => false,
): Promise<LabObservation> {
  const held: string[] = [];
  const arrived = await pollUntil(lab, signal, async (observation) => {
    // A clock sees the skip as a jump of its reference, and follows no jump by itself.
    if (isHeld(observation)) held.push(...(await lab.releaseClocks('the laboratory skipped some days')));
    return isLate() || allRunning(observation, ({ time }) => time !== null && time.tai > arrival - NS_PER_S);
  });
  if (held.length > 0) tell(released(lab.cluster.names.filter((name) => held.includes(name))));
  return arrived;
}

function released(nodes: readonly string[]): Bilingual {
  const { en, ja } = listOf(nodes);
  return {
    en: `No clock follows a jump by itself, so the administrator released those of ${en}.`,
    ja: `時計は時刻の飛びに自動では追従しないため、管理者が${ja}の時計を解除しました。`,
  };
}
