/**
 * Decides whether a bracket can be a moment's *own*: one that was fetched for that moment and not for another. ./premature-no.ts needs that,
 * because only a moment's own bracket is sure to hold every release from a stop and every pass up to that moment.
 *
 * A bracket does not name its moment, so this must be inferred from the contents. The own bracket begins with the audit that was in force at
 * the moment, and skips the routine records between that audit and the moment. For example, a bracket that holds audits 5 and 6, both from
 * before the token, was fetched for a time between those two audits. That bracket would not hold audit 7, however new its checkpoint is.
 *
 *   the log                ── pass 5 ── pass 6 ── stop ── release ── pass 7 ── token ──▶
 *   of an earlier moment      pass 5    pass 6    stop    release
 *   the token's own                                                  pass 7
 *
 * The rules here only rule files out. A file that passes them may still be of another moment.
 */

import { equalBytes } from '#base/bytes.js';
import type { TaiInterval } from '#base/time/types.js';
import { auditsAround } from '../audits.js';
import type { Evidence, FileContents } from '../evidence.js';

/** The files that may have been fetched for this moment, in one group for each checkpoint. A bracket and its supplement share theirs. */
export function possiblyOwnFiles(
  evidence: Evidence,
  moment: TaiInterval,
): readonly (readonly FileContents[])[] {
  return byCheckpoint(evidence.files)
    .filter((files) => hasOwnBracket(files, evidence, moment))
    .map((files) => files.filter((file) => fits(file, evidence, moment)));
}

/** @param files those under one checkpoint */
function hasOwnBracket(files: readonly FileContents[], evidence: Evidence, moment: TaiInterval): boolean {
  const brackets = files.filter(({ isSupplement }) => !isSupplement);
  const supplements = files.filter(({ isSupplement }) => isSupplement);
  const hasEmptyBracket = brackets.some(({ leaves }) => leaves.length === 0);
  if (hasEmptyBracket && supplements.some((one) => showsIdleDevice(one, evidence, moment))) return true;
  const hasFittingSupplement = supplements.some((supplement) => fits(supplement, evidence, moment));
  // Each supplement came with one bracket, so a supplement of another moment gives away that bracket too.
  if (!hasFittingSupplement && supplements.length >= brackets.length) return false;
  return brackets.some(
    (bracket) => fits(bracket, evidence, moment) && holdsGrounds(bracket, evidence, moment),
  );
}

/** The own bracket leaves out neither the audit in force, nor what ended the permission of that audit. */
function holdsGrounds({ leaves }: FileContents, evidence: Evidence, moment: TaiInterval): boolean {
  const { inForce } = auditsAround(evidence.passes, moment);
  if (inForce !== null && !leaves.includes(inForce.leaf)) return false;
  const prohibitions = prohibitionsSince(inForce?.leaf ?? -1, evidence, moment);
  return prohibitions.length === 0 || prohibitions.some((leaf) => leaves.includes(leaf));
}

/**
 * Whether this may be the own supplement of a device that has been idle for a week or more. The own bracket of such a device is empty,
 * even if another file shows its last audit. The supplement holds the last routine record before the moment, and nothing has happened since.
 */
function showsIdleDevice(supplement: FileContents, evidence: Evidence, moment: TaiInterval): boolean {
  const firstLeaf = Math.min(...supplement.leaves);
  return (
    firstLeaf >= firstOwnLeaf(evidence, moment) &&
    countRoutineRecords(supplement, evidence, moment) <= 1 &&
    prohibitionsSince(firstLeaf, evidence, moment).length === 0
  );
}

function byCheckpoint(files: readonly FileContents[]): readonly (readonly FileContents[])[] {
  const groups: FileContents[][] = [];
  for (const file of files) {
    const group = groups.find(([first = file]) => equalBytes(first.checkpoint, file.checkpoint));
    if (group === undefined) groups.push([file]);
    else group.push(file);
  }
  return groups;
}

/** The leaves of the restrictions and failed audits between a leaf and the end of the moment. */
function prohibitionsSince(
  since: number,
  { restrictions, failures }: Evidence,
  { latest }: TaiInterval,
): readonly number[] {
  const records = [
    ...restrictions.filter(({ from }) => from <= latest),
    ...failures.filter(({ began, time }) => (began ?? time ?? 0n) <= latest),
  ];
  return records.map(({ leaf }) => leaf).filter((leaf) => leaf > since);
}

/** A file *fits* a moment unless it holds a receipt or a record that is too early for the bracket of that moment. */
function fits(file: FileContents, evidence: Evidence, moment: TaiInterval): boolean {
  const firstLeaf = firstOwnLeaf(evidence, moment);
  if (file.leaves.some((leaf) => leaf < firstLeaf)) return false;
  // Without an audit in force, one routine record shows how the device stood before the moment.
  const forState = auditsAround(evidence.passes, moment).inForce === null ? 1 : 0;
  // One more shows by when an undated restriction had begun.
  const toDate = evidence.restrictions.filter(
    ({ leaf, from, undated }) => undated !== undefined && leaf > firstLeaf && from <= moment.earliest,
  );
  return countRoutineRecords(file, evidence, moment) <= forState + toDate.length;
}

/** The own files hold nothing from before the audit in force. */
function firstOwnLeaf({ passes }: Evidence, moment: TaiInterval): number {
  const { inForce, before } = auditsAround(passes, moment);
  // A node with a wrong clock may date the audit in force after the moment. The own bracket then begins with the last audit dated before it.
  return inForce === null ? -1 : Math.min(inForce.leaf, before?.leaf ?? Infinity);
}

/** A *routine* record is from before the moment, and shows no change, no failed audit and no wrong signer. */
function countRoutineRecords(
  { recordLeaves }: FileContents,
  { standings: deviceStates, failures, wrongSigners }: Evidence,
  moment: TaiInterval,
): number {
  const findings = [...failures, ...wrongSigners].map(({ leaf }) => leaf);
  return deviceStates.filter(
    ({ leaf, time, isChange }) =>
      recordLeaves.includes(leaf) && time <= moment.earliest && !isChange && !findings.includes(leaf),
  ).length;
}
