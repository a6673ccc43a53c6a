/** The metrics of the clock: state, bound, sources, anomalies, peers, leap seconds. */

import {
  clockStates,
  leapStates,
  peerVerdicts,
  referenceAnomalies,
  type ClockReading,
} from '#base/time/types.js';
import { halfWidthOf } from '#clock/core/reading.js';
import type { ClockStatus, PeerStatus, SourceStatus } from '#clock/index.js';
import { flag, perItem, seconds, type PulledMetrics, type Sample } from '#platform/program/pulled-metric.js';
import { carrierOf, carriers, holdoverLeft, referenceAge } from '../timekeeping/holdover.js';

/** Event counts since the start of the process. The keys come from fixed lists. */
export interface ClockCounts {
  /** The number of state changes that were disruptions. */
  readonly disruptions: number;
  readonly anomalies: Readonly<Record<string, number>>;
  readonly transitions: Readonly<Record<string, number>>;
  readonly kisses: Readonly<Record<string, number>>;
}

export interface ClockSnapshot {
  readonly reading: ClockReading;
  /** The clock worker's latest status; null before its first answer. */
  readonly status: ClockStatus | null;
  readonly counts: ClockCounts;
  readonly leapTableDaysLeft: number;
  readonly leapTableApproved: boolean;
  /** Clock of the host − TAA clock. Unit: ns. Null while the TAA clock does not know the time. */
  readonly hostOffsetNs: bigint | null;
  /** Half-widths of the interval at which the policy wants an alarm, and at which the node stops measuring. Unit: ns. */
  readonly limits: { readonly alarm: bigint; readonly stop: bigint };
  /** What is wrong with the discipline of the host's clock. */
  readonly hostFindings: readonly string[];
}

interface WithClock {
  readonly clock: ClockSnapshot;
}

const counted = (label: string, counts: Readonly<Record<string, number>>): readonly Sample[] =>
  Object.entries(counts).map(([name, count]) => [{ [label]: name }, count] as const);

const sourcesOf = ({ status }: ClockSnapshot): readonly SourceStatus[] => status?.sources ?? [];
const peersOf = ({ status }: ClockSnapshot): readonly PeerStatus[] => status?.peers ?? [];

const sourceLabels = ['source', 'role'];

const perSource = perItem(sourceLabels, ({ clock }: WithClock) =>
  sourcesOf(clock).map((source) => {
    const age = source.lastMono === null ? null : clock.reading.mono - source.lastMono;
    return [
      { source: source.name, role: source.role },
      { ...source, age },
    ] as const;
  }),
);
const perPeer = perItem(['peer'], ({ clock }: WithClock) =>
  peersOf(clock).map((peer) => [{ peer: peer.name }, peer] as const),
);

export const clockMetrics: PulledMetrics<WithClock> = {
  taa_clock_state: [
    '1 for the current state of the clock, 0 for the others; time is served in synchronised and holdover.',
    ({ clock }) => clockStates.map((state) => [{ state }, flag(state === clock.reading.state)] as const),
    ['state'],
  ],
  taa_clock_uncertainty_seconds: [
    'Largest possible difference between the served time and the true time.',
    ({ clock }) => (clock.reading.rhoPpb === 0 ? [] : [[{}, seconds(halfWidthOf(clock.reading))]]),
  ],
  taa_clock_limit_seconds: [
    'Uncertainty at which the policy wants an alarm, and beyond which the node measures nothing (stop).',
    ({ clock }) => Object.entries(clock.limits).map(([limit, ns]) => [{ limit }, seconds(ns)] as const),
    ['limit'],
  ],
  taa_clock_holdover_left_seconds: [
    'For how long the clock goes on serving time if no further sample of the reference comes, counting its frequency standard; 0 while it serves none.',
    ({ clock }) => seconds(holdoverLeft(clock.status, clock.reading)),
  ],
  taa_clock_carried_by: [
    '1 for what keeps the clock right (reference, or in an outage standard or oscillator), 0 for the others.',
    ({ clock }) =>
      carriers.map((by) => [{ by }, flag(by === carrierOf(clock.status, clock.reading))] as const),
    ['by'],
  ],
  taa_clock_standard_rate_error_ratio: [
    "Assumed bound of the frequency standard's rate error; no value until the standard is measured.",
    ({ clock }) => {
      const ppb = clock.status?.standard?.assumedPpb ?? null;
      return ppb === null ? [] : [[{}, Number(ppb) / 1e9]];
    },
  ],
  taa_clock_rate_error_ratio: [
    "Assumed bound of the oscillator's rate error.",
    ({ clock }) => (clock.reading.rhoPpb === 0 ? [] : [[{}, clock.reading.rhoPpb / 1e9]]),
  ],
  taa_clock_unmonitored: [
    '1 while no monitor source answers that could confirm the reference.',
    ({ clock }) => flag(clock.reading.unmonitored),
  ],
  taa_clock_reference_anomaly: [
    '1 for what the monitors find about the reference (none, suspected or confirmed), 0 for the others.',
    ({ clock }) =>
      referenceAnomalies.map((anomaly) => [{ anomaly }, flag(anomaly === clock.reading.anomaly)] as const),
    ['anomaly'],
  ],
  taa_clock_host_offset_seconds: [
    'Clock of the host minus TAA clock.',
    ({ clock }) => (clock.hostOffsetNs === null ? [] : [[{}, seconds(clock.hostOffsetNs)] as const]),
  ],
  taa_clock_host_finding: [
    "1 for each problem with the synchronisation of the host's own clock.",
    ({ clock }) => clock.hostFindings.map((finding) => [{ finding }, 1] as const),
    ['finding'],
  ],
  taa_clock_disruptions_total: [
    'How often the clock started anew, after a jump, a suspend, or a contradiction by peers.',
    ({ clock }) => clock.counts.disruptions,
  ],
  taa_clock_epoch: [
    'Epoch of the clock, which survives restarts. Readings of different epochs must not be compared.',
    ({ clock }) => clock.reading.epoch,
  ],
  ...perSource({
    taa_clock_samples_accepted_total: ['Samples of the source that were used.', ({ accepted }) => accepted],
    taa_clock_samples_rejected_total: [
      'Samples of the source that failed a test.',
      ({ rejected }) => rejected,
    ],
  }),
  taa_clock_samples_failed_total: [
    'Samples by the first test that they failed; "answered": no answer came.',
    ({ clock }) =>
      sourcesOf(clock).flatMap(({ name, role, rejectedBy }) =>
        Object.entries(rejectedBy).map(([test, count]) => [{ source: name, role, test }, count] as const),
      ),
    [...sourceLabels, 'test'],
  ],
  ...perSource({
    taa_clock_source_offset_seconds: [
      'Node minus source, of the last accepted sample.',
      ({ lastOffsetNs, lastMono }) => (lastMono === null ? null : seconds(lastOffsetNs)),
    ],
    taa_clock_source_uncertainty_seconds: [
      'Uncertainty of that offset.',
      ({ lastUncertaintyNs, lastMono }) => (lastMono === null ? null : seconds(lastUncertaintyNs)),
    ],
    taa_clock_source_delay_seconds: [
      'Round trip of the last accepted sample.',
      ({ lastDelayNs, lastMono }) => (lastMono === null ? null : seconds(lastDelayNs)),
    ],
    taa_clock_source_age_seconds: [
      'Time since the last accepted sample.',
      ({ age }) => (age === null ? null : seconds(age)),
    ],
    taa_clock_source_delay_least_seconds: [
      'Shortest round trip of an accepted sample since start.',
      ({ leastDelayNs }) => (leastDelayNs === null ? null : seconds(leastDelayNs)),
    ],
    taa_clock_source_reach: [
      'How many of the last eight queries gave a sample that was used.',
      ({ reach }) => reach.toString(2).replaceAll('0', '').length,
    ],
    taa_clock_source_authenticated: [
      '1 if the last accepted sample was authenticated.',
      ({ authenticated }) => flag(authenticated),
    ],
    taa_clock_source_questions_left: [
      'Queries left in the polling budget of the source.',
      ({ questionsLeft }) => questionsLeft,
    ],
  }),
  taa_clock_reference_age_seconds: [
    'Time since the last accepted sample of any reference.',
    ({ clock }) => {
      const age = referenceAge(clock.status, clock.reading);
      return age === null ? [] : [[{}, seconds(age)]];
    },
  ],
  taa_clock_monitor_spread_seconds: [
    'Largest minus smallest offset from the monitors.',
    ({ clock }) => {
      const offsets = sourcesOf(clock)
        .filter(({ role, lastMono }) => role === 'monitor' && lastMono !== null)
        .map(({ lastOffsetNs }) => seconds(lastOffsetNs));
      return offsets.length < 2 ? [] : [[{}, Math.max(...offsets) - Math.min(...offsets)]];
    },
  ],
  taa_clock_rate_ratio: [
    'Estimated rate of TAI relative to the oscillator, minus one.',
    ({ clock }) => (clock.status?.rate ? [[{}, clock.status.rate.ratePpb / 1e9]] : []),
  ],
  taa_clock_rate_skew_ratio: [
    'Standard error of the estimated rate; the guaranteed bound does not depend on it.',
    ({ clock }) => (clock.status?.rate ? [[{}, clock.status.rate.skewPpb / 1e9]] : []),
  ],
  taa_clock_worker_delay_seconds: [
    'Event loop delay of the clock thread, 99th percentile since start.',
    ({ clock }) => (clock.status?.workerDelayMs ?? 0) / 1e3,
  ],
  taa_clock_corrections_day_seconds: [
    'Sum of the absolute corrections of the served time in the last 24 hours.',
    ({ clock }) => seconds(clock.status?.correctionsNs ?? 0n),
  ],
  taa_clock_to_synchronisation_seconds: [
    'Time until time is served; no value if an operator must act.',
    ({ clock: { status } }) =>
      status === null || status.toSynchronisationNs === null
        ? []
        : [[{}, seconds(status.toSynchronisationNs)]],
  ],
  taa_clock_empty_intersections_total: [
    'How often intervals for the true time did not overlap, which proves an assumption wrong.',
    ({ clock }) => clock.counts.transitions['emptyIntersection'] ?? 0,
  ],
  taa_clock_suspends_total: [
    'How often the host was suspended, as detected by its boot clock.',
    ({ clock }) => clock.counts.transitions['suspended'] ?? 0,
  ],
  taa_clock_wall_steps_total: [
    'How often the wall clock of the host was set; the TAA clock does not follow it.',
    ({ clock }) => clock.counts.anomalies['wallClockStepped'] ?? 0,
  ],
  taa_clock_anomalies_total: [
    'Anomalies of the clock by code; each is recorded in the audit log.',
    ({ clock }) => counted('code', clock.counts.anomalies),
    ['code'],
  ],
  taa_clock_transitions_total: [
    'State changes of the clock by reason.',
    ({ clock }) => counted('reason', clock.counts.transitions),
    ['reason'],
  ],
  taa_clock_kiss_codes_total: [
    "Kiss-o'-death packets of NTP servers by code: RATE, DENY, RSTR, NTSN, or another.",
    ({ clock }) => counted('code', clock.counts.kisses),
    ['code'],
  ],
  taa_clock_peers: [
    "1 for the verdict of the other nodes' clocks on this one, 0 for the others.",
    ({ clock }) =>
      peerVerdicts.map((verdict) => [{ verdict }, flag(verdict === clock.reading.peers)] as const),
    ['verdict'],
  ],
  taa_clock_peer_rounds_total: [
    'Rounds in which a majority of the clocks agreed with this one.',
    ({ clock }) => clock.reading.peerRounds,
  ],
  taa_clock_peer_verdict: [
    '1 for the result of comparing the two clocks, 0 for the others.',
    ({ clock }) =>
      peersOf(clock).flatMap((peer) =>
        peerVerdicts.map(
          (verdict) => [{ peer: peer.name, verdict }, flag(verdict === peer.verdict)] as const,
        ),
      ),
    ['peer', 'verdict'],
  ],
  ...perPeer({
    taa_clock_peer_silent: ['1 while the clock of that node does not answer.', ({ silent }) => flag(silent)],
    taa_clock_peer_answers_total: [
      'Queries that the clock of that node answered.',
      ({ answered }) => answered,
    ],
    taa_clock_peer_missed_total: [
      'Rounds in which the clock of that node did not answer in time.',
      ({ missed }) => missed,
    ],
    taa_clock_peer_difference_seconds: [
      'Clock of that node minus this one: middle of the possible interval.',
      ({ difference }) => difference && seconds((difference.lo + difference.hi) / 2n),
    ],
    taa_clock_peer_difference_uncertainty_seconds: [
      'Half the width of that interval.',
      ({ difference }) => difference && seconds((difference.hi - difference.lo) / 2n),
    ],
    taa_clock_peer_delay_seconds: [
      'Round trip of the last query to the clock of that node.',
      ({ delay }) => (delay === null ? null : seconds(delay)),
    ],
  }),
  taa_clock_tai_offset_seconds: ['TAI - UTC that this node uses.', ({ clock }) => clock.reading.taiMinusUtc],
  taa_clock_leap_state: [
    '1 for what is known of the next leap second, 0 for the others; while doubtful, nothing is issued.',
    ({ clock }) => leapStates.map((state) => [{ state }, flag(state === clock.reading.leap)] as const),
    ['state'],
  ],
  taa_clock_leap_table_left_days: [
    'Days until the leap-seconds.list of this node expires, or the entries that continue it end. Approve a new one below 60. A list that never expires has 99999.',
    ({ clock }) => clock.leapTableDaysLeft,
  ],
  taa_clock_leap_table_left_seconds: [
    'Time until the leap-seconds.list of this node expires, counted in whole days.',
    ({ clock }) => clock.leapTableDaysLeft * 86_400,
  ],
  taa_clock_leap_table_approved: [
    '1 if the leap-seconds.list of this node is the approved one; otherwise it does not issue.',
    ({ clock }) => flag(clock.leapTableApproved),
  ],
};
