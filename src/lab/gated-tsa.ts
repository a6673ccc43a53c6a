/**
 * Runs the laboratory's *honest* TSA, whose clock is right: a small RFC 3161 server behind the gate of a real agent. Server and agent run in
 * the laboratory's process. The TSA takes its time from the agent, so the TSA follows the cluster when the laboratory skips some days.
 */

import { createPrivateKey } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { stringify } from 'yaml';
import { Agent } from '#agent/agent.js';
import { readAgentConfig } from '#agent/config.js';
import { errorText } from '#agent/log.js';
import { versionFor } from '#state-machine/orders/index.js';
import { equalBytes } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { fetchUnits } from '#operations/operator/units.js';
import { clientOf } from '#operations/cluster-client/devices.js';
import { readWall } from '#clock/monotonic.js';
import { detailsOf } from '#operations/operator/submit-order.js';
import { pemContents } from '#base/pem.js';
import { encodePem } from '#platform/pki/pem.js';
import { requestDirectly } from './direct-request.js';
import { spkiOf } from '#platform/pki/signer.js';
import type { TsaClient } from '#sdk/index.js';
import { NS_PER_S } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import { encodeUnits } from '#evidence/moment/units.js';
import type { LabCluster, RegisteredClient } from './lab-cluster.js';
import { startTimeStampServer, type TimeStampServer } from './rfc3161/server.js';
import { createUnit, type TimeStampingUnit } from './rfc3161/unit.js';

interface StartedTsa {
  readonly device: RegisteredClient;
  readonly server: TimeStampServer;
  readonly agentFile: string;
  readonly onClient: (client: TsaClient) => void;
}

export class GatedTsa {
  readonly #cluster: LabCluster;
  /** Of the gate (TCP), and of the agent's NTP (UDP). */
  readonly #port: number;
  readonly #print: (line: string) => void;
  #started: StartedTsa | null = null;
  #agent: Agent | null = null;

  constructor(cluster: LabCluster, port: number, print: (line: string) => void) {
    this.#cluster = cluster;
    this.#port = port;
    this.#print = print;
  }

  /** Known before the start. */
  get url(): string {
    return `http://127.0.0.1:${this.#port}/`;
  }

  /** @param onClient is given the SDK client of each agent before its first event */
  async start(device: RegisteredClient, onClient: (client: TsaClient) => void): Promise<void> {
    const directory = dirname(device.files.certificate);
    const cluster = this.#cluster;
    const unit = openUnit(device);
    const client = await cluster.retry(() => clientOf(cluster.operator, device.device));
    // Before the first audit, because a token is tied to the units that the audit before it names.
    if (client.units.length === 0) await addUnit(cluster, device, unit, client.lastSequence === 0n);
    const server = await startTimeStampServer({ unit, now: () => this.now() });
    const agentFile = join(directory, 'agent.yaml');
    this.#started = { device, server, agentFile, onClient };
    const settings = {
      directory,
      genesis: cluster.files.genesisFile,
      certificate: device.files.certificate,
      key: device.files.key,
      endpoints: cluster.clientEndpoints(),
      clock: 'distributed',
      ntp: `127.0.0.1:${this.#port}`,
      gate: { listen: `127.0.0.1:${this.#port}`, tsa: server.url },
    };
    writeFileSync(agentFile, stringify(settings));
    await this.startAgent();
  }

  /** Starts the agent, also after `stopAgent`. A new agent has no time until the nodes tell it one. */
  async startAgent(): Promise<void> {
    const { device, agentFile, onClient } = this.#running;
    this.#agent = new Agent(readAgentConfig(agentFile), {
      // The laboratory prints the audits itself.
      log: () => undefined,
      fatal: (error) => this.#print(`the agent of ${device.name} has failed: ${errorText(error)}`),
    });
    onClient(this.#agent.client);
    await this.#agent.startThreads();
  }

  /** The agent first puts its last tokens on record. */
  async stopAgent(): Promise<void> {
    await this.#agent?.stop();
  }

  /** Sends a time-stamp request through the gate, as a visitor would. */
  async ask(request: Uint8Array, signal: AbortSignal): Promise<Uint8Array> {
    const headers = { 'content-type': 'application/timestamp-query' };
    const response = await requestDirectly(this.url, { method: 'POST', headers, body: request, signal });
    return new Uint8Array(response.body);
  }

  get #running(): StartedTsa {
    if (this.#started === null) throw new Error('the TSA has not started yet');
    return this.#started;
  }

  get unit(): TimeStampingUnit {
    return this.#running.server.unit;
  }

  /** False in a laboratory that an earlier release made. */
  async isRecording(): Promise<boolean> {
    const { recordingKeys } = await clientOf(this.#cluster.operator, this.#running.device.device);
    return recordingKeys.some((hash) => equalBytes(hash, sha256(spkiOf(this.unit.key))));
  }

  /** The old unit stays registered. @param audited resolves once an audit has named the new unit */
  async replaceUnit(audited: () => Promise<void>): Promise<void> {
    const { device, server } = this.#running;
    const unit = newUnit(device);
    await addUnit(this.#cluster, device, unit, true);
    await audited();
    saveUnit(device, unit);
    server.configure({ unit });
  }

  async close(): Promise<void> {
    await this.stopAgent();
    await this.#started?.server.close();
  }

  /** POSIX nanoseconds. Without distributed time the gate is closed, and lets no token out. */
  now(): bigint {
    const time = this.#agent?.client.now();
    if (time === undefined || time.state === 'unsynchronised') return readWall();
    return time.best - BigInt(time.taiMinusUtc) * NS_PER_S;
  }
}

const newUnit = ({ name }: RegisteredClient): TimeStampingUnit => createUnit(`${name} of the laboratory`);
const pathOf = ({ files }: RegisteredClient, file: string): string => join(dirname(files.certificate), file);

/** The key is stored unencrypted, like all keys of a laboratory. */
function saveUnit(device: RegisteredClient, { root, certificate, key }: TimeStampingUnit): void {
  writeFileSync(pathOf(device, 'unit.key'), key.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 });
  writeFileSync(pathOf(device, 'unit-root.crt'), encodePem('CERTIFICATE', root));
  writeFileSync(pathOf(device, 'unit.crt'), encodePem('CERTIFICATE', certificate));
}

/** The unit of an earlier run, or a new one. */
function openUnit(device: RegisteredClient): TimeStampingUnit {
  if (!existsSync(pathOf(device, 'unit.crt'))) saveUnit(device, newUnit(device));
  const certificateIn = (file: string): Uint8Array =>
    pemContents(readFileSync(pathOf(device, file), 'utf8'), 'CERTIFICATE')[0] as Uint8Array;
  return {
    root: certificateIn('unit-root.crt'),
    certificate: certificateIn('unit.crt'),
    key: createPrivateKey(readFileSync(pathOf(device, 'unit.key'))),
  };
}

/** Only a new key can begin to record its tokens. A laboratory that an old release made may know neither that nor the order. */
async function addUnit(
  cluster: LabCluster,
  { device }: RegisteredClient,
  { certificate, key }: TimeStampingUnit,
  isNew: boolean,
): Promise<void> {
  const version = (await cluster.retry(() => cluster.status())).value.stateMachineVersion;
  const current = (await cluster.retry(() => clientOf(cluster.operator, device))).units;
  const units = await cluster.retry(() => fetchUnits(cluster.access, current));
  const details = detailsOf(encodeUnits([...units, certificate]));
  const order = {
    command: 'registerUnits',
    device,
    replaces: current.length === 0 ? null : current,
    details: details.hash,
    recording: isNew && hasFeature(version, 'tokenLog') ? [sha256(spkiOf(key))] : undefined,
  } as const;
  if (version >= versionFor(order)) await cluster.order(order, details);
}
