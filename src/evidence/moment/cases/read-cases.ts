/**
 * Sorts the given evidence files by device and verifies them. The result is one *case* per device (./device-case.ts), which the rules in
 * ../rules judge.
 */

import { equalBytes } from '#base/bytes.js';
import { sha256, type SignatureVerifier } from '#base/crypto.js';
import type { TaiInterval } from '#base/time/types.js';
import type { DoubtSources } from '../doubts/findings.js';
import { isLeapSecondRefuted, taiOf } from '../question/leap-seconds.js';
import type { VerifiedDoubts } from '../../doubts/file.js';
import type { MergedDoubts } from '../../doubts/histories.js';
import type { TimeStampToken } from '../../time-stamp-token.js';
import { caseOf, doubtsByDevice, type DeviceCase } from './device-case.js';
import { casesThatCount, withTheftsReportedElsewhere } from './key-holder.js';
import { isRecordingKey } from '../device-state.js';
import type { MomentFile } from '../files.js';
import type { MomentQuery, MomentRefusal } from '../index.js';
import type { VerifiedTokenLists } from '../list-file.js';
import { noSuchSecond } from '../question/query-refusals.js';
import { judgeRecord } from '../recording.js';
import type { MakerFacts } from '../rules/makers.js';
import type { SharedChecks } from '../shared-checks.js';

/** What the judgement needs besides the files of each device. */
export interface MomentContext extends Omit<DoubtSources, 'file'> {
  readonly checks: SharedChecks;
  readonly verifier: SignatureVerifier;
  readonly lists: readonly VerifiedTokenLists[];
  /** Replaces the doubts in the files, for a caller that has merged them with others. */
  readonly doubtsOf?: (device: string) => MergedDoubts | null;
  /** With `doubtsOf`: the doubts files of all devices that report a theft. */
  readonly theftReports?: readonly VerifiedDoubts[];
}

/** Reads all files as those of one device. Files of several devices are refused. */
export function readOneCase(
  files: readonly MomentFile[],
  query: MomentQuery,
  context: MomentContext,
): DeviceCase | MomentRefusal {
  const cases = readCases([files], query, context);
  return 'ok' in cases ? cases : (cases[0] as DeviceCase);
}

/** Reads the files of all devices, and keeps the cases of those that may have made a token. */
export function readMakerFacts(
  files: readonly MomentFile[],
  query: MomentQuery & { readonly token: TimeStampToken },
  context: MomentContext,
): MakerFacts | MomentRefusal {
  const named = [...new Set(files.flatMap(({ device }) => device ?? []))];
  const all = readCases(byDevice(files, named), query, context);
  if ('ok' in all) return all;
  const reports = context.theftReports ?? doubtsOfEach(named, files, context);
  if ('ok' in reports) return reports;
  const cases = casesThatCount(all, query.fromLog).map((one) => withTheftsReportedElsewhere(one, reports));
  const { lists, verifier } = context;
  return { token: query.token, cases: withRecord(withContradiction(cases), query, lists), lists, verifier };
}

function doubtsOfEach(
  devices: readonly string[],
  files: readonly MomentFile[],
  { checks }: MomentContext,
): readonly VerifiedDoubts[] | MomentRefusal {
  const verified: VerifiedDoubts[] = [];
  for (const device of devices) {
    const own = files.filter((file) => file.device === device).flatMap(({ doubts }) => doubts ?? []);
    const file = checks.doubts(own, device);
    if (file?.ok === false) return file;
    if (file !== null) verified.push(file);
  }
  return verified;
}

/**
 * Sorts the files by device, and leaves out a device that has only a doubts file. A file whose device cannot
 * be read is given to every device, so that it is refused and not ignored.
 */
function byDevice(
  files: readonly MomentFile[],
  devices: readonly string[],
): readonly (readonly MomentFile[])[] {
  const emptyBrackets = files.filter(isEmptyBracket);
  const parts = devices
    .map((id) => files.filter((file) => (file.device ?? id) === id && !isEmptyBracket(file)))
    .filter((own) => own.some(hasRecords))
    .map((own) => [...own, ...emptyBrackets.filter((bracket) => belongsTo(bracket, own))]);
  return parts.length === 0 ? [files] : parts;
}

const hasRecords = ({ excerpt, receipts }: MomentFile): boolean =>
  receipts.length > 0 || (excerpt?.records.length ?? 0) > 0;

/** The bracket of a device that has long been idle. All its records are in the supplement, so the bracket names no device. */
const isEmptyBracket = (file: MomentFile): boolean =>
  file.excerpt?.units.length === 0 && !hasRecords(file) && file.doubts === null;

/** Each supplement came with one bracket. So an empty bracket belongs to a device that has a supplement too many under its checkpoint. */
function belongsTo({ excerpt: empty }: MomentFile, own: readonly MomentFile[]): boolean {
  const beside = own.filter(
    ({ excerpt }) => excerpt !== null && empty !== null && equalBytes(excerpt.checkpoint, empty.checkpoint),
  );
  const supplements = beside.filter(({ isSupplement }) => isSupplement === true).length;
  const brackets = beside.length - supplements;
  return supplements > brackets;
}

/** Verifies the files of each device. */
function readCases(
  parts: readonly (readonly MomentFile[])[],
  { when, token, fromLog }: MomentQuery,
  { checks, verifier, lists: _lists, doubtsOf, theftReports: _reports, ...sources }: MomentContext,
): readonly DeviceCase[] | MomentRefusal {
  const devices: Pick<DeviceCase, 'evidence' | 'doubts'>[] = [];
  for (const files of parts) {
    const evidence = checks.evidence(files);
    if (!evidence.ok) return evidence;
    const file =
      doubtsOf?.(evidence.device) ??
      checks.doubts(
        files.flatMap(({ doubts }) => doubts ?? []),
        evidence.device,
      );
    if (file?.ok === false) return file;
    devices.push({ evidence, doubts: { file, ...sources } });
  }
  const statements = devices.flatMap(({ evidence }) => evidence.passes.map(({ bundle }) => bundle.statement));
  if ('read' in when && when.isLeapSecond && isLeapSecondRefuted(when, statements)) return noSuchSecond;
  const moment = 'read' in when ? taiOf(when, statements) : when;
  const fetched = fromLog?.files.map(checks.open).filter(({ excerpt }) => excerpt !== null) ?? [];
  return devices.map(({ evidence, doubts }) => {
    const fetchedUnder = fetched.find(({ device }) => device === evidence.device)?.excerpt?.checkpoint;
    return caseOf({ evidence, doubts, moment, fetchedUnder }, token, verifier);
  });
}

/** Every answer names a contradiction among the doubts files of any device of the group. */
function withContradiction(cases: readonly DeviceCase[]): readonly DeviceCase[] {
  const [contradiction] = cases.flatMap(({ doubts }) => doubts.file?.contradiction ?? []);
  return cases.map((one) => ({ ...one, doubts: { ...one.doubts, contradiction } }));
}

/** Looks for the token's record, if its unit records its tokens. */
function withRecord(
  cases: readonly DeviceCase[],
  { when, token }: MomentQuery & { readonly token: TimeStampToken },
  lists: readonly VerifiedTokenLists[],
): readonly DeviceCase[] {
  const moment = cases.find(isOfRecordingUnit)?.moment;
  if (moment === undefined) return cases;
  const record = judgeRecord(token, moment, doubtsByDevice(cases), lists);
  const isWidened = 'read' in when && durationOf(moment) > durationOf(when.read);
  return cases.map((one) => ({ ...one, record, isWidened }));
}

const durationOf = ({ earliest, latest }: TaiInterval): bigint => latest - earliest;

const isOfRecordingUnit = ({ evidence, tokenKey, isOfOtherDevice }: DeviceCase): boolean =>
  isOfOtherDevice !== true && tokenKey !== null && isRecordingKey(evidence.standings, sha256(tokenKey));
