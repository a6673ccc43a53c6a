/**
 * Three etcd members on loopback, for comparison: default settings, every put synced by a majority before the response. The same
 * gRPC library sends to the leader, and every connection has mutual TLS with certificates like the nodes'.
 */

import { spawn, spawnSync } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ChannelCredentials, ServiceClientConstructor, ServiceError } from '@grpc/grpc-js';
import { credentials, loadPackageDefinition, makeClientConstructor } from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import type { Identity } from '#evidence/identity.js';
import type { LabCluster } from '#lab/lab-cluster.js';
import { freePorts } from '#lab/ports.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { channelOptions } from '#platform/pki/tls.js';
import { until } from '../test/support/cluster/until.js';
import { Batcher } from './support/batcher.js';
import type { Done, Target } from './support/closed-loop.js';
import { BenchError } from './support/errors.js';
import { whenInterrupted } from './support/interrupt.js';
import { recordOf } from './support/records.js';

const MEMBERS = 3;
const CALL_TIMEOUT_MS = 5_000;
const STOP_TIMEOUT_MS = 5_000;
const KEY_DIGITS = 12;

type Answered<T> = (error: ServiceError | null, answer: T) => void;

interface Put {
  readonly key: Buffer;
  readonly value: Buffer;
}

interface MemberStatus {
  readonly leader: string;
  readonly header: { readonly member_id: string };
}

interface PendingPut {
  readonly put: Put;
  readonly done: Done;
}

/** What proto-loader makes of bench/etcd.proto: 64-bit integers as text. */
interface Client {
  Put(request: Put, done: Answered<unknown>): void;
  Txn(request: { readonly success: readonly { readonly request_put: Put }[] }, done: Answered<unknown>): void;
  Range(
    request: { readonly key: Buffer; readonly range_end: Buffer; readonly count_only: boolean },
    options: { readonly deadline: number },
    done: Answered<{ readonly count: string }>,
  ): void;
  Status(request: object, options: { readonly deadline: number }, done: Answered<MemberStatus>): void;
  close(): void;
}

/** PEM files for one end of a connection. */
export interface TlsFiles {
  readonly certificate: string;
  readonly key: string;
  readonly authority: string;
}

/** Certificates for connections on which both sides present one. */
export interface EtcdTls {
  readonly member: TlsFiles;
  readonly client: TlsFiles;
  /** Whom the members' certificate names. Node refuses an IP address as the name of a TLS server. */
  readonly server: Identity;
}

export interface EtcdOptions {
  /** Number of clients, each with a connection of its own. */
  readonly connections: number;
  readonly tls: EtcdTls;
  /** The port that the other members dial to reach one that listens at `port`. */
  readonly linkTo?: (port: number) => number;
}

export class EtcdTarget implements Target {
  readonly name = 'etcd';
  /** The most records in one request. By default etcd accepts 128 in a transaction. */
  maxBatch = 1;
  readonly #members: ChildProcess[];
  readonly #launch: (member: number) => ChildProcess;
  /** One connection to each member. */
  #direct: readonly Client[] = [];
  /** Connections to the leader, used in turn. */
  #clients: readonly Client[] = [];
  #batchers: readonly Batcher<PendingPut>[] = [];
  #next = 0;
  #acknowledged = 0;

  private constructor(launch: (member: number) => ChildProcess) {
    this.#launch = launch;
    this.#members = Array.from({ length: MEMBERS }, (_, member) => launch(member));
    whenInterrupted(() => {
      for (const member of this.#members) member.kill('SIGKILL');
    });
  }

  /** @throws BenchError with how to install it */
  static version(): string {
    const { status, stdout } = spawnSync('etcd', ['--version'], { encoding: 'utf8' });
    if (status === 0) return /Version: (\S+)/.exec(stdout)?.[1] ?? stdout;
    throw new BenchError(
      'etcd is not on the PATH. On Debian: apt-get install etcd-server; elsewhere put the etcd binary of a release of github.com/etcd-io/etcd on the PATH',
    );
  }

  static async start(directory: string, options: EtcdOptions): Promise<EtcdTarget> {
    const { connections, tls, linkTo = (port: number): number => port } = options;
    const ports = await freePorts(2 * MEMBERS);
    const url = (port: number): string => `https://127.0.0.1:${port}`;
    const clients = ports.slice(0, MEMBERS).map(url);
    const listening = ports.slice(MEMBERS);
    const peers = listening.map(linkTo).map(url);
    const cluster = peers.map((peer, member) => `m${member}=${peer}`).join(',');
    mkdirSync(directory, { recursive: true });
    const target = new EtcdTarget((member) => {
      const client = clients[member] as string;
      const log = openSync(join(directory, `m${member}.log`), 'a');
      const peer = peers[member] as string;
      const listen = url(listening[member] as number);
      const child = spawn(
        'etcd',
        [
          ...['--name', `m${member}`, '--data-dir', join(directory, `m${member}`)],
          ...['--listen-client-urls', client, '--advertise-client-urls', client],
          ...['--listen-peer-urls', listen, '--initial-advertise-peer-urls', peer],
          ...['--initial-cluster', cluster, '--initial-cluster-state', 'new'],
          ...tlsArguments(tls.member),
        ],
        { stdio: ['ignore', log, log] },
      );
      closeSync(log);
      return child;
    });
    try {
      await target.#connect(
        ports.slice(0, MEMBERS).map((port) => `127.0.0.1:${port}`),
        connections,
        tls,
      );
    } catch (error) {
      await target.stop();
      throw error;
    }
    return target;
  }

  get pids(): readonly number[] {
    return this.#members.map(({ pid }) => pid as number);
  }

  append(done: Done): void {
    const number = this.#next++;
    const batcher = this.#batchers[number % this.#batchers.length];
    if (batcher === undefined) throw new Error('not connected');
    batcher.add({ put: { key: keyOf(number), value: recordOf(number) }, done }, this.maxBatch);
  }

  /** Resolves with the leader once all members name it. */
  async agreedLeader(): Promise<number> {
    let member = -1;
    await until('the members of etcd agree on a leader', async () => {
      const views = await Promise.all(this.#direct.map(statusOf));
      member = views.findIndex(
        (one) => one !== null && views.every((view) => view?.leader === one.header.member_id),
      );
      return member >= 0;
    });
    return member;
  }

  appendAt(member: number, onAcknowledged: () => void): void {
    const number = this.#next++;
    const done: Done = (error) => {
      if (error === null) onAcknowledged();
    };
    this.#send(this.#direct[member] as Client, [
      { put: { key: keyOf(number), value: recordOf(number) }, done },
    ]);
  }

  kill(member: number): Promise<void> {
    return stopped(this.#members[member] as ChildProcess, 'SIGKILL');
  }

  restart(member: number): void {
    this.#members[member] = this.#launch(member);
  }

  #send(client: Client, batch: readonly PendingPut[]): void {
    const answered: Answered<unknown> = (error) => {
      if (error === null) this.#acknowledged += batch.length;
      for (const { done } of batch) done(error);
    };
    const [first] = batch;
    if (first !== undefined && batch.length === 1) client.Put(first.put, answered);
    else client.Txn({ success: batch.map(({ put }) => ({ request_put: put })) }, answered);
  }

  /** @throws BenchError if it holds fewer keys than it acknowledged */
  async requireAllStored(): Promise<void> {
    const range = { key: Buffer.from('log/'), range_end: Buffer.from('log0'), count_only: true };
    const { count } = await answer<{ readonly count: string }>((done) =>
      this.#direct[0]?.Range(range, { deadline: Date.now() + CALL_TIMEOUT_MS }, done),
    );
    if (Number(count) >= this.#acknowledged) return;
    throw new BenchError(`etcd acknowledged ${this.#acknowledged} puts and holds ${count}`);
  }

  async stop(): Promise<void> {
    for (const client of [...this.#clients, ...this.#direct]) client.close();
    await Promise.all(this.#members.map((member) => stopped(member, 'SIGTERM')));
  }

  /** Connects to the leader, which is the fastest way into the cluster. */
  async #connect(addresses: readonly string[], connections: number, tls: EtcdTls): Promise<void> {
    this.#direct = addresses.map((address) => openClient(address, tls));
    const leader = addresses[await this.agreedLeader()] as string;
    this.#clients = Array.from({ length: connections }, () => openClient(leader, tls));
    this.#batchers = this.#clients.map((client) => new Batcher((batch) => this.#send(client, batch)));
  }
}

/** The certificates of this cluster, for etcd as well. */
export function tlsLike({ files }: LabCluster): EtcdTls {
  const { administrator, authorityFile: authority, configurations } = files;
  const [name, configuration] = configurations.entries().next().value as [string, string];
  const node = dirname(configuration);
  return {
    member: { certificate: join(node, 'tls.crt'), key: join(node, 'keys', 'tls.key'), authority },
    client: administrator.files,
    server: { clusterId: files.plan.clusterId, role: 'node', name },
  };
}

function tlsArguments({ certificate, key, authority }: TlsFiles): readonly string[] {
  return ['', 'peer-'].flatMap((side) => [
    ...[`--${side}cert-file`, certificate, `--${side}key-file`, key],
    ...[`--${side}trusted-ca-file`, authority, `--${side}client-cert-auth`],
  ]);
}

const credentialsOf = ({ certificate, key, authority }: TlsFiles): ChannelCredentials =>
  credentials.createSsl(readFileSync(authority), readFileSync(key), readFileSync(certificate));

function openClient(address: string, { client, server }: EtcdTls): Client {
  const definition = loadSync(join(findPackageRoot(), 'bench', 'etcd.proto'), {
    longs: String,
    keepCase: true,
  });
  const { etcdserverpb } = loadPackageDefinition(definition) as unknown as {
    readonly etcdserverpb: {
      readonly KV: ServiceClientConstructor;
      readonly Maintenance: ServiceClientConstructor;
    };
  };
  const { KV, Maintenance } = etcdserverpb;
  // One client class with the methods of both services, so that they share a connection.
  const service = { ...KV.service, ...Maintenance.service };
  const Constructor = makeClientConstructor(service, 'etcd');
  return new Constructor(address, credentialsOf(client), channelOptions(server)) as unknown as Client;
}

/** Null while the member does not run. */
const statusOf = (client: Client): Promise<MemberStatus | null> =>
  answer<MemberStatus>((done) => client.Status({}, { deadline: Date.now() + 500 }, done)).catch(() => null);

function answer<T>(call: (done: Answered<T>) => void): Promise<T> {
  return new Promise((resolve, reject) => {
    call((error, value) => {
      if (error === null) resolve(value);
      else reject(error);
    });
  });
}

async function stopped(member: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (member.exitCode !== null || member.signalCode !== null || member.pid === undefined) return;
  const gone = new Promise((resolve) => member.once('exit', resolve));
  member.kill(signal);
  const timer = setTimeout(() => member.kill('SIGKILL'), STOP_TIMEOUT_MS);
  await gone;
  clearTimeout(timer);
}

const keyOf = (number: number): Buffer => Buffer.from(`log/${String(number).padStart(KEY_DIGITS, '0')}`);
