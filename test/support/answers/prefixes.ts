/**
 * Provides the earlier states of a simulated cluster's log, as a disconnected node or an old backup would serve them. Each state ends at a
 * checkpoint that the nodes really published, so the holder of a document could really have received evidence from that state.
 */

import { equalBytes } from '#base/bytes.js';
import { isMap } from '#base/cbor-reader.js';
import type { CborMap } from '#base/cbor.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import { Prng } from '../simulation/prng.js';
import { S } from '../simulation/units.js';
import { treeOf, upTo, type LogCopy } from './log-copy.js';
import type { Token } from './oracle/facts.js';
import type { World } from './world.js';

export interface Prefix {
  readonly log: LogCopy;
  /** The instant of the earliest time-stamp on its checkpoint, as a verifier reads it that knows no new leap second. */
  readonly date: number;
}

/** A token is judged from so many of the prefixes that end in a prohibition before it, and from one more at random. */
const NEAREST_PROHIBITIONS = 2;

export class Prefixes {
  readonly #world: World;
  readonly #records: readonly (CborMap | null)[];
  /** Shortest first. */
  readonly #all: readonly Prefix[];
  /** For each record that forbids a device to issue, the longest prefix in which no other record has taken its place. */
  readonly #prohibiting: readonly Prefix[];
  /** Not the world's, whose later choices would change with the number of prefixes. */
  readonly #prng: Prng;

  constructor(world: World, whole: LogCopy, leaves: readonly Uint8Array[]) {
    const { cluster, time, description } = world;
    const tree = treeOf(leaves);
    this.#world = world;
    this.#prng = new Prng(description.seed);
    this.#records = leaves.map((leaf) => recordOf(leaf));
    this.#all = [...cluster.checkpoints]
      .sort(([a], [b]) => a - b)
      .flatMap(([size, note]) => {
        const root = readCheckpoint(note)?.checkpoint.root;
        if (root === undefined || size >= leaves.length || !equalBytes(root, tree.root(size))) return [];
        const log = { ...whole, ...upTo(leaves.slice(0, size), note, cluster.stateMachine) };
        return { log, date: time.instantOf(taiFromDate(1000 * secondsOn(note))) };
      });
    const longest = new Map<number, Prefix>();
    for (const prefix of this.#all)
      for (const device of world.devices) {
        const last = this.#recordsOf(prefix, device).findLastIndex(decidesPermission);
        if (last >= 0 && this.#records[last]?.get('type') !== 'certificate') longest.set(last, prefix);
      }
    this.#prohibiting = this.#all.filter((prefix) => [...longest.values()].includes(prefix));
  }

  /** Judging each token from all prefixes would take a hundred times as long as its world. These are the ones that can go wrong. */
  chosenFor({ claimed }: Token): readonly Prefix[] {
    const next = this.#all.findIndex(({ date }) => date > claimed.to);
    const before = this.#prohibiting.filter(({ date }) => date <= claimed.to + S);
    const chosen = [
      ...(next < 0 ? this.#all.slice(-1) : this.#all.slice(Math.max(0, next - 1), next + 1)),
      ...before.slice(-NEAREST_PROHIBITIONS),
      ...(before.length > 0 ? [this.#prng.pick(before)] : []),
    ];
    return [...new Set(chosen)];
  }

  /** The last prefix that ends in a prohibition before the token. */
  lastProhibiting({ claimed }: Token): Prefix | undefined {
    return this.#prohibiting.findLast(({ date }) => date <= claimed.from);
  }

  /** The first prefix that ends in a prohibition well after the token. If the prohibition began before the token, no audit follows it yet. */
  stillProhibiting({ claimed }: Token): Prefix | undefined {
    return this.#prohibiting.find(({ date }) => date > claimed.to + 2 * S);
  }

  /** The one excuse for a No from a log that has just been searched: an audit by token counts from its measurement, and its certificate may come after a checkpoint. */
  lacksPassByToken(prefix: Prefix, { claimed }: Token): boolean {
    const { description, devices, facts } = this.#world;
    if (description.method !== 'byToken' || prefix.date + S <= claimed.to) return false;
    return devices.some((device) => {
      const held = this.#recordsOf(prefix, device).filter((record) => record?.get('type') === 'certificate');
      return facts.events
        .filter((fact) => fact.kind === 'certified' && fact.device === device && fact.lostAt === undefined)
        .slice(held.length)
        .some(({ at }) => at <= claimed.to);
    });
  }

  /** By leaf; null for the records of others. */
  #recordsOf({ log }: Prefix, device: string): readonly (CborMap | null)[] {
    return this.#records.slice(0, log.published).map((one) => (one?.get('device') === device ? one : null));
  }
}

function decidesPermission(record: CborMap | null): boolean {
  const judgement = record?.get('judgement') ?? null;
  if (isMap(judgement)) return judgement.get('verdict') === 'fail';
  return record?.get('type') === 'certificate' || record?.has('restriction') === true;
}

/** A time-stamped line is named ORIGIN/NODE. Its field has four bytes of key id, and then the POSIX seconds. */
function secondsOn(note: Uint8Array): number {
  const lines = Buffer.from(note)
    .toString()
    .matchAll(/^— \S+\/log\/\S+ (\S+)$/gm);
  return Math.min(
    ...[...lines].map(([, field = '']) => Number(Buffer.from(field, 'base64').readBigUInt64BE(4))),
  );
}
