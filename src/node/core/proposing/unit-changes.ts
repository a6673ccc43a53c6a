/**
 * Keeps a change of a device's units out of the log while cluster time is frozen. A unit counts from the time of its record. With a frozen
 * time, a new unit would cover tokens from before its registration, and a removed unit would lose its last good tokens.
 */

import type { StateMachine } from '#state-machine/api.js';
import type { Raft } from '#raft/driver-api.js';
import { TICK, type Environment } from '../environment.js';
import { COMMAND_TIMEOUT } from './node-commands.js';
import type { CommandResult } from './proposals.js';

/** A node is ready as soon as its clock serves, but the gossip that confirms the leader's clock and tells the followers takes some ticks. */
const GOSSIP_DELAY = 5n * TICK;

export interface ProposingNode {
  readonly env: Pick<Environment, 'mono' | 'timers'>;
  readonly components: () => {
    leaderHasTime(): boolean | null;
    readonly stateMachine: Pick<StateMachine, 'commandAtStake'>;
    readonly raft: Pick<Raft, 'readIndex' | 'status'>;
  };
}

/**
 * Calls `propose` at once for any other order. During an election, a change of units waits for the new leader as long as any order would.
 * @param giveUp is called instead of `propose`
 */
export function proposeUnlessUndated(
  { env, components }: ProposingNode,
  statement: Uint8Array,
  propose: () => void,
  giveUp: (result: CommandResult) => void,
): void {
  const began = env.mono();
  const decide = (isCaughtUp: boolean): void => {
    const current = components();
    const hasTime = current.leaderHasTime();
    const command = hasTime === true ? null : current.stateMachine.commandAtStake(statement);
    // This node may not have applied the proposal yet that the approval names.
    const isUnknown = command === 'approveOrder' && !isCaughtUp;
    if (command !== 'registerUnits' && !isUnknown) {
      propose();
      return;
    }
    const { leader } = current.raft.status();
    const patience = hasTime === false && !isUnknown ? GOSSIP_DELAY : COMMAND_TIMEOUT;
    if (env.mono() - began >= patience)
      giveUp(leader === null || isUnknown ? { status: 'unknown', leader } : { status: 'noClusterTime' });
    else if (isUnknown) current.raft.readIndex(({ status }) => decideSoon(status === 'ready'));
    else decideSoon(isCaughtUp);
  };
  const decideSoon = (isCaughtUp: boolean): void => {
    env.timers.after(TICK, () => decide(isCaughtUp));
  };
  decide(false);
}
