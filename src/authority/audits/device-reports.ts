/**
 * Applies what a device reports about its TSA's tokens (src/verify/device-reports.ts). A report grants nothing: an announced unit counts
 * only once people have registered it.
 */

import type { CborReader } from '../../base/cbor-reader.js';
import type { SignatureVerifier } from '../../base/crypto.js';
import { NS_PER_S } from '../../time/types.js';
import { MAX_ANNOUNCED_UNITS, decodeDeviceReport, signerProblems } from '../../verify/device-reports.js';
import type { DeviceReport, SignedDeviceReport } from '../../verify/device-reports.js';
import { isSignedByOneOf } from '../../verify/device-statements.js';
import { unitsOf } from '../../verify/moment/units.js';
import { readUnitCertificate } from '../../verify/time-stamp-token.js';
import type { ApplyContext } from '../apply-context.js';
import { updateDoubts } from '../doubts.js';
import type { Device, LastReport } from '../model.js';
import { accept, refuse, type CommandOutcome, type RefusalReason } from '../refusals.js';
import { keysInUse } from '../state.js';
import { changeDevice } from './sessions.js';

/** For each device and kind of report. The device repeats a report until it is recorded, so the limit only delays it. */
export const MAX_REPORTS_PER_HOUR = 12;
const HOUR = 3_600n * NS_PER_S;
/** How far a report may be dated after cluster time, which lags. One from the future would block the device's later reports. */
const MAX_LEAD = 60n * NS_PER_S;

/** A node makes the same check before it proposes, because a refused command costs a record too. */
export function checkDeviceReport(
  cluster: string,
  device: Device,
  signed: SignedDeviceReport,
  time: bigint,
  verifier: SignatureVerifier,
): DeviceReport | RefusalReason {
  const { statement, signature } = signed;
  const report = decodeDeviceReport(cluster, device.id, statement);
  if (report === null) return 'NOT_SIGNED_BY_DEVICE';
  const last = device[report.report];
  if (countInHour(last, time) >= MAX_REPORTS_PER_HOUR) return 'DEVICE_REPORT_NOT_ALLOWED';
  // The rising date keeps a node from repeating a report that the device has replaced.
  if (report.at <= (last?.at ?? 0n) || report.at > time + MAX_LEAD) return 'DEVICE_REPORT_NOT_ALLOWED';
  if (report.report === 'tokenFault') {
    const { from, until } = report;
    if (from < 0n || from > until || until > time + HOUR) return 'PERIOD_NOT_ALLOWED';
  } else if (report.details !== undefined && !isAnnouncement(report.details, signed)) return 'UNITS_INVALID';
  return isSignedByOneOf(keysInUse(device), statement, signature, verifier) ? report : 'NOT_SIGNED_BY_DEVICE';
}

const countInHour = (last: LastReport | undefined, time: bigint): number =>
  last !== undefined && last.hour >= time / HOUR ? last.count : 0;

function isAnnouncement(details: Uint8Array, signed: SignedDeviceReport): boolean {
  const units = signed.salt.length === 16 ? unitsOf(details, signed) : null;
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
  const report = checkDeviceReport(genesis.clusterId, entry.device, command, time, deps.verifier);
  if (typeof report === 'string') return refuse(report);
  const count = countInHour(entry.device[report.report], time) + 1;
  const last = { at: report.at, leaf: context.nextLeaf, hour: Number(time / HOUR), count };
  if (report.report === 'tokenFault') {
    const { from, until, offset } = report;
    context.record('tokenFault', { device, from, until, offset, statement, signature });
    changeDevice(context, entry, { tokenFault: last });
    updateDoubts(context, last.leaf);
  } else {
    const { details, signerProblem } = report;
    context.record('unitReport', { device, details, signerProblem, statement, signature });
    if (details !== undefined) context.bodies.push({ hash: details, salt, bytes: body });
    changeDevice(context, entry, { unitReport: { ...last, details, signerProblem } });
  }
  return accept(last.leaf);
}

const readLastReport = (reader: CborReader): LastReport => ({
  at: reader.int64('at'),
  leaf: reader.uint('leaf'),
  hour: reader.uint('hour'),
  count: reader.uint('count'),
});

/** @param reader of a device in a snapshot */
export const readDeviceReports = (reader: CborReader): Pick<Device, 'tokenFault' | 'unitReport'> => ({
  ...(reader.has('tokenFault') && { tokenFault: reader.map('tokenFault', readLastReport) }),
  ...(reader.has('unitReport') && {
    unitReport: reader.map('unitReport', (report) => ({
      ...readLastReport(report),
      details: report.optionalBytes('details', { length: 32 }),
      signerProblem: report.optionalOneOf('signerProblem', signerProblems),
    })),
  }),
});
