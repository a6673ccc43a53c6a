/** Builds the Overview page's assessment from the diagnosis of `taactl doctor`, the states of the TSAs, and the unresolved problems in the log. */

import type { Device } from '#operations/cluster-client/device-summary.js';
import {
  hasLapsed,
  kindsOf,
  tallyOf,
  troublesOf,
  type DeviceTrouble,
} from '#operations/cluster-client/device-troubles.js';
import type { DoctorFinding } from '#operations/operator/doctor/finding.js';
import { groupCauses } from '#operations/operator/doctor/groups.js';
import { leaderOf, summarise, type Summary } from '#operations/operator/doctor/summary.js';
import { MOST_NAMED } from '#operations/operator/doctor/tsa-names.js';
import { linkStateOf, type Observations } from '#operations/operator/doctor/findings.js';
import type { FindingGroup } from '#reporting/diagnosis/finding-group.js';
import type { ClockLimits } from '../view/clock-state.js';
import type { Matter } from '../view/matters.js';
import type { ExpiryWarning } from '#state-machine/expiry/texts.js';
import type {
  Concern,
  DoubtsInForce,
  Matters,
  NamedDevices,
  Link,
  Member,
  Overview,
  Verdict,
} from '../view/overview/api.js';
import { verdictWith } from '../view/overview/records.js';
import { clockNowOf } from './clock-state.js';
import { label } from './instants.js';
import { nodeNames, servesTime, type SurveyedNode, type Survey } from '#operations/cluster-client/survey.js';
import type { DoubtWarning } from '#platform/wire/facts/findings.js';

/** The facts that only TAA staff can see. */
export interface StaffOverviewFacts {
  readonly limits: ClockLimits | null;
  readonly waitingOrders: number;
  readonly expiries: readonly ExpiryWarning[];
  /** Those in force. */
  readonly interruptions: readonly { readonly scope: string; readonly reason: string }[];
  /** Those in force. */
  readonly doubts: DoubtsInForce & { readonly known: 'all' | 'notKept' | 'notEntered' | 'notReviewed' };
  readonly proposedDoubts: Matters;
  /** Warnings of the nodes that other concerns say in the console's own words. */
  readonly restatedWarnings: readonly DoubtWarning[];
}

/** The facts that need the register or the log. */
export interface RecordedFacts {
  /** The open incidents; null if the node cannot list them. */
  readonly incidents: Matters | null;
  /** The last day's clock disruptions, oldest first; null if the node cannot list them. */
  readonly disruptions: readonly Disruption[] | null;
}

export interface Disruption {
  readonly node: string;
  /** Unit: TAI ns. */
  readonly time: bigint;
  /** Whether `time` is only a lower bound. */
  readonly isFrozen?: boolean;
  readonly jumpNs: number | null;
}

/** The facts that are shown to a subscriber instead. */
export interface SubscriberOverviewFacts {
  /** Everything that concerns the subscriber, newest first; null if the node cannot list it. */
  readonly matters: readonly Matter[] | null;
  /** True if every open matter is a doubt. */
  readonly onlyDoubts: boolean;
  /** The TAA is out of service. That explains silent nodes and ended leases, whose advice would send the subscriber to a sound network. */
  readonly isWithoutService?: boolean;
}

export function assess(
  survey: Survey,
  devices: readonly Device[],
  known: StaffOverviewFacts | SubscriberOverviewFacts,
): Overview {
  const [staff, own] = 'matters' in known ? [null, known] : [known, null];
  const { best, now } = survey;
  const members = membersOf(survey);
  const leader = leaderOf(survey);
  const links = staff && linksOf(members, survey.seen);
  const summary = staff && summaryOf(survey, devices, staff);
  const restated = new Set<string | undefined>(staff?.restatedWarnings);
  const causes = summary?.causes.filter(({ kind }) => !restated.has(kind)) ?? [];
  const groups = (state: DoctorFinding['state']): readonly FindingGroup[] =>
    groupCauses(causes.filter((each) => each.state === state));
  const concerns: readonly Concern[] = [
    ...[...groups('problem'), ...groups('notChecked')].map(
      (group) => ({ kind: 'finding', ...group }) as const,
    ),
    ...(staff?.interruptions.map(({ reason }) => ({ kind: 'interrupted', reason }) as const) ?? []),
    ...(summary?.troubles.map(deviceConcern) ?? []),
    ...(staff === null || staff.waitingOrders === 0
      ? []
      : [{ kind: 'orders', count: staff.waitingOrders } as const]),
    ...('matters' in known ? ownConcerns(survey, devices, known) : doubtConcerns(known)),
  ];
  const { interlocked, byToken, isCountable } = tallyOf(devices);
  return {
    leader,
    members,
    links,
    concerns,
    notes: groups('note'),
    now: survey.isTimeKnown ? label(now) : null,
    laboratory: best.laboratory,
    isAtLeapSecond: survey.seen.some(({ clock }) => servesTime(clock) && clock.leap === 'inProgress'),
    verdict: summary === null ? ownVerdictOf(concerns, own) : verdictWith(summary.verdict, concerns),
    isIdle: summary?.isIdle ?? false,
    otherMatters: own?.matters?.filter(({ status }) => status !== 'open') ?? [],
    limits: staff?.limits ?? null,
    devices: interlocked,
    byToken,
    areDevicesCountable: isCountable,
    records: Number(best.logSize),
  };
}

function ownVerdictOf(concerns: readonly Concern[], own: SubscriberOverviewFacts | null): Verdict {
  if (own?.isWithoutService) return 'ownNoService';
  if (concerns.length === 0) return 'ownWell';
  if (concerns.every(({ kind }) => kind === 'untold')) return 'ownUnknown';
  return own?.onlyDoubts && concerns.every(({ kind }) => kind === 'matter') ? 'ownDoubts' : 'ownAttention';
}

function membersOf(survey: Survey): readonly Member[] {
  const { seen, best } = survey;
  return nodeNames(survey).map((name) => {
    const own = seen.find(({ node }) => node === name);
    const site = own?.status.site ?? best.nodes.find(({ node }) => node === name)?.site ?? '';
    return { name, site, clock: own === undefined ? null : clockNowOf(own.clock) };
  });
}

function linksOf(members: readonly Member[], seen: readonly SurveyedNode[]): readonly Link[] {
  const heard = (by: string, from: string): readonly Link['state'][] =>
    seen.flatMap(({ node, status }) => (node === by ? linkStateOf(status, from) : []));
  return members.flatMap(({ name: a }, i) =>
    members.slice(i + 1).map(({ name: b }): Link => {
      const states = [...heard(a, b), ...heard(b, a)];
      const state = (['down', 'up'] as const).find((each) => states.includes(each)) ?? 'unknown';
      return { between: [a, b], state };
    }),
  );
}

export const observationsOf = ({ seen, silent }: Survey): Pick<Observations, 'statuses' | 'clocks'> => ({
  statuses: [...seen.map(({ node, status }) => ({ node, value: status })), ...silent],
  clocks: seen.map(({ node, clock }) => ({ node, value: clock })),
});

const summaryOf = (survey: Survey, devices: readonly Device[], staff: StaffOverviewFacts): Summary =>
  summarise({
    ...observationsOf(survey),
    devices,
    expiry: staff.expiries,
    interruptions: staff.interruptions,
  });

const asConcern = (matter: Matter): Concern => ({ kind: 'matter', matter });

function ownConcerns(
  { silent }: Survey,
  devices: readonly Device[],
  { matters, isWithoutService = false }: SubscriberOverviewFacts,
): readonly Concern[] {
  const silentNodes = isWithoutService ? [] : silent;
  const unexplained = isWithoutService ? devices.filter((one) => !hasLapsed(one)) : devices;
  const open = matters?.filter(({ status }) => status === 'open').map(asConcern);
  return [
    ...silentNodes.map(({ node }) => ({ kind: 'silent', node }) as const),
    ...ownTroubles(unexplained, matters ?? []).map(deviceConcern),
    ...(open ?? [{ kind: 'untold', what: 'own' } as const]),
  ];
}

const listed = (concern: Concern & Matters): readonly Concern[] => (concern.count === 0 ? [] : [concern]);

const doubtConcerns = ({ doubts, proposedDoubts }: StaffOverviewFacts): readonly Concern[] => [
  ...listed({ kind: 'proposedDoubts', ...proposedDoubts, incidents: [] }),
  ...listed({ kind: 'doubts', ...doubts }),
  ...(doubts.known === 'all' ? [] : [{ kind: 'untold', what: doubts.known } as const]),
];

/** Concerns that come from the log and the register rather than from a node's state. */
export const recordedConcerns = ({ incidents, disruptions }: RecordedFacts): readonly Concern[] => [
  ...(disruptions === null
    ? [{ kind: 'untold', what: 'disruptions' } as const]
    : disruptionConcerns(disruptions)),
  ...(incidents === null
    ? [{ kind: 'untold', what: 'incidents' } as const]
    : listed({ kind: 'incidents', ...incidents })),
];

function disruptionConcerns(disruptions: readonly Disruption[]): readonly Concern[] {
  const last = disruptions.at(-1);
  if (last === undefined) return [];
  const jumps = disruptions.flatMap(({ jumpNs }) => jumpNs ?? []);
  const nodes = [...new Set(disruptions.map(({ node }) => node))].sort();
  return [
    {
      kind: 'disrupted',
      nodes,
      last: label(last.time),
      ...(last.isFrozen === true && { isFrozen: true }),
      jumpNs: jumps.length === 0 ? null : Math.max(...jumps),
    },
  ];
}

const named = (devices: readonly Device[]): NamedDevices => ({
  count: devices.length,
  first: devices.slice(0, MOST_NAMED).map(({ id, name }) => ({ id, name })),
});

/** An open matter, such as a stop order, tells of its devices itself, and with its reason. */
const isToldBy = (matters: readonly Matter[], { id, state }: Device): boolean =>
  matters.some(
    ({ status, deviceState, devices }) =>
      status === 'open' && deviceState === state && devices.some((one) => one.id === id),
  );

const ownTroubles = (all: readonly Device[], matters: readonly Matter[]): readonly DeviceTrouble[] =>
  troublesOf(all)
    .map((trouble) => ({
      ...trouble,
      devices: trouble.devices.filter((one) => 'gap' in trouble || !isToldBy(matters, one)),
    }))
    .filter(({ devices }) => devices.length > 0);

const deviceConcern = (trouble: DeviceTrouble): Concern =>
  'gap' in trouble
    ? { kind: 'evidenceGap', gap: trouble.gap, ...named(trouble.devices) }
    : {
        kind: 'devices',
        state: trouble.state,
        kinds: kindsOf(trouble.devices),
        isRemedyWaiting: trouble.isRemedyWaiting,
        ...(trouble.closure !== undefined && { closure: trouble.closure }),
        ...named(trouble.devices),
      };
