/** `taactl clock …`: the nodes' clocks, their sources, what the log says of them, and leap seconds. */

import { NS_PER_S } from '#base/time/types.js';
import { formatUtcOf } from '#base/time/utc-label.js';
import { posixLabel } from '#base/calendar.js';
import { yesNo } from '../../cli/answers.js';
import { fetchClientsWithSessions } from '../client/list.js';
import { fetchClocks } from './answers.js';
import { historyCommand, plotCommand } from './history.js';
import { importCommand } from './import.js';
import { leapCommand } from './leap.js';
import { clockOpening } from './opening.js';
import { releaseCommand } from './release.js';
import { print, printAnswer, printFields, withConnection, type Session } from '../../cli/settings.js';
import { answerJson } from '../status/index.js';
import { answerCell } from '../status/text.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import { command, group } from '../../cli/options.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { formatMs, formatAtMost, formatRoughly } from '#base/time/duration-text.js';
import { describeStandard } from '#operations/operator/standard-text.js';
import { fetchCurrentStatus } from '#operations/cluster-client/answers.js';
import { boundOf, waitsForPerson, type ClockAnswer } from '#operations/cluster-client/clocks.js';
import { servesTime } from '#operations/cluster-client/survey.js';
import type { Clock } from '#operations/cluster-client/messages.js';
import { requiredString } from '../../../shared/options.js';
import { refusalReasons } from '#clock/core/sources/refusal-reasons.js';
import { writeDrawing } from './drawing-file.js';

type Instant = NonNullable<Clock['now']>;

const reasons: Readonly<Record<string, { readonly what: string } | undefined>> = refusalReasons;

/** For example `no answer: 7, server not synchronised: 2`. A test that only a newer node knows is shown by its name. */
const rejectionText = (rejections: ClockSourceStatus['rejections']): string =>
  rejections.map(({ test, count }) => `${reasons[test]?.what ?? test}: ${count}`).join(', ');

// ---- status --------------------------------------------------------------------------------------------------------

const status = command(
  'status',
  {
    summary: 'Show the state, error bound and sources of every clock',
    details:
      'LASTS is the least time for which a clock goes on serving if its reference gives no further sample. ' +
      'CARRIED BY names what keeps the clock right: the reference, or during an outage the frequency standard or the oscillator of the host. ' +
      'STAMPS says whether the kernel or the program reads the clock when a packet leaves and arrives.',
    examples: ['taactl clock status'],
  },
  (sub) => sub,
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const answers = await fetchClocks(connected, session);
      const document = { nodes: answers.map(answerJson) };
      printAnswer(session, flags, document, {
        opening: () => clockOpening(answers),
        rest: () =>
          connected.connection.isOfSubscriber ? subscriberClockTable(answers) : clockTable(answers),
      });
    }),
);

/** The subscribers' view of the clocks: one row for each reference of each node. */
function subscriberClockTable(answers: readonly ClockAnswer[]): string {
  const rows = answers.flatMap((answer) => {
    const references = 'value' in answer ? answer.value.sources : [];
    return (references.length === 0 ? [null] : references).map((source) => ({ answer, source }));
  });
  const ofClock = (value: (clock: Clock) => string) => (row: (typeof rows)[number]) =>
    answerCell(value)(row.answer);
  return renderTable(
    [
      { title: 'node', value: ({ answer }) => answer.node },
      { title: 'site', detail: true, value: ofClock(({ site }) => site) },
      { title: 'state', value: ofClock(({ state }) => state ?? '') },
      { title: 'utc', detail: true, value: ofClock(utcOf) },
      { title: 'source', value: ofClock(({ sourceName }) => sourceName) },
      { title: 'TAA - source', value: ({ source }) => (source === null ? '-' : offsetOf(source)) },
      { title: 'age', value: ({ source }) => (source === null ? '-' : ageOf(source)), right: true },
    ],
    rows,
  );
}

/** The monitors' verdict on the reference. */
const anomalies: Readonly<Record<string, string>> = {
  none: 'none',
  suspected: 'REFERENCE SUSPECTED',
  confirmed: 'REFERENCE WRONG',
};

export function clockTable(answers: readonly ClockAnswer[]): string {
  // A column that shows a fault is no detail.
  const isTrueOfAny = (test: (clock: Clock) => boolean): boolean =>
    answers.some((answer) => 'value' in answer && test(answer.value));
  const lacksReference = isTrueOfAny(({ carriedBy }) => carriedBy !== 'reference');
  const clocks = renderTable<ClockAnswer>(
    [
      { title: 'node', value: ({ node }) => node },
      {
        title: 'state',
        value: (answer) => ('value' in answer ? (answer.value.state ?? '') : answer.error.reason),
      },
      {
        title: 'utc',
        detail: true,
        value: answerCell(utcOf),
        short: answerCell((clock) => utcOf(clock).slice(0, 19)),
      },
      {
        title: 'bound',
        value: answerCell((clock) => {
          const bound = boundOf(clock);
          return bound === null ? 'unknown' : `±${formatMs(bound)}`;
        }),
        right: true,
      },
      { title: 'leap', value: answerCell(({ leap }) => leap ?? '') },
      {
        title: 'leap table',
        detail: !isTrueOfAny(({ leapStatus }) => leapStatus?.approved === false),
        value: answerCell(({ leapStatus }) => {
          if (leapStatus?.approved === false) return 'NOT APPROVED';
          return leapStatus?.approvedHash === '' ? 'built in' : 'approved';
        }),
      },
      { title: 'epoch', detail: true, value: answerCell(({ epoch }) => epoch), right: true },
      {
        title: 'monitored',
        detail: !isTrueOfAny(({ unmonitored }) => unmonitored),
        value: answerCell(({ unmonitored }) => (unmonitored ? 'no' : 'yes')),
      },
      { title: 'anomaly', value: answerCell(({ anomaly }) => anomalies[anomaly] ?? anomaly) },
      { title: 'peers', value: answerCell(({ peers }) => peers) },
      ...(answers.some((answer) => 'value' in answer && !servesTime(answer.value))
        ? [{ title: 'serves in', value: answerCell(servesIn) }]
        : []),
      {
        title: 'carried by',
        detail: !lacksReference,
        value: answerCell(({ carriedBy }) => carriedBy || '-'),
      },
      {
        title: 'last reference',
        detail: !lacksReference,
        value: answerCell(({ referenceAgeNs }) => spanOf(referenceAgeNs, ' ago')),
        right: true,
      },
      { title: 'lasts', value: answerCell(({ holdoverLeftNs }) => spanOf(holdoverLeftNs)), right: true },
      {
        title: 'corrected in 24 h',
        detail: true,
        value: answerCell(({ correctionsNs }) => formatMs(correctionsNs)),
      },
      { title: 'source', detail: true, value: answerCell(({ sourceName }) => sourceName) },
    ],
    answers,
  );
  const peers = answers.flatMap((answer) =>
    'value' in answer ? answer.value.clockPeers.map((peer) => ({ node: answer.node, ...peer })) : [],
  );
  const all = answers.flatMap((answer) =>
    'value' in answer ? answer.value.sources.map((source) => ({ node: answer.node, ...source })) : [],
  );
  const peerTable = renderTable(
    [
      { title: 'node', value: ({ node }) => node },
      { title: 'peer', value: ({ name }) => name },
      { title: 'verdict', value: ({ verdict, silent }) => (silent ? 'silent' : verdict) },
      { title: 'peer - node', value: differenceOf },
      { title: 'round trip', detail: true, value: ({ delayNs }) => lengthOf(delayNs), right: true },
      { title: 'answered', detail: true, value: ({ answered }) => answered, right: true },
      { title: 'missed', value: ({ missed }) => missed, right: true },
    ],
    peers,
  );
  const sourceTable = renderTable(
    [
      { title: 'node', value: ({ node }) => node },
      { title: 'source', value: ({ name }) => name },
      { title: 'address', detail: true, value: ({ address }) => address || 'none' },
      { title: 'role', value: ({ role }) => role },
      { title: 'accepted', detail: true, value: ({ accepted }) => accepted, right: true },
      { title: 'rejected', value: ({ rejected }) => rejected, right: true },
      { title: 'node - source', value: offsetOf },
      { title: 'age', value: ageOf, right: true },
      { title: 'stamps', detail: !all.some(asksForKernelStamps), value: ({ timeStamps }) => timeStamps },
    ],
    all,
  );
  const standards = answers.flatMap((answer) =>
    'value' in answer && answer.value.standard !== null
      ? [[answer.node, describeStandard(answer.value.standard)] as const]
      : [],
  );
  const stampNotes = all.flatMap(({ node, name, timeStampsNote }) =>
    timeStampsNote === '' ? [] : [[node, `${name}: ${timeStampsNote}`] as const],
  );
  return [
    clocks,
    ...(standards.length === 0 ? [] : [renderFields(standards)]),
    sourceTable,
    ...(stampNotes.length === 0 ? [] : [renderFields(stampNotes)]),
    ...(peers.length === 0 ? [] : [peerTable]),
  ].join('\n');
}

const asksForKernelStamps = ({ timeStamps, timeStampsNote }: ClockSourceStatus): boolean =>
  timeStamps === 'kernel' || timeStampsNote !== '';

/** The time until the clock serves, from polling interval and budget; 'not by itself' if it has no source to ask, or a latch is set. */
function servesIn(clock: Clock): string {
  if (servesTime(clock)) return '-';
  if (waitsForPerson(clock)) return 'not by itself';
  const ns = clock.toSynchronisationNs;
  return ns < NS_PER_S ? 'at the next answer' : `at most ${formatAtMost(ns)}, if the reference answers`;
}

/** A node states 0 for a length of time that it does not know. */
const spanOf = (ns: bigint, suffix = ''): string => (ns === 0n ? '-' : formatRoughly(ns) + suffix);

const lengthOf = (ns: bigint): string => (ns === -1n ? '-' : formatMs(ns));

/** Middle and half-width of the interval that contains the difference. */
function differenceOf(peer: Clock['clockPeers'][number]): string {
  if (!peer.compared) return '-';
  const low = peer.differenceLowNs;
  const high = peer.differenceHighNs;
  return `${formatMs((low + high) / 2n, true)} ±${formatMs((high - low + 1n) / 2n)}`;
}

const offsetOf = ({ lastOffsetNs, lastUncertaintyNs, lastAgeNs }: ClockSourceStatus): string =>
  lastAgeNs === -1n
    ? 'never'
    : // A clock that does not know the time cannot be compared.
      lastUncertaintyNs === 0n
      ? '-'
      : `${formatMs(lastOffsetNs, true)} ±${formatMs(lastUncertaintyNs)}`;

const ageOf = ({ lastAgeNs }: ClockSourceStatus): string =>
  lastAgeNs === -1n ? '-' : formatRoughly(lastAgeNs);

const knowsTime = (now: Instant | null): now is Instant => now !== null && now.bestTaiNs !== 0n;

const utcOf = ({ now }: Clock): string =>
  knowsTime(now) ? formatUtcOf({ best: now.bestTaiNs, taiMinusUtc: now.taiMinusUtcS }) : '-';

// ---- sources -------------------------------------------------------------------------------------------------------

const sources = command(
  'sources',
  {
    summary: 'Show every time source of every node, with its last measurement',
    details:
      'For each source it shows the role, whether it answers, what was refused and why, and the budget.',
    examples: ['taactl clock sources'],
  },
  (sub) => sub,
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const answers = await fetchClocks(connected, session);
      const document = {
        nodes: answers.map((answer) =>
          'value' in answer
            ? {
                node: answer.node,
                reachable: true,
                clockState: answer.value.state,
                sources: answer.value.sources.map(sourceJson),
                standard: answer.value.standard && { ...answer.value.standard },
              }
            : answerJson(answer),
        ),
      };
      print(session, flags, document, () =>
        answers
          .flatMap((answer) =>
            'value' in answer
              ? answer.value.sources.map((source) => sourceFields(answer.node, answer.value, source))
              : [
                  renderFields([
                    ['node', answer.node],
                    ['error', answer.error.reason],
                  ]),
                ],
          )
          .join('\n'),
      );
    }),
);

type ClockSourceStatus = Clock['sources'][number];

const sourceJson = ({ rejections, refusals, ...source }: ClockSourceStatus) => ({
  ...source,
  reach: reachOf(source.reach),
  refusals: refusals.map((refusal) => ({ ...refusal })),
  rejections: Object.fromEntries(rejections.map(({ test, count }) => [test, count])),
});

/** The outcomes of the last eight requests as bits, oldest first. */
const reachOf = (reach: number): string => reach.toString(2).padStart(8, '0');

const NO_ADDRESS =
  'none: its name was not resolved, or no NTS keys were agreed; taactl clock history --kind anomaly says why';

const roles: Readonly<Record<string, string>> = {
  reference: 'reference: steers',
  monitor: 'monitor: only watches, never steers',
  standard: 'frequency standard: carries the clock while the reference is silent',
};

export function sourceFields(node: string, clock: Clock, source: ClockSourceStatus): string {
  return renderFields([
    ['node', `${node} (clock ${clock.state ?? ''})`],
    ['source', source.name],
    ['address', source.address || NO_ADDRESS],
    ['role', roles[source.role] ?? source.role],
    ...(clock.standard?.name === source.name ? [['state', describeStandard(clock.standard)] as const] : []),
    ['gives', source.gives],
    ['authenticated', yesNo(source.authenticated)],
    ['reach', `${reachOf(source.reach)} (newest on the right)`],
    ['samples used', source.accepted],
    ['not used', rejectionText(source.rejections) || 'none'],
    ['node - source', offsetOf(source)],
    ['round trip', source.lastAgeNs === -1n ? '-' : formatMs(source.lastDelayNs)],
    ['age', ageOf(source)],
    ['time stamps', [source.timeStamps, source.timeStampsNote].filter(Boolean).join('; ')],
    ['request budget', `${source.questionsLeft} more requests are allowed now`],
    ...(source.pollFactor > 1
      ? [['asked', `${source.pollFactor} times less often than usual: it demanded that (RATE)`] as const]
      : []),
    ...source.refusals.map(
      ({ address, untilPosixS, denied }) =>
        [
          'left alone',
          `${address} until ${posixLabel(Number(untilPosixS))}: ${denied ? 'it refused service; taactl clock release ends the wait' : 'it gave a wrong time, or refused service'}`,
        ] as const,
    ),
  ]);
}

// ---- diagram -------------------------------------------------------------------------------------------------------

const diagram = command(
  'diagram',
  {
    summary: 'Draw a diagram of the time sources, nodes, sites and audited clocks',
    examples: ['taactl clock diagram --svg clocks.svg'],
  },
  (sub) => sub.option('svg', requiredString('file to write')),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const { clockDiagram } = await import('#operations/auditor/clock-charts/diagram.js');
      const input = await diagramInput(connected, session);
      await writeDrawing(flags.svg, clockDiagram(input));
      const document = { file: flags.svg, nodes: input.nodes.length, clients: input.clients.length };
      printFields(session, flags, document);
    }),
);

async function diagramInput(connected: ClusterAccess, session: Session) {
  const clocks = await fetchClocks(connected, session);
  const status = await fetchCurrentStatus(connected.connection);
  const clockOf = (node: string) => {
    const answer = clocks.find((candidate) => candidate.node === node);
    return answer !== undefined && 'value' in answer ? answer.value : null;
  };
  const clients = await fetchClientsWithSessions(connected, '');
  const first = clocks.find((answer) => 'value' in answer);
  return {
    cluster: connected.connection.cluster,
    sourceName: first !== undefined && 'value' in first ? first.value.sourceName : '',
    laboratory: status.laboratory,
    nodes: status.nodes.map(({ node, site, kind }) => {
      const clock = clockOf(node);
      return {
        node,
        site,
        kind,
        state: clock === null ? null : (clock.state ?? ''),
        unmonitored: clock?.unmonitored ?? false,
        sources: clock?.sources ?? [],
      };
    }),
    clients: [...clients].sort((a, b) => (a.device < b.device ? -1 : 1)),
  };
}

export const clockCommands = group(
  'clock',
  "Inspect the nodes' clocks, and manage leap seconds and corrections",
  [status, sources, historyCommand, plotCommand, leapCommand, importCommand, releaseCommand, diagram],
);
