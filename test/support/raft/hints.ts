/**
 * Gives simulated Raft nodes unreliable hints that a peer has fallen silent. Most hints come when a peer is down or cut off, but some are
 * missing, some are never withdrawn, and some are about a healthy leader. The hints use a separate random generator, and continue in the
 * last phase of a simulation, when all other faults have ended.
 */

import { Prng } from '#raft/core/prng.js';
import type { SimNode, World } from './world.js';

const MISSING = 0.25;
/** At each look, for each follower. */
const FALSE = 0.1;

export class UnreliableHints {
  readonly #world: World;
  readonly #prng: Prng;
  readonly #count: (kind: string) => void;
  /** Directed links `peer>node` on which nothing could arrive at the last look. */
  readonly #dead = new Set<string>();

  constructor(world: World, seed: number, count: (kind: string) => void) {
    this.#world = world;
    this.#prng = new Prng(seed);
    this.#count = count;
  }

  start(): void {
    const { nodes, events, now, ms } = this.#world;
    for (const node of nodes) for (const peer of nodes) if (peer !== node) this.#look(node, peer);
    events.schedule(now + this.#prng.between(40, 120) * ms, () => this.start());
  }

  #look(node: SimNode, peer: SimNode): void {
    const link = `${peer.id}>${node.id}`;
    const isDead = !peer.alive || this.#world.cut.has(link);
    if (isDead === this.#dead.has(link)) {
      if (!isDead && node.company.heardLeader?.id === peer.id && this.#chance(FALSE)) {
        this.#count('falseHint');
        node.hint(peer.id, true);
      }
      return;
    }
    if (isDead) this.#dead.add(link);
    else this.#dead.delete(link);
    const isMissing = this.#chance(MISSING);
    this.#count(isMissing ? 'missingHint' : 'hint');
    if (!isMissing) node.hint(peer.id, isDead);
  }

  #chance(probability: number): boolean {
    return this.#prng.between(0, 1) < probability;
  }
}
