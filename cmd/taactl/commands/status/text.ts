/** The output of `taactl status` for people: the verdict, the cluster's figures, a row for each node, and the findings. */

import type { Language } from '#base/language.js';
import { bestView, type NodeAnswer, type StatusAnswer } from '#operations/cluster-client/answers.js';
import type { Status } from '#operations/cluster-client/messages.js';
import { backupAges } from '#operations/operator/backup-ages.js';
import { summarise, type Situation } from '#operations/operator/doctor/summary.js';
import { tsaSummary } from '#operations/operator/doctor/tsas.js';
import type { Field } from '#operations/operator/orders/text.js';
import { verdictLine } from '#reporting/diagnosis/verdicts.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import { messageText, type TextStyle } from '../doctor/lines.js';
import { messages } from './messages.js';

interface ClusterFacts {
  readonly cluster: string;
  readonly leader: string | null;
  readonly laboratory: boolean | null;
  readonly waitingOrders: number | null;
}

export function statusText(facts: ClusterFacts, situation: Situation, style: TextStyle): string {
  const { language } = style;
  const summary = summarise(situation);
  const head = renderFields(clusterFields(facts, situation, language));
  const table = nodeTable(situation.statuses, language);
  return `${verdictLine(summary, language)}\n\n${head}\n${table}${messageText(summary, 'status', style)}`;
}

function clusterFields(
  facts: ClusterFacts,
  { statuses, devices }: Situation,
  language: Language,
): readonly Field[] {
  const say = messages[language];
  const best = bestView(statuses);
  const waiting = facts.waitingOrders ?? 0;
  return [
    [say.cluster, facts.cluster + (facts.laboratory === true ? say.laboratory : '')],
    [say.leader, facts.leader ?? say.noLeader],
    [say.tsas, tsaSummary(devices, language)],
    ...(best === undefined ? [] : preferenceOf(best, language)),
    ...(waiting === 0 ? [] : [[say.waitingOrders, say.waiting(waiting)] as const]),
    ...backupFields(statuses, language),
  ];
}

/** The preferred site of the leader, if one was ordered. */
export function preferenceOf({ preferredSite: site, nodes }: Status, language: Language): readonly Field[] {
  if (site === '') return [];
  const say = messages[language];
  const canLead = nodes.some((node) => node.inForce && node.kind === 'full' && node.site === site);
  return [[say.preferredSite, canLead ? site : say.cannotLead(site)]];
}

/** A line for each kind of backup that some node has tried to make. */
const backupFields = (answers: readonly StatusAnswer[], language: Language): readonly Field[] =>
  Object.entries(messages[language].backups).flatMap(([kind, title]) => {
    const ages = backupAges(answers, kind, language);
    return ages === null ? [] : [[title, ages] as const];
  });

function nodeTable(answers: readonly StatusAnswer[], language: Language): string {
  const { columns, roles, clockStates, errors, ok } = messages[language];
  const members = bestView(answers)?.nodes ?? [];
  const nameIn = (names: Readonly<Partial<Record<string, string>>>, code: string | null): string => {
    const label = code ?? '';
    return names[label] ?? label;
  };
  const siteOf = (answer: StatusAnswer): string =>
    'value' in answer ? answer.value.site : (members.find(({ node }) => node === answer.node)?.site ?? '-');
  const stateOf = (answer: StatusAnswer): string =>
    'error' in answer ? nameIn(errors, answer.error.reason) : answer.value.impairments.join(' ') || ok;
  const figure = { detail: true, right: true };
  return renderTable<StatusAnswer>(
    [
      { title: columns.node, value: ({ node }) => node },
      { title: columns.site, value: siteOf },
      { title: columns.role, value: answerCell(({ role }) => nameIn(roles, role)) },
      { title: columns.term, value: answerCell(({ term }) => term), ...figure },
      { title: columns.applied, value: answerCell(({ appliedIndex }) => appliedIndex), ...figure },
      { title: columns.logSize, value: answerCell(({ logSize }) => logSize), ...figure },
      { title: columns.published, value: answerCell(({ publishedSize }) => publishedSize), ...figure },
      { title: columns.clock, value: answerCell(({ clockState }) => nameIn(clockStates, clockState)) },
      { title: columns.sessions, value: answerCell(({ sessions }) => sessions), ...figure },
      { title: columns.state, value: stateOf },
    ],
    answers,
  );
}

/** A table cell, '-' for a node that did not answer. */
export const answerCell =
  <T>(value: (answer: T) => string | bigint) =>
  (answer: NodeAnswer<T>): string =>
    'value' in answer ? String(value(answer.value)) : '-';
