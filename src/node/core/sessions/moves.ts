/**
 * Admits TSAs that only switch from one node to another, as after the loss of a site. Such a TSA asks for no audit, so admitting it costs a
 * single record. These TSAs have a wider queue of their own (./admission-queue.ts), and hold their place in it only until the Welcome
 * message.
 *
 * That queue is only for TSAs whose next audit is not due yet. After a long outage every TSA is known and every audit is due, and the
 * audits must not all begin at once.
 */

import type { StateMachine } from '#state-machine/api.js';
import type { Device } from '#state-machine/model.js';
import { equalBytes } from '#base/bytes.js';
import { isServing } from '#clock/core/peer-relation.js';
import { durNs, NS_PER_MS, type ClockReading } from '#base/time/types.js';
import { ADMISSION_LIMITS, type AdmissionLimits } from './admission-queue.js';

/** The openings of one batch of commands. */
export const MOVE_LIMITS: AdmissionLimits = {
  ...ADMISSION_LIMITS,
  places: 64,
  firstInterval: durNs(5n * NS_PER_MS),
};

/** Whether the device's last certificate went to this run of its program, and its next audit is not due yet. */
export function isBetweenAudits(
  stateMachine: Pick<StateMachine, 'audit' | 'policyFor'>,
  device: Device,
  session: Uint8Array,
  now: ClockReading,
): boolean {
  const last = stateMachine.audit(device.id, device.lastSequence);
  if (last?.outcome?.kind !== 'certified' || !equalBytes(last.facts.session, session)) return false;
  const measuredAt = last.deadline - last.policy.voidAfter;
  return isServing(now.state) && now.latest < measuredAt + stateMachine.policyFor(device).interval;
}
