/** Records a node's leap-second check, and whether the node uses the approved list. A node with another list does not issue (src/node). */

import { accept, type CommandOutcome } from './refusals.js';
import type { NodeCommand } from './commands/node-commands.js';
import type { ApplyContext } from './apply-context.js';

export function leapCheck(
  context: ApplyContext,
  check: Extract<NodeCommand, { kind: 'leapCheck' }>,
): CommandOutcome {
  const approved = context.state.leap.table;
  // Null before the first approval, while every node uses its built-in table.
  const isApproved = approved === null ? null : approved.hash === check.table;
  return accept(
    context.record('leapCheck', {
      ...check,
      kind: undefined,
      clock: { ...check.clock },
      approved: isApproved,
    }),
  );
}
