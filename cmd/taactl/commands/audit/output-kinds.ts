/** Recognises the files that `--raw` and `--body` wrote in an earlier run. */

import { isUtf8 } from 'node:buffer';
import { equalBytes } from '#base/bytes.js';
import { decode } from '#base/cbor.js';
import { isMap, orNull } from '#base/cbor-reader.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { fileKinds } from '#platform/files/named-file.js';
import { recordTypes } from '#state-machine/records.js';
import type { OutputKind } from '../../cli/output-file.js';

export const leafKind: OutputKind = {
  name: 'a record of the log',
  headBytes: fileKinds.evidence.most,
  recognises: (bytes) => {
    const type = recordOf(bytes)?.get('type');
    return typeof type === 'string' && Object.hasOwn(recordTypes, type);
  },
};

/** Each file of evidence has one of these keys, and no body has. */
const KEYS_OF_EVIDENCE = ['type', 'checkpoint', 'signatures'];
const FOR_GROUP_AND_OTHERS = 0o077;

/** Details may be any file, such as a PDF. An earlier copy of those can be told from a document only by being the body that is to be written. */
export const bodyKind = (next: Uint8Array): OutputKind => ({
  name: 'the body of a record',
  headBytes: fileKinds.evidence.most,
  recognises: (bytes, mode) => equalBytes(bytes, next) || looksLikeBody(bytes, mode),
});

function looksLikeBody(bytes: Uint8Array, mode: number): boolean {
  const value = orNull(() => decode(bytes));
  if (Array.isArray(value)) return true;
  if (value !== null && isMap(value)) return !KEYS_OF_EVIDENCE.some((key) => value.has(key));
  // What tells free text from a document is that `--body` writes a private file, and from a key that it has no armour.
  return (mode & FOR_GROUP_AND_OTHERS) === 0 && isUtf8(bytes) && !Buffer.from(bytes).includes('-----BEGIN ');
}
