/**
 * Tracks each device's state (last failure, restrictions and units) through the log. From state machine version 6 on, each measurement repeats that
 * state (src/state-machine/audits/device-state.ts), and evidence about a moment relies on that copy alone.
 */

import { hasFeature } from '#evidence/features.js';
import { readDeviceHistory, type RecordedDeviceHistory } from '#evidence/log/audit-records.js';
import { equalBytes } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import type { Genesis } from '#evidence/genesis.js';
import { LeasesAndGroupsInLog } from './leases-and-groups.js';
import { commonOf, fieldsOf } from '#state-machine/records/index.js';
import { TokenListsInLog } from './token-lists.js';

const initialHistory: RecordedDeviceHistory = { lastFailure: 0, restrictions: 0, units: null };
const restrictions: ReadonlySet<string> = new Set(['stopOrder', 'stopRelease']);
const restrictingChanges: ReadonlySet<unknown> = new Set(['suspended', 'compromised']);

export class DeviceHistoriesInLog {
  private readonly histories = new Map<string, RecordedDeviceHistory>();
  private readonly leasesAndGroups = new LeasesAndGroupsInLog();
  private readonly tokenLists = new TokenListsInLog();
  private version: number;

  constructor({ stateMachineVersion }: Genesis) {
    this.version = stateMachineVersion ?? 1;
  }

  /** Call this only for a log without missing leaves. @returns what is wrong with this record, or null */
  inspect(type: string, record: CborMap): string | null {
    if (type === 'versionRaised') this.version = fieldsOf(type, record).version ?? this.version;
    const { device } = commonOf(record);
    if (!hasFeature(this.version, 'standing') || device === undefined) return null;
    const fault = hasFeature(this.version, 'standingRecords')
      ? this.leasesAndGroups.inspect(type, device, record)
      : null;
    if (type === 'certificate' && hasFeature(this.version, 'outageGrace')) this.tokenLists.certified(record);
    const leaseEnd = this.leasesAndGroups.leaseEndOf(device);
    const listFault = this.tokenLists.inspect(type, device, record, leaseEnd, this.version);
    return this.#follow(type, device, record) ?? fault ?? listFault;
  }

  #follow(type: string, device: string, record: CborMap): string | null {
    const history = this.histories.get(device) ?? initialHistory;
    if (type === 'measurement' || type === 'standing') return this.#measured(device, history, record);
    if (type === 'units') {
      this.histories.set(device, { ...history, units: fieldsOf(type, record).details ?? null });
    }
    if (
      !restrictions.has(type) &&
      !(type === 'credential' && restrictingChanges.has(fieldsOf(type, record).change))
    )
      return null;
    const next = history.restrictions + 1;
    this.histories.set(device, { ...history, restrictions: next });
    return fieldsOf('stopOrder', record).restriction === next
      ? null
      : `this ${type} record is restriction ${next} of ${device}, but does not state that number`;
  }

  #measured(device: string, history: RecordedDeviceHistory, record: CborMap): string | null {
    const said = readDeviceHistory(record);
    const { judgement, sequence, restriction } = fieldsOf('measurement', record);
    const lastFailure = judgement?.verdict === 'fail' ? sequence : undefined;
    if (lastFailure !== undefined || restriction !== undefined)
      this.histories.set(device, {
        ...history,
        lastFailure: lastFailure ?? history.lastFailure,
        restrictions: restriction ?? history.restrictions,
      });
    if (restriction !== undefined && (restriction !== history.restrictions + 1 || !record.has('tokenAudit')))
      return `the measurement is not restriction ${restriction} of ${device}, as it says`;
    return said !== null && isSame(said, history)
      ? null
      : `the failures, restrictions or units of ${device} in this ${commonOf(record).type} record differ from the earlier records`;
  }
}

const isSame = (a: RecordedDeviceHistory, b: RecordedDeviceHistory): boolean =>
  a.lastFailure === b.lastFailure &&
  a.restrictions === b.restrictions &&
  equalBytes(a.units ?? new Uint8Array(0), b.units ?? new Uint8Array(0));
