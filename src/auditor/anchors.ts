/**
 * Finds the earliest outside time-stamp that covers a record. A token counts only if the given roots certify its signer and its checkpoint
 * is a beginning of the log in hand. A source that hides anchors can therefore only make a record look younger.
 */

import { fieldsOf, commonOf } from '../authority/records/index.js';
import { equalBytes } from '../base/bytes.js';
import type { PosixSeconds } from '../base/calendar.js';
import { sha256 } from '../base/crypto.js';
import { builtinLeapTable, posixNsFromTai } from '../time/leap-table.js';
import { DAY_S, NS_PER_S, taiNs } from '../time/types.js';
import { recordOf } from '../verify/log/audit-records.js';
import { readCheckpoint, type Checkpoint } from '../verify/log/checkpoint.js';
import { inclusionRoot, leafHash } from '../verify/log/merkle.js';
import { decodeReceipt, type ProvenLeaf } from '../verify/log/receipt.js';
import { decodeBracket } from '../verify/moment/bracket.js';
import { readOutsideToken, verifyOutsideToken } from '../verify/renewal/outside-token.js';
import { fetchProvenLeaf } from './evidence/leaf-proof.js';
import type { LogSource } from './evidence/receipt.js';

/** A rewritten log can be stamped again, but only with the date of the rewriting. */
const LATE_AFTER_S = 2 * DAY_S;
/** Anchors are recorded within minutes of their time, so none that is recorded this much later is an earlier one. */
const SEARCH_ON_S = 3_600;

export type AnchorLog = Pick<LogSource, 'leaves' | 'checkpoint' | 'inclusionProof'>;
type Tree = Pick<Checkpoint, 'size' | 'root'>;

export interface AnchorRecord {
  readonly leaf: number;
  readonly service: string;
  readonly checkpoint: Uint8Array;
  readonly token: Uint8Array;
}

/** An anchor whose token verifies. */
export interface Anchor extends AnchorRecord {
  readonly tree: Checkpoint;
  readonly time: PosixSeconds;
  /** The common name in the signer's certificate. */
  readonly signer: string;
}

export interface Coverage {
  readonly anchor: Anchor;
  /** The anchor is the earliest for the leaves from this one to the end of its tree. */
  readonly first: number;
  /** Whether it came more than two days after the oldest of them. */
  readonly isLate: boolean;
}

export interface AnchorReport {
  /** In the order of the log, without gaps from leaf 0. */
  readonly coverage: readonly Coverage[];
  readonly unverified: readonly (AnchorRecord & { readonly reason: string })[];
  /** Genuine time-stamps of a tree that this log does not begin with. */
  readonly contradicted: readonly Anchor[];
}

const TYPE = Buffer.from('\x66anchor');

/** Null for a leaf of any other type. */
export function readAnchorRecord(index: number, leaf: Uint8Array): AnchorRecord | null {
  // Searching for the encoded type is much cheaper than decoding every leaf.
  const record = Buffer.from(leaf.buffer, leaf.byteOffset, leaf.length).includes(TYPE)
    ? recordOf(leaf)
    : null;
  if (record === null || commonOf(record).type !== 'anchor') return null;
  const { service, checkpoint, token } = fieldsOf('anchor', record);
  if (service === undefined || checkpoint === undefined || token === undefined) return null;
  return { leaf: index, service, checkpoint, token };
}

/** @returns the anchor, or a clause that says why it does not count */
function verifyAnchor(record: AnchorRecord, roots: readonly Uint8Array[]): Anchor | string {
  const [token, tree] = [readOutsideToken(record.token), readCheckpoint(record.checkpoint)?.checkpoint];
  if (typeof token === 'string') return token;
  if (tree === undefined || tree.size === 0 || tree.size > record.leaf)
    return 'it names no earlier checkpoint';
  if (token.hash !== 'sha256' || !equalBytes(token.digest, sha256(record.checkpoint)))
    return 'its imprint is not that of its checkpoint';
  const issuer = verifyOutsideToken(token, roots);
  return typeof issuer === 'string' ? issuer : { ...record, tree, time: token.seconds, signer: issuer.name };
}

/** @param head the verified tree @throws RpcError; ProofError */
export async function surveyAnchors(
  log: AnchorLog,
  head: Tree,
  roots: readonly Uint8Array[],
): Promise<AnchorReport> {
  const whole = { origin: '', ...head };
  const [valid, contradicted] = [new Array<Anchor>(), new Array<Anchor>()];
  const unverified: AnchorReport['unverified'][number][] = [];
  for await (const { index, leaf } of log.leaves(0, head.size)) {
    const record = readAnchorRecord(index, leaf);
    if (record === null) continue;
    const anchor = verifyAnchor(record, roots);
    if (typeof anchor === 'string') unverified.push({ ...record, reason: anchor });
    else {
      const last = await fetchProvenLeaf(log, anchor.tree.size - 1, whole);
      (endsTree(last, head.size, anchor.tree) ? valid : contradicted).push(anchor);
    }
  }
  const coverage: Coverage[] = [];
  for (const anchor of valid.sort((a, b) => a.time - b.time)) {
    const first = coverage.at(-1)?.anchor.tree.size ?? 0;
    if (first < anchor.tree.size)
      coverage.push({ anchor, first, isLate: await isLateFrom(log, first, anchor) });
  }
  return { coverage, unverified, contradicted };
}

/** Whether the leaves up to this one form `tree`. In a tree that ends with a leaf, its path consists of its left siblings alone. */
function endsTree({ index, leaf, path }: ProvenLeaf, size: number, tree: Tree): boolean {
  const isLeft: boolean[] = [];
  for (let [at, last] = [index, size - 1]; last > 0; [at, last] = [Math.floor(at / 2), Math.floor(last / 2)])
    if (at % 2 === 1 || at < last) isLeft.push(at % 2 === 1);
  const left = path.filter((_, step) => isLeft[step]);
  const root = inclusionRoot(index, tree.size, leafHash(leaf), left);
  return root !== null && equalBytes(root, tree.root);
}

async function isLateFrom(log: AnchorLog, first: number, { tree, time }: Anchor): Promise<boolean> {
  for (let index = first; index < tree.size; index++) {
    const recorded = timeOf((await fetchProvenLeaf(log, index, tree)).leaf);
    if (recorded !== null) return time - recorded > LATE_AFTER_S;
  }
  return false;
}

/** Null for the first records of a log, which have no time yet. */
function timeOf(leaf: Uint8Array): PosixSeconds | null {
  const { time = 0n } = commonOf(recordOf(leaf));
  return time === 0n ? null : Number(posixNsFromTai(taiNs(time), builtinLeapTable) / NS_PER_S);
}

/**
 * The earliest anchor that covers all records of a bracket; null if there is none. It is late if it came late for the newest of them.
 * @throws RpcError; ProofError
 */
export async function anchorOfBracket(
  log: AnchorLog & Pick<LogSource, 'size'>,
  bracket: Uint8Array,
  roots: readonly Uint8Array[],
): Promise<Coverage | null> {
  const { receipts, records } = decodeBracket(bracket);
  const audits = receipts.map((receipt) => decodeReceipt(receipt));
  const leaves = [...audits.flatMap(({ measurement, issuance }) => [measurement, issuance]), ...records];
  const newest = Math.max(...leaves.map(({ index }) => index));
  let earliest: Anchor | null = null;
  for await (const { index, leaf } of log.leaves(newest, await log.size())) {
    if (earliest !== null && (timeOf(leaf) ?? 0) > earliest.time + SEARCH_ON_S) break;
    const record = readAnchorRecord(index, leaf);
    const anchor = record === null ? null : verifyAnchor(record, roots);
    if (anchor === null || typeof anchor === 'string' || anchor.tree.size <= newest) continue;
    if (anchor.time < (earliest?.time ?? Infinity) && (await containsAll(log, anchor.tree, leaves)))
      earliest = anchor;
  }
  return earliest && { anchor: earliest, first: newest, isLate: await isLateFrom(log, newest, earliest) };
}

async function containsAll(log: AnchorLog, tree: Tree, leaves: readonly ProvenLeaf[]): Promise<boolean> {
  for (const { index, leaf } of leaves) {
    const { path } = await log.inclusionProof(index, tree.size);
    const root = inclusionRoot(index, tree.size, leafHash(leaf), path);
    if (root === null || !equalBytes(root, tree.root)) return false;
  }
  return true;
}
