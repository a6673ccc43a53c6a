/** `taactl status`: the state of the cluster, as each node sees it. */

import { RpcError } from '#platform/wire/rpc-error.js';
import type { GetStatusResponse__Output } from '#platform/wire/gen/taa/v1/GetStatusResponse.js';
import { jsonOf } from '../../cli/answers.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import { print, withConnection } from '../../cli/settings.js';
import { warningLine } from '#state-machine/expiry/texts.js';
import { summarise, type Situation } from '#operations/operator/doctor/summary.js';
import { verdictLine } from '#reporting/diagnosis/verdicts.js';
import { valuesOf } from '#operations/operator/doctor/findings.js';
import { observe } from '#operations/operator/doctor/observe.js';
import { messageText } from '../doctor/lines.js';
import { fetchExpiryWarnings } from '#operations/operator/renewal/list.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import { backupAges } from '#operations/operator/backup-ages.js';
import { tsaSummary } from '#operations/operator/doctor/tsas.js';
import { command } from '../../cli/options.js';
import { exitCodes } from '#operations/cluster-client/errors.js';
import {
  enumLabel,
  type NodeAnswer,
  type StatusAnswer,
  bestView,
} from '#operations/cluster-client/answers.js';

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
      const observations = await observe(connection);
      const { statuses: answers, expiry } = observations;
      const best = bestView(answers);
      const last = answers.at(-1);
      if (best === undefined)
        throw last !== undefined && 'error' in last ? last.error : new RpcError('UNREACHABLE');
      connection.preferNode(best.node);
      const document = {
        cluster: connection.cluster,
        laboratory: best.laboratory,
        leader: best.leader || null,
        preferredSite: best.preferredSite || null,
        term: best.term,
        logSize: best.logSize,
        publishedSize: best.publishedSize,
        clusterTimeTaiNs: best.clusterTimeTaiNs,
        waitingOrders: await waitingOrdersOf(connection),
        // If no node has supplied the list, one more call tells a program that has none from a failure.
        expiry: expiry?.map(warningLine) ?? (await expiryLines(connection)),
        nodes: answers.map(answerJson),
      };
      print(session, flags, document, () => statusText(document, observations, flags.output === 'wide'));
      const views = valuesOf(answers);
      if (views.every(({ impairments }) => impairments.includes('NO_QUORUM')))
        session.exitCode = exitCodes.notReachable;
      else if (views.length < answers.length) session.exitCode = exitCodes.notFullyChecked;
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

function statusText(
  document: {
    readonly cluster: string;
    readonly leader: string | null;
    readonly laboratory: boolean | null;
    readonly waitingOrders?: number | null;
  },
  situation: Situation,
  isWide: boolean,
): string {
  const { statuses: answers, devices } = situation;
  const best = bestView(answers);
  const summary = summarise(situation);
  const head = renderFields([
    ['cluster', `${document.cluster}${document.laboratory === true ? ' (laboratory: not UTC(NICT))' : ''}`],
    ['leader', document.leader ?? 'none: nothing can be committed'],
    ['TSAs', tsaSummary(devices)],
    ...(best === undefined ? [] : preferenceOf(best)),
    ...waitingFields(document.waitingOrders ?? 0),
    ...backupFields(answers),
  ]);
  const table = renderTable<StatusAnswer>(
    [
      { title: 'node', value: ({ node }) => node },
      {
        title: 'site',
        value: (answer) =>
          'value' in answer
            ? answer.value.site
            : (best?.nodes.find(({ node }) => node === answer.node)?.site ?? '-'),
      },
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
          'error' in answer ? answer.error.reason : answer.value.impairments.join(' ') || 'ok',
      },
    ],
    answers,
  );
  return `${verdictLine(summary)}\n\n${head}\n${table}${messageText(summary, 'status', isWide)}`;
}

/** A table cell, '-' for a node that did not answer. */
export const answerCell =
  <T>(value: (answer: T) => string) =>
  (answer: NodeAnswer<T>): string =>
    'value' in answer ? value(answer.value) : '-';
