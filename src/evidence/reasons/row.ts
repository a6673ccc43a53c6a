/** The functions that declare the rows of ./table.ts, the table of reason codes. Each function's type argument lists the values that a reason carries. */

/** What the reader should do about an answer. Only a final Yes has `none`. */
export type NextStep =
  /** The answer is a final Yes. */
  | 'none'
  /** The evidence does not exist yet. Check again with newer evidence: after `askAgainAt`, or the next day if that is null. */
  | 'wait'
  /** Let a person look before you rely on the document. `warnings` names a sign of an edit or of a revocation, or the reason names what no program can fetch. */
  | 'review'
  /** The stamp is valid under your roots, but no TAA vouches for its clock. Decide whether that is enough for this document. */
  | 'unaudited'
  /** Newer evidence should exist by now. Fetch the TSA's evidence file, or a new proof file or doubts file. */
  | 'fetchEvidence'
  /** Fetch the hourly lists that `missingLists` names. They are published beside the TSA's evidence file. */
  | 'fetchLists'
  /** Published evidence will not decide. Ask the sender, the TSA or the TAA for a proof file. */
  | 'askForProof'
  /** No evidence is known to give a Yes. Ask the sender for the original, for its token, or for another stamp. */
  | 'askSender';

export interface Row<Values = unknown> {
  readonly kind: 'cause' | 'advice' | 'opening' | 'prospect' | 'uncoded';
  readonly next: NextStep | null;
  /** Never set. The compiler derives the type `Reason` from this field. */
  readonly values?: Values;
}

/** Says why the answer is what it is. @param next counts only if the answer has no advice */
export const cause = <Values = unknown>(next: NextStep | null = null): Row<Values> => ({
  kind: 'cause',
  next,
});

/** Tells the reader what to do. */
export const advice = <Values = unknown>(next: NextStep): Row<Values> => ({ kind: 'advice', next });

/** A cause with which a provisional answer begins, even before its advice. */
export const opening = <Values = unknown>(): Row<Values> => ({ kind: 'opening', next: null });

/** Follows the advice of a provisional answer, and is left out of every other answer. */
export const prospect = <Values = unknown>(): Row<Values> => ({ kind: 'prospect', next: null });

/** Reads like a cause, but programs do not get its code. */
export const uncoded = <Values = unknown>(): Row<Values> => ({ kind: 'uncoded', next: null });
