/** Builds the node command that reports a change of a clock's state, which the tests about doubts share. */

import type { Command } from '#state-machine/commands/commands.js';
import { taiNs, type ClockState } from '#base/time/types.js';

/** A node's report that its clock changed its state. @param reading what that clock showed */
export function clockChange(reading: bigint, from: ClockState, to: ClockState, reason?: string): Command {
  const now = taiNs(reading);
  const clock = {
    // As a clock states them that has just been disrupted.
    earliest: taiNs(-(1n << 62n)),
    best: now,
    latest: taiNs(1n << 62n),
    epoch: 1,
    samples: 1,
    rhoPpb: 1,
    taiMinusUtc: 37,
    leap: 'none',
    unmonitored: false,
    peers: 'unknown',
  } as const;
  return {
    kind: 'clockTransition',
    from,
    to,
    clock,
    ...(reason === undefined ? {} : { reason, detail: '' }),
  };
}
