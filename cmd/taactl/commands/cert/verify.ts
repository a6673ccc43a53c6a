/**
 * `taactl cert verify`: checks that evidence is genuine, and reports what it says about a certificate or a moment. These are separate results:
 * a genuine certificate says nothing about times that it does not cover, or about doubts that were recorded later.
 */

import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { taiFromDate } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { parseTypedMoment } from '#evidence/moment/question/leap-seconds.js';
import { describeRefusal } from '#evidence/messages/answers.js';
import type { Refusal, Reason } from '#evidence/reasons/reason.js';
import type { Asked } from '#evidence/moment/index.js';
import type { SetAside } from '#evidence/proof/questions.js';
import { TaaPools } from '#evidence/proof/taa-pools.js';
import { readToken } from '#evidence/time-stamp-token.js';
import { CliError, exitCodes, usageError } from '#operations/cluster-client/errors.js';
import { readFileOf } from '#operations/operator/trust.js';
import type { Fields } from '#operations/operator/orders/text.js';
import { fileKinds } from '#platform/files/named-file.js';
import { exceedsHexLimit, HEX_LIMIT } from '#verifier/documents/limits.js';
import { namesakeFinder } from '#verifier/documents/names.js';
import { aboutAttachments } from '#verifier/documents/output/printed-messages.js';
import {
  examineAudits,
  isAudit,
  refusalOfFile,
  type AuditFinding,
  type AuditsExamination,
} from '#verifier/examination/audits.js';
import { explainRefusal } from '#evidence/messages/render.js';
import { refusalFields } from '#verifier/documents/output/refusal.js';
import { flag, optionalString, requiredString } from '../../../shared/options.js';
import { parseInstant } from '../../cli/durations.js';
import { fileLanguage, languageOption, terminalLanguage } from '../../cli/language.js';
import { command } from '../../cli/options.js';
import { warnerOf } from '../../cli/settings.js';
import { readRoots } from '../archive/shared.js';
import { tsaRootsOption } from '../audit/anchors.js';
import {
  printCertificate,
  printMoment,
  printRefusal,
  printVerdict,
  verifyDoubtsFile,
  withAudit,
  type AnswerDetails,
  type Verification,
} from './answers.js';
import { fileLines, setAsideLine } from './details.js';
import { anchorsOf } from './files.js';
import { collectFiles, refuseUnreadable, type GivenFile } from './given-files.js';
import { lineFields } from './moment-text.js';
import { parsePdfFlags, writePdf, type PdfRequest } from './pdf.js';
import { describePrinted, printedJson, readPrintedInput, type PrintedInput } from './printed.js';
import { chooseGenesis } from './trusted-genesis.js';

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
          'certificate, receipt, printed certificate (PDF), doubts file, proof file, evidence file, or the bracket of taactl cert get --at',
        ),
      )
      .positional('next', {
        type: 'string',
        array: true,
        describe:
          'further receipts, brackets, supplements, list files, doubts files, evidence files or proof files; those that cert get wrote beside a bracket are found',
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
    const files = collectFiles(named, flags, printed);
    requireQuestion(files, asked, pdf);
    if (flags.token !== undefined) refuseDocument(files, flags.token);
    if (files.every(({ kind }) => kind === 'doubts')) {
      if (asked !== null || named.length > 1 || flags.final)
        throw usageError(
          'a doubts file alone gives no answer; give a receipt or bracket of the device with it',
        );
      verifyDoubtsFile(run, (files[0] as GivenFile).bytes);
      return;
    }
    const withAnchors = files.filter(({ kind }) => kind !== 'doubts').map(({ name }) => name);
    const outside = {
      roots: flags.tsaRoots === undefined ? null : readRoots(flags.tsaRoots),
      anchors: asked && anchorsOf(withAnchors, flags.anchors, warnerOf(session)),
    };
    const now = taiFromDate(Date.now());
    const examination = examineAudits(new TaaPools([trusted], nodeVerifier, now), files, asked);
    const details = { ...detailsOfFiles(run, files, examination, printed), outside };
    await show({ run, files, asked, printed, pdf, now }, examination, details);
  },
);

/** The moment that the flags name, or null. */
export function momentFromFlags({
  at,
  token,
}: {
  readonly at?: string | undefined;
  readonly token?: string | undefined;
}): Asked | null {
  if (token !== undefined) return { token: readTokenFile(token) };
  return at === undefined ? null : parseTypedMoment(at, (text) => parseInstant('--at', text));
}

function readTokenFile(name: string): Uint8Array {
  // Use the size limit of a document, so that a whole PDF given by mistake is recognised as one.
  const file = readFileOf('--token', name, fileKinds.document);
  if (exceedsHexLimit(file))
    throw usageError(`--token: ${name} exceeds the limit of ${HEX_LIMIT}; give the token as binary`);
  return file;
}

/** @throws CliError usage if the files do not go with the flags */
function requireQuestion(files: readonly GivenFile[], asked: Asked | null, pdf: PdfRequest | null): void {
  const misplaced = files.find(({ kind }) => kind === 'anchors');
  if (misplaced !== undefined)
    throw usageError(
      `${misplaced.name} is an anchors file; give it with --anchors, beside a receipt or bracket`,
    );
  const audits = files.filter(isAudit);
  // Without its flag, the token would be set aside, and the Yes of the certificate would seem to be that of the token.
  const token = asked === null && audits.length > 0 ? files.find(isToken) : undefined;
  if (token !== undefined) throw usageError(`${token.name} is a token; give it with --token`);
  const hasSubject = audits.length > 0 || files.some(({ kind }) => kind === 'certificate');
  const unreadable = files.find(({ kind }) => !['proof', 'evidence', 'lists', 'doubts'].includes(kind));
  const answersForToken = asked !== null && 'token' in asked && files.some(answersWithoutAudits);
  if (!hasSubject && !answersForToken && unreadable !== undefined) refuseUnreadable(unreadable);
  const isOneCertificate = hasSubject && audits.length <= 1 && audits.every(({ kind }) => kind === 'receipt');
  if (pdf !== null && (asked !== null || !isOneCertificate))
    throw usageError(
      '--pdf prints one certificate, and no answer about a moment; give the files of taactl cert get DEVICE SEQUENCE, without --at or --token',
    );
  if (!hasSubject && !answersForToken && files.some(answersWithoutAudits))
    throw usageError(
      'an evidence file or a proof file answers for tokens: put it beside its document, and run taactl check DOCUMENT --details; for a token alone, give --token FILE',
    );
}

const isToken = ({ kind, bytes }: GivenFile): boolean =>
  (kind === 'token' || kind === 'certificate') && !('fault' in readToken(bytes));

/**
 * The file after which the token is named would be set aside, and the Yes of the token would seem to say that this file is unchanged.
 * @throws CliError usage
 */
function refuseDocument(files: readonly GivenFile[], tokenName: string): void {
  const others = files.filter(({ kind, isDemanded }) => kind === 'unknown' && isDemanded !== true);
  const [document] = namesakeFinder(others)(tokenName).files;
  if (document !== undefined)
    throw usageError(
      `${document.name} is no evidence, and this command compares no document with its token; leave that file out, and check it as a document`,
    );
}

const answersWithoutAudits = ({ kind }: GivenFile): boolean => kind === 'proof' || kind === 'evidence';

/** Names the files that were used although the command did not name them, the doubts files, and those that were set aside. */
function detailsOfFiles(
  { flags }: Verification,
  files: readonly GivenFile[],
  { used, setAside, unreplaced }: AuditsExamination<GivenFile>,
  printed: PrintedInput | null,
): AnswerDetails {
  const listed = [...used, ...(unreplaced ? [unreplaced.file] : [])].filter(
    ({ origin }) => origin !== 'attachment',
  );
  const suppliesDoubts = (file: GivenFile): boolean =>
    file.kind === 'doubts' || file.isDemanded === true || (answersWithoutAudits(file) && files.some(isAudit));
  const namesOf = (some: readonly GivenFile[]): readonly string[] => [
    ...new Set(some.map(({ name }) => name)),
  ];
  const further = listed.filter((file) => file.origin === 'beside' && !suppliesDoubts(file));
  const lines = [
    ...fileLines(namesOf(further), namesOf(listed.filter(suppliesDoubts))),
    ...setAside
      .filter((one) => one !== unreplaced)
      .map((one) => setAsideLine(one.file.name, explainRefusal(whySetAside(one)))),
  ];
  const document = {
    ...(printed && { attachedTo: printedJson(printed) }),
    usedEvidence: namesOf(used),
    refusedEvidence: setAside.map(({ file, refusal, isPartlyUsed }) => ({
      file: file.name,
      ...refusalFields(whySetAside({ file, refusal, isPartlyUsed })),
      isPartlyUsed,
    })),
  };
  return { fields: lineFields(lines, flags.language), document };
}

/** What the command was asked. */
interface Request {
  readonly run: Verification;
  readonly files: readonly GivenFile[];
  readonly asked: Asked | null;
  /** The PDF to which the certificate was attached. */
  readonly printed: PrintedInput | null;
  readonly pdf: PdfRequest | null;
  readonly now: TaiNs;
}

async function show(
  request: Request,
  { finding, unreplaced }: AuditsExamination<GivenFile>,
  details: AnswerDetails,
): Promise<void> {
  const { run, files, asked } = request;
  if (unreplaced !== null) showRefusal(request, refusalOrError(unreplaced, files), details);
  else if (finding.is === 'refused') showRefusal(request, finding.refusal, details);
  else if (finding.is === 'certificate') await showCertificate(request, finding, details);
  else if (finding.is === 'moment') {
    const { judged, verdict, audit } = finding;
    const isAboutAudit = audit !== null && asked !== null && !('token' in asked);
    printMoment(run, judged, verdict, isAboutAudit ? withAudit(run, audit, details) : details);
  } else if (finding.is === 'needsMoment')
    throw usageError('give --at TIME or --token FILE: several audits can only be verified for a moment');
  else if (finding.verdict !== null) printVerdict(run, finding.verdict, finding.token.time, details);
  else
    throw usageError(
      files.some(({ kind }) => kind === 'proof')
        ? 'the proof file is for another token; run taactl check DOCUMENT --details'
        : 'no unit in these files signed the token; give its proof file, its bracket, or the evidence file of its TSA',
    );
}

/** A file that could not be read has reached the examination without bytes, and is not really empty. */
const whySetAside = ({ file, refusal }: SetAside<GivenFile>): { readonly reason: Reason } =>
  file.problem === undefined ? refusal : { reason: { code: 'FILE_UNREADABLE', detail: file.problem } };

/** @throws CliError if the file says nothing about the certificate or the moment */
function refusalOrError(unreplaced: SetAside<GivenFile>, files: readonly GivenFile[]): Refusal {
  const { file, refusal } = unreplaced;
  const isUnreadable = refusal.code === 'EVIDENCE_UNREADABLE';
  if (isUnreadable && file.origin === 'attachment') return refusalOfFile(unreplaced, files);
  if (isUnreadable && !answersWithoutAudits(file)) refuseUnreadable(file);
  const remainingRefusal = refusalOfFile(unreplaced, files);
  const message = `${file.name}: ${refusal.cause?.message ?? explainRefusal(refusal).en}`;
  if (isUnreadable) throw usageError(message);
  if (!files.some(isAudit)) throw new CliError(exitCodes.verificationFailed, refusal.code, message);
  return remainingRefusal;
}

function showRefusal({ run, printed, pdf }: Request, refusal: Refusal, details: AnswerDetails): void {
  const words = describeRefusal(refusal);
  printRefusal(run, refusal, details, printed === null ? words : aboutAttachments(words, printed));
  if (pdf !== null) warnerOf(run.session)(`${pdf.file} is not written, because the evidence does not verify`);
}

/** A certificate in doubt gets its PDF too, because the sheet shows the doubt. */
async function showCertificate(
  { run, files, printed, pdf, now }: Request,
  { by, judged }: Extract<AuditFinding, { is: 'certificate' }>,
  details: AnswerDetails,
): Promise<void> {
  const words = printed === null ? undefined : describePrinted(judged, printed);
  const { bytes: receipt } = files.find(({ kind }) => kind === 'receipt') as GivenFile;
  if (pdf !== null)
    await writePdf(pdf, { receipt, doubts: by.pool.doubtsFilesOf(judged.device), present: now }, run.session);
  const document = { ...details.document, ...(pdf && { pdf: pdf.file }) };
  const written: Fields = pdf === null ? [] : [['PDF', pdf.file]];
  printCertificate(run, judged, { ...details, document }, written, words);
}
