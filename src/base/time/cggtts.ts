/**
 * Parses CGGTTS files (versions 01, 02 and 2E): a GNSS time receiver's measurements of each satellite, in tracks of 13 minutes. A track
 * with a wrong checksum is skipped and its line reported. If most tracks are wrong, the file was altered and is refused, because one wrong
 * track in 256 passes its checksum by chance.
 *
 * A track gives reference clock − system time (REFGPS in versions 01 and 02, REFSYS in 2E): a phase offset, not a time of day.
 *
 * Source: Allan and Thomas, Metrologia 31 (1994) 69; Defraigne and Petit, Metrologia 52 (2015) G1 (version 2E).
 */

import {
  FILE,
  checksumOf,
  isTitle,
  readColumns,
  readHeader,
  type CggttsVersion,
  type Columns,
  type HeaderChecksum,
} from './cggtts-header.js';
import { isMjd, linesOf, TimeTransferError, type FileRules } from './transfer-text.js';

/** A file of one day has 89 epochs of some 30 satellites, with up to five codes each. */
const MAX_TRACKS = 20_000;
/** Only whole tracks are used: 780 s. */
const WHOLE_TRACK = /^0*780$/;
/** Maximum number of lines with a wrong checksum that are reported. */
const MAX_NAMED_LINES = 16;

export interface CggttsTrack {
  /** System letter and number, e.g. G07, or G99 for the mean of several; the number alone where version 02 names a satellite of another system than GPS. */
  readonly satellite: string;
  readonly mjd: number;
  /** Start of the track, seconds of the UTC day. */
  readonly start: number;
  /** Code and frequency combination, e.g. L3P; empty before version 2E. */
  readonly combination: string;
  /** Reference clock − system time at the middle of the track, 0.1 ns. */
  readonly refSys: bigint;
}

export interface CggttsFile {
  readonly version: CggttsVersion;
  readonly laboratory: string;
  /** The clock or time scale that the receiver compares with, e.g. UTC(NICT). */
  readonly reference: string;
  readonly receiver: string;
  readonly headerChecksum: HeaderChecksum;
  readonly tracks: readonly CggttsTrack[];
  /** Lines that were left out: short tracks, missing values, wrong checksums. */
  readonly skipped: { readonly incomplete: number; readonly wrongChecksum: number };
  /** Numbers of the first lines with a wrong checksum, counted from 1. */
  readonly wrongLines: readonly number[];
}

function satelliteOf(text: string, version: CggttsVersion, rules: FileRules): string | null {
  const [, system = '', number = ''] = /^([GRECJIS]?)(\d{1,3})$/.exec(text) ?? [];
  if (number === '' || (system === '') === (version === '2E')) return null;
  if (version === '2E') return `${system}${number.padStart(2, '0')}`;
  if (number.length < 3) return `G${number.padStart(2, '0')}`;
  return rules === 'practice' ? number : null;
}

function secondOfDay(text: string): number | null {
  const [, hour, minute, second] = /^(\d{2})(\d{2})(\d{2})$/.exec(text) ?? [];
  if (Number(hour) > 23 || Number(minute) > 59 || Number(second) > 59) return null;
  return hour === undefined ? null : Number(hour) * 3600 + Number(minute) * 60 + Number(second);
}

/** Null when a value is missing (stars, or all nines). */
const refSysOf = (text: string): bigint | null =>
  /^[+-]?\d{1,11}$/.test(text) && !/^[+-]?9{7,}$/.test(text) ? BigInt(text.replace('+', '')) : null;

type TrackLine = CggttsTrack | 'incomplete' | 'wrongChecksum';

interface Layout {
  readonly version: CggttsVersion;
  readonly columns: Columns;
  readonly rules: FileRules;
}

function readTrack(line: string, number: number, { version, columns, rules }: Layout): TrackLine {
  const unreadable = (reason: string): 'incomplete' => {
    if (rules === 'practice') return 'incomplete';
    throw new TimeTransferError(FILE, number, reason);
  };
  const trimmed = line.trimEnd();
  // `G 7` is written by some receivers for G07.
  const fields = trimmed
    .trim()
    .replace(/^([A-Z]) (\d)\s/, '$10$2 ')
    .split(/\s+/);
  const field = (index: number): string => fields[index] ?? '';
  const stated = fields.at(-1) ?? '';
  const isSound =
    /^[0-9A-Fa-f]{2}$/.test(stated) && checksumOf(trimmed.slice(0, -2)) === parseInt(stated, 16);
  if (fields.length !== columns.count && (isSound || rules === 'definition')) {
    return unreadable(`it has ${fields.length} values for ${columns.count} columns`);
  }
  if (!isSound) return 'wrongChecksum';
  const satellite = satelliteOf(field(columns.at.satellite), version, rules);
  const start = secondOfDay(field(columns.at.start));
  const mjd = field(columns.at.mjd);
  if (satellite === null || start === null || !isMjd(mjd)) {
    return unreadable('satellite, MJD or start time cannot be read');
  }
  const refSys = refSysOf(field(columns.at.refSys));
  if (refSys === null || !WHOLE_TRACK.test(field(columns.at.length))) return 'incomplete';
  const combination = columns.combination < 0 ? '' : field(columns.combination);
  return { satellite, mjd: Number(mjd), start, combination, refSys };
}

interface Tracks {
  readonly tracks: readonly CggttsTrack[];
  readonly incomplete: number;
  /** Lines, counted from 1. */
  readonly wrong: readonly number[];
}

function readTracks(lines: readonly string[], layout: Layout): Tracks {
  const { columns, rules } = layout;
  const tracks: CggttsTrack[] = [];
  const wrong: number[] = [];
  let incomplete = 0;
  for (let i = columns.next; i < lines.length; i++) {
    const line = lines[i] ?? '';
    // Skip blank lines and the line of units below the column names.
    if (line.trim() === '' || (i === columns.next && line.includes('hhmmss'))) continue;
    if (rules === 'practice' && isTitle(line)) {
      throw new TimeTransferError(FILE, i + 1, 'another file begins here; import each file by itself');
    }
    const track = readTrack(line, i + 1, layout);
    if (track === 'incomplete') incomplete++;
    else if (track === 'wrongChecksum') wrong.push(i + 1);
    else tracks.push(track);
    if (tracks.length > MAX_TRACKS)
      throw new TimeTransferError(FILE, i + 1, `it has more than ${MAX_TRACKS} tracks`);
  }
  return { tracks, incomplete, wrong };
}

/** @throws TimeTransferError for anything that is not a whole file of a version that `rules` know */
export function parseCggtts(text: string, rules: FileRules): CggttsFile {
  const lines = linesOf(FILE, text, rules);
  const { version, values, checksum, next } = readHeader(lines, rules);
  const columns = readColumns(lines, next, version, rules);
  const { tracks, incomplete, wrong } = readTracks(lines, { version, columns, rules });
  if (rules === 'practice' && wrong.length > tracks.length + incomplete) {
    const count = `${wrong.length} of ${tracks.length + incomplete + wrong.length}`;
    const reason = `the checksum of this track and of others is wrong (${count}): characters were changed, perhaps only blanks`;
    throw new TimeTransferError(FILE, wrong[0] ?? 0, reason);
  }
  if (tracks.length === 0) throw new TimeTransferError(FILE, 0, withoutTracks(incomplete, rules));
  return {
    version,
    laboratory: (values.get('LAB') ?? '').slice(0, 64),
    reference: (values.get('REF') ?? '').slice(0, 64),
    receiver: (values.get('RCVR') ?? '').slice(0, 64),
    headerChecksum: checksum,
    tracks,
    skipped: { incomplete, wrongChecksum: wrong.length },
    wrongLines: wrong.slice(0, MAX_NAMED_LINES),
  };
}

const withoutTracks = (incomplete: number, rules: FileRules): string =>
  rules === 'definition' || incomplete === 0
    ? 'it has no usable track'
    : `it has no usable track: ${incomplete} are shorter than 780 s or lack a value`;
