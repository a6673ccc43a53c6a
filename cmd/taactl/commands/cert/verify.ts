/**
 * `taactl cert verify`: checks that evidence is genuine, and reports what it says about a certificate or a moment. These are separate
 * results: a genuine certificate says nothing about times that it does not cover, or about later findings.
 */

import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { languages } from '#base/language.js';
import { fileKinds } from '#platform/files/named-file.js';
import { answerOfRefusal, type Judged } from '#evidence/answer/answer.js';
import { judgeCertificate } from '#evidence/answer/certificate.js';
import { parseTypedMoment } from '#evidence/answer/leap-seconds.js';
import type { Refusal } from '#evidence/answer/refusal-messages.js';
import {
  describeCertificate,
  asJustFetched,
  describeMoment,
  describeRefusal,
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
  type Asked,
  type JudgedMoment,
  type MomentRefusal,
} from '#evidence/moment/index.js';
import { kindOfEvidence } from '#evidence/file-kinds.js';
import { EvidencePool } from '#evidence/proof/pool.js';
import { laboratoryCaveat } from '#evidence/answer/text.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { describeOutsideEvidence, type OutsideEvidence } from '#evidence/answer/anchor-messages.js';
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
  withFilesBeside,
} from './files.js';
import { confirmationFields } from './confirmation-text.js';
import { parseInstant } from '../../cli/durations.js';
import {
  anchorsJson,
  answerJson,
  auditFields,
  groundsJson,
  groupJson,
  methodFields,
  momentJson,
  printAnswer,
  withNamesIn,
  type AnswerFlags,
  type Fields,
} from './moment-text.js';
import { command } from '../../cli/options.js';
import type { Json } from '../../../shared/output/output.js';
import { recoveryJson, recoveryText } from '../recovery/answers.js';
import { print, requireSetting, resolveFlags, type Session } from '../../cli/settings.js';
import { renderFields } from '../../../shared/output/table.js';
import { readFileOf, readGenesisFile } from '#operations/operator/trust.js';
import { CliError, exitCodes, usageError } from '#operations/cluster-client/errors.js';
import { formatNs } from '#base/time/duration-text.js';
import { flag, requiredString, optionalString } from '../../../shared/options.js';

export const finalFlag = flag(
  'exit with 6 unless the answer is yes; without it a provisional answer exits with 0',
);

export const verifyCommand = command(
  'verify <file> [next..]',
  {
    summary: 'Verify a certificate with its receipt, or the evidence about a moment',
    details: 'It works offline, and trusts only the genesis.',
    examples: [
      'taactl cert verify audit-7.p7m --receipt audit-7.receipt --genesis genesis',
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
          'certificate, receipt, doubts file, proof file, or the bracket of taactl cert get --at',
        ),
      )
      .positional('next', {
        type: 'string',
        array: true,
        describe:
          'further receipts, brackets, supplements, list files or doubts files; those that cert get wrote beside a bracket are found',
      })
      .option('receipt', optionalString('the receipt of the certificate'))
      .option('doubts', optionalString('the doubts file of the device; by default NAME.doubts beside FILE'))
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
      .option('language', {
        choices: languages,
        default: languages[0],
        describe: 'language of the answer and its reasons; ja shows Japan time',
      })
      .conflicts('at', 'token'),
  (flags, session) => {
    const genesisFile = requireSetting(
      resolveFlags(flags, session),
      'genesis',
      'evidence is verified against it',
    );
    const asked = momentFromFlags(flags);
    const { genesis, hash } = readGenesisFile(genesisFile);
    const run: Verification = { flags, session, genesis, hash: hexOf(hash), isTheirs: false };
    const named = [flags.file, ...(flags.next ?? [])];
    if (asked === null && (flags.tsaRoots ?? flags.anchors) !== undefined)
      throw usageError(
        '--tsa-roots and --anchors are for the answer about a moment; give --at TIME or --token FILE',
      );
    const misplaced = named.find((name) => readAnchorsFile(readEvidenceFile(name)) !== null);
    if (misplaced !== undefined)
      throw usageError(
        `${misplaced} is an anchors file; give it with --anchors, beside a receipt or bracket`,
      );
    const all = withFilesBeside(named, flags.token !== undefined);
    const [file, ...further] = all.filter((name) => !isDoubtsFile(readEvidenceFile(name)));
    if (file === undefined) {
      if (asked !== null || named.length > 1 || flags.final)
        throw usageError(
          'a doubts file alone gives no answer; give a receipt or bracket of the device with it',
        );
      verifyDoubtsFile(run, readEvidenceFile(flags.file));
      return;
    }
    const doubts = doubtsFilesOf(flags.receipt === undefined ? all : [...all, flags.receipt], flags.doubts);
    const used = [
      ...all.slice(named.length).map((name) => ['further file', name] as const),
      ...doubts.map(({ name }) => ['doubts file', name] as const),
    ];
    const lists = doubts.map(({ bytes }) => bytes);
    const outside = {
      roots: flags.tsaRoots === undefined ? null : readRoots(flags.tsaRoots),
      anchors: asked && anchorsOf([file, ...further], flags.anchors),
    };
    if (all.some((name) => kindOfEvidence(readEvidenceFile(name)) === 'proof')) {
      const judged = judgeByProofs(run, [file, ...further, ...doubts.map(({ name }) => name)], asked);
      printMoment(run, judged, { fields: used, document: {}, outside });
      return;
    }
    if (further.length === 0 && flags.token === undefined && !isExcerpt(readEvidenceFile(file))) {
      const { certificate, receipt } = readInputToVerify(file, flags.receipt);
      const audit = verifyCertificateBundle(certificate, receipt, trustOfGenesis(genesis), nodeVerifier);
      if (!audit.ok) printRefusal(run, audit);
      else if (asked === null) answerCertificate(run, audit, lists, used);
      else answerMoment(run, [receipt ?? NOTHING, ...lists], asked, { ...detailsOf(audit, used), outside });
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
  readonly isJustFetched?: true;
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
  const judged = judgeMoment(files, asked, trustOfGenesis(run.genesis), nodeVerifier, details.inLog);
  printMoment(run, judged.ok && details.isJustFetched ? asJustFetched(judged) : judged, details);
}

function judgeByProofs(
  { genesis }: Verification,
  names: readonly string[],
  asked: Asked | null,
): JudgedMoment | MomentRefusal {
  if (asked === null || !('token' in asked))
    throw usageError(
      'a proof file answers for tokens: give --token FILE, or run taactl check on its document',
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
  throw usageError(
    'the proof file is for another token, or rests on published statements; run taactl check on the document',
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
    ...groundsJson(judged),
    moment: momentJson(judged),
    group: groupJson(judged),
    ...(found && { anchors: anchorsJson(found) }),
  };
  const fields = [...auditFields(judged, run.flags.language), ...details.fields, ...trustFields(run)];
  printAnswer(run.session, run.flags, { ...words, lines: [...words.lines, ...lines] }, document, fields);
  setExitCode(run, judged);
}

function answerCertificate(
  run: Verification,
  audit: VerifiedBundle,
  doubts: readonly Uint8Array[],
  used: Fields,
): void {
  const judged = judgeCertificate(audit, doubts, trustOfGenesis(run.genesis), nodeVerifier);
  if (!judged.ok) {
    printRefusal(run, judged, { fields: used, document: {} });
    return;
  }
  const { document, fields } = detailsOf(audit, used);
  printAnswer(
    run.session,
    run.flags,
    describeCertificate(judged),
    { ...document, ...verifiedJson(run, judged) },
    [...fields, ...trustFields(run)],
  );
  setExitCode(run, judged);
}

function verifyDoubtsFile(run: Verification, file: Uint8Array): void {
  const verified = verifyDoubts(file, trustOfGenesis(run.genesis), nodeVerifier);
  if (!verified.ok) {
    printRefusal(run, verified);
    return;
  }
  const { document, fields } = describeDoubtsFile(verified);
  print(run.session, run.flags, { ...document, ...verifiedJson(run) }, () =>
    renderFields(withNamesIn(run.flags.language, [...fields, ...trustFields(run)])),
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

function trustFields({ genesis, hash, isTheirs, flags }: Verification): Fields {
  if (flags.language === 'ja' && !isTheirs)
    return [
      ['verified', `検証できました。${genesis.lab ? laboratoryCaveat.ja : ''}`],
      ['genesis', hash],
    ];
  const laboratory = genesis.lab ? ', of a laboratory: no proof of traceability to UTC(NICT)' : '';
  return [
    ['verified', `yes${laboratory}${isTheirs ? ', if the genesis below is the right one' : ''}`],
    [
      'genesis',
      `${hash}${isTheirs ? '; given with the evidence: compare it with the hash that you know' : ''}`,
    ],
  ];
}

function setExitCode({ flags, session }: Verification, { answer, covered }: Judged): void {
  if (answer === 'altered') session.exitCode = exitCodes.verificationFailed;
  else if (!covered || (answer === 'provisional' && flags.final === true))
    session.exitCode = exitCodes.notFullyChecked;
}

function printRefusal(
  { flags, session, hash }: Verification,
  refusal: Refusal,
  details?: AnswerDetails,
): void {
  const { codes, message } = refusal;
  if (codes.some((code) => code === 'NO_SUCH_SECOND')) throw usageError(`--at: ${message}`);
  const answer = answerOfRefusal(codes);
  const document = { verified: false, reasons: codes, message, answer, covered: false, trustedGenesis: hash };
  printAnswer(session, flags, describeRefusal(refusal), { ...details?.document, ...document }, [
    ['verified', 'NO'],
    ['reasons', codes.join(', ')],
    ['because', message],
    ...(details?.fields ?? []),
    ['genesis', hash],
  ]);
  session.exitCode = answer === 'notShown' ? exitCodes.notFullyChecked : exitCodes.verificationFailed;
}

const detailsOf = (audit: VerifiedBundle, used: Fields): AnswerDetails => ({
  document: documentOf(audit),
  fields: [
    ...fieldsOf(audit),
    ...audit.recoveries.map((recovery) => ['recovery', recoveryText(recovery)] as const),
    ...used,
  ],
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

const fieldsOf = ({ statement, checkpoint, lines }: VerifiedBundle): Fields => [
  ['verdict', statement.verdict],
  ['device', `${statement.audited.device}, audit ${statement.sequence}`],
  ['TSA - UTC', `[${formatNs(statement.result.low, true)}, ${formatNs(statement.result.high, true)}]`],
  ['measured', statement.measuredAt.utc],
  ['evidence', `from ${statement.validity.from.utc} until ${statement.validity.to.utc}`],
  ['issued by', `${statement.auditor.node} at ${statement.auditor.site}`],
  ...methodFields(statement),
  ...confirmationFields(statement),
  ['traceable to', statement.source.name],
  ['log', `${checkpoint.origin}, size ${checkpoint.size}, cosigned by ${lines.plain.join(', ')}`],
];
