/** Computes the overview's health verdict and concerns from the nodes' answers. */

import { evidenceGaps } from '../../state-machine/audits/conditions.js';
import type { Device } from '../../client/device-summary.js';
import { explainReason } from '../../wire/reasons.js';
import type { ClockLimits } from '../view/clock-state.js';
import { alertStates, gapToTell, kindsOf, stateToTell } from '../view/devices.js';
import type { Matter } from '../view/matters.js';
import type { ExpiryWarning } from '../../state-machine/expiry/texts.js';
import type {
  Concern,
  DoubtsInForce,
  Matters,
  ProposedDoubts,
  NamedDevices,
  Link,
  Member,
  NodeMessage,
  Overview,
  Verdict,
} from '../view/overview/api.js';
import { clockNowOf } from './clock-state.js';
import { label } from './instants.js';
import { nodeNames, servesTime, type SurveyedNode, type Survey } from '../../client/survey.js';

/** The facts that only TAA staff can see. */
export interface StaffOverviewFacts {
  readonly limits: ClockLimits | null;
  readonly waitingOrders: number;
  readonly expiries: readonly ExpiryWarning[];
  /** Those in force. */
  readonly interruptions: readonly { readonly scope: string; readonly reason: string }[];
  /** The open incidents; null if the node cannot list them. */
  readonly incidents: Matters | null;
  /** Those in force. */
  readonly doubts: DoubtsInForce & { readonly known: 'all' | 'notKept' | 'notEntered' | 'notReviewed' };
  readonly proposedDoubts: ProposedDoubts;
  /** Warnings of the nodes that other concerns say in the console's own words. */
  readonly restatedWarnings: readonly string[];
  /** The last day's clock disruptions, oldest first; null if the node cannot list them. */
  readonly disruptions: readonly Disruption[] | null;
}

export interface Disruption {
  readonly node: string;
  /** Unit: TAI ns. */
  readonly time: bigint;
  readonly jumpNs: number | null;
}

/** The facts that are shown to a subscriber instead. */
export interface SubscriberOverviewFacts {
  /** Everything that concerns the subscriber, newest first; null if the node cannot list it. */
  readonly matters: readonly Matter[] | null;
  /** True if every open matter is a doubt. */
  readonly onlyDoubts: boolean;
}

/** The most devices, incidents or doubts that one concern names. */
export const MOST_NAMED = 5;

export function assess(
  survey: Survey,
  devices: readonly Device[],
  known: StaffOverviewFacts | SubscriberOverviewFacts,
): Overview {
  const [staff, own] = 'matters' in known ? [null, known] : [known, null];
  const { best, now } = survey;
  const members = membersOf(survey);
  const leader =
    [best, ...survey.seen.map(({ status }) => status)].find((view) => view.leader !== '')?.leader ?? null;
  const links = staff && linksOf(members, survey.seen);
  const concerns: readonly Concern[] = [
    ...(staff !== null && leader === null ? [{ kind: 'noLeader' } as const] : []),
    ...survey.silent.map(({ node }) => ({ kind: 'silent', node }) as const),
    ...(staff === null ? [] : clusterConcerns(survey, links ?? [], staff, leader !== null)),
    ...deviceConcerns(devices, own?.matters ?? []),
    ...(staff === null || staff.waitingOrders === 0
      ? []
      : [{ kind: 'orders', count: staff.waitingOrders } as const]),
    ...(staff?.expiries ?? []).map(expiryConcern),
    ...('matters' in known ? ownConcerns(known) : recordedConcerns(known)),
  ];
  const byToken = devices.filter((device) => device.byToken).length;
  const inState = (wanted: Device['state']): number => devices.filter(({ state }) => state === wanted).length;
  return {
    ...{ leader, members, links },
    // Notes do not change the verdict.
    concerns: [...concerns, ...(staff === null ? [] : notesOf(survey))],
    now: now === 0n ? null : label(now),
    laboratory: best.laboratory,
    verdict: 'matters' in known ? ownVerdictOf(concerns, known) : verdictOf(survey, concerns, known),
    otherMatters: own?.matters?.filter(({ status }) => status !== 'open') ?? [],
    limits: staff?.limits ?? null,
    devices: { all: devices.length - byToken - inState('audited'), issuing: inState('certified') },
    leases: staff && best.service && { expected: best.service.expected, leased: best.service.leased },
    byToken: { all: byToken, passing: inState('withoutInterlock') },
    records: Number(best.logSize),
  };
}

function ownVerdictOf(concerns: readonly Concern[], { onlyDoubts }: SubscriberOverviewFacts): Verdict {
  if (concerns.length === 0) return 'ownWell';
  if (concerns.every(({ kind }) => kind === 'untold')) return 'ownUnknown';
  return onlyDoubts && concerns.every(({ kind }) => kind === 'matter') ? 'ownDoubts' : 'ownAttention';
}

function verdictOf({ seen }: Survey, concerns: readonly Concern[], staff: StaffOverviewFacts): Verdict {
  const has = (kind: Concern['kind']): boolean => concerns.some((concern) => concern.kind === kind);
  if (has('noLeader')) return 'noMajority';
  if (!seen.some(({ clock }) => servesTime(clock))) return 'noTime';
  if (staff.interruptions.some(({ scope }) => scope === 'all')) return 'interrupted';
  if (seen.some(({ status }) => status.warningSubjects.includes('SERVICE_LOST'))) return 'notServed';
  if (!seen.some(({ clock }) => clock.state === 'CLOCK_STATE_SYNCHRONISED')) return 'holdover';
  if (has('fragile')) return 'fragile';
  if (concerns.length === 0) return 'well';
  // A doubt can stay for years, and must not hide that something new needs a person.
  return !staff.doubts.isLasting && concerns.every(({ kind }) => kind === 'doubts') ? 'doubts' : 'attention';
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
  return members.flatMap(({ name: a }, i) =>
    members.slice(i + 1).map(({ name: b }): Link => {
      const heard = seen.flatMap((own) =>
        own.node === a ? hears(own, b) : own.node === b ? hears(own, a) : [],
      );
      return { between: [a, b], state: heard.includes(false) ? 'down' : heard.length > 0 ? 'up' : 'unknown' };
    }),
  );
}

/** Evidence of whether a node hears `other`. Raft links only the leader to its followers; clock comparisons link all pairs. */
function hears({ status, clock }: SurveyedNode, other: string): readonly boolean[] {
  const followers = status.role === 'RAFT_ROLE_LEADER' ? status.nodes : [];
  return [
    ...followers.filter(({ node }) => node === other).map(({ recentlyActive }) => recentlyActive),
    ...(status.leader === other ? [true] : []),
    ...clock.clockPeers
      .filter(({ name, silent, answered }) => name === other && (silent || answered !== '0'))
      .map(({ silent }) => !silent),
  ];
}

function clusterConcerns(
  survey: Survey,
  links: readonly Link[],
  staff: StaffOverviewFacts,
  isLed: boolean,
): readonly Concern[] {
  const { seen, silent, best } = survey;
  const answers = (name: string): boolean => seen.some(({ node }) => node === name);
  const isAsked = (name: string): boolean => answers(name) || silent.some(({ node }) => node === name);
  return [
    // A node that is down is reported once, and not again for each of its links.
    ...links
      .filter(({ state, between }) => state === 'down' && between.every(answers))
      .map(({ between }) => ({ kind: 'cut', between }) as const),
    ...(isLed && best.criticalSites.length > 0
      ? [{ kind: 'fragile', sites: best.criticalSites } as const]
      : []),
    ...clockConcerns(seen, staff.limits),
    ...groupSimilarMessages(
      'impaired',
      seen.flatMap((own) => impairmentsOf(own, isLed)),
    ),
    ...groupSimilarMessages(
      'warning',
      seen
        .flatMap(({ node, status }) => status.warnings.map((says) => ({ node, says })))
        .filter(({ says }) => !staff.restatedWarnings.includes(says)),
    ),
    ...best.nodes
      .filter(({ node }) => !isAsked(node))
      .map(({ node }) => ({ kind: 'notAsked', node }) as const),
    ...staff.interruptions.map(({ reason }) => ({ kind: 'interrupted', reason }) as const),
  ];
}

const notesOf = ({ seen }: Survey): readonly Concern[] =>
  groupSimilarMessages(
    'note',
    seen.flatMap(({ node, status }) => status.notes.map(({ message }) => ({ node, says: message }))),
  );

function groupsOf<T>(
  items: readonly T[],
  keyOf: (item: T) => string,
): readonly (readonly [key: string, items: readonly T[]])[] {
  const groups = new Map<string, T[]>();
  for (const item of items) groups.set(keyOf(item), [...(groups.get(keyOf(item)) ?? []), item]);
  return [...groups];
}

function clockConcerns(seen: readonly SurveyedNode[], limits: ClockLimits | null): readonly Concern[] {
  const clocks = seen.map(({ node, clock }) => ({ node, ...clockNowOf(clock) }));
  const uncertain = clocks
    .filter(
      ({ state, bound }) =>
        state === 'synchronised' && bound !== null && limits !== null && bound > limits.alarm,
    )
    .map(({ node }) => node);
  return [
    ...groupsOf(clocks, ({ state }) => state)
      .filter(([state]) => state !== 'synchronised')
      .map(([state, group]): Concern =>
        state === 'holdover'
          ? { kind: 'holdover', clocks: group }
          : { kind: 'clock', state, nodes: group.map(({ node }) => node) },
      ),
    ...(uncertain.length === 0 ? [] : [{ kind: 'uncertain', nodes: uncertain } as const]),
  ];
}

/** A node's impairments, except those that another concern already reports. */
function impairmentsOf({ node, status, clock }: SurveyedNode, isLed: boolean): readonly NodeMessage[] {
  const isReported = (reason: string): boolean =>
    (!isLed && reason === 'NO_QUORUM') || (clockNowOf(clock).bound === null && reason.startsWith('CLOCK_'));
  return status.impairments
    .filter((reason) => !isReported(reason))
    .map((reason) => ({ node, says: explainReason(reason, status.impairmentDetails) }));
}

/** Makes one concern for all nodes whose messages differ only in the node name and in numbers. */
const groupSimilarMessages = (
  kind: 'impaired' | 'warning' | 'note',
  sayings: readonly NodeMessage[],
): readonly Concern[] =>
  groupsOf(sayings, ({ node, says }) =>
    (node === '' ? says : says.replaceAll(node, '')).replace(/[-+]?\d[\d.,]*( ?[mun]?s\b)?/g, ''),
  ).map(([, group]) => ({ kind, sayings: group }));

const asConcern = (matter: Matter): Concern => ({ kind: 'matter', matter });

const ownConcerns = ({ matters }: SubscriberOverviewFacts): readonly Concern[] =>
  matters?.filter(({ status }) => status === 'open').map(asConcern) ?? [{ kind: 'untold', what: 'own' }];

/** Concerns that come from the log and the register rather than from a node's status. */
function recordedConcerns(staff: StaffOverviewFacts): readonly Concern[] {
  const { incidents, doubts, proposedDoubts, disruptions } = staff;
  const listed = (concern: Concern & Matters): readonly Concern[] => (concern.count === 0 ? [] : [concern]);
  return [
    ...listed({ kind: 'proposedDoubts', ...proposedDoubts }),
    ...(disruptions === null
      ? [{ kind: 'untold', what: 'disruptions' } as const]
      : disruptionConcerns(disruptions)),
    ...(incidents === null
      ? [{ kind: 'untold', what: 'incidents' } as const]
      : listed({ kind: 'incidents', ...incidents })),
    ...listed({ kind: 'doubts', ...doubts }),
    ...(doubts.known === 'all' ? [] : [{ kind: 'untold', what: doubts.known } as const]),
  ];
}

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

const deviceConcerns = (devices: readonly Device[], matters: readonly Matter[]): readonly Concern[] =>
  [
    ...alertStates.map((state) => {
      const inState = devices.filter((one) => stateToTell(one) === state && !isToldBy(matters, one));
      return { kind: 'devices' as const, state, kinds: kindsOf(inState), ...named(inState) };
    }),
    ...evidenceGaps.map((gap) => ({
      kind: 'evidenceGap' as const,
      gap,
      ...named(devices.filter((one) => gapToTell(one) === gap)),
    })),
  ].filter(({ count }) => count > 0);

function expiryConcern({ urgency, problem, advice, commands }: ExpiryWarning): Concern {
  const capitalised = (text: typeof problem) => ({
    ...text,
    en: text.en.charAt(0).toUpperCase() + text.en.slice(1),
  });
  return {
    kind: 'expiry',
    isUrgent: urgency !== 'soon',
    problem: capitalised(problem),
    advice: capitalised(advice),
    commands,
  };
}
