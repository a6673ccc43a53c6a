/** Signs the orders that release devices, and says what came of them. */

import { signAndSubmit } from '../../../../src/operator/submit-order.js';
import { RpcError } from '../../../../src/wire/rpc-error.js';
import type { Session } from '../../cli/settings.js';
import { renderFields } from '../../../shared/output/table.js';
import { noteWaiting } from '../../order/waiting.js';
import type { ClusterAccess } from '../../../../src/operator/connection.js';
import { CliError, exitCodes } from '../../../../src/operator/errors.js';
import type { ReleasePlan } from '../../../../src/procedures/recovery/release.js';

export interface ReleaseResult {
  /** Names of the devices whose hold has ended. */
  readonly released: readonly string[];
  /** Leaves of the proposals that wait for approval. */
  readonly waiting: readonly string[];
  readonly skipped: ReleasePlan['skipped'];
}

export async function executeRelease(
  { connection, credentials }: ClusterAccess,
  session: Session,
  { released, skipped, orders }: ReleasePlan,
): Promise<ReleaseResult> {
  const [done, waiting] = [new Set<string>(), [] as string[]];
  for (const order of orders) {
    const committed = await signAndSubmit(connection, credentials.person, order).catch((cause: unknown) => {
      if (!(cause instanceof RpcError) || !cause.detail.startsWith('TOO_MANY_WAITING')) throw cause;
      const message =
        'as many releases wait for approval as one person may propose; have them approved (taactl approval list), then repeat this command for the rest';
      throw new CliError(exitCodes.waiting, 'TOO_MANY_WAITING', message, { cause });
    });
    if (noteWaiting(committed, session) !== null) waiting.push(String(committed.leaf));
    else if (order.command === 'releaseClient') done.add(order.device);
    else if (order.command === 'releaseHeld') for (const device of order.devices) done.add(device);
  }
  return {
    released: released.filter(({ device }) => done.has(device)).map(({ name }) => name),
    waiting,
    skipped,
  };
}

export const releasedText = ({ released, waiting, skipped }: ReleaseResult): string =>
  renderFields([
    ['hold ended', released.join(', ') || 'for no device'],
    ...waiting.map((leaf) => ['waits for approval', `taactl approval show ${leaf}`] as const),
    ...skipped.map(({ name, why }) => ['not released', `${name}: ${why}`] as const),
  ]);
