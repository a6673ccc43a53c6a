/** Is all well? A function of what the nodes said. */

import { isErrorReason, reasonInfo } from '../../wire/reasons.js';
import type { ClockLimits } from '../view/clock-state.js';
import type { Device } from '../view/devices.js';
import type { Concern, Link, Member, Overview, Verdict } from '../view/overview/api.js';
import { clockNowOf } from './clock-state.js';
import { label } from './instants.js';
import { servesTime, type Seen, type Survey } from './survey.js';

/** What a subscriber is not told. */
export interface Inside {
  readonly limits: ClockLimits | null;
  readonly waitingOrders: number;
  /** Those in force. */
  readonly interruptions: readonly { readonly scope: string; readonly reason: string }[];
}

/** So many devices are named in one concern. */
const MOST_NAMED = 5;

/** @param inside null for a subscriber */
export function assess(survey: Survey, devices: readonly Device[], inside: Inside | null): Overview {
  const { best, now } = survey;
  const members = membersOf(survey);
  const leader =
    [best, ...survey.seen.map(({ status }) => status)].find((view) => view.leader !== '')?.leader ?? null;
  const links = inside && linksOf(members, survey.seen);
  const concerns: readonly Concern[] = [
    ...(inside !== null && leader === null ? [{ kind: 'noLeader' } as const] : []),
    ...survey.silent.map(({ node }) => ({ kind: 'silent', node }) as const),
    ...(inside === null ? [] : clusterConcerns(survey, links ?? [], inside, leader !== null)),
    ...deviceConcerns(devices),
    ...(inside === null || inside.waitingOrders === 0
      ? []
      : [{ kind: 'orders', count: inside.waitingOrders } as const]),
  ];
  return {
    ...{ leader, members, links, concerns },
    now: now === 0n ? null : label(now),
    laboratory: best.laboratory,
    verdict: verdictOf(survey, concerns, inside),
    limits: inside?.limits ?? null,
    devices: { all: devices.length, issuing: devices.filter(({ state }) => state === 'certified').length },
    records: Number(best.logSize),
  };
}

function verdictOf({ seen }: Survey, concerns: readonly Concern[], inside: Inside | null): Verdict {
  const has = (kind: Concern['kind']): boolean => concerns.some((concern) => concern.kind === kind);
  if (inside === null) return concerns.length > 0 ? 'ownAttention' : 'ownWell';
  if (has('noLeader')) return 'noMajority';
  if (!seen.some(({ clock }) => servesTime(clock))) return 'noTime';
  if (inside.interruptions.some(({ scope }) => scope === 'all')) return 'interrupted';
  if (has('fragile')) return 'fragile';
  return concerns.length > 0 ? 'attention' : 'well';
}

/** The members, and whatever else is among the endpoints. */
function membersOf({ seen, silent, best }: Survey): readonly Member[] {
  const names = new Set([...best.nodes, ...seen, ...silent].map(({ node }) => node));
  return [...names].sort().map((name) => {
    const own = seen.find(({ node }) => node === name);
    const site = own?.status.site ?? best.nodes.find(({ node }) => node === name)?.site ?? '';
    return { name, site, clock: own === undefined ? null : clockNowOf(own.clock) };
  });
}

function linksOf(members: readonly Member[], seen: readonly Seen[]): readonly Link[] {
  return members.flatMap(({ name: a }, i) =>
    members.slice(i + 1).map(({ name: b }): Link => {
      const heard = seen.flatMap((own) =>
        own.node === a ? hears(own, b) : own.node === b ? hears(own, a) : [],
      );
      return { between: [a, b], state: heard.includes(false) ? 'down' : heard.length > 0 ? 'up' : 'unknown' };
    }),
  );
}

/** Consensus runs only between a leader and the others; clocks are compared between all. */
function hears({ status, clock }: Seen, other: string): readonly boolean[] {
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
  inside: Inside,
  isLed: boolean,
): readonly Concern[] {
  const { seen, silent, best } = survey;
  const answers = (name: string): boolean => seen.some(({ node }) => node === name);
  const isAsked = (name: string): boolean => answers(name) || silent.some(({ node }) => node === name);
  return [
    // A node that is down is told once, and not again for each of its links.
    ...links
      .filter(({ state, between }) => state === 'down' && between.every(answers))
      .map(({ between }) => ({ kind: 'cut', between }) as const),
    ...(isLed && best.criticalSites.length > 0
      ? [{ kind: 'fragile', sites: best.criticalSites } as const]
      : []),
    ...seen.flatMap((own) => nodeConcerns(own, inside.limits, isLed)),
    ...best.nodes
      .filter(({ node }) => !isAsked(node))
      .map(({ node }) => ({ kind: 'notAsked', node }) as const),
    ...inside.interruptions.map(({ reason }) => ({ kind: 'interrupted', reason }) as const),
  ];
}

function nodeConcerns(
  { node, status, clock }: Seen,
  limits: ClockLimits | null,
  isLed: boolean,
): readonly Concern[] {
  const { state, bound } = clockNowOf(clock);
  const isTold = (reason: string): boolean =>
    (!isLed && reason === 'NO_QUORUM') || (bound === null && reason.startsWith('CLOCK_'));
  const explained = (reason: string): string =>
    status.impairmentDetails.find((detail) => detail.startsWith(reason)) ??
    (isErrorReason(reason)
      ? `${reason}: ${reasonInfo(reason).meaning} ${reasonInfo(reason).remedy}`
      : reason);
  const isUncertain = state === 'synchronised' && bound !== null && limits !== null && bound > limits.alarm;
  return [
    ...(state === 'synchronised' ? [] : [{ kind: 'clock', node, state } as const]),
    ...(isUncertain ? [{ kind: 'uncertain', node } as const] : []),
    ...status.impairments
      .filter((reason) => !isTold(reason))
      .map((reason) => ({ kind: 'impaired', node, says: explained(reason) }) as const),
    ...status.warnings.map((says) => ({ kind: 'warning', node, says }) as const),
  ];
}

const deviceConcerns = (devices: readonly Device[]): readonly Concern[] =>
  (['failed', 'expired', 'stopped'] as const).flatMap((state) => {
    const found = devices.filter((device) => device.state === state);
    const first = found.slice(0, MOST_NAMED).map(({ id, name }) => ({ id, name }));
    return found.length === 0 ? [] : [{ kind: 'devices', state, count: found.length, first } as const];
  });
