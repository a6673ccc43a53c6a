/**
 * Describes the answer about a moment or an audit certificate in full, as text and colour, for auditors. `taactl cert verify`, the console
 * and verify.html all show this description, in English or Japanese.
 */

import { answerOnItsDate, genuineEvidence, overdueCauses, overdueSteps } from '../age/messages.js';
import { isOutdated } from '../age/overdue.js';
import { auditLines } from '../explanation/audit-messages.js';
import {
  decidingPartLines,
  momentLine,
  otherDeviceLine,
  setAsideLines,
  tsaLine,
} from '../explanation/messages.js';
import { claimedMoment } from '../moment/accuracy.js';
import type { JudgedMoment } from '../moment/index.js';
import { isConfirmed } from '../moment/recording.js';
import type { LeapTable } from '#base/time/leap-table.js';
import { taiNs } from '#base/time/types.js';
import type { Findings } from './findings.js';
import { answerOfRefusal, conclude, type Answer, type Judged } from './answer.js';
import { accuracyLines, basisLines, caveatLines, qualifiersOf } from './messages/basis.js';
import type { JudgedCertificate } from './certificate.js';
import { afterClosing, asKnownAtClosing, theftUnreportable } from './messages/closing.js';
import { contradictionClause } from './messages/contradiction.js';
import { doubtLines, doubtReason, missingLines, missingNames } from './messages/findings.js';
import { besideUnknownDevice, groupLines, groupReason } from './messages/group.js';
import { askAgainClauses, ofOtherDevice, unprovenObjectionOf } from './messages/unproven.js';
import { partsOf, type Part } from './messages/part.js';
import { plainYes, shownAnswer, yesByAudits, yesBySpotChecks, type Shown } from './plain-yes.js';
import { checkAgain, prospectsOf } from './prospects.js';
import { asSentences } from './reason.js';
import { refusalReason, type Refusal } from './messages/refusal.js';
import {
  bidiIsolate,
  joinClauses,
  joinSentences,
  adviceFor,
  bilingual,
  untranslated,
  wholeSecond,
  type Line,
  type Bilingual,
  type Tone,
} from './text.js';
import { noInterlockLine, tokenAuditLines, vouchedByTokens } from './messages/token-audit.js';
import { tsaNameIn } from './tsa-name.js';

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

export const answers: Readonly<Record<Shown<Answer>, readonly [AnswerWords['tone'], Bilingual]>> = {
  yes: plainYes,
  yesByAudits,
  yesWithoutInterlock: yesBySpotChecks,
  provisional: ['doubt', bilingual('Provisional', '暫定')],
  inDoubt: ['bad', bilingual('In doubt', '疑義あり')],
  no: ['bad', bilingual('No', 'いいえ')],
  notShown: ['doubt', bilingual('Not shown', '確認できません')],
  altered: ['bad', bilingual('Altered', '改変あり')],
};

const provisionalBySpotChecks = bilingual('Provisional, by spot checks', '暫定（抜き取り検査）');

const withHeadword = (word: Bilingual, { en, ja }: Bilingual): Bilingual =>
  bilingual(`${word.en}: ${en}.`, `${word.ja}：${ja}。`);

/**
 * Puts the result of `judgeMoment` into words, in English and Japanese. The yes of a token reads "Yes, by audits" unless the token is confirmed.
 * @param name of the TSA, where the caller knows it from the register
 */
export function describeMoment(judged: JudgedMoment, name: string | null = null): AnswerWords {
  const { signer, formerly } = judged;
  const own = decidingDevice(judged);
  const lines = [
    ...momentLines(judged),
    ...missingLines(own),
    ...groundLines(judged, partsOf(own)),
    ...(signer === null ? [] : [notChecked]),
  ];
  const asShown = (answer: Answer): Shown<Answer> =>
    signer === null ? answer : shownAnswer(answer, isConfirmed(judged.record));
  const prospects = signer === null ? [] : prospectsOf(judged);
  const qualifiers = [
    ...overdueClauses(judged),
    ...(formerly === undefined && prospects.length > 0 ? [checkAgain] : []),
    ...prospects,
    ...qualifiersOf(judged),
    ...askAgainClauses(judged, own),
  ];
  const reason =
    formerly === undefined
      ? groupReason(judged, reasonOf(own))
      : genuineEvidence(formerly, asShown(formerly.answer));
  return {
    ...describe(judged, reason, name ?? tsaNameIn(judged), [], qualifiers, asShown(judged.answer)),
    lines,
  };
}

/** Why the answer is overdue, and what the reader can add. */
function overdueClauses({ overdue, doubts }: Judged): readonly Bilingual[] {
  if (!isOutdated(overdue)) return [];
  return [
    overdueCauses[overdue],
    doubts.closed === undefined ? overdueSteps[overdue] : afterClosing.finalEvidence,
  ];
}

/**
 * What the evidence shows about a token, for a check that has compared the document and names the next step itself. So no line says what
 * is missing, and a part that is not shown has no remark, which would say how to fetch a bracket.
 */
export function evidenceLines(judged: JudgedMoment): readonly Line[] {
  const parts = partsOf(decidingDevice(judged)).map((part) =>
    part.answer === 'notShown' ? { ...part, remark: undefined } : part,
  );
  return [tsaLine(judged), ...momentLines(judged), ...groundLines(judged, parts)];
}

/** The moment, and the devices that answer for it. */
function momentLines(judged: JudgedMoment): readonly Line[] {
  return [momentLine(judged), ...accuracyLines(judged), ...groupLines(judged, reasonOf)];
}

/** The doubts, the parts, the basis and the audits of the answer. */
function groundLines(judged: JudgedMoment, parts: readonly Part[]): readonly Line[] {
  const own = decidingDevice(judged);
  // A Yes, a No or a doubt about an unrelated device would be read as a statement about the token.
  if (judged.isOfOtherDevice) {
    const shown = parts.filter(({ field, answer }) => field === 'signer' || answer === 'notShown');
    return [
      ...(own.doubts.standing.length > 0 ? doubtLines(own) : []),
      ...(shown.some(({ answer }) => answer === 'no') ? [otherDeviceLine] : []),
      ...shown.map((part) => lineOf(part, own)),
    ];
  }
  const deciding = unprovenObjectionOf(own) ?? decisivePartOf(own);
  return [
    ...decidingPartLines(judged, deciding, answers[judged.answer][1], groupReason(judged, reasonOf(own))),
    ...doubtLines({ ...own, ...(judged.explanation && { explanation: judged.explanation }) }),
    ...setAsideLines(judged),
    ...caveatLines(own),
    ...parts.map((part) => lineOf(part, own)),
    ...basisLines(judged),
    ...(own.withoutInterlock ? tokenAuditLines(own) : []),
    ...auditLines(judged),
  ];
}

/** In a group, the parts describe one device, and so does what they lack. */
const decidingDevice = (judged: JudgedMoment): JudgedMoment =>
  judged.group.find(({ device }) => device === judged.device)?.judged ?? {
    ...judged,
    moment: claimedMoment(judged),
  };

/** The reason for the answer, as a clause. */
export const momentReason = (judged: JudgedMoment): Bilingual =>
  joinClauses(
    groupReason(judged, reasonOf(decidingDevice(judged))),
    ...askAgainClauses(judged, decidingDevice(judged)),
  );

/** The part that gives the answer of one device; undefined if the answer is covered, or no part gives it. */
function decisivePartOf(judged: JudgedMoment): Part | undefined {
  const parts = judged.covered ? [] : partsOf(judged).filter(({ answer }) => answer === judged.answer);
  // The signer comes before the clock: this TSA's clock is irrelevant if another TSA signed the token.
  return (
    parts.find(({ isPrematureNo }) => isPrematureNo) ??
    parts.find(({ field }) => field === 'signer') ??
    parts[0]
  );
}

/** The reason for the answer of one device, as a clause. */
function reasonOf(judged: JudgedMoment): Bilingual {
  const [doubt] = judged.answer === 'inDoubt' ? judged.doubts.standing : [];
  if (doubt !== undefined) return doubtReason(doubt, judged.leapTable);
  if (judged.isOfOtherDevice) return ofOtherDevice(judged);
  const objection = unprovenObjectionOf(judged);
  if (objection !== undefined) return besideUnknownDevice(objection.reason);
  const decisive = decisivePartOf(judged);
  if (decisive !== undefined) return decisive.reason;
  if (isConfirmed(judged.record))
    return bilingual(
      "the token's time was checked and confirmed, and the TSA was permitted to issue",
      'トークンの時刻は検査され、確認済みであり、TSA は発行を許可されていました',
    );
  return judged.withoutInterlock
    ? vouchedByTokens(judged)
    : bilingual(
        'the clock was vouched for, and the TSA was permitted to issue',
        '時計は保証され、TSA は発行を許可されていました',
      );
}

/** Puts the result of `judgeCertificate` into words, in English and Japanese. */
export function describeCertificate(judged: JudgedCertificate, name: string | null = null): AnswerWords {
  return describeGenuineCertificate(bilingual('the certificate', '時刻差証明書'), judged, name);
}

/** @param subject what the sentence calls the certificate, such as "the attached certificate no. 97" */
export function describeGenuineCertificate(
  subject: Bilingual,
  judged: JudgedCertificate,
  name: string | null = null,
): AnswerWords {
  const { sequence, verdict, audited } = judged.audit.statement;
  const outcome = {
    pass: bilingual('was passed', '合格'),
    fail: bilingual('failed', '不合格'),
    inconclusive: bilingual('decided nothing', '判定不能'),
  }[verdict];
  const reason = bilingual(
    `${subject.en} is genuine, and audit ${sequence} ${outcome.en}`,
    `${subject.ja}は真正で、時刻監査 ${sequence} は${outcome.ja}です`,
  );
  const { formerly } = judged;
  return describe(
    judged,
    reason,
    name ?? audited.distinguishedName,
    judged.withoutInterlock ? [noInterlockLine] : [],
    formerly === undefined ? [] : [answerOnItsDate(formerly, formerly.answer), ...overdueClauses(judged)],
  );
}

/** Says in English and Japanese why evidence was refused. */
export function describeRefusal(refusal: Refusal): AnswerWords {
  const answer = answerOfRefusal(refusal.codes);
  const [tone, word] =
    answer === null ? (['bad', bilingual('Not verified', '検証できません')] as const) : answers[answer];
  const { en, ja } = refusalReason(refusal);
  const title = bilingual(`${word.en}: ${en.charAt(0).toLowerCase()}${en.slice(1)}`, `${word.ja}：${ja}`);
  return { tone, title, scope: null, lines: [] };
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
  const words = describe(judged, untranslated(''), name, []);
  return { headline: judged.answer === 'inDoubt' ? words : null, lines: words.lines };
}

/** @param reason used for the title unless a doubt applies */
function describe(
  judged: Judged,
  reason: Bilingual,
  name: string | null,
  lines: readonly Line[],
  qualifiers: readonly Bilingual[] = [],
  shown: Shown<Answer> = judged.answer,
): AnswerWords {
  const { answer, device, doubts, missing, knownAt, leapTable } = judged;
  const [tone] = answers[answer];
  const [doubt] = answer === 'inDoubt' ? doubts.standing : [];
  const title = doubt
    ? doubtReason(doubt, leapTable)
    : missing.length > 0 && !isOutdated(judged.overdue)
      ? appendMissing(reason, judged)
      : reason;
  const tsa = name === null ? bidiIsolate(device) : `${bidiIsolate(name)} (${bidiIsolate(device)})`;
  const date = wholeSecond(knownAt, leapTable);
  const contradiction = doubts.contradiction ? [contradictionClause(doubts.contradiction)] : [];
  return {
    tone,
    title: joinSentences(
      withHeadword(headwordOf(judged, shown), title),
      ...[...qualifiers, ...contradiction].map(asSentences),
    ),
    scope: bilingual(`TSA ${tsa}, as known on ${date.en}.`, `TSA ${tsa}、${date.ja}時点の情報に基づきます。`),
    lines: [...lines.slice(0, 1), ...missingLines(judged), ...doubtLines(judged), ...lines.slice(1)],
  };
}

function headwordOf(
  { covered, withoutInterlock, doubts: { closed } }: Judged,
  answer: Shown<Answer>,
): Bilingual {
  const [, word] = answers[answer];
  if (answer === 'provisional') return withoutInterlock ? provisionalBySpotChecks : word;
  if (!covered || closed === undefined) return word;
  const { en, ja } = asKnownAtClosing(closed);
  return bilingual(`${word.en}, ${en}`, `${word.ja}（${ja}）`.replace('）（', '。'));
}

function appendMissing(reason: Bilingual, { missing, doubts: { closed } }: Judged): Bilingual {
  if (closed !== undefined && missing.includes('record')) {
    const { en, ja } = theftUnreportable(closed);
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
function lineOf({ answer, reason, remark, ...line }: Part, judged: JudgedMoment): Line {
  const { doubts, missing, issuing, withoutInterlock } = judged;
  const isOpen =
    line.field === 'issuing'
      ? issuing.permitted && !issuing.settled
      : line.field === 'clock' && missing.includes(withoutInterlock ? 'settlement' : 'nextAudit');
  const [tone, word] =
    answer === 'yes' && doubts.standing.length > 0
      ? (['doubt', bilingual('Only if the doubt is unfounded', '疑義が解消された場合に限り')] as const)
      : answers[answer === 'yes' && isOpen ? 'provisional' : answer];
  const advice = remark ? adviceFor(remark, judged) : null;
  return { ...line, tone, text: joinSentences(withHeadword(word, reason), advice) };
}

const notChecked: Line = {
  field: 'not checked',
  label: bilingual('Not checked here', '確認の対象外'),
  text: bilingual(
    'Which document the token is for, and whether the certificate of the TSA was revoked. A verifier of time-stamps does that.',
    'トークンがどの文書に対するものか、TSA の証明書が失効していないかは確認しません。タイムスタンプの検証ツールをお使いください。',
  ),
};
