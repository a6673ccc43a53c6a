/** Verifies a downloaded list file (one hour of a TSA's token lists), and checks that the file is of the requested TSA and hour. */

import { orNull } from '#base/cbor-reader.js';
import {
  decodeTokenListsFile,
  listFileName,
  type tokenListsVerifier,
  type VerifiedTokenLists,
} from '#evidence/moment/list-file.js';
import { damaged, type ServerFault } from './faults.js';

export type ListVerifier = ReturnType<typeof tokenListsVerifier>;

export function verifyServedList(
  name: string,
  bytes: Uint8Array,
  verify: ListVerifier,
): { readonly value: VerifiedTokenLists } | ServerFault {
  const file = orNull(() => decodeTokenListsFile(bytes));
  if (file === null) return damaged('this is not a list file, or it is incomplete');
  if (file.hour === undefined || listFileName(file.device, file.hour) !== name)
    return damaged('it is the list of another TSA or hour');
  const value = verify(file);
  return value.ok ? { value } : damaged(value.message);
}
