/**
 * Raises a note for each running TSA that used NTP lately, but has no NTP key for this node. A TSA discovers a new member by itself for
 * audits, but the TSA's chronyd does not. Without this note, the TSA would silently lose one source with each node that is replaced.
 */

import { CborReader } from '#base/cbor-reader.js';
import { DAY } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import { recordOf } from '#evidence/log/audit-records.js';
import type { FindRecords } from '#reporting/compliance/gather.js';
import type { DeviceCondition } from '#state-machine/audits/conditions.js';
import { conditionFactsOf, conditionOf } from '#state-machine/audits/device-condition.js';
import type { Device } from '#state-machine/model.js';
import { readNtpSummary } from '#state-machine/ntp.js';
import { retirementsIn } from '#state-machine/subscribers/retirement.js';
import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import type { NodeCore } from '../../core/node.js';

const PERIOD_MS = 10_000;
/** Longer than a holiday weekend. A TSA that has left NTP on purpose is noted for no longer than this. */
const LATELY_DAYS = 7;

/** A TSA that fails its audits counts as running, because it may fail for want of time. */
const NOT_RUNNING: readonly DeviceCondition[] = [
  'new',
  'silent',
  'stopped',
  'held',
  'suspended',
  'compromised',
];

export interface MissingKeysOptions {
  /** The name of this node, which serves NTP. */
  readonly name: string;
  readonly node: Pick<NodeCore, 'stateMachine' | 'clusterTimeNow' | 'impairments'>;
  /** Searches the log as it is now. */
  readonly find: FindRecords;
  readonly logger: Logger;
}

export class MissingNtpKeys {
  readonly #options: MissingKeysOptions;
  readonly #notes: CheckAlarm;
  readonly #timer = setInterval(() => void this.check(), PERIOD_MS);
  /** By device: the last NTP response of any node. Unit: TAI ns. */
  readonly #lastServed = new Map<string, bigint>();
  /** The records before this leaf have been read. */
  #nextLeaf = 0;
  #isChecking = false;

  constructor(options: MissingKeysOptions) {
    this.#options = options;
    this.#notes = new CheckAlarm('NTP_KEY_MISSING', options.logger, 'note');
  }

  /** Never rejects. */
  async check(): Promise<void> {
    const { name, node } = this.#options;
    // Earlier states do not say who has a key. The state of an impaired node may be behind.
    const isKnown = hasFeature(node.stateMachine.stateMachineVersion(), 'keyLife');
    if (!isKnown || node.impairments().length > 0 || this.#isChecking) return;
    const devices = this.#runningWithoutKey();
    this.#isChecking = true;
    // An index that cannot answer has a finding of its own, and the next check asks again.
    if (devices.length > 0) await this.#readNewRecords().catch(() => undefined);
    this.#isChecking = false;
    const since = node.clusterTimeNow - BigInt(LATELY_DAYS) * DAY;
    const takers = devices.filter(({ id }) => (this.#lastServed.get(id) ?? since) > since);
    this.#notes.updateAll(new Map(takers.map((device) => [device.id, describe(device, name)])));
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #runningWithoutKey(): readonly Device[] {
    const { stateMachine, clusterTimeNow } = this.#options.node;
    const keyed = new Set(stateMachine.expiry().ntpClientsOf(this.#options.name));
    const retirementOf = retirementsIn(stateMachine.interruptions());
    const isRunning = (device: Device): boolean =>
      !retirementOf(device).retired &&
      !NOT_RUNNING.includes(conditionOf(conditionFactsOf(stateMachine, device), clusterTimeNow));
    return stateMachine.devices().filter((device) => !keyed.has(device.id) && isRunning(device));
  }

  async #readNewRecords(): Promise<void> {
    const { node, find } = this.#options;
    // Each node writes one record a day for each device, and the period touches one more day than it is long.
    const members = node.stateMachine.membership().current.members.length;
    const limit = members * node.stateMachine.devices().length * (LATELY_DAYS + 1);
    for (const { index, leaf } of await find({
      filter: { type: 'ntpServed' },
      start: this.#nextLeaf,
      limit,
    })) {
      const { device, last } = readNtpSummary(new CborReader(recordOf(leaf) ?? new Map(), `leaf ${index}`));
      // A node that was down records its last day late.
      if (last > (this.#lastServed.get(device) ?? 0n)) this.#lastServed.set(device, last);
      this.#nextLeaf = index + 1;
    }
  }
}

const describe = ({ id, identity }: Device, node: string): string =>
  `${identity} takes its time by NTP, but has no key of ${node}; see taactl client show ${id}. ` +
  `If it should get time from ${node} too, run taactl client ntp-keys ${id}, and send the subscriber the new lines`;
