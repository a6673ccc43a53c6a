/** `taactl archive verify`: verifies an archive, or the evidence record of a single file, and says when the next renewal is due. */

import {
  dayLabel,
  nextRenewalOf,
  type EvidenceTrust,
  type JudgedRecord,
  type ProtectedData,
} from '#operations/auditor/archive/evidence.js';
import { readSingleFile, verifySingleFile } from '#operations/auditor/archive/single-file.js';
import { omittedChecks, verifyArchive, type ArchiveReport } from '#operations/auditor/archive/verify.js';
import {
  verdictOf,
  withUnnamedTaa,
  type AuditFinding,
  type AuditReport,
} from '#operations/auditor/audit-report.js';
import { throttleProgress } from '#operations/auditor/progress.js';
import { hexOf } from '#base/bytes.js';
import { exitCodes, usageError } from '#operations/cluster-client/errors.js';
import { flag, optionalString } from '../../../shared/options.js';
import type { Json } from '../../../shared/output/output.js';
import { renderFields } from '../../../shared/output/table.js';
import { progressOf } from '../../cli/progress.js';
import { findNamedGenesis, genesisHashOption, NAME_THE_TAA, type NamingFlags } from '../../cli/named-taa.js';
import { command } from '../../cli/options.js';
import { print, warnerOf, type GlobalFlags, type Session } from '../../cli/settings.js';
import { describeAnchors } from '../audit/anchors.js';
import { readSavedCheckpoints } from '#operations/auditor/saved-checkpoints.js';
import { progressReporter, reportJson, reportFields } from '../audit/verify.js';
import {
  CONFIDENTIAL,
  fileOptions,
  posixNow,
  readRoots,
  recordJson,
  recordText,
  target,
  type TargetFlags,
} from './shared.js';
import type { Fields } from '#operations/operator/orders/text.js';

interface Outcome {
  readonly findings: readonly AuditFinding[];
  readonly evidence: readonly JudgedRecord[];
  /** Null unless the records of a log were checked. */
  readonly audit: AuditReport | null;
  readonly document: Readonly<Record<string, Json>>;
  readonly fields: Fields;
}

export const verifyCommand = command(
  'verify <target>',
  {
    summary: "Verify an archive or a file's evidence record, and say when renewal is due",
    examples: [
      'taactl archive verify /mnt/archive --genesis genesis --tsa-roots roots.pem',
      'taactl archive verify /mnt/archive --genesis-hash FINGERPRINT',
    ],
    offline: ['genesis'],
  },
  (sub) =>
    sub
      .positional('target', target)
      .option('genesis-hash', genesisHashOption)
      .option(
        'tsa-roots',
        optionalString(
          'root certificates of all services that have time-stamped it or anchored its log (PEM)',
        ),
      )
      .option(
        'files-only',
        flag('check files and evidence records, but not the signatures in the records; much faster'),
      )
      .option('checkpoint', {
        type: 'string',
        array: true,
        describe:
          'checkpoint saved earlier, or a receipt, proof file, doubts file or evidence file; the archive must contain its trees',
      })
      .options(fileOptions),
  async (flags, session) => {
    const trust = { roots: flags.tsaRoots === undefined ? null : readRoots(flags.tsaRoots), now: posixNow() };
    const single = readSingleFile(flags);
    if (flags.checkpoint !== undefined && (single !== null || flags.filesOnly))
      throw usageError(
        '--checkpoint needs the records of an archive, so it cannot be used with a single file or --files-only',
      );
    if (flags.genesisHash !== undefined && single !== null)
      throw usageError(
        '--genesis-hash is for an archive; of a single file, only the evidence record is verified',
      );
    printOutcome(
      flags,
      session,
      single === null ? await ofArchive(flags, session, trust) : ofFile(single, trust),
    );
  },
);

function ofFile(data: ProtectedData, trust: EvidenceTrust): Outcome {
  const judged = verifySingleFile(data, trust);
  const files = [...data.required.keys()];
  const fields = [
    ['files', `${files.join(', ')}; check their contents with taactl check or taactl cert verify`],
  ] as const;
  return { findings: judged.findings, evidence: [judged], audit: null, document: { files }, fields };
}

async function ofArchive(
  flags: TargetFlags &
    NamingFlags & { readonly filesOnly: boolean; readonly checkpoint?: string[] | undefined },
  session: Session,
  trust: EvidenceTrust,
): Promise<Outcome> {
  const trusted = findNamedGenesis({ ...flags, dataDir: flags.target }, session);
  const earlier = readSavedCheckpoints(flags, trusted?.genesis ?? null);
  // The finding comes at the end, which may be hours away.
  if (trusted === null) warnerOf(session)(`the verdict cannot be intact unless you ${NAME_THE_TAA}`);
  const verified = await verifyArchive(flags.target, {
    ...trust,
    trusted,
    filesOnly: flags.filesOnly,
    progress: progressOf(session, 'leaves read'),
    audit: { earlier, progress: throttleProgress(progressReporter(session)) },
  });
  const report = trusted === null ? withUnnamedTaa(verified, NAME_THE_TAA) : verified;
  const { head, audit } = report;
  const anchors = audit && describeAnchors(audit, report.anchors, trust.roots);
  const notChecked = omittedChecks(report);
  const document = {
    confidential: true,
    trustedGenesis: trusted && hexOf(trusted.hash),
    size: head && String(head.size),
    root: head && hexOf(head.root),
    notChecked,
    ...anchors?.document,
  };
  const fields: Fields = [
    ['CONFIDENTIAL', CONFIDENTIAL],
    ['genesis', trusted === null ? "the archive's own" : hexOf(trusted.hash)],
    ...(audit === null ? unauditedFields(head) : []),
    ...(anchors?.rows ?? []),
    ...unstampedFields(report),
    ['not checked', notChecked.join('; ')],
  ];
  return { ...report, document, fields };
}

const unauditedFields = (head: ArchiveReport['head']): Fields => [
  ['tree', head === null ? 'not verified' : `${head.size} leaves, root ${hexOf(head.root)}`],
  ['records', 'their contents were not checked'],
];

function unstampedFields({ head, evidence }: ArchiveReport): Fields {
  const covered =
    evidence.findLast(({ verified, findings }) => verified !== null || findings.length > 0)?.size ?? 0;
  if (head === null || covered === head.size) return [];
  return [['not time-stamped', `records ${covered} to ${head.size - 1}; run taactl archive renew`]];
}

const exitCodeOf = {
  intact: exitCodes.ok,
  incomplete: exitCodes.notFullyChecked,
  damaged: exitCodes.verificationFailed,
} as const;

function printOutcome(
  flags: GlobalFlags,
  session: Session,
  { findings, evidence, audit, document, fields }: Outcome,
): void {
  const verdict = verdictOf(findings);
  const records = evidence.flatMap(({ file, verified }) => (verified === null ? [] : [{ file, verified }]));
  const due = nextRenewalOf(records);
  const whole = {
    ...(audit && reportJson(audit)),
    verdict,
    ...document,
    evidenceRecords: records.map(({ file, verified }) => recordJson(file, verified)),
    nextRenewal: due === null ? null : dayLabel(due),
    findings: findings.map((finding) => ({ ...finding })),
  };
  print(session, flags, whole, () => {
    const own: Fields = [
      ...fields,
      ...records.map(({ file, verified }) => ['evidence record', recordText(file, verified)] as const),
      ...(due === null ? [] : [['next renewal', `due on ${dayLabel(due)}`] as const]),
    ];
    const head =
      audit === null
        ? renderFields([['verdict', verdict === 'intact' ? verdict : verdict.toUpperCase()], ...own])
        : reportFields({ ...audit, verdict, findings }, own);
    if (findings.length === 0) return head;
    // A table would shorten the names of files.
    return `${head}\n${findings.map(({ code, where, detail }) => `${code}: ${where}: ${detail}\n`).join('')}`;
  });
  session.exitCode = exitCodeOf[verdict];
}
