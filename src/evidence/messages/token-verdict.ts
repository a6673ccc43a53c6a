/** The verdict about a token as `taa/verify` exports it: with its reasons in words. A caller's own judge gives verdicts of this type too. */

import type { Stance as StanceWith } from '../answer/stance.js';
import type { Bilingual } from './text.js';
import { summariseMoment, type JudgeHints, type Verdict } from '../answer/token-verdict.js';
import type { JudgedMoment, MomentRefusal } from '../moment/index.js';
import { listReasonCodes, type Reason, type ReasonCode } from '../reasons/reason.js';
import { repeatedFields, type RepeatedFields } from '../reasons/repeated-fields.js';
import type { TimeStampToken } from '../time-stamp-token.js';
import { asClauses } from './render.js';

/** What decides how much the answer of one TAA weighs against that of another. */
export interface Stance extends Omit<StanceWith, 'objection'> {
  /** The reason of a no, also of a premature one, or of a doubt that no record can lift. */
  readonly objection: Bilingual | null;
}

/** The answer for one token, with its reason and the TSA that made it. */
export interface TokenVerdict extends Omit<Verdict, 'reasons' | 'stance'>, RepeatedFields {
  /** Clauses without a final stop. A check of documents shows them as sentences. */
  readonly reason: Bilingual;
  /** The same for programs. A judge of your own leaves this out, and its `reason` is shown as one sentence. */
  readonly reasonCodes?: readonly ReasonCode[];
  /** Present if a registered unit signed the token. */
  readonly stance?: Stance;
  /** Lets a check of documents word our own `reason` for a holder. It has no effect once `reason` is replaced. */
  readonly origin?: { readonly reason: Bilingual; readonly reasons: readonly Reason[] };
}

/** A function that gives `checkDocuments` the answer for each token. */
export interface TokenJudge extends JudgeHints {
  /** Must verify the token's signature. @returns null if no unit in the evidence signed it */
  (token: TimeStampToken, bytes: Uint8Array): TokenVerdict | null | Promise<TokenVerdict | null>;
}

export function wordVerdict({ reasons, stance, ...verdict }: Verdict): TokenVerdict {
  const reason = asClauses(reasons, 'auditor');
  return {
    ...verdict,
    ...repeatedFields(reasons),
    reason,
    origin: { reason, reasons },
    reasonCodes: listReasonCodes(verdict.answer, reasons),
    ...(stance && {
      stance: { ...stance, objection: stance.objection && asClauses(stance.objection, 'auditor') },
    }),
  };
}

/** Shortens the result of `judgeMoment` for a token to what fits a row. */
export function verdictOfMoment(judged: JudgedMoment | MomentRefusal): TokenVerdict {
  return wordVerdict(summariseMoment(judged));
}

/** The stance is left out, because it only serves to combine TAAs, which a caller's judge has done already. */
export function readVerdict({ reason, origin, stance: _stance, ...verdict }: TokenVerdict): Verdict {
  // Both name one object even after `structuredClone`, so a verdict from a worker thread keeps its reasons.
  if (origin?.reason === reason) return { ...verdict, reasons: origin.reasons };
  const { wrongClockReportedAt, needsFinalEvidence, contradiction, isAccuracyUnchecked } = verdict;
  const fields = { wrongClockReportedAt, needsFinalEvidence, contradiction, isAccuracyUnchecked };
  return { ...verdict, reasons: [{ code: 'SENTENCE_OF_CALLER', text: reason, fields }] };
}
