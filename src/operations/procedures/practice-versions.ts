/** Reads the TAA policy document: its published versions, its source files, and the cluster's values that the document may quote. */

import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import type { FileKind } from '#platform/files/named-file.js';
import { markupFaultsOf } from '#reporting/practice/markdown.js';
import { fetchDocument } from '../cluster-client/documents.js';
import { faultsOf, MAX_SOURCE_BYTES, readSource } from '#reporting/practice/source.js';
import type { PracticeTerms } from '#reporting/practice/terms.js';
import { decodeVersion, type PracticeText, type RegisteredVersion } from '#reporting/practice/version.js';
import { fetchEntries, type EntryWithTexts } from '../operator/register/entries.js';
import type { ClusterAccess } from '../cluster-client/connection.js';
import { CliError, exitCodes, usageError, notFoundError } from '../cluster-client/errors.js';
import type { Language } from '#base/language.js';
import { fetchCurrentStatus, auditPolicyOf } from '../cluster-client/answers.js';

export type PracticeSource = Omit<PracticeText, 'text'>;

export const fileOf = (directory: string, language: Language): string =>
  join(directory, `policy.${language}.md`);

/** How many faults are listed at most; a file of the wrong kind has one in every line. */
const MAX_FAULTS_SHOWN = 60;

const sourceKind: FileKind = { name: 'a TAA policy', most: MAX_SOURCE_BYTES };

/**
 * @param readText reads and decodes one file
 * @param tell called with one line for each fault
 * @throws CliError unless the directory has a policy that can be published
 */
export async function readPracticeSources(
  directory: string,
  readText: (path: string, kind: FileKind) => Promise<string>,
  tell: (line: string) => void,
): Promise<readonly PracticeSource[]> {
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw usageError(`${directory} is not a directory; name the one of taactl practice draft`);
  const written: PracticeSource[] = [];
  for (const language of ['ja', 'en'] as const) {
    const file = fileOf(directory, language);
    if (!existsSync(file)) continue;
    const text = await readText(file, sourceKind);
    written.push({ language, source: text.replace(/[^\S\n]+$/gm, '') });
  }
  if (written.length === 0)
    throw usageError(
      `${directory} has neither policy.ja.md nor policy.en.md; taactl practice draft writes them`,
    );
  const faults = written.flatMap(({ language, source }) =>
    [faultsOf, markupFaultsOf]
      .flatMap((find) => find(readSource(source)))
      .map(
        ({ line, problem }) => `${fileOf(directory, language)}${line === 0 ? '' : `:${line}`}: ${problem}`,
      ),
  );
  if (faults.length === 0) return written;
  for (const fault of faults.slice(0, MAX_FAULTS_SHOWN)) tell(fault);
  const count = faults.length === 1 ? 'one fault' : `${faults.length} faults`;
  throw new CliError(
    exitCodes.usage,
    'PRACTICE_INCOMPLETE',
    `this policy cannot be published: it has ${count}`,
  );
}

export async function fetchPracticeTerms({ connection }: ClusterAccess): Promise<PracticeTerms> {
  const { value: policy } = await connection.call('GetPolicy', {});
  const status = await fetchCurrentStatus(connection);
  const { genesis } = (await connection.call('GetGenesis', {})).value;
  const audit = auditPolicyOf(policy.audit);
  return {
    cluster: status.cluster,
    genesis: hashGenesisFile(genesis),
    sites: status.nodes.map(({ site }) => site),
    policyOid: policy.policyOid,
    sourceName: policy.sourceName,
    sourceOid: policy.sourceOid,
    taaAlarm: policy.taaAlarmNs,
    taaStop: policy.taaStopNs,
    limit: audit.limit,
    interval: audit.interval,
    maxDelay: audit.maxDelay,
    certificateLife: audit.certificateLife,
    lease: audit.lease,
    suspensionNotice: policy.suspensionNoticeNs,
    terminationNotice: policy.terminationNoticeNs,
    reportDay: policy.reportDay,
    signatures: policy.approvals.find(({ orders }) => orders === 'permits')?.signatures ?? 1,
  };
}

export interface PublishedPractice {
  readonly entry: EntryWithTexts;
  /** Null if the entry's first document is not a version, or was erased. */
  readonly newest: RegisteredVersion | null;
}

/** Null before the first version. */
export async function fetchPublishedPractice(connected: ClusterAccess): Promise<PublishedPractice | null> {
  const entry = (await fetchEntries(connected.connection)).find(
    ({ kind, closed }) => kind === 'taa-policy' && closed === null,
  );
  if (entry === undefined) return null;
  const [first] = entry.documents;
  const isThere = first !== undefined && entry.erased[0] !== true;
  return { entry, newest: isThere ? decodeVersion(await fetchDocument(connected.connection, first)) : null };
}

/**
 * The versions from the newest down to `oldest`.
 * @throws CliError if none is published
 */
export async function fetchVersions(
  connected: ClusterAccess,
  oldest = 1,
): Promise<readonly [RegisteredVersion, ...RegisteredVersion[]]> {
  const newest = (await fetchPublishedPractice(connected))?.newest ?? null;
  if (newest === null) throw notFoundError('no TAA policy is published; begin with taactl practice draft');
  const versions: [RegisteredVersion, ...RegisteredVersion[]] = [newest];
  for (let last = newest; last.before !== null && last.number > oldest;) {
    const earlier = decodeVersion(await fetchDocument(connected.connection, last.before));
    if (earlier === null || earlier.number >= last.number) break;
    versions.push(earlier);
    last = earlier;
  }
  return versions;
}
