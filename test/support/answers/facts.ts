/** What truly happened in a world. Nothing here, or in ./oracle.ts, asks the verifier. */

import type { Order } from '../../../src/authority/orders/index.js';
import { S } from '../simulation/units.js';
import type { Timeline } from './timeline.js';
import type { Unit } from './tokens.js';

export interface Period {
  from: number;
  /** Infinity while it lasts. */
  to: number;
}

/** An event that the log should hold. */
export type Fact = { readonly at: number; readonly device: string; lostAt?: number } & (
  | { readonly kind: 'stopped' | 'released' | 'held' | 'holdReleased' | 'failed' | 'keyRevoked' }
  | { readonly kind: 'certified'; readonly node: string; readonly leaseEnd: number }
  | { readonly kind: 'units'; readonly units: readonly Unit[] }
);

/** An audit or a probe that found a clock beyond the limit. */
export interface Proof {
  readonly at: number;
  /** The true error of the clock at that time. */
  readonly error: number;
  isRecorded: boolean;
}

/** A period in which a clock is wrong. */
export interface ClockFault extends Period {
  /** `tsa`: only the clock that dates tokens is wrong, and not the one that the SDK shows to the nodes. */
  readonly scope: 'host' | 'tsa';
  readonly errorAt: (instant: number) => number;
  readonly proofs: Proof[];
  /** Its doubt exceeds a cap, and people have not decided on it. */
  readonly isUndecided?: boolean;
}

export interface Theft {
  /** `lost`: a recovery lost the report, and nobody has a copy. */
  report: 'none' | 'recorded' | 'lost';
  reportedAt: number;
  /** The stolen node, if it is one. */
  node?: string;
  /** The order that reported it. */
  order?: Order<'compromiseKey' | 'revokeCredential'>;
}

export interface Token {
  readonly bytes: Uint8Array;
  readonly madeAt: number;
  /** The instants that its `genTime` stands for, given its resolution. */
  readonly written: Period;
  /** The same with its stated accuracy. */
  readonly claimed: Period;
  readonly unit: Unit;
  /** The device that made it, or whose key was stolen. */
  readonly device: string;
  readonly maker: 'tsa' | 'pastGate' | 'thief';
  /** The theft that made it possible. */
  readonly theft: Theft | null;
  readonly fault: ClockFault | null;
}

export class Facts {
  readonly events: Fact[] = [];
  readonly tokens: Token[] = [];
  readonly thefts: Theft[] = [];
  readonly proofs: Proof[] = [];
  /** The periods in which a fault may cost an honest token its Yes. */
  readonly disturbances: Period[] = [];
  /** The periods in which a clock was wrong or a node lied. No audit may fail at any other time. */
  readonly failureCauses: Period[] = [];
  readonly #time: Timeline;

  constructor(time: Timeline) {
    this.#time = time;
  }

  add(fact: Fact): void {
    this.events.splice(this.events.findLastIndex(({ at }) => at <= fact.at) + 1, 0, fact);
    const units = fact.kind === 'units' ? fact.units.map(({ name }) => ` ${name}`).join('') : '';
    this.#time.trace(`${fact.device} ${fact.kind}${units}`);
  }

  prove(fault: ClockFault, at: number, isRecorded: boolean): Proof {
    const proof = { at, error: fault.errorAt(at), isRecorded };
    fault.proofs.push(proof);
    this.proofs.push(proof);
    return proof;
  }

  isRepeatedSecond(instant: number): boolean {
    return this.#time.isLeapSecond(instant + S);
  }

  /** A recovery loses every record after the backup. People have a copy of the reports until `copiedAt`. */
  loseRecords(backupAt: number, copiedAt: number): void {
    for (const fact of this.events) if (fact.at > backupAt) fact.lostAt ??= this.#time.now;
    for (const proof of this.proofs) if (proof.at > copiedAt) proof.isRecorded = false;
    for (const theft of this.thefts)
      if (theft.report === 'recorded' && theft.reportedAt > copiedAt) theft.report = 'lost';
  }
}

export const contains = ({ from, to }: Period, instant: number): boolean => from <= instant && instant <= to;
export const overlap = (a: Period, b: Period): boolean => a.from <= b.to && b.from <= a.to;
