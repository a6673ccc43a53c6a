/** Reads the log outwards from a moment, and collects the records of one device until the audits around the moment are found. */

import { commonOf } from '#state-machine/records/index.js';
import { DAY, HOUR, type TaiInterval } from '#base/time/types.js';
import { readSignedData } from '#evidence/certificate/cms.js';
import { decodeStatement, type TimeAuditStatement } from '#evidence/certificate/statement.js';
import {
  certificateIn,
  measurementIn,
  type CertificateRecord,
  type MeasurementRecord,
} from '#evidence/log/audit-records.js';
import {
  auditsAround,
  auditsOfUnit,
  reachOf,
  type AuditsAround,
  type DatedAudit,
} from '#evidence/moment/audits.js';
import { restrictionKindOf, STOPS_SETTLE_AFTER } from '#evidence/moment/restriction.js';
import { needsLaterRecord } from '#evidence/moment/frozen-time.js';
import {
  readLapse,
  readDeviceState,
  type Lapse,
  type DeviceStateRecord,
} from '#evidence/moment/device-state.js';
import { recordingKeysIn } from '#evidence/token-lists.js';
import type { DecodedLeaf, DeviceSearch } from './device-search.js';
import type { CertifiedAudit, WithLeafIndex } from './receipt.js';

export interface FoundAudit extends DatedAudit {
  readonly records: CertifiedAudit;
  readonly statement: TimeAuditStatement;
}

export interface FoundDeviceState extends DeviceStateRecord {
  readonly lapse: Lapse | null;
}

/** Audits are certified or voided within minutes. */
const CERTIFIED_WITHIN = HOUR;
/** A standby host may be off for years. After this time its daily record answers for it, and its audits are not sought. */
const LONG_LAPSE = 3n * DAY;

/** The device's first measurement in a range, or else its first `standing` record. Older verifiers are settled only by a measurement. */
export async function findSettlement(
  search: DeviceSearch,
  start: number,
  end: number,
): Promise<DeviceStateRecord | null> {
  let first: DeviceStateRecord | null = null;
  for await (const { index, record } of search.records({ start, end, isSatisfied: () => first !== null })) {
    const deviceState = commonOf(record).device === search.device ? readDeviceState(record, index) : null;
    if (deviceState !== null && commonOf(record).type === 'measurement') return deviceState;
    first ??= deviceState;
  }
  return first;
}

export const statementIn = (certificate: Uint8Array): TimeAuditStatement =>
  decodeStatement(readSignedData(certificate).content);

export interface DatedLeaf {
  readonly leaf: number;
  /** Cluster time of its record. */
  readonly time: bigint;
}

export class BracketSearch {
  readonly device: string;
  readonly moment: TaiInterval;
  /** Sorted by audit number. */
  readonly audits: FoundAudit[] = [];
  /** In the order of the log, once `read` has ended. */
  readonly deviceStates: FoundDeviceState[] = [];
  /** Leaves of failed audits, of stops, releases and changes of keys, and of acknowledged stops. */
  readonly failures: number[] = [];
  readonly restrictions: number[] = [];
  readonly acknowledgements: DatedLeaf[] = [];
  /** Those restrictions whose records do not show that cluster time was running. */
  readonly undated: DatedLeaf[] = [];
  hasRecordingUnit = false;
  readonly #isSigner: ((key: Uint8Array) => boolean) | null;
  readonly #readStatement: typeof statementIn;
  /** Keyed by the leaf of the measurement. */
  readonly #certificates = new Map<number, WithLeafIndex<CertificateRecord>>();
  readonly #passes = new Map<number, WithLeafIndex<MeasurementRecord>>();
  /** The highest number of an audit so far. */
  #newest = 0;

  /**
   * @param isSigner whether a key signed the token; null without a token
   * @param readStatement `statementIn`, which may remember its results
   */
  constructor(
    device: string,
    moment: TaiInterval,
    isSigner: ((key: Uint8Array) => boolean) | null,
    readStatement: typeof statementIn,
  ) {
    this.#readStatement = readStatement;
    this.device = device;
    this.moment = moment;
    this.#isSigner = isSigner;
  }

  /** The audits around the moment, whichever unit they measured. */
  get nearest(): AuditsAround<FoundAudit> {
    return auditsAround(this.audits, this.moment);
  }

  /** The audits on which a yes would rest. */
  get chosen(): AuditsAround<FoundAudit> {
    const choices = this.#isSigner === null ? [] : auditsOfUnit(this.audits, this.moment, this.#isSigner);
    const isNear = ({ before, after }: AuditsAround<FoundAudit>): boolean =>
      before !== null &&
      after !== null &&
      after.measured.earliest - before.measured.latest <= reachOf(before);
    return choices.find(isNear) ?? this.nearest;
  }

  /** @param start the first leaf of the moment @param lastSequence no certificate can follow long after this audit */
  async read(search: DeviceSearch, start: number, size: number, lastSequence: number): Promise<void> {
    const { device, moment } = this;
    for await (const leaf of search.records({ start: 0, end: start, newest: true })) {
      if (commonOf(leaf.record).device !== device) continue;
      if (this.#take(leaf) && this.nearest.inForce !== null && this.#hasUnit('before')) break;
      if (this.#isLongLapse(leaf) || commonOf(leaf.record).type === 'registration') break;
    }
    this.deviceStates.reverse();
    const isSatisfied = (): boolean =>
      this.#isPastLastAudit(lastSequence) ||
      (this.deviceStates.at(-1)?.time ?? 0n) > moment.latest + STOPS_SETTLE_AFTER;
    for await (const leaf of search.records({ start, end: size, isSatisfied })) {
      if (
        commonOf(leaf.record).device === device &&
        ((this.#take(leaf) && this.#hasUnit('after')) || this.#isLongLapse(leaf))
      )
        break;
      if (
        this.#isPastLastAudit(lastSequence) &&
        (commonOf(leaf.record).time ?? 0n) > moment.latest + CERTIFIED_WITHIN
      )
        break;
    }
  }

  #isPastLastAudit(lastSequence: number): boolean {
    // From version 8 on, a `standing` record follows the last audit within a day.
    const last = this.deviceStates.at(-1);
    const awaitsDeviceState = last?.changes != null && last.time < this.moment.latest;
    return this.#newest >= lastSequence && !awaitsDeviceState;
  }

  /** Whether this side of the moment has an audit of the token's unit, or one so far away that none can count any more. */
  #hasUnit(side: 'before' | 'after'): boolean {
    const { earliest, latest } = this.moment;
    const ending = this.audits.filter((audit) => {
      const key = audit.tokenAudit?.unitKey;
      const isFar =
        audit.measured.latest < earliest - reachOf(audit) ||
        audit.measured.earliest > latest + reachOf(audit);
      return key == null || isFar || this.#isSigner?.(key) !== false;
    });
    return auditsAround(ending, this.moment)[side] !== null;
  }

  #isLongLapse({ record }: DecodedLeaf): boolean {
    const lapse = commonOf(record).type === 'standing' && !record.has('changed') ? readLapse(record) : null;
    return lapse !== null && lapse.since < this.moment.earliest && lapse.until - lapse.since > LONG_LAPSE;
  }

  /** @returns whether this leaf completes the two records of a certified audit */
  #take({ index, record }: DecodedLeaf): boolean {
    const { type = '', time = 0n } = commonOf(record);
    const deviceState = readDeviceState(record, index);
    if (deviceState !== null) this.deviceStates.push({ ...deviceState, lapse: readLapse(record) });
    this.hasRecordingUnit ||= deviceState !== null && recordingKeysIn(record).length > 0;
    if (type === 'stopAcknowledgement') this.acknowledgements.push({ leaf: index, time });
    if (restrictionKindOf(record) !== undefined) {
      this.restrictions.push(index);
      if (needsLaterRecord(record)) this.undated.push({ leaf: index, time });
    }
    const measured = type === 'measurement' ? measurementIn(record) : null;
    const issued = type === 'certificate' ? certificateIn(record) : null;
    if (measured !== null) {
      this.#newest = Math.max(this.#newest, measured.sequence);
      if (measured.judgement.verdict === 'fail') this.failures.push(index);
      if (measured.judgement.verdict === 'pass') this.#passes.set(index, { ...measured, index });
    }
    if (issued !== null) this.#certificates.set(issued.measurement, { ...issued, index });
    return this.#complete(issued?.measurement ?? index);
  }

  #complete(measurement: number): boolean {
    const measured = this.#passes.get(measurement);
    const issued = this.#certificates.get(measurement);
    if (measured === undefined || issued === undefined) return false;
    const statement = this.#readStatement(issued.der);
    const { sequence, tokenAudit } = measured;
    this.audits.push({
      records: { measured, issued },
      statement,
      sequence,
      tokenAudit,
      number: issued.number,
      measured: statement.measuredAt,
      recorded: measured.time ?? statement.measuredAt.latest,
      issued: issued.time ?? 0n,
    });
    this.audits.sort((a, b) => a.sequence - b.sequence);
    return true;
  }
}
