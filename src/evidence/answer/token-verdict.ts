/** The answer of the TAAs about one token. Only ./decide/token.ts makes one, and ./explain-token.ts adds its reasons. */

import type { AuditAnchor } from '../moment/anchors.js';
import type { Reason } from '../reasons/reason.js';
import type { TimeStampToken } from '../time-stamp-token.js';
import type { Answer } from '../moment/rules/answer.js';
import type { SourceOutcome } from './outcome.js';

/** A TAA that a check trusts. */
export interface TaaName {
  /** Its cluster id. If two TAAs of the check have the same id, the beginning of the fingerprint follows. */
  readonly name: string;
  /** Its fingerprint: the hash of its genesis, in hexadecimal. */
  readonly hash: string;
}

/** What a TAA says about a token whose answer another TAA decided. */
export interface OtherTaa extends TaaName {
  readonly answer: Answer | 'noEvidence';
  /** Its evidence proves that it served the TSA at the time of the token. */
  readonly isServed: boolean;
}

/** The fields that only some answers have. */
type Particular =
  | 'basis'
  | 'overdue'
  | 'awaitsDecision'
  | 'isOfOtherDevice'
  | 'isSignerUnknown'
  | 'mayBecomeKnown';

export type Case<Given extends string, Own extends Particular = never> = { readonly answer: Given } & Pick<
  SourceOutcome,
  Own
> & { readonly [Field in Exclude<Particular, Own>]?: never };

/** What a verdict says about the token, its TSA and the TAAs, whatever the answer. */
export interface AboutToken extends Omit<SourceOutcome, 'answer' | 'reasons' | Particular> {
  /** By when an outside service saw the token's record. Present only if an outside date was demanded. */
  readonly outsideDate?: AuditAnchor;
  /** The TAA whose evidence decided. Absent for a question to the evidence of one TAA alone. */
  readonly taa?: TaaName;
  /** Present if the check has several TAAs. */
  readonly otherTaas?: readonly OtherTaa[];
}

export type TokenCase =
  | Case<'yes' | 'yesWithoutInterlock', 'basis'>
  | Case<'provisional', 'basis' | 'overdue'>
  | Case<'inDoubt', 'awaitsDecision'>
  | Case<'notShown', 'isOfOtherDevice' | 'isSignerUnknown' | 'mayBecomeKnown'>
  | Case<'no' | 'altered'>;

export type TokenVerdict = AboutToken & TokenCase;

/** With its reasons. */
export type Verdict = TokenVerdict & { readonly reasons: readonly Reason[] };

/** Leaves out the answer, and all that belongs to it. */
export const aboutToken = ({
  answer: _answer,
  reasons: _reasons,
  basis: _basis,
  overdue: _overdue,
  awaitsDecision: _awaitsDecision,
  isOfOtherDevice: _isOfOtherDevice,
  isSignerUnknown: _isSignerUnknown,
  mayBecomeKnown: _mayBecomeKnown,
  ...about
}: AboutToken & Partial<SourceOutcome>): AboutToken => about;

/** What evidence that is slow to gather may offer. */
export interface GatherHints {
  /** Whether a unit in the evidence signed the token. No evidence is then gathered for its tokens outside the period. */
  readonly knowsSigner?: (token: TimeStampToken) => Promise<boolean>;
  /** Announces the tokens that will be asked about next, so that their evidence can be fetched together. No answer may depend on it. */
  readonly expect?: (tokens: readonly TimeStampToken[]) => void;
}

/** Gathers the facts of all TAAs about a token, and gives the verdict that `decideToken` makes of them. */
export interface AskTaas extends GatherHints {
  /** Must verify the token's signature. @returns null if no unit in the evidence signed it */
  (token: TimeStampToken, bytes: Uint8Array): Verdict | null | Promise<Verdict | null>;
}
