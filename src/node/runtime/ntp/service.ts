/**
 * A node's NTP service: it runs the NTP thread, hands out the devices' keys, and records a summary of each day's usage in the audit log.
 *
 * Usage is saved once a minute and at a clean stop, so a crash loses at most a minute of it. A crash between a summary's commit and
 * the next save records that summary twice; reports count it once.
 */

import { once } from 'node:events';
import { statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { Worker } from 'node:worker_threads';
import type { StateMachine } from '#state-machine/api.js';
import { MAX_NTP_SUMMARIES } from '#state-machine/ntp.js';
import type { ClockService } from '#clock/index.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import type { NodeCore } from '../../core/node.js';
import type { CommandResult } from '../../core/proposing/proposals.js';
import type { IssuedNtpKey } from '#rpc/backend.js';
import { ListenError } from '#rpc/listen-error.js';
import { posixNsFromTai, type LeapTable } from '#base/time/leap-table.js';
import { clockReason, DAY, NS_PER_S } from '#base/time/types.js';
import { firstVersionWith, hasFeature } from '#evidence/features.js';
import { personNamed } from '#evidence/members/people.js';
import type { HostPort } from '#platform/wire/host-port.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { operatorMessage } from '#platform/program/failure.js';
import { readNtpKeys, writeNtpKeys, type NtpKeyFile } from './key-file.js';
import { generateDeviceKey, type DeviceKey } from './keys.js';
import { decodeUsage, encodeUsage, NtpUsage } from './usage.js';
import { noCounts, type FromNtpWorker, type NtpWorkerData, type ToNtpWorker } from './worker-protocol.js';
import type { NodeWarning } from '#platform/wire/facts/findings.js';

const SAVE_MS = 60_000;
/** By then the NTP thread has reported the last responses of the day. */
const AFTER_MIDNIGHT = 3n * NS_PER_S;

export interface NtpServiceOptions {
  readonly listen: HostPort;
  readonly keys: NtpKeyFile;
  readonly usageFile: string;
  /** The devices to which, by the log, this node has given a key. */
  readonly clientsOnRecord: () => readonly string[];
  readonly node: Pick<NodeCore, 'clusterTimeNow' | 'impairments'> & {
    readonly stateMachine: Pick<StateMachine, 'device' | 'people' | 'stateMachineVersion'>;
    readonly nodeCommands: Pick<NodeCore['nodeCommands'], 'ntpKeyIssued' | 'ntpServed'>;
  };
  readonly clock: Pick<ClockService, 'reading' | 'shared' | 'leapTable'>;
  readonly logger: Logger;
}

export class NtpService {
  counts = noCounts();
  readonly #options: NtpServiceOptions;
  readonly #usage = new NtpUsage();
  /** Stands while devices get no time from this node. */
  readonly #outage: CheckAlarm;
  #keys: readonly DeviceKey[] = [];
  /** Why the key file could not be read; null once it is written anew. */
  #unreadable: string | null = null;
  /** What the NTP thread was last told. */
  #configured: { readonly keys: readonly DeviceKey[]; readonly table: LeapTable } | null = null;
  #worker: Worker | null = null;
  #port = 0;
  #isRecording = false;
  #isUnsaved = false;
  #savedAt = performance.now();
  /** Changes of the keys run one after the other, and so do writes of the usage. */
  #issuing: Promise<unknown> = Promise.resolve();
  #saving: Promise<void> = Promise.resolve();

  constructor(options: NtpServiceOptions) {
    this.#options = options;
    this.#outage = new CheckAlarm('NTP_FAILED', options.logger);
  }

  get warnings(): readonly NodeWarning[] {
    return this.#outage.warnings;
  }

  /** @throws ListenError */
  async start(): Promise<void> {
    const { listen, clock, keys, usageFile } = this.#options;
    this.#keys = await this.#load(
      keys.path,
      () => readNtpKeys(keys),
      (cause) => {
        this.#unreadable = `${cause}: no device gets time from this node; repair the file and restart. If the keys are lost, taactl client list names the devices that need new ones from taactl client ntp-keys`;
      },
    );
    this.#outage.update(this.#unreadable);
    const saved = await this.#load(
      usageFile,
      () => readFile(usageFile).then(decodeUsage),
      (cause) => this.#warn(`${cause}: its counts are lost`),
    );
    for (const usage of saved) this.#usage.add(usage);
    const workerData: NtpWorkerData = {
      listen,
      clock: { shared: clock.shared, table: clock.leapTable },
    };
    const worker = new Worker(new URL('./worker.js', import.meta.url), { workerData, name: 'taa-ntp' });
    worker.on('message', (message: FromNtpWorker) => this.#receive(message));
    await once(worker, 'message').catch((error: unknown) => {
      throw new ListenError('ntp', listen, error as Error);
    });
    worker.on('error', (error: Error) => {
      this.#worker = null;
      this.#outage.update(`the NTP thread failed: ${error.message}; restart the node`);
    });
    worker.on('exit', () => (this.#worker = null));
    this.#worker = worker;
    this.#configure();
  }

  /** The device's key, made if it has none. It is returned only after the log says who received it. @throws RpcError */
  issueKey(device: string, renew: boolean, identity: string): Promise<IssuedNtpKey> {
    const issued = this.#issuing.then(() => this.#issueKey(device, renew, identity));
    this.#issuing = issued.catch(() => undefined);
    return issued;
  }

  async close(): Promise<void> {
    const worker = this.#worker;
    if (worker !== null) {
      this.#post({ kind: 'stop' });
      await once(worker, 'exit').catch(() => undefined);
    }
    await this.#save();
  }

  async #issueKey(device: string, renew: boolean, identity: string): Promise<IssuedNtpKey> {
    const { node, listen } = this.#options;
    if (!hasFeature(node.stateMachine.stateMachineVersion(), 'ntpService'))
      throw new RpcError(
        'NTP_KEY_NOT_ISSUED',
        `NTP needs version ${firstVersionWith.ntpService} of the state machine; see taactl node list. Once every node runs this release, run taactl node raise-version ${firstVersionWith.ntpService}`,
      );
    // Admission has compared the key of a registered person, but lets others read with any certificate of the cluster's CA.
    if (personNamed(node.stateMachine.people(), identity.slice(identity.lastIndexOf('/') + 1)) === undefined)
      throw new RpcError(
        'CREDENTIAL_NOT_REGISTERED',
        `only a registered person gets NTP keys; see taactl person list. If ${identity} is missing there, have that person registered with taactl person register`,
      );
    const known = this.#keys.find((key) => key.device === device);
    const key = known === undefined || renew ? generateDeviceKey(device, this.#keys) : known;
    const fresh = key !== known;
    // The old key may be stolen, so it ends even if nothing can be committed.
    if (fresh && known !== undefined) await this.#storeKeys(this.#keys.filter((other) => other !== known));
    const result = await new Promise<CommandResult>((resolve) =>
      node.nodeCommands.ntpKeyIssued({ device, keyId: key.id, identity, fresh }, resolve),
    );
    if (result.status === 'refused') throw new RpcError('NTP_KEY_NOT_ISSUED', result.reason);
    if (result.status !== 'accepted') throw new RpcError('NO_QUORUM', 'the key could not be put on record');
    // Only now is the state known to be current, so only now are the keys of deregistered devices deleted.
    if (fresh) await this.#storeKeys([...this.#registeredKeys(), key]);
    return { host: listen.host, port: this.#port, keyId: key.id, key: key.secret };
  }

  async #storeKeys(keys: readonly DeviceKey[]): Promise<void> {
    const file = this.#options.keys;
    await writeNtpKeys(file, keys).catch((error: unknown) => {
      const remedy = 'name a file that the node can write in keys.ntpFile';
      throw new RpcError('NTP_KEY_NOT_ISSUED', `${file.path}: ${operatorMessage(error)}; ${remedy}`);
    });
    this.#keys = keys;
    this.#unreadable = null;
    this.#configure();
  }

  #registeredKeys(): readonly DeviceKey[] {
    const { stateMachine } = this.#options.node;
    return this.#keys.filter(({ device }) => stateMachine.device(device) !== undefined);
  }

  #configure(): void {
    const { node, clock } = this.#options;
    // What a removed node serves could not be put on record, and no peer checks its clock.
    const isRemoved = node.impairments().includes('NODE_REMOVED');
    const next = { keys: isRemoved ? [] : this.#registeredKeys(), table: clock.leapTable };
    const last = this.#configured;
    const isSame =
      last?.table === next.table &&
      last.keys.length === next.keys.length &&
      last.keys.every((key, at) => key === next.keys[at]);
    if (isSame || this.#worker === null) return;
    this.#configured = next;
    this.#post({ kind: 'configure', ...next });
  }

  #post(message: ToNtpWorker): void {
    this.#worker?.postMessage(message);
  }

  /** The NTP thread reports every second, which also drives the periodic work here. */
  #receive(message: FromNtpWorker): void {
    if (message.kind === 'listening') {
      this.#port = message.port;
      return;
    }
    this.counts = message.counts;
    for (const usage of message.usage) this.#usage.add(usage);
    this.#isUnsaved ||= message.usage.length > 0;
    this.#configure();
    // A new key is on record before it is stored, so the check waits for that.
    void this.#issuing.then(() => this.#checkKeys());
    this.#recordEndedDays();
    if (performance.now() - this.#savedAt >= SAVE_MS) void this.#save();
  }

  /** The key file is in no backup, and only the log tells a lost one from one that was never written. */
  #checkKeys(): void {
    const { node, keys, clientsOnRecord } = this.#options;
    // The state of a node that is behind may still hold devices whose keys were rightly deleted.
    if (this.#worker === null || this.#unreadable !== null || node.impairments().length > 0) return;
    const served = new Set(this.#keys.map(({ device }) => device));
    const [first, ...others] = clientsOnRecord().filter((device) => !served.has(device));
    const more = others.length === 0 ? '' : ` (and ${others.length} more)`;
    this.#outage.update(
      first === undefined
        ? null
        : `${keys.path} lacks the key of ${first}${more}, which gets no time from this node; see taactl client show ${first}. If it should get time here, run taactl client ntp-keys ${first}, and send out the new lines`,
    );
  }

  #recordEndedDays(): void {
    const { node, clock } = this.#options;
    const { state, earliest } = clock.reading();
    if (this.#isRecording || clockReason(state) !== null) return;
    const today = Number((posixNsFromTai(earliest, clock.leapTable) - AFTER_MIDNIGHT) / DAY);
    const ended = this.#usage.all
      .filter(({ day, last }) => day < today && last <= node.clusterTimeNow)
      .slice(0, MAX_NTP_SUMMARIES);
    if (ended.length === 0 || !hasFeature(node.stateMachine.stateMachineVersion(), 'ntpService')) return;
    this.#isRecording = true;
    node.nodeCommands.ntpServed(ended, ({ status }) => {
      this.#isRecording = false;
      // A refusal is a record too, and repeating the command would not change it.
      if (status !== 'accepted' && status !== 'refused') return;
      this.#usage.remove(ended);
      this.#isUnsaved = true;
      void this.#save();
    });
  }

  /** Never rejects. */
  #save(): Promise<void> {
    const { usageFile } = this.#options;
    this.#savedAt = performance.now();
    this.#saving = this.#saving.then(async () => {
      if (!this.#isUnsaved) return;
      this.#isUnsaved = false;
      await writeFileAtomically(usageFile, encodeUsage(this.#usage.all)).catch((error: unknown) => {
        this.#isUnsaved = true;
        this.#warn(`${usageFile} cannot be written: ${operatorMessage(error)}`);
      });
    });
    return this.#saving;
  }

  /** A damaged file of this optional service does not keep the node from starting. */
  async #load<T>(
    file: string,
    read: () => Promise<readonly T[]>,
    failed: (cause: string) => void,
  ): Promise<readonly T[]> {
    try {
      // A file in a directory that cannot be read is not a missing one.
      return statSync(file, { throwIfNoEntry: false }) === undefined ? [] : await read();
    } catch (error) {
      failed(`${file} cannot be used (${operatorMessage(error)})`);
      return [];
    }
  }

  #warn(message: string): void {
    this.#options.logger.notify({ severity: 'warning', code: 'NTP_FAILED', message });
  }
}
