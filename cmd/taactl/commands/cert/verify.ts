/**
 * `taactl cert verify`: checks that evidence is genuine, and reports what it says about a certificate or a moment. These are separate
 * results: a genuine certificate says nothing about times that it does not cover, or about later findings.
 */

import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { fileKinds } from '#platform/files/named-file.js';
import { answerOfRefusal, type Judged } from '#evidence/answer/answer.js';
import { judgeCertificate } from '#evidence/answer/certificate.js';
import { parseTypedMoment } from '#evidence/answer/leap-seconds.js';
import { nextStepOfCertificate, nextStepOfMoment } from '#evidence/answer/next-step.js';
import type { Refusal } from '#evidence/answer/messages/refusal.js';
import {
  describeCertificate,
  describeMoment,
  describeRefusal,
  type AnswerWords,
} from '#evidence/answer/messages.js';
import {
  trustOfGenesis,
  verifyCertificateBundle,
  type VerifiedBundle,
} from '#evidence/certificate/bundle.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { verifyDoubts } from '#evidence/doubts/file.js';
import type { Genesis } from '#evidence/genesis.js';
import {
  isDoubtsFile,
  judgeMoment,
  momentJudge,
  readMomentQuery,
  type Asked,
  type FromLog,
  type JudgedMoment,
  type MomentRefusal,
} from '#evidence/moment/index.js';
import { kindOfEvidence } from '#evidence/file-kinds.js';
import { readToken } from '#evidence/time-stamp-token.js';
import { withCarriedDoubts } from '#evidence/proof/carried-doubts.js';
import { EvidencePool } from '#evidence/proof/pool.js';
import { builtinLeapTable, taiFromDate } from '#base/time/leap-table.js';
import { describeOutsideEvidence, type OutsideEvidence } from '#evidence/answer/messages/anchor.js';
import { readAnchorsFile } from '#evidence/moment/anchors.js';
import { readRoots } from '../archive/shared.js';
import { tsaRootsOption } from '../audit/anchors.js';
import { jsonOf } from '../../cli/answers.js';
import { describeDoubtsFile } from './contents.js';
import {
  anchorsOf,
  doubtsFilesOf,
  readInputToVerify,
  isBracket,
  isListFile,
  isSupplement,
  readEvidenceFile,
  suppliesDoubts,
  withFilesBeside,
  type CertificateInput,
} from './files.js';
import { certificateLines, fileLines, fingerprintLine, refusalLines, verifiedLine } from './details.js';
import { describePrinted, printedJson, readPrintedInput, type PrintedInput } from './printed.js';
import { chooseGenesis } from './trusted-genesis.js';
import { aboutAttachments } from '#verifier/documents/printed-messages.js';
import { parsePdfFlags, writePdf, type PdfRequest } from './pdf.js';
import { fileLanguage, languageOption, terminalLanguage } from '../../cli/language.js';
import { parseInstant } from '../../cli/durations.js';
import {
  anchorsJson,
  answerJson,
  groundsJson,
  groupJson,
  lineFields,
  momentJson,
  printAnswer,
  type AnswerFlags,
  type Fields,
} from './moment-text.js';
import { command } from '../../cli/options.js';
import type { Json } from '../../../shared/output/output.js';
import { recoveryJson } from '../recovery/answers.js';
import { print, warnerOf, type Session } from '../../cli/settings.js';
import { renderFields } from '../../../shared/output/table.js';
import { readFileOf } from '#operations/operator/trust.js';
import { CliError, exitCodes, usageError } from '#operations/cluster-client/errors.js';
import { flag, requiredString, optionalString } from '../../../shared/options.js';

export const finalFlag = flag(
  'exit with 6 unless the answer is yes; without it a provisional answer exits with 0 unless it is overdue',
);

export const verifyCommand = command(
  'verify <file> [next..]',
  {
    summary: 'Verify a certificate with its receipt, or the evidence about a moment',
    details:
      'It works offline, and trusts only the genesis. With --pdf it also prints the certificate for filing. Of such a PDF it verifies the attached certificate, and not the printed text.',
    examples: [
      'taactl cert verify audit-7.p7m --receipt audit-7.receipt --genesis genesis',
      'taactl cert verify audit-7.receipt --genesis genesis --pdf audit-7.pdf --language ja',
      'taactl cert verify audit-7.pdf --genesis-hash FINGERPRINT',
      'taactl cert verify contract.pdf.proof --token contract.tsr --genesis genesis --language ja',
      'taactl cert verify contract.bracket --token contract.tsr --genesis genesis',
    ],
    offline: ['genesis'],
  },
  (sub) =>
    sub
      .positional(
        'file',
        requiredString(
          'certificate, receipt, printed certificate (PDF), doubts file, proof file, or the bracket of taactl cert get --at',
        ),
      )
      .positional('next', {
        type: 'string',
        array: true,
        describe:
          'further receipts, brackets, supplements, list files or doubts files, or an evidence file or a proof file for its doubts; those that cert get wrote beside a bracket are found',
      })
      .option('receipt', optionalString('the receipt of the certificate'))
      .option(
        'genesis-hash',
        optionalString(
          "the TAA's published fingerprint; any other genesis is refused. With it, a printed certificate needs no --genesis",
        ),
      )
      .option(
        'doubts',
        optionalString(
          'the doubts file of the TSA, or its evidence file or a proof file; by default NAME.doubts beside FILE',
        ),
      )
      .option(
        'at',
        optionalString(
          'ask whether the clock was right and the TSA was allowed to issue at this time, e.g. 2026-11-24T12:00:00Z',
        ),
      )
      .option(
        'token',
        optionalString('like --at, for the time of this RFC 3161 token; also checks who signed it'),
      )
      .option('tsa-roots', tsaRootsOption)
      .option('anchors', optionalString('the outside time-stamps; by default NAME.anchors beside FILE'))
      .option('final', finalFlag)
      .option(
        'pdf',
        optionalString('write the verified certificate to this new PDF file, with its evidence attached'),
      )
      .option('issuer', optionalString("the TAA's company name in the PDF, where it is marked as unproved"))
      .option('subscriber-name', optionalString("the subscriber's company name in the PDF, marked likewise"))
      .option('language', languageOption('language of the answer and of the PDF; ja shows Japan time'))
      .conflicts('at', 'token'),
  async (given, session) => {
    const flags = { ...given, language: terminalLanguage(given, session) };
    const named = [flags.file, ...(flags.next ?? [])];
    const printed = await readPrintedInput(named, flags);
    const trusted = chooseGenesis(flags, session, printed);
    const asked = momentFromFlags(flags);
    if (!trusted.ok) {
      printRefusal({ flags, session, hash: trusted.expected }, trusted);
      return;
    }
    const { genesis, hash, bytes } = trusted;
    const pdf = parsePdfFlags(flags, bytes, fileLanguage(given));
    const run: Verification = { flags, session, genesis, hash: hexOf(hash), isTheirs: false };
    if (asked === null && (flags.tsaRoots ?? flags.anchors) !== undefined)
      throw usageError(
        '--tsa-roots and --anchors are for the answer about a moment; give --at TIME or --token FILE',
      );
    if (printed !== null) {
      await answerCertificate(run, withGivenDoubts(printed, named, flags), pdf);
      return;
    }
    const misplaced = named.find((name) => readAnchorsFile(readEvidenceFile(name)) !== null);
    if (misplaced !== undefined)
      throw usageError(
        `${misplaced} is an anchors file; give it with --anchors, beside a receipt or bracket`,
      );
    const all = withFilesBeside(named, flags.token !== undefined);
    // Beside a certificate or a bracket, an evidence file or a proof file gives no answer of its own.
    const hasAudits = all.some(
      (name) => !suppliesDoubts(readEvidenceFile(name)) && !isListFile(readEvidenceFile(name)),
    );
    const isForDoubts = hasAudits ? suppliesDoubts : isDoubtsFile;
    const [file, ...further] = all.filter((name) => !isForDoubts(readEvidenceFile(name)));
    const isOneCertificate = file !== undefined && further.length === 0 && isCertificateOrReceipt(file);
    if (pdf !== null && (asked !== null || !isOneCertificate))
      throw usageError(
        '--pdf prints one certificate, and no answer about a moment; give the files of taactl cert get DEVICE SEQUENCE, without --at or --token',
      );
    if (file === undefined) {
      if (asked !== null || named.length > 1 || flags.final)
        throw usageError(
          'a doubts file alone gives no answer; give a receipt or bracket of the device with it',
        );
      verifyDoubtsFile(run, readEvidenceFile(flags.file));
      return;
    }
    const doubts = doubtsFilesOf(
      flags.receipt === undefined ? all : [...all, flags.receipt],
      flags.doubts,
      isForDoubts,
    );
    const doubtsNames = doubts.map(({ name }) => name);
    const used = lineFields(fileLines(all.slice(named.length), doubtsNames), flags.language);
    const lists = doubts.map(({ bytes }) => bytes);
    const outside = {
      roots: flags.tsaRoots === undefined ? null : readRoots(flags.tsaRoots),
      anchors: asked && anchorsOf([file, ...further], flags.anchors),
    };
    if (!hasAudits && all.some((name) => kindOfEvidence(readEvidenceFile(name)) === 'proof')) {
      const judged = judgeByProofs(run, [...new Set([file, ...further, ...doubtsNames])], asked);
      printMoment(run, judged, { fields: used, document: {}, outside });
      return;
    }
    if (isOneCertificate && flags.token === undefined) {
      const { certificate, receipt } = readInputToVerify(file, flags.receipt);
      if (asked === null) {
        await answerCertificate(run, { certificate, receipt, doubts: lists, used }, pdf);
        return;
      }
      const audit = verifyCertificateBundle(certificate, receipt, trustOfGenesis(genesis), nodeVerifier);
      if (!audit.ok) printRefusal(run, audit);
      else
        answerMoment(run, [receipt ?? NOTHING, ...lists], asked, { ...detailsOf(run, audit, used), outside });
      return;
    }
    if (asked === null)
      throw usageError('give --at TIME or --token FILE: several audits can only be verified for a moment');
    const evidence = [readEvidence(file, flags.receipt), ...further.map((name) => readEvidence(name))];
    answerMoment(run, [...evidence, ...lists], asked, { fields: used, document: {}, outside });
  },
);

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
  /** Doubts that the log shows and no file proves. */
  readonly inLog?: readonly Doubt[];
  readonly outside?: OutsideEvidence;
  /** This run has fetched the evidence for the moment in question. */
  readonly fromLog?: FromLog;
  /** It was fetched from an archive or a backup, and not from a running cluster. */
  readonly isOfCopy?: boolean;
}

/** The moment that the flags name, or null. */
export function momentFromFlags({
  at,
  token,
}: {
  readonly at?: string | undefined;
  readonly token?: string | undefined;
}): Asked | null {
  // Use the size limit of a document, so that a whole PDF given by mistake is recognised as one.
  if (token !== undefined) return { token: readFileOf('--token', token, fileKinds.document) };
  return at === undefined ? null : parseTypedMoment(at, (text) => parseInstant('--at', text));
}

const NOTHING = new Uint8Array(0);

const isExcerpt = (bytes: Uint8Array): boolean =>
  isBracket(bytes) || isSupplement(bytes) || isListFile(bytes);

/** A file of no known kind counts too, so that reading it as a certificate names the fault. */
function isCertificateOrReceipt(name: string): boolean {
  const bytes = readEvidenceFile(name);
  return !isExcerpt(bytes) && kindOfEvidence(bytes) !== 'proof';
}

/** Reads a bracket, a supplement, a list file or a receipt. A certificate alone proves nothing about the log. */
function readEvidence(name: string, receipt?: string): Uint8Array {
  const bytes = readEvidenceFile(name);
  return isExcerpt(bytes) ? bytes : (readInputToVerify(name, receipt).receipt ?? NOTHING);
}

/** Prints what the evidence says of the moment. */
export function answerMoment(
  run: Verification,
  files: readonly Uint8Array[],
  asked: Asked,
  details: AnswerDetails,
): void {
  const { inLog, fromLog, isOfCopy } = details;
  const isOfCluster = fromLog !== undefined && isOfCopy !== true;
  const now = isOfCluster ? undefined : taiFromDate(Date.now());
  const trust = trustOfGenesis(run.genesis);
  const query = readMomentQuery(asked);
  const judged =
    fromLog === undefined || 'ok' in query
      ? judgeMoment(files, asked, trust, nodeVerifier, inLog, now)
      : momentJudge(trust, nodeVerifier, now)(files, { ...query, fromLog }, inLog);
  printMoment(run, judged, details);
}

function judgeByProofs(
  { genesis }: Verification,
  names: readonly string[],
  asked: Asked | null,
): JudgedMoment | MomentRefusal {
  if (asked === null || !('token' in asked))
    throw usageError(
      'a proof file answers for tokens: put it beside its document, and run taactl check DOCUMENT --details; for a token alone, give --token FILE',
    );
  const pool = new EvidencePool(trustOfGenesis(genesis), nodeVerifier, taiFromDate(Date.now()));
  for (const name of names) {
    const added = pool.add(readEvidenceFile(name));
    if (added.ok) continue;
    const message = `${name}: ${added.message}`;
    throw added.code === 'EVIDENCE_UNREADABLE'
      ? usageError(message)
      : new CliError(exitCodes.verificationFailed, added.code, message);
  }
  const judged = pool.judgeMoment(asked.token);
  if (judged !== null) return judged;
  const token = readToken(asked.token);
  throw usageError(
    'fault' in token || pool.judge(token) === null
      ? 'the proof file is for another token; run taactl check DOCUMENT --details'
      : 'published statements decide this token, and they show no single audits; get a new proof file, or give each of these files to taactl check DOCUMENT --evidence FILE',
  );
}

function printMoment(run: Verification, judged: JudgedMoment | MomentRefusal, details: AnswerDetails): void {
  if (!judged.ok) {
    printRefusal(run, judged, details);
    return;
  }
  const words = describeMoment(judged, details.names?.get(judged.device));
  const { lines, found } = describeOutsideEvidence(judged, details.outside ?? { roots: null, anchors: null });
  const document = {
    ...details.document,
    ...verifiedJson(run, judged),
    next: nextStepOfMoment(judged, taiFromDate(Date.now())),
    ...groundsJson(judged),
    moment: momentJson(judged),
    group: groupJson(judged),
    ...(found && { anchors: anchorsJson(found) }),
  };
  const fields = [...details.fields, ...trustFields(run)];
  printAnswer(run.session, run.flags, { ...words, lines: [...words.lines, ...lines] }, document, fields);
  setExitCode(run, judged);
}

/** The evidence of one certificate, and the fields that name the further files. */
interface OneCertificate extends CertificateInput {
  readonly doubts: readonly Uint8Array[];
  readonly used: Fields;
  /** The PDF to which the evidence was attached. */
  readonly printed?: PrintedInput;
}

/** The sender of a PDF chose its doubts file, so the reader's own files count too. */
function withGivenDoubts(
  printed: PrintedInput,
  named: readonly string[],
  flags: AnswerFlags & { readonly doubts?: string | undefined },
): OneCertificate {
  const given = doubtsFilesOf(named, flags.doubts);
  const names = given.map(({ name }) => name);
  return {
    certificate: printed.certificate,
    receipt: printed.receipt,
    doubts: [...printed.doubts, ...given.map(({ bytes }) => bytes)],
    used: lineFields(fileLines([], names), flags.language),
    printed,
  };
}

/** Prints whether the certificate can be relied on. A certificate in doubt gets its PDF too, because the sheet shows the doubt. */
async function answerCertificate(
  run: Verification,
  { certificate, receipt, doubts, used, printed }: OneCertificate,
  pdf: PdfRequest | null,
): Promise<void> {
  const trust = trustOfGenesis(run.genesis);
  const audit = verifyCertificateBundle(certificate, receipt, trust, nodeVerifier);
  const judged = audit.ok
    ? judgeCertificate(audit, doubts, trust, nodeVerifier, [], taiFromDate(Date.now()))
    : audit;
  const origin = printed === undefined ? {} : { attachedTo: printedJson(printed) };
  if (!judged.ok) {
    const words =
      printed === undefined ? describeRefusal(judged) : aboutAttachments(describeRefusal(judged), printed);
    printRefusal(run, judged, { fields: audit.ok ? used : [], document: origin }, words);
    if (pdf !== null)
      warnerOf(run.session)(`${pdf.file} is not written, because the evidence does not verify`);
    return;
  }
  if (pdf !== null)
    await writePdf(pdf, receipt ?? NOTHING, withCarriedDoubts(doubts, [judged.device]), run.session);
  const { document, fields } = detailsOf(run, judged.audit, used);
  const written: Fields = pdf === null ? [] : [['PDF', pdf.file]];
  printAnswer(
    run.session,
    run.flags,
    printed === undefined ? describeCertificate(judged) : describePrinted(judged, printed),
    {
      ...document,
      ...origin,
      ...verifiedJson(run, judged),
      next: nextStepOfCertificate(judged),
      ...(pdf && { pdf: pdf.file }),
    },
    [...fields, ...trustFields(run), ...written],
  );
  setExitCode(run, judged);
}

function verifyDoubtsFile(run: Verification, file: Uint8Array): void {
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

const verifiedJson = ({ genesis, hash, isTheirs }: Verification, judged?: Judged) => ({
  verified: true,
  reasons: [],
  ...(judged && answerJson(judged)),
  laboratory: genesis.lab,
  trustedGenesis: hash,
  genesisIsTheirs: isTheirs,
});

const trustFields = ({ genesis, hash, isTheirs, flags }: Verification): Fields =>
  lineFields([verifiedLine(genesis.lab, isTheirs), fingerprintLine(hash, isTheirs)], flags.language);

function setExitCode({ flags, session }: Verification, { answer, covered, overdue }: Judged): void {
  if (answer === 'altered') session.exitCode = exitCodes.verificationFailed;
  else if (!covered || overdue !== undefined || (answer === 'provisional' && flags.final === true))
    session.exitCode = exitCodes.notFullyChecked;
}

function printRefusal(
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

const detailsOf = ({ flags }: Verification, audit: VerifiedBundle, used: Fields): AnswerDetails => ({
  document: documentOf(audit),
  fields: [...lineFields(certificateLines(audit), flags.language), ...used],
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
