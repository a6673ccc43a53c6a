/** Asks a single node of a cluster for its status, its clock and its copy of the log. */

import { randomBytes } from 'node:crypto';
import type { LabCluster, RegisteredClient } from '#lab/lab-cluster.js';
import { decode } from '#base/cbor.js';
import type { CborMap } from '#base/cbor.js';
import { isMap } from '#base/cbor-reader.js';
import { channelOptions, clientCredentials } from '#platform/pki/tls.js';
import { openClient } from '#platform/wire/clients.js';
import type { GetTimeResponse__Output } from '#platform/wire/gen/taa/v1/GetTimeResponse.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { until } from './until.js';
import type { Status, Clock } from '#operations/cluster-client/messages.js';

/** A running node answers in milliseconds, unless the machine is busy. */
const ANSWER_WITHIN_MS = 30_000;
const LEAVES_A_CALL = 512;

export const statusOf = (cluster: LabCluster, node: string): Promise<Status> =>
  cluster.statusOf(node, ANSWER_WITHIN_MS);

export const clockOf = (cluster: LabCluster, node: string): Promise<Clock> =>
  cluster.ask(node, async (connection) => {
    const { value } = await connection.call('GetClock', {}, ANSWER_WITHIN_MS);
    return value;
  });

/** Every leaf that a node has. */
export async function wholeLog(cluster: LabCluster, node: string): Promise<readonly Uint8Array[]> {
  const size = Number((await statusOf(cluster, node)).logSize);
  return cluster.ask(node, async (connection) => {
    const leaves: Uint8Array[] = [];
    while (leaves.length < size) {
      const answer = await connection.call(
        'GetEntries',
        { start: String(leaves.length), count: Math.min(LEAVES_A_CALL, size - leaves.length) },
        ANSWER_WITHIN_MS,
      );
      leaves.push(...answer.value.leaves);
    }
    return leaves;
  });
}

/** Every record in the log of a node. */
export async function recordsOf(cluster: LabCluster, node: string): Promise<readonly CborMap[]> {
  return (await wholeLog(cluster, node)).map((leaf) => decode(leaf)).filter(isMap);
}

/** The leader according to the first node that answers, which may still name one that has just been lost. */
export async function leaderOf(cluster: LabCluster): Promise<string> {
  let leader = '';
  await until('a leader', async () => (leader = (await cluster.status()).value.leader) !== '');
  return leader;
}

/** Hands leadership to this node; resolves when the node itself reports that it leads. */
export async function handLeadershipTo(cluster: LabCluster, node: string): Promise<void> {
  await until(`${node} leads`, async () => {
    const { role, leader } = await statusOf(cluster, node);
    if (role === 'leader') return true;
    if (leader === '') return false;
    await cluster.ask(leader, (connection) =>
      connection.call('TransferLeadership', { node }, ANSWER_WITHIN_MS),
    );
    return false;
  });
}

/** The time that a node serves to a TSA. */
export function timeOf(
  cluster: LabCluster,
  node: string,
  { tls }: RegisteredClient,
): Promise<GetTimeResponse__Output> {
  const server = { clusterId: cluster.files.plan.clusterId, role: 'node' as const, name: node };
  const address = `127.0.0.1:${cluster.ports.get(node)?.clients ?? 0}`;
  const client = openClient(
    'taa.v1.TimeService',
    address,
    clientCredentials(tls, server),
    channelOptions(server),
  );
  return new Promise((resolve, reject) => {
    client.GetTime({ nonce: randomBytes(16) }, (error, answer) => {
      client.close();
      if (error !== null || answer === undefined) reject(RpcError.from(error));
      else resolve(answer);
    });
  });
}
