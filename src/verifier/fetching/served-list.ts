/** Verifies an hourly list as a web server has given it. */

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
