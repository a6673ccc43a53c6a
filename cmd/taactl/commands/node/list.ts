/** `taactl node list`: the members, their progress, and whether a change of members is under way. */

import { untriedNodes } from '#operations/operator/doctor/tsas.js';
import { hexOf } from '#base/bytes.js';
import type { Language } from '#base/language.js';
import { jsonOf, yesNo } from '../../cli/answers.js';
import { printAnswer, withConnection } from '../../cli/settings.js';
import { messages as doctorMessages } from '../doctor/messages.js';
import { preferenceOf } from '../status/text.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import { command } from '../../cli/options.js';
import {
  explainMissingLeader,
  isLeader,
  fetchAllStatuses,
  fetchCurrentStatus,
  type StatusAnswer,
} from '#operations/cluster-client/answers.js';
import type { Status } from '#operations/cluster-client/messages.js';
import { obstaclesOf, restartText } from './restart-text.js';

export const listCommand = command(
  'list',
  {
    summary: 'List the members, and say which sites are safe to restart or reboot',
    details:
      'Run it before each restart or reboot: the line "safe to restart" names the sites that must wait, and why.',
    examples: ['taactl node list'],
  },
  (sub) => sub,
  (flags, session) =>
    withConnection(flags, session, async ({ connection }) => {
      const [answers, current] = await Promise.all([
        fetchAllStatuses(connection),
        fetchCurrentStatus(connection),
      ]);
      const view = leaderViewSince(current, answers);
      const nodes = memberRows(view, answers);
      const document = {
        seenBy: view.node,
        leader: view.leader === '' ? null : view.leader,
        membership: {
          version: view.membershipVersion,
          pending: view.membershipPending,
          attested: view.membershipAttested,
          awaits: view.membershipAwaits === '' ? null : view.membershipAwaits,
          problem: view.membershipProblem === '' ? null : view.membershipProblem,
        },
        preferredSite: view.preferredSite === '' ? null : view.preferredSite,
        criticalSites: isLeader(view) ? view.criticalSites : null,
        restartObstacles: isLeader(view) ? obstaclesOf(view) : null,
        brokenLinks: view.brokenLinks.map(({ from, to, passesSmallMessages }) => ({
          from,
          to,
          passesSmallMessages,
        })),
        stateMachineVersion: view.stateMachineVersion,
        nodes: nodes.map((row) => ({
          ...(jsonOf(row) as Record<string, never>),
          incarnation: incarnationOf(row),
        })),
      };
      printAnswer(session, flags, document, {
        opening: () => openingOf(view, nodes),
        rest: () =>
          `${nodeTable(nodes, document.leader)}\n${remarks(view, explainMissingLeader(view, answers))}`,
      });
    }),
);

/** Only the leader knows the progress of the members. A leader that is cut off takes itself for one a little longer, in an earlier term. */
const leaderViewSince = (current: Status, answers: readonly StatusAnswer[]): Status =>
  answers
    .flatMap((answer) => ('value' in answer ? answer.value : []))
    .find((view) => isLeader(view) && view.term >= current.term) ?? current;

/** A member, with null for what the nodes that answered cannot know. */
type MemberRow = Omit<Status['nodes'][number], 'standing' | 'recentlyActive' | 'matchIndex' | 'suspect'> & {
  readonly standing: string | null;
  readonly recentlyActive: boolean | null;
  readonly matchIndex: bigint | null;
  readonly suspect: boolean | null;
  /** The number of entries that the member has not made durable yet. */
  readonly lag: bigint | null;
};

/** Only the leader knows the progress of the others. A damaged log is also reported by the node itself. */
export function memberRows(view: Status, answers: readonly StatusAnswer[]): readonly MemberRow[] {
  const suspects = answers.flatMap((answer) =>
    'value' in answer && answer.value.impairments.includes('LOG_SUSPECT') ? [answer.node] : [],
  );
  return view.nodes.map((row) => {
    const isKnown = isLeader(view) || row.node === view.node;
    return {
      ...row,
      standing: isKnown ? row.standing : null,
      recentlyActive: isKnown ? row.recentlyActive : null,
      matchIndex: isKnown ? row.matchIndex : null,
      suspect: suspects.includes(row.node) || (isLeader(view) ? row.suspect : null),
      lag: isLeader(view) ? view.lastIndex - row.matchIndex : null,
    };
  });
}

const incarnationOf = ({ incarnation }: Pick<MemberRow, 'incarnation'>): string => hexOf(incarnation);

/** Says first whether a restart is safe, and then what else is not in order. */
function openingOf(view: Status, nodes: readonly MemberRow[]): string {
  if (!isLeader(view)) return `It is not known whether a restart is safe: ${whyUnknown(view)}.`;
  const unsafe = [...new Set(obstaclesOf(view).map(({ site }) => site))];
  const namesOf = (isMeant: (row: MemberRow) => boolean): readonly string[] =>
    nodes.filter(isMeant).map(({ node }) => node);
  const concerns: readonly (readonly [label: string, names: readonly string[]])[] = [
    ['not active', namesOf(({ recentlyActive }) => recentlyActive === false)],
    ['suspect log', namesOf(({ suspect }) => suspect === true)],
    ['broken link', view.brokenLinks.map(({ from, to }) => `${from} to ${to}`)],
    ['not reached by a TSA yet', untriedNodes(view)],
  ];
  const clauses = [
    unsafe.length === 0
      ? 'It is safe to restart any one site'
      : `It is not safe to restart ${unsafe.join(' or ')}`,
    ...concerns
      .filter(([, names]) => names.length > 0)
      .map(([label, names]) => `${label}: ${names.join(', ')}`),
    ...(view.membershipPending || !view.membershipAttested ? ['a change of members is under way'] : []),
  ];
  return `${clauses.join('; ')}.`;
}

const whyUnknown = ({ leader }: Status): string =>
  leader === '' ? 'nobody leads' : 'the leader did not answer';

function nodeTable(nodes: readonly MemberRow[], leader: string | null): string {
  const yesNoUnknown = (value: boolean | null): string => (value === null ? UNKNOWN : yesNo(value));
  return renderTable<MemberRow>(
    [
      { title: 'node', value: (row) => row.node },
      { title: 'site', value: (row) => row.site },
      { title: 'kind', value: (row) => row.kind },
      { title: 'takes part as', value: participationText },
      { title: 'leads', value: (row) => yesNo(row.node === leader) },
      { title: 'active', value: (row) => yesNoUnknown(row.recentlyActive) },
      { title: 'suspect', value: (row) => yesNoUnknown(row.suspect) },
      { title: 'durable', detail: true, value: (row) => row.matchIndex ?? UNKNOWN, right: true },
      { title: 'lag', value: (row) => row.lag ?? UNKNOWN, right: true },
      { title: 'cosigned', detail: true, value: (row) => row.cosignedSize, right: true },
      { title: 'program', value: programOf, short: (row) => row.programVersion || '-' },
      { title: 'directory', detail: true, value: (row) => incarnationOf(row).slice(0, 8) || '-' },
    ],
    nodes,
  );
}

const UNKNOWN = 'unknown';

/** The program version reported at the last start, and the newest state machine version that it supports. */
const programOf = ({ programVersion, supportsVersion }: MemberRow): string =>
  programVersion === '' ? '-' : `${programVersion} (state machine ${supportsVersion})`;

const participationText = ({ inForce, standing: role }: MemberRow): string =>
  inForce ? (role ?? UNKNOWN) || '-' : `joining${role ? ` (${role})` : ''}`;

function remarks(view: Status, unseen: string | null): string {
  const missing: readonly [string, string][] = unseen === null ? [] : [['leader', unseen]];
  return renderFields([
    ...missing,
    ...preferenceOf(view, 'en'),
    ['state machine', stateMachine(view, 'en')],
    ['change', changeOf(view)],
    ...view.brokenLinks.map(({ from, to, passesSmallMessages }): [string, string] => [
      'broken link',
      `${from} to ${to}: ${passesSmallMessages ? 'large messages are lost' : 'no connection'}`,
    ]),
    ['one site may fail', survivalOf(view)],
    ['safe to restart', isLeader(view) ? restartText(view) : UNKNOWN],
  ]);
}

function changeOf(view: Status): string {
  const { membershipPending, membershipAttested, membershipAwaits, membershipProblem } = view;
  if (!membershipPending)
    return membershipAttested ? 'none' : 'in force, waits for the checkpoint that attests it';
  if (membershipProblem !== '') return `waits: ${membershipProblem}`;
  return membershipAwaits === '' ? 'under way' : `waits for ${membershipAwaits} to connect`;
}

/** Only the leader knows which members are down. */
export function survivalOf(view: Status): string {
  const { criticalSites } = view;
  if (!isLeader(view)) return `${UNKNOWN}: ${whyUnknown(view)}`;
  if (criticalSites.length > 0) return `no: the loss of ${criticalSites.join(' or ')} stops the service`;
  const untried = untriedNodes(view);
  return untried.length === 0
    ? 'yes, any'
    : `yes, if the TSAs can reach ${untried.join(' and ')}, which is not checked`;
}

/** The version in force, and what prevents raising it. */
export function stateMachine({ stateMachineVersion, nodes }: Status, language: Language): string {
  const say = doctorMessages[language].stateMachine;
  const version = say.version(stateMachineVersion);
  const next = stateMachineVersion + 1;
  const behind = nodes.filter(({ supportsVersion }) => supportsVersion < next).map(({ node }) => node);
  const supported = Math.min(...nodes.map(({ supportsVersion }) => supportsVersion));
  if (behind.length === 0) return version + say.canBeRaised(supported, next);
  return behind.length === nodes.length ? version : version + say.unknownTo(next, behind);
}
