/**
 * Describes one simulated run (a world) as data: everything that varies between runs is drawn from one seed before the run starts. A
 * description replays exactly, and ./shrink.ts looks for the smallest description that still fails.
 */
import type { ConfirmBy } from '#state-machine/model.js';
import { OLDEST_VERSION, SUPPORTED_VERSION } from '#state-machine/state.js';
import type { MemberRole } from '#evidence/members/membership.js';
import type { DiskFile } from './environment/disk.js';
import { diskFiles } from './environment/disk.js';
import { drawHsm, type HsmDescription } from './environment/hsm.js';
import type { ClockOutageDescription } from './clock-outage.js';
import { Prng } from './prng.js';
import { CUT_OFF_MS, drawTokenTsa, type TokenTsaDescription } from './token-audits/description.js';

/** 'leader' is whoever leads when the fault strikes; a number is a node; -1 is a node that follows. */
export type Target = 'leader' | 'follower' | number;

/** Effect boundaries at which a crash can be armed: the process dies right there, inside the step. */
export const crashPoints = [
  'becameLeader',
  'persistBegun',
  'persisted',
  'sent',
  'applied',
  'boundary',
  'witnessSaved',
  'published',
  'measured',
  'confirm',
  'sign',
  'propose',
  'deliver',
] as const;
/** As above, in what only some worlds do. */
export const rareCrashPoints = ['witnessBegun', 'ledgerSynced', 'installed'] as const;
/** Points that a node reaches only now and then: a crash there must be armed from early on, or it rarely happens. */
const seldomReached = [
  'becameLeader',
  'measured',
  'confirm',
  'sign',
  'propose',
  'deliver',
  'installed',
] as const;
export type CrashPoint = (typeof crashPoints)[number] | (typeof rareCrashPoints)[number];

type Timed<T> = T & {
  /** Milliseconds after the world began. */
  readonly at: number;
  readonly on: Target;
  /** How long it lasts, milliseconds. */
  readonly ms: number;
  /** Seeds what the fault draws for itself, so that it stays the same when others are left out; its place if it has none. */
  readonly number?: number;
};

export type Fault = Timed<
  /** The process dies; what was not synced is lost. It returns after `ms`. */
  | { readonly kind: 'crash' }
  /** The same, of a leader that has been the only one so far. */
  | { readonly kind: 'depose' }
  /** The target dies the `nth` time that it reaches this point from now on. */
  | { readonly kind: 'crashAt'; readonly point: CrashPoint; readonly nth: number }
  /** All processes die at once. */
  | { readonly kind: 'powerCut' }
  /** SIGSTOP and SIGCONT. */
  | { readonly kind: 'pause' }
  /** The whole host sleeps: its oscillator too. */
  | { readonly kind: 'suspend' }
  | { readonly kind: 'isolation' }
  | { readonly kind: 'oneWayCut'; readonly inward: boolean }
  | { readonly kind: 'partialCut'; readonly other: number }
  | { readonly kind: 'split'; readonly side: readonly number[] }
  | { readonly kind: 'cloggedLink'; readonly other: number }
  | { readonly kind: 'disconnect'; readonly other: number }
  /** Stragglers: a share of all messages is late by up to `lateMs`. */
  | { readonly kind: 'stragglers'; readonly share: number; readonly lateMs: number }
  | { readonly kind: 'lossBurst'; readonly share: number }
  | { readonly kind: 'duplicateBurst'; readonly share: number }
  /** Messages of another cluster, and garbage, in a peer's name. */
  | { readonly kind: 'foreignMessages'; readonly other: number }
  | { readonly kind: 'diskStall'; readonly stallMs: number }
  /** The next write of this file fails; the process must end. */
  | { readonly kind: 'diskError'; readonly file?: DiskFile }
  /** No space: writes fail until it is freed. */
  | { readonly kind: 'diskFull' }
  /**
   * One stored log record is damaged: the node must notice and stay away, for good or until it has fetched again what is
   * missing. Never more than a minority.
   */
  | { readonly kind: 'diskRot'; readonly where: number; readonly repaired?: boolean }
  /** The image of the ledger is damaged: found at the next start, which ends; the operator then removes the ledger. */
  | { readonly kind: 'ledgerRot' }
  /** The witness file is damaged: found at the next start; the node is lost. Never more than a minority. */
  | { readonly kind: 'witnessRot' }
  /** The node comes back with an empty disk under its old name: it must be refused. Never more than a minority. */
  | { readonly kind: 'wipe' }
  /** The process dies within a synced write: the batch is on the disk whole or not at all. */
  | { readonly kind: 'tornWrite' }
  | { readonly kind: 'referenceOutage' }
  /** UTC(NICT) as it is served jumps: more than any bound that is still served. */
  | { readonly kind: 'referenceStep'; readonly byMs: number }
  /** All delay on one side of the path to the reference. */
  | { readonly kind: 'pathAsymmetry'; readonly there: number; readonly back: number }
  | { readonly kind: 'pathLoss'; readonly share: number }
  /** The oscillator leaves its specification. */
  | { readonly kind: 'rateBeyondRho'; readonly ppb: number }
  /** The leader is asked to hand over. */
  | { readonly kind: 'transfer' }
  /** The operator stops the node properly and starts it again. */
  | { readonly kind: 'cleanRestart' }
>;

export type FaultKind = Fault['kind'];

/** What an administrator orders of the members, milliseconds after the world began. */
export type Intention = { readonly at: number } & (
  | { readonly kind: 'add'; readonly as: MemberRole; readonly bootsFirst: boolean }
  | { readonly kind: 'replace' | 'remove'; readonly on: Target; readonly bootsFirst: boolean }
  /** A standby becomes a voter. */
  | { readonly kind: 'promote' }
  /** An addition that is not in force yet is taken back. */
  | { readonly kind: 'withdraw' }
  /** The state machine is raised by one version. */
  | { readonly kind: 'raise' }
  /** The leader should be where this node stands. */
  | { readonly kind: 'prefer'; readonly on: Target }
);

export interface WorldDescription {
  readonly seed: number;
  readonly nodes: number;
  /** State machine version with which the cluster is born. */
  readonly born: number;
  /** Two administrators must sign what permits something. */
  readonly approvals: boolean;
  /** Length of the two phases, milliseconds. */
  readonly faultMs: number;
  readonly healedMs: number;
  /** Clients that append laboratory records, and how often each does, milliseconds. */
  readonly writers: number;
  readonly writeEveryMs: number;
  /** Records of each append: with many, the ledger has full tiles and bundles, which a crash or a snapshot may leave out. */
  readonly recordsAtOnce: number;
  /** TSAs: an honest one, one with a wrong clock, one that lies now and then. */
  readonly tsas: number;
  readonly auditEveryMs: number;
  readonly lies: number;
  /** Of the network, all the time. */
  readonly loss: number;
  readonly duplication: number;
  readonly maxDelayMs: number;
  /** Spread of the election timeout, milliseconds; a narrow one makes elections collide. */
  readonly electionSpreadMs: number;
  /** Oscillators lie within ± this, parts per billion; the clocks assume 50,000. */
  readonly ratePpb: number;
  /** After this long a clock may assume the rate that it has measured, milliseconds. */
  readonly clockColdMs: number;
  readonly faults: readonly Fault[];
  /** Nodes beside the first members, which wait to be ordered in; with none, the members never change. */
  readonly spares: number;
  readonly orders: readonly Intention[];
  /** Logs keep a few entries only, so that whoever was away catches up by a snapshot. */
  readonly trims: boolean;
  /** After the last restore, old records reach new members only when members have been added, lost and replaced without them. */
  readonly fetchesLate?: boolean;
  /** How often somebody asks for a linearizable read, milliseconds; 0: nobody. */
  readonly readEveryMs: number;
  /** What confirms a measurement. With `peers` the clocks ask each other, and what each finds out stops it. */
  readonly confirmBy: ConfirmBy;
  /** The timers of the WAN profile, and its delays. */
  readonly wide: boolean;
  /** Disks are lost whether the cluster can do without them or not: it may stop for good, but must not lie. */
  readonly beyond: boolean;
  /** Somebody gives orders about subscribers, interruptions and the register. */
  readonly clerk?: true;
  /** One more TSA, which is audited by token. */
  readonly tokenTsa?: TokenTsaDescription;
  /** By node: the HSM that holds its signing keys. Null or absent: they are files. */
  readonly hsms?: readonly (HsmDescription | null)[];
  /** It takes the place of all other faults, which could delay the gossip by seconds. */
  readonly clockOutage?: ClockOutageDescription;
  /** How often every site is lost and a backup restored. Such a world tells another story, see ./recovery/world.ts. */
  readonly restores?: number;
}

const moreFaults: readonly FaultKind[] = [
  'crash',
  'crashAt',
  'crashAt',
  'crashAt',
  'powerCut',
  'pause',
  'suspend',
  'isolation',
  'oneWayCut',
  'partialCut',
  'split',
  'cloggedLink',
  'disconnect',
  'stragglers',
  'lossBurst',
  'duplicateBurst',
  'foreignMessages',
  'diskStall',
  'diskError',
  'diskFull',
  'diskRot',
  'tornWrite',
  'referenceOutage',
  'referenceStep',
  'pathAsymmetry',
  'pathLoss',
  'rateBeyondRho',
  'transfer',
  'cleanRestart',
];

/** What makes a clock wrong, or leaves it without a reference. */
export const clockFaults: readonly FaultKind[] = [
  'suspend',
  'referenceOutage',
  'referenceStep',
  'pathAsymmetry',
  'pathLoss',
  'rateBeyondRho',
];

/** What surely ends a leadership. */
const unseat: readonly FaultKind[] = ['crash', 'pause', 'isolation'];

/** Most begin as clusters do today; the others are old ones, which an administrator may raise. */
const drawBirth = (prng: Prng): number =>
  prng.chance(0.6) ? SUPPORTED_VERSION : prng.between(OLDEST_VERSION, SUPPORTED_VERSION - 1);

/** What only some worlds have is drawn from generators of its own, so that it does not shift what all worlds have. */
export function describe(seed: number): WorldDescription {
  const plain = describePlain(seed);
  const prng = new Prng(seed ^ 0x0fea7);
  const { nodes, faultMs } = plain;
  const changes = nodes === 3 && prng.chance(0.35);
  const trims = prng.chance(0.35);
  const orders = changes ? drawOrders(prng, nodes, faultMs) : [];
  const spares = changes ? 3 : 0;
  const more = drawRareFaults(prng, nodes, faultMs, changes, trims);
  const clocks = drawClocks(new Prng(seed ^ 0xc10c), orders);
  const born = drawBirth(new Prng(seed ^ 0xb0a4));
  const world: WorldDescription = {
    ...plain,
    spares,
    trims,
    born,
    approvals: born > OLDEST_VERSION && new Prng(seed ^ 0xa990).chance(0.4),
    recordsAtOnce: trims && new Prng(seed ^ 0x1ea5).chance(0.5) ? 10 : 1,
    readEveryMs: prng.chance(0.5) ? 120 : 0,
    ...clocks,
    orders: [...clocks.orders, ...drawPreferences(new Prng(seed ^ 0x517e), nodes, faultMs, clocks.orders)],
    faults: [
      ...[...plain.faults, ...more]
        .sort((a, b) => a.at - b.at)
        .map((fault, number) => ({ ...fault, number })),
      ...drawPatientCrash(new Prng(seed ^ 0x9a71), nodes),
    ],
  };
  return !changes && prng.chance(0.02) ? widened(world, prng) : world;
}

/**
 * The world that a campaign runs for a seed. One in twelve restores a backup, one in 25 has an outage of the clocks, most new clusters also
 * audit a TSA by token, and an old cluster may be raised up to the newest version.
 */
export function describeSeed(seed: number): WorldDescription {
  if (new Prng(seed ^ 0x4e57).chance(1 / 12)) return describeRecovery(seed);
  if (new Prng(seed ^ 0x57a2d).chance(1 / 25)) return describeClockOutage(seed);
  return describeUsual(seed);
}

/** The world of a seed that neither restores a backup nor has an outage of the clocks. */
export function describeUsual(seed: number): WorldDescription {
  const world = new Prng(seed ^ 0x70ce).chance(1 / 8) ? describeWithHsms(seed) : describe(seed);
  const prng = new Prng(seed ^ 0x3161);
  // Such a world costs a fifth more.
  if (world.born === SUPPORTED_VERSION && prng.chance(0.7)) {
    const tokenTsa = drawTokenTsa(prng, world.faultMs);
    const longer = tokenTsa.cutsOffAt === undefined ? 0 : CUT_OFF_MS + 1_500;
    return { ...world, tokenTsa, faultMs: world.faultMs + longer };
  }
  const [first, ...later] = world.orders;
  if (first?.kind !== 'raise' || world.born >= SUPPORTED_VERSION - 1) return world;
  const further = Array.from({ length: SUPPORTED_VERSION - 1 - world.born }, (_, i) => ({
    ...first,
    at: first.at * (1.6 + 0.2 * i),
  }));
  return { ...world, orders: [first, ...further, ...later] };
}

export function describeClockOutage(seed: number): WorldDescription {
  const prng = new Prng(seed ^ 0x0c10c);
  const of = prng.chance(0.5) ? 'allClocks' : 'leader';
  const clockOutage = { of, at: prng.between(2000, 2500), ms: prng.between(2000, 3500) } as const;
  return {
    ...describePlain(seed),
    born: SUPPORTED_VERSION,
    faults: [],
    faultMs: clockOutage.at + clockOutage.ms + 100,
    loss: 0,
    tsas: 3,
    clockOutage,
  };
}

/** Half of them are born at a version whose apply knows no hold. */
export function describeRecovery(seed: number): WorldDescription {
  const prng = new Prng(seed ^ 0xbac0);
  const born = prng.chance(0.5) ? SUPPORTED_VERSION : prng.between(OLDEST_VERSION, SUPPORTED_VERSION - 1);
  const approvals = born > OLDEST_VERSION && prng.chance(0.5);
  const fetchesLate = born === SUPPORTED_VERSION && new Prng(seed ^ 0xfe7c).chance(0.5);
  return {
    ...describePlain(seed),
    ...(fetchesLate && { fetchesLate }),
    born,
    approvals,
    trims: prng.chance(0.3) || fetchesLate,
    restores: prng.chance(0.4) ? 2 : 1,
  };
}

/** Number of the crash that is armed from early on. Worlds that were kept from before it existed do without it. */
export const PATIENT_CRASH = 1000;

function drawPatientCrash(prng: Prng, nodes: number): readonly Fault[] {
  if (!prng.chance(0.5)) return [];
  const on = prng.between(0, nodes - 1);
  const at = prng.between(700, 1100);
  const ms = prng.between(100, 1200);
  return [{ kind: 'crashAt', at, on, ms, point: prng.pick(seldomReached), nth: 1, number: PATIENT_CRASH }];
}

/** Elections of the WAN profile take so many times as long as those of the other worlds, and so does everything here. */
export const WIDE_PACE = 5;

/** The same story between sites that are far apart: as much happens, in more time. */
function widened(world: WorldDescription, prng: Prng): WorldDescription {
  const maxDelayMs = prng.between(20, 100);
  return {
    ...world,
    wide: true,
    faultMs: world.faultMs * WIDE_PACE,
    writeEveryMs: world.writeEveryMs * WIDE_PACE,
    auditEveryMs: world.auditEveryMs * WIDE_PACE,
    readEveryMs: world.readEveryMs * WIDE_PACE,
    // Candidates that set out within a round trip of each other split the votes.
    electionSpreadMs: Math.max(world.electionSpreadMs * WIDE_PACE, 4 * maxDelayMs),
    maxDelayMs,
    orders: world.orders.map((order) => ({ ...order, at: order.at * WIDE_PACE })),
    faults: world.faults.map((fault) => ({
      ...fault,
      at: fault.at * WIDE_PACE,
      ms: fault.ms * WIDE_PACE,
      ...(fault.kind === 'diskStall' ? { stallMs: fault.stallMs * WIDE_PACE } : {}),
      ...(fault.kind === 'stragglers' ? { lateMs: fault.lateMs * WIDE_PACE } : {}),
    })),
  };
}

/** What confirms, and whether the state machine is raised: when every node has said what it supports. */
function drawClocks(
  prng: Prng,
  orders: readonly Intention[],
): Pick<WorldDescription, 'confirmBy' | 'orders'> {
  const confirmBy = prng.chance(0.6) ? 'peers' : 'reference';
  if (orders.length > 0 || prng.chance(0.5)) return { confirmBy, orders };
  return { confirmBy, orders: [{ kind: 'raise', at: 1000 }] };
}

/** Where the leader should be, and perhaps another place later: changes of consensus in worlds whose members stay. */
function drawPreferences(
  prng: Prng,
  nodes: number,
  faultMs: number,
  raises: readonly Intention[],
): readonly Intention[] {
  if (raises.some(({ kind }) => kind !== 'raise') || raises.length === 0 || !prng.chance(0.2)) return [];
  const prefer = (from: number): Intention => ({
    kind: 'prefer',
    at: prng.between(from, faultMs),
    on: prng.between(0, nodes - 1),
  });
  return [prefer(1300), ...(prng.chance(0.5) ? [prefer(1300)] : [])];
}

/** Without changes of the members, trimmed logs, reads, and faults of the files beside the log. */
export function describePlain(seed: number): WorldDescription {
  const prng = new Prng(seed);
  const sometimes = (high: number): number => (prng.chance(0.5) ? prng.float() * high : 0);
  const nodes = prng.chance(0.9) ? 3 : 5;
  const faultMs = prng.between(2600, 3400);
  const faults = drawFaults(prng, nodes, faultMs);
  return {
    seed,
    nodes,
    born: OLDEST_VERSION,
    approvals: false,
    faultMs,
    healedMs: 2500,
    writers: prng.between(1, 2),
    writeEveryMs: 90,
    recordsAtOnce: 1,
    tsas: prng.between(1, 3),
    auditEveryMs: prng.between(900, 1400),
    lies: sometimes(0.3),
    loss: sometimes(0.05),
    duplication: sometimes(0.05),
    maxDelayMs: prng.chance(0.2) ? prng.between(5, 30) : 2,
    electionSpreadMs: prng.chance(0.3) ? 30 : 300,
    ratePpb: prng.chance(0.3) ? 49_000 : 10_000,
    clockColdMs: prng.chance(0.5) ? 3000 : 60_000,
    faults,
    spares: 0,
    orders: [],
    trims: false,
    readEveryMs: 0,
    confirmBy: 'reference',
    wide: false,
    beyond: false,
  };
}

/** What takes a node away for good, or until the others help it. */
const losses = [
  { kind: 'diskRot', where: 0.5 },
  { kind: 'ledgerRot' },
  { kind: 'witnessRot' },
  { kind: 'wipe' },
  { kind: 'wipe' },
] as const;

/** A world that loses more than it can bear. */
export function describeBeyond(seed: number): WorldDescription {
  const world = describe(seed);
  const prng = new Prng(seed ^ 0xbe70);
  const lost = Array.from({ length: prng.between(2, 4) }, (): Fault => {
    const at = prng.between(700, world.faultMs);
    return { ...prng.pick(losses), at, on: prng.between(0, world.nodes - 1), ms: 100 };
  });
  return { ...world, beyond: true, faults: [...world.faults, ...lost].sort((a, b) => a.at - b.at) };
}

/** Most of its nodes sign with an HSM, which has faults of its own. */
export function describeWithHsms(seed: number): WorldDescription {
  const world = describe(seed);
  const prng = new Prng(seed ^ 0x11c5);
  const hsms = Array.from({ length: world.nodes + world.spares }, () =>
    prng.chance(0.8) ? drawHsm(prng, world.faultMs) : null,
  );
  return { ...world, hsms };
}

export const describeWithClerk = (seed: number): WorldDescription => ({
  ...describe(seed),
  born: SUPPORTED_VERSION,
  approvals: false,
  clerk: true,
});

function drawOrders(prng: Prng, nodes: number, faultMs: number): Intention[] {
  const orders: Intention[] = [];
  const add = (): Intention => ({
    kind: 'add',
    at: prng.between(700, 1500),
    as: prng.pick(['full', 'full', 'witness', 'standby'] as const),
    bootsFirst: prng.chance(0.5),
  });
  const on = (): Target => (prng.chance(0.3) ? 'leader' : prng.between(0, nodes - 1));
  orders.push(
    prng.chance(0.5)
      ? add()
      : { kind: 'replace', at: prng.between(700, 1500), on: on(), bootsFirst: prng.chance(0.5) },
  );
  for (let left = prng.between(0, 2); left > 0; left -= 1) {
    const at = prng.between(1200, faultMs);
    const kind = prng.pick(['add', 'replace', 'remove', 'remove', 'promote', 'withdraw'] as const);
    if (kind === 'add') orders.push({ ...add(), at });
    else if (kind === 'promote' || kind === 'withdraw') orders.push({ kind, at });
    else orders.push({ kind, at, on: on(), bootsFirst: prng.chance(0.5) });
  }
  return orders.sort((a, b) => a.at - b.at);
}

/** Of the ledger and the witness, of disks that are lost, and long absences where logs are trimmed. */
function drawRareFaults(
  prng: Prng,
  nodes: number,
  faultMs: number,
  changes: boolean,
  trims: boolean,
): Fault[] {
  const faults: Fault[] = [{ kind: 'depose', at: faultMs - 900, on: 'leader', ms: 1200 }];
  const on = (): Target => (prng.chance(0.3) ? 'leader' : prng.between(0, nodes - 1));
  const at = (): number => prng.between(700, faultMs - 300);
  const crashSoon = (): Fault => ({ kind: 'crash', at: at(), on: on(), ms: prng.between(20, 400) });
  if (trims)
    faults.push({ kind: 'crash', at: prng.between(800, 1200), on: on(), ms: prng.between(1200, 2200) });
  if (prng.chance(0.25)) {
    const file = prng.pick(diskFiles);
    faults.push({ kind: 'diskError', at: at(), on: on(), ms: prng.between(100, 900), file });
  }
  if (prng.chance(0.15)) {
    const rot: Fault = { kind: 'ledgerRot', at: at(), on: on(), ms: 0 };
    faults.push(rot, { ...crashSoon(), at: rot.at + 1, on: rot.on });
  }
  if (prng.chance(0.1)) {
    const where = prng.float();
    const rot: Fault = { kind: 'diskRot', at: at(), on: on(), ms: 0, where, repaired: true };
    faults.push(rot, { ...crashSoon(), at: rot.at + 1, on: rot.on });
  }
  if (prng.chance(0.05)) faults.push({ kind: 'witnessRot', at: at(), on: on(), ms: 0 });
  if (changes && prng.chance(0.3))
    faults.push({ kind: 'wipe', at: at(), on: on(), ms: prng.between(50, 500) });
  if (prng.chance(0.2)) {
    const point = prng.pick(rareCrashPoints);
    faults.push({ kind: 'crashAt', at: at(), on: on(), ms: prng.between(20, 900), point, nth: 1 });
  }
  return faults;
}

function drawFaults(prng: Prng, nodes: number, faultMs: number): Fault[] {
  const kinds = new Set<FaultKind>();
  const faults: Fault[] = [];
  // One rotten node is all that a world of three can bear, and the clock is latched after three disruptions.
  const once: readonly FaultKind[] = ['diskRot', 'referenceStep'];
  const add = (kind: FaultKind, on: Target, at: number): void => {
    if (once.includes(kind) && kinds.has(kind)) return;
    kinds.add(kind);
    faults.push(drawFault(prng, kind, on, nodes, at));
  };
  const when = (): number => prng.between(700, faultMs - 300);
  add(prng.pick(unseat), 'leader', prng.between(900, 1300));
  const more = prng.between(4, 7);
  while (faults.length < more || kinds.size < 4) {
    const on = prng.chance(0.4) ? 'leader' : prng.between(0, nodes - 1);
    add(prng.pick(moreFaults), on, when());
  }
  return faults.sort((a, b) => a.at - b.at);
}

function drawFault(prng: Prng, kind: FaultKind, on: Target, nodes: number, at: number): Fault {
  const other = prng.between(0, nodes - 1);
  const base = { at, on, ms: prng.between(100, 1200) };
  switch (kind) {
    case 'crash':
      return { ...base, kind, ms: on === 'leader' ? prng.between(900, 1500) : prng.between(20, 1200) };
    case 'pause':
    case 'isolation':
      return { ...base, kind, ms: on === 'leader' ? prng.between(1100, 1600) : base.ms };
    case 'crashAt':
      return { ...base, kind, point: prng.pick(crashPoints), nth: prng.between(1, 6) };
    case 'oneWayCut':
      return { ...base, kind, inward: prng.chance(0.5) };
    case 'partialCut':
    case 'cloggedLink':
    case 'disconnect':
    case 'foreignMessages':
      return { ...base, kind, other };
    case 'split':
      return {
        ...base,
        kind,
        side: Array.from({ length: nodes }, (_, i) => i).filter(() => prng.chance(0.5)),
      };
    case 'stragglers':
      return { ...base, kind, share: prng.float() * 0.3, lateMs: prng.between(50, 900) };
    case 'lossBurst':
    case 'duplicateBurst':
    case 'pathLoss':
      return { ...base, kind, share: 0.1 + prng.float() * 0.5 };
    case 'diskStall':
      return { ...base, kind, stallMs: prng.between(50, 1200) };
    case 'diskRot':
      return { ...base, kind, where: prng.float() };
    case 'referenceStep':
      return { ...base, kind, byMs: prng.between(150, 400) * (prng.chance(0.5) ? 1 : -1) };
    case 'pathAsymmetry':
      return prng.chance(0.5)
        ? { ...base, kind, there: prng.between(2, 20), back: 0 }
        : { ...base, kind, there: 0, back: prng.between(2, 20) };
    case 'rateBeyondRho':
      return { ...base, kind, ppb: prng.between(100_000, 20_000_000) * (prng.chance(0.5) ? 1 : -1) };
    case 'suspend':
      return { ...base, kind, ms: prng.between(60, 1500) };
    default:
      return { ...base, kind };
  }
}
