/**
 * A production cluster as deploy/new-cluster.sh makes it, on loopback, with a TSA behind an agent. Under libfaketime it can be stopped and
 * started again at a later date. The only altered code is the agent's interval for fetching its certificate.
 */

import '../platform/pki/decryption-cache.js';
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { stringify } from 'yaml';
import { sha256 } from '#base/crypto.js';
import { freePorts } from '#lab/ports.js';
import { startReferenceServer, type ReferenceServer } from '#lab/reference-server.js';
import { startTimeStampServer, type TimeStampServer } from '#lab/rfc3161/server.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { encodePem } from '#platform/pki/pem.js';
import { DAY_S, NS_PER_S } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { post } from '../agent/setup.js';
import { promptRenewal } from '../cluster/builds/alterations.js';
import { alteredBuild } from '../cluster/builds/altered-build.js';
import { until } from '../cluster/until.js';
import { directoryFor } from '../directory-for.js';

export const NODES = ['tokyo', 'osaka', 'fukuoka'];
export const ADMINISTRATORS = ['yamada', 'suzuki', 'tanaka'];
export const FIRST_ROOT = '--authority ca --authority-passphrase-file ca.pass';

export const libfaketime = (existsSync('/usr/lib') ? readdirSync('/usr/lib') : [])
  .map((name) => `/usr/lib/${name}/faketime/libfaketimeMT.so.1`)
  .find((file) => existsSync(file));

export interface Result {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export interface ClusterOptions {
  readonly name?: string;
  readonly rootYears?: number;
  /** Further keys of the policy, in YAML's flow style and each after a comma. */
  readonly policy?: string;
  readonly records?: boolean;
  /** The cluster whose TSA joins this one too, with its present unit, and the URL at which this cluster's gate reaches that TSA. */
  readonly sharing?: { readonly cluster: ProductionCluster; readonly url: string };
}

export class ProductionCluster {
  readonly #directory: string;
  readonly #reference: ReferenceServer;
  readonly tsa: TimeStampServer;
  readonly #processes = new Map<string, ChildProcess>();
  #metricsUrls: readonly string[] = [];
  #gatePort = 0;
  #offsetSeconds = 0;

  private constructor(directory: string, reference: ReferenceServer, tsa: TimeStampServer) {
    this.#directory = directory;
    this.#reference = reference;
    this.tsa = tsa;
  }

  /** @param birth POSIX seconds; without it the cluster lives today, and needs no libfaketime. A cluster that shares a TSA takes the date of the other one */
  static async start(
    t: ExecutionContext,
    birth?: number,
    options: ClusterOptions = {},
  ): Promise<ProductionCluster> {
    const build = alteredBuild([promptRenewal]);
    const reference = await startReferenceServer();
    const tsa = options.sharing?.cluster.tsa ?? (await startTimeStampServer());
    const cluster = new ProductionCluster(directoryFor(t, 'taa-years-'), reference, tsa);
    t.teardown(async () => {
      await Promise.all([cluster.stop(), reference.stop(), tsa.close()]);
      build.remove();
      if (!t.passed) for (const name of ['tokyo', 'agent']) t.log(cluster.journal(name).slice(-4_000));
    });
    mkdirSync(cluster.path('bin'));
    for (const name of ['taad', 'taactl', 'taa-agent']) {
      // No shell loads libfaketime: at `exec` it would leave a semaphore behind, on which the next process with that id fails.
      const script = `#!/bin/sh\nexport LD_PRELOAD=$TAA_TEST_PRELOAD\nexec '${process.execPath}' '${build.directory}/dist/cmd/${name}.js' "$@"\n`;
      writeFileSync(cluster.path(`bin/${name}`), script, { mode: 0o755 });
    }
    if (options.sharing !== undefined) cluster.#shiftDate(options.sharing.cluster.#offsetSeconds);
    else if (birth !== undefined) cluster.#shiftDate(birth - cluster.now);
    await cluster.#create(options);
    await cluster.#startNodes();
    await cluster.#enrolTsa(options);
    return cluster;
  }

  /** POSIX seconds. */
  get now(): number {
    return Math.floor(Date.now() / 1000) + this.#offsetSeconds;
  }

  get gateUrl(): string {
    return `http://127.0.0.1:${this.#gatePort}/`;
  }

  path(name: string): string {
    return join(this.#directory, name);
  }

  /** What a node or the agent has written since its last start. */
  journal(name: string): string {
    const file = this.path(`${name}.log`);
    return existsSync(file) ? readFileSync(file, 'utf8') : '';
  }

  /** Runs a command line in the shell of an administrator. */
  run(line: string, person = 'yamada'): Promise<Result> {
    return new Promise((resolve) => {
      execFile('bash', ['-ec', line], this.#shellOf(person), (error, out, err) =>
        resolve({ code: error === null ? 0 : Number(error.code ?? 1), out, err }),
      );
    });
  }

  /** @returns its output @throws unless it succeeds, or waits for approval */
  async succeed(line: string, person?: string): Promise<string> {
    const { code, out, err } = await this.run(line, person);
    if (code !== 0 && code !== 7) throw new Error(`${line} ended with ${code}:\n${out}${err}`);
    return out;
  }

  /** The output of a command as JSON, from which a test takes the facts that it needs. */
  async json<T>(line: string): Promise<T> {
    return JSON.parse(await this.succeed(`${line} -o json`)) as T;
  }

  /** Running clocks would rightly take the jump for a fault, so all programs are stopped meanwhile. */
  async skipDays(days: number): Promise<void> {
    await this.stop();
    this.#shiftDate(days * DAY_S);
    await this.#startNodes();
    this.startAgent();
  }

  startAgent(): void {
    this.#spawn('agent', 'taa-agent', ['run', '--config', 'agent.yaml']);
  }

  /** Gives the TSA a new unit for ten years. @returns the file with its certificate */
  newUnit(): string {
    const unit = createUnit('unit', { notBefore: this.now - DAY_S, notAfter: this.now + 3650 * DAY_S });
    this.tsa.configure({ unit });
    writeFileSync(this.path('unit.crt'), encodePem('CERTIFICATE', unit.certificate));
    return 'unit.crt';
  }

  /** Waits until the gate lets a token through, which it does only while the TSA is certified. */
  async stamp(file: string): Promise<void> {
    const query = encodeTimeStampRequest({
      digest: sha256(Buffer.from(file)),
      nonce: 1n,
      wantsCertificate: true,
    });
    await until('a token', async () => {
      const response = await post(this.gateUrl, query);
      writeFileSync(this.path(file), response);
      return response.includes(Buffer.from(this.tsa.unit.certificate));
    });
  }

  #shiftDate(seconds: number): void {
    this.#offsetSeconds += seconds;
    const offsetNs = BigInt(this.#offsetSeconds) * NS_PER_S;
    this.#reference.setOffset(offsetNs);
    this.tsa.configure({ offsetNs });
  }

  #shellOf(person: string) {
    const offset = this.#offsetSeconds;
    const { PATH, NODE_OPTIONS, TAA_TEST_DECRYPTIONS } = process.env;
    const context = this.path(`taactl/${person}/config.yaml`);
    const env = {
      NODE_OPTIONS,
      TAA_TEST_DECRYPTIONS,
      PATH: `${this.path('bin')}:${PATH}`,
      HOME: this.path(`home/${person}`),
      TAACTL_COLUMNS: '1000',
      ...(existsSync(context) && { TAACTL_CONFIG: context }),
      ...(offset !== 0 && {
        TAA_TEST_PRELOAD: libfaketime,
        FAKETIME: `${offset > 0 ? '+' : ''}${offset}`,
        FAKETIME_DONT_FAKE_MONOTONIC: '1',
        FAKETIME_FORCE_MONOTONIC_FIX: '0',
        NO_FAKE_STAT: '1',
      }),
    };
    return { cwd: this.#directory, env };
  }

  /** Replaces the part of the script that an operator edits. */
  async #create({
    name = 'taa.example.jp',
    rootYears = 10,
    policy = '',
    sharing,
  }: ClusterOptions): Promise<void> {
    const [peers, clients, administration, metrics, chronyd, gate = 0] = await freePorts(6);
    const hosts = NODES.map((node, i) => ({ node, host: `127.0.0.${i + 1}` }));
    const configuration = stringify({
      node: '$1',
      dataDirectory: 'data',
      genesis: 'genesis',
      keys: { directory: 'keys', passphraseFile: 'keys.pass', tlsCertificate: 'tls.crt' },
      listen: {
        peers: `$2:${peers}`,
        clients: `$2:${clients}`,
        administration: `$2:${administration}`,
        metrics: `$2:${metrics}`,
      },
      peers: hosts.map(({ node, host }) => ({ node, address: `${host}:${peers}` })),
      timing: 'wan',
      clock: {
        profile: 'leased',
        sources: [{ name: 'reference', address: `127.0.0.1:${this.#reference.port}`, role: 'reference' }],
        hostClock: { chronyd: `127.0.0.1:${chronyd}`, configuration: this.path('chrony.conf') },
      },
    });
    const [, fixedPart = ''] = readFileSync('deploy/new-cluster.sh', 'utf8').split(/^# -{20,}$/m);
    const script = fixedPart.replace(':7403', `:${administration}`);
    writeFileSync(this.path('chrony.conf'), 'maxslewrate 7\nmakestep 0.1 3\n');
    // The first root lasts ten years, so that the test sees it end.
    await this.succeed(`
      root_years=${rootYears} spare_root_years=30
      cluster=${name} organization=Example witnesses='' administrators='${ADMINISTRATORS.join(' ')}'
      sites='${hosts.map(({ node, host }) => `${node}=${host}`).join(' ')}'
      key_uri() { :; }
      policy() { echo '{ audit: { interval: 3s }, approvals: { permits: 2 }${policy} }'; }
      configuration() { echo "${configuration}"; }
      ${script}`);
    this.#gatePort = gate;
    const chrony = { configuration: 'chrony.conf', commandPort: 0 };
    writeFileSync(
      this.path('agent.yaml'),
      stringify({
        directory: 'agent',
        chrony,
        gate: { listen: `127.0.0.1:${gate}`, tsa: sharing?.url ?? this.tsa.url },
      }),
    );
    this.#metricsUrls = hosts.map(({ host }) => `http://${host}:${metrics}`);
  }

  async #enrolTsa({ records = false, sharing }: ClusterOptions): Promise<void> {
    const unit = sharing?.cluster.path('unit.crt') ?? this.newUnit();
    await this.succeed(`
      taa-agent request --config agent.yaml --name tsa-1
      taactl client enrol agent/tsa.csr --subscriber s-0001 ${FIRST_ROOT} --out tsa-1.enrolment
      taactl client add-unit tsa-1 ${unit} ${records ? '--record-tokens' : '--no-record-tokens'}
      taa-agent enrol --config agent.yaml tsa-1.enrolment`);
    this.startAgent();
  }

  async #startNodes(): Promise<void> {
    for (const node of NODES) this.#spawn(node, 'taad', ['--config', `nodes/${node}/taad.yaml`]);
    for (const url of this.#metricsUrls)
      await until(
        'a leader and synchronised clocks',
        async () => !/CLOCK_|NO_QUORUM|CATCHING_UP/.test(await (await fetch(`${url}/readyz`)).text()),
      );
  }

  /** Renews the TLS certificates that have expired, as the guide says for a cluster that nobody can reach any more. */
  async renewByHand(): Promise<void> {
    await this.succeed(
      `taactl ca renew people/*.crt nodes/*/tls.crt --genesis genesis ${FIRST_ROOT} --out by-hand`,
    );
    for (const name of ADMINISTRATORS)
      await this.succeed(`cp by-hand/admin-${name}.crt taactl/${name}/${name}.crt`);
    for (const node of NODES) await this.succeed(`cp by-hand/node-${node}.crt nodes/${node}/tls.crt`);
  }

  async metrics(): Promise<string> {
    return (await fetch(`${this.#metricsUrls[0]}/metrics`)).text();
  }

  #spawn(name: string, program: string, args: readonly string[]): void {
    const log = openSync(this.path(`${name}.log`), 'w');
    this.#processes.set(name, spawn(program, args, { ...this.#shellOf(name), stdio: ['ignore', log, log] }));
    closeSync(log);
  }

  async stop(): Promise<void> {
    const running = [...this.#processes.values()].filter((child) => child.kill('SIGTERM'));
    await Promise.all(running.map((child) => once(child, 'exit')));
  }
}
