/** The readers of generated folders: what each one knows, and the `taactl check` that each one runs. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { runTaactl } from '../../../../cmd/taactl/program.js';
import { directoryFor } from '../../directory-for.js';
import { ArchivedLog } from '../../archive/archived-log.js';
import { taactl } from '../../taactl/run.js';
import type { HasTeardown } from '../../teardown.js';
import { onDate } from '../../today.js';
import type { Files } from '../documents/documents.js';
import { dateOf, type Day } from './timeline.js';
import { factsOf, type Source, type UnitName, type World } from './world.js';

export const readers = {
  'an evidence file': ['taa'],
  'roots and CRLs': ['roots', 'crl'],
  'an evidence file, roots and CRLs': ['taa', 'roots', 'crl'],
  'an evidence file and a loose CRL': ['taa', 'crl'],
  'an evidence file, roots and fetched CRLs': ['taa', 'roots', 'crl'],
  'a log': ['taa'],
  'two TAAs': ['taa', 'secondTaa'],
  'roots and fetched CRLs': ['roots', 'crl'],
  'an evidence file, a log and a CRL': ['taa', 'crl'],
  'a node': ['taa'],
  'a node that may be out of date': ['taa'],
} as const satisfies Record<string, readonly Source[]>;

export type Reader = keyof typeof readers;

export const has = (reader: Reader, source: Source): boolean => readers[reader].some((one) => one === source);

/** Whether a genuine stamp of this unit is good for the reader. */
export const accepts = (reader: Reader, unit: UnitName): boolean =>
  factsOf(unit).vouchedBy.some((source) => has(reader, source));

/** Whether the sender holds the unit's key, and the reader's sources give that key no trust. */
export function knowsOfTheft(reader: Reader, unit: UnitName): boolean {
  const { exposedBy } = factsOf(unit);
  return exposedBy !== undefined && (exposedBy === 'anybody' || has(reader, exposedBy));
}

export interface Row {
  readonly file: string;
  readonly kind: string | null;
  readonly time: string | null;
  readonly tsa: string | null;
  readonly clock: string | null;
  readonly reasonCodes?: readonly string[];
}

/** The fields of a document's JSON that tests read. The object has all other fields too. */
export interface Line {
  readonly file: string;
  readonly answer: string;
  readonly time: string | null;
  readonly next: string;
  readonly reasonCodes: readonly string[];
  readonly warnings: readonly { readonly code: string }[];
  readonly rows: readonly Row[];
}

export interface Checked {
  readonly exitCode: number;
  /** By the path within the folder. */
  readonly lines: ReadonlyMap<string, Line>;
  /** The JSON without its documents and rows. */
  readonly summary: Readonly<Record<string, unknown>>;
}

export interface CheckOptions {
  /** The period is this one day. */
  readonly period?: Day | undefined;
  /** That of another build. */
  readonly program?: typeof runTaactl;
}

export type Check = (reader: Reader, files: Files, options?: CheckOptions) => Promise<Checked>;

function write(folder: string, name: string, bytes: Uint8Array | string): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, bytes);
  return path;
}

async function flagsOfReaders(t: HasTeardown, world: World): Promise<Record<Reader, readonly string[]>> {
  const folder = directoryFor(t);
  const flag = (option: string, name: string, bytes: Uint8Array | string) => [
    option,
    write(folder, name, bytes),
  ];
  const { taa, secondTaa } = world;
  const genesis = flag('--genesis', 'genesis', taa.log.genesisFile);
  const evidence = [...genesis, ...flag('--evidence', 'tsa.evidence', taa.evidence)];
  const roots = flag('--roots', 'root.pem', world.root.pem);
  const crl = flag('--evidence', 'ca.crl', world.crl);
  const crls = [...crl, ...flag('--evidence', 'root.crl', world.rootCrl)];
  const fetching = ['--fetch-crls', '--allow-private-addresses'];
  const log = ['--data-dir', await new ArchivedLog(taa.log).exported(t)];
  const node = await taa.log.listen(t, directoryFor(t));
  const cutOff = await taa.log.listen(t, directoryFor(t));
  const state = { logSize: taa.log.cluster.leaves.length, ageSeconds: 90, isWorthRetrying: false };
  cutOff.backend.log.freshness = () => Promise.resolve(state);
  return {
    'an evidence file': evidence,
    'roots and CRLs': [...roots, ...crls],
    'an evidence file, roots and CRLs': [...evidence, ...roots, ...crls],
    'an evidence file and a loose CRL': evidence,
    'an evidence file, roots and fetched CRLs': [...evidence, ...roots, ...fetching, '--accept-unaudited'],
    'a log': [...genesis, ...log],
    'two TAAs': [
      ...evidence,
      ...flag('--genesis', 'second.genesis', secondTaa.log.genesisFile),
      ...flag('--evidence', 'second.evidence', secondTaa.evidence),
    ],
    'roots and fetched CRLs': [...roots, ...fetching],
    'an evidence file, a log and a CRL': [...evidence, ...log, ...crl],
    'a node': node.auditor,
    'a node that may be out of date': cutOff.auditor,
  };
}

interface Printed {
  readonly documents: readonly (Omit<Line, 'rows'> & { readonly rows: readonly number[] })[];
  readonly rows: readonly Row[];
}

function readJson(text: string, exitCode: number): Checked {
  const { documents, rows, ...summary } = JSON.parse(text) as Printed;
  const lines = documents.map((document) => ({
    ...document,
    rows: document.rows.map((at) => rows[at] as Row),
  }));
  return { exitCode, lines: new Map(lines.map((line) => [line.file, line])), summary };
}

/** Gives each reader his files and servers. Every check begins with an empty cache. */
export async function equipReaders(t: HasTeardown, world: World): Promise<Check> {
  const flags = await flagsOfReaders(t, world);
  const parent = directoryFor(t);
  return async (reader, files, { period, program = runTaactl } = {}) => {
    const scratch = mkdtempSync(join(parent, 'check-'));
    const folder = join(scratch, 'files');
    mkdirSync(folder);
    for (const [name, bytes] of Object.entries(files)) write(folder, name, bytes);
    const dates = period === undefined ? [] : ['--since', dateOf(period), '--until', dateOf(period)];
    const words = ['check', folder, ...flags[reader], ...dates, '-o', 'json'];
    const environment = { XDG_CACHE_HOME: join(scratch, 'cache') };
    const { code, out, err } = await onDate(world.now, () => taactl(words, environment, undefined, program));
    rmSync(scratch, { recursive: true });
    if (out === '') throw new Error(`taactl check printed nothing, and exited with ${code}: ${err}`);
    return readJson(out.replaceAll(`${folder}/`, ''), code);
  };
}
