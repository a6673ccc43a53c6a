/** Derives the facts that the coverage statements in each evidence file prove about a token, for ./outcomes.ts. */

import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { contradictionReasons } from '../answer/doubt-reasons.js';
import { withReasons, type SourceOutcome } from '../answer/outcome.js';
import { excerptOfEvidence, type VerifiedEvidence } from '../coverage/file.js';
import { adviceForAnnouncedUnit, judgeByCoverage } from '../coverage/judge.js';
import type { MergedDoubts } from '../doubts/histories.js';
import { theftsReportedElsewhere } from '../moment/cases/key-holder.js';
import { matchUnit } from '../moment/unit-match.js';
import { isNamed, type TimeStampToken } from '../time-stamp-token.js';
import type { JudgedBrackets } from './bracket-sources.js';
import type { OutcomeContext, JudgedSource } from './outcomes.js';
import { evidenceOfKey } from './evidence-of-key.js';
import type { PooledDoubts } from './pooled-doubts.js';
import type { Source } from './sources.js';

/**
 * @param brackets what the single audits say about the token
 * @returns the files that know more first
 */
export function judgeStatements(
  token: TimeStampToken,
  { coverage, lists }: Source,
  brackets: readonly JudgedBrackets[],
  { doubts: pooled, now, tokenVerifier, cluster }: OutcomeContext,
): readonly JudgedSource[] {
  const isAccuracyJudged = brackets.some(({ outcome }) => outcome.isAccuracyDisproved === true);
  const context = { lists, now, closed: pooled.closed, verifier: tokenVerifier, cluster, isAccuracyJudged };
  const doubtsFor = (evidence: VerifiedEvidence): readonly MergedDoubts[] =>
    evidence.doubts.map((own) => pooled.of(own.device) ?? own);
  const sourceOf = (evidence: VerifiedEvidence, outcome: SourceOutcome): JudgedSource => {
    const doubts = doubtsFor(evidence);
    const contradiction = doubts.find((one) => one.contradiction)?.contradiction;
    const files = (): readonly Uint8Array[] => {
      const units = [...evidence.certificates.values()];
      const named = units.find((unit) => isNamed(token.signer, unit));
      const unit = named ?? matchUnit(token.signer, token.seconds, units, tokenVerifier)?.unit ?? null;
      return [excerptOfEvidence(evidence, token.made, unit)];
    };
    const devices = doubts.map(({ device }) => device);
    return { outcome: withReasons(outcome, contradictionReasons(contradiction)), devices, files };
  };
  const judge = (evidence: VerifiedEvidence): JudgedSource | null => {
    const doubts = doubtsFor(evidence);
    const first = judgeByCoverage({ ...evidence, doubts }, token, context);
    // The first answer tells which key has signed the token.
    const completed = first?.facts?.key && addTheftsFromOtherDevices(first.facts.key, doubts, pooled);
    const outcome = completed ? judgeByCoverage({ ...evidence, doubts: completed }, token, context) : first;
    return outcome && sourceOf(evidence, outcome);
  };
  // No statement names a unit that never had a covered period. A bracket can prove the unit, and the statement then shows the gap.
  const judgeWithUnitOfBracket = (evidence: VerifiedEvidence): JudgedSource | null => {
    for (const { judged, files } of brackets) {
      if (!judged.ok || judged.device !== evidence.device || judged.signer?.registered !== true) continue;
      const { unit } = judged.signer;
      const source = judge({ ...evidence, certificates: new Map([[hexOf(sha256(unit.der)), unit]]) });
      if (source === null) continue;
      return { ...source, files: () => [...files(), excerptOfEvidence(evidence, token.made, null)] };
    }
    return null;
  };
  const ofKey = new Set(evidenceOfKey(token, coverage, tokenVerifier));
  const sources = coverage.flatMap(
    (evidence) => (ofKey.has(evidence) ? judge(evidence) : null) ?? judgeWithUnitOfBracket(evidence) ?? [],
  );
  if (sources.length > 0) return sources.sort((a, b) => detailOf(b.outcome) - detailOf(a.outcome));
  return coverage.flatMap((evidence) => {
    const outcome = adviceForAnnouncedUnit({ ...evidence, doubts: doubtsFor(evidence) }, token, context);
    return outcome === null ? [] : { outcome, devices: [], files: () => [] };
  });
}

const detailOf = ({ facts, missingLists }: SourceOutcome): number =>
  Number(facts?.isSettled === true) + Number(missingLists !== undefined);

/** Null unless only the files of other devices report the theft of this key. */
function addTheftsFromOtherDevices(
  key: Uint8Array,
  files: readonly MergedDoubts[],
  { theftReports }: PooledDoubts,
): readonly MergedDoubts[] | null {
  const thefts = files.map((file) => theftsReportedElsewhere(key, file.device, file, theftReports));
  if (thefts.flat().length === 0) return null;
  return files.map((file, i) => ({ ...file, doubts: [...file.doubts, ...(thefts[i] ?? [])] }));
}
