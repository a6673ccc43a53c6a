/**
 * The laboratory's honest TSA as a visitor reaches it: the small RFC 3161 server, behind the gate of a real agent. Both run in the
 * laboratory's process. The TSA takes its time from the agent, so it follows the cluster when the laboratory skips some days.
 */

import { createPrivateKey } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { stringify } from 'yaml';
import { Agent } from '../agent/agent.js';
import { readAgentConfig } from '../agent/config.js';
import { errorText } from '../agent/log.js';
import { versionFor } from '../authority/orders/index.js';
import { readWall } from '../clock/monotonic.js';
import { detailsOf, signAndSubmit } from '../operator/submit-order.js';
import { encodePem, pemContents } from '../pki/pem.js';
import type { TsaClient } from '../sdk/index.js';
import { NS_PER_S } from '../time/types.js';
import { encodeUnits } from '../verify/moment/units.js';
import type { LabCluster, RegisteredClient } from './lab-cluster.js';
import { startTimeStampServer, type TimeStampServer } from './rfc3161/server.js';
import { createUnit, type TimeStampingUnit } from './rfc3161/unit.js';

export class GatedTsa {
  /** Of the gate (TCP), and of the agent's NTP (UDP). */
  readonly #port: number;
  readonly #print: (line: string) => void;
  #server: TimeStampServer | null = null;
  #agent: Agent | null = null;

  constructor(port: number, print: (line: string) => void) {
    this.#port = port;
    this.#print = print;
  }

  /** Known before the start. */
  get url(): string {
    return `http://127.0.0.1:${this.#port}/`;
  }

  /** @param onClient is given the agent's SDK client before its first event */
  async start(
    cluster: LabCluster,
    device: RegisteredClient,
    onClient: (client: TsaClient) => void,
  ): Promise<void> {
    const directory = dirname(device.files.certificate);
    const unit = openUnit(directory, device.name);
    // Before the first audit, because a token is tied to the units that the audit before it names.
    await registerUnit(cluster, device.device, unit.certificate);
    this.#server = await startTimeStampServer({ unit, now: () => this.#now() });
    const file = join(directory, 'agent.yaml');
    const settings = {
      directory,
      genesis: cluster.files.genesisFile,
      certificate: device.files.certificate,
      key: device.files.key,
      endpoints: cluster.clientEndpoints(),
      clock: 'distributed',
      ntp: `127.0.0.1:${this.#port}`,
      gate: { listen: `127.0.0.1:${this.#port}`, tsa: this.#server.url },
    };
    writeFileSync(file, stringify(settings));
    this.#agent = new Agent(readAgentConfig(file), {
      // The laboratory prints the audits itself.
      log: () => undefined,
      fatal: (error) => this.#print(`the agent of ${device.name} has failed: ${errorText(error)}`),
    });
    onClient(this.#agent.client);
    await this.#agent.startThreads();
  }

  /** Sends a time-stamp request through the gate, as a visitor would. */
  async ask(request: Uint8Array, signal: AbortSignal): Promise<Uint8Array> {
    const headers = { 'content-type': 'application/timestamp-query' };
    const response = await fetch(this.url, { method: 'POST', headers, body: request, signal });
    return new Uint8Array(await response.arrayBuffer());
  }

  async close(): Promise<void> {
    await this.#agent?.stop();
    await this.#server?.close();
  }

  /** POSIX nanoseconds. Without distributed time the gate is closed, and lets no token out. */
  #now(): bigint {
    const time = this.#agent?.client.now();
    if (time === undefined || time.state === 'unsynchronised') return readWall();
    return time.best - BigInt(time.taiMinusUtc) * NS_PER_S;
  }
}

/** The unit of an earlier run, or a new one. Its key is stored unencrypted, like all keys of a laboratory. */
function openUnit(directory: string, name: string): TimeStampingUnit {
  const path = (file: string): string => join(directory, file);
  if (!existsSync(path('unit.crt'))) {
    const { root, certificate, key } = createUnit(`${name} of the laboratory`);
    writeFileSync(path('unit.key'), key.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 });
    writeFileSync(path('unit-root.crt'), encodePem('CERTIFICATE', root));
    writeFileSync(path('unit.crt'), encodePem('CERTIFICATE', certificate));
  }
  const certificateIn = (file: string): Uint8Array =>
    pemContents(readFileSync(path(file), 'utf8'), 'CERTIFICATE')[0] as Uint8Array;
  return {
    root: certificateIn('unit-root.crt'),
    certificate: certificateIn('unit.crt'),
    key: createPrivateKey(readFileSync(path('unit.key'))),
  };
}

/** Leaves the units of an earlier run as they are. A laboratory that an old release made may not know the order. */
async function registerUnit(cluster: LabCluster, device: string, certificate: Uint8Array): Promise<void> {
  const { operator, files } = cluster;
  const details = detailsOf(encodeUnits([certificate]));
  const order = { command: 'registerUnits', device, replaces: null, details: details.hash } as const;
  const { value: status } = await cluster.status();
  const { value } = await operator.call('ListClients', {});
  const hasUnits = value.clients.some((client) => client.device === device && client.units.length > 0);
  if (!hasUnits && status.stateMachineVersion >= versionFor(order))
    await signAndSubmit(operator, files.administrator, order, details);
}
