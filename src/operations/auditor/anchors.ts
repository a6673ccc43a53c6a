/**
 * Finds the earliest outside time-stamp that covers a record. A time-stamp counts only if the given roots certify its signer, and if it covers
 * a prefix of the log that is being checked. So a node that hides anchors can make a record look younger, but never older.
 */

import { fieldsOf, commonOf } from '#state-machine/records/index.js';
import { equalBytes } from '#base/bytes.js';
import type { PosixSeconds } from '#base/calendar.js';
import { builtinLeapTable, posixNsFromTai } from '#base/time/leap-table.js';
import { NS_PER_S, taiNs } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { readCheckpoint, type Checkpoint } from '#evidence/log/checkpoint.js';
import { inclusionRoot, leafHash } from '#evidence/log/merkle.js';
import type { ProvenLeaf } from '#evidence/log/receipt.js';
import {
  ANCHOR_LATE_AFTER_S,
  verifyAnchor,
  type AnchoredTree,
  type StampedCheckpoint,
} from '#evidence/moment/anchors.js';
import type { AuditReport } from './audit-report.js';
import { fetchProvenLeaf } from './evidence/leaf-proof.js';
import type { Log } from '../cluster-client/log/log.js';

type Tree = Pick<Checkpoint, 'size' | 'root'>;

export interface AnchorRecord extends StampedCheckpoint {
  readonly leaf: number;
  readonly service: string;
}

/** An anchor whose token verifies. */
export type Anchor = AnchorRecord & AnchoredTree;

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
  /** Anchors of a tree that this log does not begin with, whoever time-stamped it. */
  readonly contradicted: readonly (AnchorRecord & { readonly tree: Tree })[];
}

/** Null for a leaf of any other type. */
export function readAnchorRecord(index: number, leaf: Uint8Array): AnchorRecord | null {
  const record = recordOf(leaf, 'anchor');
  if (record === null) return null;
  const { service, checkpoint, token } = fieldsOf('anchor', record);
  if (service === undefined || checkpoint === undefined || token === undefined) return null;
  return { leaf: index, service, checkpoint, token };
}

/**
 * Verifies the anchors of a log that was just verified. One that contradicts the log makes the verdict `damaged`.
 * @param roots null if none were given
 * @returns `found` is null if the anchors were not verified
 */
export async function judgeAnchoredLog<Report extends AuditReport>(
  report: Report,
  roots: readonly Uint8Array[] | null,
  withLog: (work: (log: Log) => Promise<AnchorReport>) => Promise<AnchorReport>,
): Promise<{ readonly report: Report; readonly found: AnchorReport | null }> {
  if (roots === null || report.verdict !== 'intact') return { report, found: null };
  const found = await withLog((log) => surveyAnchors(log, report.head, report.records.anchors, roots));
  return { report: found.contradicted.length === 0 ? report : { ...report, verdict: 'damaged' }, found };
}

/**
 * Fetches only the anchors and two leaves for each, with their proofs.
 * @param head the verified tree
 * @param leaves the positions of its `anchor` records
 * @throws RpcError; ProofError
 */
export async function surveyAnchors(
  log: Log,
  head: Tree,
  leaves: readonly number[],
  roots: readonly Uint8Array[],
): Promise<AnchorReport> {
  const whole = { origin: '', ...head };
  const valid: Anchor[] = [];
  const contradicted: AnchorReport['contradicted'][number][] = [];
  const unverified: AnchorReport['unverified'][number][] = [];
  for (const index of leaves) {
    const record = readAnchorRecord(index, (await fetchProvenLeaf(log, index, whole)).leaf);
    if (record === null) continue;
    const verified = verifyAnchor(record, roots);
    const tree = readCheckpoint(record.checkpoint)?.checkpoint;
    // A checkpoint cannot cover its own record, so one of a larger tree comes from another log.
    const isForeign =
      tree !== undefined &&
      tree.size > 0 &&
      (tree.size > index || !endsTree(await fetchProvenLeaf(log, tree.size - 1, whole), head.size, tree));
    if (isForeign) contradicted.push({ ...record, tree });
    else if (typeof verified === 'string') unverified.push({ ...record, reason: verified });
    else valid.push({ ...record, ...verified });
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
  for (let at = index, last = size - 1; last > 0; [at, last] = [Math.floor(at / 2), Math.floor(last / 2)])
    if (at % 2 === 1 || at < last) isLeft.push(at % 2 === 1);
  const left = path.filter((_, step) => isLeft[step]);
  const root = inclusionRoot(index, tree.size, leafHash(leaf), left);
  return root !== null && equalBytes(root, tree.root);
}

async function isLateFrom(log: Log, first: number, { tree, time }: Anchor): Promise<boolean> {
  for (let index = first; index < tree.size; index++) {
    const recorded = timeOf((await fetchProvenLeaf(log, index, tree)).leaf);
    if (recorded !== null) return time - recorded > ANCHOR_LATE_AFTER_S;
  }
  return false;
}

/** Null for the first records of a log, which have no time yet. */
function timeOf(leaf: Uint8Array): PosixSeconds | null {
  const { time = 0n } = commonOf(recordOf(leaf));
  return time === 0n ? null : Number(posixNsFromTai(taiNs(time), builtinLeapTable) / NS_PER_S);
}
