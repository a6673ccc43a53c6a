/**
 * Lets only one node at a time leave the cluster to rebuild its ledger. A node asks all other voters for consent, and leaves once all have
 * agreed within one round of requests. Of two nodes that wait, the one whose name sorts first goes first. A node that agrees abandons its own
 * round, so two nodes can never hold each other's consent.
 */

export interface TurnDeps {
  readonly node: string;
  readonly otherVoters: () => readonly string[];
  readonly isWaiting: () => boolean;
  /** Whether this node does all of its work, and has finished any rebuild of its own. */
  readonly isDependable: () => boolean;
  readonly ask: (peer: string) => Promise<boolean>;
}

export class RebuildTurn {
  readonly #deps: TurnDeps;
  #grants = 0;
  #isTaken = false;

  constructor(deps: TurnDeps) {
    this.#deps = deps;
  }

  grants(peer: string): boolean {
    const { node, isWaiting, isDependable } = this.#deps;
    if (this.#isTaken || !isDependable() || (isWaiting() && node < peer)) return false;
    this.#grants += 1;
    return true;
  }

  /** @returns why this node must wait; null if it has the turn */
  async take(): Promise<string | null> {
    const voters = this.#deps.otherVoters();
    const grants = this.#grants;
    if (voters.length < 2) return 'the service would stop without this node; restart it to rebuild now';
    for (const peer of voters)
      if (!(await this.#deps.ask(peer))) return `it waits until ${peer} is ok and agrees`;
    this.#isTaken = grants === this.#grants;
    return this.#isTaken ? null : 'another node goes first';
  }
}
