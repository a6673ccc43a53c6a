/**
 * The free texts of an entry, which may name people. They are stored as a small document outside the log (src/node/core/catch-up/documents.ts),
 * so that they can be erased.
 */

import { encode } from '#base/cbor.js';
import { decodeMap, orNull, asText } from '#base/cbor-reader.js';
import { MAX_FILES } from './entry.js';

export interface EntryTexts {
  readonly title: string;
  /** The people who are responsible or took part, if they are not registered with the cluster. */
  readonly people: string;
  readonly note: string;
  /** The file names of the entry's documents, in the same order. */
  readonly files: readonly string[];
}

export const MAX_TITLE = 200;
export const MAX_NOTE = 20_000;

/** @throws CborError for text that is not Unicode */
export const encodeTexts = ({ title, people, note, files }: EntryTexts): Uint8Array =>
  encode({ v: 1, title, people, note, files });

/** Returns null if the bytes cannot be decoded. */
export const decodeTexts = (bytes: Uint8Array): EntryTexts | null =>
  orNull(() =>
    decodeMap(
      bytes,
      'texts',
      (reader) => {
        reader.version(1);
        return {
          title: reader.text('title', { max: MAX_TITLE }),
          people: reader.text('people', { max: MAX_NOTE }),
          note: reader.text('note', { max: MAX_NOTE }),
          files: reader.array('files', (value, path) => asText(value, { max: 255 }, path), MAX_FILES),
        };
      },
      { maxBytes: 262_144, maxDepth: 3 },
    ),
  );
