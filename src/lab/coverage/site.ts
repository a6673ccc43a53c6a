/** The web server on which the laboratory publishes the page and the evidence of its honest TSA, and the sample document. */

import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { coverageChoices } from '#operations/auditor/coverage/records.js';
import { versionFor } from '#state-machine/orders/index.js';
import { nodeVerifier } from '#base/crypto.js';
import { selectDevice } from '#operations/cluster-client/device-lookup.js';
import { LogReader } from '#operations/cluster-client/log-reader.js';
import { publishCoverage, type PublishedCoverage } from '#operations/procedures/coverage-publication.js';
import { verifyGenesis } from '#evidence/genesis.js';
import type { LabCluster } from '../lab-cluster.js';
import { SAMPLE_PDF } from '../rfc3161/sample-pdf.js';

type Reply = readonly [status: number, type: string, body: Uint8Array | string];

const plainReply = (status: number, text: string): Reply => [
  status,
  'text/plain; charset=utf-8',
  `${text}\n`,
];

export class LabSite {
  readonly #cluster: LabCluster;
  readonly #port: number;
  readonly #tsa: string;
  readonly #server = createServer((request, response) => {
    void this.#reply(request)
      .catch(() =>
        plainReply(
          404,
          'The laboratory has not written this file yet. Try again when its nodes and its TSA run.',
        ),
      )
      .then(([status, type, body]) =>
        response.writeHead(status, { 'content-type': type, 'cache-control': 'no-store' }).end(body),
      );
  });
  #publishing: Promise<unknown> = Promise.resolve();

  /** @param tsa the name of the device */
  constructor(cluster: LabCluster, port: number, tsa: string) {
    this.#cluster = cluster;
    this.#port = port;
    this.#tsa = tsa;
  }

  /** Known before the start. */
  get url(): string {
    return `http://127.0.0.1:${this.#port}/`;
  }

  /** Opts the TSA in, unless a choice is on record or an old release made the laboratory. */
  async start(): Promise<void> {
    const cluster = this.#cluster;
    const { operator } = cluster;
    await once(this.#server.listen(this.#port, '127.0.0.1'), 'listening');
    const { clients } = (await cluster.retry(() => operator.call('ListClients', {}))).value;
    const { device, recordingKeys } = selectDevice(clients, this.#tsa);
    const order = {
      command: 'setCoverage',
      device,
      choice: 'public',
      reason: 'the laboratory shows it',
    } as const;
    const { stateMachineVersion } = (await cluster.retry(() => cluster.status())).value;
    if (stateMachineVersion < versionFor(order)) return;
    if ((await cluster.retry(() => coverageChoices(new LogReader(operator)))).has(device)) return;
    if (recordingKeys.length > 0) await cluster.order({ ...order, command: 'setListPublication' });
    await cluster.order(order);
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  /** Does what the timer of a real TAA does. @returns null if the TSA has not opted in */
  async publish(): Promise<PublishedCoverage | null> {
    const { operator, files } = this.#cluster;
    const { genesis } = verifyGenesis(files.genesis, nodeVerifier);
    const site = { directory: this.#path('public'), genesis, genesisFile: files.genesis };
    // Two runs at once would write the same temporary files.
    const run = this.#publishing.then(() => publishCoverage(operator.forTask(), site));
    this.#publishing = run.catch(() => undefined);
    return (await run).published.find(({ name }) => name === this.#tsa) ?? null;
  }

  #path(...names: readonly string[]): string {
    return join(this.#cluster.files.plan.directory, ...names);
  }

  async #reply({ url = '' }: IncomingMessage): Promise<Reply> {
    if (url === `/${SAMPLE_PDF}`) return [200, 'application/pdf', await readFile(this.#path(SAMPLE_PDF))];
    if (/^\/d-\w+\.[\dT-]+\.tokens$/.test(url))
      return [200, 'application/octet-stream', await readFile(this.#path('public', url))];
    const evidence = `${this.#tsa}.evidence`;
    if (url !== '/' && url !== `/${evidence}`)
      return plainReply(404, `This server has only /, /${evidence}, its token lists and /${SAMPLE_PDF}.`);
    // Without the nodes, the files of the last run are served.
    await this.publish().catch(() => null);
    return url === '/'
      ? [200, 'text/html; charset=utf-8', await readFile(this.#path('public', `${this.#tsa}.html`))]
      : [200, 'application/octet-stream', await readFile(this.#path('public', evidence))];
  }
}
