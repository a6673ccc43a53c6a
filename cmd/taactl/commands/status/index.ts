/** `taactl status`: the state of the cluster, as each node sees it. */

import { RpcError } from '#platform/wire/rpc-error.js';
import { jsonOf } from '../../cli/answers.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import { languageOption, terminalLanguage } from '../../cli/language.js';
import { print, withConnection } from '../../cli/settings.js';
import { warningLine } from '#state-machine/expiry/texts.js';
import { valuesOf } from '#operations/operator/doctor/findings.js';
import { observe } from '#operations/operator/doctor/observe.js';
import { explainNoAnswer } from '../doctor/no-answer.js';
import { fetchExpiryWarnings } from '#operations/operator/renewal/list.js';
import { command } from '../../cli/options.js';
import { exitCodes } from '#operations/cluster-client/errors.js';
import {
  bestView,
  withProtoChecks,
  type NodeAnswer,
  type StatusAnswer,
} from '#operations/cluster-client/answers.js';
import { nullIfRpcError } from '#operations/cluster-client/refusals.js';
import { statusText } from './text.js';

export function answerJson(answer: NodeAnswer<object>) {
  return 'value' in answer
    ? { node: answer.node, reachable: true, ...(jsonOf(answer.value) as Record<string, never>) }
    : { node: answer.node, reachable: false, error: answer.error.reason, detail: answer.error.detail };
}

const statusJson = (answer: StatusAnswer) =>
  answerJson(
    'value' in answer
      ? { ...answer, value: { ...answer.value, links: answer.value.links.map(withProtoChecks) } }
      : answer,
  );

export const statusCommand = command(
  'status',
  {
    summary: 'Show the state of the cluster: leader, log, checkpoint, clocks and warnings',
    examples: ['taactl status', 'taactl status --watch'],
  },
  (sub) => sub.option('language', languageOption('language of the table and the findings')),
  (flags, session) => {
    const language = terminalLanguage(flags, session);
    return withConnection(flags, session, async ({ connection }) => {
      const observations = await observe(connection);
      const { statuses: answers, expiry } = observations;
      const best = bestView(answers);
      const last = answers.at(-1);
      if (best === undefined)
        throw last !== undefined && 'error' in last ? last.error : new RpcError('UNREACHABLE');
      connection.preferNode(best.node);
      const waiting = await connection.call('ListWaitingOrders', {}).catch(nullIfRpcError);
      const document = {
        cluster: connection.cluster,
        laboratory: best.laboratory,
        leader: best.leader || null,
        preferredSite: best.preferredSite || null,
        term: best.term,
        logSize: best.logSize,
        publishedSize: best.publishedSize,
        clusterTimeTaiNs: best.clusterTimeTaiNs,
        waitingOrders: waiting?.value.orders.length ?? null,
        // If no node has supplied the list, one more call gives the reason.
        expiry: expiry?.map(warningLine) ?? (await expiryLines(connection)),
        nodes: answers.map(statusJson),
      };
      const style = { isWide: flags.output === 'wide', language };
      print(session, flags, document, () => statusText(document, observations, style));
      const views = valuesOf(answers);
      if (views.every(({ impairments }) => impairments.includes('NO_QUORUM')))
        session.exitCode = exitCodes.notReachable;
      else if (views.length < answers.length) session.exitCode = exitCodes.notFullyChecked;
    }).catch((error: unknown) => explainNoAnswer(error, session, language));
  },
);

const expiryLines = (connection: Connection): Promise<readonly string[]> =>
  fetchExpiryWarnings(connection).then(
    (warnings) => warnings.map(warningLine),
    (error: unknown) => [`the list of taactl expiry cannot be read: ${RpcError.from(error).reason}`],
  );
