/** Measures a text's width in a terminal. East Asian wide characters count as two columns (Unicode TR #11, W and F), so Japanese names keep a table aligned. */

import { eastAsianWidth } from 'get-east-asian-width';

const combining = /\p{Mn}|\p{Me}|\p{Cf}/u;

/** Columns that a text takes in a terminal. */
export function widthOf(text: string): number {
  if (/^[ -~]*$/.test(text)) return text.length;
  let width = 0;
  for (const character of text) {
    if (!combining.test(character)) width += eastAsianWidth(character.codePointAt(0) ?? 0);
  }
  return width;
}
