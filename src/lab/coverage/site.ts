/** The laboratory's web server for its published evidence and the sample document. `/` is the verification page of the TSA whose clock is right. */

import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { coverageChoices } from '#operations/auditor/coverage/records.js';
import { versionFor } from '#state-machine/orders/index.js';
import { nodeVerifier } from '#base/crypto.js';
import { fetchClients } from '#operations/cluster-client/answers.js';
import { selectDevice } from '#operations/cluster-client/device-lookup.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import { publishCoverage, type PublishedCoverage } from '#operations/procedures/coverage-publication.js';
import { isListFileName } from '#operations/procedures/list-publication.js';
import { MINUTE } from '#base/time/types.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { FOLDER_PAGE_NAME, INDEX_NAME, maxBytesOfPublished } from '#evidence/published/names.js';
import type { LabCluster } from '../lab-cluster.js';
import type { LabTime } from '../lab-time.js';
import { SAMPLE_PDF } from '../rfc3161/sample-pdf.js';

/** A real TAA publishes by a timer, and serves plain files. The laboratory publishes only for a visitor, and for a page at most this often. */
const PUBLISH_EVERY = MINUTE;
/** A run writes the page first, and then a list for every hour, which takes long after a skipped month. */
const MAX_WAIT_MS = 3_000;

type Reply = readonly [status: number, type: string, body: Uint8Array | string];

const plainReply = (status: number, text: string): Reply => [
  status,
  'text/plain; charset=utf-8',
  `${text}\n`,
];

export class LabSite {
  readonly #cluster: LabCluster;
  readonly #time: LabTime;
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
  /** In the laboratory's time, so that skipped days count. */
  #dueAt = 0n;
  #running = 0;

  /** @param tsa the name of the device */
  constructor(cluster: LabCluster, time: LabTime, port: number, tsa: string) {
    this.#cluster = cluster;
    this.#time = time;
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
    if ((await cluster.retry(() => coverageChoices(openLog(operator)))).has(device)) return;
    if (recordingKeys.length > 0) await cluster.order({ ...order, command: 'setListPublication' });
    await cluster.order(order);
    this.outdate();
  }

  async hasOptedIn(): Promise<boolean> {
    const cluster = this.#cluster;
    const { device } = selectDevice(await cluster.retry(() => fetchClients(cluster.operator)), this.#tsa);
    const choices = await cluster.retry(() => coverageChoices(openLog(cluster.operator)));
    return choices.get(device)?.isPublic === true;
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
    this.#dueAt = this.#time.now() + PUBLISH_EVERY;
    this.#running += 1;
    this.#publishing = run.catch(() => this.outdate()).finally(() => (this.#running -= 1));
    return (await run).published.find(({ name }) => name === this.#tsa) ?? null;
  }

  /** Has the next visit publish again. */
  outdate(): void {
    this.#dueAt = 0n;
  }

  #path(...names: readonly string[]): string {
    return join(this.#cluster.files.plan.directory, ...names);
  }

  /** Waits briefly for a run, or longer if it has yet to write the file. Without the nodes, the file is that of the last run. */
  async #published(name: string): Promise<Uint8Array> {
    const path = this.#path('public', name);
    do await Promise.race([this.#publishing, delay(MAX_WAIT_MS, null, { ref: false })]);
    while (this.#running > 0 && !existsSync(path));
    return readFile(path);
  }

  async #reply({ url = '' }: IncomingMessage): Promise<Reply> {
    if (url === `/${SAMPLE_PDF}`) return [200, 'application/pdf', await readFile(this.#path(SAMPLE_PDF))];
    const name = url === '/' ? `${this.#tsa}.html` : url.slice(1);
    const isPage = [FOLDER_PAGE_NAME, `${this.#tsa}.html`].includes(name);
    if (!isPage && maxBytesOfPublished(name) === null)
      return plainReply(404, `This server has only /, the published evidence and /${SAMPLE_PDF}.`);
    // A check begins with the index, and should see a doubt of a moment ago.
    if (name === INDEX_NAME) this.outdate();
    if (!isListFileName(name) && this.#running === 0 && this.#time.now() >= this.#dueAt)
      void this.publish().catch(() => null);
    return [
      200,
      isPage ? 'text/html; charset=utf-8' : 'application/octet-stream',
      await this.#published(name),
    ];
  }
}
