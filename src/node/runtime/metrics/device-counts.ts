/** Counts the TSAs by state for the metrics: how many may issue, and why the others may not. */

import { DAY } from '#base/time/types.js';
import type { Closures } from '#platform/wire/closures.js';
import type { StateMachine } from '#state-machine/api.js';
import type { DeviceCondition } from '#state-machine/audits/conditions.js';
import {
  conditionFactsOf,
  conditionOf,
  isCertified,
  type ConditionFacts,
} from '#state-machine/audits/device-condition.js';
import type { HeldLeases } from '../../core/health/held-leases.js';

/** The values of the metric's label. Each stands for several conditions. */
export const deviceStates = ['certified', 'closed', 'expired', 'failed', 'stopped', 'new'] as const;
type DeviceState = (typeof deviceStates)[number];

/** Long enough for a weekend. A TSA that stays away for longer may have been forgotten, and counts like any other. */
const SHUT_DOWN_EXCUSED_FOR = 3n * DAY;

export interface DeviceCounts {
  readonly states: Readonly<Record<DeviceState, number>>;
  /** Those in the state `expired` that their owners have shut down lately. */
  readonly shutDown: number;
  /** Age of the oldest certificate whose lease runs. Unit: ns. Null if there is none. */
  readonly oldestCertificate: bigint | null;
  /** The hashes in the token lists of each device that has had a recording unit. */
  readonly recordedTokens: Readonly<Record<string, number>>;
}

type DeviceAudits = Pick<StateMachine, 'devices' | 'audit' | 'policyFor'>;

/**
 * @param now TAI, ns
 * @param held without it, every certificate in the log counts
 * @param shutDownTimes when the owners shut their devices down, by id. TAI, ns
 * @param closures the devices that say that they are closed
 */
export function countDevices(
  stateMachine: DeviceAudits,
  now: bigint,
  held?: Pick<HeldLeases, 'resultsOf'>,
  shutDownTimes: ReadonlyMap<string, bigint | null> = new Map(),
  closures: Closures = new Map(),
): DeviceCounts {
  const states = { certified: 0, closed: 0, expired: 0, failed: 0, stopped: 0, new: 0 };
  let shutDown = 0;
  let oldestCertificate: bigint | null = null;
  const recordedTokens: Record<string, number> = {};
  for (const device of stateMachine.devices()) {
    if (device.tokenLog !== undefined) recordedTokens[device.id] = device.tokenLog.count;
    const facts = conditionFactsOf(stateMachine, device, held?.resultsOf(device));
    const condition = conditionOf(facts, now);
    const state = isCertified(facts, now) ? 'certified' : labelOf(condition);
    const age = now - (facts.certified?.at ?? now);
    const isClosed = condition === 'certified' && closures.has(device.id);
    states[isClosed ? 'closed' : state]++;
    if (state === 'expired' && isExcused(facts, shutDownTimes.get(device.id) ?? null, now)) shutDown++;
    if (state === 'certified' && (oldestCertificate === null || age > oldestCertificate))
      oldestCertificate = age;
  }
  return { states, shutDown, oldestCertificate, recordedTokens };
}

/** A shutdown explains nothing about a device that was certified again afterwards. */
function isExcused({ certified }: ConditionFacts, shutDownAt: bigint | null, now: bigint): boolean {
  if (shutDownAt === null) return false;
  return shutDownAt >= (certified?.at ?? 0n) && now - shutDownAt < SHUT_DOWN_EXCUSED_FOR;
}

function labelOf(condition: DeviceCondition): DeviceState {
  if (condition === 'failed' || condition === 'wrongSigner') return 'failed';
  if (['compromised', 'held', 'stopped', 'suspended'].includes(condition)) return 'stopped';
  return condition === 'new' ? 'new' : 'expired';
}
