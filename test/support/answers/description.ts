/** What a seed decides before its world runs: the kind of TSA, its policy, and what will happen to it. */

import { Prng } from '../simulation/prng.js';
import { MS, S } from '../simulation/units.js';
import type { TokenProfile } from './tokens.js';

/** `sdk` dates tokens with distributed time, and `sdkOwnClock` with the clock of its host. */
export const methods = ['sdk', 'sdkOwnClock', 'agent', 'byToken'] as const;
export type Method = (typeof methods)[number];

const withInterlock = ['sdk', 'sdkOwnClock', 'agent'] as const;
const withOwnClock = ['sdkOwnClock', 'agent', 'byToken'] as const;

/** What an honest TSA does by the guides, with the methods to which it applies. ./changes.ts has the stories. */
const changeMethods = {
  rollOver: methods,
  renewal: methods,
  spareUnit: methods,
  restart: withInterlock,
  leaving: withInterlock,
} as const;

/** ./faults.ts has the stories. */
const faultMethods = {
  hostClock: withOwnClock,
  tsaClock: ['agent', 'byToken'],
  heldConnection: withInterlock,
  heldAfterWelcome: withInterlock,
  outage: methods,
  stop: methods,
  stopWithoutQuorum: withInterlock,
  pastGate: withInterlock,
  unregisteredUnit: methods,
  expiredUnit: methods,
  stolenUnitKey: methods,
  stolenSpareKey: methods,
  stolenDeviceKey: ['sdkOwnClock', 'agent'],
  stolenNode: withInterlock,
  droppedFailures: ['byToken'],
  recovery: methods,
  voidingByNode: methods,
  voidingByTsa: methods,
  foreignDevice: methods,
} as const;

export type Change = keyof typeof changeMethods;
export type Fault = keyof typeof faultMethods | 'unprobedForDays';

export interface Description extends TokenProfile {
  readonly seed: number;
  readonly method: Method;
  /** Two hosts with an interlock share one unit. Two hosts behind one URL have a unit each. */
  readonly hosts: number;
  readonly limit: number;
  /** Between audits. A lease lasts three intervals, as by default. */
  readonly interval: number;
  /** For how long the TSA issues. */
  readonly duration: number;
  readonly hasLeapSecond: boolean;
  /** Whether a gate withholds the tokens of units that are not registered. */
  readonly requiresUnit: boolean;
  readonly changes: readonly Change[];
  readonly faults: readonly Fault[];
}

export function describeSeed(seed: number): Description {
  const prng = new Prng(seed ^ 0xa2573e);
  const method = prng.pick([...methods, 'agent', 'byToken'] as const);
  const draw = <Name extends string>(table: Record<Name, readonly Method[]>, count: number): Name[] => {
    const names = (Object.keys(table) as Name[]).filter((name) => table[name].includes(method));
    return [...new Set(Array.from({ length: count }, () => prng.pick(names)))];
  };
  const faults = draw(faultMethods, prng.pick([0, 1, 1, 2, 3]));
  // Most wrong answers need a wrong clock beside another fault.
  const clockFault = method === 'agent' && prng.chance(0.6) ? 'tsaClock' : 'hostClock';
  if (faults.length > 0 && method !== 'sdk' && prng.chance(0.3)) faults.push(clockFault);
  // Idle time is what a world costs, so few have the default interval of a minute.
  const interval = (prng.chance(0.02) ? 60 : prng.pick(method === 'byToken' ? [5, 8] : [1, 2, 3, 5])) * S;
  const description: Description = {
    ...{ seed, method, interval, faults },
    hosts: prng.chance(0.25) ? 2 : 1,
    limit: prng.pick([500, 500, 500, 1000, 250]) * MS,
    duration: 9 * interval + 8 * S,
    decimals: prng.pick([0, 3]),
    accuracyMs: prng.pick([0, 0, 100, 500, 1000, 1500]),
    writesLeapSecond: method === 'sdk',
    hasLeapSecond: faults.length > 0 && prng.chance(0.12),
    changes: draw(changeMethods, faults.length === 0 ? prng.between(1, 2) : prng.between(0, 1)),
    requiresUnit: prng.chance(0.3),
  };
  // Only whole seconds let the tokens of a wrong clock through a gate.
  const isUnprobed =
    method === 'agent' && description.decimals === 0 && faults.length > 1 && prng.chance(0.15);
  return isUnprobed ? { ...description, faults: ['unprobedForDays'] } : description;
}
