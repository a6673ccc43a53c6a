/** Helpers for state machine tests that appoint people, raise the state machine version, and recover from the loss of most nodes. */

import type { Order } from '#state-machine/orders/index.js';
import { orderToBeSigned } from '#evidence/orders.js';
import { OLDEST_VERSION, SUPPORTED_VERSION } from '#state-machine/state.js';
import { taiNs } from '#base/time/types.js';
import { concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { nodesOf } from '#evidence/log/checkpoint-policy.js';
import { encodeRecovery, encodeRecoveryOrder, recoveryToBeSigned } from '#evidence/members/recovery.js';
import { bornAt, type Cluster, clusterId, directoryOf, runOf, sign, S } from './cluster.js';
import { text } from '../evidence/random.js';

/** DER SubjectPublicKeyInfo of a P-256 key that nobody has: people's keys are looked at before they are accepted. */
export const personKey = (name: string): Uint8Array =>
  concat([
    Uint8Array.from(Buffer.from('3059301306072a8648ce3d020106082a8648ce3d03010703420004', 'hex')),
    sha256(text(`x of ${name}`)),
    sha256(text(`y of ${name}`)),
  ]);

type RoleOf = Extract<Order, { command: 'registerPerson' }>['role'];

export const appoint = (name: string, role: RoleOf): Order => ({
  command: 'registerPerson',
  name,
  role,
  spki: personKey(name),
});

/** Every member has started a program that supports this version, and an administrator has raised to it, step by step. */
export function raised(version = SUPPORTED_VERSION): Cluster {
  const cluster = bornAt(OLDEST_VERSION);
  for (const node of ['n1', 'n2', 'w1'])
    cluster.propose(node, { kind: 'nodeStarted', run: runOf(node), version: '1', supports: version });
  for (let next = OLDEST_VERSION + 1; next <= version; next++) {
    cluster.order('ada', { command: 'raiseVersion', version: next });
  }
  return cluster;
}

interface RecoveryOptions {
  readonly signers: readonly string[];
  readonly node: string;
  readonly by: string;
  readonly cluster: string;
  readonly lastIndex: number;
  readonly key: Uint8Array;
  /** Log keys of others than the signers are used. */
  readonly forged: boolean;
}

/** The file of `taad recover` for a cluster of these stories as it stands. */
export function recoveryFile(cluster: Cluster, options: Partial<RecoveryOptions> = {}): Uint8Array {
  const { signers = ['n1', 'n2'], node = 'n1', by = 'ada', forged = false } = options;
  const statement = encodeRecoveryOrder(
    {
      cluster: options.cluster ?? clusterId,
      nonce: cluster.random.bytes(16),
      expires: taiNs(cluster.now + 60n * S),
    },
    {
      command: 'recoverCluster',
      node,
      incarnation: directoryOf(node),
      lastIndex: options.lastIndex ?? cluster.index,
      lastTerm: 1,
      reason: 'the sites of n2 and w1 burnt down',
    },
  );
  const { key = text(`key of ${by}`) } = options;
  const order = {
    statement,
    signature: sign(key, orderToBeSigned(statement)),
    signer: by,
    algorithm: 'ecdsa-p256-sha256',
  };
  const message = recoveryToBeSigned(statement);
  const nodes = nodesOf(cluster.stateMachine.checkpointPolicy(cluster.leaves.length + 1));
  const signatures = signers.map((name) => {
    const spki = nodes.find((one) => one.name === name)?.spki ?? text('nobody');
    const half = sign(forged ? text('another key') : spki, message);
    return { node: name, signature: concat([half, half]) };
  });
  return encodeRecovery({ order, signatures });
}

/** The command that carries that file. From version 7 on, it states the survivor's time. */
export const recoveryCommand = (cluster: Cluster, options: Partial<RecoveryOptions> = {}) =>
  ({
    kind: 'recovery',
    file: recoveryFile(cluster, options),
    at: cluster.stateMachine.stateMachineVersion() < 7 ? undefined : taiNs(cluster.now),
  }) as const;
