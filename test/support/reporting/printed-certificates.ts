/** Reads a printed certificate with poppler, as its recipient would. */

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'ava';
import { needs } from '../needs.js';

const hasPoppler = spawnSync('pdfdetach', ['-v']).error === undefined;

export const testWithPoppler = hasPoppler ? test.serial : needs('pdftotext and pdfdetach', test.serial.skip);

/** The text of each page, with single spaces. A row of a table is one line, unless its value is wrapped. */
export function pagesOf(pdf: Uint8Array): readonly string[] {
  const text = execFileSync('pdftotext', ['-layout', '-', '-'], { input: pdf, encoding: 'utf8' });
  const pages = text.split('\f').slice(0, -1);
  return pages.map((page) => page.replace(/[^\S\n]+/g, ' ').replace(/^ | $/gm, ''));
}

/** Saves the attachments in a new folder beside the PDF. */
export function saveAttachments(file: string): {
  readonly folder: string;
  readonly names: readonly string[];
} {
  const folder = mkdtempSync(join(dirname(file), 'attachments-'));
  execFileSync('pdfdetach', ['-saveall', '-o', folder, file]);
  return { folder, names: readdirSync(folder).sort() };
}
