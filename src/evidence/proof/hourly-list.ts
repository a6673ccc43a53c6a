/** Recognises a list file with all token lists of one hour, and keeps only the records that a check needs. Such a file can hold a million hashes. */

import { hexOf } from '#base/bytes.js';
import { CborKeyPicker } from '#base/cbor/pick.js';
import { orNull } from '#base/cbor-reader.js';
import { kindOfEvidence } from '../file-kinds.js';
import { HASH_BYTES } from '../log/merkle.js';
import {
  decodeTokenListsFile,
  encodeTokenListsFile,
  readProvenLists,
  type VerifiedTokenLists,
} from '../moment/list-file.js';

type List = VerifiedTokenLists['lists'][number];

const picker = new CborKeyPicker(['device', 'hour']);

/** Null unless the file says that it is an hourly list. Nothing is verified. */
export function hourlyListIn(file: Uint8Array): { readonly device: string; readonly hour: number } | null {
  const fields = kindOfEvidence(file) === 'lists' ? orNull(() => picker.pick(file)) : null;
  const device = fields?.get('device');
  const hour = fields?.get('hour');
  return typeof device === 'string' && typeof hour === 'number' ? { device, hour } : null;
}

/**
 * For each token, the file with only the records that hold this token. The token gets the same answer from it as from the whole file.
 * The results share no bytes with `file`, so they do not keep it in memory.
 * @param tokens their hashes, in hexadecimal
 */
export function splitByToken(
  file: VerifiedTokenLists,
  tokens: ReadonlySet<string>,
): ReadonlyMap<string, VerifiedTokenLists> {
  const tokensIn = tokenFinder(tokens);
  // A file may repeat a record, which must not multiply the memory.
  const kept = new Map(
    file.lists.filter((list) => tokensIn(list).size > 0).map(({ proof }) => [proof.index, proof]),
  );
  const bytes = encodeTokenListsFile({ ...file, records: [...kept.values()] });
  const copy = readProvenLists(
    decodeTokenListsFile(bytes),
    file.signedAt,
    file.recoveries,
  ) as VerifiedTokenLists;
  const holding = new Map([...tokens].map((token): [string, List[]] => [token, []]));
  for (const list of copy.lists) for (const token of tokensIn(list)) holding.get(token)?.push(list);
  return new Map(
    [...holding].map(([token, lists]) => [
      token,
      { ...copy, lists, records: lists.map(({ proof }) => proof) },
    ]),
  );
}

/** Compares four bytes first, because most hashes are of other people's tokens. */
function tokenFinder(tokens: ReadonlySet<string>): (list: List) => ReadonlySet<string> {
  const beginnings = new Set([...tokens].map((token) => parseInt(token.slice(0, 8), 16) | 0));
  return ({ hashes }) => {
    const view = new DataView(hashes.buffer, hashes.byteOffset, hashes.length);
    const found = new Set<string>();
    for (let at = 0; at < hashes.length; at += HASH_BYTES) {
      if (!beginnings.has(view.getInt32(at))) continue;
      const hash = hexOf(hashes.subarray(at, at + HASH_BYTES));
      if (tokens.has(hash)) found.add(hash);
    }
    return found;
  };
}
