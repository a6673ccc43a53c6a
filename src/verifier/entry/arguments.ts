/**
 * Checks the types of the arguments of `Verifier`. A caller's mistake, such as a file name in place of the contents, must not be reported as
 * the sender's fault.
 */

import { taiFromDate } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import type { SentDocument } from './document.js';
import type { FilesContext, FilesOptions } from './files.js';
import type { FileToCheck } from './given-files.js';
import {
  taasOf,
  type PublishedTaa,
  type RootsOnlyOptions,
  type SeveralTaasOptions,
  type VerifierSettings,
} from './options.js';
import type { TimeQuestion } from './time.js';

type Named = Readonly<Record<string, unknown>>;

/** A test runner may have a `Uint8Array` of its own, so `instanceof` would refuse too much. */
export const isBytes = (value: unknown): value is Uint8Array =>
  ArrayBuffer.isView(value) && Object.prototype.toString.call(value) === '[object Uint8Array]';

/** @throws TypeError */
export function requireBytes(required: Named, optional: Named = {}): void {
  const given = Object.entries(optional).filter(([, value]) => value != null);
  for (const [name, value] of [...Object.entries(required), ...given])
    if (!isBytes(value))
      throw new TypeError(`${name} must be the contents of a file, as a Uint8Array or a Buffer`);
}

/** @throws TypeError */
export function requireObject(named: Named): void {
  for (const [name, value] of Object.entries(named))
    if (typeof value !== 'object' || value === null) throw new TypeError(`${name} must be an object`);
}

/** @throws TypeError */
export function requireDocument(document: SentDocument): void {
  requireObject({ document });
  const { name, bytes, token, proof }: Partial<Record<keyof SentDocument, unknown>> = document;
  if (typeof name !== 'string')
    throw new TypeError('name must be the file name of the document, as a string');
  requireBytes({ bytes }, { token, proof });
}

/** @throws TypeError */
export function requireFiles(given: Iterable<FileToCheck>): readonly FileToCheck[] {
  const example = '{ name: path, open: () => openAsBlob(path) }';
  const list: unknown = given;
  if (typeof list !== 'object' || list === null || !(Symbol.iterator in list))
    throw new TypeError(`files must be an array, such as [${example}]`);
  const files = [...given];
  const names = new Set<string>();
  for (const file of files) {
    const { name, open, token, proof }: Partial<Record<keyof FileToCheck, unknown>> = Object(file) as object;
    if (typeof name !== 'string' || typeof open !== 'function')
      throw new TypeError(`each of files must have a name and a function open, as in ${example}`);
    if ([token, proof].some((one) => one != null && typeof one !== 'function'))
      throw new TypeError('token and proof must be functions, as open is');
    // Answers name their files, so two files of one name could not be told apart.
    if (names.has(name))
      throw new TypeError(`two files are named ${name}; put a folder or an id before each name`);
    names.add(name);
  }
  return files;
}

/** Null unless it is a valid `Date`. A test runner may have a `Date` of its own, so `instanceof` would refuse too much. */
export function dateInMs(value: unknown): number | null {
  const isDate = Object.prototype.toString.call(value) === '[object Date]';
  const posixMs = isDate ? (value as Date).getTime() : NaN;
  return Number.isNaN(posixMs) ? null : posixMs;
}

/** @throws TypeError with this message */
export function parseDate(value: unknown, message: string): TaiNs {
  const posixMs = dateInMs(value);
  if (posixMs === null) throw new TypeError(message);
  return taiFromDate(posixMs);
}

/** @throws TypeError */
export function parseFilesOptions(
  options: FilesOptions,
): Pick<FilesContext, 'from' | 'until' | 'withDetails'> {
  requireObject({ options });
  const { details = false }: { readonly details?: unknown } = options;
  if (typeof details !== 'boolean') throw new TypeError('details must be true or false');
  // The flag of `taactl check` has this name, and a period that is silently ignored would give a report of all dates.
  if ('since' in options) throw new TypeError('the start of the period is named from');
  const parseBound = (name: 'from' | 'until'): TaiNs | null =>
    options[name] == null
      ? null
      : parseDate(options[name], `${name} must be a Date, such as new Date('2026-10-01T00:00+09:00')`);
  const from = parseBound('from');
  const until = parseBound('until');
  if (from !== null && until !== null && from >= until) throw new TypeError('until must be later than from');
  return { from, until, withDetails: details };
}

/** @throws TypeError */
export function requireTimeQuestion(question: TimeQuestion): void {
  requireObject({ question });
  const { evidence }: Partial<Record<keyof TimeQuestion, unknown>> = question;
  if (!(Array.isArray(evidence) && evidence.every(isBytes)))
    throw new TypeError('evidence must be an array of files, each a Uint8Array or a Buffer');
}

/** A missing fingerprint is a `TrustError`, which says where to get one. @throws TypeError */
export function requireTaas(
  options: PublishedTaa | SeveralTaasOptions<PublishedTaa> | RootsOnlyOptions,
): void {
  requireObject({ options });
  const { taas, ...beside }: Partial<Record<keyof PublishedTaa | 'taas' | 'roots', unknown>> = options;
  if ('taas' in options && !(Array.isArray(taas) && taas.length > 0))
    throw new TypeError('taas must be an array of at least one TAA');
  // A TAA that is silently left out, or is not asked, could not object.
  if ('taas' in options && (beside.fingerprint ?? beside.read) !== undefined)
    throw new TypeError('taas must hold every TAA, so give neither fingerprint nor read beside it');
  for (const taa of taasOf<PublishedTaa>(options)) {
    requireObject({ 'each of taas': taa });
    const { genesis, read }: Partial<Record<keyof PublishedTaa, unknown>> = taa;
    if (read !== undefined && typeof read !== 'function')
      throw new TypeError('read must be a function, such as (name) => fetch(address + name)');
    if (read === undefined || genesis != null) requireBytes({ genesis });
  }
}

/** @throws TypeError */
export function requireSettings(settings: VerifierSettings): void {
  const {
    confirmed,
    outsideDateRoots: roots,
    cacheBytes,
    maxListBytes,
  }: Partial<Record<keyof VerifierSettings, unknown>> = settings;
  for (const [name, size] of Object.entries({ cacheBytes, maxListBytes }))
    if (size !== undefined && !(typeof size === 'number' && size >= 0))
      throw new TypeError(`${name} must be a number of bytes`);
  if (confirmed !== undefined && typeof confirmed !== 'boolean')
    throw new TypeError('confirmed must be true or false');
  if (roots !== undefined && !(Array.isArray(roots) && roots.every(isBytes)))
    throw new TypeError(
      'outsideDateRoots must be an array of DER certificates, each a Uint8Array or a Buffer',
    );
}
