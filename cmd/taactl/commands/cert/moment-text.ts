/** Prints a verifier's answer (src/evidence/answer): as text with the answer on the first line, or as JSON or YAML for programs. */

import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import type { Language } from '#base/language.js';
import { safeText } from '#base/safe-text.js';
import type { LeapTable } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import type { Judged } from '#evidence/moment/rules/answer.js';
import type { Findings } from '#evidence/moment/doubts/findings.js';
import { methodLine } from '#evidence/messages/details/token-audit.js';
import {
  bilingual,
  instant,
  joinSentences,
  untranslated,
  type Bilingual,
  type Line,
  type Tone,
} from '#evidence/messages/text.js';
import type { AnswerWords } from '#evidence/messages/answers.js';
import { isOpenEnded, type Doubt, type DoubtPeriod } from '#evidence/doubts/doubt.js';
import { posixLabel } from '#base/calendar.js';
import type { JudgedAnchors } from '#evidence/moment/anchors.js';
import { isFromTwoSites, widestLimit } from '#evidence/moment/facts.js';
import type { JudgedMoment } from '#evidence/moment/index.js';
import { isConfirmed } from '#evidence/moment/recording.js';
import { midpoint, type Difference, type TimeAuditStatement } from '#evidence/certificate/statement.js';
import { jsonOf } from '../../cli/answers.js';
import type { Json } from '../../../shared/output/output.js';
import { print, type GlobalFlags, type Session } from '../../cli/settings.js';
import { renderFields } from '../../../shared/output/table.js';
import { columnsOf, isSized } from '../../../shared/output/layout.js';
import { wrapProse } from '../../../shared/output/prose.js';
import { formatNs } from '#base/time/duration-text.js';
import { subjectOf } from '#platform/files/certificate-chain.js';
import { closingJson } from '#operations/operator/closing-text.js';
import type { Fields } from '#operations/operator/orders/text.js';

/** Pages keep a number and its unit together with a no-break space, which grep would not find. */
const plain = (text: string): string => safeText(text).replaceAll('\u00a0', ' ');

export type AnswerFlags = GlobalFlags & { readonly language?: Language };

/** The answer about a printed certificate may also be without colour. */
export type TerminalAnswer = Omit<AnswerWords, 'tone'> & { readonly tone: Tone };

export const firstLine = ({ title, scope }: TerminalAnswer, language: Language = 'en'): string =>
  plain(joinSentences(title, scope)[language]);

export const lineFields = (lines: readonly Line[], language: Language = 'en'): Fields =>
  lines.map(({ field, label, text, exact }) => [
    language === 'en' ? (field ?? label.en) : label[language],
    plain(exact === undefined ? text[language] : `${text[language]} ${exact}`),
  ]);

/** A line of the details below an answer. A plain string, such as a file name, is the same in both languages. */
export const detail = (label: Bilingual, text: Bilingual | string): Line => ({
  label,
  text: typeof text === 'string' ? untranslated(text) : text,
});

/** Select Graphic Rendition of ECMA-48: green, yellow, red and the default colour. */
const colours = { good: 32, doubt: 33, bad: 31, plain: 39 } as const;

/** The width to wrap at, or null if lines stay whole: programs that read a pipe expect one field on each line. */
const terminalWidth = (
  { stdout, environment }: Pick<Session, 'stdout' | 'environment'>,
  { output }: GlobalFlags,
): number | null => (isSized(stdout) && output !== 'wide' ? columnsOf(stdout, environment) : null);

/** Writes the answer before the rest of the output, except in JSON and YAML. */
export function printFirstLine(
  { stdout, environment }: Session,
  flags: AnswerFlags,
  words: TerminalAnswer,
): void {
  if (flags.output === 'json' || flags.output === 'yaml') return;
  const hasColour = stdout.isTTY === true && !environment['NO_COLOR'] && environment['TERM'] !== 'dumb';
  const width = terminalWidth({ stdout, environment }, flags);
  const text = firstLine(words, flags.language);
  const line = width === null ? text : wrapProse(text, width).join('\n');
  stdout.write(hasColour ? `\x1b[1;${colours[words.tone]}m${line}\x1b[0m\n\n` : `${line}\n\n`);
}

const HEADING_COLUMNS = 8;

/** @param fields printed after the lines of the answer, and already in its language */
export function printAnswer(
  session: Session,
  flags: AnswerFlags,
  words: TerminalAnswer,
  document: Readonly<Record<string, Json>>,
  fields: Fields,
): void {
  printFirstLine(session, flags, words);
  const width = terminalWidth(session, flags);
  const { language } = flags;
  const reasons = lineFields(words.lines, language);
  const heading = language === 'ja' ? '詳細 ---' : 'Details ';
  print(session, flags, { ...document, summary: firstLine(words, language) }, () =>
    width === null
      ? renderFields([...reasons, ...fields])
      : `${renderFields(reasons, width)}\n${heading}${'-'.repeat(Math.max(0, width - HEADING_COLUMNS))}\n${renderFields(fields, width)}`,
  );
}

/** Empty unless the audit was by token. */
export const methodLines = ({ tokenAudit, legs }: TimeAuditStatement): readonly Line[] =>
  tokenAudit === undefined ? [] : [methodLine(tokenAudit, legs.tsaMinusTaa.samples)];

export const intervalText = ({ low, high }: Difference): string =>
  `[${formatNs(low, true)}, ${formatNs(high, true)}]`;

export function auditText(statement: TimeAuditStatement, leapTable: LeapTable): Bilingual {
  const { sequence, audited, measuredAt, auditor, result, limits } = statement;
  const offset = intervalText(result);
  const limit = formatNs(limits.offset);
  const inJapan = instant(midpoint(measuredAt), leapTable).ja;
  return bilingual(
    `${sequence} of ${audited.device}, measured ${measuredAt.utc} by ${auditor.node}: TSA - UTC in ${offset}, limit ${limit}`,
    `${audited.device} の時刻監査 ${sequence}。${inJapan}に ${auditor.node} が測定。TSA - UTC は ${offset}、許容範囲は ±${limit}`,
  );
}

export const answerJson = ({
  answer,
  covered,
  withoutInterlock,
  missing,
  overdue,
  knownAt,
  device,
  doubts,
  leapTable,
}: Judged) => ({
  answer,
  covered,
  withoutInterlock,
  missing,
  overdue: overdue ?? null,
  knownAt: formatUtc(knownAt, leapTable),
  device,
  findings: findingsJson(doubts, leapTable),
  ...(doubts.closed && { closed: closingJson(doubts.closed) }),
});

export const findingsJson = (
  { state, asOf, inForce, lifted, awaitsDecision, contradiction }: Findings,
  leapTable: LeapTable,
): Json => ({
  state,
  asOf: asOf === null ? null : formatUtc(asOf, leapTable),
  doubts: inForce.map((doubt) => doubtJson(doubt, leapTable)),
  lifted: lifted.map((doubt) => doubtJson(doubt, leapTable)),
  ...(awaitsDecision && { awaitsDecision }),
  ...(contradiction && { contradiction: { ...contradiction } }),
});

export function doubtJson(doubt: Doubt, leapTable: LeapTable): Json {
  const { id, cause, node, key, reported, amendment } = doubt;
  const period = ({ since, until }: DoubtPeriod) => ({
    since: since === null ? null : formatUtc(since, leapTable),
    until: formatUtc(until, leapTable),
    ...(isOpenEnded({ until }) && { openEnded: true }),
  });
  return {
    id,
    cause,
    node,
    key: key === null ? null : hexOf(key),
    ...period(doubt),
    reported: formatUtc(reported, leapTable),
    ...(doubt.proposed && { proposed: true }),
    amendment: amendment && {
      ...amendment,
      time: formatUtc(amendment.time, leapTable),
      original: period(amendment.original),
    },
  };
}

export const anchorsJson = ({ audits, refused }: JudgedAnchors): Json => ({
  audits: audits.map(({ sequence, anchor }) => ({
    sequence,
    anchor: anchor && { ...anchor, time: posixLabel(anchor.time) },
  })),
  refused,
});

export const groupJson = ({ group }: JudgedMoment): Json =>
  group.map(({ device, state, missing, basis, judged }) => ({
    device,
    state,
    missing,
    basis,
    answerAlone: judged?.answer ?? null,
  }));

/** What the answer rests on, and what it does not say. */
export function groundsJson({
  basis,
  record,
  disprovedAccuracy,
  stolenUnits,
  wrongClock,
  partners,
  leapTable,
}: JudgedMoment) {
  const utc = (time: TaiNs | undefined): Json => (time === undefined ? null : formatUtc(time, leapTable));
  return {
    basis,
    isConfirmed: isConfirmed(record),
    record:
      record &&
      (record.recorded
        ? { ...record, since: utc(record.since) }
        : { ...record, askAgainAt: utc(record.askAgainAt) }),
    disprovedAccuracy:
      disprovedAccuracy === undefined
        ? null
        : {
            statedNs: String(disprovedAccuracy.stated),
            sequence: disprovedAccuracy.sequence,
            lowNs: String(disprovedAccuracy.low),
            highNs: String(disprovedAccuracy.high),
            ...(disprovedAccuracy.byProbes && { byProbes: true }),
          },
    wrongClock: wrongClock === undefined ? null : doubtJson(wrongClock, leapTable),
    stolenUnits: stolenUnits.map((doubt) => doubtJson(doubt, leapTable)),
    partners,
  };
}

/** For programs: the answers with their reasons, and the audits by number. */
export const momentJson = (judged: JudgedMoment): Json => {
  const { covered, moment, clock, issuing, signer, before, after, inForce, failure } = judged;
  return {
    covered,
    earliest: formatUtc(moment.earliest, judged.leapTable),
    latest: formatUtc(moment.latest, judged.leapTable),
    clock: jsonOf(clock),
    issuing: jsonOf(issuing),
    signer:
      signer?.registered === true
        ? { registered: true, subject: subjectOf(signer.unit.der), sha256: hexOf(sha256(signer.unit.der)) }
        : jsonOf(signer),
    inForce: inForce?.statement.sequence ?? null,
    limitNs: clock.vouched ? String(widestLimit(before, clock.by === 'bracket' ? after : null)) : null,
    before: before?.statement.sequence ?? null,
    after: after?.statement.sequence ?? null,
    twoSites: isFromTwoSites(judged),
    failure: jsonOf(failure),
    ...(judged.askAgainAt !== undefined && { askAgainAt: formatUtc(judged.askAgainAt, judged.leapTable) }),
    ...(judged.isOfAnotherMoment && { isOfAnotherMoment: true }),
    ...(judged.mayBeForbidden && { mayBeForbidden: true }),
    ...(judged.isOfOtherDevice && { isOfOtherDevice: true }),
  };
};
