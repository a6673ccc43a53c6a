/** Tells whether a PDF lacks its end. Each revision of a PDF ends with `%%EOF` (ISO 32000-2 §7.5.5). */

import { readBetween, type ByteSource } from '../source.js';
import { latin1 } from './objects.js';
import { hasPdfHeader } from './stamps.js';

/** Viewers look at the last 1,024 bytes, but mail and print programs pad a whole PDF with more than that. */
const TAIL_BYTES = 65_536;
/** What a further revision, or the rest of a linearised PDF, begins with. */
const REVISION = /^%%EOF[\s\0]*\d|\d[\s\0]obj|xref/;

/** False for any file that is no PDF. @throws ReadError */
export async function isCutOff(source: ByteSource): Promise<boolean> {
  if (!(await hasPdfHeader(source))) return false;
  const tail = latin1.decode(await readBetween(source, source.size - TAIL_BYTES, source.size));
  const end = tail.lastIndexOf('%%EOF');
  return end === -1 || REVISION.test(tail.slice(end));
}
