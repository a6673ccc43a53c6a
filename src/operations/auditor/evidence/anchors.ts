/** Builds the anchors file for a bracket from the log (src/evidence/moment/anchors.ts). */

import { commonOf } from '#state-machine/records/index.js';
import { DAY, HOUR } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import {
  encodeAnchorsFile,
  MAX_ANCHORS_IN_FILE,
  verifyAnchor,
  type ProvingAnchor,
} from '#evidence/moment/anchors.js';
import { decodeBracket } from '#evidence/moment/bracket.js';
import { readAnchorRecord, type Anchor } from '../anchors.js';
import { scanning, NEARBY_LEAVES } from '../scanning.js';
import { findRecords, type Log } from '../../cluster-client/log/log.js';

/** Each service that works has its turn within this time after any other. */
const ALL_SERVICES_WITHIN = DAY + HOUR;

/**
 * The file has the first time-stamp of each service, because whoever gets it may trust only one of them.
 * @returns null if no time-stamp under these roots covers an audit of the bracket yet
 * @throws RpcError
 */
export async function anchorsFileFromLog(
  log: Log,
  bracket: Uint8Array,
  roots: readonly Uint8Array[],
): Promise<Uint8Array | null> {
  const indexes = decodeBracket(bracket).receipts.map((receipt) => decodeReceipt(receipt).issuance.index);
  const found = new Map<number, Anchor>();
  let covered = 0;
  for (const index of indexes.toSorted((a, b) => a - b)) {
    if (index < covered) continue;
    const anchors = await firstAnchorsAfter(log, index, roots);
    // Without an anchor for this audit there is none for a later one: the minimum is then infinite.
    covered = Math.min(...anchors.map(({ tree }) => tree.size));
    for (const anchor of anchors) found.set(anchor.leaf, anchor);
  }
  const proving: ProvingAnchor[] = [];
  for (const { checkpoint, token, tree } of [...found.values()].slice(0, MAX_ANCHORS_IN_FILE)) {
    const proofs: ProvingAnchor['proofs'][number][] = [];
    for (const index of indexes.filter((each) => each < tree.size))
      proofs.push({ index, path: (await log.inclusionProof(index, tree.size)).path });
    proving.push({ checkpoint, token, proofs });
  }
  return proving.length === 0 ? null : encodeAnchorsFile(proving);
}

/** For each service, its first time-stamp that covers this leaf. */
async function firstAnchorsAfter(
  log: Log,
  index: number,
  roots: readonly Uint8Array[],
): Promise<readonly Anchor[]> {
  const byService = new Map<string, Anchor>();
  for (let start = index + 1, end = await log.size(); start < end;) {
    const search = { filter: { type: 'anchor' }, start, end, limit: 1 };
    const [next] = await findRecords(scanning(log, NEARBY_LEAVES), search);
    if (next === undefined) break;
    start = next.index + 1;
    const record = readAnchorRecord(next.index, next.leaf);
    if (record === null || byService.has(record.service)) continue;
    const verified = verifyAnchor(record, roots);
    if (typeof verified === 'string' || verified.tree.size <= index) continue;
    if (byService.size === 0)
      end = await log.firstAt((commonOf(recordOf(next.leaf)).time ?? 0n) + ALL_SERVICES_WITHIN, end);
    byService.set(record.service, { ...record, ...verified });
  }
  return [...byService.values()];
}
