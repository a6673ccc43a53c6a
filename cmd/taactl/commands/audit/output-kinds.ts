/** Recognises the files that `--raw` and `--body` wrote in an earlier run. */

import { isUtf8 } from 'node:buffer';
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

export const bodyKind: OutputKind = {
  name: 'the body of a record',
  headBytes: fileKinds.evidence.most,
  recognises: (bytes, mode) => {
    const value = orNull(() => decode(bytes));
    if (Array.isArray(value)) return true;
    if (value !== null && isMap(value)) return !KEYS_OF_EVIDENCE.some((key) => value.has(key));
    // Details are free text. What tells them from a document is that `--body` writes a private file, and from a key that they have no armour.
    return (
      (mode & FOR_GROUP_AND_OTHERS) === 0 && isUtf8(bytes) && !Buffer.from(bytes).includes('-----BEGIN ')
    );
  },
};
