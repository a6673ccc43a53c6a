/**
 * Plays a person who types the remedies that `taactl compliance status` prints, from top to bottom. Each placeholder (a word in capitals)
 * is replaced by a value, and nothing else is changed. A laboratory has no systemd and no account `taad`, so a command for a node's host is
 * applied to the node's process and directory.
 */

import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { parse, stringify } from 'yaml';
import { runTaactl } from '../../../cmd/taactl/program.js';
import type { CertificateHolder, NodePorts } from '#lab/cluster-files.js';
import type { LabCluster } from '#lab/lab-cluster.js';
import { TaadProcess } from '#lab/taad-process.js';
import { protectKey } from '#platform/pki/key-protection.js';
import { readKeyFile, readPassphrase } from '#platform/pki/key-store.js';
import { filledIn } from '../reporting/practice/samples.js';
import { taactl, type Ran } from '../taactl/run.js';
import { commandLine, connection } from './command-line.js';
import { until } from './until.js';
import { exitCodes } from '#operations/cluster-client/errors.js';

const execute = promisify(execFile);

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
  /^amber .*: nothing in the log shows that its reference/,
  /^amber .*: a false reference would not stop its clock/,
  /^amber .*, so they run on the same machine/,
  /^amber +its page is at http:\/\/127\.0\.0\.1/,
  /^amber +fukuoka-2: its \w+ key .* is certified/,
  /^amber +the certificates? of (node\/fukuoka-2( \(issuing\))?,? )+(are due|expires)/,
  /^amber .*: its tls key .* more than five years/,
  /: it runs (as root|without the limits of its unit)/,
  /: the host offers unprotected services/,
  /; (packages last changed|when the host was updated)/,
];
const needsSecondVolume = /^amber .*(lies beside them|lies on the volume of its node)/;

export interface Places {
  readonly directory: string;
  /** On another volume; the same as `directory` if the machine has none. */
  readonly elsewhere: string;
  /** Serves what stands in `site` of the directory. */
  readonly url: string;
}

export class Newcomer {
  /** What was typed. */
  readonly typed: string[] = [];
  readonly nodes: Map<string, TaadProcess>;
  readonly ports: Map<string, NodePorts>;
  readonly auditor: CertificateHolder;
  /** From `practice publish` until the new pages have been exported. */
  isPublishing = false;
  readonly #cluster: LabCluster;
  readonly #places: Places;
  readonly #second: CertificateHolder;
  readonly #values: Record<string, string>;
  readonly #seen = new Set<string>();
  #files = 0;

  constructor(cluster: LabCluster, places: Places) {
    const { enrol } = cluster.files;
    this.#cluster = cluster;
    this.#places = places;
    this.nodes = new Map(cluster.names.map((name) => [name, cluster.process(name)]));
    this.ports = new Map(cluster.ports);
    this.auditor = enrol('auditor', 'examiner');
    this.#second = enrol('admin', 'second');
    const passphraseFile = this.#newPassphrase(this.at('safe.pass'));
    const auditorKey = protectKey(readKeyFile(this.auditor.files.key, null), readPassphrase(passphraseFile));
    writeFileSync(this.at('auditor.key'), auditorKey, { mode: 0o600 });
    writeFileSync(this.at('two.yaml'), 'approvals: { permits: 2 }\n');
    this.#values = {
      TITLE: 'Sample',
      TEXT: 'sample',
      NAME: 'administrator',
      AUDITOR: 'examiner',
      COMPANY: 'TSA',
      ADDRESS: 'desk@taa.example',
      DAY: new Date().toISOString().slice(0, 10),
      SITE: 'fukuoka',
      URL: places.url,
      POLICY_DIR: this.at('policy'),
      NEW_DIR: this.at('policy-2'),
      WEB_DIR: this.at('site'),
      POLICY_FILE: this.at('two.yaml'),
      'papers.csv': this.at('papers.csv'),
      BACKUP_DIR: this.backupOf('osaka'),
      AUDITOR_PASSPHRASE_FILE: passphraseFile,
      SAFE_PASSPHRASE_FILE: passphraseFile,
      ADMIN_CERTIFICATE: this.#second.files.certificate,
      AUDITOR_CERTIFICATE: this.auditor.files.certificate,
      AUDITOR_KEY: this.at('auditor.key'),
      SUBSCRIBER_CERTIFICATE: enrol('subscriber', 'desk').files.certificate,
    };
  }

  at(...names: string[]): string {
    return join(this.#places.directory, ...names);
  }

  backupOf(node: string): string {
    return join(this.#places.elsewhere, `backup-${node}`);
  }

  as(holder = this.#cluster.files.administrator): (...args: string[]) => Promise<Ran> {
    return commandLine(this.#cluster, { holder, ports: this.ports });
  }

  /** With the context file of the operator's guide, and the second signature if it needs one. @throws if it fails */
  async taactl(args: readonly string[], holder = this.#cluster.files.administrator): Promise<string> {
    const [, endpoints, , ca, , cert, , key] = connection(holder, this.ports);
    const context = { name: 'taa', endpoints, ca, cert, key, genesis: this.#cluster.files.genesisFile };
    writeFileSync(this.at('config.yaml'), stringify({ 'current-context': 'taa', contexts: [context] }));
    const { code, out, err } = await taactl(args, { TAACTL_CONFIG: this.at('config.yaml') });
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
    const program = join(import.meta.dirname, '../../../cmd/taad.js');
    const { stdout, stderr } = await execute(process.execPath, [program, ...args]);
    return stderr + stdout;
  }

  /** Until nothing is left that could be mended. @returns how often there was something new to do */
  async followRemedies(): Promise<number> {
    const { directory, elsewhere } = this.#places;
    const staying = elsewhere === directory ? [...stays, needsSecondVolume] : stays;
    for (let rounds = 0; ; rounds++) {
      let tasks: readonly Task[] = [];
      let open: readonly string[] = [];
      const isNew = (finding: string): boolean => open.includes(finding) && !this.#seen.has(finding);
      await until('the table to show what was done', async () => {
        const { out, err } = await this.as()('compliance', 'status');
        if (out === '') throw new Error(err);
        tasks = tasksIn(out);
        open = tasks
          .flatMap(({ findings }) => findings)
          .filter((one) => !staying.some((says) => says.test(one)));
        return open.length === 0 || open.some(isNew);
      }).catch((cause: unknown) => Promise.reject(new Error(`not mended:\n${open.join('\n')}`, { cause })));
      if (open.length === 0) return rounds;
      for (const { findings, commands } of tasks) {
        const fresh = findings.filter(isNew);
        for (const finding of fresh) this.#seen.add(finding);
        if (fresh.length === 0) continue;
        const named = [...this.nodes.keys()].filter((node) =>
          fresh.some((one) => one.includes(` ${node}: `)),
        );
        for (const command of commands) await this.#type(command, named.length > 0 ? named : ['osaka']);
      }
    }
  }

  /** @param nodes at whose hosts it is to be typed, unless it is one of taactl */
  async #type(printed: string, nodes: readonly string[]): Promise<void> {
    if (!printed.startsWith('taactl ')) {
      this.typed.push(...nodes.map((node) => `${node}: ${printed}`));
      await Promise.all(nodes.map((node) => this.#atHost(node, printed)));
      return;
    }
    this.typed.push(printed);
    const args = printed.split(' ').slice(1);
    await this.#order(
      args.map((word) => (word === 'FILE' ? this.at(this.#newDocument()) : (this.#values[word] ?? word))),
    );
  }

  /** @returns its name, which must stay text wherever it is shown */
  #newDocument(): string {
    const name = `<i>検査 済証 ${++this.#files}.txt`;
    writeFileSync(
      this.at(name),
      `Document ${this.#files}\n${'It was inspected, and found in order.\n'.repeat(5)}`,
    );
    return name;
  }

  #newPassphrase(file: string): string {
    writeFileSync(file, `${randomBytes(32).toString('base64')}\n`, { mode: 0o600 });
    return file;
  }

  async #order(args: readonly string[]): Promise<void> {
    const command = args.slice(0, 2).join(' ');
    if (command === 'compliance papers') {
      const list = await this.taactl(args.slice(0, args.indexOf('>')));
      const filled = () => `,administrator,${this.#values['DAY']},,${this.#newDocument()}\r\n`;
      writeFileSync(this.at('papers.csv'), list.replaceAll(',,,,\r\n', filled));
      return;
    }
    if (command === 'drill site-loss') return this.#loseSite(args);
    if (command === 'practice publish') this.isPublishing = true;
    const out = await this.taactl(args);
    if (command === 'practice export') this.isPublishing = false;
    if (command === 'register open') this.#values['NUMBER'] = /^entry +(\d+)/m.exec(out)?.[1] ?? '';
    if (command !== 'practice draft') return;
    const draft = args.at(-1) ?? '';
    for (const name of readdirSync(draft).map((one) => join(draft, one)))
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

  async #atHost(node: string, printed: string): Promise<void> {
    const { configuration } = this.node(node).options;
    if (printed === 'sudo systemctl reload taad') this.node(node).signal('SIGHUP');
    else if (printed === 'sudo systemctl restart taad') {
      await this.node(node).stop();
      await this.start(node);
      // Otherwise the test would wait a minute for the first report.
      this.node(node).signal('SIGHUP');
    } else if (printed.startsWith('sudo -u taad taad ')) {
      const own = { '/etc/taad/taad.yaml': configuration, BACKUP_DIR: this.backupOf(node) };
      const values: Record<string, string> = { ...this.#values, ...own };
      await this.taad(
        ...printed
          .split(' ')
          .slice(4)
          .map((word) => values[word] ?? word),
      );
    } else if (printed.includes('openssl pkcs8')) this.encryptKeys(node, configuration);
    else if (!/^sudoedit |urandom/.test(printed)) throw new Error(`nobody knows how to type ${printed}`);
  }

  /** The three lines that encrypt keys, without OpenSSL. test/medium/reporting/compliance/host-remedies.test.ts runs them in a shell. */
  encryptKeys(node: string, configuration: string): void {
    const passphraseFile = this.#newPassphrase(join(this.#places.elsewhere, `${node}.pass`));
    for (const name of ['tls', 'issuing', 'log']) {
      const file = join(dirname(configuration), 'keys', `${name}.key`);
      writeFileSync(file, protectKey(readKeyFile(file, null), readPassphrase(passphraseFile)));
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
