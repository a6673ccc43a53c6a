/**
 * Finds the wrong times that faulty clocks wrote into tokens under earlier state machine versions, by applying the current version's rules to
 * the old failed audits and fault reports. The state machine cannot read the log, so people add the resulting doubts by order.
 */

import { bodyOf } from '../auditor/evidence/doubts-from-log.js';
import { scanning, WHOLE_LOG } from '../auditor/scanning.js';
import { fieldsOf } from '#state-machine/records/index.js';
import { sha256 } from '#base/crypto.js';
import type { Connection } from '../cluster-client/connection.js';
import { listDoubts } from '../cluster-client/doubts.js';
import type { Log } from '../cluster-client/log/log.js';
import { openLog } from '../cluster-client/log/open-log.js';
import { fetchClients, fetchGenesis } from '../cluster-client/answers.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { DATING_TOLERANCE } from '#evidence/certificate/dating.js';
import { concernsDevice, covers, intersects, type Doubt } from '#evidence/doubts/doubt.js';
import { runsAfter } from '#evidence/doubts/failure-runs.js';
import type { ClusterOrigin, UnitClock } from '#evidence/doubts/written-times.js';
import { firstVersionWith, introducesFeature, type Feature } from '#evidence/features.js';
import { unitCertificatesIn } from '#evidence/moment/units.js';
import { timesOfEarlierReports } from './earlier-reports.js';
import { recordsAt, recordsOf, withFields, type NumberedRecord, type AuditRow } from './past-records.js';

export interface EarlierWrongTimes {
  readonly device: string;
  readonly finding: 'failed audit' | 'report';
  /** The leaf of the first finding. */
  readonly leaf: number;
  readonly since: TaiNs;
  readonly until: TaiNs;
}

/** `withLease` is for people to judge: the log does not say whether a token left such a device unchecked. */
export type ByAuditMethod<T> = Readonly<Record<'byToken' | 'withLease', readonly T[]>>;

export async function fetchEarlierWrongTimes(
  connection: Connection,
): Promise<ByAuditMethod<EarlierWrongTimes>> {
  const clients = await fetchClients(connection);
  const idsOf = (byToken: boolean) =>
    clients.filter(({ tokenAudit }) => (tokenAudit !== null) === byToken).map(({ device }) => device);
  const genesis = await fetchGenesis(connection);
  const { doubts = [], proposed = [] } = (await listDoubts(connection)) ?? {};
  const devices = { byToken: idsOf(true), withLease: idsOf(false) };
  return earlierWrongTimes(openLog(connection), devices, genesis, [...doubts, ...proposed]);
}

/** @returns the periods that no known doubt accounts for; none unless the log was raised to a version with new rules for them */
export async function earlierWrongTimes(
  log: Log,
  devices: ByAuditMethod<string>,
  origin: ClusterOrigin,
  known: readonly Doubt[],
): Promise<ByAuditMethod<EarlierWrongTimes>> {
  const found = { byToken: [] as EarlierWrongTimes[], withLease: [] as EarlierWrongTimes[] };
  const raises = await recordsOf(log, { type: 'versionRaised' });
  const auditsOf = async (device: string, { time }: Raise, failed: boolean) =>
    await scanning(log, WHOLE_LOG).audits({
      device,
      period: { from: 0n, to: time + DATING_TOLERANCE },
      failed,
    });
  const unknownOf = (
    runs: readonly EarlierWrongTimes[],
    raise: Raise,
    isKnownBy: (doubt: Doubt, run: EarlierWrongTimes) => boolean,
  ) =>
    runs.filter(
      (run) =>
        run.leaf < raise.leaf &&
        !known.some(
          (doubt) =>
            doubt.cause === 'wrongTime' && concernsDevice(doubt, run.device) && isKnownBy(doubt, run),
        ),
    );
  const forTokens = lastRaise(raises, ['wrongTimeDoubts', 'lastingDoubts']);
  if (forTokens !== null)
    for (const device of devices.byToken) {
      // The state machine has taken over the runs that were open at the raise.
      const extended = (await recordsOf(log, { type: 'wrongTime', device }))
        .filter(([leaf]) => leaf > forTokens.leaf)
        .map(([, one]) => fieldsOf('wrongTime', one).doubt);
      const records = await tokenRecords(log, device, await auditsOf(device, forTokens, false));
      found.byToken.push(
        ...unknownOf(
          runsIn(records, origin, forTokens.version),
          forTokens,
          (doubt, run) => extended.includes(run.leaf) || hasCovered(doubt, run),
        ),
      );
    }
  const forLeases = lastRaise(raises, ['lastingDoubts', 'openLeaseRuns']);
  if (forLeases !== null)
    for (const device of devices.withLease)
      for (const series of consecutive(await auditsOf(device, forLeases, true))) {
        // Without the passes, only the rule of version 9 gives a run an end.
        const runs = runsIn(await uncheckedFailures(log, series), origin, firstVersionWith.lastingDoubts);
        found.withLease.push(...unknownOf(runs, forLeases, intersects));
      }
  const forReports = lastRaise(raises, ['openLeaseRuns']);
  if (forReports !== null)
    for (const device of devices.withLease) {
      const runs = await timesOfEarlierReports(log, device, forReports.leaf, origin);
      const added = (await recordsOf(log, { type: 'doubtAdded', device })).map(([leaf]) => leaf);
      // The doubt about its reported period always intersects the run of a `tokenFault`.
      const isKnownBy = (doubt: Doubt, run: EarlierWrongTimes): boolean =>
        hasCovered(doubt, run) || (added.includes(doubt.id) && runDecidedBy(doubt, runs) === run);
      found.withLease.push(...unknownOf(runs, forReports, isKnownBy));
    }
  return found;
}

/** What people have narrowed since is not listed again. */
const hasCovered = (doubt: Doubt, run: EarlierWrongTimes): boolean =>
  covers(doubt, run) || covers(doubt.amendment?.original ?? doubt, run);

/** People may add the doubt of a report with a later beginning. Periods can overlap, so one doubt decides only the last run that ends in it. */
const runDecidedBy = (added: Doubt, runs: readonly EarlierWrongTimes[]): EarlierWrongTimes | undefined =>
  runs.findLast((run) => hasCovered(added, { ...run, since: run.until }));

interface Raise {
  readonly leaf: number;
  readonly version: number;
  readonly time: bigint;
}

/** The last raise to a version that brought one of these features. */
const lastRaise = (raises: readonly NumberedRecord[], features: readonly Feature[]): Raise | null =>
  raises
    .map(([leaf, record]): Raise => {
      const { version = 0, time = 0n } = fieldsOf('versionRaised', record);
      return { leaf, version, time };
    })
    .findLast(({ version }) => features.some((feature) => introducesFeature(version, feature))) ?? null;

function runsIn(
  records: readonly NumberedRecord[],
  origin: ClusterOrigin,
  version: number,
): readonly EarlierWrongTimes[] {
  const runs = new Map<number, EarlierWrongTimes>();
  let clocks: readonly UnitClock[] = [];
  for (const [leaf, record] of records) {
    const after = runsAfter(clocks, leaf, record, origin, version);
    clocks = after.clocks;
    for (const { device, doubt, since, until } of after.records)
      runs.set(doubt, {
        device,
        finding: 'failed audit',
        leaf: doubt,
        since: taiNs(since),
        until: taiNs(until),
      });
  }
  return [...runs.values()];
}

/** Enough passes on either side of a failure to include each of a few units, or to show that one is gone. */
const NEIGHBOURS = 32;

/** The failed audits, the passes that can end their runs, and the changes of units. Reading the records of all audits would take hours. */
async function tokenRecords(
  log: Log,
  device: string,
  audits: readonly AuditRow[],
): Promise<readonly NumberedRecord[]> {
  const decided = audits.filter(
    ({ verdict, reason }) => verdict !== 'inconclusive' || reason === 'CLIENT_STOPPED',
  );
  const failing = new Set<string>();
  const needed = decided.flatMap((audit, i) => {
    if (audit.verdict !== 'fail') return failing.delete(audit.unitKey) ? [audit] : [];
    failing.add(audit.unitKey);
    return decided.slice(Math.max(0, i - NEIGHBOURS), i + NEIGHBOURS);
  });
  if (needed.length === 0) return [];
  const records = await recordsAt(log, new Set(needed));
  for (const [leaf, record] of await recordsOf(log, { type: 'units', device })) {
    const { details } = fieldsOf('units', record);
    const units = details === undefined ? [] : unitCertificatesIn(await bodyOf(log, details));
    records.push([
      leaf,
      withFields(record, { type: 'failingUnits', keys: units.map(({ spki }) => sha256(spki)) }),
    ]);
  }
  return records.sort(([a], [b]) => a - b);
}

/** Splits audits that did not pass wherever one has passed in between. */
function consecutive(audits: readonly AuditRow[]): readonly (readonly AuditRow[])[] {
  const series: AuditRow[][] = [];
  for (const [i, audit] of audits.entries())
    if (audits[i - 1]?.sequence === audit.sequence - 1) series.at(-1)?.push(audit);
    else series.push([audit]);
  return series;
}

/** The failures of a series, as if the device were unchecked. Unless a record says when, its lease ended within a lease of the first audit. */
async function uncheckedFailures(log: Log, series: readonly AuditRow[]): Promise<readonly NumberedRecord[]> {
  const { recorded, lease } = series[0] as AuditRow;
  const failures = series.filter(({ verdict }) => verdict === 'fail');
  const records = await recordsAt(
    log,
    failures.filter((_, i) => (failures[i - 1]?.recorded ?? 0n) <= recorded + lease),
  );
  const end = fieldsOf('measurement', records.at(-1)?.[1] ?? new Map()).lapse?.since;
  const unchecked = { since: (end ?? recorded) - lease, until: end ?? recorded + lease, site: '' };
  return end === 0n ? [] : records.map(([leaf, record]) => [leaf, withFields(record, { unchecked })]);
}
