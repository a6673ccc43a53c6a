/** taactl against the real state machine behind a real listener. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { parseCertificate } from '#base/x509.js';
import { NodeDoubtsBackend } from '#node/runtime/backends/doubts.js';
import { encodePem } from '#platform/pki/pem.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { NodeBackend } from '#rpc/backend.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { retirementsIn } from '#state-machine/subscribers/retirement.js';
import { directoryFor } from '../directory-for.js';
import { cluster as pki, startFake, type FakeNode } from '../rpc/fake-node.js';
import type { Cluster } from '../state-machine/cluster.js';
import type { keyedCluster } from '../state-machine/keyed-cluster.js';

function serve({ admin, log, doubts }: NodeBackend, cluster: Cluster): void {
  const { stateMachine } = cluster;
  const status = admin.status();
  admin.status = () => ({
    ...status,
    stateMachineVersion: SUPPORTED_VERSION,
    clusterTimeTaiNs: String(cluster.now),
    logSize: String(cluster.leaves.length),
  });
  admin.policy = () => stateMachine.policy();
  admin.interruptions = () => stateMachine.interruptions();
  admin.people = () => stateMachine.people();
  admin.waitingOrders = () => stateMachine.waitingOrders();
  admin.checkOrder = (order) => stateMachine.checkOrder(order);
  admin.clients = (id) =>
    stateMachine
      .devices()
      .filter((device) => id === null || device.id === id)
      .map((device) => ({
        device,
        policy: stateMachine.policyFor(device),
        connected: false,
        lastAudit: null,
        ...retirementsIn(stateMachine.interruptions())(device),
      }));
  admin.submit = (command) => {
    const { accepted, reason, leaf } = cluster.propose('n1', { kind: 'signed', ...command });
    if (!accepted) throw new RpcError('COMMAND_REFUSED', reason);
    return Promise.resolve({
      leaf: leaf ?? 0,
      raftIndex: cluster.index,
      waiting: stateMachine.waitingAfter(command.statement),
    });
  };
  log.size = () => cluster.leaves.length;
  log.entries = (start, count) => Promise.resolve(cluster.leaves.slice(start, start + count));
  doubts.known = () =>
    new NodeDoubtsBackend({ stateMachine, nodeCommands: { doubtRoot: () => undefined } }, log).known();
}

export interface ServedCluster {
  readonly node: FakeNode;
  /** Registers a person. @returns the flags with which taactl connects as that person */
  readonly appoint: (name: string, role: 'admin' | 'operator') => readonly string[];
}

export async function serveCluster(
  t: ExecutionContext,
  { cluster, order }: ReturnType<typeof keyedCluster>,
): Promise<ServedCluster> {
  const { node, servers } = await startFake(t, { lab: { append: () => undefined } });
  serve(node.backend, cluster);
  const directory = directoryFor(t, 'served-cluster-');
  const appoint: ServedCluster['appoint'] = (name, role) => {
    const {
      chain: [der = new Uint8Array(0)],
      key,
    } = pki.material(role, name);
    order({ command: 'registerPerson', name, role, spki: parseCertificate(der).spki });
    const files = { ca: encodePem('CERTIFICATE', pki.rootDer), cert: encodePem('CERTIFICATE', der), key };
    const flags = Object.entries(files).map(([flag, contents]) => {
      writeFileSync(join(directory, name + flag), contents, { mode: 0o600 });
      return `--${flag}=${join(directory, name + flag)}`;
    });
    return [...flags, `--endpoints=n1=127.0.0.1:${servers.ports.administration}`];
  };
  return { node, appoint };
}
