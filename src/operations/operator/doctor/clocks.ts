/** The findings about a node's clock and its time sources. */

import { enumLabel } from '../../cluster-client/answers.js';
import { boundOf } from '../../cluster-client/clocks.js';
import { formatNs, formatRoughly } from '#base/time/duration-text.js';
import { noticedErrors } from '#base/time/monitor-votes.js';
import { MINUTE, NS_PER_MS } from '#base/time/types.js';
import type { GetClockResponse__Output } from '#platform/wire/gen/taa/v1/GetClockResponse.js';
import type { GetStatusResponse__Output } from '#platform/wire/gen/taa/v1/GetStatusResponse.js';
import { describeStandard } from '../standard-text.js';
import { found, type DoctorFinding } from './finding.js';

type Status = GetStatusResponse__Output;

/** The delay of the alert TaaClockInHoldover. A long path or a lost packet causes a holdover of a few minutes. */
export const HOLDOVER_DELAY = 10n * MINUTE;

const isInOutage = ({ carriedBy }: GetClockResponse__Output): boolean =>
  carriedBy === 'standard' || carriedBy === 'oscillator';

/** Half of the holdover is spent, which is when the alert TaaHoldoverRunsOut fires. */
const isRunningOut = (clock: GetClockResponse__Output): boolean =>
  isInOutage(clock) && BigInt(clock.holdoverLeftNs) <= BigInt(clock.referenceAgeNs);

/** A node of an earlier release states no age, and so gets no delay. */
const isInBriefHoldover = (clock: GetClockResponse__Output): boolean =>
  clock.holdoverAgeNs !== '0' &&
  BigInt(clock.holdoverAgeNs) < HOLDOVER_DELAY &&
  !isRunningOut(clock) &&
  clock.referenceJumpNs === '0';

function describeOutage(clock: GetClockResponse__Output): string {
  if (!isInOutage(clock)) return '';
  const { carriedBy, referenceAgeNs, holdoverLeftNs } = clock;
  const carrier = carriedBy === 'standard' ? 'the frequency standard' : "the host's oscillator";
  return `: the reference has been silent for ${formatRoughly(BigInt(referenceAgeNs))}, and ${carrier} carries the clock for another ${formatRoughly(BigInt(holdoverLeftNs))}`;
}

/** On a long path, the bound passes the limit between two polls, although the reference answers each of them. */
function describeWideBound(clock: GetClockResponse__Output): string {
  const bound = boundOf(clock) ?? 0n;
  const limit = BigInt(clock.syncLimitNs);
  if (clock.carriedBy !== 'reference' || bound <= limit) return '';
  return `: its bound of ${formatNs(bound)} is above taaAlarm (${formatNs(limit)}), and its reference last answered ${formatRoughly(BigInt(clock.referenceAgeNs))} ago`;
}

export function clockFindings(
  { node, nodes }: Pick<Status, 'node' | 'nodes'>,
  clock: GetClockResponse__Output,
): readonly DoctorFinding[] {
  const kind = nodes.find((member) => member.node === node)?.kind;
  const { standard } = clock;
  return [
    ...(kind === 'witness' ? [] : stateFindings(node, kind, clock)),
    ...clock.clockPeers
      .filter(({ verdict }) => verdict === 'disagree')
      .map(({ name }) => found('peerDisagrees', node, `its clock contradicts that of ${name}`)),
    ...clock.sources.flatMap((source) => sourceFindings(node, source)),
    ...(kind === 'witness' || standard === null
      ? []
      : [found('standard', node, describeStandard(standard) + describeReserve(clock))]),
    ...(kind === 'witness' ? [] : [monitorsNote(node, clock)]),
  ];
}

function stateFindings(
  node: string,
  kind: string | undefined,
  clock: GetClockResponse__Output,
): readonly DoctorFinding[] {
  if (isInBriefHoldover(clock)) {
    const outlook = isInOutage(clock) ? `${describeOutage(clock)}; it then stops` : describeWideBound(clock);
    return [found('holdover', node, `its clock has been in holdover for less than ten minutes${outlook}`)];
  }
  const state = enumLabel(clock.state) ?? 'unknown';
  // Like a witness, a standby needs no clock to be healthy.
  if (state === 'synchronised' || kind === 'standby') return [];
  const name = state === 'holdover' ? 'longHoldover' : state === 'quarantined' ? state : 'clockState';
  return [
    found(
      name,
      node,
      `its clock is in the state ${state}${describeOutage(clock) || describeWideBound(clock)}`,
    ),
  ];
}

function sourceFindings(
  node: string,
  source: GetClockResponse__Output['sources'][number],
): readonly DoctorFinding[] {
  const { name, role, address, reach, unanswered, rejected, refusals } = source;
  const denied = refusals.flatMap((refusal) => (refusal.denied ? [refusal.address] : []));
  // The node's own finding CLOCK_DENIED names the cause, which is not the firewall.
  if (reach !== 0 || address.split(', ').every((one) => denied.includes(one))) return [];
  if (unanswered === '0' && rejected === '0')
    return [found('sourceUntried', node, `the source ${name} has not answered yet`)];
  const hint =
    role === 'standard' ? '; if its server runs, check that it has the key as an AES-CMAC key' : '';
  return [
    {
      ...found('sourceUnusable', node, `the source ${name} gave no usable answer to its last queries${hint}`),
      source: name,
    },
  ];
}

const describeReserve = ({ carriedBy, holdoverLeftNs }: GetClockResponse__Output): string =>
  carriedBy === 'reference'
    ? `; without the reference its clock would last ${formatRoughly(BigInt(holdoverLeftNs))}`
    : '';

const isLoopback = (address: string): boolean => address.startsWith('127.') || address === '::1';

/**
 * What the standards of the cluster lack as a whole. Two sites may use one private address for two devices, so that is only a note.
 * @param clocks of the nodes that answer
 */
export function standardsNotes(
  members: Status['nodes'],
  clocks: readonly GetClockResponse__Output[],
): readonly DoctorFinding[] {
  const used = clocks.flatMap(({ node, site, sources }) =>
    sources.flatMap(({ role, address }) => (role === 'standard' ? [{ node, site, address }] : [])),
  );
  const shared = [...new Set(used.map(({ address }) => address))].flatMap((address) => {
    const sites = new Set(used.filter((use) => use.address === address).map(({ site }) => site));
    if (sites.size < 2 || address === '' || isLoopback(address)) return [];
    return found(
      'sharedStandard',
      null,
      `the sites ${[...sites].join(' and ')} read a frequency standard at ${address}, which may be one device`,
    );
  });
  const voters = members.filter(({ kind }) => kind !== 'standby').map(({ node }) => node);
  const without = clocks.filter(({ node, standard }) => standard === null && voters.includes(node));
  if (used.length === 0 || 2 * without.length < voters.length) return shared;
  const names = without.map(({ node }) => node).join(' and ');
  return [
    ...shared,
    found(
      'fewStandards',
      null,
      `only a minority of the voters has a frequency standard, which is missing at ${names}`,
    ),
  ];
}

/** What the monitors that answer would notice of a false reference. */
function monitorsNote(node: string, clock: GetClockResponse__Output): DoctorFinding {
  const heard = clock.sources
    .filter(({ role, authenticated, reach }) => role === 'monitor' && authenticated && reach !== 0)
    // A monitor that answered while the clock had no time was not compared. Half its round trip is the least that it leaves open.
    .map((source) => ({
      ...source,
      uncertaintyNs: BigInt(source.lastUncertaintyNs) || BigInt(source.lastDelayNs) / 2n,
    }));
  const { alarmNs, stopNs } = noticedErrors(heard, boundOf(clock) ?? 0n);
  const about = (ns: bigint): string => `about ${(ns + NS_PER_MS - 1n) / NS_PER_MS} ms`;
  const reported =
    alarmNs === null ? '' : `its monitors would report an error of the reference from ${about(alarmNs)}`;
  if (stopNs !== null)
    return found('monitors', node, `${reported}, and stop the clock from ${about(stopNs)}`);
  const detail =
    reported &&
    `${reported}, but a false reference would not stop its clock (authenticated monitors that answer: ${heard.length})`;
  return found('fewMonitors', node, detail);
}
