/** Types and helpers for the nodes' replies about their own status and about devices. */

import { createHash } from 'node:crypto';
import type { RpcError } from '#platform/wire/rpc-error.js';
import { present } from '#platform/wire/fields.js';
import type { AuditPolicyMessage } from '#platform/wire/messages.js';
import type { Connection } from './connection.js';
import type { Order } from '#state-machine/orders/index.js';
import { CliError, exitCodes } from './errors.js';
import type { Client, Status } from './messages.js';
import { protoNameOf } from './decode.js';
import type { Genesis } from '#evidence/genesis.js';

/** The SHA-256 of a public key, as `openssl pkey -pubin -outform DER | sha256sum` prints it. */
export const fingerprintOf = (spki: Uint8Array): string => createHash('sha256').update(spki).digest('hex');

export type NodeAnswer<T> = { readonly node: string } & (
  | { readonly value: T }
  | { readonly error: RpcError }
);

/** The status of one node, for the replicated facts in it, such as the log's size, the members and the state machine's version. */
export const fetchCurrentStatus = async (connection: Connection): Promise<Status> =>
  (await connection.call('GetStatus', {}, undefined, 'current')).value;

/** Every node's status. @throws RpcError of the last node when none answers */
export async function fetchAllStatuses(connection: Connection): Promise<readonly StatusAnswer[]> {
  const answers = await connection.callAll('GetStatus', {});
  const last = answers.at(-1);
  if (last !== undefined && 'error' in last && answers.every((answer) => 'error' in answer)) throw last.error;
  return answers;
}

export type StatusAnswer = NodeAnswer<Status>;

/** The leader's view, or else that of the first node that answered. */
export function bestView(answers: readonly StatusAnswer[]): Status | undefined {
  const views = answers.flatMap((answer) => ('value' in answer ? [answer.value] : []));
  return views.find(isLeader) ?? views[0];
}

export const isLeader = ({ role }: Status): boolean => role === 'leader';

/** JSON shows the checks of a link by their names in proto/, such as `LINK_CHECK_OK`. */
export const withProtoChecks = (link: Status['links'][number]) => ({
  ...link,
  connection: protoNameOf('LINK_CHECK_', link.connection),
  largeMessages: protoNameOf('LINK_CHECK_', link.largeMessages),
  clockDatagrams: protoNameOf('LINK_CHECK_', link.clockDatagrams),
});

/** The audit policy of the cluster or of a device, with the names that orders use. @throws MalformedMessage if it is missing */
export function auditPolicyOf(listed: Client['policy']): AuditPolicyMessage {
  const policy = present('policy', listed);
  return {
    limit: policy.limitNs,
    interval: policy.intervalNs,
    maxDelay: policy.maxDelayNs,
    certificateLife: policy.certificateLifeNs,
    lease: policy.leaseNs,
    voidAfter: policy.voidAfterNs,
  };
}

/** All devices that the caller may see. */
export const fetchClients = async (connection: Connection): Promise<readonly Client[]> =>
  (await connection.call('ListClients', { device: '' })).value.clients;

/** Fails with an explanation if the cluster's state machine is too old to read the order. */
export async function requireVersion(connection: Connection, order: Order): Promise<void> {
  const { versionFor } = await import('#state-machine/orders/index.js');
  const needed = versionFor(order);
  // A version never falls, so only a refusal needs a current read.
  if ((await connection.call('GetStatus', {})).value.stateMachineVersion >= needed) return;
  const value = await fetchCurrentStatus(connection);
  if (value.stateMachineVersion >= needed) return;
  throw new CliError(
    exitCodes.failed,
    'STATE_MACHINE_OLDER',
    `${order.command} needs version ${needed} of the state machine, the cluster is at ${value.stateMachineVersion}; once every member runs a program that knows it: taactl node raise-version ${needed}`,
  );
}

/** The genesis as a node gives it. Evidence that must not rest on the node's word needs the user's own genesis file. */
export async function fetchGenesis(connection: Connection): Promise<Genesis> {
  const { verifyGenesis } = await import('#evidence/genesis.js');
  const { nodeVerifier } = await import('#base/crypto.js');
  const { value } = await connection.call('GetGenesis', {});
  return verifyGenesis(value.genesis, nodeVerifier).genesis;
}

/** Explains why the leader's answer is missing, and what to do; null if `view` is the leader's, or there is no leader. */
export function explainMissingLeader(view: Status, answers: readonly StatusAnswer[]): string | null {
  const { leader } = view;
  if (isLeader(view) || leader === '') return null;
  const answer = answers.find(({ node }) => node === leader);
  // The answers are from different moments.
  if (answer !== undefined && 'value' in answer) return 'leadership is changing; ask again in a few seconds';
  return answer !== undefined
    ? `${leader} is the leader, but does not answer; taactl status says why`
    : `${leader} is the leader, but is not among the endpoints; add ${leader}=HOST:PORT, its administration listener, to --endpoints or the context`;
}
