/** The rectangles that give a page its size (ISO 32000-2 §14.11.2). */

import { isList, numberOf, type Entry } from './objects.js';
import type { Revision } from './revision.js';

export const PAGE_BOXES = ['MediaBox', 'CropBox', 'BleedBox', 'TrimBox', 'ArtBox'] as const;

type Box = readonly [left: number, bottom: number, right: number, top: number];

/** 0.000001, with room for the error of binary fractions. */
const TOLERANCE = 1.000_1e-6;
/** Viewers ignore a box without an area and enlarge a tiny one, so there the last digit can decide what is shown. */
const SHORTEST_SIDE = 1;

/** @returns null for anything but four numbers @throws PdfError */
export async function readBox(revision: Revision, entry: Entry): Promise<Box | null> {
  const list = await revision.resolve(entry);
  if (!isList(list) || list.length !== 4) return null;
  const numbers: number[] = [];
  for (const element of list) numbers.push(numberOf(await revision.resolve(element)) ?? NaN);
  const [left = NaN, bottom = NaN, right = NaN, top = NaN] = numbers;
  return numbers.includes(NaN) ? null : [left, bottom, right, top];
}

/** Whether the boxes differ at most by rounding. */
export function isRounded(a: Box | null, b: Box | null): boolean {
  if (a === null || b === null) return false;
  const [left, bottom, right, top] = a;
  return (
    Math.min(Math.abs(right - left), Math.abs(top - bottom)) >= SHORTEST_SIDE &&
    a.every((number, i) => Math.abs(number - (b[i] as number)) <= TOLERANCE)
  );
}
