/**
 * Tracks which nodes this client can reach and which it cannot. The client reports both lists to its current node, because only a TSA can
 * see a firewall between itself and another site. A node that was not tried is in neither list.
 */

import type { ReachReport } from '#platform/wire/messages.js';

/** One failure may be a node that restarts, or a busy moment of this machine. */
const FAILURES_TO_REPORT = 2;

export class NodeReach {
  /** By node: the failures since the last connection. */
  readonly #failures = new Map<string, number>();

  tried(node: string, isConnected: boolean): void {
    this.#failures.set(node, isConnected ? 0 : (this.#failures.get(node) ?? 0) + 1);
  }

  /** Whether the last attempt failed, so that the node should soon be tried again. */
  hasFailed(node: string): boolean {
    return (this.#failures.get(node) ?? 0) > 0;
  }

  /** @param nodes the present members */
  report(nodes: readonly string[]): ReachReport {
    return {
      reached: nodes.filter((node) => this.#failures.get(node) === 0),
      failed: nodes.filter((node) => (this.#failures.get(node) ?? 0) >= FAILURES_TO_REPORT),
    };
  }
}
