/** Determines which stamp of a document proves that another stamp of that document existed, as in PAdES-LTA and CAdES-A. */

import { equalBytes } from '#base/bytes.js';
import { includesGap } from '../hashed.js';
import type { FoundStamp, StampFinding } from '../stamp.js';

export type Stamp = StampFinding & FoundStamp;

/** Whether the bytes that `later` has hashed include the token of `earlier`. Its date and its TSA are not judged here. */
export function covers(later: Stamp, earlier: Stamp): boolean {
  if (later === earlier || later.fault !== null || later.token.seconds < earlier.token.seconds) return false;
  if (later.coveredTokens?.some((token) => equalBytes(token, earlier.bytes)) === true) return true;
  if (earlier.link !== undefined) {
    const { stampFile, container } = earlier.link;
    const isPacked = later.zip !== undefined && later.zip === container?.name;
    return isPacked || (later.coversVia === true && later.link?.via === stampFile);
  }
  if (later.hashed === undefined) return false;
  // A stamp in a PDF lies in the gap of its own byte range, and one in CAdES outside the signed content.
  const place = earlier.hashed?.kind === 'pdf' ? earlier.hashed.gap : undefined;
  return place === undefined ? later.hashed.kind === 'whole' : includesGap(later.hashed, place);
}
