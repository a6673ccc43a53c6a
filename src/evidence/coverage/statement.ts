/**
 * A coverage statement: the periods of one day in which a token of one device gets a final yes, doubts aside. Unlike a bracket it can be
 * published, because it holds no offset, no reason and no name (docs/reference/coverage.md).
 */

import { posixLabel } from '#base/calendar.js';
import { CborError, encode, type CborValue } from '#base/cbor.js';
import { asBytes, asText, asUint, decodeMap, type CborReader } from '#base/cbor-reader.js';
import { DAY, HOUR, NS_PER_MS, NS_PER_S, taiNs, type TaiInterval, type TaiNs } from '#base/time/types.js';
import type { Basis } from '../moment/basis.js';
import { STOPS_SETTLE_AFTER } from '../moment/restriction.js';
import { MAX_ERROR_CLASS } from './error-class.js';

/** With its record and its proofs, a year of statements then stays below 2 MB. */
export const MAX_STATEMENT_BYTES = 3_400;
/** A period holds for moments up to this length. A longer one may reach audits that are too far apart to vouch for it. */
export const MAX_MOMENT = 4n * NS_PER_S;

/** Days of TAI, counted from 1970. */
export const dayOf = (time: bigint): number => Number(time / DAY);

export const formatDay = (day: number): string => posixLabel(day * 86_400).slice(0, 10);

/** It overlaps the day before, so that a moment around midnight lies inside one statement. */
export const windowOf = (day: number): TaiInterval => ({
  earliest: taiNs(BigInt(day) * DAY - MAX_MOMENT),
  latest: taiNs(BigInt(day + 1) * DAY),
});

/** When the answers about a day are final. The hours leave room for the audit by token that follows its last moment. */
export const dueAt = (day: number): TaiNs => taiNs(windowOf(day).latest + STOPS_SETTLE_AFTER + 6n * HOUR);

export interface CoveredPeriod extends TaiInterval {
  /** No audit on which the answer for a moment rests is further from that moment, in ns. */
  readonly distance: bigint;
}

/** The certificates that were registered for a key during a part of the day, each as the SHA-256 of its DER. */
export interface Registration extends TaiInterval {
  readonly certificates: readonly Uint8Array[];
}

/** From this instant on, a yes has this basis. */
export interface BasisChange {
  readonly since: TaiNs;
  readonly basis: Basis;
}

/** A key has several entries if its group changed during the day. */
export interface UnitCoverage {
  readonly registrations: readonly Registration[];
  readonly withoutInterlock: boolean;
  /** The other devices that may have made the token. Their doubts count too. */
  readonly group: readonly string[];
  readonly periods: readonly CoveredPeriod[];
  /** Oldest first. Before the first, the basis is unknown. */
  readonly bases: readonly BasisChange[];
  /** See ./error-class.ts. Statements from before state machine version 9 have none. */
  readonly errorClass?: number;
  /** Present if the key records its tokens, so that a yes also needs the token's record. */
  readonly recording?: true;
}

export interface CoverageStatement {
  readonly device: string;
  readonly day: number;
  /** What the audits state for the UTC month that begins at the POSIX second `month`. A verifier may not know the latest leap second. */
  readonly offsets: readonly { readonly month: number; readonly taiMinusUtc: number }[];
  readonly units: readonly UnitCoverage[];
}

export interface CoverageTask {
  readonly day: number;
  /** Sorted. A device in a group is covered only if all members are among them. */
  readonly devices: readonly string[];
  readonly withErrorClasses: boolean;
}

const roundDown = (ns: bigint): number => Number(ns / NS_PER_MS);
const roundUp = (ns: bigint): number => roundDown(ns + NS_PER_MS - 1n);

/** Verifiers that know nothing of records must refuse such a statement, so it has format 2. */
export const hasRecordingUnit = ({ units }: CoverageStatement): boolean =>
  units.some(({ recording }) => recording);

/**
 * A change of the basis is stored after the periods as `[since + 1, 0, code]`, with its position here as the code. Such a period is empty, so
 * older verifiers pass over it, whereas a new key would make them refuse the file.
 */
const basisCodes: readonly Basis[] = ['unknown', 'hostClock', 'sampled', 'sdk', 'gate'];
/** The error class comes last, as the empty period `[1, 0, FIRST_CLASS_CODE + class]`. */
const FIRST_CLASS_CODE = 16;

/** Times become milliseconds, each rounded in the direction that gives fewer tokens a yes. */
export function encodeCoverageStatement(statement: CoverageStatement): Uint8Array {
  const { device, day, offsets, units } = statement;
  const start = windowOf(day).earliest;
  return encode({
    v: hasRecordingUnit(statement) ? 2 : 1,
    device,
    day,
    offsets,
    units: units.map(({ bases, errorClass, ...unit }) => ({
      ...unit,
      registrations: unit.registrations.map(({ earliest, latest, certificates }) => ({
        from: roundDown(earliest - start),
        until: roundUp(latest - start),
        certificates,
      })),
      periods: [
        ...unit.periods.map(({ earliest, latest, distance }) => [
          roundUp(earliest - start),
          roundDown(latest - start),
          roundUp(distance),
        ]),
        ...bases.map(({ since, basis }) => [roundDown(since - start) + 1, 0, basisCodes.indexOf(basis)]),
        ...(errorClass === undefined ? [] : [[1, 0, FIRST_CLASS_CODE + errorClass]]),
      ],
    })),
  });
}

/** The state machine calls this too, so what it accepts may change only with a new version. @throws CborError */
export const decodeCoverageStatement = (bytes: Uint8Array): CoverageStatement =>
  decodeMap(bytes, 'coverage', readStatement, { maxBytes: MAX_STATEMENT_BYTES, maxDepth: 8 });

const DEVICE_ID = { min: 1, max: 64 };
/** In the year 2243, so that every instant has a label. */
const LAST_DAY = 100_000;

function readStatement(reader: CborReader): CoverageStatement {
  const day = reader.uint('day', LAST_DAY);
  const statement = {
    device: reader.text('device', DEVICE_ID),
    day,
    offsets: reader.maps('offsets', (one) => ({
      month: one.uint('month'),
      taiMinusUtc: one.int('taiMinusUtc'),
    })),
    units: reader.maps('units', (unit) => readUnit(unit, windowOf(day).earliest)),
  };
  reader.version(hasRecordingUnit(statement) ? 2 : 1);
  return statement;
}

function readUnit(reader: CborReader, start: TaiNs): UnitCoverage {
  const at = (milliseconds: number): TaiNs => taiNs(start + BigInt(milliseconds) * NS_PER_MS);
  const readPeriod = (value: CborValue, path: string): CoveredPeriod => {
    if (!Array.isArray(value) || value.length !== 3)
      throw new CborError('wrongType', path, 'three integers are expected');
    const [from = 0, until = 0, distance = 0] = value.map((item: CborValue) =>
      asUint(item, Number.MAX_SAFE_INTEGER, path),
    );
    return { earliest: at(from), latest: at(until), distance: BigInt(distance) * NS_PER_MS };
  };
  const stored = reader.array('periods', readPeriod);
  const errorClass = errorClassIn(stored.at(-1), start);
  const entries = errorClass === null ? stored : stored.slice(0, -1);
  const basisIn = ({ earliest, latest, distance }: CoveredPeriod): Basis | undefined =>
    latest === start && earliest > start ? basisCodes[Number(distance / NS_PER_MS)] : undefined;
  const periods = entries.slice(0, entries.findLastIndex((entry) => basisIn(entry) === undefined) + 1);
  const recording = reader.optionalBool('recording');
  if (recording === false) throw new CborError('outOfRange', 'coverage.recording', 'false is left out');
  return {
    registrations: reader.maps('registrations', (one) => ({
      earliest: at(one.uint('from')),
      latest: at(one.uint('until')),
      certificates: one.array('certificates', (hash, path) => asBytes(hash, { length: 32 }, path)),
    })),
    withoutInterlock: reader.bool('withoutInterlock'),
    group: reader.array('group', (id, path) => asText(id, DEVICE_ID, path)),
    periods,
    bases: entries
      .slice(periods.length)
      .map((entry) => ({ since: taiNs(entry.earliest - NS_PER_MS), basis: basisIn(entry) as Basis })),
    ...(errorClass !== null && { errorClass }),
    ...(recording && { recording }),
  };
}

function errorClassIn(entry: CoveredPeriod | undefined, start: TaiNs): number | null {
  if (entry?.earliest !== start + NS_PER_MS || entry.latest !== start) return null;
  const errorClass = Number(entry.distance / NS_PER_MS) - FIRST_CLASS_CODE;
  return errorClass >= 0 && errorClass <= MAX_ERROR_CLASS ? errorClass : null;
}
