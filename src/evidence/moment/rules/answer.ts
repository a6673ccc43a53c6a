/** The types of the answer about a moment or an audit certificate, and of its parts, such as the clock. ./device.ts combines the parts. */

import type { LeapTable } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import type { Age } from '../../age/overdue.js';
import type { MomentParts } from '../index.js';
import type { Decision, DeviceFacts } from './device.js';
import { deviceRules } from './index.js';
import { applyRules } from './rule.js';
import type { Findings } from '../doubts/findings.js';

/** Whether a certificate or a moment can be relied on. `describeCertificate` and `describeMoment` put it into words. */
export type Answer =
  /** Everything is proven, and the doubts file is recent enough: for a moment, it is dated after the settlement. */
  | 'yes'
  /** The same for a TSA that is audited by token: its clock was vouched for, but it has no interlock and so no permission. */
  | 'yesWithoutInterlock'
  /** No evidence contradicts it, but evidence that could is missing. */
  | 'provisional'
  /** A doubt applies: a key was stolen, a clock was faulty, or records were lost. */
  | 'inDoubt'
  /** The evidence shows the opposite for the whole moment. */
  | 'no'
  /** The evidence proves neither yes nor no. */
  | 'notShown'
  /** A signature or a digest is wrong. */
  | 'altered';

/** An answer as people read it. */
export type Shown<Given> = Given | 'yesByAudits';

/**
 * Only a confirmed token gets a plain "Yes". Any other yes rests on audits of a clock, which miss an error that came and went between two of
 * them, and so it says what it rests on. The `answer` that programs read is `yes` in both cases.
 */
export const shownAnswer = <Given>(answer: Given, isConfirmed: boolean | undefined): Shown<Given> =>
  answer === 'yes' && isConfirmed !== true ? 'yesByAudits' : answer;

export const isYes = (answer: string): boolean =>
  answer === 'yes' || answer === 'yesByAudits' || answer === 'yesWithoutInterlock';

/** A Yes, or an answer that can become one. */
export const isCovered = (answer: string): boolean => isYes(answer) || answer === 'provisional';

/** Of several devices that may each have made the token. A No comes last, because it says nothing against a token of another device. */
const ofDevices: readonly Answer[] = [
  'altered',
  'yes',
  'yesWithoutInterlock',
  'provisional',
  'inDoubt',
  'notShown',
  'no',
];

export const decidingDeviceFirst = (a: Answer, b: Answer): number =>
  ofDevices.indexOf(a) - ofDevices.indexOf(b);

/** Why an answer is provisional. */
export type Missing =
  /** The audit after the moment, which would show a failure or a stop since the one before it. */
  | 'nextAudit'
  /** A record of the device from two days after the moment, which would show a stop that was recorded late. */
  | 'settlement'
  /** Audits or changes of units around the moment, which the bracket has no room for. */
  | 'supplement'
  /** A current doubts file. Once a moment is settled, the file must be dated after the settlement too. */
  | 'doubts'
  /** The token's record, which alone can rule out a stolen key once the TAA has closed. No later evidence can supply it. */
  | 'record';

/** What the answers about a moment and about a certificate have in common. */
export interface Judged extends Age {
  readonly ok: true;
  readonly answer: Answer;
  /** True for `yes`, `yesWithoutInterlock` and `provisional`. */
  readonly covered: boolean;
  /** The evidence is of a TSA that is audited by token. The answer is then never a plain `yes`. */
  readonly withoutInterlock: boolean;
  /** Empty unless the answer is `provisional`. */
  readonly missing: readonly Missing[];
  readonly doubts: Findings;
  /** The answer says nothing of what became known after this. It is never later than the time-stamps of the cosigners. */
  readonly knownAt: TaiNs;
  readonly device: string;
  /** The built-in list of leap seconds with those that the audits state, to write instants as UTC. */
  readonly leapTable: LeapTable;
}

export type PartAnswer = Extract<Answer, 'yes' | 'no' | 'notShown' | 'altered'>;

export const clockAnswer = ({ clock }: MomentParts): PartAnswer =>
  clock.vouched ? 'yes' : clock.throughout === true ? 'no' : 'notShown';

const prohibitions: readonly string[] = ['AUDIT_FAILED', 'LEASE_ENDED', 'RESTRICTED'];

/** For a TSA without interlock, `yes` means only that this part does not speak against the answer. */
export function issuingAnswer({ issuing }: MomentParts): PartAnswer {
  if (issuing.permitted || issuing.because === 'NO_INTERLOCK') return 'yes';
  return prohibitions.includes(issuing.because) && issuing.partly !== true ? 'no' : 'notShown';
}

export function signerAnswer({ signer }: MomentParts): PartAnswer {
  if (signer === null || signer.registered) return 'yes';
  if (signer.because === 'SIGNATURE_WRONG') return 'altered';
  return signer.because === 'ANOTHER_SIGNER' || signer.because === 'UNIT_NOT_VALID' ? 'no' : 'notShown';
}

export const recordAnswer = ({ record }: Pick<MomentParts, 'record'>): PartAnswer =>
  record?.recorded === false ? 'notShown' : 'yes';

type Conclusion = Decision & Pick<Judged, 'covered' | 'withoutInterlock' | 'missing' | 'doubts' | 'knownAt'>;

/** Applies the rules for one device, and dates their answer. @param signedAt when the checkpoint of the evidence was cosigned */
export function concludeFrom(facts: DeviceFacts, signedAt: TaiNs): Conclusion {
  const { doubts, missing, withoutInterlock } = facts;
  const decision = applyRules(deviceRules, facts);
  const covered = isCovered(decision.answer);
  const asOf = doubts.asOf ?? signedAt;
  // A "no" rests on the evidence, and an unproven doubt on the log. Both may be newer than the doubts file.
  const isByFile = covered || (decision.answer === 'inDoubt' && doubts.unproven.length === 0);
  const knownAt = isByFile || asOf > signedAt ? asOf : signedAt;
  return { ...decision, covered, withoutInterlock, missing: covered ? missing : [], doubts, knownAt };
}

/**
 * `concludeFrom` for evidence that shows no prohibition, such as an audit certificate or a coverage statement.
 * @param missing what the evidence lacks for a final yes, apart from the doubts
 */
export function conclude(
  parts: readonly PartAnswer[],
  missing: readonly Missing[],
  doubts: Findings,
  signedAt: TaiNs,
  withoutInterlock = false,
): Conclusion {
  const facts: DeviceFacts = {
    parts,
    doubts,
    isForbiddenSoFar: false,
    isOfOtherDevice: false,
    mayBeOfUnknownDevice: false,
    mayHideLostRecords: false,
    neededForNo: null,
    isUnexplained: false,
    missing: [...missing, ...missingByDoubts(doubts)],
    withoutInterlock,
  };
  return concludeFrom(facts, signedAt);
}

export const missingByDoubts = ({ state, isTheftUnreportable }: Findings): readonly Missing[] => [
  ...(state === 'current' ? [] : (['doubts'] as const)),
  ...(isTheftUnreportable ? (['record'] as const) : []),
];

const alterations: readonly string[] = [
  'SIGNATURE_WRONG',
  'CHECKPOINT_FORGED',
  'NOT_IN_LOG',
  'DOUBTS_ALTERED',
  'TOKEN_ALTERED',
];

/**
 * The answer that a refusal amounts to. Null: the evidence does not verify although no signature or digest in it is wrong, for
 * example because it is of another cluster. That is not an answer about the moment.
 */
export function answerOfRefusal(codes: readonly string[]): 'altered' | 'notShown' | null {
  if (codes.some((code) => alterations.includes(code))) return 'altered';
  return codes.every((code) => code.startsWith('TOKEN_') || code === 'NO_SUCH_SECOND') ? 'notShown' : null;
}
