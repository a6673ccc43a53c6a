/** Makes the overview from the diagnosis of `taactl doctor`, the states of the TSAs, and what the log holds open. */

import { evidenceGaps } from '#state-machine/audits/conditions.js';
import type { Device } from '#operations/cluster-client/device-summary.js';
import type { Finding } from '#operations/operator/doctor/finding.js';
import { diagnose, linkStateOf } from '#operations/operator/doctor/findings.js';
import type { ClockLimits } from '../view/clock-state.js';
import { alertStates, gapToTell, kindsOf, stateToTell } from '../view/devices.js';
import type { Matter } from '../view/matters.js';
import type { ExpiryWarning } from '#state-machine/expiry/texts.js';
import type {
  Concern,
  DoubtsInForce,
  Matters,
  ProposedDoubts,
  NamedDevices,
  Link,
  Member,
  FindingGroup,
  Overview,
  Verdict,
} from '../view/overview/api.js';
import { clockNowOf } from './clock-state.js';
import { label } from './instants.js';
import { nodeNames, servesTime, type SurveyedNode, type Survey } from '#operations/cluster-client/survey.js';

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
  const leader = leaderOf(survey);
  const links = staff && linksOf(members, survey.seen);
  const findings = staff === null ? [] : findingsOf(survey, staff);
  const groups = (state: Finding['state']): readonly FindingGroup[] =>
    grouped(findings.filter((each) => each.state === state));
  const concerns: readonly Concern[] = [
    ...[...groups('problem'), ...groups('notChecked')].map(
      (group) => ({ kind: 'finding', ...group }) as const,
    ),
    ...(staff?.interruptions.map(({ reason }) => ({ kind: 'interrupted', reason }) as const) ??
      survey.silent.map(({ node }) => ({ kind: 'silent', node }) as const)),
    ...deviceConcerns(devices, own?.matters ?? []),
    ...(staff === null || staff.waitingOrders === 0
      ? []
      : [{ kind: 'orders', count: staff.waitingOrders } as const]),
    ...('matters' in known ? ownConcerns(known) : recordedConcerns(known)),
  ];
  const byToken = devices.filter((device) => device.byToken).length;
  const inState = (wanted: Device['state']): number => devices.filter(({ state }) => state === wanted).length;
  return {
    ...{ leader, members, links, concerns, notes: groups('note') },
    now: now === 0n ? null : label(now),
    laboratory: best.laboratory,
    verdict:
      'matters' in known
        ? ownVerdictOf(concerns, known)
        : verdictOf(survey, leader, findings, concerns, known),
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

/** A node goes on naming a leader for a while after that leader has stepped down, or has lost its majority. */
function leaderOf({ best, seen }: Survey): string | null {
  const views = [best, ...seen.map(({ status }) => status)];
  const hasNone = (name: string): boolean => views.some(({ node, leader }) => node === name && leader === '');
  const voters = best.nodes.filter(({ kind, inForce }) => inForce && kind !== 'standby');
  if (voters.length > 0 && 2 * voters.filter(({ node }) => hasNone(node)).length >= voters.length)
    return null;
  return views.find(({ leader }) => leader !== '' && !hasNone(leader))?.leader ?? null;
}

function verdictOf(
  { seen, best, isImpaired }: Survey,
  leader: string | null,
  findings: readonly Finding[],
  concerns: readonly Concern[],
  staff: StaffOverviewFacts,
): Verdict {
  const has = (wanted: string): boolean => findings.some(({ code }) => code === wanted);
  if (leader === null) return 'noMajority';
  if (!seen.some(({ clock }) => servesTime(clock))) return 'noTime';
  if (staff.interruptions.some(({ scope }) => scope === 'all')) return 'interrupted';
  // The nodes report a loss only after a delay, and only while they have a leader. A silent TSA may be switched off.
  const hasLapsed = concerns.some((each) => each.kind === 'devices' && each.state === 'expired');
  const isNoneLeased = best.service?.leased === 0 && best.service.expected > 0;
  if (has('SERVICE_LOST') || (hasLapsed && isNoneLeased)) return 'notServed';
  if (isImpaired) return 'impaired';
  if (!seen.some(({ clock }) => clock.state === 'CLOCK_STATE_SYNCHRONISED')) return 'holdover';
  // Also as a note, because "all is well" promises that any site may fail.
  if (has('criticalSites')) return 'fragile';
  if (concerns.length === 0) return 'well';
  if (concerns.every((each) => each.kind === 'finding' && each.state === 'notChecked')) return 'unchecked';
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

/** A node that is down is told once, and not again for each of its links and for all that it leaves unchecked. */
function findingsOf({ seen, silent }: Survey, staff: StaffOverviewFacts): readonly Finding[] {
  const statuses = [...seen.map(({ node, status }) => ({ node, value: status })), ...silent];
  const clocks = seen.map(({ node, clock }) => ({ node, value: clock }));
  const followsFromSilence = ({ state, area, names }: Finding): boolean =>
    (state === 'notChecked' || area === 'links') && silent.some(({ node }) => names.includes(node));
  return diagnose({ statuses, clocks, expiry: staff.expiries }).filter(
    (finding) => !followsFromSilence(finding) && !staff.restatedWarnings.includes(finding.message),
  );
}

const distinct = (texts: readonly string[]): readonly string[] => [...new Set(texts)];

const grouped = (findings: readonly Finding[]): readonly FindingGroup[] =>
  groupsOf(findings, ({ title }) => title.en).map((group) => {
    const [{ state, title, remedy, declared }] = group;
    const told = group.filter(({ detail }) => detail !== '');
    return {
      ...{ state, title, remedy, isOfClocks: declared.area === 'clocks' },
      codes: distinct(group.map(({ code }) => code)),
      names: distinct(group.flatMap(({ names }) => names)),
      details: groupsOf(told, ({ detail }) => detail).map((same) => ({
        nodes: distinct(same.flatMap(({ node }) => node ?? [])),
        says: same[0].detail,
      })),
    };
  });

function groupsOf<T>(items: readonly T[], keyOf: (item: T) => string): readonly (readonly [T, ...T[]])[] {
  const groups = new Map<string, [T, ...T[]]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group === undefined) groups.set(keyOf(item), [item]);
    else group.push(item);
  }
  return [...groups.values()];
}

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
