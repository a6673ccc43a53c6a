/** A test state machine whose people and nodes have real keys, so that verifiers and auditors can check its records. */

import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { statementOf, type Order } from '#state-machine/orders/index.js';
import { orderToBeSigned } from '#evidence/orders.js';
import { statementCodec } from '#state-machine/audits/statements.js';
import { generateKey, softwareSigner } from '#platform/pki/signer.js';
import type { Command } from '#state-machine/commands/commands.js';
import { taiNs } from '#base/time/types.js';
import { nodeVerifier } from '#base/crypto.js';
import { MembersFixture } from '../evidence/membership-fixture.js';
import { Cluster, S, clusterId } from './cluster.js';

export interface Detached {
  readonly body: Uint8Array;
  readonly bodySalt: Uint8Array;
}

export function keyedCluster(stateMachineVersion = SUPPORTED_VERSION) {
  const fixture = new MembersFixture();
  const genesis = { ...fixture.genesis, stateMachineVersion };
  const signCommand = (node: string, message: Uint8Array): Uint8Array =>
    fixture.log.get(node)?.signNow(message) ?? new Uint8Array(64);
  const deps = { verifier: nodeVerifier, statements: statementCodec };
  const cluster = new Cluster(genesis, deps, signCommand);
  let { admin } = fixture.base;
  const none: Detached = { body: new Uint8Array(0), bodySalt: new Uint8Array(0) };
  const signed = (act: Order, detached = none): Extract<Command, { kind: 'signed' }> => {
    const expires = taiNs(cluster.now + 60n * S);
    const statement = statementOf({
      cluster: clusterId,
      nonce: cluster.random.bytes(16),
      expires,
      order: act,
    });
    return {
      kind: 'signed',
      statement,
      signature: admin.signNow(orderToBeSigned(statement)),
      signer: 'root-admin',
      algorithm: admin.algorithm,
      ...detached,
    };
  };
  const order = (act: Order, detached = none): void => {
    const step = cluster.propose('n1', signed(act, detached));
    if (!step.accepted) throw new Error(`${act.command}: ${step.reason}`);
  };
  const newToken = (): void => {
    const token = softwareSigner(generateKey('ecdsa-p256'));
    order({ command: 'rotatePerson', name: 'root-admin', spki: token.spki, reason: 'a new token' });
    admin = token;
  };
  const attest = (signers: readonly string[]): void => {
    const size = cluster.leaves.length;
    const { version } = cluster.stateMachine.membership().current;
    const note = fixture.note(cluster.stateMachine.checkpointPolicy(size), size, new Uint8Array(32), signers);
    cluster.propose('n1', { kind: 'membershipAttested', version, note });
  };
  return { fixture, genesis, cluster, signed, order, newToken, attest };
}
