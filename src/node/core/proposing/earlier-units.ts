/**
 * Migrates each device's list of time-stamping units into the replicated state, which held only a hash of that list before state machine
 * version 8. The leader reads the lists from its detached bodies and proposes them, so that devices which already share a unit become a group
 * without an order.
 */

import { unitsToEnter } from '#state-machine/units.js';
import { MINUTE, NS_PER_S } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import type { NodeContext } from '../components.js';

const LISTS_PER_SECOND = 16;
/** A proposal can be lost, and a body can be missing at this node. */
const RETRY_AFTER = 10n * MINUTE;

export class EarlierUnits {
  readonly #node: NodeContext;
  /** By device, the monotonic time of the next attempt. */
  readonly #retryAt = new Map<string, bigint>();
  #scanAt = 0n;

  constructor(node: NodeContext) {
    this.#node = node;
  }

  advance(): void {
    const { env, options, components } = this.#node;
    const now = env.mono();
    if (now < this.#scanAt) return;
    this.#scanAt = now + NS_PER_S;
    const { stateMachine, raft, caughtUp, nodeCommands } = components();
    if (
      !hasFeature(stateMachine.stateMachineVersion(), 'standingRecords') ||
      !caughtUp.isReached ||
      raft.status().leader !== options.node ||
      components().leaderHasTime() !== true
    )
      return;
    const due = stateMachine.devices().flatMap((device) => {
      const hash = unitsToEnter(device);
      return hash === null || now < (this.#retryAt.get(device.id) ?? now) ? [] : { device: device.id, hash };
    });
    for (const { device, hash } of due.slice(0, LISTS_PER_SECOND)) {
      this.#retryAt.set(device, now + RETRY_AFTER);
      env.storage.ledger.readBody(hash, (_error, list) => {
        if (list != null) nodeCommands.enterUnits(device, list.salt, list.bytes);
      });
    }
  }
}
