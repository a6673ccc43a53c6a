/** The detached body of a common-view import: the CGGTTS files of both receivers, as they were published. */

import { encode } from '#base/cbor.js';
import { decodeMap, parse } from '#base/cbor-reader.js';
import { hasFeature } from '#evidence/features.js';
import { maxBodyOf } from './file-rules.js';

/** Before version 6 each file had a limit of its own. */
const maxFileOf = (version: number): number =>
  hasFeature(version, 'tolerantParsing') ? maxBodyOf(version) : 500_000;

export interface CommonViewFiles {
  /** The site's own receiver. */
  readonly own: Uint8Array;
  /** NICT's receiver. */
  readonly nict: Uint8Array;
}

export const CommonViewFiles = {
  encode: ({ own, nict }: CommonViewFiles): Uint8Array => encode({ own, nict }),

  /** Returns null if the bytes cannot be decoded. */
  decode(body: Uint8Array, version: number): CommonViewFiles | null {
    const max = maxFileOf(version);
    const read = parse(() =>
      decodeMap(
        body,
        'files',
        (reader) => ({
          own: reader.bytes('own', { max }),
          nict: reader.bytes('nict', { max }),
        }),
        { maxBytes: 2 * max + 64, maxDepth: 2 },
      ),
    );
    return read.ok ? read.value : null;
  },
} as const;
