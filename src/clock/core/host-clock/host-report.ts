/**
 * Converts a report of the host's chronyd about the host's clock into a sample of TAI − mono. chronyd is trusted like an NTP
 * server: half its root delay plus its root dispersion is the error that it states. For the time since its last update the
 * profile's rate error is added, because chronyd assumes a much better oscillator than this clock does.
 *
 * The role depends on the sources that chronyd follows: a `reference` if the configuration names the selected one, and all that are
 * combined with it, as UTC(NICT), otherwise a `monitor` (a GNSS receiver without common-view data to NICT gives another timescale).
 */

import { abs } from '#base/time/arithmetic.js';
import { taiFromPosixNs, type LeapTable } from '#base/time/leap-table.js';
import { monoNs, type MonoNs } from '#base/time/types.js';
import { scaleUp } from '../bound.js';
import { shortAddress, type ChronydSource, type ChronydTracking } from '../packets/chronyd-packets.js';
import type { SourceRole } from '../events.js';
import { ABSURD_S, checkHostSync, nsNear, hostSyncTests, updateAge, type HostView } from './host-sync.js';
import { refidText } from '../packets/ntp-packet.js';
import { tuning, type ClockProfile } from '../profile.js';
import type { Sample } from '../sample.js';

/** The result of one query to chronyd. */
export interface HostReport {
  /** Monotonic instants before the request was sent and after the answer had arrived. */
  readonly m1: MonoNs;
  readonly m4: MonoNs;
  readonly tracking: ChronydTracking;
  /** The source that chronyd has selected; null if it has none. */
  readonly selected: ChronydSource | null;
  /** Sources that chronyd combines with the selected one. */
  readonly combined: readonly ChronydSource[];
  /** Host's wall clock − monotonic clock, nanoseconds: known to lie in [lo, hi]. */
  readonly wallMinusMono: { readonly lo: bigint; readonly hi: bigint };
}

/** All tests. The first one in this order that fails is reported. */
export const hostTests = [
  'hostInWindow',
  ...hostSyncTests,
  'hostStratumAllowed',
  'hostDistanceSane',
  'hostErrorStated',
  'hostDistanceSmall',
  'hostAwayFromLeap',
] as const;

export type HostTest = (typeof hostTests)[number];
export type HostVerdict = Readonly<Record<HostTest, boolean>>;

export type HostJudgement =
  | {
      readonly kind: 'accepted';
      readonly verdict: HostVerdict;
      readonly sample: Sample;
      readonly role: SourceRole;
      /** The source that chronyd follows, for messages: an address, or the refid of a reference clock. */
      readonly follows: string;
    }
  | { readonly kind: 'rejected'; readonly verdict: HostVerdict; readonly failed: HostTest };

export interface HostLimits {
  readonly profile: ClockProfile;
  /** Addresses and refids that chronyd must have selected to be a reference. */
  readonly references: readonly string[];
  readonly table: LeapTable;
  readonly nearLeap: (posixNs: bigint) => boolean;
}

/** Before its first update a restarted chronyd reports 1 s of delay and 1 s of dispersion (as in ClockBound). */
const RESTART_DEFAULT_S = 1;
/**
 * Root delay of a reference clock configured without `delay`. The report then omits that clock's own error, such as its cable delay. The
 * value is slightly above the 1 ns of chrony's manual, to allow for rounding.
 */
const NO_DELAY_STATED_S = 1.01e-9;

/** Converts seconds to nanoseconds, rounded away from zero and widened by the resolution of chrony's 25-bit coefficient. */
function nsUp(seconds: number): bigint {
  if (!Number.isFinite(seconds)) return 1n << 62n;
  const ns = Math.ceil(Math.abs(seconds) * 1e9 * (1 + 2 ** -23));
  return ns > 2 ** 62 ? 1n << 62n : BigInt(ns);
}

const nameOf = (source: ChronydSource | null): string | null => source?.refid ?? source?.address ?? null;

/**
 * Names the source that chronyd follows. The role is `reference` only if it and all combined sources give UTC(NICT); otherwise the first
 * combined source that does not is named too.
 */
function followedBy(
  { selected, combined, tracking }: HostReport,
  references: readonly string[],
): { readonly follows: string; readonly role: SourceRole } {
  const known = references.map(shortAddress);
  const follows = nameOf(selected) ?? tracking.address ?? refidText(tracking.refid);
  if (!known.includes(follows)) return { follows, role: 'monitor' };
  const other = combined
    .map((source) => nameOf(source) ?? 'another source')
    .find((name) => !known.includes(name));
  return other === undefined
    ? { follows, role: 'reference' }
    : { follows: `${follows} combined with ${other}`, role: 'monitor' };
}

export function judgeHostReport(report: HostReport, limits: HostLimits): HostJudgement {
  const { m1, m4, tracking, selected, wallMinusMono } = report;
  const { profile } = limits;
  const wallNs = m4 + (wallMinusMono.lo + wallMinusMono.hi) / 2n;
  const view: HostView = { tracking, selected, wallNs };
  const { follows, role } = followedBy(report, limits.references);
  const statedError = nsUp(tracking.rootDelay / 2) + nsUp(tracking.rootDispersion);
  const verdict: HostVerdict = {
    hostInWindow: m4 >= m1 && m4 - m1 <= profile.windowNs,
    ...checkHostSync(view),
    hostErrorStated: selected?.mode !== 'referenceClock' || tracking.rootDelay > NO_DELAY_STATED_S,
    // A server in local mode is recognised by its high stratum.
    hostStratumAllowed: role === 'monitor' || selected === null || selected.stratum <= profile.maxStratum,
    hostDistanceSane:
      tracking.rootDelay >= 0 &&
      tracking.rootDispersion >= 0 &&
      Math.abs(tracking.correction) < ABSURD_S &&
      !(tracking.rootDelay === RESTART_DEFAULT_S && tracking.rootDispersion === RESTART_DEFAULT_S),
    hostDistanceSmall: statedError <= profile.maxRootDistanceNs,
    hostAwayFromLeap: !limits.nearLeap(wallNs),
  };
  const failed = hostTests.find((name) => !verdict[name]);
  if (failed !== undefined) return { kind: 'rejected', verdict, failed };
  return {
    kind: 'accepted',
    verdict,
    sample: sampleOf(report, statedError + scaleUp(updateAge(view), profile.rhoFloorPpb), limits.table),
    role,
    follows,
  };
}

function sampleOf(report: HostReport, statedError: bigint, table: LeapTable): Sample {
  const { m1, m4, tracking, wallMinusMono } = report;
  const correction = nsNear(tracking.correction);
  const rounding = nsUp(tracking.correction) - abs(correction) + 2n;
  // chronyd's path to its reference may be asymmetric by up to half of this delay. As in any exchange, the asymmetry is unknown but
  // constant.
  const delay = nsUp(tracking.rootDelay);
  const error = statedError + tuning.minSampleErrorNs + rounding;
  const middle = (wallMinusMono.lo + wallMinusMono.hi) / 2n + correction;
  const labels = taiFromPosixNs(m4 + middle, table) - (m4 + middle);
  return {
    m1,
    m4,
    mid: monoNs((m1 + m4) / 2n),
    lo: wallMinusMono.lo + correction + labels - error,
    hi: wallMinusMono.hi + correction + labels + error,
    theta: middle + labels,
    // The query's own delay does not matter, because chronyd reports on the host's clock and does not read ours.
    delay,
    error: error - delay / 2n,
    leapIndicator: tracking.leap,
    stratum: tracking.stratum,
  };
}
