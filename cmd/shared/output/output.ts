/**
 * Prints a command's result as a table, JSON or YAML. JSON and YAML carry the same value, with stable camelCase keys, bytes as lower-case hex,
 * and 64-bit integers as decimal strings with plain numbers beside them (./plain-numbers.ts).
 */

import { accessSync, constants, lstatSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { Document, visit } from 'yaml';
import { needsEscape, safeJson, safeLines } from '#base/safe-text.js';
import { writeFileAtomically, writeKeepingMode } from '#platform/files/atomic-file.js';
import { withPlainNumbers } from './plain-numbers.js';
import { usageError } from '#operations/cluster-client/errors.js';

export const outputFormats = ['table', 'wide', 'json', 'yaml'] as const;
export type OutputFormat = (typeof outputFormats)[number];

/** A `bigint` is printed as a decimal string. */
export type Json =
  | string
  | number
  | bigint
  | boolean
  | null
  | readonly Json[]
  | { readonly [key: string]: Json };

/** A destination for text, such as `process.stdout`. */
export interface Sink {
  write(text: string): unknown;
  /** Only a terminal sets these three fields. */
  readonly isTTY?: boolean;
  readonly rows?: number;
  readonly columns?: number;
}

function yamlOf(value: Json): string {
  const document = new Document(withPlainNumbers(value));
  visit(document, {
    Scalar(_key, scalar) {
      // YAML interprets escapes only inside double quotes.
      if (typeof scalar.value === 'string' && needsEscape(scalar.value)) scalar.type = 'QUOTE_DOUBLE';
    },
  });
  return document.toString({ lineWidth: 0 });
}

export function printDocument(sink: Sink, format: OutputFormat, value: Json, table: () => string): void {
  switch (format) {
    case 'json':
      sink.write(safeJson(`${JSON.stringify(withPlainNumbers(value), null, 2)}\n`));
      return;
    case 'yaml':
      sink.write(safeJson(yamlOf(value)));
      return;
    case 'table':
    case 'wide':
      // Cells are already sanitised, but remarks below a table may quote text from a node.
      sink.write(safeLines(table()));
  }
}

/** One of many documents of a stream: a line of JSON, or a YAML document. */
export function printStreamed(sink: Sink, format: OutputFormat, value: Json, line: () => string): void {
  switch (format) {
    case 'json':
      sink.write(safeJson(`${JSON.stringify(withPlainNumbers(value))}\n`));
      return;
    case 'yaml':
      sink.write(safeJson(`---\n${yamlOf(value)}`));
      return;
    case 'table':
    case 'wide':
      sink.write(safeLines(line()));
  }
}

/**
 * The path that `replaceFile` replaces, with symbolic links resolved; null if it must write in place. Paths in /dev are written in place
 * even if they lead to a file: replacing a redirected /dev/stdout would lose all later output.
 */
function replacedFile(path: string): string | null {
  const found = path.startsWith('/dev/') ? undefined : statSync(path, { throwIfNoEntry: false });
  if (found?.isFile() === true) return realpathSync(path);
  return lstatSync(path, { throwIfNoEntry: false }) === undefined ? path : null;
}

/**
 * Replaces a file atomically, so that a failure leaves the old one. Devices and symbolic links, even dangling ones, are written through and
 * never replaced.
 * @param newMode for a file that does not exist yet; a replaced file keeps its mode
 */
export async function replaceFile(path: string, bytes: Uint8Array, newMode: number): Promise<void> {
  const file = replacedFile(path);
  if (file === null) writeFileSync(path, bytes, { mode: newMode });
  else await writeKeepingMode(file, bytes, newMode);
}

/** Like `replaceFile`, for a secret. The file becomes private, also if copying has made it readable for others. */
export async function replaceSecretFile(path: string, bytes: Uint8Array): Promise<void> {
  const file = replacedFile(path);
  if (file === null) writeFileSync(path, bytes, { mode: 0o600 });
  else await writeFileAtomically(file, bytes);
}

/** @throws CliError usage if it is already clear that `replaceFile` would fail */
export function requireWritable(flag: string, path: string): void {
  try {
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true)
      throw new Error('it is a directory; name a file in it');
    const file = replacedFile(path);
    if (file !== null) accessSync(dirname(file), constants.W_OK);
  } catch (cause) {
    throw usageError(`${flag}: ${path} cannot be written: ${(cause as Error).message}`, { cause });
  }
}
