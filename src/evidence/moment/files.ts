/**
 * Finds out which kind of evidence a file is, and which device the file is about, so that a user can give the files of a moment in any
 * order. Nothing is verified here.
 */

import { exceedsBudget } from '#base/cbor/budget.js';
import { orNull } from '#base/cbor-reader.js';
import { decodeDoubtsFile } from '../doubts/file.js';
import { decodeDoubtList } from '../doubts/lists.js';
import { recordOf } from '../log/audit-records.js';
import { decodeReceipt } from '../log/receipt.js';
import { decodeBracket } from './bracket.js';
import { decodeTokenListsFile, type TokenListsFile } from './list-file.js';
import { decodeSupplement, type Supplement } from './supplement.js';

export interface MomentFile {
  /** The contents of a bracket or a supplement. */
  readonly excerpt: Supplement | null;
  readonly isSupplement?: true;
  /** Any file of an unknown kind counts as a receipt, and is refused as one. */
  readonly receipts: readonly Uint8Array[];
  /** The doubts file that it is or carries. */
  readonly doubts: Uint8Array | null;
  /** Present if it is a list file. */
  readonly lists?: TokenListsFile;
  /** Null if it is unreadable, or a bracket that is empty because all records of its device are in the supplement. */
  readonly device: string | null;
}

export const isDoubtsFile = (file: Uint8Array): boolean => orNull(() => decodeDoubtsFile(file)) !== null;

export function openMomentFile(bytes: Uint8Array): MomentFile {
  // Each token has a list file of its own, while many tokens share the other files. So this kind is opened most often, and is tried first.
  const lists = orNull(() => decodeTokenListsFile(bytes));
  if (lists !== null) return { excerpt: null, receipts: [], doubts: null, lists, device: lists.device };
  const bracket = orNull(() => decodeBracket(bytes));
  const doubts = bracket === null ? orNull(() => decodeDoubtsFile(bytes)) : null;
  if (doubts !== null) {
    const { leaf } = doubts.own;
    const device = exceedsBudget(leaf) ? null : orNull(() => decodeDoubtList(leaf).device);
    return { excerpt: null, receipts: [], doubts: bytes, device };
  }
  const excerpt = bracket
    ? { ...bracket, units: [bracket.units ?? []].flat() }
    : orNull(() => decodeSupplement(bytes));
  const receipts = excerpt?.receipts ?? [bytes];
  const [receipt] = receipts;
  const record = excerpt?.records[0] ?? (receipt && orNull(() => decodeReceipt(receipt).issuance));
  const device = record
    ? recordOf(record.leaf)?.get('device')
    : bracket?.doubts && openMomentFile(bracket.doubts).device;
  return {
    excerpt,
    ...(bracket === null && excerpt !== null && { isSupplement: true }),
    receipts,
    doubts: bracket?.doubts ?? null,
    device: typeof device === 'string' ? device : null,
  };
}
