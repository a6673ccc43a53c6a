/** Builds the response to AdminService.GetClock: the node's clock, its sources, the peers' clocks and leap seconds. */

import type { ApprovedLeap } from '#state-machine/model.js';
import type {
  ClockService,
  ClockStatus,
  PeerStatus,
  SourceStatus,
  StampStatus,
  StandardStatus,
} from '#clock/index.js';
import type { ClockMessage } from '#rpc/backend.js';
import { coveredDaysLeft } from '#clock/core/leap/leap-policy.js';
import { refidLabel } from '#clock/core/packets/ntp-packet.js';
import { builtinLeapTable, type LeapTable } from '#base/time/leap-table.js';
import { NS_PER_S, type ClockReading, type MonoNs } from '#base/time/types.js';
import { clockStates, instantToProto, leapStates } from '#platform/wire/mapping/common.js';
import { carrierOf, holdoverAge, holdoverLeft, referenceAge } from './holdover.js';

export interface ClockKnowledge {
  readonly clock: Pick<ClockService, 'limits' | 'reading'>;
  /** The clock worker's latest status; null before its first answer. */
  readonly status: ClockStatus | null;
  /** The list that this node uses, and what the cluster approved. */
  readonly leapList: LeapTable;
  readonly approvedLeap: ApprovedLeap;
}

export function clockStatus(
  { clock, status, leapList, approvedLeap }: ClockKnowledge,
  names: Pick<ClockMessage, 'node' | 'site' | 'sourceName'>,
): ClockMessage {
  const reading = clock.reading();
  return {
    ...names,
    now: instantToProto(reading),
    state: clockStates.proto(reading.state),
    epoch: String(reading.epoch),
    acceptedSamples: String(reading.samples),
    rhoPpb: String(reading.rhoPpb),
    leap: leapStates.proto(reading.leap),
    unmonitored: reading.unmonitored,
    anomaly: reading.anomaly,
    peers: reading.peers,
    peerRounds: String(reading.peerRounds),
    sources: (status?.sources ?? []).map((source) =>
      sourceMessage(
        source,
        status?.kernelStamps?.find((each) => each.source === source.name),
        reading.mono,
      ),
    ),
    clockPeers: (status?.peers ?? []).map((peer) => peerMessage(peer, reading.mono)),
    syncLimitNs: String(clock.limits.syncNs),
    holdLimitNs: String(clock.limits.holdNs),
    toSynchronisationNs: String(status?.toSynchronisationNs ?? -1),
    // On the wire, 0 means that the clock does not wait.
    referenceJumpNs: String(status?.referenceJumpNs === 0n ? 1 : (status?.referenceJumpNs ?? 0)),
    correctionsNs: String(status?.correctionsNs ?? 0),
    holdoverAgeNs: String(holdoverAge(status, reading)),
    holdoverLeftNs: String(holdoverLeft(status, reading)),
    referenceAgeNs: String(referenceAge(status, reading) ?? 0),
    carriedBy: carrierOf(status, reading) ?? '',
    standard: status?.standard ? standardMessage(status.standard) : null,
    leapStatus: leapMessage(leapList, approvedLeap, status?.leap ?? null, reading),
  };
}

const standardMessage = (standard: StandardStatus): ClockMessage['standard'] => ({
  name: standard.name,
  state: standard.state,
  declaredPpb: String(standard.declaredPpb),
  assumedPpb: String(standard.assumedPpb ?? 0),
  observedNs: String(standard.observedNs),
  dropped: standard.dropped ?? '',
  stratum: standard.identity?.stratum ?? 0,
  refid: standard.identity === null ? '' : refidLabel(standard.identity.refid),
  identityDeclared: standard.isDeclared,
});

const age = (last: MonoNs | null, now: MonoNs): string => String(last === null ? -1 : now - last);

const sourceMessage = (
  source: SourceStatus,
  stamps: StampStatus | undefined,
  now: MonoNs,
): ClockMessage['sources'][number] => ({
  name: source.name,
  address: source.addresses.join(', '),
  role: source.role,
  operator: source.operator ?? '',
  accepted: String(source.accepted),
  rejected: String(source.rejected),
  lastOffsetNs: String(source.lastOffsetNs),
  lastUncertaintyNs: String(source.lastUncertaintyNs),
  lastDelayNs: String(source.lastDelayNs),
  lastAgeNs: age(source.lastMono, now),
  authenticated: source.authenticated,
  unanswered: String(source.unanswered),
  rejections: Object.entries(source.rejectedBy).map(([test, count]) => ({ test, count: String(count) })),
  questionsLeft: String(source.questionsLeft),
  reach: source.reach,
  gives: source.role === 'standard' ? 'frequency' : 'phase and label',
  pollFactor: source.pollFactor,
  timeStamps: stamps?.kind ?? 'program',
  timeStampsNote: stamps?.note ?? '',
  refusals: source.refusals
    .map(({ address, untilWallNs, denied }) => ({ address, denied, until: untilWallNs / NS_PER_S }))
    .filter(({ until }) => until > BigInt(Date.now()) / 1000n)
    .map(({ address, until, denied }) => ({ address, untilPosixS: String(until), denied })),
});

const peerMessage = (peer: PeerStatus, now: MonoNs): ClockMessage['clockPeers'][number] => ({
  name: peer.name,
  verdict: peer.verdict,
  silent: peer.silent,
  answered: String(peer.answered),
  missed: String(peer.missed),
  compared: peer.difference !== null,
  differenceLowNs: String(peer.difference?.lo ?? 0),
  differenceHighNs: String(peer.difference?.hi ?? 0),
  delayNs: String(peer.delay ?? -1),
  ageNs: age(peer.lastMono, now),
});

/** Whether this node's list is the approved one: before the first approval, the one that the program was built with. */
export const isLeapListApproved = (list: LeapTable, { table }: ApprovedLeap): boolean =>
  list.hash === (table?.hash ?? builtinLeapTable.hash);

const changes = { '-1': 'remove', '0': 'none', '1': 'insert' } as const;

function leapMessage(
  list: LeapTable,
  approved: ApprovedLeap,
  coming: ClockStatus['leap'] | null,
  reading: ClockReading,
): ClockMessage['leapStatus'] {
  const decision = coming?.decision;
  return {
    midnightPosixS: String(coming?.posix ?? 0),
    list: coming?.votes.list ?? '',
    indicator: coming?.votes.indicator ?? '',
    operator: coming?.votes.operator ?? '',
    decision:
      decision === undefined ? '' : decision.kind === 'doubt' ? decision.why : changes[`${decision.change}`],
    tableHash: list.hash,
    tableSource: list.source,
    tableExpiresPosixS: String(list.expiresPosix),
    tableDaysLeft: String(coveredDaysLeft({ list, entries: [] }, reading.best)),
    approvedHash: approved.table?.hash ?? '',
    approvedSource: approved.table?.source ?? '',
    approved: isLeapListApproved(list, approved),
    followsLog: true,
    announcements: approved.entries.map(({ midnight, change, reference, leaf }) => ({
      midnightPosixS: String(midnight),
      change,
      reference,
      leafIndex: String(leaf),
    })),
  };
}
