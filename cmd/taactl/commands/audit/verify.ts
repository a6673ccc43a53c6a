/** `taactl audit verify`: verifies the whole log of the running nodes or of a copied data directory, and prints any faults. */

import { resolve } from 'node:path';
import {
  PROGRAM_TOO_OLD,
  TAA_NOT_NAMED,
  withUnnamedTaa,
  type AuditReport,
} from '#operations/auditor/audit-report.js';
import type { DirectoryReport } from '#operations/auditor/offline/report.js';
import { readSavedCheckpoints } from '#operations/auditor/saved-checkpoints.js';
import { progressText, throttleProgress, type Progress } from '#operations/auditor/progress.js';
import type { StateFile } from '#operations/auditor/state/file.js';
import type { NotResumed, StateReport } from '#operations/auditor/state/keeper.js';
import { hexOf } from '#base/bytes.js';
import type { VerifiedGenesis } from '#evidence/genesis.js';
import { replaceFile, requireWritable } from '../../../shared/output/output.js';
import { recoveryJson, recoveryText } from '../recovery/answers.js';
import { print, warnerOf, withConnection, type Session } from '../../cli/settings.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import {
  findNamedGenesis,
  genesisHashOption,
  NAME_THE_TAA,
  requireNamedGenesis,
  type NamingFlags,
} from '../../cli/named-taa.js';
import { command } from '../../cli/options.js';
import { exitCodes, usageError } from '#operations/cluster-client/errors.js';
import { utc } from '#operations/operator/time-text.js';
import { optionalString } from '../../../shared/options.js';
import { describeAnchors, tsaRootsOption } from './anchors.js';
import { readRoots } from '../archive/shared.js';
import { closingFields, closingJson } from '#operations/operator/closing-text.js';

export const verifyCommand = command(
  'verify',
  {
    summary: 'Verify the whole log of the cluster, a backup or a copied data directory',
    examples: [
      'taactl audit verify --genesis genesis',
      'taactl audit verify --genesis genesis --data-dir /mnt/backup/taad',
    ],
    readsGenesis: true,
  },
  (sub) =>
    sub
      .option('data-dir', optionalString('a backup or a copied data directory, verified offline'))
      .option('genesis-hash', genesisHashOption)
      .option('checkpoint', {
        type: 'string',
        array: true,
        describe:
          'checkpoint saved earlier, or a receipt, proof file, doubts file or evidence file; the log must still contain its trees',
      })
      .option('save-checkpoint', optionalString('save the verified checkpoint in this file'))
      .option(
        'state',
        optionalString('continue from this file of yours and update it; only new records are read'),
      )
      .option('tsa-roots', tsaRootsOption)
      .option('threads', optionalString('number of worker threads; by default one for each core, up to 8')),
  async (flags, session) => {
    // Check this first, because verifying a long log takes hours.
    if (flags.saveCheckpoint !== undefined) requireWritable('--save-checkpoint', flags.saveCheckpoint);
    if (flags.state !== undefined) requireWritable('--state', flags.state);
    if (flags.dataDir !== undefined) await verifyDirectory(flags, flags.dataDir, session);
    else await verifyNodes(flags, session);
  },
);

type VerifyFlags = NamingFlags & {
  readonly checkpoint?: string[] | undefined;
  readonly saveCheckpoint?: string | undefined;
  readonly state?: string | undefined;
  readonly threads?: string | undefined;
  readonly tsaRoots?: string | undefined;
};

const MAX_THREADS = 64;

/** The options that --state and --threads give to either kind of verification. @throws CliError usage */
async function runOptions(
  { state, threads, saveCheckpoint }: VerifyFlags,
  trusted: VerifiedGenesis | null,
): Promise<{ readonly state?: StateFile; readonly threads?: number }> {
  if (threads !== undefined && !(/^\d+$/.test(threads) && Number(threads) <= MAX_THREADS))
    throw usageError(`--threads: ${threads} is not a whole number from 0 to ${MAX_THREADS}`);
  const given = threads === undefined ? {} : { threads: Number(threads) };
  if (state === undefined) return given;
  if (state === '') throw usageError('--state needs the name of a file');
  if (trusted === null)
    throw usageError(
      '--state needs --genesis or --genesis-hash, because a state belongs to the genesis that you trust',
    );
  if (saveCheckpoint !== undefined && resolve(saveCheckpoint) === resolve(state))
    throw usageError('--state and --save-checkpoint name the same file; use two different files');
  const { readStateFile } = await import('#operations/auditor/state/file.js');
  return { ...given, state: readStateFile(state, trusted.hash) };
}

export const progressReporter =
  ({ stderr }: Session) =>
  (progress: Progress): void =>
    void stderr.write(`taactl: ${progressText(progress)}\n`);

async function verifyDirectory(flags: VerifyFlags, path: string, session: Session): Promise<void> {
  const { DirectoryAuditor } = await import('#operations/auditor/offline/auditor.js');
  const trusted = findNamedGenesis(flags, session);
  const earlier = readSavedCheckpoints(flags, trusted?.genesis ?? null);
  const roots = flags.tsaRoots === undefined ? null : readRoots(flags.tsaRoots);
  const options = await runOptions(flags, trusted);
  // The finding comes at the end, which may be hours away.
  if (trusted === null) warnerOf(session)(`the verdict cannot be intact unless you ${NAME_THE_TAA}`);
  const auditor = new DirectoryAuditor(progressReporter(session));
  const audited = await auditor
    .audit({ path, genesis: trusted, earlier, ...options })
    .finally(() => auditor.close());
  const { judgeAnchoredLog } = await import('#operations/auditor/anchors.js');
  const { report: judged, found } = await judgeAnchoredLog(audited, roots, async (work) =>
    (await import('#operations/auditor/offline/log.js')).withDirectoryLog(path, work),
  );
  const report = trusted === null ? withUnnamedTaa(judged, NAME_THE_TAA) : judged;
  const anchors = describeAnchors(report, found, roots);
  const { directory, log } = report;
  const document = {
    ...reportJson(report),
    ...anchors.document,
    trustedGenesis: trusted === null ? null : hexOf(trusted.hash),
    directory: directory === null ? null : { ...directory },
    log:
      log === null
        ? null
        : {
            lastIndex: String(log.lastIndex),
            replayedAfter: String(log.replayedAfter),
            replayedTo: String(log.replayedTo),
          },
    witnessedSize: report.witnessed === null ? null : String(report.witnessed),
    checkpoints: String(report.checkpoints),
  };
  print(session, flags, document, () =>
    reportTable(report, [
      [
        'genesis',
        trusted === null ? `${directory?.genesis ?? '-'}, the directory's own` : hexOf(trusted.hash),
      ],
      ['directory', directory === null ? path : `${path}: node ${directory.node} of ${directory.cluster}`],
      ['consensus log', log === null ? '-' : replayText(log)],
      ['witness', report.witnessed === null ? '-' : `size ${report.witnessed}`],
      ...anchors.rows,
    ]),
  );
  if (flags.saveCheckpoint !== undefined) await keepCheckpoint(flags.saveCheckpoint, report, session);
  session.exitCode = codeOfReport(report);
}

function replayText({ lastIndex, replayedAfter, replayedTo }: NonNullable<DirectoryReport['log']>): string {
  if (replayedTo === replayedAfter && replayedAfter > 0)
    return `trimmed up to entry ${replayedAfter}, not replayed`;
  const from = replayedAfter === 0 ? '' : `from the snapshot of entry ${replayedAfter} `;
  return `replayed ${from}to entry ${replayedTo} of ${lastIndex}`;
}

async function verifyNodes(flags: VerifyFlags, session: Session): Promise<void> {
  const trusted = requireNamedGenesis(flags, session);
  const earlier = readSavedCheckpoints(flags, trusted.genesis);
  const roots = flags.tsaRoots === undefined ? null : readRoots(flags.tsaRoots);
  const options = await runOptions(flags, trusted);
  await withConnection(flags, session, async ({ connection, only, credentials }) => {
    if (credentials.identity.clusterId !== trusted.genesis.clusterId) {
      throw usageError(
        `the genesis is of ${trusted.genesis.clusterId}, but your certificate is of ${credentials.identity.clusterId}`,
      );
    }
    const { chooseNodes } = await import('#operations/auditor/node-choice.js');
    const { auditNode } = await import('#operations/auditor/node-audit.js');
    const { primary, others } = await chooseNodes(connection, only);
    const progress = throttleProgress(progressReporter(session));
    const audited = await auditNode({
      genesis: trusted.genesis,
      primary,
      isPossiblyOld: connection.possiblyOld !== null,
      others,
      earlier,
      progress,
      ...options,
    });
    const { judgeAnchoredLog } = await import('#operations/auditor/anchors.js');
    const { report, found } = await judgeAnchoredLog(audited, roots, (work) => work(primary.reader));
    const anchors = describeAnchors(report, found, roots);
    const document = {
      ...reportJson(report),
      ...anchors.document,
      trustedGenesis: hexOf(trusted.hash),
      downloadedFrom: primary.node,
      comparedWith: report.comparedWith,
    };
    print(session, flags, document, () =>
      reportTable(report, [
        ['genesis', hexOf(trusted.hash)],
        ['downloaded from', primary.node],
        ['compared with', report.comparedWith.join(', ') || '-'],
        ...anchors.rows,
      ]),
    );
    if (flags.saveCheckpoint !== undefined) await keepCheckpoint(flags.saveCheckpoint, report, session);
    session.exitCode = codeOfReport(report);
  });
}

/** Saves the checkpoint unless the log is damaged: the older checkpoint in the file may be the proof of the damage. */
export async function keepCheckpoint(
  file: string,
  { checkpoint, verdict }: Pick<AuditReport, 'checkpoint' | 'verdict'>,
  { stderr }: Pick<Session, 'stderr'>,
): Promise<void> {
  if (checkpoint !== undefined && verdict !== 'damaged') await replaceFile(file, checkpoint, 0o644);
  else stderr.write(`taactl: no checkpoint was saved in ${file}; the findings say why\n`);
}

export function codeOfReport({ verdict }: AuditReport): number {
  switch (verdict) {
    case 'intact':
      return exitCodes.ok;
    case 'damaged':
      return exitCodes.verificationFailed;
    case 'incomplete':
      return exitCodes.notFullyChecked;
  }
}

export function reportJson(report: AuditReport) {
  const { records, state } = report;
  return {
    verdict: report.verdict,
    size: String(report.head.size),
    root: hexOf(report.head.root),
    publishedSize: String(report.published),
    records: {
      records: String(records.records),
      certificates: String(records.certificates),
      devices: String(records.devices),
      period: records.period === null ? null : { from: utc(records.period.from), to: utc(records.period.to) },
      byType: Object.fromEntries(
        Object.entries(records.byType).map(([type, count]) => [type, String(count)]),
      ),
    },
    recoveries: records.recoveries.map(recoveryJson),
    ...(records.closed && { closed: closingJson(records.closed) }),
    alarming: records.alarming.map(({ leaf, type, node }) => ({ leafIndex: String(leaf), type, node })),
    findings: report.findings.map((finding) => ({ ...finding })),
    ...(state === undefined
      ? {}
      : { state: { ...state, skipped: String(state.skipped), saved: String(state.saved) } }),
  };
}

const verdictTexts: Readonly<Record<AuditReport['verdict'], string>> = {
  intact: 'intact',
  incomplete: 'could not be fully checked; what was there is in order',
  damaged: 'DAMAGED',
};

function verdictText({ verdict, records, findings }: AuditReport): string {
  if (verdict !== 'incomplete') return verdictTexts[verdict];
  if (findings.some(({ code }) => code === PROGRAM_TOO_OLD))
    return 'could not be fully checked: this program is too old for this log';
  if (records.records === 0) return 'could not be checked: no record could be read';
  if (findings.some(({ code }) => code === TAA_NOT_NAMED))
    return 'could not be fully checked: nothing shows which TAA wrote this log';
  return verdictTexts[verdict];
}

const notResumedTexts: Readonly<Record<NotResumed, string>> = {
  noState: 'it held no state yet',
  otherVerifier: 'another version of the program wrote it',
  notInLog: 'this log could not be shown to contain its checkpoint',
  otherFindings: 'the log is damaged or contradicts another checkpoint',
};

function stateRows({
  file,
  skipped,
  notResumed,
  saved,
  saveError,
}: StateReport): readonly (readonly [string, string])[] {
  const now = saved === 0 ? 'no state was saved' : `it now covers ${saved} leaves`;
  return [
    [
      'not read again',
      notResumed === null
        ? `the first ${skipped} leaves: they were verified earlier, and the log still contains their tree`
        : `nothing; the state file was not used, because ${notResumedTexts[notResumed]}`,
    ],
    ['state', `${file}: ${now}${saveError === null ? '' : `; writing it FAILED: ${saveError}`}`],
  ];
}

function publishedText({ published, head }: AuditReport): string {
  const further = head.size - published;
  return `size ${published}${further > 0 ? `; later records that nobody has signed yet: ${further}` : ''}`;
}

export function reportFields(report: AuditReport, own: readonly (readonly [string, string])[]): string {
  const { period, recoveries, closed, alarming } = report.records;
  return renderFields([
    ['verdict', verdictText(report)],
    ...own,
    ['tree', `${report.head.size} leaves, root ${hexOf(report.head.root)}`],
    ['period', period === null ? '-' : `${utc(period.from)} – ${utc(period.to)}`],
    ['published', publishedText(report)],
    ['certificates', `${report.records.certificates} verified, of ${report.records.devices} devices`],
    ...(report.state === undefined ? [] : stateRows(report.state)),
    ...recoveries.map((recovery) => ['recovery', recoveryText(recovery)] as const),
    ...closingFields(closed),
    ...alarming.map(({ leaf, type, node }) => ['ask why', `${type} by ${node}, leaf ${leaf}`] as const),
  ]);
}

function reportTable(report: AuditReport, own: readonly (readonly [string, string])[]): string {
  const fields = reportFields(report, own);
  if (report.findings.length === 0) return fields;
  return `${fields}\n${renderTable(
    [
      { title: 'finding', value: ({ code }) => code },
      { title: 'where', value: ({ where }) => where },
      { title: 'detail', value: ({ detail }) => detail },
    ],
    report.findings,
  )}`;
}
