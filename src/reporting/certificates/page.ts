/**
 * Lays out an audit certificate for printing and filing (時刻監査証), in the blocks that the monthly report's renderer draws. Everything on the
 * sheet comes from verified evidence, except for the names, which are marked.
 */

import { abs } from '#base/time/arithmetic.js';
import type { Language } from '#base/language.js';
import { safeText } from '#base/safe-text.js';
import type { TaiNs } from '#base/time/types.js';
import type { JudgedCertificate } from '#evidence/answer/certificate.js';
import { doubtLines, missingLines } from '#evidence/answer/findings-messages.js';
import { instant, length, wholeSecond, type Line } from '#evidence/answer/text.js';
import { methodLine } from '#evidence/answer/token-audit-messages.js';
import { outageLine, recoveryLine, sourceName } from '#evidence/certificate/messages.js';
import { midpoint, type Difference } from '#evidence/certificate/statement.js';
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
  /** The command that verifies the attachments. */
  readonly command: string;
}

interface Context extends CertificateFacts {
  readonly language: Language;
  readonly words: CertificateMessages;
  /** The short name of the time source, for formulas such as TSA − UTC(NICT). */
  readonly reference: string;
}

type Row = readonly [name: string, value: string];

export function certificatePage(facts: CertificateFacts, language: Language): Page {
  const { judged, names, isLaboratory } = facts;
  const { serial, clusterId, audited, source } = judged.audit.statement;
  const words = certificateMessages[language];
  const reference = /^UTC\(\w+\)$/.test(source.name) ? source.name : words.reference;
  const context: Context = { ...facts, language, words, reference };
  const foot = [`${words.number} ${serial}`, clusterId, ...(isLaboratory ? [words.laboratoryMark] : [])];
  return {
    language,
    title: words.title,
    addressee: words.addressee(marked(names.subscriber, words) ?? audited.subscriber),
    issuer: marked(names.taa, words) ?? clusterId,
    head: [
      [words.number, String(serial)],
      [words.asOf, secondText(judged.knownAt, context)],
    ],
    blocks: [
      ...warnings(context),
      resultBox(context),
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
function resultBox({ judged, words }: Context): ResultBox {
  const { answer, covered, doubts } = judged;
  if (answer === 'inDoubt') return box('bad', words.inDoubt);
  if (!covered) return box('bad', words.notPassed);
  if (answer !== 'provisional') return box('good', words.passed);
  return box('warning', doubts.state === 'missing' ? words.withoutDoubtsFile : words.withoutCurrentDoubts);
}

function rowOf({ label, text, exact }: Line, language: Language): Row {
  return [label[language], exact === undefined ? text[language] : `${text[language]}\n${exact}`];
}

/** Who audited whose clock, when and how. */
function parties({ judged, names, words, language }: Context): readonly Row[] {
  const { clusterId, auditor, audited, sequence, measuredAt, tokenAudit, legs } = judged.audit.statement;
  const named = (name: string | null, identifier: string): string =>
    name === null ? identifier : `${marked(name, words)}  (${identifier})`;
  const time = instant(midpoint(measuredAt), judged.leapTable)[language];
  const rows: Row[] = [
    [words.taa, named(names.taa, words.taaOf(clusterId, safeText(clockName(auditor))))],
    [words.subscriber, named(names.subscriber, audited.subscriber)],
    [words.tsa, named(names.tsa, audited.device)],
  ];
  if (audited.distinguishedName !== null) rows.push([words.unit, safeText(audited.distinguishedName)]);
  rows.push([words.audit, words.auditOf(time, sequence)]);
  if (tokenAudit !== undefined) rows.push(rowOf(methodLine(tokenAudit, legs.tsaMinusTaa.samples), language));
  return rows;
}

/** `+0.001250`: milliseconds with every digit, so that the sheet states exactly what was signed. */
function exactMs(ns: bigint): string {
  const magnitude = abs(ns);
  const digits = `${magnitude / 1_000_000n}.${String(magnitude % 1_000_000n).padStart(6, '0')}`;
  if (ns === 0n) return digits;
  return ns < 0n ? `-${digits}` : `+${digits}`;
}

/** The two measured links of the chain of traceability, and their sum. */
function differences({ judged, words, reference }: Context): Block {
  const { legs, result } = judged.audit.statement;
  const row = (name: string, { low, offset, high }: Difference): readonly string[] => [
    name,
    ...[low, offset, high].map(exactMs),
  ];
  return {
    kind: 'table',
    columns: [
      { title: words.difference, width: 1 },
      ...[words.low, words.estimate, words.high].map((title) => ({ title, width: 1, right: true })),
    ],
    rows: [
      row('TSA − TAA', legs.tsaMinusTaa),
      row(`TAA − ${reference}`, legs.taaMinusUtc),
      row(`TSA − ${reference}`, result),
    ],
  };
}

/** The verdict, what it rests on, and what became known later. */
function terms(context: Context): readonly Row[] {
  const { judged, signers, fingerprint, words, language, reference } = context;
  const { statement, checkpoint, recoveries } = judged.audit;
  const { verdict, limits, validity, policy, source, outage } = statement;
  const name = sourceName(source)[language];
  const sourceText = source.oid === null ? name : `${name}\nOID ${source.oid}`;
  const nodes = signers.map((signer) => safeText(clockName(signer)));
  const circumstances = [...(outage ? [outageLine(outage)] : []), ...recoveries.map(recoveryLine)];
  const findings = [...missingLines(judged), ...doubtLines(judged)];
  return [
    [words.verdict, words.verdictOf(words.verdicts[verdict], `TSA − ${reference}`, length(limits.offset))],
    [
      words.validity,
      words.period(secondText(validity.from.tai, context), secondText(validity.to.tai, context)),
    ],
    [words.policy, words.policyOf(policy.oid)],
    [words.source, safeText(sourceText)],
    ...circumstances.map((line) => rowOf(line, language)),
    [words.signers, words.signersOf(nodes, countText(checkpoint.size))],
    [words.fingerprint, fingerprint],
    ...findings.map((line) => rowOf(line, language)),
  ];
}

function namesNote({ names, words }: Context): readonly Block[] {
  const hasName = (names.taa ?? names.subscriber ?? names.tsa) !== null;
  return hasName ? [{ kind: 'text', text: words.namesNote[names.origin], isSmall: true }] : [];
}

function verification({ words, command }: Context): readonly Block[] {
  const steps = [words.saveStep, words.verifyStep, command, words.compareStep];
  return [
    { kind: 'heading', text: words.verification, begins: 'list' },
    { kind: 'text', text: steps.join('\n'), isSmall: true },
  ];
}
