/** Draws the parameters of one simulation from a seed: the kind of TSA, its policy, and the events that will happen to the TSA. */

import { Prng } from '../simulation/prng.js';
import { MS, S } from '../simulation/units.js';
import type { TokenProfile } from './tokens.js';

/** `sdk` dates tokens with distributed time, and `sdkOwnClock` with the clock of its host. `gateless` is an agent without the gate. */
export const methods = ['sdk', 'sdkOwnClock', 'agent', 'gateless', 'byToken'] as const;
export type Method = (typeof methods)[number];

const withCheckedTokens = ['sdk', 'sdkOwnClock', 'agent'] as const;
const withInterlock = [...withCheckedTokens, 'gateless'] as const;
const withRequests = ['agent', 'gateless', 'byToken'] as const;

/** What an honest TSA does by the guides, with the methods to which it applies.  */
const changeMethods = {
  rollOver: methods,
  renewal: methods,
  spareUnit: methods,
  restart: withInterlock,
  leaving: withInterlock,
} as const;

/** What people do about a wrong clock, and what can happen just then. Each also happens on its own. */
const reactionMethods = {
  stop: methods,
  newUrl: ['byToken'],
  removedUnit: methods,
  outage: methods,
  refusal: withRequests,
  partition: methods,
  nodeRestart: methods,
  pastGate: withInterlock,
} as const;

const faultMethods = {
  ...reactionMethods,
  hostClock: ['sdkOwnClock', ...withRequests],
  tsaClock: withRequests,
  slowSignatures: withRequests,
  heldConnection: withInterlock,
  heldAfterWelcome: withInterlock,
  restoredHost: withInterlock,
  stopWithoutQuorum: withInterlock,
  unregisteredUnit: methods,
  expiredUnit: methods,
  stolenUnitKey: methods,
  stolenSpareKey: methods,
  stolenDeviceKey: ['sdkOwnClock', 'agent'],
  stolenNode: withInterlock,
  lyingNode: withInterlock,
  droppedFailures: ['byToken'],
  recovery: methods,
  voidingByNode: methods,
  voidingByTsa: methods,
  foreignDevice: methods,
} as const;

/** Worlds with recording units get one of these more often than not. */
const recordingFaults = [
  'stolenUnitKey',
  'stolenUnitKey',
  'stolenHost',
  'withheldLists',
  'pastGate',
] as const;

/** Each takes a world of its own. */
const rareFaultMethods = {
  unprobedForDays: ['agent', 'gateless'],
  manyFailures: ['byToken'],
  falseReference: ['sdk', 'byToken'],
} as const;

const withOwnClock = ['sdkOwnClock', 'agent', 'gateless'] as const;

/** Ordinary accidents of a host. A quarter of the worlds have one of them in place of their other faults. */
const accidentMethods = {
  pause: withInterlock,
  pauseInOutage: withInterlock,
  pauseBeforeKill: withInterlock,
  wrongBoot: withOwnClock,
  standby: withOwnClock,
  wrongJoin: withOwnClock,
  slowLink: withOwnClock,
  cachedToken: ['agent'],
  earlyDoubts: ['byToken'],
} as const;

/** A pause in an outage may also end so that no node ever learns of it. */
const unseenPauseMethods = { pauseBeforeReboot: withInterlock, pauseBeforeStall: withOwnClock } as const;

/** A pause that the host's time daemon makes up by slewing, while no node answers. Only the seeds that are set aside for it have it. */
type SlewFault = 'slewedPause';

/** After these, the doubts must take effect and end without any person. */
export const faultsWithoutPeople: readonly Fault[] = ['wrongBoot', 'standby', 'wrongJoin', 'cachedToken'];

/** Keys that get a further holder, and orders that end a doubt. They combine with the faults below, in any order. */
const allMoves = ['joining', 'replacement', 'correction'] as const;
const faultsBesideMoves: readonly Fault[] = [
  ...(['hostClock', 'tsaClock', 'slowSignatures', 'heldConnection'] as const),
  ...(['stop', 'removedUnit', 'outage', 'refusal', 'partition', 'nodeRestart'] as const),
  ...(['stolenUnitKey', 'stolenSpareKey', 'stolenHost', 'recovery'] as const),
];

/** What else happens around the first fault of a world, so that a second event comes before the first has healed. */
const allOverlaps = ['oneSite', 'noSite', 'operatorRestart', 'kill', 'laggingNode'] as const;

/** What happens while the clocks of the TAA serve no time. */
const outageActMethods = {
  nothing: methods,
  stop: methods,
  preparedStop: methods,
  release: methods,
  suspendService: methods,
  suspendKey: withInterlock,
  addUnit: methods,
  replaceUnit: methods,
  theft: withCheckedTokens,
  theftInRace: withCheckedTokens,
} as const;

const HOUR = 3600 * S;
export const USUAL_PAUSE = 71 * HOUR;

export type Move = (typeof allMoves)[number];
export type Overlap = (typeof allOverlaps)[number];
export type OutageAct = keyof typeof outageActMethods;
export type Change = keyof typeof changeMethods;
export type Fault =
  | keyof typeof faultMethods
  | keyof typeof rareFaultMethods
  | keyof typeof accidentMethods
  | keyof typeof unseenPauseMethods
  | (typeof recordingFaults)[number]
  | SlewFault
  | 'clockOutage';

export interface Description extends TokenProfile {
  readonly seed: number;
  readonly method: Method;
  /** Two hosts with an interlock share one unit. Two hosts behind one URL have a unit each. */
  readonly hosts: number;
  readonly sites: 2 | 3;
  /** Whether the hosts can reach only one of them, so that no second site makes up for a slow link. */
  readonly reachesOneSite: boolean;
  readonly limit: number;
  /** Between audits. A lease lasts three intervals, as by default. */
  readonly interval: number;
  /** For how long the TSA issues. */
  readonly duration: number;
  /** When the last day begins, on which the evidence is fetched. */
  readonly lastDay: number;
  readonly hasLeapSecond: boolean;
  /** Whether a gate withholds the tokens of units that are not registered. */
  readonly requiresUnit: boolean;
  readonly hasProbes: boolean;
  /** Whether the TSA has units that record their tokens. */
  readonly records: boolean;
  /** How long a slow signature takes, and whether all are slow. */
  readonly signingTime: number;
  readonly isSlow: boolean;
  /** What corrects the host's clock. Only chrony has a file that limits its slew. */
  readonly timeDaemon: 'chrony' | 'timesyncd' | 'vmwareTools';
  /** By how much a wrong clock steps. Null if each draws its own error, and may drift. */
  readonly clockStep: number | null;
  /** Whether wrong clocks stay wrong. */
  readonly isEndless: boolean;
  /** Whether a clock that has stepped and stays wrong steps again, to several times its error. */
  readonly stepsAgain: boolean;
  /** Whether the TAA is down for days, from a moment at which the TSA still issues. */
  readonly hasLongOutage: boolean;
  /** With the fault `clockOutage`: whose clocks stop serving, what happens meanwhile, and whether people sign with a clock that is ahead. */
  readonly outageOf: 'allClocks' | 'leader';
  readonly outageAct: OutageAct;
  readonly isSignerFast: boolean;
  readonly changes: readonly Change[];
  readonly moves: readonly Move[];
  readonly faults: readonly Fault[];
  /** They begin soon after a clock has gone wrong. */
  readonly reactions: readonly Fault[];
  readonly overlaps: readonly Overlap[];
}

/** Narrows worlds down to one kind. The seed decides the rest. */
export type Traits = Partial<Description>;

/** A recording gate on a host without a chrony file. Its lease outlasts the slew. */
export const SLEWED_PAUSE: Traits = {
  method: 'agent',
  records: true,
  faults: ['slewedPause'],
  changes: [],
  timeDaemon: 'vmwareTools',
  interval: 5 * S,
  limit: 250 * MS,
  decimals: 3,
  isSlow: false,
  hasLeapSecond: false,
};

/** Free draws give a sound recording gate, or a stolen recording unit, too rarely for every run to measure them. So some seeds are set aside. */
function reservedTraits(seed: number): Traits {
  if (seed % 25 === 12) return { method: 'agent', records: true, faults: ['stolenUnitKey'] };
  if (seed % 50 === 7) return { ...SLEWED_PAUSE, timeDaemon: seed % 100 === 7 ? 'timesyncd' : 'vmwareTools' };
  if (seed % 10 === 3) return drawClockOutage(seed);
  if (seed % 50 !== 0) return {};
  return { method: 'agent', records: true, faults: [], ...(seed % 100 === 0 && { changes: ['restart'] }) };
}

/** A lease must last long enough for the TSA to stamp before and after an act. */
function drawClockOutage(seed: number): Traits {
  const prng = new Prng(seed ^ OUTAGE_SALT);
  const outageAct = prng.pick(Object.keys(outageActMethods) as OutageAct[]);
  const method = prng.pick<Method>(outageActMethods[outageAct]);
  const outageOf = prng.chance(0.5) ? 'allClocks' : 'leader';
  const hasWrongClock = outageAct === 'nothing' && method !== 'sdk';
  return {
    method,
    outageAct,
    outageOf,
    // An audit that fails in the outage bears the frozen time too.
    faults: hasWrongClock ? ['hostClock'] : ['clockOutage'],
    reactions: hasWrongClock ? ['clockOutage'] : [],
    changes: [],
    isSignerFast: prng.chance(0.15),
    interval: prng.pick(method === 'byToken' ? [5, 8] : [3, 5]) * S,
    hasLeapSecond: false,
    ...(outageOf === 'leader' && { sites: 3 }),
    ...(outageAct.startsWith('theft') && { records: true }),
  };
}

export function describeSeed(seed: number, given: Traits = reservedTraits(seed)): Description {
  const traits = { ...drawAccident(seed, given), ...given };
  const world = describeTsa(seed, traits);
  const overlaps = given.overlaps ?? (given.faults === undefined ? drawOverlaps(world) : []);
  const { method, hosts, faults, reactions, isEndless } = world;
  // A generator of their own leaves every other world of a seed as it is.
  const prng = new Prng(seed ^ MOVES_SALT);
  const isFree = traits.faults === undefined && faults.length > 0;
  const mayMove =
    isFree &&
    (hosts === 1 || method !== 'byToken') &&
    [...faults, ...reactions].every((fault) => faultsBesideMoves.includes(fault));
  const hasWrongClock = faults.includes('hostClock') || faults.includes('tsaClock');
  const moves = mayMove && prng.chance(0.6) ? allMoves.filter(() => prng.chance(0.55)) : [];
  return {
    moves: moves.filter((move) => hasWrongClock || move !== 'correction'),
    stepsAgain: isFree && method === 'byToken' && isEndless && prng.chance(0.4),
    hasLongOutage:
      traits.faults === undefined && world.records && !faults.includes('stolenHost') && prng.chance(0.3),
    ...world,
    overlaps,
    // The log goes on without a lagging node only if two others are left.
    sites: overlaps.includes('laggingNode') ? 3 : world.sites,
  };
}

/** With a generator of their own. The hosts of thieves and of rare faults follow the script of their story. */
function drawOverlaps({ seed, method, faults }: Pick<Description, 'seed' | 'method' | 'faults'>): Overlap[] {
  const prng = new Prng(seed ^ OVERLAPS_SALT);
  const isAccident = faults.some((fault) => fault in accidentMethods || fault in unseenPauseMethods);
  const isOrdinary = faults.length > 0 && faults.every((fault) => faultsBesideMoves.includes(fault));
  if (method === 'byToken' || !prng.chance(isAccident ? 0.7 : isOrdinary ? 0.5 : 0)) return [];
  return allOverlaps.filter(() => prng.chance(0.4));
}

const OVERLAPS_SALT = 0x6f766572;
const OUTAGE_SALT = 0x7374616e;
const MOVES_SALT = 0x6b6579;
const ACCIDENTS_SALT = 0x686f73ed;

/** It has a generator of its own too. */
function drawAccident(seed: number, traits: Traits): Traits {
  const prng = new Prng(seed ^ ACCIDENTS_SALT);
  if (traits.faults !== undefined || !prng.chance(0.25)) return {};
  const { method } = describeTsa(seed, traits);
  const accident = prng.pick(namesFor(accidentMethods, method));
  // Few accidents concern a TSA that is audited by token, so most of its worlds keep their faults.
  if (method === 'byToken' && prng.chance(0.8)) return {};
  const isUnseen = accident === 'pauseInOutage' && prng.float() >= 0.5;
  const fault = isUnseen ? prng.pick(namesFor(unseenPauseMethods, method)) : accident;
  return { faults: [fault], hasLeapSecond: false, ...(accident === 'standby' && { hosts: 2 }) };
}

const namesFor = <Name extends string>(table: Record<Name, readonly Method[]>, method: Method): Name[] =>
  (Object.keys(table) as Name[]).filter((name) => table[name].includes(method));

function describeTsa(
  seed: number,
  traits: Traits,
): Omit<Description, 'moves' | 'stepsAgain' | 'hasLongOutage' | 'overlaps'> {
  const prng = new Prng(seed ^ 0xa2573e);
  const method = traits.method ?? prng.pick([...methods, 'agent', 'byToken'] as const);
  const draw = <Name extends string>(table: Record<Name, readonly Method[]>, count: number): Name[] => {
    const names = namesFor(table, method);
    return [...new Set(Array.from({ length: Math.min(count, names.length) }, () => prng.pick(names)))];
  };
  const isAgent = method === 'agent' || method === 'gateless';
  const checksTokens = withCheckedTokens.some((one) => one === method);
  const records = traits.records ?? (checksTokens && prng.chance(0.4));
  const drawFaults = (): Fault[] => {
    if (prng.chance(0.18)) return [];
    if (prng.chance(0.025)) return draw(rareFaultMethods, 1);
    const drawn: Fault[] = [];
    // Most wrong answers need a wrong clock.
    if (method !== 'sdk' && prng.chance(checksTokens ? 0.3 : 0.55))
      drawn.push(isAgent && prng.chance(0.5) ? 'tsaClock' : 'hostClock');
    if (records && prng.chance(0.6)) drawn.push(prng.pick(recordingFaults));
    return [...drawn, ...draw(faultMethods, prng.pick([0, 0, 1, 2]) + (drawn.length === 0 ? 1 : 0))];
  };
  const faults = traits.faults ?? drawFaults();
  const hasWrongClock = faults.includes('hostClock') || faults.includes('tsaClock');
  const isUnprobed = faults.includes('unprobedForDays');
  const isFlapping = faults.includes('manyFailures');
  // Idle time is what a world costs, so few have the default interval of a minute.
  const seconds = prng.chance(0.02) ? 60 : prng.pick(method === 'byToken' ? [5, 8] : [1, 2, 3, 5]);
  const interval = traits.interval ?? (isFlapping ? 2 : seconds) * S;
  return {
    seed,
    method,
    interval,
    faults,
    records,
    reactions: draw(reactionMethods, hasWrongClock ? prng.pick([0, 1, 1, 2]) : 0),
    changes: draw(changeMethods, faults.length === 0 ? prng.between(1, 2) : prng.between(0, 1)),
    isEndless: hasWrongClock && prng.chance(0.35),
    hosts: !isFlapping && prng.chance(0.25) ? 2 : 1,
    sites: prng.chance(faults.includes('lyingNode') || faults.includes('stolenNode') ? 0.6 : 0.1) ? 3 : 2,
    limit: (faults.includes('falseReference') ? 250 : prng.pick([500, 500, 500, 1000, 250])) * MS,
    duration: 9 * interval + 8 * S,
    lastDay: isUnprobed ? prng.pick([USUAL_PAUSE, 165 * HOUR, 171 * HOUR]) : USUAL_PAUSE,
    // Only whole seconds let the tokens of a wrong clock through a gate.
    decimals: isUnprobed || (!isFlapping && prng.chance(0.5)) ? 0 : 3,
    accuracyMs: prng.pick([0, 0, 100, 500, 1000, 1500]),
    writesLeapSecond: method === 'sdk',
    hasLeapSecond: faults.length > 0 && prng.chance(0.1),
    requiresUnit: method === 'agent' && prng.chance(0.3),
    hasProbes: method === 'agent' || (isAgent && (isUnprobed || prng.chance(0.6))),
    signingTime: prng.pick([700, 1000]) * MS,
    isSlow: isAgent && prng.chance(0.15),
    // So far behind, it writes times for which audits have vouched until long after its first failure.
    clockStep: hasWrongClock && prng.chance(0.15) ? -prng.between(5, 7) * interval : null,
    timeDaemon: 'chrony',
    outageOf: 'allClocks',
    outageAct: 'nothing',
    isSignerFast: false,
    reachesOneSite: faults.join() === 'heldAfterWelcome' && prng.chance(0.5),
    ...traits,
  };
}

/** How far from its true time the moment of a right token can reach. */
export const reachOf = ({ limit, accuracyMs }: Description): number => limit + S + accuracyMs * MS;

/** How far around a fault tokens may lose their Yes: back to the audit before it, and until the TSA is certified again. */
export const marginOf = (description: Description): number =>
  3 * Math.max(description.interval, 2 * S) + reachOf(description);
