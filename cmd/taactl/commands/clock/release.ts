/** `taactl clock release`: an administrator clears a fault state of a node's clock. Recorded before the node carries it out. */

import type { ClockRelease } from '../../../../src/authority/model.js';
import { submitOrder } from '../../order/submit.js';
import { withDryRun, command } from '../../cli/options.js';
import { requiredString } from '../../../shared/options.js';

const releases: Readonly<Record<string, ClockRelease>> = {
  latch: 'latch',
  'high-water': 'highWater',
  leap: 'leap',
};

export const releaseCommand = command(
  'release',
  {
    summary: "Let a node's clock resume after a quarantine, a dispute or a forward jump",
    examples: ['taactl clock release --node osaka --what latch --reason "the antenna was repaired"'],
  },
  (sub) =>
    withDryRun(sub)
      .option('node', requiredString('node whose clock is released'))
      .option('what', {
        choices: Object.keys(releases),
        default: 'latch',
        describe:
          'what to clear: latch after a quarantine, an impossible rate, a dispute, or a server’s refusal of service; high-water after a forward jump; leap after a contradiction about a leap second',
      })
      .option('reason', requiredString('what was found, for the audit log')),
  async (flags, session) => {
    const { node, what, reason } = flags;
    await submitOrder(
      flags,
      session,
      { command: 'releaseClock', clock: node, what: releases[what] ?? 'latch', reason },
      null,
      [
        ['clock', node],
        ['released', what],
      ],
    );
  },
);
