/** `taactl status`: the state of the cluster, as each node sees it. */

import { RpcError } from '../../../../src/wire/rpc-error.js';
import type { GetStatusResponse__Output } from '../../../../src/wire/gen/taa/v1/GetStatusResponse.js';
import { jsonOf } from '../../cli/answers.js';
import type { Connection } from '../../../../src/client/connection.js';
import { print, withConnection } from '../../cli/settings.js';
import { warningLine } from '../../../../src/state-machine/expiry/texts.js';
import { fetchExpiryWarnings } from '../../../../src/operator/renewal/list.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import { backupAges } from '../../../../src/operator/backup-ages.js';
import { leaseSummary } from '../../../../src/operator/doctor/tsas.js';
import { command } from '../../cli/options.js';
import { exitCodes } from '../../../../src/client/errors.js';
import {
  enumLabel,
  type NodeAnswer,
  fetchAllStatuses,
  type StatusAnswer,
  bestView,
} from '../../../../src/client/answers.js';

/** The preferred site of the leader, if one was ordered. */
export function preferenceOf({
  preferredSite: site,
  nodes,
}: GetStatusResponse__Output): readonly (readonly [string, string])[] {
  if (site === '') return [];
  const canLead = nodes.some((node) => node.inForce && node.kind === 'full' && node.site === site);
  return [['preferred site', canLead ? site : `${site}: no effect while it has no full member in force`]];
}

export function answerJson(answer: NodeAnswer<object>) {
  return 'value' in answer
    ? { node: answer.node, reachable: true, ...(jsonOf(answer.value) as Record<string, never>) }
    : { node: answer.node, reachable: false, error: answer.error.reason, detail: answer.error.detail };
}

export const statusCommand = command(
  'status',
  {
    summary: 'Show the state of the cluster: leader, log, checkpoint, clocks and warnings',
    examples: ['taactl status', 'taactl status --watch'],
  },
  (sub) => sub,
  (flags, session) =>
    withConnection(flags, session, async ({ connection }) => {
      const answers = await fetchAllStatuses(connection);
      const views = answers.flatMap((answer) => ('value' in answer ? [answer.value] : []));
      const best = bestView(answers);
      if (best !== undefined) connection.preferNode(best.node);
      const waitingOrders = views.length === 0 ? null : await waitingOrdersOf(connection);
      const document = {
        cluster: connection.cluster,
        laboratory: best?.laboratory ?? null,
        leader: best === undefined || best.leader === '' ? null : best.leader,
        preferredSite: best === undefined || best.preferredSite === '' ? null : best.preferredSite,
        term: best?.term ?? null,
        logSize: best?.logSize ?? null,
        publishedSize: best?.publishedSize ?? null,
        clusterTimeTaiNs: best?.clusterTimeTaiNs ?? null,
        waitingOrders,
        expiry: await expiryLines(connection),
        nodes: answers.map(answerJson),
      };
      print(session, flags, document, () => statusTable(document, answers));
      // Only some of the nodes answered.
      if (views.length < answers.length) session.exitCode = exitCodes.notFullyChecked;
    }),
);

/** Null if the node is older and knows no such orders. */
async function waitingOrdersOf(connection: Connection): Promise<number | null> {
  try {
    return (await connection.call('ListWaitingOrders', {})).value.orders.length;
  } catch (error) {
    if (error instanceof RpcError) return null;
    throw error;
  }
}

const expiryLines = (connection: Connection): Promise<readonly string[]> =>
  fetchExpiryWarnings(connection).then(
    (warnings) => warnings.map(warningLine),
    (error: unknown) => [`the list of taactl expiry cannot be read: ${RpcError.from(error).reason}`],
  );

const waitingFields = (count: number): readonly (readonly [string, string])[] =>
  count === 0 ? [] : [['waiting orders', `${count}, for more signatures: taactl approval list`]];

/** A line for each kind of backup that some node has tried to make. */
const backupFields = (answers: readonly StatusAnswer[]): readonly (readonly [string, string])[] =>
  Object.entries({ local: 'backups', offsite: 'off-site backups' }).flatMap(([kind, title]) => {
    const ages = backupAges(answers, kind);
    return ages === null ? [] : [[title, ages] as const];
  });

export function statusTable(
  document: {
    readonly cluster: string;
    readonly leader: string | null;
    readonly laboratory: boolean | null;
    readonly waitingOrders?: number | null;
    readonly expiry?: readonly string[];
  },
  answers: readonly StatusAnswer[],
): string {
  const best = bestView(answers);
  const leases = best === undefined ? null : leaseSummary(best);
  const head = renderFields([
    ['cluster', `${document.cluster}${document.laboratory === true ? ' (laboratory: not UTC(NICT))' : ''}`],
    ['leader', document.leader ?? 'none: nothing can be committed'],
    ...(leases === null ? [] : [['TSAs', leases] as const]),
    ...(best === undefined ? [] : preferenceOf(best)),
    ...waitingFields(document.waitingOrders ?? 0),
    ...backupFields(answers),
  ]);
  const table = renderTable<StatusAnswer>(
    [
      { title: 'node', value: ({ node }) => node },
      { title: 'site', value: answerCell(({ site }) => site) },
      { title: 'role', value: answerCell(({ role }) => enumLabel(role) ?? '') },
      { title: 'term', detail: true, value: answerCell(({ term }) => term), right: true },
      { title: 'applied', detail: true, value: answerCell(({ appliedIndex }) => appliedIndex), right: true },
      { title: 'log size', detail: true, value: answerCell(({ logSize }) => logSize), right: true },
      {
        title: 'published',
        detail: true,
        value: answerCell(({ publishedSize }) => publishedSize),
        right: true,
      },
      { title: 'clock', value: answerCell(({ clockState }) => enumLabel(clockState) ?? '') },
      { title: 'sessions', detail: true, value: answerCell(({ sessions }) => sessions), right: true },
      {
        title: 'state',
        value: (answer) =>
          'error' in answer
            ? `${answer.error.reason}: ${answer.error.detail}`
            : answer.value.impairments.join(' ') || 'ok',
      },
    ],
    answers,
  );
  const details = answers.flatMap((answer) =>
    'value' in answer
      ? [
          ...answer.value.impairmentDetails,
          ...answer.value.warnings,
          ...answer.value.notes.map(({ message }) => `note: ${message}`),
        ].map((detail) => `${answer.node}: ${detail}`)
      : [],
  );
  const below = [
    ...details,
    ...(document.expiry ?? []),
    ...(best === undefined ? [] : notAsked(best, answers)),
  ];
  return [head, table, ...(below.length === 0 ? [] : [`${below.join('\n')}\n`])].join('\n');
}

/** Lists the members that are not among the endpoints, whose failure would otherwise go unnoticed. */
const notAsked = (
  { nodes }: GetStatusResponse__Output,
  answers: readonly StatusAnswer[],
): readonly string[] =>
  nodes
    .filter(({ node }) => answers.every((answer) => answer.node !== node))
    .map(
      ({ node }) =>
        `${node}: not asked; add ${node}=HOST:PORT, its administration listener, to --endpoints or the context`,
    );

/** A table cell, '-' for a node that did not answer. */
export const answerCell =
  <T>(value: (answer: T) => string) =>
  (answer: NodeAnswer<T>): string =>
    'value' in answer ? value(answer.value) : '-';
