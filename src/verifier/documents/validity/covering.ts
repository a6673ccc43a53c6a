/** Determines which stamp of a document proves that another stamp of that document existed, as in PAdES-LTA and CAdES-A. */

import { equalBytes } from '#base/bytes.js';
import type { FoundStamp, StampFinding } from '../stamp.js';

export type Stamp = StampFinding & FoundStamp;

const endOf = ({ revisionEnd }: Stamp): number => revisionEnd ?? Infinity;

/** Whether the bytes that `later` has stamped include the token of `earlier`. Its date and its TSA are not judged here. */
export function covers(later: Stamp, earlier: Stamp): boolean {
  if (later === earlier || later.fault !== null || later.token.seconds < earlier.token.seconds) return false;
  if (later.coveredTokens?.some((token) => equalBytes(token, earlier.bytes)) === true) return true;
  if (earlier.link !== undefined) {
    const { stampFile } = earlier.link;
    const isInZip = later.zip !== undefined && stampFile.name.startsWith(`${later.zip}/`);
    return isInZip || later.link?.via === stampFile;
  }
  // A stamp beside a file covers all of it, and one inside a PDF covers the earlier revisions.
  return later.link === undefined ? endOf(later) > endOf(earlier) : endOf(later) >= endOf(earlier);
}
