/** Simulates a TSA that records its tokens at a scripted cluster, in virtual time. The cluster knows which tokens were truly recorded. */

import { durNs } from '#base/time/types.js';
import { isConfirmedList } from '#evidence/token-lists.js';
import type { TimeCheck } from '#sdk/core/tokens/token-entry.js';
import { rarelyAudited } from './scene.js';
import { MS, S, VirtualCluster, VirtualTsa, run, type ClientOptions } from './virtual-cluster.js';

export type Fate = 'confirmed' | 'plain' | 'refuted' | 'waiting';

/** A TSA that writes distributed time into its tokens. A token's hash begins with its number. */
export class TokenStory {
  readonly cluster: VirtualCluster;
  tsa: VirtualTsa;
  /** By how much each token is off. */
  readonly errors: bigint[] = [];

  readonly #host: ClientOptions;

  constructor({
    nodes = ['n1', 'n2', 'n3'],
    takesConfirmed = true,
    hasOwnClock = false,
    limit = 500n * MS,
    hasChronyFile = true,
    canBeSlewed = true,
  } = {}) {
    this.#host = { hasChronyFile, canBeSlewed };
    this.cluster = new VirtualCluster(nodes);
    this.cluster.policy = { ...rarelyAudited, limit: durNs(limit) };
    this.cluster.hasRecordingUnit = true;
    const tokenLog = { units: [], rate: 5_000, burst: 100_000, takesConfirmed };
    for (const node of this.cluster.nodes.values()) node.deviceState = { takesWrongTokens: true, tokenLog };
    this.tsa = new VirtualTsa(this.cluster, { ...this.#host, ...(hasOwnClock && { ownOffset: 0n }) });
    this.run(5n * S);
  }

  run(length: bigint): void {
    run(this.cluster, length);
  }

  /** Does nothing while the TSA may not issue. */
  issue(count = 1, changes: Partial<TimeCheck> = {}): void {
    const error = this.tsa.servedError;
    if (this.tsa.state !== 'open' || error === null) return;
    const time = this.cluster.truth + error;
    const check = { at: this.tsa.clocks().after, time, limit: this.cluster.policy.limit, ...changes };
    const tokens = Array.from({ length: count }, () => {
      const hash = Buffer.alloc(32);
      hash.writeUInt32BE(this.errors.push(error));
      return { hash, time, check };
    });
    this.tsa.handle({ kind: 'recordTokens', request: this.errors.length, tokens });
  }

  /** Ten tokens a second. */
  serve(length: bigint): void {
    for (let left = length; left > 0n; left -= 100n * MS) {
      this.issue();
      this.run(100n * MS);
    }
  }

  restart(options: ClientOptions = {}): void {
    const { journal, marked, notes, open, expired, paused, suspended } = this.tsa;
    this.tsa.crash();
    this.cluster.outcomes.clear();
    this.tsa = new VirtualTsa(this.cluster, {
      ...this.#host,
      journal,
      marked,
      notes,
      open,
      paused,
      suspended,
      ...options,
    });
    this.tsa.expired.push(...expired);
  }

  reboot(): void {
    this.restart({ open: new Map(), paused: 0n, suspended: 0n });
  }

  setReachable(isReachable: boolean, ...nodes: string[]): void {
    for (const node of nodes.map((name) => this.cluster.node(name)))
      if (isReachable) node.state = 'up';
      else node.kill();
  }

  get fates(): readonly Fate[] {
    const fates = this.errors.map((): Fate => 'waiting');
    const note = (hash: Uint8Array, fate: Fate): void => {
      const number = Buffer.from(hash).readUInt32BE();
      if (number > 0) fates[number - 1] = fate;
    };
    for (const { hash } of this.tsa.expired) note(hash, 'refuted');
    for (const list of this.cluster.lists)
      for (let at = 0; at < list.hashes.length; at += 32)
        note(list.hashes.subarray(at, at + 32), isConfirmedList(list) ? 'confirmed' : 'plain');
    return fates;
  }

  /** The fates when all lists have had the time to be sent. */
  outcome(): readonly Fate[] {
    this.run(130n * S);
    return this.fates;
  }

  get timeQueries(): number {
    return this.cluster.node('n1').heard.filter(({ kind }) => kind === 'timeQuery').length;
  }
}

export const distinct = (fates: readonly Fate[]): readonly Fate[] => [...new Set(fates)];
