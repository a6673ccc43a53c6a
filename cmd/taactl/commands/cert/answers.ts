/** Prints the answers of `taactl cert verify` and `taactl cert get`, and sets the exit code. */

import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { builtinLeapTable, taiFromDate } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import { JUST_FETCHED } from '#evidence/age/present.js';
import { answerOfRefusal, isCovered, type Judged } from '#evidence/moment/rules/answer.js';
import { summariseCertificate, type JudgedCertificate } from '#evidence/answer/certificate.js';
import {
  describeCertificate,
  describeMoment,
  describeRefusal,
  type AnswerWords,
} from '#evidence/messages/answers.js';
import {
  anchorsWithoutAudits,
  describeOutsideEvidence,
  type OutsideEvidence,
} from '#evidence/messages/details/anchor.js';
import { codeOfRefusal, listReasonCodes, type Refusal } from '#evidence/reasons/reason.js';
import { chooseNextStep, type StepFacts } from '#evidence/answer/next-step.js';
import { answerToken } from '#evidence/answer/explain-token.js';
import { summariseMoment } from '#evidence/answer/outcome.js';
import type { Verdict } from '#evidence/answer/token-verdict.js';
import { trustOfGenesis, type VerifiedBundle } from '#evidence/certificate/bundle.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { verifyDoubts } from '#evidence/doubts/file.js';
import type { Genesis } from '#evidence/genesis.js';
import { readMomentQuery, type Asked, type FromLog, type JudgedMoment } from '#evidence/moment/index.js';
import { judgeFetchedMoment } from '#evidence/proof/fetched-moment.js';
import { exitCodes, usageError } from '#operations/cluster-client/errors.js';
import { closingJson } from '#operations/operator/closing-text.js';
import type { Fields } from '#operations/operator/orders/text.js';
import { overallResult } from '#verifier/documents/rows.js';
import { describeVerdict } from '#verifier/documents/output/verdict-words.js';
import type { Json } from '../../../shared/output/output.js';
import { renderFields } from '../../../shared/output/table.js';
import { exitCodeOfResult } from '../../cli/answer-exit-code.js';
import { jsonOf } from '../../cli/answers.js';
import { print, type Session } from '../../cli/settings.js';
import { recoveryJson } from '../recovery/answers.js';
import { describeDoubtsFile } from './contents.js';
import { certificateLines, fingerprintLine, refusalLines, verifiedLine } from './details.js';
import {
  anchorsJson,
  answerJson,
  groundsJson,
  groupJson,
  lineFields,
  momentJson,
  printAnswer,
  type AnswerFlags,
  type TerminalAnswer,
} from './moment-text.js';

/** The context of one verification: where the output goes, and which genesis is trusted. */
export interface Verification {
  readonly flags: AnswerFlags & { readonly final?: boolean | undefined };
  readonly session: Session;
  readonly genesis: Genesis;
  readonly hash: string;
  /** True if the genesis came with the evidence, from the party that is being verified. */
  readonly isTheirs: boolean;
}

/** Extra output beside the answer. */
export interface AnswerDetails {
  readonly fields: Fields;
  readonly document: Readonly<Record<string, Json>>;
  /** The names of the devices in the register, by id. */
  readonly names?: ReadonlyMap<string, string>;
  readonly outside?: OutsideEvidence;
}

interface FetchedDetails extends AnswerDetails {
  /** Doubts that the log shows and no file proves. */
  readonly inLog: readonly Doubt[];
  readonly fromLog: FromLog;
  /** The evidence was fetched from an archive or a backup, and not from a running cluster. */
  readonly isOfCopy: boolean;
}

/** Prints what the evidence that this run has fetched says of the moment. */
export function answerFetchedMoment(
  run: Verification,
  files: readonly Uint8Array[],
  asked: Asked,
  details: FetchedDetails,
): void {
  const { inLog, fromLog, isOfCopy } = details;
  const present = isOfCopy ? taiFromDate(Date.now()) : JUST_FETCHED;
  const context = { trust: trustOfGenesis(run.genesis), verifier: nodeVerifier, inLog, present } as const;
  const query = readMomentQuery(asked);
  const judged = 'ok' in query ? query : judgeFetchedMoment(files, { ...query, fromLog }, context);
  if (!judged.ok) printRefusal(run, judged, details);
  else
    printMoment(
      run,
      judged,
      answerToken([{ log: { outcomes: [summariseMoment(judged)] } }]) as Verdict,
      details,
    );
}

/** @param verdict the same answer, with the lists that published evidence names */
export function printMoment(
  run: Verification,
  judged: JudgedMoment,
  verdict: Verdict,
  details: AnswerDetails,
): void {
  const words = describeMoment(judged, details.names?.get(judged.device));
  const { lines, found } = describeOutsideEvidence(judged, details.outside ?? { roots: null, anchors: null });
  const document = {
    ...details.document,
    ...verifiedJson(run, judged),
    ...reasonsJson(verdict),
    ...groundsJson(judged),
    moment: momentJson(judged),
    group: groupJson(judged),
    ...(found && { anchors: anchorsJson(found) }),
  };
  const fields = [...details.fields, ...trustFields(run)];
  printAnswer(run.session, run.flags, { ...words, lines: [...words.lines, ...lines] }, document, fields);
  setExitCode(run, judged);
}

/** For a token that a coverage statement decides. A statement names no single audits, so the fields about those are absent. */
export function printVerdict(
  run: Verification,
  verdict: Verdict,
  genTime: TaiNs,
  details: AnswerDetails,
): void {
  const now = taiFromDate(Date.now());
  const { answer, knownAt, closed } = verdict;
  const document = {
    ...details.document,
    ...verifiedJson(run),
    answer,
    covered: isCovered(answer),
    overdue: verdict.overdue ?? null,
    knownAt: knownAt === null ? null : formatUtc(knownAt, builtinLeapTable),
    device: verdict.device,
    ...(closed && { closed: closingJson(closed) }),
    ...reasonsJson(verdict),
    basis: verdict.basis ?? null,
    isConfirmed: verdict.isConfirmed === true,
    missingLists: verdict.missingLists ?? [],
  };
  const words = describeVerdict(verdict, genTime, now);
  const lines = details.outside?.roots == null ? words.lines : [...words.lines, anchorsWithoutAudits];
  printAnswer(run.session, run.flags, { ...words, lines }, document, [
    ...details.fields,
    ...trustFields(run),
  ]);
  setExitCode(run, verdict);
}

/** @param after the last fields */
export function printCertificate(
  run: Verification,
  judged: JudgedCertificate,
  details: AnswerDetails,
  after: Fields,
  words: TerminalAnswer = describeCertificate(judged),
): void {
  const { document, fields } = withAudit(run, judged.audit, details);
  const answer = { ...document, ...verifiedJson(run, judged), ...reasonsJson(summariseCertificate(judged)) };
  printAnswer(run.session, run.flags, words, answer, [...fields, ...trustFields(run), ...after]);
  setExitCode(run, judged);
}

export function verifyDoubtsFile(run: Verification, file: Uint8Array): void {
  const verified = verifyDoubts(file, trustOfGenesis(run.genesis), nodeVerifier);
  if (!verified.ok) {
    printRefusal(run, verified);
    return;
  }
  const { document, fields } = describeDoubtsFile(verified, builtinLeapTable, run.flags.language);
  print(run.session, run.flags, { ...document, ...verifiedJson(run) }, () =>
    renderFields([...fields, ...trustFields(run)]),
  );
}

const reasonsJson = (facts: StepFacts) => ({
  reasonCodes: listReasonCodes(facts.answer, facts.reasons),
  next: chooseNextStep(facts, taiFromDate(Date.now())),
});

const verifiedJson = ({ genesis, hash, isTheirs }: Verification, judged?: Judged) => ({
  verified: true,
  reasons: [],
  reasonCodes: [],
  ...(judged && answerJson(judged)),
  laboratory: genesis.lab,
  trustedGenesis: hash,
  genesisIsTheirs: isTheirs,
});

const trustFields = ({ genesis, hash, isTheirs, flags }: Verification): Fields =>
  lineFields([verifiedLine(genesis.lab, isTheirs), fingerprintLine(hash, isTheirs)], flags.language);

/** A good answer leaves the exit code as it is. */
function setExitCode(
  { flags, session }: Verification,
  { answer, overdue }: Pick<Judged, 'answer' | 'overdue'>,
): void {
  const code = exitCodeOfResult(
    overallResult({ [answer]: 1 }),
    flags.final === true || overdue !== undefined,
  );
  if (code !== exitCodes.ok) session.exitCode = code;
}

export function printRefusal(
  { flags, session, hash }: Pick<Verification, 'flags' | 'session' | 'hash'>,
  refusal: Refusal,
  details?: AnswerDetails,
  words: AnswerWords = describeRefusal(refusal),
): void {
  const { codes, message } = refusal;
  if (codes.some((code) => code === 'NO_SUCH_SECOND')) throw usageError(`--at: ${message}`);
  const answer = answerOfRefusal(codes);
  const document = {
    verified: false,
    reasons: codes,
    reasonCodes: [codeOfRefusal(refusal)],
    message,
    answer,
    next: 'askSender',
    covered: false,
    trustedGenesis: hash,
  };
  printAnswer(session, flags, words, { ...details?.document, ...document }, [
    ...lineFields(refusalLines(refusal), flags.language),
    ...(details?.fields ?? []),
    ...lineFields([fingerprintLine(hash, false)], flags.language),
  ]);
  session.exitCode = answer === 'notShown' ? exitCodes.notFullyChecked : exitCodes.verificationFailed;
}

export const withAudit = (
  { flags }: Verification,
  audit: VerifiedBundle,
  details: AnswerDetails,
): AnswerDetails => ({
  ...details,
  document: { ...documentOf(audit), ...details.document },
  fields: [...lineFields(certificateLines(audit), flags.language), ...details.fields],
});

const documentOf = ({ statement, checkpoint, lines, recoveries }: VerifiedBundle) => ({
  statement: jsonOf(statement),
  checkpoint: {
    origin: checkpoint.origin,
    size: String(checkpoint.size),
    root: hexOf(checkpoint.root),
  },
  cosignedBy: lines.plain,
  timestampedBy: lines.timestamped.map(({ node, seconds }): Json => ({
    node,
    posixSeconds: String(seconds),
  })),
  recoveries: recoveries.map(recoveryJson),
});
