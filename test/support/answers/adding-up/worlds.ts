/**
 * Holds scenarios of one TSA with two TAAs, and the genuine evidence files that the sender of a document can have collected in them. Each
 * scenario states the truth about its tokens from its own events, and asks no code of the product.
 */

import { DAY, HOUR, MINUTE, type TaiNs } from '#base/time/types.js';
import { kindOfEvidence } from '#evidence/file-kinds.js';
import type { VerifiedGenesis } from '#evidence/genesis.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { publishedEvidence } from '../../evidence/coverage.js';
import { excerptIn } from '../evidence.js';
import { newUnit, ServedTsa, stampAt } from './served-tsa.js';

/** What the whole logs of both TAAs say. `unknown` is the token of a TSA that neither has ever served. */
export type Truth = 'yes' | 'no' | 'inDoubt' | 'unknown';

/** Files that were fetched together. */
export interface Bundle {
  readonly name: string;
  readonly files: readonly Uint8Array[];
}

export interface Dispute {
  readonly title: string;
  readonly truth: Truth;
  readonly token: Uint8Array;
  readonly geneses: readonly VerifiedGenesis[];
  readonly now: TaiNs;
  /** Of each TAA: today's evidence file, and the token's list if the unit records. */
  readonly current: readonly Bundle[];
  /** Six of each TAA. */
  readonly genuine: readonly Bundle[];
}

interface Stamped {
  readonly title: string;
  readonly truth: Truth;
  readonly token: Uint8Array;
  /** By TAA: what was fetched while the story ran. */
  readonly collected: readonly Bundle[][];
}

async function fetchOrNothing(taa: ServedTsa, token: Uint8Array): Promise<readonly Uint8Array[]> {
  try {
    return await taa.filesFor(token);
  } catch (error) {
    if (error instanceof RpcError && error.reason === 'NOT_FOUND') return [];
    throw error;
  }
}

class World {
  readonly a = new ServedTsa();
  readonly b = new ServedTsa(this.a.unit);
  readonly taas = [this.a, this.b];
  readonly #stamped: Stamped[] = [];
  /** By TAA: the bracket of the last moment that `mark` has noted, as it was fetched then. */
  #stale: readonly (readonly Uint8Array[])[] = [[], []];
  #marked = this.a.stamp();
  readonly #otherMoments = new Map<Stamped, Uint8Array>();

  /** Audits at these TAAs, while the time passes at both. */
  audits(count: number, at = this.taas): void {
    for (const taa of at) taa.audits(count);
    this.align();
  }

  wait(time: bigint): void {
    this.a.wait(time);
    this.align();
  }

  align(): void {
    const { a, b } = this;
    (a.now < b.now ? a : b).wait(a.now < b.now ? b.now - a.now : a.now - b.now);
  }

  /** Notes a moment whose brackets the sender will pass off for those of later tokens. */
  async mark(): Promise<void> {
    this.#marked = this.a.stamp();
    this.#stale = await Promise.all(this.taas.map((taa) => fetchOrNothing(taa, this.#marked)));
  }

  async stamp(title: string, truth: Truth, token = this.a.stamp()): Promise<void> {
    const collected: Bundle[][] = [];
    for (const [i, taa] of this.taas.entries())
      collected.push([
        { name: 'stale bracket of an earlier moment', files: this.#stale[i] ?? [] },
        { name: 'own bracket of the first minute', files: await fetchOrNothing(taa, token) },
      ]);
    const stamped = { title, truth, token, collected };
    this.#stamped.push(stamped);
    this.#otherMoments.set(stamped, this.#marked);
  }

  /** Both TAAs publish, `report` happens, and three days later both publish again. */
  async end(report: () => void = () => undefined): Promise<readonly Dispute[]> {
    const old = await this.#publish();
    report();
    this.wait(DAY);
    const today = await this.#publish();
    const disputes: Dispute[] = [];
    for (const stamped of this.#stamped) {
      const { title, truth, token, collected } = stamped;
      const current: Bundle[] = [];
      const genuine: Bundle[] = [];
      for (const [i, taa] of this.taas.entries()) {
        const own = await fetchOrNothing(taa, token);
        const lists = own.filter((file) => kindOfEvidence(file) === 'lists');
        const bundles = [
          ...(collected[i] ?? []),
          { name: 'old evidence file', files: [old[i] as Uint8Array] },
          { name: 'own bracket', files: own },
          {
            name: 'own bracket without doubts',
            files: own.flatMap((file) => excerptIn(file)?.encode({}) ?? []),
          },
          {
            name: 'bracket of an earlier moment',
            files: await fetchOrNothing(taa, this.#otherMoments.get(stamped) ?? token),
          },
        ];
        const of = `${'AB'[i]}'s`;
        current.push({ name: `${of} current evidence`, files: [today[i] as Uint8Array, ...lists] });
        genuine.push(...bundles.map(({ name, files }) => ({ name: `${of} ${name}`, files })));
      }
      const geneses = this.taas.map(({ verifiedGenesis }) => verifiedGenesis);
      disputes.push({ title, truth, token, geneses, now: this.a.now, current, genuine });
    }
    return disputes;
  }

  async #publish(): Promise<readonly Uint8Array[]> {
    const files = [await publishedEvidence(this.a), await publishedEvidence(this.b)];
    this.align();
    return files;
  }
}

async function bothServe(): Promise<readonly Dispute[]> {
  const world = new World();
  const { a, b } = world;
  for (const taa of world.taas) taa.join();
  world.audits(2);
  await world.mark();
  world.audits(5);
  const doubted = a.now;
  await world.stamp('a token whose time one of two serving TAAs doubts', 'inDoubt');
  await world.stamp('a self-made token', 'unknown', stampAt(newUnit('Self-made TSA'), a.now));
  world.audits(2);
  a.stop();
  world.audits(1, [b]);
  await world.stamp('a token from a stop at one of two serving TAAs', 'no');
  await world.mark();
  world.audits(1, [b]);
  a.release();
  world.audits(2);
  await world.stamp('a token from after the release', 'yes');
  world.audits(2);
  return world.end(() => a.doubtAround(doubted));
}

async function move(): Promise<readonly Dispute[]> {
  const world = new World();
  const { a, b } = world;
  a.join();
  world.audits(2, [a]);
  await world.mark();
  world.audits(2, [a]);
  await world.stamp('a token from before a move', 'yes');
  world.audits(2, [a]);
  await world.mark();
  a.stop();
  world.wait(10n * MINUTE);
  b.join();
  world.audits(2, [b]);
  await world.stamp('a token from after a move', 'yes');
  world.audits(2, [b]);
  return world.end();
}

async function theft(): Promise<readonly Dispute[]> {
  const world = new World();
  const { a, b } = world;
  a.join();
  world.audits(2, [a]);
  await world.mark();
  world.audits(2, [a]);
  await world.stamp('a token without a record, whose key the next TAA reports stolen', 'inDoubt');
  world.audits(2, [a]);
  a.stop();
  world.wait(10n * MINUTE);
  b.join(true);
  world.audits(2, [b]);
  await world.mark();
  world.audits(2, [b]);
  const recorded = b.stamp();
  b.recordTokens([recorded]);
  await world.stamp('a recorded token of a stolen key', 'yes', recorded);
  world.audits(2, [b]);
  return world.end(() => b.reportTheft());
}

async function recovery(): Promise<readonly Dispute[]> {
  const world = new World();
  const { a, b } = world;
  a.join();
  world.audits(2, [a]);
  await world.mark();
  await world.stamp('a token from before the backup of a recovery', 'yes');
  world.audits(3, [a]);
  const restore = a.backup();
  world.audits(6, [a]);
  await world.stamp('a token whose audits a recovery has lost', 'inDoubt');
  world.audits(2, [a]);
  a.stop();
  world.wait(MINUTE);
  await world.mark();
  restore();
  a.recover(HOUR);
  world.align();
  b.join();
  world.audits(3);
  await world.stamp('a token from after a recovery that has lost a stop', 'yes');
  world.audits(2);
  return world.end();
}

export const worlds = { bothServe, move, theft, recovery };
