import type { World } from '../world.js';

/** What the TSAs of a world have wrongly reported about its log. No world rewrites its log without a recovery. */
export function falseAlarmsOf({ logWatches, cluster }: World): readonly string[] {
  const honest = ['proof', 'noProof', ...(cluster.stateMachine.recoveries().length > 0 ? ['recovery'] : [])];
  return logWatches
    .filter((result) => !honest.includes(result))
    .map((result) => `a TSA reports "${result}" about an honest log`);
}
