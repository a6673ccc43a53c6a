/** Locates the only font of the PDF reports, and finds the characters of a text for which that font has no glyph. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** BIZ UDPGothic, put there by the build. */
export const FONT = join(import.meta.dirname, 'BIZUDPGothic.ttf');

type Range = readonly [first: number, last: number];

let covered: readonly Range[] | undefined;

/** The code points that have a glyph, from the subtable of format 12 in the font's `cmap` table (OpenType specification). */
function rangesIn(font: Buffer): readonly Range[] {
  const records = (start: number, count: number, size: number): readonly number[] =>
    Array.from({ length: count }, (_, i) => start + i * size);
  const entry = records(12, font.readUInt16BE(4), 16).find(
    (at) => font.toString('latin1', at, at + 4) === 'cmap',
  );
  if (entry === undefined) throw new Error(`${FONT} has no cmap table`);
  const cmap = font.readUInt32BE(entry + 8);
  const table = records(cmap + 4, font.readUInt16BE(cmap + 2), 8)
    .map((at) => cmap + font.readUInt32BE(at + 4))
    .find((at) => font.readUInt16BE(at) === 12);
  if (table === undefined) throw new Error(`${FONT} has no cmap subtable of format 12`);
  return records(table + 16, font.readUInt32BE(table + 12), 12).map((at) => [
    font.readUInt32BE(at),
    font.readUInt32BE(at + 4),
  ]);
}

function hasGlyph(character: string): boolean {
  const point = character.codePointAt(0) ?? 0;
  covered ??= rangesIn(readFileSync(FONT));
  return covered.some(([first, last]) => first <= point && point <= last);
}

/**
 * Joins letters with their combining marks, as macOS leaves them apart, and drops what only selects a variant of a glyph. Nothing else is
 * normalised: that would replace the compatibility ideographs of personal names.
 */
const composed = (text: string): string =>
  text
    .replace(/\p{Default_Ignorable_Code_Point}/gu, '')
    .replace(/\P{M}\p{M}+/gu, (cluster) => cluster.normalize('NFC'))
    .replace(/[^\S\n\u3000]/g, ' ');

/** ASCII and control characters need no look-up. */
const BEYOND_ASCII = /[^\p{ASCII}\p{Cc}]/gu;

/** The characters of a text that the PDF cannot print, each once. */
export const missingInFont = (text: string): readonly string[] =>
  [...new Set(composed(text).match(BEYOND_ASCII))].filter((character) => !hasGlyph(character));

export const codeOf = (character: string): string =>
  `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;

/** A character without a glyph becomes its code, such as [U+20BB7]. A crossed box would lose which one it was. */
export const printable = (text: string): string =>
  composed(text).replace(BEYOND_ASCII, (character) =>
    hasGlyph(character) ? character : `[${codeOf(character)}]`,
  );

/** A warning for a user who enters a name that the PDF cannot print; null if it can. */
export function fontWarning(text: string): string | null {
  const missing = missingInFont(text);
  const [first] = missing;
  if (first === undefined) return null;
  const listed = missing.slice(0, 8).map((character) => `${character} (${codeOf(character)})`);
  return (
    `the font of the PDF reports lacks ${listed.join(', ')}${missing.length > 8 ? ' and more' : ''}; ` +
    `they print such a character by its code, as [${codeOf(first)}]. E-mail, HTML and CSV show it as it is`
  );
}
