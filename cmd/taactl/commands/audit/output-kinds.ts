/** Recognises the files that `taactl audit get --raw` and `--body` wrote in an earlier run, so that no other file is overwritten. */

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

/** Details may be any file, such as a PDF or a text. An earlier copy of those can be told from a document or a passphrase only by being the body that is to be written. */
export const bodyKind = (next: Uint8Array): OutputKind => ({
  name: 'the body of a record',
  headBytes: fileKinds.evidence.most,
  recognises: (bytes) => equalBytes(bytes, next) || isCborBody(bytes),
});

function isCborBody(bytes: Uint8Array): boolean {
  const value = orNull(() => decode(bytes));
  if (Array.isArray(value)) return true;
  return value !== null && isMap(value) && !KEYS_OF_EVIDENCE.some((key) => value.has(key));
}
