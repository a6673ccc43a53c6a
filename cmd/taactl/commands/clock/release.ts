/** `taactl clock release`: an administrator clears a fault state of a node's clock. The order is recorded before the node carries it out. */

import type { ClockRelease } from '#state-machine/model.js';
import { askAll } from '#operations/cluster-client/clocks.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { formatNs } from '#base/time/duration-text.js';
import { submitOrder } from '../../order/submit.js';
import { withDryRun, command } from '../../cli/options.js';
import { requiredString } from '../../../shared/options.js';

const releases: Readonly<Record<string, ClockRelease>> = {
  latch: 'latch',
  'high-water': 'highWater',
  leap: 'leap',
};

/** A clock that follows the jump admits that one of its two times was wrong. A silent node must not prevent the order. */
async function refuseAfterJump(connected: ClusterAccess, node: string): Promise<void> {
  const answer = (await askAll(connected)).find((each) => each.node === node);
  const jump = answer !== undefined && 'value' in answer ? answer.value.referenceJumpNs : 0n;
  if (jump === 0n) return;
  const size = jump === 1n ? '' : ` by ${formatNs(jump, true)}`;
  throw usageError(
    `the reference of ${node} has jumped${size}. Was the time that ${node} served before the jump right? ` +
      'Add --earlier-time right, or --earlier-time wrong if its certificates need a doubt',
  );
}

export const releaseCommand = command(
  'release',
  {
    summary: "Let a node's clock resume after a quarantine, a dispute or a jump",
    examples: ['taactl clock release --node osaka --what latch --reason "the antenna was repaired"'],
  },
  (sub) =>
    withDryRun(sub)
      .option('node', requiredString('node whose clock is released'))
      .option('what', {
        choices: Object.keys(releases),
        default: 'latch',
        describe:
          'what to clear: latch after a quarantine, a jump of the reference, an impossible rate, a dispute, or a server’s refusal of service; high-water after a forward jump; leap after a contradiction about a leap second',
      })
      .option('earlier-time', {
        choices: ['right', 'wrong'] as const,
        describe:
          'after a jump of the reference: whether the time that the clock served before the jump was right',
      })
      .option('reason', requiredString('what was found, for the audit log')),
  async (flags, session) => {
    const { node, what, earlierTime } = flags;
    const reason =
      earlierTime === undefined ? flags.reason : `${flags.reason}; the earlier time was ${earlierTime}`;
    const doubt = `taactl doubt add --faulty-node ${node} --since TIME --until TIME --reason TEXT`;
    await submitOrder(
      flags,
      session,
      { command: 'releaseClock', clock: node, what: releases[what] ?? 'latch', reason },
      {
        extraFields: async (connected) => {
          if (what === 'latch' && earlierTime === undefined) await refuseAfterJump(connected, node);
          return [
            ['clock', node],
            ['released', what],
            ...(earlierTime === 'wrong' ? [['next', doubt] as const] : []),
          ];
        },
      },
    );
  },
);
