/** Somebody who knows nothing but what `taactl compliance status` prints, and does it from top to bottom, with sample documents. */

import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { parse, stringify } from 'yaml';
import { exitCodes } from '../../cmd/taactl/outcome.js';
import { runTaactl } from '../../cmd/taactl/program.js';
import type { Holder, NodePorts } from '../../src/lab/cluster-files.js';
import type { LabCluster } from '../../src/lab/lab-cluster.js';
import { TaadProcess } from '../../src/lab/taad-process.js';
import { filledIn } from '../practice/samples.js';
import type { Ran } from '../taactl/run.js';
import { commandLine, connection } from './command-line.js';
import { until } from './until.js';

const execute = promisify(execFile);
export const SAMPLE = '<i>検査 済証.txt';

/** Findings, and the commands that stand below them. */
interface Task {
  readonly findings: readonly string[];
  readonly commands: readonly string[];
}

function tasksIn(status: string): readonly Task[] {
  return [...status.matchAll(/((?:^(?:RED|amber) .*\n)+)((?:^ {9}.*\n)*)/gm)].map(
    ([, findings = '', commands = '']) => ({
      findings: findings
        .trimEnd()
        .split('\n')
        .map((line) => line.replace(/ \[.*\]$/, '')),
      commands: commands.split('\n').flatMap((line) => line.trim() || []),
    }),
  );
}

/** What no command in a laboratory mends: what is amber by right, and the host and the day on which the test happens to run. */
const stays = [
  /^amber +conformity to JIS X 5094 is not claimed/,
  /^amber +no monthly report has been due yet/,
  /^amber +a laboratory is not linked to UTC\(NICT\)/,
  /^amber +fukuoka-2: its \w+ key .* is certified/,
  /: checks daily, by a list that ends on/,
  /: it runs (as root|without the limits of its unit)/,
  /; (packages last changed|when the host was updated)/,
];

export class Newcomer {
  /** What was typed. */
  readonly typed: string[] = [];
  readonly nodes: Map<string, TaadProcess>;
  readonly ports: Map<string, NodePorts>;
  readonly auditor: Holder;
  readonly #cluster: LabCluster;
  readonly #directory: string;
  readonly #second: Holder;
  readonly #values: Readonly<Record<string, string>>;
  readonly #seen = new Set<string>();
  #entry = '';

  /** @param url serves what stands in `site` of the directory */
  constructor(cluster: LabCluster, directory: string, device: string, url: string) {
    const { enrol } = cluster.files;
    this.#cluster = cluster;
    this.#directory = directory;
    this.nodes = new Map(cluster.names.map((name) => [name, cluster.process(name)]));
    this.ports = new Map(cluster.ports);
    this.auditor = enrol('auditor', 'examiner');
    this.#second = enrol('admin', 'second');
    this.#values = {
      ...{ TITLE: 'Sample', TEXT: 'sample', NAME: 'administrator', ADDRESS: 'desk@taa.example' },
      ...{ DAY: new Date().toISOString().slice(0, 10), DEVICE: device, SITE: 'fukuoka', URL: url },
      ADMIN_CERTIFICATE: this.#second.files.certificate,
      AUDITOR_CERTIFICATE: this.auditor.files.certificate,
      SUBSCRIBER_CERTIFICATE: enrol('subscriber', 'desk').files.certificate,
    };
    writeFileSync(this.at(SAMPLE), 'inspected\nand found in order\n');
    writeFileSync(this.at('two.yaml'), 'approvals: { permits: 2 }\n');
    writeFileSync(this.at('safe.pass'), 'a long sentence\n', { mode: 0o600 });
  }

  at(...names: string[]): string {
    return join(this.#directory, ...names);
  }

  as(holder = this.#cluster.files.administrator): (...args: string[]) => Promise<Ran> {
    return commandLine(this.#cluster, { holder, ports: this.ports });
  }

  /** With the second signature, if it needs one. @throws if it fails */
  async taactl(args: readonly string[], holder?: Holder): Promise<string> {
    const { code, out, err } = await this.as(holder)(...args);
    if (code === exitCodes.waiting) {
      const [, number = ''] = /taactl approval show (\d+)/.exec(out) ?? [];
      const shown = await this.taactl(['approval', 'show', number], this.#second);
      const [approve = ''] = /approval approve \d+ --sha256 \w+/.exec(shown) ?? [];
      this.typed.push(`taactl approval show ${number}`, `taactl ${approve}`);
      await this.taactl(approve.split(' '), this.#second);
    } else if (code !== 0) throw new Error(`taactl ${args.join(' ')}: ${out}${err}`);
    return out;
  }

  async taad(...args: string[]): Promise<string> {
    const program = join(import.meta.dirname, '../../cmd/taad.js');
    const { stdout, stderr } = await execute(process.execPath, [program, ...args]);
    return stderr + stdout;
  }

  /** Until nothing is left that could be mended. @returns how often there was something new to do */
  async followRemedies(): Promise<number> {
    for (let rounds = 0; ; rounds++) {
      let [tasks, open]: [readonly Task[], readonly string[]] = [[], []];
      const isNew = (finding: string): boolean => open.includes(finding) && !this.#seen.has(finding);
      await until('the table to show what was done', async () => {
        const { out, err } = await this.as()('compliance', 'status');
        if (out === '') throw new Error(err);
        tasks = tasksIn(out);
        open = tasks
          .flatMap(({ findings }) => findings)
          .filter((one) => !stays.some((says) => says.test(one)));
        return open.length === 0 || open.some(isNew);
      }).catch((cause: unknown) => Promise.reject(new Error(`not mended:\n${open.join('\n')}`, { cause })));
      if (open.length === 0) return rounds;
      for (const { findings, commands } of tasks) {
        const fresh = findings.filter(isNew);
        for (const finding of fresh) this.#seen.add(finding);
        const nodes = [...this.nodes.keys()].filter((node) =>
          fresh.some((one) => one.includes(` ${node}: `)),
        );
        if (fresh.length > 0) for (const command of commands) await this.#type(command, nodes);
      }
    }
  }

  /** @param nodes at whose hosts it is to be typed, unless it is one of taactl */
  async #type(printed: string, nodes: readonly string[]): Promise<void> {
    const words = printed.split(' ').map((word) => this.#filled(word, printed));
    const [program, ...args] = words;
    if (program === 'taactl') {
      // Several rows ask for the same drill.
      if (args[0] === 'drill' && this.typed.includes(words.join(' '))) return;
      this.typed.push(words.join(' '));
      await this.#order(args);
      return;
    }
    const atEach = nodes.map((node) => this.#atHost(node, printed, args));
    this.typed.push(...nodes.map((node) => `${node}: ${printed}`));
    await Promise.all(atEach);
  }

  #filled(word: string, command: string): string {
    if (word === 'NUMBER') return this.#entry;
    if (word === 'papers.csv') return this.at(word);
    if (word === 'FILE') return this.at(command.includes('policy change') ? 'two.yaml' : SAMPLE);
    if (word !== 'DIR') return this.#values[word] ?? word;
    if (command.includes('drill')) return this.at('backup-osaka');
    return this.at(command.includes('export') ? 'site' : 'policy');
  }

  async #order(args: readonly string[]): Promise<void> {
    const command = args.slice(0, 2).join(' ');
    if (command === 'compliance papers') {
      const list = await this.taactl(['compliance', 'papers']);
      const filled = `,administrator,${this.#values['DAY']},,${SAMPLE}\r\n`;
      writeFileSync(this.at('papers.csv'), list.replaceAll(',,,,\r\n', filled));
    } else if (command === 'register open') {
      const { entry } = JSON.parse(await this.taactl([...args, '-o', 'json'])) as { entry: string };
      this.#entry = entry;
    } else if (command === 'audit verify') await this.taactl(['audit', 'verify'], this.auditor);
    else if (command === 'drill site-loss') await this.#loseSite(args);
    else await this.taactl(args);
    if (command !== 'practice draft') return;
    for (const name of readdirSync(this.at('policy')).map((one) => this.at('policy', one)))
      writeFileSync(name, filledIn(readFileSync(name, 'utf8')));
  }

  async #loseSite(args: readonly string[]): Promise<void> {
    const site = args.at(-1) ?? '';
    // The drill refuses to begin while a node is not well, as after its restart.
    for (const node of this.nodes.values()) await node.ready();
    let asked = '';
    const watching = runTaactl(
      { arguments: [...args, ...connection(this.#cluster.files.administrator, this.ports)], version: '' },
      {
        stdout: { write: () => true },
        stderr: { write: (text) => (asked += text) },
        environment: {},
        interrupted: () => new AbortController().signal,
      },
    );
    await until('the request to cut', () => /Cut \w+ off|taactl:/.test(asked));
    await this.node(site).kill();
    await until('the request to bring it back', () => /Bring \w+ back|taactl:/.test(asked));
    await this.start(site);
    if ((await watching) !== 0) throw new Error(asked);
  }

  async #atHost(node: string, printed: string, args: readonly string[]): Promise<void> {
    const { configuration } = this.node(node).options;
    if (printed === 'systemctl reload taad') this.node(node).signal('SIGHUP');
    else if (printed === 'systemctl restart taad') {
      await this.node(node).stop();
      await this.start(node);
    } else if (printed.startsWith('openssl')) await this.encryptKeys(configuration, args.slice(0, -4));
    else if (printed.startsWith('taad backup')) {
      const keys = printed.includes('--keys') ? ['--keys-passphrase-file', this.at('safe.pass')] : [];
      await this.taad('backup', '--config', configuration, '--to', this.at(`backup-${node}`), ...keys);
    } else throw new Error(`nobody knows how to type ${printed}`);
  }

  /** @param options of openssl, without the files */
  async encryptKeys(configuration: string, options: readonly string[]): Promise<void> {
    const passphraseFile = this.at('safe.pass');
    for (const name of ['tls', 'issuing', 'log']) {
      const key = join(dirname(configuration), 'keys', `${name}.key`);
      const files = ['-in', key, '-out', `${key}.new`, '-passout', `file:${passphraseFile}`];
      await execute('openssl', [...options, ...files]);
      renameSync(`${key}.new`, key);
    }
    const model = parse(readFileSync(configuration, 'utf8')) as { readonly keys: object };
    writeFileSync(configuration, stringify({ ...model, keys: { ...model.keys, passphraseFile } }));
  }

  node(name: string): TaadProcess {
    const found = this.nodes.get(name);
    if (found === undefined) throw new Error(`there is no node ${name}`);
    return found;
  }

  /** One that has run before. */
  async start(name: string): Promise<void> {
    const node = new TaadProcess(this.node(name).options);
    this.nodes.set(name, node);
    await node.ready();
  }

  async stopAll(): Promise<void> {
    await Promise.all([...this.nodes.values()].map((node) => node.stop()));
  }
}
