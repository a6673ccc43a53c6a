/**
 * What a command prints: one document. JSON and YAML carry the same value with stable camelCase keys, 64-bit integers as
 * decimal strings with plain numbers beside them, and bytes as lower-case hex; the table is for reading.
 */

import { accessSync, constants, lstatSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { Document, visit } from 'yaml';
import { needsEscape, safeJson, safeLines } from '../../../src/base/safe-text.js';
import { writeFileAtomically } from '../../../src/files/atomic-file.js';
import { withPlainNumbers } from './plain-numbers.js';
import { usageError } from '../../../src/operator/errors.js';

export const outputFormats = ['table', 'wide', 'json', 'yaml'] as const;
export type OutputFormat = (typeof outputFormats)[number];

export type Json = string | number | boolean | null | readonly Json[] | { readonly [key: string]: Json };

/** Where text goes. `process.stdout` is one. */
export interface Sink {
  write(text: string): unknown;
  /** Of a terminal. */
  readonly isTTY?: boolean;
  readonly rows?: number;
  readonly columns?: number;
}

function yamlOf(value: Json): string {
  const document = new Document(withPlainNumbers(value));
  visit(document, {
    Scalar(_key, scalar) {
      // Only between double quotes does YAML read an escape.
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
      // Cells are clean already; remarks below a table may quote what a node said.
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
 * Where `replaceFile` puts the new file, behind symbolic links; null if it writes to what is there. That may be a file, too: what
 * comes after it on a redirected /dev/stdout would be lost with the old one.
 */
function replacedFile(path: string): string | null {
  const found = path.startsWith('/dev/') ? undefined : statSync(path, { throwIfNoEntry: false });
  if (found?.isFile() === true) return realpathSync(path);
  return lstatSync(path, { throwIfNoEntry: false }) === undefined ? path : null;
}

/**
 * Replaces a file as a whole, so that a failure leaves the old one. A device is written to instead: it must stay what it is. So must
 * a symbolic link, also one to a file that does not exist yet.
 */
export async function replaceFile(path: string, bytes: Uint8Array, mode: number): Promise<void> {
  const file = replacedFile(path);
  if (file === null) writeFileSync(path, bytes, { mode });
  else await writeFileAtomically(file, bytes, mode);
}

/** @throws CliError usage when `replaceFile` could not make the file, as far as can be seen now */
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
