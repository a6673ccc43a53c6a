/** The type of an answer's *reason*: a code from ./table.ts with its values. The rules create and compare such reasons, and never handle sentences. */

import { NS_PER_S } from '#base/time/types.js';
import type { EvidenceFileRefusal } from '../coverage/file.js';
import type { GenesisError } from '../genesis.js';
import type { MomentQueryRefusal, MomentRefusal } from '../moment/index.js';
import type { Row } from './row.js';
import { reasonTable } from './table.js';

/** Why an answer is what it is, or what to do about it. [The reference](reason-codes.md) explains each code. */
export type ReasonCode = keyof typeof reasonTable;

export type ReasonWith<Code extends ReasonCode> = {
  [One in Code]: (typeof reasonTable)[One] extends Row<infer Values>
    ? { readonly code: One } & Values
    : never;
}[Code];

export type Reason = ReasonWith<ReasonCode>;

export type RefusalCode =
  | Exclude<MomentRefusal, MomentQueryRefusal>['codes'][number]
  | EvidenceFileRefusal['code']
  | GenesisError['code']
  | 'OTHER_GENESIS'
  | 'STATUS_NOT_SIGNED';

/** Why evidence does not verify, or why a question cannot be asked. */
export type Refusal =
  | MomentQueryRefusal
  | { readonly codes: readonly RefusalCode[]; readonly message: string };

const kindOf = ({ code }: Reason): Row['kind'] => reasonTable[code].kind;

export const findReason = <Code extends ReasonCode>(
  reasons: readonly Reason[],
  wanted: Code,
): ReasonWith<Code> | undefined =>
  reasons.find(({ code }) => code === wanted) as ReasonWith<Code> | undefined;

export const hasReason = (reasons: readonly Reason[], ...wanted: readonly ReasonCode[]): boolean =>
  reasons.some(({ code }) => wanted.includes(code));

/** Times count to the second, as readers are told them. A table of leap seconds and the detail of a refusal state no fact of their own. */
const comparable = (reason: Reason): string =>
  JSON.stringify(reason, (key, value: unknown) => {
    if (key === 'leapTable' || key === 'message') return undefined;
    return typeof value === 'bigint' ? String(value / NS_PER_S) : value;
  });

const isSameReason = (a: Reason, b: Reason | undefined): boolean =>
  a === b || (a.code === b?.code && comparable(a) === comparable(b));

export const areSameReasons = (a: readonly Reason[], b: readonly Reason[]): boolean =>
  a.length === b.length && a.every((reason, i) => isSameReason(reason, b[i]));

/** Keeps the first of equal reasons. For example, two rules may both advise to check again. */
export const distinctReasons = (reasons: readonly Reason[]): readonly Reason[] =>
  reasons.filter((reason, i) => reasons.findIndex((other) => isSameReason(reason, other)) === i);

const tellsWhatToDo = (reason: Reason): boolean => ['advice', 'prospect'].includes(kindOf(reason));

export const withoutAdvice = (reasons: readonly Reason[]): readonly Reason[] =>
  reasons.filter((reason) => !tellsWhatToDo(reason));

export const onlyAdvice = (reasons: readonly Reason[]): readonly Reason[] => reasons.filter(tellsWhatToDo);

export const causesFirst = (reasons: readonly Reason[]): readonly Reason[] => [
  ...withoutAdvice(reasons),
  ...onlyAdvice(reasons),
];

/** For the reasons of a token in an answer that depends on more than that token. For example, a changed document never becomes Yes. */
export const withoutProspects = (reasons: readonly Reason[]): readonly Reason[] =>
  reasons.filter((reason) => kindOf(reason) !== 'prospect');

/**
 * The reasons in the order in which the holder of a document is told them. Provisional and Not shown begin with the advice, because the
 * reader has no final answer yet. Every other answer begins with its cause.
 * @param answer of the token, the row or the document that has these reasons
 */
export function inReadingOrder(answer: string, given: readonly Reason[]): readonly Reason[] {
  const reasons = distinctReasons(answer === 'provisional' ? given : withoutProspects(given));
  const causes = withoutAdvice(reasons);
  const advice = onlyAdvice(reasons);
  if (answer === 'notShown') return [...(advice.length > 0 ? advice : [seekOtherProof]), ...causes];
  if (answer !== 'provisional') return causesFirst(reasons);
  const openings = causes.filter((reason) => kindOf(reason) === 'opening');
  return [...openings, ...advice, ...causes.filter((reason) => !openings.includes(reason))];
}

const seekOtherProof: Reason = { code: 'SEEK_OTHER_PROOF' };

/** What programs get as `reasonCodes`: each code once, in the order of the sentences. */
export const listReasonCodes = (answer: string, reasons: readonly Reason[]): readonly ReasonCode[] => [
  ...new Set(inReadingOrder(answer, reasons).flatMap(codesIn)),
];

function codesIn(reason: Reason): readonly ReasonCode[] {
  if (kindOf(reason) === 'uncoded') return [];
  return [reason.code, ...('because' in reason ? reason.because.flatMap(codesIn) : [])];
}

/** What programs get for a question that has no verdict, because its evidence or its token was refused. */
export function codeOfRefusal({ codes }: Refusal): ReasonCode {
  if (codes.some((code) => code === 'TOKEN_ALTERED')) return 'TOKEN_ALTERED';
  return codes.some((code) => code === 'TOKEN_UNREADABLE') ? 'NOT_A_TOKEN' : 'EVIDENCE_NOT_VERIFIED';
}
