/**
 * Sets up a laboratory cluster, loses all its sites, and recovers the cluster on new addresses, for a test and a benchmark. The code blocks
 * of the guides run in a shell. A folder stands for each machine, and stubs of `sudo` and `systemd-run` simply run the command that they
 * are given.
 */

import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parse, stringify } from 'yaml';
import { backUp } from '#node/runtime/backup/index.js';
import type { NodePorts } from '#lab/cluster-files.js';
import type { LabCluster } from '#lab/lab-cluster.js';
import { freePorts } from '#lab/ports.js';
import { TaadProcess } from '#lab/taad-process.js';
import { block } from '../../sites/support/guides.js';
import { serveRepository } from '../node/runtime/restic-server.js';
import { commandLine } from './command-line.js';
import { newNode, type NewNode } from './new-node.js';
import { trimPast } from './trimming.js';
import { TIMEOUT_MS, until } from './until.js';

export const SURVIVOR = 'tokyo';

const STAND_INS = {
  sudo: '[ "$1" = -u ] && shift 2\nexec "$@"',
  'systemd-run': 'until [ "$1" = restic ]; do shift; done\nexec "$@"',
  taad: `exec '${process.execPath}' '${join(import.meta.dirname, '../../../cmd/taad.js')}' "$@"`,
};

export class LostSites {
  /** Of the nodes that `taactl` and the TSAs are given. */
  readonly ports: Map<string, NodePorts>;
  readonly attempt: ReturnType<typeof commandLine>;
  /** restic's variables. */
  environment: NodeJS.ProcessEnv = {};
  readonly #cluster: LabCluster;
  readonly #processes = new Map<string, TaadProcess>();

  constructor(cluster: LabCluster) {
    this.#cluster = cluster;
    this.ports = new Map(cluster.ports);
    this.attempt = commandLine(cluster, { ports: this.ports });
    mkdirSync(this.at('bin'), { recursive: true });
    for (const [name, script] of Object.entries(STAND_INS))
      writeFileSync(this.at('bin', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }

  readonly at = (...names: string[]): string => join(this.#cluster.files.plan.directory, ...names);

  /** @throws unless the command succeeds */
  readonly taactl = async (...args: string[]): Promise<string> => {
    const { code, out, err } = await this.attempt(...args);
    if (code !== 0) throw new Error(`taactl ${args.join(' ')}: ${out}${err}`);
    return out;
  };

  get endpoints(): ReturnType<LabCluster['clientEndpoints']> {
    return [...this.ports].map(([node, { clients }]) => ({ node, address: `127.0.0.1:${clients}` }));
  }

  /** @returns what the commands printed, warnings first */
  async type(node: string, commands: string): Promise<string> {
    const local = commands
      .replaceAll(' /etc/taad/', ' ')
      .replaceAll(' /mnt/', ' mnt/')
      .replaceAll(/ -[og] taad/g, '');
    const env = { ...this.environment, PATH: `${this.at('bin')}:${process.env['PATH']}` };
    const { stdout, stderr } = await promisify(execFile)('bash', ['-ec', local], {
      cwd: this.at('nodes', node),
      env,
    });
    return stderr + stdout;
  }

  /** Replaces sections of a node's configuration for its next start. */
  configure(node: string, sections: object): void {
    const file = this.at('nodes', node, 'taad.yaml');
    writeFileSync(file, stringify({ ...(parse(readFileSync(file, 'utf8')) as object), ...sections }));
  }

  /** For a cluster that began with `EAGER_TRIMMING`: waits for a snapshot, which would take ten minutes, and goes on with the defaults. */
  async keepSnapshot(): Promise<void> {
    const cluster = this.#cluster;
    await trimPast(cluster, Number((await cluster.status()).value.lastIndex));
    await Promise.all(cluster.names.map((node) => cluster.process(node).stop()));
    for (const node of cluster.names) this.configure(node, { store: undefined });
    await Promise.all(cluster.names.map((node) => cluster.launch(node).ready(TIMEOUT_MS)));
    await cluster.retry(() => cluster.status());
  }

  /** Runs in this process, because `taad backup` gives way to every other program of a busy machine. @returns what it prints */
  async backUp(name: string): Promise<string> {
    const lines: string[] = [];
    const configFile = this.at('nodes', SURVIVOR, 'taad.yaml');
    await backUp(
      { configFile, to: this.at(name), keysPassphraseFile: null, recordTimeoutMs: 0 },
      { say: (line) => lines.push(line), warn: () => undefined, progress: () => undefined },
    );
    return lines.join('\n');
  }

  async backUpOffsite(): Promise<void> {
    await this.backUp('backup');
    const { address } = await serveRepository(this.at('repository'));
    await this.type(
      SURVIVOR,
      `RESTIC_REPOSITORY=${address} taad offsite --data-dir data --from ../../backup --keep-days 28`,
    );
  }

  /** Leaves the keys, the survivor's configuration with new addresses, and the first and the last receipt in a TSA's store. */
  async loseEverySite(store: string, keptPorts?: NodePorts): Promise<void> {
    const cluster = this.#cluster;
    await Promise.all([this.close(), ...cluster.names.map((node) => cluster.process(node).kill())]);
    for (const folder of ['data', 'mnt'])
      rmSync(this.at('nodes', SURVIVOR, folder), { recursive: true, force: true });
    const [peers, clients, administration, metrics] = (await freePorts(4)) as [
      number,
      number,
      number,
      number,
    ];
    const ports = keptPorts ?? { peers, clients, administration, metrics };
    this.ports.clear();
    this.ports.set(SURVIVOR, ports);
    const listen = Object.fromEntries(
      Object.entries(ports).map(([name, port]) => [name, `127.0.0.1:${port}`]),
    );
    this.configure(SURVIVOR, { listen });
    const receipts = readdirSync(store, { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.receipt'))
      .sort();
    for (const [name, file = ''] of Object.entries({ first: receipts[0], last: receipts.at(-1) }))
      cpSync(join(store, file), this.at('nodes', SURVIVOR, 'kept', `${name}.receipt`));
  }

  restoreHead(secondCopy: string): Promise<string> {
    return this.type(SURVIVOR, block('recovery.md', '--head-only').replace('2036-03-01', secondCopy));
  }

  /** Leaves the signed file `recovery.taa` at the survivor. */
  async orderRecovery(survivor = SURVIVOR, cosigner = 'osaka'): Promise<void> {
    const outline = this.at('nodes', survivor, 'outline.yaml');
    const file = this.at('nodes', survivor, 'recovery.taa');
    await this.type(survivor, 'rm -f recovery.taa\ntaad recover --config taad.yaml > outline.yaml');
    await this.taactl('recovery', 'order', outline, '--reason', 'flood', '--out', file);
    for (const member of [survivor, cosigner])
      await this.taactl(
        'recovery',
        'sign',
        file,
        '--member',
        member,
        '--keys',
        this.at('nodes', member, 'keys'),
      );
  }

  recover(flag: string, survivor = SURVIVOR): Promise<string> {
    return this.type(survivor, `taad recover --config taad.yaml --recovery recovery.taa ${flag}`);
  }

  /** Kills the node first, if it runs. */
  async start(name: string): Promise<TaadProcess> {
    await this.#processes.get(name)?.kill();
    const started = new TaadProcess({
      name,
      configuration: this.at('nodes', name, 'taad.yaml'),
      metricsPort: (this.ports.get(name) as NodePorts).metrics,
      logFile: this.at('nodes', name, 'taad.log'),
    });
    this.#processes.set(name, started);
    return started;
  }

  async prepareMember(name: string): Promise<NewNode> {
    const node = await newNode(this.#cluster, name, name, []);
    this.configure(name, {
      peers: [...this.ports].map(([peer, { peers }]) => ({ node: peer, address: `127.0.0.1:${peers}` })),
    });
    return node;
  }

  startMember({ member, ports }: NewNode): Promise<TaadProcess> {
    this.ports.set(member.id, ports);
    return this.start(member.id);
  }

  /** Waits for the survivor's clock, and for the previous change of the members. */
  add({ memberFile, address }: NewNode): Promise<void> {
    return until(
      'the order',
      async () => (await this.taactl('node', 'add', memberFile, '--address', address)) !== '',
    );
  }

  /** Reviews these files. @returns the command that releases all devices */
  async releaseCommand(...kept: string[]): Promise<string[]> {
    const review = await this.taactl('recovery', 'review', '--no-ask', '--receipts', ...kept);
    const confirm = /--confirm (\S+)/.exec(review)?.[1] ?? '';
    return [
      'recovery',
      'release',
      '--receipts',
      ...kept,
      '--all',
      '--confirm',
      confirm,
      '--reason',
      'checked',
    ];
  }

  async close(): Promise<void> {
    await Promise.all([...this.#processes.values()].map((node) => node.kill()));
  }
}
