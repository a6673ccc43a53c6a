/**
 * The closing of a TAA, as each `doubtRoot` record after it states it. Such a root is *final*: no later report is awaited, so the age of its
 * doubts does not matter. But nobody can report a stolen key any more, so only a record can still show that a token is not backdated.
 */

import type { CborValue } from '#base/cbor.js';
import { isMap } from '#base/cbor-reader.js';
import { DAY, taiNs, type TaiNs } from '#base/time/types.js';
import { integerOf } from '../log/audit-records.js';

/** How long the service must have ended for everybody. Meanwhile late stops, lists and reports of stolen keys reach the log. */
export const CLOSING_WAIT = 30n * DAY;

/** That a TAA has closed for good. */
export interface Closing {
  /** Cluster time of the order. */
  readonly at: TaiNs;
  /** The fingerprint of the genesis that the order names as the successor. It is shown, and never trusted by itself. */
  readonly successor?: Uint8Array | undefined;
}

/** Null unless the value is the field `closed` of a record. */
export function closingIn(value: CborValue | undefined): Closing | null {
  if (value === undefined || !isMap(value)) return null;
  const [at, successor] = [integerOf(value.get('at')), value.get('successor')];
  return at === null ? null : { at: taiNs(at), ...(successor instanceof Uint8Array && { successor }) };
}
