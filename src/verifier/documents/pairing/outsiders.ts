/**
 * Keeps one person's files from failing another's document. An *outsider* is a token in a ZIP file for a document outside that ZIP file, or
 * the token of another file of the same name. Whoever sends a ZIP file chooses the names in it, and can damage a copy of any token.
 *
 * An outsider that is damaged or does not match counts only if the document has no other stamp. For example, `sent.zip/a.pdf.tsr` makes an
 * edited `a.pdf` Altered, but not an `a.pdf` that its own time-stamp covers.
 */

import { JudgeNotReady } from '#evidence/answer/judge-not-ready.js';
import type { Judge } from '#evidence/answer/token-verdict.js';
import type { Examined } from '../examine.js';
import { judgeClock } from '../stamp-row.js';
import { isStamp, type StampFinding } from '../stamp.js';
import type { Link } from './detached.js';

/** @returns the outsiders that do not count for this document */
export async function findIgnoredOutsiders(
  { findings }: Examined,
  outsiders: readonly Link[],
  judge: Judge,
): Promise<readonly Link[]> {
  const unsound = new Set<string | undefined>();
  const names = new Set<string | undefined>(outsiders.map(({ stampFile }) => stampFile.name));
  for (const finding of findings)
    if (names.has(finding.stampFile) && !(await isSound(finding, judge))) unsound.add(finding.stampFile);
  const hasOtherStamp = findings.some((finding) => isStamp(finding) && !unsound.has(finding.stampFile));
  return hasOtherStamp ? outsiders.filter(({ stampFile }) => unsound.has(stampFile.name)) : [];
}

/** Damage can also make a token unknown to the evidence, so Not shown does not count as sound either. */
async function isSound(finding: StampFinding, judge: Judge): Promise<boolean> {
  if (!isStamp(finding) || finding.fault !== null) return false;
  try {
    const clock = await judgeClock(finding, judge, false);
    return clock !== null && clock.answer !== 'altered' && clock.answer !== 'notShown';
  } catch (error) {
    if (error instanceof JudgeNotReady) return false;
    throw error;
  }
}
