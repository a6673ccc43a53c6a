/**
 * How the audited devices stood according to the log, followed leaf by leaf: from version 6 on each measurement repeats it
 * (src/authority/audits/standing.ts), and evidence about a moment rests on that alone.
 */

import { readStanding, type RecordedStanding } from '../../verify/log/audit-records.js';
import { equalBytes } from '../../base/bytes.js';
import type { CborMap } from '../../base/cbor.js';
import type { Genesis } from '../../verify/genesis.js';

const born: RecordedStanding = { lastFailure: 0, restrictions: 0, units: null };
const restrictions: ReadonlySet<string> = new Set(['stopOrder', 'stopRelease']);
const restrictingChanges: ReadonlySet<unknown> = new Set(['suspended', 'compromised']);

export class StandingsInLog {
  readonly #standings = new Map<string, RecordedStanding>();
  #version: number;

  constructor({ stateMachineVersion }: Genesis) {
    this.#version = stateMachineVersion ?? 1;
  }

  /** Only in a log without missing leaves. @returns what is wrong with this record, or null */
  inspect(type: string, record: CborMap): string | null {
    const version = record.get('version');
    if (type === 'versionRaised' && typeof version === 'number') this.#version = version;
    const device = record.get('device');
    if (this.#version < 6 || typeof device !== 'string') return null;
    const standing = this.#standings.get(device) ?? born;
    if (type === 'measurement') return this.#measured(device, standing, record);
    if (type === 'units') {
      const units = record.get('details');
      this.#standings.set(device, { ...standing, units: units instanceof Uint8Array ? units : null });
    }
    if (!restrictions.has(type) && !(type === 'credential' && restrictingChanges.has(record.get('change'))))
      return null;
    const next = standing.restrictions + 1;
    this.#standings.set(device, { ...standing, restrictions: next });
    return record.get('restriction') === next
      ? null
      : `the ${type} is restriction ${next} of ${device}, and says otherwise`;
  }

  #measured(device: string, standing: RecordedStanding, record: CborMap): string | null {
    const said = readStanding(record);
    const judgement = record.get('judgement');
    const sequence = record.get('sequence');
    if (judgement instanceof Map && judgement.get('verdict') === 'fail' && typeof sequence === 'number')
      this.#standings.set(device, { ...standing, lastFailure: sequence });
    return said !== null && isSame(said, standing)
      ? null
      : `the measurement says otherwise than the log how ${device} stood: failures, restrictions or units`;
  }
}

const isSame = (a: RecordedStanding, b: RecordedStanding): boolean =>
  a.lastFailure === b.lastFailure &&
  a.restrictions === b.restrictions &&
  equalBytes(a.units ?? new Uint8Array(0), b.units ?? new Uint8Array(0));
