/**
 * Lays out an audit certificate for printing and filing (時刻監査証), in the blocks that the monthly report's renderer draws. Everything on the
 * sheet comes from verified evidence, except for the names of subscriber, TSA and TAA, which are marked as unproven.
 */

import type { Language } from '#base/language.js';
import { safeText } from '#base/safe-text.js';
import type { TaiNs } from '#base/time/types.js';
import type { JudgedCertificate } from '#evidence/answer/certificate.js';
import { doubtLines, missingLines } from '#evidence/messages/details/findings.js';
import { wholeSecond, type Line } from '#evidence/messages/text.js';
import { methodLine } from '#evidence/messages/details/token-audit.js';
import { outageLine, recoveryLine } from '#evidence/messages/certificate.js';
import { printedValues, type PrintedValues } from '#evidence/messages/printed-values.js';
import { countText } from '../reports/rendering/figures.js';
import { clockName } from '../reports/rendering/names.js';
import type { Block, Page, ResultBox } from '../reports/rendering/page.js';
import { certificateMessages, type CertificateMessages } from './messages.js';

/** The names that no signature covers. The sheet shows only the identifier where a name is null. */
export interface CertificateNames {
  readonly taa: string | null;
  readonly subscriber: string | null;
  readonly tsa: string | null;
  readonly origin: 'typed' | 'register';
}

export interface CertificateFacts {
  readonly judged: JudgedCertificate;
  readonly names: CertificateNames;
  /** The TAA's fingerprint, hexadecimal. */
  readonly fingerprint: string;
  readonly isLaboratory: boolean;
  /** The nodes that signed the checkpoint of the receipt. */
  readonly signers: readonly { readonly node: string; readonly site: string }[];
}

interface Context extends CertificateFacts {
  readonly language: Language;
  readonly words: CertificateMessages;
  readonly values: PrintedValues;
}

type Row = readonly [name: string, value: string];

/** The reader fills in the fingerprint, because a forger would print the one of a forged genesis. */
const VERIFY_COMMAND = 'taactl cert verify FILE.pdf --genesis-hash FINGERPRINT';

export function certificatePage(facts: CertificateFacts, language: Language): Page {
  const { judged, names, isLaboratory } = facts;
  const { clusterId, audited } = judged.audit.statement;
  const words = certificateMessages[language];
  const values = printedValues(judged.audit.statement);
  const number = rowOf(values.number, language);
  const context: Context = { ...facts, language, words, values };
  const foot = [number.join(' '), clusterId, ...(isLaboratory ? [words.laboratoryMark] : [])];
  return {
    language,
    title: words.title,
    addressee: words.addressee(marked(names.subscriber, words) ?? audited.subscriber),
    issuer: marked(names.taa, words) ?? clusterId,
    head: [number, [words.asOf, secondText(judged.knownAt, context)]],
    blocks: [
      ...warnings(context),
      { ...verdictBox(context), lists: [scopeOf(context)] },
      { kind: 'facts', rows: parties(context) },
      ...namesNote(context),
      differences(context),
      { kind: 'facts', rows: terms(context) },
      ...verification(context),
    ],
    foot: foot.join('   '),
    pageNumber: words.page,
    fontNote: words.fontNote,
  };
}

const marked = (name: string | null, words: CertificateMessages): string | null =>
  name === null ? null : `${safeText(name)}${words.unprovedMark}`;

const secondText = (time: TaiNs, { judged, language }: Context): string =>
  wholeSecond(time, judged.leapTable)[language];

const box = (tone: ResultBox['tone'], sentence: string): ResultBox => ({
  kind: 'result',
  tone,
  sentence,
  lists: [],
});

const warnings = ({ isLaboratory, judged, words }: Context): readonly ResultBox[] => [
  ...(isLaboratory ? [box('bad', words.laboratory)] : []),
  ...(judged.doubts.contradiction === undefined ? [] : [box('bad', words.contradiction)]),
];

/** The sentence says what the colour says, because filed copies are often black and white. */
function verdictBox({ judged, words }: Context): ResultBox {
  const { answer, covered, doubts } = judged;
  if (answer === 'inDoubt') return box('bad', words.inDoubt);
  if (!covered) return box('bad', words.notPassed);
  if (answer !== 'provisional') return box('good', words.passed);
  return box('warning', doubts.state === 'missing' ? words.withoutDoubtsFile : words.withoutCurrentDoubts);
}

/** A sheet is filed for years, and would otherwise read as a warranty for its whole validity. */
function scopeOf(context: Context): ResultBox['lists'][number] {
  const { judged, words } = context;
  const { asOf } = judged.doubts;
  const doubtsFile = asOf === null ? words.noDoubtsFile : words.doubtsFileOf(secondText(asOf, context));
  return { title: words.scope, lines: [words.laterEvents, doubtsFile] };
}

function rowOf({ label, text, exact }: Line, language: Language): Row {
  return [label[language], exact === undefined ? text[language] : `${text[language]}\n${exact}`];
}

/** Who audited whose clock, when and how. */
function parties({ judged, names, words, values, language }: Context): readonly Row[] {
  const { clusterId, auditor, tokenAudit, legs } = judged.audit.statement;
  const named = (name: string | null, [label, identifier]: Row): Row => [
    label,
    name === null ? identifier : `${marked(name, words)}  (${identifier})`,
  ];
  const rows: Row[] = [
    named(names.taa, [values.taa.label[language], words.taaOf(clusterId, safeText(clockName(auditor)))]),
    named(names.subscriber, rowOf(values.subscriber, language)),
    named(names.tsa, rowOf(values.tsa, language)),
  ];
  if (values.unit !== null) rows.push(rowOf(values.unit, language));
  rows.push(rowOf(values.audit, language));
  if (tokenAudit !== undefined) rows.push(rowOf(methodLine(tokenAudit, legs.tsaMinusTaa.samples), language));
  return rows;
}

/** The two measured links of the chain of traceability, and their sum. */
function differences({ words, values, language }: Context): Block {
  return {
    kind: 'table',
    columns: [
      { title: words.difference, width: 1 },
      ...[words.low, words.estimate, words.high].map((title) => ({ title, width: 1, right: true })),
    ],
    rows: values.differences.map(({ label, milliseconds }) => [label[language], ...milliseconds]),
  };
}

/** The verdict, what it rests on, and what became known later. */
function terms(context: Context): readonly Row[] {
  const { judged, signers, fingerprint, words, values, language } = context;
  const { statement, checkpoint, recoveries } = judged.audit;
  const { outage } = statement;
  const nodes = signers.map((signer) => safeText(clockName(signer)));
  const circumstances = [...(outage ? [outageLine(outage)] : []), ...recoveries.map(recoveryLine)];
  const [validity, period] = rowOf(values.validity, language);
  return [
    rowOf(values.verdict, language),
    [validity, `${period}\n${words.afterValidity}`],
    rowOf(values.policy, language),
    rowOf(values.source, language),
    ...circumstances.map((line) => rowOf(line, language)),
    [words.signers, words.signersOf(nodes, countText(checkpoint.size))],
    [words.fingerprint, fingerprint],
    ...missingLines(judged).map((line) => rowOf(line, language)),
    ...doubtLines(judged).map((line) => rowOf(line, language)),
  ];
}

function namesNote({ names, words }: Context): readonly Block[] {
  const hasName = (names.taa ?? names.subscriber ?? names.tsa) !== null;
  return hasName ? [{ kind: 'text', text: words.namesNote[names.origin], isSmall: true }] : [];
}

function verification({ words }: Context): readonly Block[] {
  const steps = [words.fingerprintStep, words.verifyStep(VERIFY_COMMAND), words.compareStep];
  return [
    { kind: 'heading', text: words.verification, begins: 'list' },
    { kind: 'text', text: steps.join('\n'), isSmall: true },
  ];
}
