/**
 * What a stretch of the log says of the audits of one device, as two tables of integers: what was measured, and what ended. What many
 * audits have in common stands once beside the tables of all devices.
 */

import { concat } from '../base/bytes.js';
import { durNs, taiNs } from '../time/types.js';
import type { AuditEnd, AuditFact, AuditRow, Found } from './audit-row.js';
import { encodeTable, numbersIn, TableReader, type Column, type Table } from './columns.js';

/** What measurements have in common. */
export interface Terms extends Pick<
  AuditRow,
  | 'node'
  | 'taiMinusUtc'
  | 'verdict'
  | 'reason'
  | 'limit'
  | 'interval'
  | 'lease'
  | 'certificateLife'
  | 'policyVersion'
> {
  /** Whether there was a single exchange. */
  readonly hasFound: boolean;
}

/** Each different value has one place. */
class Places<T> {
  readonly values: T[] = [];
  readonly #known = new Map<string, bigint>();

  /** @param key the same for equal values only */
  of(key: string, value: T): bigint {
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    const place = BigInt(this.values.push(value) - 1);
    this.#known.set(key, place);
    return place;
  }
}

/** What the tables of all devices refer to. */
export interface InCommon {
  readonly terms: readonly Terms[];
  /** Why audits were voided; empty: one was certified. */
  readonly endings: readonly string[];
}

type Ended = Extract<AuditFact, { kind: 'ended' }>;

const MEASURED_COLUMNS = 8;
const ENDED_COLUMNS = 4;

/** Makes the tables of one device after the other. */
export class AuditTables {
  readonly #terms = new Places<Terms>();
  readonly #endings = new Places<string>();

  get inCommon(): InCommon {
    return { terms: this.#terms.values, endings: this.#endings.values };
  }

  /** @param facts of one device, in the order of the log */
  encode(facts: readonly AuditFact[]): Uint8Array {
    const rows = facts.flatMap((fact) => (fact.kind === 'measured' ? [fact.row] : []));
    const ended = facts.filter((fact): fact is Ended => fact.kind === 'ended');
    return concat([encodeTable(this.#measured(rows)), encodeTable(this.#ended(ended))]);
  }

  #measured(rows: readonly AuditRow[]): Table {
    const found = rows.map(({ found: seen, recorded }) => seen ?? nothing(recorded));
    return [
      column(rows, (row) => this.#placeOf(row)),
      steps(column(rows, ({ sequence }) => BigInt(sequence))),
      steps(column(rows, ({ leaf }) => BigInt(leaf))),
      steps(column(found, ({ earliest }) => earliest)),
      column(found, ({ earliest, latest }) => latest - earliest),
      column(found, ({ low }) => low),
      // What was found is as uncertain as its time, but for the moment that the device took to answer.
      column(found, ({ earliest, latest, low, high }) => high - low - (latest - earliest)),
      column(rows, ({ recorded }, row) => recorded - (found[row]?.latest ?? 0n)),
    ];
  }

  #ended(ended: readonly Ended[]): Table {
    return [
      column(ended, ({ end }) => {
        const reason = end.kind === 'voided' ? end.reason : '';
        return this.#endings.of(reason, reason);
      }),
      steps(column(ended, ({ sequence }) => BigInt(sequence))),
      steps(column(ended, ({ end }) => BigInt(end.leaf))),
      steps(column(ended, ({ end }) => end.recorded)),
    ];
  }

  #placeOf(row: AuditRow): bigint {
    const { node, taiMinusUtc, verdict, reason, limit, interval, lease, certificateLife, policyVersion } =
      row;
    const hasFound = row.found !== null;
    const terms = {
      ...{ node, taiMinusUtc, verdict, reason, limit, interval, lease, certificateLife, policyVersion },
      hasFound,
    };
    return this.#terms.of(Object.values(terms).join(' '), terms);
  }
}

const nothing = (recorded: AuditRow['recorded']): Found => ({
  earliest: recorded,
  latest: recorded,
  low: durNs(0n),
  high: durNs(0n),
});

const column = <Row>(rows: readonly Row[], value: (row: Row, at: number) => bigint): Column =>
  BigInt64Array.from(rows, value);

/** Each value less the one before it. */
const steps = (values: Column): Column => values.map((value, row) => value - at(values, row - 1));

const at = (values: Column, row: number): bigint => values[row] ?? 0n;

/**
 * The facts of a device: what was measured, with its end if that stands in the same tables, and then the other ends.
 * @throws RangeError for other bytes
 */
export function decodeAudits(bytes: Uint8Array, device: string, inCommon: InCommon): readonly AuditFact[] {
  const reader = new TableReader(bytes);
  const measured = reader.table(MEASURED_COLUMNS);
  const ends = endsIn(reader.table(ENDED_COLUMNS), inCommon);
  const facts = measuredIn(measured, device, inCommon, ends);
  for (const [sequence, end] of ends) facts.push({ kind: 'ended', device, sequence, end });
  return facts;
}

const none: Column = new BigInt64Array();

/** Takes away the ends that it uses. Field by field: a month has tens of thousands, and copying objects would take most of the time. */
function measuredIn(
  table: Table,
  device: string,
  { terms }: InCommon,
  ends: Map<number, AuditEnd>,
): AuditFact[] {
  const [places = [], sequences = [], leaves = []] = table.slice(0, 3).map(numbersIn);
  const [starts = none, widths = none, lows = none, further = none, delays = none] = table.slice(3);
  let [sequence, leaf, earliest] = [0, 0, 0n];
  return Array.from(places, (place, row): AuditFact => {
    const common = terms[place];
    if (common === undefined) throw new RangeError('the terms of an audit are missing');
    sequence += sequences[row] ?? 0;
    leaf += leaves[row] ?? 0;
    earliest = BigInt.asIntN(64, earliest + at(starts, row));
    const latest = earliest + at(widths, row);
    const low = at(lows, row);
    const high = low + at(widths, row) + at(further, row);
    const end = ends.get(sequence) ?? null;
    if (end !== null) ends.delete(sequence);
    return {
      kind: 'measured',
      row: {
        device,
        sequence,
        leaf,
        node: common.node,
        recorded: taiNs(latest + at(delays, row)),
        found: common.hasFound
          ? { earliest: taiNs(earliest), latest: taiNs(latest), low: durNs(low), high: durNs(high) }
          : null,
        taiMinusUtc: common.taiMinusUtc,
        verdict: common.verdict,
        reason: common.reason,
        limit: common.limit,
        interval: common.interval,
        lease: common.lease,
        certificateLife: common.certificateLife,
        policyVersion: common.policyVersion,
        end,
      },
    };
  });
}

/** By the number of the audit. */
function endsIn(table: Table, { endings }: InCommon): Map<number, AuditEnd> {
  const [places = new Float64Array(), sequences = [], leaves = []] = table.slice(0, 3).map(numbersIn);
  const times = table[3] ?? none;
  const ends = new Map<number, AuditEnd>();
  let [sequence, leaf, recorded] = [0, 0, 0n];
  places.forEach((place, row) => {
    const reason = endings[place];
    if (reason === undefined) throw new RangeError('the end of an audit is missing');
    sequence += sequences[row] ?? 0;
    leaf += leaves[row] ?? 0;
    recorded = BigInt.asIntN(64, recorded + at(times, row));
    const end: AuditEnd =
      reason === ''
        ? { kind: 'certified', leaf, recorded: taiNs(recorded) }
        : { kind: 'voided', leaf, recorded: taiNs(recorded), reason };
    ends.set(sequence, end);
  });
  return ends;
}
