/** A test fixture that runs `taactl` against the real state machine behind a real listener. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { ExecutionContext } from 'ava';
import { parseCertificate } from '#base/x509.js';
import type { PersonRole } from '#evidence/members/person-orders.js';
import type { DocumentReplicator } from '#node/core/catch-up/documents.js';
import type { NodeCore } from '#node/core/node.js';
import { NodeDoubtsBackend } from '#node/runtime/backends/doubts.js';
import { NodeRegisterBackend } from '#node/runtime/backends/register.js';
import { encodePem } from '#platform/pki/pem.js';
import { commandRefused } from '#platform/wire/rpc-error.js';
import type { NodeBackend } from '#rpc/backend.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { retirementsIn } from '#state-machine/subscribers/retirement.js';
import { runTaactl } from '../../../cmd/taactl/program.js';
import { directoryFor } from '../directory-for.js';
import { MemoryDocuments } from '../node/core/memory-documents.js';
import { cluster as pki, startFake, type TestServers } from '../rpc/fake-node.js';
import type { Cluster } from '../state-machine/cluster.js';
import type { keyedCluster } from '../state-machine/keyed-cluster.js';
import { taactl, type Ran } from './run.js';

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
  admin.isKeyRetired = (spki) => stateMachine.isKeyRetired(spki);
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
    if (!accepted) throw commandRefused(reason, 'so the state machine says');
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

/** The node's own register backend, in a cluster of one node that keeps its documents in memory. */
function serveRegister({ register }: NodeBackend, { stateMachine }: Cluster): void {
  const replicate: DocumentReplicator['replicate'] = (_hashes, _timeout, done) =>
    done({ holders: ['n1'], needed: 1 });
  const backend = new NodeRegisterBackend({
    stateMachine,
    documents: { replicate },
    options: { environment: { documents: new MemoryDocuments() } },
  } as unknown as NodeCore);
  register.entries = (wanted) => backend.entries(wanted);
  register.documents = () => backend.documents();
  register.read = (hash, at, caller) => backend.read(hash, at, caller);
  register.write = (hash, piece) => backend.write(hash, piece);
}

/** Runs a command line of words without spaces. With an answer, the person sits at a terminal, and types that answer. */
export type CommandLine = (line: string, answer?: string) => Promise<Ran>;

/** @param flags those that `appoint` returns */
export const commandLineOf =
  (flags: readonly string[]): CommandLine =>
  (line, answer) =>
    taactl([...line.split(' '), ...flags], {}, undefined, (options, context) =>
      runTaactl(options, {
        ...context,
        stdin: Object.assign(Readable.from([answer ?? '']), { isTTY: answer !== undefined }),
        stdout: { write: (text) => context.stdout.write(text), isTTY: answer !== undefined },
      }),
    );

export interface ServedCluster extends TestServers {
  /** Registers a person. @returns the flags with which taactl connects as that person */
  readonly appoint: (name: string, role: PersonRole) => readonly string[];
}

export async function serveCluster(
  t: ExecutionContext,
  { cluster, order }: ReturnType<typeof keyedCluster>,
): Promise<ServedCluster> {
  const started = await startFake(t, { lab: { append: () => undefined } });
  const { node, servers } = started;
  serve(node.backend, cluster);
  serveRegister(node.backend, cluster);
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
  return { ...started, appoint };
}
