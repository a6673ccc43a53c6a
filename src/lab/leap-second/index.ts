/**
 * Takes a running laboratory through a leap second, with the same steps as a real TAA: a new leap-seconds.list is approved and installed, and
 * the reference announces the second and inserts it. The nodes get no other instruction. The one difference from reality is that the
 * laboratory skips to the end of the month.
 */

import type { LeapEntry, LeapTable } from '#base/time/leap-table.js';
import { NS_PER_S, taiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { withNextLeap } from '../lab-time.js';
import type { Laboratory } from '../laboratory.js';
import { isInserted, type LeapPassage } from './passage.js';
import {
  allRunning,
  answeringNodes,
  answerOf,
  certificateSince,
  decidedSince,
  recordsIn,
  type SeenCertificate,
  type LabObservation,
} from '../watching/observation.js';
import { jump } from '../skipped-time/jump.js';
import { installLeapList, isHeld, pollUntil, type SkipMonitor } from '../skipped-time/time-skip.js';
import { recordAs } from '#state-machine/records/index.js';
import { findRecords } from '#operations/cluster-client/log/log.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';

/** The time that the TSAs need to start and to be audited. */
const AUDITS_LEAD_S = 12;
/** If a busy machine misses a leap second, the next month gets a longer lead. */
const LEAD_FACTORS = [1n, 2n, 4n] as const;
/** For this long after the leap second the clocks ignore the reference, which cannot represent these instants. */
const REFERENCE_BLACKOUT = 6n * NS_PER_S;
/** The latest leap second, counted from the laboratory's creation. Its certificates are valid for a year. */
const LAST_LEAP = 330n * 86_400n * NS_PER_S;

/** False once another leap second would take the laboratory too close to the expiry of its certificates. */
export const hasRoomForLeap = ({ time, createdAt }: Laboratory): boolean =>
  lastOf(withNextLeap(time.table, time.now())).sinceTai < createdAt + LAST_LEAP;

const lastOf = ({ entries }: LeapTable): LeapEntry => entries.at(-1) ?? entries[0];

/**
 * Has no timeout of its own.
 * @throws the signal's reason, or RpcError if an order fails
 */
export async function passLeapSecond(lab: Laboratory, monitor: SkipMonitor): Promise<LeapPassage> {
  await pollUntil(lab, monitor.signal, ({ honest }) => honest.mayIssue);
  for (const factor of LEAD_FACTORS) {
    const lead = factor * shortestLead(lab);
    const table = withNextLeap(lab.time.table, taiNs(lab.time.now() + lead));
    await announce(lab, table, monitor);
    const before = await approach(lab, lastOf(table), lead, monitor);
    if (before !== null) return cross(lab, table, before, monitor);
    monitor.tell({
      en: 'This machine was too busy to issue a certificate before that midnight, so the next month is tried.',
      ja: 'このマシンの負荷が高く、月末までに証明書を発行できなかったため、翌月末でやり直します。',
    });
  }
  throw new Error('no certificate was issued in the minutes before any of three leap seconds');
}

/** How long before the leap second the laboratory arrives. Its nodes may need 50 % longer to start than last time. */
const shortestLead = ({ lastStartMs }: Laboratory): bigint =>
  BigInt(Math.ceil((1.5 * lastStartMs) / 1000) + AUDITS_LEAD_S) * NS_PER_S;

async function announce(
  lab: Laboratory,
  table: LeapTable,
  { tell, begin, signal }: SkipMonitor,
): Promise<void> {
  begin({ en: 'Announcing the leap second …', ja: 'うるう秒を予告しています…' });
  await installLeapList(lab, table, signal);
  const day = formatUtc(taiNs(lastOf(table).sinceTai - 1n), table).slice(0, 10);
  tell({
    en: `The administrator approved a list with a leap second at the end of ${day} (UTC), and the nodes have it.`,
    ja: `${day}（UTC）の最後にうるう秒を入れる一覧を管理者が承認し、各ノードに配置しました。`,
  });
}

/** Skips to just before the leap second. Returns null if it began before the cluster was certifying again. */
async function approach(
  lab: Laboratory,
  leap: LeapEntry,
  lead: bigint,
  monitor: SkipMonitor,
): Promise<LabObservation | null> {
  const begins = leap.sinceTai - NS_PER_S;
  const arrival = taiNs(begins - lead);
  const announcement = {
    en: `The TSAs and the nodes were stopped, and start again ${lead / NS_PER_S} s before the leap second.`,
    ja: `TSA と全ノードを止め、うるう秒の ${lead / NS_PER_S} 秒前まで日時を進めて、起動し直します。`,
  };
  const arrived = await jump(lab, arrival, announcement, monitor);
  const isLate = (): boolean => lab.time.now() >= begins;
  const before = await pollUntil(
    lab,
    monitor.signal,
    (observation) => isLate() || isAuditedSince(arrived, observation),
  );
  return isLate() ? null : before;
}

const isAuditedSince = (earlier: LabObservation, observation: LabObservation): boolean =>
  allRunning(observation, ({ clock }) => clock === 'serving') &&
  certificateSince(earlier, observation.honest) !== null &&
  decidedSince(earlier.wrong, observation.wrong) !== null;

async function cross(
  lab: Laboratory,
  table: LeapTable,
  before: LabObservation,
  { begin, signal }: SkipMonitor,
): Promise<LeapPassage> {
  begin({ en: 'Watching the clocks pass midnight …', ja: '日付が変わる前後の時計を観察しています…' });
  const leap = lastOf(table);
  const certificates: SeenCertificate[] =
    before.honest.certificate === null ? [] : [before.honest.certificate];
  let refused = 0;
  let reading: LeapPassage['reading'] = null;
  lab.honest.listener = {
    certificate: (certificate) => void certificates.push(certificate),
    refusal: (reason) => void (refused += reason === 'NEAR_LEAP_SECOND' ? 1 : 0),
  };
  try {
    const past = await pollUntil(lab, signal, (observation) => {
      for (const { name, time } of answeringNodes(observation))
        if (time !== null && isInserted(leap, time.tai)) reading ??= { node: name, tai: time.tai };
      return lab.time.now() > leap.sinceTai + REFERENCE_BLACKOUT && allRunning(observation, () => true);
    });
    // Only a sample from after midnight can show that a clock has missed the second.
    const heard = await pollUntil(
      lab,
      signal,
      (observation) =>
        isHeld(observation) ||
        allRunning(observation, ({ name, samples }) => samples > (answerOf(past, name)?.samples ?? 0)),
    );
    const after = await pollUntil(
      lab,
      signal,
      (observation) => isHeld(observation) || isAuditedSince(heard, observation),
    );
    const recorded = await insertedBy(lab, before, after);
    return { table, leap, before, after, certificates, refused, reading, recorded };
  } finally {
    lab.honest.listener = null;
  }
}

async function insertedBy(
  { cluster }: Laboratory,
  before: LabObservation,
  after: LabObservation,
): Promise<readonly string[]> {
  const range = { start: recordsIn(before), end: recordsIn(after), limit: 256 };
  const found = await findRecords(openLog(cluster.operator), { filter: { type: 'leapCheck' }, ...range });
  return found.flatMap(({ leaf }) => {
    const check = recordAs('leapCheck', recordOf(leaf));
    const node = check?.node;
    const isInsertion = check?.phase === 'executed' && check.change === 1;
    return isInsertion && node !== undefined ? [node] : [];
  });
}
