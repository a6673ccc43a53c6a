/**
 * TSAs that only change their node, as after the loss of a site. Such a TSA asks for no audit, so admitting it costs a single record. It
 * has a queue of its own (./admission-queue.ts), which is wider, and in which it holds its place only until Welcome.
 *
 * Being known is not enough for that. After a long outage every TSA is known and every audit is due, and they must not all begin at once.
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
