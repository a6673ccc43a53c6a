/**
 * Runs many TSAs with the SDK in child processes. All connect at the same moment, as after a power failure. Measures the time until each
 * TSA has a session and may issue.
 */

import { fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { CertificateHolder } from '#lab/cluster-files.js';
import type { LabCluster } from '#lab/lab-cluster.js';
import { signAndSubmit } from '#operations/operator/submit-order.js';
import { epochMs, NO_WORK } from './messages.js';
import type { CrowdChange, CrowdErrors, CrowdWork, FromClients, ToClients } from './messages.js';

/** Registrations that wait for their commit at the same time. */
const REGISTERED_TOGETHER = 32;
const LOOK_MS = 20;
/** Each TSA would have the four threads of Node for its own disk: so many share them here that they would wait for each other. */
const ROOM = { UV_THREADPOOL_SIZE: '256' };

const own = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

export interface CrowdOptions {
  readonly processes: number;
  /** Where their certificates go, a directory each. */
  readonly directory: string;
  /** Module with the SDK; by default that of this build. */
  readonly sdk?: string;
  /** The nodes that are nearest to the first process, the second, and so on in a circle. By default chance decides. */
  readonly homes?: readonly string[];
  /** Whether each TSA records one token a second. */
  readonly recordsTokens?: boolean;
  /** Options of Node for the processes, for instance `--cpu-prof`. */
  readonly execArgv?: readonly string[];
}

export class Crowd {
  readonly #processes: readonly ChildProcess[];
  readonly #size: number;
  /** Of each, the last change. */
  readonly #state = new Map<string, CrowdChange>();
  /** When each node was last killed. */
  readonly #killedAt = new Map<string, number>();
  #work = NO_WORK;
  #errors = new Map<string, CrowdErrors>();

  private constructor(size: number, processes: readonly ChildProcess[]) {
    this.#size = size;
    this.#processes = processes;
    for (const process of processes) process.on('message', (message: FromClients) => this.#told(message));
  }

  /** Starts the processes; nobody connects yet. */
  static async start(
    cluster: LabCluster,
    holders: readonly CertificateHolder[],
    options: CrowdOptions,
  ): Promise<Crowd> {
    const { processes: count, directory, sdk = own('../../../src/sdk/index.js'), execArgv = [] } = options;
    const connection = {
      cluster: cluster.files.plan.clusterId,
      genesisFile: cluster.files.genesisFile,
      endpoints: cluster.clientEndpoints(),
      sdk,
      recordsTokens: options.recordsTokens ?? false,
    };
    const processes = Array.from({ length: count }, () =>
      fork(own('./clients.js'), {
        execArgv: [...execArgv],
        detached: true,
        env: { ...process.env, ...ROOM },
      }),
    );
    const crowd = new Crowd(holders.length, processes);
    await Promise.all(
      processes.map((process, at) => {
        const mine = holders.filter((_, n) => n % count === at);
        const clients = mine.map(({ name, pem }) => ({ name, pem, store: join(directory, name) }));
        const loaded = new Promise((resolve, reject) => {
          process.once('message', resolve);
          process.once('exit', () => reject(new Error('a process of the crowd ended while it started')));
        });
        const home = options.homes?.[at % options.homes.length];
        const farPorts = [...cluster.ports].flatMap(([node, ports]) =>
          home === undefined || node === home ? [] : ports.clients,
        );
        // If the process is too busy to measure any distance, the SDK takes the first endpoint.
        const endpoints = connection.endpoints.toSorted(
          (a, b) => Number(b.node === home) - Number(a.node === home),
        );
        say(process, { kind: 'load', connection: { ...connection, endpoints, farPorts }, clients });
        return loaded;
      }),
    );
    return crowd;
  }

  get pids(): readonly number[] {
    return this.#processes.map(({ pid }) => pid as number);
  }

  /** All at once, or evenly over `spreadMs`. @returns the moment, as `epochMs` */
  connect(spreadMs = 0): number {
    const begun = epochMs();
    for (const process of this.#processes) say(process, { kind: 'connect', spreadMs });
    return begun;
  }

  /** From now on all nodes are equally near. */
  placed(): void {
    for (const process of this.#processes) say(process, { kind: 'placed' });
  }

  /** A TSA of this node counts as served only once it has reported a new session, however late it notices the loss. */
  nodeKilled(node: string): void {
    this.#killedAt.set(node, epochMs());
  }

  #servedOnes(): readonly CrowdChange[] {
    return [...this.#state.values()].filter(
      ({ servedBy, at }) => servedBy !== null && at > (this.#killedAt.get(servedBy) ?? 0),
    );
  }

  /** How many are served now. */
  get served(): number {
    return this.#servedOnes().length;
  }

  /** Resolves when all are served, or the timeout has passed. @returns how many are */
  async allServed(timeoutMs: number): Promise<number> {
    const deadline = performance.now() + timeoutMs;
    while (this.served < this.#size && performance.now() < deadline) await sleep(LOOK_MS);
    return this.served;
  }

  /** How long after that moment each has been served without interruption; 0 if it was already. Ascending; unit: ms. */
  servedAfter(since: number): readonly number[] {
    return this.#servedOnes()
      .map(({ at }) => Math.max(0, at - since))
      .sort((a, b) => a - b);
  }

  /** By code, since this was last asked. */
  takeErrors(): ReadonlyMap<string, CrowdErrors> {
    const errors = this.#errors;
    this.#errors = new Map();
    return errors;
  }

  /** Since this was last asked. */
  takeWork(): CrowdWork {
    const work = this.#work;
    this.#work = NO_WORK;
    return work;
  }

  async close(): Promise<void> {
    await Promise.all(this.#processes.map((process) => end(process)));
  }

  #told(message: FromClients): void {
    if (message.kind === 'changes')
      for (const change of message.changes) this.#state.set(change.name, change);
    if (message.kind === 'work')
      this.#work = {
        certificates: this.#work.certificates + message.work.certificates,
        recordedTokens: this.#work.recordedTokens + message.work.recordedTokens,
        closings: this.#work.closings + message.work.closings,
      };
    if (message.kind !== 'errors') return;
    for (const [code, { count, example }] of Object.entries(message.errors))
      this.#errors.set(code, { count: count + (this.#errors.get(code)?.count ?? 0), example });
  }
}

const say = (process: ChildProcess, message: ToClients): void => void process.send(message);

async function end(process: ChildProcess): Promise<void> {
  if (process.exitCode !== null || process.signalCode !== null) return;
  const ended = new Promise((resolve) => process.once('exit', resolve));
  say(process, { kind: 'close' });
  await ended;
}

/** New TSAs with their certificates, registered by the administrator, many at a time. */
export async function registerMany(
  cluster: LabCluster,
  names: readonly string[],
): Promise<readonly CertificateHolder[]> {
  const { administrator, enrol } = cluster.files;
  const holders: CertificateHolder[] = [];
  for (let from = 0; from < names.length; from += REGISTERED_TOGETHER) {
    const some = names.slice(from, from + REGISTERED_TOGETHER).map((name) => enrol('client', name));
    await Promise.all(
      some.map(({ name, identity, signer }) =>
        signAndSubmit(cluster.operator, administrator, {
          command: 'registerClient',
          subscriber: `subscriber-of-${name}`,
          identity,
          spki: signer.spki,
          policy: {},
          details: null,
        }),
      ),
    );
    holders.push(...some);
  }
  return holders;
}
