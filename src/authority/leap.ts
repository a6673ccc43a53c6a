/** Records a node's leap-second check, and whether the node uses the approved list. A node with another list does not issue (src/node). */

import { accept, type CommandOutcome } from './refusals.js';
import type { Testimony } from './commands/node-commands.js';
import type { Turn } from './apply-context.js';

export function leapCheck(turn: Turn, check: Extract<Testimony, { kind: 'leapCheck' }>): CommandOutcome {
  const approved = turn.state.leap.table;
  // Null before the first approval, while every node uses its built-in table.
  const isApproved = approved === null ? null : approved.hash === check.table;
  return accept(
    turn.record('leapCheck', { ...check, kind: undefined, clock: { ...check.clock }, approved: isApproved }),
  );
}
