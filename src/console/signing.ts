/**
 * Signs an order that a person has proposed in the console's web page. The browser can only propose: the person confirms the
 * order in the terminal in which the console runs.
 */

import { mayOrder, versionFor } from '#state-machine/orders/index.js';
import { prepareOrder, signOrder, type SignedOrder } from '#operations/operator/submit-order.js';
import { Refusal, type Proposal } from './route.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { fetchCurrentStatus } from '#operations/cluster-client/answers.js';

export interface SigningPrompt extends Proposal {
  /** The person whose key will sign. */
  readonly person: string;
  /** The very bytes that are signed. */
  readonly statement: Uint8Array;
}

export interface Terminal {
  /**
   * Resolves if the user agrees.
   * @param withdrawn aborted when the browser stops waiting
   * @throws Refusal
   */
  confirm(prompt: SigningPrompt, withdrawn: AbortSignal): Promise<void>;
}

export interface ConfirmedOrder {
  readonly signed: SignedOrder;
  /** The size of the log before the order was signed. */
  readonly logSize: number;
}

/** @throws Refusal, RpcError */
export async function signIfConfirmed(
  { connection, credentials: { identity, person } }: ClusterAccess,
  terminal: Terminal,
  proposal: Proposal,
  withdrawn: AbortSignal,
): Promise<ConfirmedOrder> {
  const { order, details = null } = proposal;
  // The cluster would refuse both, but only after the person has read and confirmed the order.
  if (!mayOrder(identity.role, order.command))
    throw new Refusal('ROLE_NOT_ALLOWED', `the role ${identity.role} may not order ${order.command}`);
  const needed = versionFor(order);
  const { stateMachineVersion, logSize } = await fetchCurrentStatus(connection);
  if (stateMachineVersion < needed)
    throw new Refusal(
      'STATE_MACHINE_OLDER',
      `${order.command} needs version ${needed} of the state machine: taactl node raise-version ${needed}`,
    );
  const prepared = await prepareOrder(connection, order);
  await terminal.confirm({ ...proposal, person: person.name, statement: prepared.statement }, withdrawn);
  return { signed: await signOrder(connection, person, prepared, details), logSize: Number(logSize) };
}
