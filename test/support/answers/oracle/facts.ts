/** Defines the types that describe what truly happened in a simulation, for the test oracle. Nothing in this folder runs code of the product. */

import type { Order } from '#state-machine/orders/index.js';
import { S } from '../../simulation/units.js';
import type { Timeline } from '../timeline.js';
import type { Unit } from '../tokens.js';

export interface Period {
  from: number;
  /** Infinity while it lasts. */
  to: number;
}

/** What the TAA has granted to a device or taken from it. The log should hold it. */
export type Fact = { readonly at: number; readonly device: string; lostAt?: number } & (
  | { readonly kind: 'stopped' | 'released' | 'held' | 'holdReleased' | 'keyRevoked' }
  /** The only key of the device was suspended. It needs a new audit after the key is restored. */
  | { readonly kind: 'keySuspended' }
  /** A failure counts when it is measured, and again at its record: a lost quorum can put an earlier audit's certificate between. */
  | { readonly kind: 'failed'; readonly isRecord?: true }
  | { readonly kind: 'certified'; readonly node: string; readonly leaseEnd: number }
  | { readonly kind: 'units'; readonly units: readonly Unit[] }
);

/** One machine of a TSA. */
export interface Machine {
  readonly device: string;
  /** The unit that it signs with. */
  unitAt(instant: number): Unit;
}

/** The ways to look at a clock. `comparison` is the host's own, with distributed time. */
export type Check = 'tokenAudit' | 'hostAudit' | 'probe' | 'comparison';

/** A period in which a clock is wrong. */
export interface ClockFault extends Period {
  readonly host: Machine;
  /** `tsa`: only the clock that dates tokens is wrong, and not the one that the SDK shows to the nodes. */
  readonly scope: 'host' | 'tsa';
  /** Its size never falls. */
  readonly errorAt: (instant: number) => number;
  /** People have withdrawn its doubt, because the TSA served no client meanwhile. */
  isWithdrawn?: boolean;
  /** The host was off before, and has booted with this error. */
  isSinceBoot?: true;
  /** The host was paused from this instant on, so its monotonic clock and distributed time are behind as well. */
  pausedAt?: number;
}

/** A request and its token as the network carried them, from sending to arrival. */
export interface Exchange extends Period {
  readonly by: 'tokenAudit' | 'probe' | 'gate';
  readonly token: Token;
}

/** Something that the world did to the TSA, its network or the TAA. ./ideal-auditor.ts says what each kind prevents. */
export interface Obstacle extends Period {
  readonly kind:
    | 'hostDown'
    | 'disconnected'
    | 'oneSite'
    | 'uncertainTime'
    | 'falseTime'
    | 'lyingNode'
    | 'refusal'
    | 'slowSignatures'
    | 'slowLink'
    | 'withheldLists'
    | 'noQuorum'
    | 'noClock'
    | 'nodeDown'
    | 'leapSecond';
  /** Null for all hosts. */
  readonly host: Machine | null;
}

/** Destroys what was found until its end, unless that was on record at its beginning. */
export interface Loss extends Period {
  /** A machine stands for its reports and lists. */
  readonly of: 'audits' | 'reports' | 'lists' | Machine;
}

export interface Theft {
  /** `lost`: a recovery lost the report, and nobody has a copy. */
  report: 'none' | 'recorded' | 'lost';
  reportedAt: number;
  /** The stolen node or unit, if it is one. */
  node?: string;
  unit?: Unit;
  /** The order that reported it. */
  order?: Order<'compromiseKey' | 'revokeCredential'>;
}

/** A period in which the leader's clock served no time. */
export interface ClockOutage extends Period {
  /** The instant that cluster time shows meanwhile. */
  readonly frozenAt: number;
  /** The stops whose orders were signed before it began. */
  readonly preparedBefore: Fact[];
}

export interface Token {
  readonly bytes: Uint8Array;
  /** Of its TSTInfo. */
  readonly hash: Uint8Array;
  readonly madeAt: number;
  /** The instants that its `genTime` stands for, given its resolution. */
  readonly written: Period;
  /** The same with its stated accuracy. */
  readonly claimed: Period;
  readonly unit: Unit;
  /** The machine that made it, or whose key was stolen. */
  readonly host: Machine;
  /** `pastGate`: the TSA did not ask its gate or interlock, or had been told to stop. */
  readonly maker: 'tsa' | 'pastGate' | 'thief';
  /** The theft that made it possible. */
  readonly theft: Theft | null;
  readonly fault: ClockFault | null;
  /** When a thief sent its hash to the TAA, with the device's key from this theft. */
  readonly listed?: { readonly at: number; readonly theft: Theft };
}

export class Facts {
  readonly events: Fact[] = [];
  readonly tokens: Token[] = [];
  readonly thefts: Theft[] = [];
  readonly clockFaults: ClockFault[] = [];
  readonly exchanges: Exchange[] = [];
  readonly obstacles: Obstacle[] = [];
  readonly losses: Loss[] = [];
  readonly clockOutages: ClockOutage[] = [];
  /** The periods in which a node misstated its time. */
  readonly lies: Period[] = [];
  /** The periods in which a fault other than a wrong clock may cost an honest token its Yes. */
  readonly disturbances: Period[] = [];
  /** The periods in which a host refused a client who kept asking. */
  readonly denials: (Period & { readonly host: Machine })[] = [];
  /** The periods in which the world runs. */
  readonly activity: Period[] = [{ from: 0, to: Infinity }];
  /** When people decided on every doubt that had been proposed. */
  proposalsDecidedAt = -Infinity;
  /** Unless it is `right`, the time that all nodes and hosts follow is further from UTC than the limit. */
  reference: 'right' | 'false' | 'disproved' = 'right';
  readonly #time: Timeline;

  constructor(time: Timeline) {
    this.#time = time;
  }

  add(fact: Fact): void {
    this.events.splice(this.events.findLastIndex(({ at }) => at <= fact.at) + 1, 0, fact);
    const units = fact.kind === 'units' ? fact.units.map(({ name }) => ` ${name}`).join('') : '';
    this.#time.trace(`${fact.device} ${fact.kind}${units}`);
  }

  /** Begins an obstacle now. @returns a function that ends it */
  obstruct(kind: Obstacle['kind'], host: Machine | null, length = Infinity): () => void {
    const obstacle = { kind, host, from: this.#time.now, to: this.#time.now + length };
    this.obstacles.push(obstacle);
    this.#time.trace(`${kind} at ${host?.device ?? 'all hosts'} for ${length / S} s`);
    return () => {
      obstacle.to = Math.min(obstacle.to, this.#time.now);
    };
  }

  hasObstacle(kind: Obstacle['kind'], host: Machine, period = instantly(this.#time.now)): boolean {
    return this.obstacles.some(
      (obstacle) => obstacle.kind === kind && (obstacle.host ?? host) === host && overlap(obstacle, period),
    );
  }

  isRepeatedSecond(instant: number): boolean {
    return this.#time.isLeapSecond(instant + S);
  }

  /** A recovery loses every record after the backup. People have a copy of the doubts until `copiedAt`. */
  loseRecords(backupAt: number, copiedAt: number, destroyedAt: number): void {
    const to = destroyedAt;
    for (const fact of this.events) if (fact.at > backupAt) fact.lostAt ??= this.#time.now;
    this.losses.push(
      { of: 'audits', from: copiedAt, to },
      { of: 'reports', from: copiedAt, to },
      { of: 'lists', from: backupAt, to },
    );
    for (const theft of this.thefts)
      if (theft.report === 'recorded' && theft.reportedAt > copiedAt) theft.report = 'lost';
  }
}

export const ALWAYS: Readonly<Period> = { from: -Infinity, to: Infinity };
export const instantly = (at: number): Period => ({ from: at, to: at });
export const widened = ({ from, to }: Period, by: number): Period => ({ from: from - by, to: to + by });
export const contains = ({ from, to }: Period, instant: number): boolean => from <= instant && instant <= to;
export const overlap = (a: Period, b: Period): boolean => a.from <= b.to && b.from <= a.to;
/** Not positive if they overlap. */
export const distance = (a: Period, b: Period): number => Math.max(a.from - b.to, b.from - a.to);
