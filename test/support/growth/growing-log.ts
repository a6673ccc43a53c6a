/**
 * Starts a real cluster whose log a test lengthens, to measure later reads of a few fixed items: a TSA that has left, its token and its
 * certificate, a document, and an incident. Filler records stand for the audits of all other TSAs.
 */

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Server } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { sha256 } from '#base/crypto.js';
import { NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import type { CertificateHolder, NodePorts } from '#lab/cluster-files.js';
import { LabCluster, type LabClusterOptions } from '#lab/lab-cluster.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { encodePem } from '#platform/pki/pem.js';
import { REMEMBERED_AUDITS } from '#state-machine/state.js';
import { appendAudits } from '../cluster/appender.js';
import { commandLine, connection } from '../cluster/command-line.js';
import { until } from '../cluster/until.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import { askFirstAt } from '#operations/cluster-client/log/cluster-log.js';

/** Generous limits, so that a busy machine still passes its audits. */
const AUDIT_POLICY = { interval: NS_PER_S, lease: 15n * NS_PER_S, maxDelay: 400n * NS_PER_MS };

/** The index of a month takes minutes. */
const INDEX_TIMEOUT_MS = 1_800_000;

export class GrowingLog {
  readonly cluster: LabCluster;
  /** The node that answers every read. */
  readonly node: string;
  /** What that node has sent through `ports`. */
  bytes = 0;
  /** The values of the `$WORDS` in a command line. */
  readonly words = new Map<string, string>();
  readonly #counters = { administration: this.#counter('administration'), clients: this.#counter('clients') };
  #audits = 0;
  #outputs = 0;

  private constructor(cluster: LabCluster) {
    this.cluster = cluster;
    this.node = cluster.names[0] as string;
  }

  #counter(listener: keyof NodePorts): Server {
    return createServer({ noDelay: true }, (client) => {
      const node = connect({ port: this.directPorts[listener], host: '127.0.0.1', noDelay: true });
      node.on('data', ({ length }: Buffer) => (this.bytes += length));
      pipeline(client, node, client, () => undefined);
    });
  }

  static async run(
    options: Omit<LabClusterOptions, 'policy'>,
    work: (log: GrowingLog) => Promise<void>,
  ): Promise<void> {
    const policy = new Map([['audit', new Map(Object.entries(AUDIT_POLICY))]]);
    const cluster = await LabCluster.prepare({ sites: ['tokyo', 'osaka'], policy, ...options });
    const log = new GrowingLog(cluster);
    try {
      for (const counter of Object.values(log.#counters))
        await once(counter.listen(0, '127.0.0.1'), 'listening');
      await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
      await log.#begin();
      await work(log);
    } finally {
      for (const counter of Object.values(log.#counters)) counter.close();
      await cluster.close();
    }
  }

  get ports(): Pick<NodePorts, 'administration' | 'clients'> {
    const portOf = (counter: Server): number => (counter.address() as AddressInfo).port;
    return { administration: portOf(this.#counters.administration), clients: portOf(this.#counters.clients) };
  }

  get directPorts(): NodePorts {
    return this.cluster.ports.get(this.node) as NodePorts;
  }

  path(name: string): string {
    return join(this.cluster.files.plan.directory, name);
  }

  /** Replaces each `$WORD`. `$OUT` is a new path each time. */
  expand(text: string): string {
    this.words.set('OUT', this.path(`out-${this.#outputs++}`));
    return text.replaceAll(/\$([A-Z]+)/g, (all, word: string) => this.words.get(word) ?? all);
  }

  /** The arguments of `taactl` for a command line of `holder`. */
  argumentsOf(
    line: string,
    { holder = this.cluster.files.administrator, port = this.ports.administration } = {},
  ): readonly string[] {
    const { genesisFile } = this.cluster.files;
    // Only this command insists on the address of every member.
    const others = line.startsWith('service page') ? this.cluster.ports : [];
    return [
      ...line.split(' ').map((word) => this.expand(word)),
      ...connection(
        holder,
        new Map<string, { administration: number }>([
          ...others,
          [this.node, { ...this.ports, administration: port }],
        ]),
      ),
      ...['--genesis', genesisFile],
    ];
  }

  /** Resolves when the log has the records of so many audits, and the index covers them. */
  async growTo(audits: number): Promise<void> {
    await appendAudits(this.cluster, audits - this.#audits);
    this.#audits = audits;
    await this.untilIndexed();
  }

  untilIndexed(node = this.node): Promise<void> {
    return until(
      'the index',
      () =>
        this.cluster.ask(node, async (asked) => {
          const reader = openLog(asked);
          const { size } = await reader.checkpoint(await reader.size());
          return (await askFirstAt(asked, 1n, size)) !== null;
        }),
      INDEX_TIMEOUT_MS,
    );
  }

  async #type(line: string): Promise<string> {
    const { code, out, err } = await commandLine(this.cluster)(
      ...line.split(' ').map((word) => this.expand(word)),
    );
    if (code !== 0) throw new Error(`${line}: ${out}${err}`);
    return out;
  }

  async #begin(): Promise<void> {
    const { cluster, words } = this;
    words.set('DIR', this.path('.')).set('SINCE', new Date().toISOString());
    const holder = await cluster.register('left');
    const unit = createUnit('Example TSA');
    writeFileSync(this.path('unit.crt'), encodePem('CERTIFICATE', unit.certificate));
    await this.#type('client add-unit left $DIR/unit.crt');
    let certificates = 0;
    const tsa = cluster.connectTsa(holder, { auditEveryNs: 100n * NS_PER_MS, clock: cluster.hostClock() });
    tsa.on('error', () => undefined);
    tsa.on('certificate', ({ sequence }) => ++certificates === 3 && words.set('AUDIT', String(sequence)));
    try {
      await until('audits before the token', () => certificates > 12);
      const request = encodeTimeStampRequest({ digest: sha256(Buffer.from('contract')), nonce: 1n });
      const token = answerTimeStampRequest(request, unit, BigInt(Date.now()) * NS_PER_MS);
      words.set('AT', new Date().toISOString()).set('TOKEN', Buffer.from(token).toString('base64'));
      writeFileSync(this.path('contract.txt'), 'contract');
      writeFileSync(this.path('contract.tsr'), token);
      await until('the nodes to forget those audits', () => certificates > 24 + REMEMBERED_AUDITS);
    } finally {
      await tsa.close();
    }
    await this.#type('cert get left $AUDIT --out $DIR/audit');
    words.set('DEVICE', holder.device).set('UNTIL', new Date().toISOString());
  }

  /** A person of the subscriber that `addPapers` describes. */
  async addCustomer(): Promise<CertificateHolder> {
    const holder = this.cluster.files.enrol('subscriber', 'customer');
    await this.#type(`person register ${holder.files.certificate} --subscriber $SUBSCRIBER`);
    return holder;
  }

  /** Gives the commands that show one entry, doubt, notice or document something to show. */
  async addPapers(): Promise<void> {
    const { words, cluster } = this;
    const { clients } = (await cluster.operator.call('ListClients', {})).value;
    words.set('SUBSCRIBER', clients[0]?.subscriber ?? '');
    await this.#type('subscriber set $SUBSCRIBER --name Example --language en --email tsa@example.jp');
    await this.#type('register open incident --title Outage');
    await this.#type('doubt add --device left --since $SINCE --until $SINCE --reason test');
    const firstNumber = async (line: string): Promise<string> =>
      /^\s*(\d+) /m.exec(await this.#type(line))?.[1] ?? '';
    words.set('DOUBT', await firstNumber('doubt list'));
    words.set('NOTICE', await firstNumber('notice list --subscriber $SUBSCRIBER'));
    const added = await this.#type('document add $DIR/contract.txt --output json');
    words.set('DOCUMENT', /[0-9a-f]{64}/.exec(added)?.[0] ?? '');
    await this.#type('practice draft --out $DIR/policy');
  }
}
