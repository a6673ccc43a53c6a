/** The layout model of a monthly report: an ordered list of blocks, which HTML and PDF both render. */

import { safeText } from '#base/safe-text.js';
import type { Drawing } from './drawing.js';
import type { Language } from '#base/language.js';

export interface ReportColumn {
  readonly title: string;
  /** Share of the width. */
  readonly width: number;
  /** Right-aligns the column. */
  readonly right?: boolean;
}

/** The box that opens a report. */
export interface ResultBox {
  readonly kind: 'result';
  readonly tone: 'good' | 'neutral' | 'warning' | 'bad';
  readonly sentence: string;
  readonly lists: readonly { readonly title: string; readonly lines: readonly string[] }[];
}

export type Block =
  | ResultBox
  /** A `section` begins after the first sheet, which is for the result. */
  | { readonly kind: 'heading'; readonly text: string; readonly begins: 'part' | 'section' | 'list' }
  /** The PDF sets a text that `isSmall` in smaller type. */
  | { readonly kind: 'text'; readonly text: string; readonly isSmall?: true }
  | { readonly kind: 'facts'; readonly rows: readonly (readonly [string, string])[] }
  | {
      readonly kind: 'table';
      readonly columns: readonly ReportColumn[];
      readonly rows: readonly (readonly string[])[];
    }
  | { readonly kind: 'drawing'; readonly drawing: Drawing };

export interface Page {
  readonly language: Language;
  readonly title: string;
  readonly addressee: string;
  readonly issuer: string;
  /** Beside the title: document number and date. */
  readonly head: readonly (readonly [string, string])[];
  readonly blocks: readonly Block[];
  /** The footer of every sheet. */
  readonly foot: string;
  readonly pageNumber: (page: number, of: number) => string;
  /** Printed in the PDF if its font lacks a character of the page. */
  readonly fontNote: string;
}

const bidiControls = /[\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/g;

/** Isolates a name, so that its writing direction cannot affect the surrounding sentence. */
export const isolated = (name: string): string => `\u2068${safeText(name)}\u2069`;

/** Removes bidirectional control characters, for outputs that do not support them. */
export const withoutDirections = (text: string): string => text.replace(bidiControls, '');

/** All texts of a page, in no particular order. */
export const textOf = ({ addressee, issuer, blocks, foot }: Page): string =>
  [addressee, issuer, foot, ...blocks.flatMap(textsIn)].join('\n');

function textsIn(block: Block): readonly string[] {
  if (block.kind === 'result')
    return [block.sentence, ...block.lists.flatMap(({ title, lines }) => [title, ...lines])];
  return 'rows' in block ? block.rows.flat() : ['text' in block ? block.text : block.drawing.title];
}
