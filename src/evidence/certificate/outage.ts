/**
 * The statement extension of an audit during an outage of the reference (docs/reference/formats.md). The extension is not critical: the
 * intervals of the statement already include what the outage has added.
 */

import { concat } from '#base/bytes.js';
import { count, enclosed, int64, type DerCodec } from '#base/der-codec.js';
import { durNs, type DurNs } from '#base/time/types.js';

/** What a certificate adds if the auditor's clock had no recent sample of its reference. */
export interface StatedOutage {
  /** The age of the last sample. */
  readonly age: DurNs;
  /** The assumed bound of the rate error of the frequency standard that carried the clock, parts per billion; absent if none did. */
  readonly standardPpb?: number | undefined;
}

const length = int64(durNs);

export const outageCodec: DerCodec<StatedOutage> = enclosed({
  write: ({ age, standardPpb }) =>
    concat([length.write(age), ...(standardPpb === undefined ? [] : [count.write(standardPpb)])]),
  read: (reader) => ({ age: length.read(reader), ...(!reader.done && { standardPpb: count.read(reader) }) }),
});
