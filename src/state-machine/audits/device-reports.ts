/**
 * Applies what a device reports about its TSA's tokens (src/evidence/device-reports.ts). A report grants nothing: an announced unit counts
 * only once people have registered it.
 */

import type { CborReader } from '#base/cbor-reader.js';
import { sha256, type SignatureVerifier } from '#base/crypto.js';
import { NS_PER_S } from '#base/time/types.js';
import { MAX_ANNOUNCED_UNITS, decodeDeviceReport, signerProblems } from '#evidence/device-reports.js';
import type { DeviceReport, SignedDeviceReport, TokenList } from '#evidence/device-reports.js';
import { isSignedByOneOf } from '#evidence/device-statements.js';
import { unitsOf } from '#evidence/moment/units.js';
import { readUnitCertificate } from '#evidence/time-stamp-token.js';
import type { ApplyContext } from '../apply-context.js';
import { doubtReportedTimes, doubtWrittenTimes } from '../doubts.js';
import type { Device, LastReport } from '../model.js';
import { accept, refuse, type CommandOutcome, type RefusalReason } from '../refusals.js';
import { keysInUse, type DeviceState } from '../state.js';
import { wrongTokensReported } from '../subscribers/alerts.js';
import { uncheckedFieldOfReport, uncheckedFieldOfWrongTokens } from '../unchecked-devices.js';
import { changeDevice } from './sessions.js';
import { unitsAtVersion } from '../units.js';
import { hasFeature, type Feature } from '#evidence/features.js';
import { tokenCount, windowEnd, windowStart } from '#evidence/token-lists.js';
import { readInterlockReport } from '#evidence/interlock-report.js';
import { leasesOf } from './leases.js';
import { isOverQuota, readTokenLog, withList } from './token-log.js';

/** For each device and kind of report. The device repeats a report until it is recorded, so the limit only delays it. */
export const MAX_REPORTS_PER_HOUR = 12;
const HOUR = 3_600n * NS_PER_S;
/** How far a report may be dated after cluster time, which lags. One from the future would block the device's later reports. */
const MAX_LEAD = 60n * NS_PER_S;

const featureOf: Readonly<Record<DeviceReport['report'], Feature>> = {
  tokenFault: 'deviceReports',
  unitReport: 'deviceReports',
  wrongTokens: 'interlockReports',
  tokenList: 'tokenLog',
};

export interface ReportConditions {
  readonly cluster: string;
  /** Of the state machine. */
  readonly version: number;
  readonly time: bigint;
  readonly verifier: SignatureVerifier;
}

/** `spki` is the key that signed it. */
type CheckedReport = DeviceReport & { readonly spki: Uint8Array };

/** A node makes the same check before it proposes, because a refused command costs a record too. */
export function checkDeviceReport(
  device: Device,
  signed: SignedDeviceReport,
  conditions: ReportConditions,
): CheckedReport | RefusalReason {
  const [{ statement, signature }, { cluster, version, time, verifier }] = [signed, conditions];
  const report = decodeDeviceReport(cluster, device.id, statement);
  if (report === null || !hasFeature(version, featureOf[report.report])) return 'NOT_SIGNED_BY_DEVICE';
  const refusal =
    report.report === 'tokenList'
      ? refusalOfList(device, report, time)
      : refusalOfReport(device, report, signed, conditions);
  if (refusal !== null) return refusal;
  const spki = keysInUse(device).find((key) => isSignedByOneOf([key], statement, signature, verifier));
  return spki === undefined ? 'NOT_SIGNED_BY_DEVICE' : { ...report, spki };
}

/** The rising date keeps a node from repeating a report that the device has replaced, and from using up its quota. */
const isNextDate = (at: bigint, last: bigint, time: bigint): boolean => last < at && at <= time + MAX_LEAD;

function refusalOfList({ tokenLog }: Device, list: TokenList, time: bigint): RefusalReason | null {
  if (tokenLog === undefined) return 'NO_RECORDING_UNIT';
  if (!isNextDate(list.at, tokenLog.lastAt, time)) return 'DEVICE_REPORT_NOT_ALLOWED';
  if (list.earliest > list.latest) return 'PERIOD_NOT_ALLOWED';
  return isOverQuota(withList(tokenLog, list, time), time) ? 'TOKEN_QUOTA_EXCEEDED' : null;
}

function refusalOfReport(
  device: Device,
  report: Exclude<DeviceReport, TokenList>,
  signed: SignedDeviceReport,
  { version, time }: ReportConditions,
): RefusalReason | null {
  const last = device[report.report];
  if (countInHour(last, time) >= MAX_REPORTS_PER_HOUR || !isNextDate(report.at, last?.at ?? 0n, time))
    return 'DEVICE_REPORT_NOT_ALLOWED';
  if (report.report === 'unitReport')
    return report.details === undefined || isAnnouncement(report.details, signed, version)
      ? null
      : 'UNITS_INVALID';
  // A clock that is ahead writes times of the future.
  const mayBeAhead = report.report === 'tokenFault' && hasFeature(version, 'lastingDoubts');
  const { from, until } = report;
  return from < 0n || from > until || (until > time + HOUR && !mayBeAhead) ? 'PERIOD_NOT_ALLOWED' : null;
}

const countInHour = (last: LastReport | undefined, time: bigint): number =>
  last !== undefined && last.hour >= time / HOUR ? last.count : 0;

function isAnnouncement(details: Uint8Array, signed: SignedDeviceReport, version: number): boolean {
  const units = signed.salt.length === 16 ? unitsAtVersion(unitsOf(details, signed), version) : null;
  return (
    units !== null &&
    units.length <= MAX_ANNOUNCED_UNITS &&
    units.every((der) => readUnitCertificate(der) !== null)
  );
}

export function applyDeviceReport(
  context: ApplyContext,
  command: SignedDeviceReport & { readonly device: string },
): CommandOutcome {
  const { state, genesis, deps, time } = context;
  const { device, statement, signature, salt, body } = command;
  const entry = state.devices.get(device);
  if (entry === undefined) return refuse('DEVICE_UNKNOWN');
  const report = checkDeviceReport(entry.device, command, {
    cluster: genesis.clusterId,
    version: state.version,
    time,
    verifier: deps.verifier,
  });
  if (typeof report === 'string') return refuse(report);
  if (report.report === 'tokenList') return recordList(context, entry, report, command);
  const count = countInHour(entry.device[report.report], time) + 1;
  const last = { at: report.at, leaf: context.nextLeaf, hour: Number(time / HOUR), count };
  if (report.report === 'tokenFault') {
    const { from, until, offset } = report;
    const unchecked = uncheckedFieldOfReport(context, entry.device, report);
    context.record('tokenFault', { device, from, until, offset, ...unchecked, statement, signature });
    changeDevice(context, entry, { tokenFault: last });
    doubtReportedTimes(context, entry, last.leaf);
  } else if (report.report === 'wrongTokens') {
    const { from, until, offset } = report;
    const fields = { count: report.count, ...uncheckedFieldOfWrongTokens(context, entry.device, report) };
    context.record('wrongTokens', { device, from, until, offset, ...fields, statement, signature });
    changeDevice(context, entry, { wrongTokens: last });
    doubtWrittenTimes(context, entry, last.leaf);
    wrongTokensReported(context, device, last.leaf, report);
  } else {
    const { details, signerProblem } = report;
    context.record('unitReport', { device, details, signerProblem, statement, signature });
    if (details !== undefined) context.bodies.push({ hash: details, salt, bytes: body });
    changeDevice(context, entry, { unitReport: { ...last, details, signerProblem } });
  }
  return accept(last.leaf);
}

function recordList(
  context: ApplyContext,
  entry: DeviceState,
  list: CheckedReport & TokenList,
  { statement, signature }: SignedDeviceReport,
): CommandOutcome {
  const [{ time }, { device }] = [context, entry];
  const { tokenLog } = device;
  if (tokenLog === undefined) return refuse('NO_RECORDING_UNIT');
  const count = tokenCount(list, context.state.version);
  const leaf = context.record('tokenList', {
    device: device.id,
    since: windowStart(tokenLog.certifiedAt, context.state.certifying, time),
    until: windowEnd(leasesOf(device).until, time),
    count,
    key: sha256(list.spki),
    statement,
    signature,
  });
  // There is no event, because it would reach every session many times a second.
  entry.device = {
    ...device,
    tokenLog: { ...withList(tokenLog, list, time), count: tokenLog.count + count },
  };
  return accept(leaf);
}

const readLastReport = (reader: CborReader): LastReport => ({
  at: reader.int64('at'),
  leaf: reader.uint('leaf'),
  hour: reader.uint('hour'),
  count: reader.uint('count'),
});

/** @param reader of a device in a snapshot */
export const readDeviceReports = (
  reader: CborReader,
): Pick<Device, 'tokenFault' | 'wrongTokens' | 'unitReport' | 'interlock' | 'tokenLog'> => ({
  ...(reader.has('interlock') && { interlock: reader.map('interlock', readInterlockReport) }),
  ...(reader.has('tokenLog') && { tokenLog: reader.map('tokenLog', readTokenLog) }),
  ...(reader.has('wrongTokens') && { wrongTokens: reader.map('wrongTokens', readLastReport) }),
  ...(reader.has('tokenFault') && { tokenFault: reader.map('tokenFault', readLastReport) }),
  ...(reader.has('unitReport') && {
    unitReport: reader.map('unitReport', (report) => ({
      ...readLastReport(report),
      details: report.optionalBytes('details', { length: 32 }),
      signerProblem: report.optionalOneOf('signerProblem', signerProblems),
    })),
  }),
});
