/**
 * Describes the answer about a moment or an audit certificate in full, as text and colour, for auditors. `taactl cert verify`, the console
 * and verify.html all show this description, in English or Japanese.
 */

import type { LeapTable } from '#base/time/leap-table.js';
import { taiNs } from '#base/time/types.js';
import { isOutdated } from '../age/overdue.js';
import {
  answerOfRefusal,
  conclude,
  shownAnswer,
  type Answer,
  type Judged,
  type Shown,
} from '../moment/rules/answer.js';
import { certifiedReason, type JudgedCertificate } from '../answer/certificate.js';
import { overdueReasons } from '../answer/covered-reason.js';
import { contradictionReasons, doubtReasons } from '../answer/doubt-reasons.js';
import type { Findings } from '../moment/doubts/findings.js';
import {
  decidingDevice,
  findDecisivePart,
  findUnprovenNo,
  momentCause,
  momentReasons,
} from '../answer/moment-reasons.js';
import { listParts, type Part } from '../answer/parts.js';
import {
  asSentence,
  bidiIsolate,
  bilingual,
  joinSentences,
  wholeSecond,
  type Bilingual,
  type Line,
  type Tone,
} from './text.js';
import { tsaNameIn } from '../answer/tsa-name.js';
import type { JudgedMoment } from '../moment/index.js';
import { isConfirmed } from '../moment/recording.js';
import {
  causesFirst,
  findReason,
  areSameReasons,
  type Reason,
  type ReasonCode,
  type Refusal,
} from '../reasons/reason.js';
import { answers, answerWord, yesWithRemark } from './answer-words.js';
import { auditLines } from './details/audits.js';
import { accuracyLines, basisLines, caveatLines } from './details/basis.js';
import {
  decidingPartLines,
  momentLine,
  otherDeviceLine,
  setAsideLines,
  tsaLine,
} from './details/explanation.js';
import { doubtLines, missingLines, missingNames } from './details/findings.js';
import { groupLines } from './details/group.js';
import { describePart, partLabels } from './details/parts.js';
import { noInterlockLine, tokenAuditLines } from './details/token-audit.js';
import { refusalText } from './refusal.js';
import { asClauses, asSentences } from './render.js';
import { answerOnItsDate, asKnownAtClosing } from './sentences/covered.js';
import type { Reader } from './terms.js';

/** An answer as text for people, in English and Japanese. */
export interface AnswerWords {
  /** `good` is green, `doubt` amber and `bad` red. */
  readonly tone: Exclude<Tone, 'plain'>;
  /** The answer with its reason. */
  readonly title: Bilingual;
  /** The TSA and "as known on DATE"; null for a refusal. It follows `title` in the first line. */
  readonly scope: Bilingual | null;
  readonly lines: readonly Line[];
}

const provisionalBySpotChecks = bilingual('Provisional, by spot checks', '暫定（抜き取り検査）');

const withHeadword = (word: Bilingual, { en, ja }: Bilingual): Bilingual =>
  bilingual(`${word.en}: ${en}.`, `${word.ja}：${ja}。`);

/**
 * Puts the answer about a moment into words, in English and Japanese. The yes of a token reads "Yes, by audits" unless the token is confirmed.
 * @param name of the TSA, where the caller knows it from the register
 */
export function describeMoment(judged: JudgedMoment, name: string | null = null): AnswerWords {
  const { signer } = judged;
  const lines = [
    ...momentLines(judged, 'auditor'),
    ...missingLines(decidingDevice(judged)),
    ...groundLines(judged, 'auditor'),
    ...(signer === null ? [] : [notChecked]),
  ];
  const reasons = momentReasons(judged);
  const cause = headlineCause(judged, reasons);
  const isInHeadline = (reason: Reason): boolean =>
    IN_HEADLINE.includes(reason.code) || cause.some((one) => areSameReasons([one], [reason]));
  const rest = reasons.filter((reason) => !isInHeadline(reason));
  const shown = signer === null ? judged.answer : shownAnswer(judged.answer, isConfirmed(judged.record));
  const headline = { cause, further: causesFirst(rest), shown };
  return { ...describe(judged, headline, name ?? tsaNameIn(judged)), lines };
}

/** What follows the answer in the first sentence. */
function headlineCause(judged: JudgedMoment, reasons: readonly Reason[]): readonly Reason[] {
  const [doubt] = judged.answer === 'inDoubt' ? judged.doubts.inForce : [];
  if (doubt !== undefined) return doubtReasons(doubt, judged.leapTable);
  const genuine = findReason(reasons, 'EVIDENCE_GENUINE');
  return genuine === undefined ? momentCause(judged) : [genuine];
}

/** What `describe` says in its own place: what the parts of a covered answer show, what they lack, and a contradiction. */
const IN_HEADLINE: readonly ReasonCode[] = [
  'TIME_CONFIRMED',
  'CLOCK_VOUCHED',
  'CLOCK_SPOT_CHECKED',
  'AWAITS_DOUBTS',
  'NEEDS_MORE_EVIDENCE',
  'EVIDENCE_BEFORE_FINAL',
  'THEFT_UNREPORTABLE',
  'DOUBTS_CONTRADICT',
];

/** Why the answer about a certificate is overdue, and what the reader can add. */
function reasonsOfAge({ overdue, doubts }: Judged): readonly Reason[] {
  if (!isOutdated(overdue)) return [];
  const { cause, advice } = overdueReasons[overdue];
  return [cause, doubts.closed === undefined ? advice : { code: 'ADD_FINAL_EVIDENCE' }];
}

/**
 * What the evidence shows about a token, for the holder of a document. The check of that document names the next step itself, so no line
 * says what is missing.
 */
export const evidenceLines = (judged: JudgedMoment): readonly Line[] => [
  tsaLine(judged),
  ...momentLines(judged, 'holder'),
  ...groundLines(judged, 'holder'),
];

/** The moment, and the devices that answer for it. */
function momentLines(judged: JudgedMoment, reader: Reader): readonly Line[] {
  return [momentLine(judged), ...accuracyLines(judged), ...groupLines(judged, reader)];
}

/** The doubts, the parts, the basis and the audits of the answer. */
function groundLines(judged: JudgedMoment, reader: Reader): readonly Line[] {
  const own = decidingDevice(judged);
  const parts = listParts(own);
  // A Yes, a No or a doubt about an unrelated device would be read as a statement about the token.
  if (judged.isOfOtherDevice) {
    const shown = parts.filter(({ field, answer }) => field === 'signer' || answer === 'notShown');
    return [
      ...(own.doubts.inForce.length > 0 ? doubtLines(own, reader) : []),
      ...(shown.some(({ answer }) => answer === 'no') ? [otherDeviceLine] : []),
      ...shown.map((part) => partLine(part, own, reader)),
    ];
  }
  const deciding = findUnprovenNo(own) ?? findDecisivePart(own);
  return [
    ...decidingPartLines(judged, deciding, answerWord(judged.answer), asClauses(momentCause(judged), reader)),
    ...doubtLines({ ...own, ...(judged.explanation && { explanation: judged.explanation }) }, reader),
    ...setAsideLines(judged, reader),
    ...caveatLines(own, reader),
    ...parts.map((part) => partLine(part, own, reader)),
    ...basisLines(judged),
    ...(own.withoutInterlock ? tokenAuditLines(own) : []),
    ...auditLines(judged),
  ];
}

/** Puts the answer about a certificate into words, in English and Japanese. */
export function describeCertificate(judged: JudgedCertificate, name: string | null = null): AnswerWords {
  return describeGenuineCertificate(judged, certifiedReason(judged), name);
}

/** @param certified what the certificate states */
export function describeGenuineCertificate(
  judged: JudgedCertificate,
  certified: Reason,
  name: string | null = null,
): AnswerWords {
  const { formerly, audit, withoutInterlock } = judged;
  const headline = {
    cause: [certified],
    formerAnswer: formerly && asSentence(answerOnItsDate(formerly.at, formerly.answer)),
    further: reasonsOfAge(judged),
  };
  const words = describe(judged, headline, name ?? audit.statement.audited.distinguishedName);
  return withoutInterlock ? { ...words, lines: [noInterlockLine, ...words.lines] } : words;
}

/** Says in English and Japanese why evidence was refused. */
export function describeRefusal(refusal: Refusal): AnswerWords {
  const answer = answerOfRefusal(refusal.codes);
  const [tone, word] =
    answer === null ? (['bad', bilingual('Not verified', '検証できません')] as const) : answers[answer];
  return { tone, title: withHeadword(word, refusalText(refusal)), scope: null, lines: [] };
}

/**
 * Describes the doubts about a certificate that was not verified. A doubt is worded as usual, but having none does not mean yes.
 * @returns a headline only if a doubt applies
 */
export function describeFindings(
  doubts: Findings,
  device: string,
  name: string,
  leapTable: LeapTable,
): { readonly headline: AnswerWords | null; readonly lines: readonly Line[] } {
  const judged: Judged = {
    ok: true,
    ...conclude([], [], doubts, doubts.asOf ?? taiNs(0n)),
    device,
    leapTable,
  };
  const words = describe(judged, { cause: [], further: [] }, name);
  return { headline: judged.answer === 'inDoubt' ? words : null, lines: words.lines };
}

/** What the first line of an answer says. */
interface Headline {
  /** Follows the answer, unless a doubt applies. */
  readonly cause: readonly Reason[];
  /** A sentence that says what an overdue certificate answered on its own date. */
  readonly formerAnswer?: Bilingual | undefined;
  /** Each gets a sentence of its own. */
  readonly further: readonly Reason[];
  readonly shown?: Shown<Answer>;
}

function describe(judged: Judged, headline: Headline, name: string | null): AnswerWords {
  const { answer, device, doubts, missing, knownAt, leapTable } = judged;
  const { formerAnswer = null, shown = answer } = headline;
  const [doubt] = answer === 'inDoubt' ? doubts.inForce : [];
  const cause = asClauses(doubt ? doubtReasons(doubt, leapTable) : headline.cause, 'auditor');
  const title = missing.length > 0 && !isOutdated(judged.overdue) ? appendMissing(cause, judged) : cause;
  const further = [...headline.further, ...contradictionReasons(doubts.contradiction)];
  const tsa = name === null ? bidiIsolate(device) : `${bidiIsolate(name)} (${bidiIsolate(device)})`;
  const date = wholeSecond(knownAt, leapTable);
  return {
    tone: answers[answer][0],
    title: joinSentences(
      withHeadword(headword(judged, shown), title),
      formerAnswer,
      further.length === 0 ? null : asSentences(further, 'auditor'),
    ),
    scope: bilingual(`TSA ${tsa}, as known on ${date.en}.`, `TSA ${tsa}、${date.ja}時点の情報に基づきます。`),
    lines: [...missingLines(judged), ...doubtLines(judged)],
  };
}

function headword(
  { covered, withoutInterlock, doubts: { closed } }: Judged,
  answer: Shown<Answer>,
): Bilingual {
  const word = answerWord(answer);
  if (answer === 'provisional') return withoutInterlock ? provisionalBySpotChecks : word;
  if (!covered || closed === undefined) return word;
  return yesWithRemark(answer, asKnownAtClosing(closed.at));
}

function appendMissing(reason: Bilingual, { missing, doubts: { closed } }: Judged): Bilingual {
  if (closed !== undefined && missing.includes('record')) {
    const { en, ja } = asClauses([{ code: 'THEFT_UNREPORTABLE', at: closed.at }], 'auditor');
    return bilingual(`${reason.en}, but ${en}`, `${reason.ja}が、${ja}`);
  }
  const names = missing.map((one) => missingNames[one]);
  const en = names.map((name) => name.en);
  const list = en.length > 1 ? `${en.slice(0, -1).join(', ')} and ${en.at(-1)} are` : `${en.join()} is`;
  return bilingual(
    `${reason.en}, but ${list} missing`,
    `${reason.ja}が、${names.map((name) => name.ja).join('、')}が不足しています`,
  );
}

/** A part is green only if nothing that is known or missing could overturn it. */
function partLine(part: Part, judged: JudgedMoment, reader: Reader): Line {
  const { field, answer } = part;
  const { doubts, missing, issuing, withoutInterlock } = judged;
  const isOpen =
    field === 'issuing'
      ? issuing.permitted && !issuing.settled
      : field === 'clock' && missing.includes(withoutInterlock ? 'settlement' : 'nextAudit');
  const [tone, word] =
    answer === 'yes' && doubts.inForce.length > 0
      ? (['doubt', bilingual('Only if the doubt is unfounded', '疑義が解消された場合に限り')] as const)
      : answers[answer === 'yes' && isOpen ? 'provisional' : answer];
  const { reason, remark = null, ...exact } = describePart(part, judged, reader);
  // The remark on a part that is not shown says how to fetch a bracket, which a holder cannot do.
  const shownRemark = reader === 'holder' && answer === 'notShown' ? null : remark;
  const text = joinSentences(withHeadword(word, reason), shownRemark);
  return { field, label: partLabels[field], ...exact, tone, text };
}

const notChecked: Line = {
  field: 'not checked',
  label: bilingual('Not checked here', '確認の対象外'),
  text: bilingual(
    'Which document the token is for, and whether the certificate of the TSA was revoked. A verifier of time-stamps does that.',
    'トークンがどの文書に対するものか、TSA の証明書が失効していないかは確認しません。タイムスタンプの検証ツールをお使いください。',
  ),
};
