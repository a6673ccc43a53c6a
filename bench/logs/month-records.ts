/**
 * The records of a busy month, for ../month.ts. Millions of real audits would take hours, so the state machine makes one record of each
 * kind, and the others are copies of it with their own device, number, times, offsets and random bytes.
 */

import { randomBytes, randomInt } from 'node:crypto';
import { decode, encode, type CborMap, type CborValue } from '#base/cbor.js';
import { factsOf, type ClusterFacts } from '#reporting/compliance/core/cluster-facts.js';
import { at, MonthLog } from '../../test/support/reporting/reports/month-log.js';

export const MONTH = '2026-11';
export const SUBSCRIBER = 's-1';
export const period = { from: at('2026-11-01'), to: at('2026-12-01') };

const NODES = ['n1', 'n2', 'n3'] as const;
/** Of each clock between two audits of a device: with an audit a minute, as many as a node records of one reference at most. */
const COMPARISONS = 6;
const RECORDS_PER_AUDIT = 3;
/** Two signatures' worth of a certificate differs from every other one. */
const NOISY_BYTES = 128;

export class MonthRecords {
  /** The first one is that of `SUBSCRIBER`. */
  readonly devices: readonly string[];
  /** Of each device. */
  readonly audits: number;
  /** The state, as the table of the criteria needs it. */
  readonly facts: ClusterFacts;
  readonly #before: readonly Uint8Array[];
  readonly #after: readonly Uint8Array[];
  readonly #samples = new Map<CborValue | undefined, CborMap>();

  /** @param records about so many */
  constructor(records: number, everySeconds: number) {
    this.audits = Math.round(Number(period.to - period.from) / 1e9 / everySeconds);
    const count = Math.ceil((records / this.audits - COMPARISONS * NODES.length) / RECORDS_PER_AUDIT);
    const log = new MonthLog('2026-10-30');
    const { leaves } = log.cluster;
    this.devices = Array.from({ length: Math.max(1, count) }, (_, n) =>
      log.register(`tsa-${n + 1}`, '2026-10-30', `s-${n + 1}`),
    );
    log.synchronised('n1', '2026-11-01');
    this.#before = [...leaves];
    log.audit(this.devices[0] as string, 'tsa-1', '2026-11-02');
    log.compared('n1', '2026-11-03', 0n);
    for (const leaf of leaves.slice(this.#before.length)) {
      const record = decode(leaf) as CborMap;
      this.#samples.set(record.get('type'), record);
    }
    const size = leaves.length;
    log.synchronised('n1', '2026-12-02');
    this.#after = leaves.slice(size);
    this.facts = factsOf(log.cluster.stateMachine, false);
  }

  /** The whole log, a round of audits at a time. */
  *rounds(): Generator<readonly Uint8Array[]> {
    yield this.#before;
    let index = this.#before.length;
    for (let round = 0; round < this.audits; round++) {
      const leaves = this.#round(round, index);
      index += leaves.length;
      yield leaves;
    }
    yield this.#after;
  }

  #round(round: number, first: number): readonly Uint8Array[] {
    const length = (period.to - period.from) / BigInt(this.audits);
    const step = length / BigInt(this.devices.length + 1);
    const leaves: Uint8Array[] = [];
    const add = (type: string, changes: Readonly<Record<string, CborValue>>): void =>
      void leaves.push(encode(this.#copy(type, { ...changes, index: first + leaves.length })));
    let time = 0n;
    this.devices.forEach((device, n) => {
      time = period.from + BigInt(round) * length + BigInt(n + 1) * step + BigInt(randomInt(50_000_000));
      const audit = { device, sequence: round + 1, node: NODES[n % NODES.length] as string };
      const measurement = first + leaves.length;
      add('measurement', { ...audit, time, ...this.#measured(time) });
      time += BigInt(randomInt(5_000_000, 20_000_000));
      add('confirmation', { ...audit, time, measurement });
      add('certificate', { ...audit, time, measurement });
    });
    for (let comparison = 0; comparison < COMPARISONS; comparison++)
      for (const node of NODES) add('clockComparison', { node, time, offset: randomInt(-900_000, 900_000) });
    return leaves;
  }

  /** Four exchanges just before, and what follows from them. */
  #measured(time: bigint): Readonly<Record<string, CborValue>> {
    const samples = [40, 30, 20, 10].map((ms) => {
      let instant = time - BigInt(ms * 1_000_000);
      return [0, 1, 2, 3].map(() => (instant += BigInt(randomInt(1_500_000))));
    });
    const low = -randomInt(1_000_000, 3_000_000);
    const high = randomInt(1_000_000, 3_000_000);
    const judged = this.#samples.get('measurement')?.get('judgement') as CborMap;
    const judgement = new Map<string, CborValue>([...judged, ['low', low], ['high', high]]);
    return { samples, judgement, taaLow: -randomInt(1_000_000), taaHigh: randomInt(1_000_000) };
  }

  #copy(type: string, changes: Readonly<Record<string, CborValue>>): CborMap {
    const sample = this.#samples.get(type) as Map<string, CborValue>;
    for (const key in changes) sample.set(key, changes[key] as CborValue);
    for (const [key, value] of sample)
      if (value instanceof Uint8Array && key !== 'run' && key !== 'session') scramble(value);
    return sample;
  }
}

let noise = { bytes: new Uint8Array(0) as Uint8Array, used: 0 };

/** What cannot be compressed in a real log must not be here. */
function scramble(value: Uint8Array): void {
  const count = Math.min(value.length, NOISY_BYTES);
  if (noise.used + count > noise.bytes.length) noise = { bytes: randomBytes(1 << 20), used: 0 };
  value.set(noise.bytes.subarray(noise.used, (noise.used += count)), value.length - count);
}
