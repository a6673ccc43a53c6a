/** Chooses the reasons for the answer about a token, once that answer is decided (./decide/token.ts). No decision reads them. */

import { builtinLeapTable } from '#base/time/leap-table.js';
import type { AuditAnchor } from '../moment/anchors.js';
import { areSameReasons, distinctReasons, findReason, hasReason, type Reason } from '../reasons/reason.js';
import { isCovered, isYes } from '../moment/rules/answer.js';
import { decideToken, hasServed, isOnRecord, type AtTaa, type TokenDecision } from './decide/token.js';
import { doubtReasons } from './doubt-reasons.js';
import { MAX_DOUBTS_AGE } from '../moment/doubts/findings.js';
import { withReasons } from './outcome.js';
import { bestProspect } from './prospects.js';
import type { OutsideDateFacts, TaaFacts } from './taa-facts.js';
import { noFacts } from './token-facts.js';
import type { TaaName, TokenVerdict, Verdict } from './token-verdict.js';

/** Decides, and then explains. Null if no TAA knows the signer. */
export function answerToken(taas: readonly TaaFacts[]): Verdict | null {
  const decision = decideToken(taas);
  return decision && explainToken(decision);
}

export const explainToken = (decision: TokenDecision): Verdict => ({
  ...decision.verdict,
  ...findRemarks(decision),
});

/**
 * Why a subscriber gets no evidence for a token of a unit that it has removed, or registered only later. The reasons are the same whether or
 * not another subscriber had the unit at the token's time, so they reveal nothing about other subscribers.
 */
export const unitNotHeld: readonly Reason[] = [
  { code: 'UNIT_NOT_HELD' },
  { code: 'ASK_TAA_TO_CHECK' },
  { code: 'PROVE_UNIT_NOT_HELD' },
];

type Remarks = Pick<Verdict, 'reasons' | 'isAccuracyDisproved'>;

function findRemarks({ verdict, ground }: TokenDecision): Remarks {
  switch (ground.is) {
    case 'source':
      return { reasons: ground.outcome.reasons };
    case 'theft':
      return {
        reasons: [...doubtReasons(ground.theft.doubt, builtinLeapTable), { code: 'NO_TAA_HAS_RECORD' }],
      };
    case 'unheard': {
      const taa = ground.taa.name;
      return {
        reasons: [
          { code: 'OTHER_TAA_NOT_HEARD', taa },
          { code: 'ASK_OTHER_TAA', taa },
        ],
      };
    }
    case 'sum': {
      const own = findRemarks(ground.decidedBy);
      // Beside another TAA, the reader must learn why the objection outweighs that TAA's answer.
      const told = {
        ...own,
        reasons: distinctReasons([...(ground.objection?.reasons ?? []), ...own.reasons]),
      };
      return verdict.basis === undefined ? told : withAccuracy(told, verdict.taa, ground.sources);
    }
    case 'outsideDate': {
      const before = findRemarks(ground.before);
      const reasons = explainOutsideDate(verdict, { ...ground.before.verdict, ...before }, ground.facts);
      return { ...before, reasons };
    }
    case 'possiblyOld': {
      const before = findRemarks(ground.before);
      const causes: Reason[] = [{ code: 'AWAIT_QUORUM' }, { code: 'NODE_POSSIBLY_OLD', node: ground.node }];
      return { ...before, reasons: [...causes, ...before.reasons, ...prospectOf(ground.before.verdict)] };
    }
    case 'severalTaas': {
      const before = findRemarks(ground.before);
      return withReasons(before, remarkOnTaas({ ...verdict, ...before }, ground.taas));
    }
  }
}

/** Only brackets can disprove an accuracy, and a statement may have decided. */
function withAccuracy(told: Remarks, taa: TaaName | undefined, sources: readonly TokenDecision[]): Remarks {
  const isDisproved = sources.some(
    (one) => one.verdict.taa === taa && hasReason(findRemarks(one).reasons, 'ACCURACY_DISPROVED'),
  );
  return isDisproved
    ? { ...withReasons(told, [{ code: 'ACCURACY_DISPROVED' }]), isAccuracyDisproved: true }
    : told;
}

/** What a Yes that was made provisional can become again. */
const prospectOf = ({ answer, isConfirmed }: TokenVerdict): readonly Reason[] =>
  isYes(answer) ? [bestProspect(answer === 'yesWithoutInterlock', isConfirmed === true)] : [];

function explainOutsideDate(
  { answer, recordedAt, outsideDate }: TokenVerdict,
  before: Verdict,
  { refusal, dueAt }: OutsideDateFacts,
): readonly Reason[] {
  const dated = outsideDate === undefined ? [] : [outsideDateReason(outsideDate)];
  if (!isCovered(before.answer) || outsideDate?.timing === 'inTime')
    return withReasons(before, dated).reasons;
  const refused: readonly Reason[] =
    refusal === undefined ? [] : [{ code: 'OUTSIDE_DATE_REFUSED', detail: refusal }];
  if (answer === 'provisional') {
    // A provisional answer already says when to check again.
    const advice: readonly Reason[] = isYes(before.answer) ? [{ code: 'CHECK_AGAIN_AFTER', at: dueAt }] : [];
    return [...before.reasons, { code: 'AWAITS_OUTSIDE_DATE' }, ...refused, ...advice, ...prospectOf(before)];
  }
  const causes = recordedAt === undefined ? withoutRecord : [dated, refused].find(({ length }) => length > 0);
  // The reasons of the Yes are left out, because its date is only the word of the TAA. A contradiction is always named.
  return [...(causes ?? withoutDate), ...before.reasons.filter(({ code }) => code === 'DOUBTS_CONTRADICT')];
}

const withoutRecord: readonly Reason[] = [
  { code: 'KEY_DOES_NOT_RECORD' },
  { code: 'STAMP_AGAIN_WITH_RECORD' },
];
const withoutDate: readonly Reason[] = [{ code: 'NO_OUTSIDE_DATE' }, { code: 'GET_PROOF_WITH_OUTSIDE_DATE' }];

const codesByTiming = {
  inTime: 'OUTSIDE_DATE',
  late: 'OUTSIDE_DATE_LATE',
  early: 'OUTSIDE_DATE_EARLY',
} as const;

export const outsideDateReason = ({ time, signer, timing }: AuditAnchor): Reason => ({
  code: codesByTiming[timing],
  time,
  signer,
});

/** Names every other TAA, so that the holder notices if the evidence of a TAA is missing. */
function remarkOnTaas(deciding: Verdict, taas: readonly AtTaa[]): readonly Reason[] {
  const all = taas.map(({ taa, decision }) => ({ taa, verdict: decision && explainToken(decision) }));
  const others = all.filter(({ taa }) => taa !== deciding.taa);
  const mayBeStolen = isCovered(deciding.answer) && !isOnRecord(deciding);
  const remarks = others.flatMap(({ taa, verdict }) => [
    remarkOn(taa.name, verdict, deciding),
    ...(mayBeStolen ? remarkOnAge(taa.name, verdict, deciding) : []),
  ]);
  // A contradiction is named whichever TAA decides. The reasons of the deciding TAA already name its own.
  for (const { taa, verdict } of hasReason(deciding.reasons, 'DOUBTS_CONTRADICT') ? others : all) {
    const contradiction = findReason(verdict?.reasons ?? [], 'DOUBTS_CONTRADICT');
    if (contradiction !== undefined) remarks.push({ ...contradiction, taa: taa.name });
  }
  return remarks;
}

function remarkOn(taa: string, verdict: Verdict | null, deciding: Verdict): Reason {
  if (verdict === null) return { code: 'OTHER_TAA_NOT_HEARD', taa };
  const { answer, reasons, facts = noFacts, knownAt } = verdict;
  if (isYes(answer)) return { code: 'OTHER_TAA_ANSWERS', taa, answer: 'yes', quoted: [] };
  // A verdict without a date says only why there is no evidence.
  if (knownAt !== null && !hasServed(verdict)) return { code: 'OTHER_TAA_NOT_SERVING', taa, answer };
  const agrees =
    areSameReasons(reasons, deciding.reasons) || (isCovered(answer) && answer === deciding.answer);
  if (agrees) return { code: 'OTHER_TAA_ANSWERS', taa, answer, quoted: [] };
  const kinds = facts.objections.map(({ kind }) => kind);
  const lacksOnlyRecord =
    kinds.length > 0 && kinds.every((kind) => kind === 'theft' || kind === 'missingRecord');
  if (isOnRecord(deciding) && lacksOnlyRecord) return { code: 'RECORD_COUNTS_FOR_OTHER_TAA', taa };
  return { code: 'OTHER_TAA_ANSWERS', taa, answer, quoted: reasons };
}

/** An old list of doubts would not show a later theft, so the reader must learn its date. */
function remarkOnAge(taa: string, verdict: Verdict | null, { knownAt }: Verdict): readonly Reason[] {
  if (verdict?.facts?.key == null) return [];
  const asOf = verdict.facts.doubtsAsOf;
  if (asOf === null) return [{ code: 'OTHER_TAA_DOUBTS_MISSING', taa }];
  if ((knownAt ?? asOf) - asOf <= MAX_DOUBTS_AGE) return [];
  return [{ code: 'OTHER_TAA_DOUBTS_OLD', taa, at: asOf }];
}
