/**
 * Derives the coverage statements of one day in one pass over the log, from the previous day up to the records of the day's settlement. The
 * result does not depend on how far the log has grown since, so nodes and auditors get the same bytes at any time.
 */

import { commonOf } from '#state-machine/records/index.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { sha256, type SignatureVerifier } from '#base/crypto.js';
import { DAY, NS_PER_MS, taiNs, type TaiInterval, type TaiNs } from '#base/time/types.js';
import { nextMonthPosix } from '#base/time/utc-label.js';
import { monthOf } from '#evidence/moment/question/leap-seconds.js';
import type { BundleTrust } from '#evidence/certificate/bundle.js';
import type { Evidence } from '#evidence/moment/evidence.js';
import { isRecordingKey, type DeviceStateRecord } from '#evidence/moment/device-state.js';
import { unitCertificatesIn, withoutIssuers } from '#evidence/moment/units.js';
import type { UnitCertificate } from '#evidence/time-stamp-token.js';
import { DeviceHistory, headPicker } from './device-history.js';
import { coveredPeriods, kindOf, slicesOf } from './periods.js';
import {
  encodeCoverageStatement,
  MAX_STATEMENT_BYTES,
  windowOf,
  type CoverageStatement,
  type CoverageTask,
  type Registration,
  type UnitCoverage,
} from '#evidence/coverage/statement.js';

export interface CoverageLog {
  /** The records from the first one of this cluster time to the end of the log. */
  readonly recordsSince: (
    time: TaiNs,
  ) => AsyncIterable<{ readonly index: number; readonly leaf: Uint8Array }>;
  /** Rejects if the detached body is missing. */
  readonly body: (hash: Uint8Array) => Promise<Uint8Array>;
  /** Awaited after each small step, so that a node can do its other work. */
  readonly pause: () => Promise<void>;
}

/** @returns the encoded statements, in the order of the devices @throws what `log` throws */
export async function deriveCoverage(
  log: CoverageLog,
  task: CoverageTask,
  trust: BundleTrust,
  verifier: SignatureVerifier,
): Promise<readonly Uint8Array[]> {
  const { day, devices } = task;
  const histories = new Map(
    devices.map((device) => [device, new DeviceHistory(device, day, trust, verifier)]),
  );
  await readLog(log, day, histories);
  const statements: Uint8Array[] = [];
  for (const history of histories.values()) {
    const group = new Set(history.wholeEvidence().standings.flatMap((deviceState) => deviceState.group));
    const others = [...group].flatMap((device) => histories.get(device) ?? []);
    statements.push(encodeWithinLimit(await statementOf(log, task, history.device, [history, ...others])));
  }
  return statements;
}

async function readLog(
  log: CoverageLog,
  day: number,
  histories: ReadonlyMap<unknown, DeviceHistory>,
): Promise<void> {
  const unsettled = new Set(histories.values());
  let recoveries = 0;
  for await (const { index, leaf } of log.recordsSince(taiNs(windowOf(day).earliest - DAY))) {
    const head = headPicker.pick(leaf);
    const { type, device, time = 0n } = commonOf(head);
    if (type === 'recovery') recoveries += 1;
    const history = histories.get(device);
    if (history === undefined) continue;
    for (const record of history.select({ index, leaf, head, time, recoveries })) {
      history.read(record);
      await log.pause();
    }
    if (history.isSettled && unsettled.delete(history) && unsettled.size === 0) return;
  }
}

async function statementOf(
  log: CoverageLog,
  { day, withErrorClasses }: CoverageTask,
  device: string,
  histories: readonly DeviceHistory[],
): Promise<CoverageStatement> {
  const window = windowOf(day);
  const evidence = histories.map((history) => history.wholeEvidence());
  const lists: UnitList[] = [];
  for (const { standings: deviceStates } of evidence)
    lists.push(...(await listsDuring(log, deviceStates, window)));
  const slices = slicesOf(evidence, window);
  const units: UnitCoverage[] = [];
  for (const unit of distinct(
    lists.flatMap(({ certificates }) => certificates),
    ({ spki }) => hexOf(spki),
  )) {
    const isOfKey = ({ spki }: UnitCertificate): boolean => equalBytes(spki, unit.spki);
    const withKey = lists.filter(({ certificates }) => certificates.some(isOfKey));
    const isRegisteredIn = ({ units: hash }: DeviceStateRecord): boolean =>
      hash !== null && withKey.some((list) => equalBytes(list.hash, hash));
    const {
      periods: found,
      bases,
      errorClass,
    } = await coveredPeriods({ device, histories, unit, isRegisteredIn }, slices, log.pause);
    const registrations = registrationsIn(withKey, isOfKey);
    const isRecording = evidence.some(({ standings: deviceStates }) =>
      isRecordingKey(deviceStates, sha256(unit.spki)),
    );
    const grounds = isRecording ? ({ recording: true, bases: [] } as const) : { bases };
    for (const kind of distinct(found, kindOf)) {
      const periods = found.filter((period) => kindOf(period) === kindOf(kind));
      units.push({
        registrations,
        withoutInterlock: kind.withoutInterlock,
        group: kind.group,
        periods,
        ...grounds,
        ...(withErrorClasses && { errorClass }),
      });
    }
  }
  return { device, day, offsets: offsetsIn(evidence), units };
}

const distinct = <T>(items: readonly T[], keyOf: (item: T) => string): readonly T[] => [
  ...new Map(items.map((item) => [keyOf(item), item])).values(),
];

/** A list of units, and the part of the day in which it was in force. */
interface UnitList extends TaiInterval {
  readonly hash: Uint8Array;
  readonly certificates: readonly UnitCertificate[];
}

const NO_UNITS = new Uint8Array(0);

async function listsDuring(
  log: CoverageLog,
  deviceStates: readonly DeviceStateRecord[],
  window: TaiInterval,
): Promise<readonly UnitList[]> {
  const changes = deviceStates.filter(
    ({ units }, i) => !equalBytes(units ?? NO_UNITS, deviceStates[i - 1]?.units ?? NO_UNITS),
  );
  const lists: UnitList[] = [];
  for (const [i, { units: hash, time }] of changes.entries()) {
    const end = changes[i + 1]?.time ?? window.latest;
    const earliest = taiNs(time > window.earliest ? time : window.earliest);
    const latest = taiNs(end < window.latest ? end : window.latest);
    if (hash !== null && earliest <= latest)
      lists.push({ earliest, latest, hash, certificates: signersIn(await log.body(hash)) });
  }
  return lists;
}

/** The certificates in a list of units, without the authorities that people register along with them. */
export const signersIn = (list: Uint8Array): readonly UnitCertificate[] =>
  withoutIssuers(unitCertificatesIn(list));

/** Joins the lists that follow each other, or that several devices have, if they agree about this key. */
function registrationsIn(
  lists: readonly UnitList[],
  isOfKey: (unit: UnitCertificate) => boolean,
): readonly Registration[] {
  const joined: { earliest: TaiNs; latest: TaiNs; certificates: readonly Uint8Array[] }[] = [];
  for (const { earliest, latest, ...list } of lists.toSorted((a, b) => Number(a.earliest - b.earliest))) {
    const certificates = list.certificates.filter(isOfKey).map(({ der }) => sha256(der));
    const same = joined.find(
      (one) => one.latest >= earliest && one.certificates.join() === certificates.join(),
    );
    if (same === undefined) joined.push({ earliest, latest, certificates });
    else if (latest > same.latest) same.latest = latest;
  }
  return joined;
}

function offsetsIn(evidence: readonly Evidence[]): CoverageStatement['offsets'] {
  const audits = evidence
    .flatMap(({ passes }) => passes)
    .sort((a, b) => a.leaf - b.leaf)
    .map(({ bundle }) => bundle.statement);
  const offsets = audits.map((audit) => ({
    month: Number(monthOf(audit)),
    taiMinusUtc: audit.measuredAt.taiMinusUtc,
  }));
  const last = audits.at(-1);
  // The last lease may reach into the next month.
  if (last?.clock.leap === 'none')
    offsets.push({ month: Number(nextMonthPosix(monthOf(last))), taiMinusUtc: last.measuredAt.taiMinusUtc });
  return distinct(offsets, ({ month, taiMinusUtc }) => `${month} ${taiMinusUtc}`);
}

const lengthOf = ({ earliest, latest }: TaiInterval): bigint => latest - earliest;

/** Leaves out the shortest periods until the statement fits. Their tokens then need a bracket. */
export function encodeWithinLimit(statement: CoverageStatement): Uint8Array {
  const longestFirst = statement.units
    .flatMap(({ periods }) => periods)
    .filter((period) => lengthOf(period) >= NS_PER_MS)
    .sort((a, b) => Number(lengthOf(b) - lengthOf(a)));
  for (
    let count = Math.min(longestFirst.length, MAX_STATEMENT_BYTES);
    count > 0;
    count -= Math.ceil(count / 16)
  ) {
    const included = new Set(longestFirst.slice(0, count));
    const units = statement.units
      .map((unit) => ({ ...unit, periods: unit.periods.filter((period) => included.has(period)) }))
      .filter(({ periods }) => periods.length > 0);
    const bytes = encodeCoverageStatement({ ...statement, units });
    if (bytes.length <= MAX_STATEMENT_BYTES) return bytes;
  }
  return encodeCoverageStatement({ ...statement, offsets: [], units: [] });
}
