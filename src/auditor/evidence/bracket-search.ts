/** Reads the log outwards from a moment, and collects the records of one device until the audits around the moment are found. */

import { commonOf } from '../../authority/records/index.js';
import type { CborMap } from '../../base/cbor.js';
import type { LogReader } from '../../client/log-reader.js';
import { DAY, HOUR, type TaiInterval } from '../../time/types.js';
import { readSignedData } from '../../verify/certificate/cms.js';
import { decodeStatement, type TimeAuditStatement } from '../../verify/certificate/statement.js';
import {
  certificateIn,
  measurementIn,
  recordOf,
  type CertificateRecord,
  type MeasurementRecord,
} from '../../verify/log/audit-records.js';
import {
  auditsAround,
  auditsOfUnit,
  reachOf,
  type AuditsAround,
  type DatedAudit,
} from '../../verify/moment/audits.js';
import { restrictionKindOf } from '../../verify/moment/restriction.js';
import { readLapse, readStanding, type Lapse, type Standing } from '../../verify/moment/standing.js';
import { pastRecords } from './history-queries.js';
import type { CertifiedAudit, LogSource, WithLeafIndex } from './receipt.js';

/** A log that may have a history index. */
export type SearchedLog = LogSource & Partial<Pick<LogReader, 'find'>>;

export interface FoundAudit extends DatedAudit {
  readonly records: CertifiedAudit;
  readonly statement: TimeAuditStatement;
}

export interface FoundStanding extends Standing {
  readonly lapse: Lapse | null;
}

interface DecodedLeaf {
  readonly index: number;
  readonly record: CborMap;
}

/** Leaves per read. */
const PAGE = 256;
/** Audits are certified or voided within minutes. */
const CERTIFIED_WITHIN = HOUR;
/** A standby host may be off for years. After this time its daily record answers for it, and its audits are not sought. */
const LONG_LAPSE = 3n * DAY;

/** The records in a range. After one page, a log with an index yields only those of the device, which may have been silent for long. */
async function* recordsNear(
  log: SearchedLog,
  device: string,
  range: { start: number; end: number },
  newest: boolean,
): AsyncGenerator<DecodedLeaf> {
  for (let { start, end } = range, isIndexed = false; start < end; isIndexed = log.find !== undefined) {
    let [from, to] = newest ? [Math.max(start, end - PAGE), end] : [start, Math.min(end, start + PAGE)];
    let page:
      | AsyncIterable<{ index: number; leaf: Uint8Array }>
      | readonly { index: number; leaf: Uint8Array }[];
    if (isIndexed) {
      page = await pastRecords(
        log,
        { filter: { device }, start, end, limit: PAGE / 8, newest },
        () => undefined,
      );
      [from, to] = [page[0]?.index ?? start, (page.at(-1)?.index ?? end) + 1];
    } else page = log.leaves(from, to);
    for await (const { index, leaf } of newest ? await reversed(page) : page)
      yield { index, record: recordOf(leaf) ?? new Map() };
    [start, end] = newest ? [start, from] : [to, end];
  }
}

async function reversed<T>(items: AsyncIterable<T> | Iterable<T>): Promise<readonly T[]> {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all.reverse();
}

/** The device's `measurement` and `standing` records from a leaf on. */
export async function* standingsFrom(
  log: SearchedLog,
  device: string,
  start: number,
  end: number,
): AsyncGenerator<FoundStanding & { readonly isAudit: boolean }> {
  for await (const { index, record } of recordsNear(log, device, { start, end }, false)) {
    const standing = record.get('device') === device ? readStanding(record, index) : null;
    if (standing !== null)
      yield { ...standing, lapse: readLapse(record), isAudit: record.get('type') === 'measurement' };
  }
}

export class BracketSearch {
  readonly device: string;
  readonly moment: TaiInterval;
  /** Sorted by audit number. */
  readonly audits: FoundAudit[] = [];
  /** In the order of the log, once `read` has ended. */
  readonly standings: FoundStanding[] = [];
  /** Leaves of failed audits, of stops, releases and changes of keys, and of acknowledged stops. */
  readonly failures: number[] = [];
  readonly restrictions: number[] = [];
  readonly acknowledgements: number[] = [];
  readonly #isSigner: ((key: Uint8Array) => boolean) | null;
  /** Keyed by the leaf of the measurement. */
  readonly #certificates = new Map<number, WithLeafIndex<CertificateRecord>>();
  readonly #passes = new Map<number, WithLeafIndex<MeasurementRecord>>();
  /** The highest number of an audit so far. */
  #newest = 0;

  /** @param isSigner whether a key signed the token; null without a token */
  constructor(device: string, moment: TaiInterval, isSigner: ((key: Uint8Array) => boolean) | null) {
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
  async read(log: SearchedLog, start: number, size: number, lastSequence: number): Promise<void> {
    const { device, moment } = this;
    for await (const leaf of recordsNear(log, device, { start: 0, end: start }, true)) {
      if (leaf.record.get('device') !== device) continue;
      if (this.#take(leaf) && this.nearest.inForce !== null && this.#hasUnit('before')) break;
      if (this.#isLongLapse(leaf) || leaf.record.get('type') === 'registration') break;
    }
    this.standings.reverse();
    for await (const leaf of recordsNear(log, device, { start, end: size }, false)) {
      if (
        leaf.record.get('device') === device &&
        ((this.#take(leaf) && this.#hasUnit('after')) || this.#isLongLapse(leaf))
      )
        break;
      // From version 8 on, a `standing` record follows the last audit within a day.
      const last = this.standings.at(-1);
      const awaitsStanding = last?.changes != null && last.time < moment.latest;
      if (
        this.#newest >= lastSequence &&
        !awaitsStanding &&
        (commonOf(leaf.record).time ?? 0n) > moment.latest + CERTIFIED_WITHIN
      )
        break;
    }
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
    const lapse = record.get('type') === 'standing' && !record.has('changed') ? readLapse(record) : null;
    return lapse !== null && lapse.since < this.moment.earliest && lapse.until - lapse.since > LONG_LAPSE;
  }

  /** @returns whether this leaf completes the two records of a certified audit */
  #take({ index, record }: DecodedLeaf): boolean {
    const { type = '' } = commonOf(record);
    const standing = readStanding(record, index);
    if (standing !== null) this.standings.push({ ...standing, lapse: readLapse(record) });
    if (type === 'stopAcknowledgement') this.acknowledgements.push(index);
    if (restrictionKindOf(record) !== undefined) this.restrictions.push(index);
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
    const [measured, issued] = [this.#passes.get(measurement), this.#certificates.get(measurement)];
    if (measured === undefined || issued === undefined) return false;
    const statement = decodeStatement(readSignedData(issued.der).content);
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
