/**
 * Decides the answer about one token from the facts of all TAAs. Every interface gets its answer from
 * `decideToken`, whatever the source of its evidence. The steps, for each TAA:
 *
 * 1. The outcomes of its sources add up (./sum.ts).
 * 2. A demand for an outside date can lower the sum.
 * 3. Its log can take the place of its files.
 * 4. A node that may be out of date makes a Yes provisional.
 *
 * Then the answers of the TAAs add up in the same way, for a holder whose TSA has moved:
 *
 *   the old TAA serves   [─────────────────────────]
 *   the new TAA serves                   [─────────────────────────]
 *   whose no counts      [───── old ─────][─ both ─][───── new ─────]
 */

import { hexOf } from '#base/bytes.js';
import { isCovered } from '../../moment/rules/answer.js';
import { isUnrelated, type SourceOutcome } from '../outcome.js';
import type { EvidenceFacts, OutsideDateFacts, TaaFacts } from '../taa-facts.js';
import type { Theft } from '../../moment/doubts/theft.js';
import { noFacts, objection, type Objection } from '../token-facts.js';
import { aboutToken, type TaaName, type TokenVerdict } from '../token-verdict.js';
import { addUp, isServed } from './sum.js';

/** Which step has given a verdict. ../explain-token.ts finds the reasons from it. */
export type Ground =
  | { readonly is: 'source'; readonly outcome: SourceOutcome }
  | {
      readonly is: 'sum';
      readonly sources: readonly TokenDecision[];
      readonly decidedBy: TokenDecision;
      /** The one that outweighs another TAA. */
      readonly objection: Objection | undefined;
    }
  | { readonly is: 'outsideDate'; readonly before: TokenDecision; readonly facts: OutsideDateFacts }
  | { readonly is: 'possiblyOld'; readonly before: TokenDecision; readonly node: string }
  | { readonly is: 'theft'; readonly theft: Theft }
  | { readonly is: 'unheard'; readonly taa: TaaName }
  | { readonly is: 'severalTaas'; readonly before: TokenDecision; readonly taas: readonly AtTaa[] };

export interface TokenDecision {
  readonly verdict: TokenVerdict;
  readonly ground: Ground;
}

export interface AtTaa extends TaaFacts {
  readonly taa: TaaName;
  readonly decision: TokenDecision | null;
}

/** Null if no TAA knows the signer. @param taas with their names, if they are several */
export function decideToken(taas: readonly TaaFacts[]): TokenDecision | null {
  const decided = taas.map((facts) => ({ ...facts, decision: decideAtTaa(facts) }));
  return decided.length === 1 ? (decided[0]?.decision ?? null) : amongTaas(decided as readonly AtTaa[]);
}

function decideAtTaa({ taa, files, log, possiblyOldNode: node }: TaaFacts): TokenDecision | null {
  const ofFiles = files === undefined ? null : weigh(files);
  const ofLog = log === undefined ? null : weigh(log);
  let decision = log === undefined || !isLogBetter(ofFiles, ofLog) ? ofFiles : ofLog;
  // Also if a proof file gives the Yes, because the reader has asked the cluster for newer doubts.
  if (node !== undefined && decision !== null && isCovered(decision.verdict.answer))
    decision =
      ofLog?.verdict.answer === 'inDoubt'
        ? ofLog
        : { verdict: asProvisional(decision.verdict), ground: { is: 'possiblyOld', before: decision, node } };
  return decision && taa ? { ...decision, verdict: { ...decision.verdict, taa } } : decision;
}

function isLogBetter(ofFiles: TokenDecision | null, ofLog: TokenDecision | null): boolean {
  // The log knows why it has no evidence.
  if (ofFiles === null || isUnrelated(ofFiles.verdict)) return true;
  const { answer, recordedAt, overdue } = ofFiles.verdict;
  if (answer !== 'provisional' || ofLog === null) return false;
  // The log may hold a doubt that no file proves yet.
  if (ofLog.verdict.answer === 'inDoubt') return recordedAt === undefined;
  // The files say nothing against the token, and the answer of a running cluster does not age.
  return overdue !== undefined && isCovered(ofLog.verdict.answer);
}

function weigh({ outcomes, outsideDate }: EvidenceFacts): TokenDecision | null {
  const sum = sumOf(
    outcomes.map((outcome) => ({ verdict: verdictOf(outcome), ground: { is: 'source', outcome } })),
  );
  if (sum === null || outsideDate === undefined) return sum;
  const verdict = underOutsideDate(sum.verdict, outsideDate);
  const { hourlyLists: missingLists = [] } = outsideDate;
  const isListUseful = verdict.outsideDate?.timing !== 'inTime' && missingLists.length > 0;
  return {
    verdict: isListUseful ? { ...verdict, missingLists } : verdict,
    ground: { is: 'outsideDate', before: sum, facts: outsideDate },
  };
}

function sumOf(sources: readonly TokenDecision[]): TokenDecision | null {
  const sum = addUp(sources);
  if (sum === null) return null;
  const { verdict, decidedBy, objection } = sum;
  return { verdict, ground: { is: 'sum', sources, decidedBy, objection } };
}

function verdictOf(outcome: SourceOutcome): TokenVerdict {
  const { answer, basis, overdue, awaitsDecision, isOfOtherDevice, isSignerUnknown, mayBecomeKnown } =
    outcome;
  const about = aboutToken(outcome);
  switch (answer) {
    case 'yes':
    case 'yesWithoutInterlock':
      return { ...about, answer, ...(basis && { basis }) };
    case 'provisional':
      return { ...about, answer, ...(basis && { basis }), ...(overdue && { overdue }) };
    case 'inDoubt':
      return { ...about, answer, ...(awaitsDecision && { awaitsDecision }) };
    case 'notShown':
      return {
        ...about,
        answer,
        ...(isOfOtherDevice && { isOfOtherDevice }),
        ...(isSignerUnknown && { isSignerUnknown }),
        ...(mayBecomeKnown && { mayBecomeKnown }),
      };
    case 'no':
    case 'altered':
      return { ...about, answer };
  }
}

const asProvisional = (verdict: TokenVerdict): TokenVerdict =>
  verdict.answer === 'provisional'
    ? verdict
    : { ...aboutToken(verdict), answer: 'provisional', ...(verdict.basis && { basis: verdict.basis }) };

/**
 * A token that is dated more than two days ago keeps a yes or a provisional answer only if an anchor dates its
 * record to within two days of the token. The demand makes no answer better.
 */
function underOutsideDate(
  verdict: TokenVerdict,
  { anchor, dueAt, isOverdue }: OutsideDateFacts,
): TokenVerdict {
  const isRecorded = verdict.recordedAt !== undefined;
  const dated = isRecorded && anchor !== undefined ? { ...verdict, outsideDate: anchor } : verdict;
  if (!isCovered(verdict.answer) || dated.outsideDate?.timing === 'inTime') return dated;
  if (!isRecorded || anchor !== undefined || isOverdue) return { ...aboutToken(dated), answer: 'notShown' };
  return { ...(verdict.overdue === undefined && { askAgainAt: dueAt }), ...asProvisional(verdict) };
}

function amongTaas(taas: readonly AtTaa[]): TokenDecision | null {
  const given = taas.map(({ decision }) => decision).filter((decision) => decision !== null);
  const tsa = given.find(({ verdict }) => verdict.tsa !== null)?.verdict.tsa ?? null;
  const thefts = taas.flatMap((one) => (one.thefts ?? []).map((theft) => decisionOfTheft(theft, one, tsa)));
  const sum = sumOf([...given, ...thefts, ...unheardTaas(taas)]);
  if (sum === null) return null;
  const otherTaas = taas
    .filter(({ taa }) => taa !== sum.verdict.taa)
    .map(({ taa, decision }) => ({
      ...taa,
      answer: decision?.verdict.answer ?? ('noEvidence' as const),
      isServed: hasServed(decision?.verdict),
    }));
  return { verdict: { ...sum.verdict, otherTaas }, ground: { is: 'severalTaas', before: sum, taas } };
}

/** @param tsa as another TAA names it */
function decisionOfTheft(theft: Theft, { taa, decision }: AtTaa, tsa: string | null): TokenDecision {
  const { doubt, knownAt } = theft;
  const verdict: TokenVerdict = {
    answer: 'inDoubt',
    tsa: decision?.verdict.tsa ?? tsa,
    device: decision?.verdict.device ?? doubt.devices[0] ?? null,
    knownAt,
    taa,
    facts: { ...noFacts, objections: [objection('theft', 'everywhere')], doubtsAsOf: knownAt },
    ...(doubt.proposed && { awaitsDecision: true }),
  };
  return { verdict, ground: { is: 'theft', theft } };
}

/**
 * Whoever sends files can leave out those of the TAA that served, and send the No of the TAA that the TSA had left. So beside such a No, a
 * TAA without evidence about the token says that nothing is shown.
 */
function unheardTaas(taas: readonly AtTaa[]): readonly TokenDecision[] {
  const ofSenders = taas.filter(({ isFromLog }) => isFromLog !== true);
  if (!ofSenders.some(({ decision }) => decision?.verdict.answer === 'no')) return [];
  return ofSenders
    .filter(({ decision }) => decision === null || isUnrelated(decision.verdict))
    .map(({ taa }) => ({
      verdict: { answer: 'notShown', tsa: null, device: null, knownAt: null, taa },
      ground: { is: 'unheard', taa },
    }));
}

export const isOnRecord = (verdict: TokenVerdict | undefined): boolean => verdict?.facts?.isRecorded === true;

export const hasServed = (verdict: TokenVerdict | undefined): boolean =>
  isServed(verdict?.facts?.service ?? 'notShown');

/**
 * The keys about whose theft each TAA must be asked. Two TAAs may have registered one key in two encodings. Empty if no theft would count,
 * or if the only TAA has already judged that.
 */
export function keysAtStake(taas: readonly TaaFacts[]): readonly Uint8Array[] {
  const verdicts = taas.length < 2 ? [] : taas.map((facts) => decideAtTaa(facts)?.verdict);
  if (verdicts.some(isOnRecord)) return [];
  const keys = verdicts.flatMap((verdict) => verdict?.facts?.key ?? []);
  return [...new Map(keys.map((key) => [hexOf(key), key])).values()];
}
