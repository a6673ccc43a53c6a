/** `taactl audit verify`: verifies the whole log of the running nodes or of a copied data directory, and prints the findings. */

import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { AuditReport } from '../../../../src/auditor/audit-report.js';
import type { DirectoryReport } from '../../../../src/auditor/offline/report.js';
import type { KeptCheckpoint } from '../../../../src/auditor/checks/kept-checkpoints.js';
import { progressText, throttleProgress, type Progress } from '../../../../src/auditor/progress.js';
import type { StateFile } from '../../../../src/auditor/state/file.js';
import type { NotResumed, StateReport } from '../../../../src/auditor/state/keeper.js';
import { fileKinds } from '../../../../src/files/named-file.js';
import type { Connection, Endpoint } from '../../../../src/operator/connection.js';
import { hexOf } from '../../../../src/base/bytes.js';
import { logOrigin } from '../../../../src/verify/log/checkpoint-policy.js';
import { readCheckpoint } from '../../../../src/verify/log/checkpoint.js';
import type { Genesis, VerifiedGenesis } from '../../../../src/verify/genesis.js';
import { replaceFile, requireWritable } from '../../../shared/output/output.js';
import { recoveryJson, recoveryText } from '../recovery/answers.js';
import {
  print,
  requireSetting,
  resolveFlags,
  withConnection,
  type GlobalFlags,
  type Session,
} from '../../cli/settings.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import { readFileOf, readGenesisFile } from '../../../../src/operator/trust.js';
import { command } from '../../cli/options.js';
import { exitCodes, usageError } from '../../../../src/operator/errors.js';
import { utc } from '../../../../src/operator/time-text.js';
import { optionalString } from '../../../shared/options.js';
import { tsaRootsOption, withAnchors } from './anchors.js';
import { readRoots } from '../archive/shared.js';

export const verifyCommand = command(
  'verify',
  'verify the whole log: of the running nodes, of a backup, or of a copied data directory',
  (sub) =>
    sub
      .option('data-dir', optionalString('a backup or a copied data directory, verified offline'))
      .option('checkpoint', {
        type: 'string',
        array: true,
        describe: 'checkpoint saved earlier; the log must still contain its tree',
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

type VerifyFlags = GlobalFlags & {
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
    throw usageError('--state needs --genesis, because a state belongs to the genesis that you trust');
  if (saveCheckpoint !== undefined && resolve(saveCheckpoint) === resolve(state))
    throw usageError('--state and --save-checkpoint name the same file; give each its own');
  const { readStateFile } = await import('../../../../src/auditor/state/file.js');
  return { ...given, state: readStateFile(state, trusted.hash) };
}

/**
 * Reads the --checkpoint files, and the file that --save-checkpoint would replace: it may be the only proof of a rollback.
 * @param trusted the genesis; null accepts checkpoints of any log
 * @throws CliError usage for a wrong file, which says nothing about the log
 */
export function readSavedCheckpoints(
  { checkpoint: named = [], saveCheckpoint }: VerifyFlags,
  trusted: Genesis | null,
): readonly KeptCheckpoint[] {
  const kept = named.map((name) => readSavedCheckpoint('--checkpoint', name, trusted));
  if (saveCheckpoint === undefined || named.includes(saveCheckpoint) || !hasContent(saveCheckpoint))
    return kept;
  return [...kept, readSavedCheckpoint('--save-checkpoint', saveCheckpoint, trusted)];
}

function hasContent(file: string): boolean {
  const found = statSync(file, { throwIfNoEntry: false });
  return found?.isFile() === true && found.size > 0;
}

function readSavedCheckpoint(flag: string, name: string, trusted: Genesis | null): KeptCheckpoint {
  const note = readFileOf(flag, name, fileKinds.checkpoint);
  const origin = readCheckpoint(note)?.checkpoint.origin;
  if (origin === undefined)
    throw usageError(
      flag === '--checkpoint'
        ? `${flag}: ${name} is not a checkpoint; give a file that --save-checkpoint wrote`
        : `${flag}: ${name} holds something other than a checkpoint and is not overwritten; name another file`,
    );
  if (trusted !== null && origin !== logOrigin(trusted.clusterId))
    throw usageError(
      `${flag}: ${name} is a checkpoint of ${origin}, but the genesis is of ${trusted.clusterId}; name another file`,
    );
  return { name, note };
}

export const progressReporter =
  ({ stderr }: Session) =>
  (progress: Progress): void =>
    void stderr.write(`taactl: ${progressText(progress)}\n`);

async function verifyDirectory(flags: VerifyFlags, path: string, session: Session): Promise<void> {
  const { genesis } = resolveFlags(flags, session);
  const { DirectoryAuditor } = await import('../../../../src/auditor/offline/auditor.js');
  const trusted = genesis === undefined ? null : readGenesisFile(genesis);
  const earlier = readSavedCheckpoints(flags, trusted?.genesis ?? null);
  const roots = flags.tsaRoots === undefined ? null : readRoots(flags.tsaRoots);
  const options = await runOptions(flags, trusted);
  if (trusted === null) {
    session.stderr.write(
      'taactl: no --genesis was given: the directory is checked against its own genesis, which proves only that it is consistent in itself\n',
    );
  }
  const auditor = new DirectoryAuditor(progressReporter(session));
  const audited = await auditor
    .audit({ path, genesis: trusted, earlier, ...options })
    .finally(() => auditor.close());
  const { report, ...anchors } = await withAnchors(audited, roots, async (work) =>
    (await import('../../../../src/auditor/offline/log.js')).withDirectoryLog(path, work),
  );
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
  const resolved = resolveFlags(flags, session);
  const trusted = readGenesisFile(requireSetting(resolved, 'genesis', 'all trust starts from it'));
  const earlier = readSavedCheckpoints(flags, trusted.genesis);
  const roots = flags.tsaRoots === undefined ? null : readRoots(flags.tsaRoots);
  const options = await runOptions(flags, trusted);
  await withConnection(flags, session, async ({ connection, only, credentials }) => {
    if (credentials.identity.clusterId !== trusted.genesis.clusterId) {
      throw usageError(
        `the genesis is of ${trusted.genesis.clusterId}, but your certificate is of ${credentials.identity.clusterId}`,
      );
    }
    const { LogReader } = await import('../../../../src/operator/log-reader.js');
    const { auditNode } = await import('../../../../src/auditor/node-audit.js');
    const readers = (await wholeLogsFirst(connection)).map((endpoint) => ({
      node: endpoint.node,
      reader: new LogReader(only(endpoint)),
    }));
    const [primary, ...others] = await reachableFirst(readers);
    if (primary === undefined) throw usageError('--endpoints names no node');
    const progress = throttleProgress(progressReporter(session));
    const audited = await auditNode({
      genesis: trusted.genesis,
      primary,
      others,
      earlier,
      progress,
      ...options,
    });
    const { report, ...anchors } = await withAnchors(audited, roots, (work) => work(primary.reader));
    const document = {
      ...reportJson(report),
      ...anchors.document,
      trustedGenesis: hexOf(trusted.hash),
      downloadedFrom: primary.node,
      comparedWith: others.map(({ node }) => node),
    };
    print(session, flags, document, () =>
      reportTable(report, [
        ['genesis', hexOf(trusted.hash)],
        ['downloaded from', primary.node],
        ['compared with', others.map(({ node }) => node).join(', ') || '-'],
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

/** The endpoints in their given order, with nodes that are catching up last, because their logs may be incomplete. */
export async function wholeLogsFirst(connection: Connection): Promise<readonly Endpoint[]> {
  const answers = await connection.callAll('GetStatus', {});
  const behind = answers.flatMap((answer) =>
    'value' in answer && answer.value.impairments.includes('CATCHING_UP') ? [answer.node] : [],
  );
  const isBehind = ({ node }: Endpoint): number => Number(behind.includes(node));
  return connection.nodes.map(({ endpoint }) => endpoint).sort((a, b) => isBehind(a) - isBehind(b));
}

/** The first node that answers comes first; the others keep their order. @throws RpcError when none answers */
async function reachableFirst<T extends { readonly reader: { checkpoint(): Promise<unknown> } }>(
  nodes: readonly T[],
): Promise<readonly T[]> {
  let last: unknown = usageError('--endpoints names no node');
  for (const node of nodes) {
    try {
      await node.reader.checkpoint();
      return [node, ...nodes.filter((other) => other !== node)];
    } catch (error) {
      last = error;
    }
  }
  throw last;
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

const verdictText = ({ verdict, records }: AuditReport): string =>
  verdict === 'incomplete' && records.records === 0
    ? 'could not be checked: no record could be looked at'
    : verdictTexts[verdict];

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

export function reportTable(report: AuditReport, own: readonly (readonly [string, string])[]): string {
  const { period, recoveries, alarming } = report.records;
  const fields = renderFields([
    ['verdict', verdictText(report)],
    ...own,
    ['tree', `${report.head.size} leaves, root ${hexOf(report.head.root)}`],
    ['period', period === null ? '-' : `${utc(period.from)} – ${utc(period.to)}`],
    ['published', publishedText(report)],
    ['certificates', `${report.records.certificates} verified, of ${report.records.devices} devices`],
    ...(report.state === undefined ? [] : stateRows(report.state)),
    ...recoveries.map((recovery) => ['recovery', recoveryText(recovery)] as const),
    ...alarming.map(({ leaf, type, node }) => ['ask why', `${type} by ${node}, leaf ${leaf}`] as const),
  ]);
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
