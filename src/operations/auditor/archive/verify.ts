/** Verifies an archive: its files, then its records with the checks of `taactl audit verify`, its anchors, and its evidence records. */

import { exportPath } from '#node/store/archive/layout.js';
import { Archive } from '#node/store/archive/reader.js';
import { surveyAnchors, type AnchorReport } from '../anchors.js';
import { damage, verdictOf, type AuditFinding, type AuditReport } from '../audit-report.js';
import { auditNode, type NodeAuditOptions } from '../node-audit.js';
import { judgeEvidenceRecord, type EvidenceTrust, type JudgedRecord } from './evidence.js';
import { inspectArchive, type InspectionOptions } from './inspect.js';
import { archiveLog } from './log.js';

export interface ArchiveOptions extends InspectionOptions, EvidenceTrust {
  /** Skips the checks of the records, which take most of the time. */
  readonly filesOnly: boolean;
  readonly audit: Omit<NodeAuditOptions, 'genesis' | 'primary' | 'others'>;
}

export interface ArchiveReport extends Pick<AuditReport, 'verdict' | 'findings'> {
  /** Null if the tree could not be verified. */
  readonly head: AuditReport['head'] | null;
  /** Null if the records were not checked. */
  readonly audit: AuditReport | null;
  /** Null unless roots were given, and the log has anchors and no damaged record. */
  readonly anchors: AnchorReport | null;
  /** One for each export that has an evidence record, and for the current one. */
  readonly evidence: readonly (JudgedRecord & { readonly size: number })[];
}

const REWRITTEN = 'its checkpoint covers other leaves than this log has: the log was rewritten';

/** The inspection reports the same bodies, by the names of their files. */
const isAboutBodyFile = ({ code }: AuditFinding): boolean => code === 'bodyWithheld';

/** @throws StoreError; errors of the file system */
export async function verifyArchive(path: string, options: ArchiveOptions): Promise<ArchiveReport> {
  const archive = new Archive(path);
  const { findings: ofFiles, log } = await inspectArchive(archive, options);
  if (log === null)
    return {
      verdict: verdictOf(ofFiles),
      findings: ofFiles,
      head: null,
      audit: null,
      anchors: null,
      evidence: [],
    };
  const { genesis, head, exports } = log;
  const exported = exports
    .slice(0, -1)
    .map(({ head: { size, note } }) => ({ name: exportPath(size, 'checkpoint'), note }));
  const reader = await archiveLog(archive, head);
  const audit = options.filesOnly
    ? null
    : await auditNode({
        ...options.audit,
        genesis: genesis.genesis,
        primary: { node: 'archive', reader },
        others: [],
        earlier: [...options.audit.earlier, ...exported],
      });
  const anchored = audit === null || audit.verdict === 'damaged' ? [] : audit.records.anchors;
  // An anchor's checkpoint is compared with the log even if no root certifies its token.
  const surveyed = await surveyAnchors(reader, head, anchored, options.roots ?? []);
  const anchors = anchored.length > 0 && options.roots !== null ? surveyed : null;
  const evidence = exports.map((each) => ({ ...judgeEvidenceRecord(each, options), size: each.head.size }));
  const findings = [
    ...ofFiles,
    ...(audit?.findings.filter((finding) => !isAboutBodyFile(finding)) ?? []),
    ...surveyed.contradicted.map(({ leaf }) => damage('leafRefused', `leaf ${leaf}`, REWRITTEN)),
    ...evidence.flatMap((each) => each.findings),
  ];
  return { verdict: verdictOf(findings), findings, head, audit, anchors, evidence };
}

/** What the verdict says nothing about. */
export function omittedChecks({ audit, anchors, evidence }: ArchiveReport): readonly string[] {
  const hasOutsideTokens = anchors !== null || evidence.some(({ verified }) => verified !== null);
  return [
    audit === null && 'the signatures and rules of the records',
    anchors === null && (audit?.records.anchors.length ?? 0) > 0 && 'the tokens of the anchors',
    hasOutsideTokens && 'whether certificates of outside services were revoked',
    "the state and the register's documents, which only a backup has",
  ].filter((check) => check !== false);
}
