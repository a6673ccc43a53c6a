/**
 * The diagnosis of a cluster, which `taactl doctor`, `taactl status` and the console show. The nodes do the checking; this file probes
 * nothing. Whatever a node did not report is `notChecked`, and never `ok`.
 */

import type { Bilingual } from '#base/language.js';
import { catalogue, declarationOf } from '#reporting/diagnosis/catalogue.js';
import { areas, type Declaration, type Severity } from '#reporting/diagnosis/declaration.js';
import type { Detail } from '#reporting/diagnosis/finding-group.js';
import { warningLine, type ExpiryWarning } from '#state-machine/expiry/texts.js';
import { DAY_MS } from '#base/time/types.js';
import type { LinkFault } from '#platform/wire/facts/findings.js';
import { explainReason } from '#platform/wire/reasons.js';
import {
  bestView,
  explainMissingLeader,
  isLeader,
  type NodeAnswer,
  type StatusAnswer,
} from '../../cluster-client/answers.js';
import type { Clock, Status } from '../../cluster-client/messages.js';
import { clockFindings, standardsNotes } from './clocks.js';
import {
  byArea,
  found,
  inAreas,
  NO_DETAIL,
  nodeWords,
  reported,
  restatingTitle,
  type DoctorFinding,
} from './finding.js';
import { tsaFindings, withoutEndedLoss } from './tsas.js';
import { mixedVersions, tooOldFindings } from './versions.js';
import { warningsIn, notesIn, detailsOfImpairment, type ReportedFinding } from './reported.js';

export interface Observations {
  readonly statuses: readonly StatusAnswer[];
  readonly clocks: readonly NodeAnswer<Clock>[];
  /** Null if no node has supplied the list. */
  readonly expiry: readonly ExpiryWarning[] | null;
}

export const valuesOf = <T>(answers: readonly NodeAnswer<T>[]): readonly T[] =>
  answers.flatMap((answer) => ('value' in answer ? [answer.value] : []));

const expiryUnlisted: DoctorFinding = {
  ...found('noAnswer', null, {
    en: 'no node supplies the list of taactl expiry',
    ja: 'どのノードからも、期限の一覧を取得できません',
  }),
  area: 'expiry',
};

/** In the order of the areas. */
export function diagnose({ statuses, clocks, expiry }: Observations): readonly DoctorFinding[] {
  const views = valuesOf(statuses);
  const best = bestView(statuses);
  const members = best?.nodes ?? [];
  const unasked = members.filter(({ node }) => statuses.every((answer) => answer.node !== node));
  const findings = [
    ...statuses.flatMap((answer) => {
      if ('value' in answer) return nodeFindings(answer.value, clocks);
      const { node, error } = answer;
      const declared = error.reason === 'NODE_TOO_OLD' ? catalogue.NODE_TOO_OLD : catalogue.UNREACHABLE;
      return [
        { ...reported(declared, node, nodeWords(error.message)), code: error.reason },
        ...inAreas(silence(node), areas),
      ];
    }),
    ...unasked.flatMap(({ node }) =>
      inAreas(found('notAsked', node, restatingTitle(`the endpoints lack ${node}=HOST:PORT`)), areas),
    ),
    ...(best === undefined ? [] : [...tsaFindings(best), ...clusterFindings(best, statuses)]),
    ...standardsNotes(members, valuesOf(clocks)),
    ...missingBackup(views, statuses.length + unasked.length),
    ...mixedVersions(views),
    ...(expiry?.map(expiryFinding) ?? [expiryUnlisted]),
  ];
  return byArea(withoutEndedLoss(findings, best));
}

const silence = (node: string): DoctorFinding =>
  reported(catalogue.noAnswer, node, restatingTitle('the node does not answer'));

/** A code of a later release is kept. An unknown word may be any text, so it is not repeated. */
const declaredAs = (subject: string): Declaration =>
  declarationOf(subject) ?? { ...catalogue.warning, code: /^[A-Z_]+$/.test(subject) ? subject : 'warning' };

type NodeReport = Pick<ReportedFinding, 'subject' | 'message'> & Partial<ReportedFinding>;

/** The subject decides code and area. If the subject is only the word of a monitor, the report's own code gives title and remedy. */
function fromNode(node: string, report: NodeReport, state: Severity): DoctorFinding {
  const { subject, message, code = '', peer = '', kind = '' } = report;
  const general = declaredAs(subject);
  const exact = declarationOf(code) ?? general;
  const names = peer === '' ? [node] : [node, peer];
  const finding = {
    ...reported(exact, node, nodeWords(message)),
    area: general.area,
    code: general.code,
    state,
    names,
    kind,
  };
  return exact === catalogue.START_BLOCKED ? withFileInRemedy(finding) : finding;
}

/** The Japanese console folds the node's English message away, so the remedy repeats the first path in that message. */
function withFileInRemedy(finding: DoctorFinding): DoctorFinding {
  const { message, remedy } = finding;
  const file = /(?<=[\s'"(])\/[^\s'"`():,;]*[^\s'"`():,;.]/.exec(message)?.[0];
  return file === undefined
    ? finding
    : { ...finding, remedy: { ...remedy, ja: `${remedy.ja}${finding.node} の対象ファイル：\`${file}\`` } };
}

function impairmentFindings(status: Status): readonly DoctorFinding[] {
  const { node, impairments } = status;
  return impairments.map((reason) => {
    const details = detailsOfImpairment(status, reason);
    const declared = declarationOf(reason);
    return declared !== undefined && details.length === 0
      ? found(declared, node)
      : fromNode(
          node,
          { subject: reason, message: details.join('; ') || explainReason(reason, []) },
          'problem',
        );
  });
}

/** For how long an alarm that the node has not called off is a problem. Unit: ms. */
function lifeOfAlarm(code: string): number {
  const lifetime = declarationOf(code)?.lifetime;
  if (lifetime?.kind === 'event') return lifetime.durationMs;
  if (lifetime?.kind === 'status' || lifetime?.kind === 'setUp') return 0;
  return lifetime?.kind === 'check' ? Infinity : DAY_MS;
}

/** @param shown the node's other findings, which may already say the same */
const alarmFindings = ({ node, alarms }: Status, shown: readonly DoctorFinding[]): readonly DoctorFinding[] =>
  alarms
    .filter(({ code, ageSeconds }) => 1000 * Number(ageSeconds) < lifeOfAlarm(code))
    .filter(({ code }) => !shown.some((other) => [other.code, other.declared.code].includes(code)))
    .map(({ code, ageSeconds }) => {
      const minutes = Math.floor(Number(ageSeconds) / 60);
      const when = minutes === 0 ? 'たった今' : `${minutes} 分前に`;
      const detail = {
        en: `${code} was raised ${minutes} min ago; journalctl -u taad -g ${code} there gives cause and remedy`,
        ja: `${when}発生しました。原因は、その拠点の journalctl -u taad -g ${code} で確認できます`,
      };
      return { ...fromNode(node, { subject: code, message: detail.en }, 'problem'), detail };
    });

function nodeFindings(status: Status, clocks: Observations['clocks']): readonly DoctorFinding[] {
  const { node, links } = status;
  // `linkFindings` reports each link that is down, so the node's warning about the same fault would be a repetition.
  const repeatsLink = ({ peer, kind }: ReportedFinding): boolean =>
    links.some((link) => link.peer === peer && link.fault === kind);
  const clock = clocks.find((answer) => answer.node === node);
  const problems = [
    ...impairmentFindings(status),
    ...warningsIn(status)
      .filter((warning) => !repeatsLink(warning))
      .map((warning) => fromNode(node, warning, 'problem')),
  ];
  return [
    ...problems,
    ...alarmFindings(status, problems),
    ...notesIn(status).map((note) => fromNode(node, note, 'note')),
    ...tooOldFindings(status),
    ...(status.diskSizeBytes === 0n
      ? [found('spaceUnknown', node, restatingTitle('its volume does not report the free space'))]
      : []),
    ...linkFindings(status),
    ...(clock !== undefined && 'value' in clock
      ? clockFindings(status, clock.value)
      : inAreas(silence(node), ['clocks'])),
  ];
}

const linkChecks = [
  ['connection', { en: 'TCP', ja: 'TCP' }],
  ['largeMessages', { en: 'large messages', ja: '大きなメッセージ' }],
  ['clockDatagrams', { en: 'UDP', ja: 'UDP' }],
] as const;

/** What a node receives from a peer: `down` if a check has failed, and `unknown` until all have passed. */
export function linkStateOf({ links }: Status, peer: string): 'up' | 'down' | 'unknown' {
  const link = links.find((each) => each.peer === peer);
  const results = linkChecks.map(([check]) => link?.[check]);
  if (results.includes('failed')) return 'down';
  return results.every((result) => result === 'ok') ? 'up' : 'unknown';
}

/** The node states the fault of a link as a field too, so the fault can be told in Japanese. */
const japaneseLinkFaults: Readonly<Partial<Record<string, string>>> = {
  passesNothing: 'TCP の通信が届きません',
  losesLargeMessages: '大きなメッセージだけが失われています',
  unsteady: '通信が遅いか、不安定です',
  sharedName: '同じノード名のプロセスが 2 つ動いています',
  silentClock: 'TCP は通りますが、時計の比較（UDP）に応答がありません',
} satisfies Record<LinkFault, string>;

function describeBrokenLink(peer: string, problem: string, kind: string): Detail {
  const fault = japaneseLinkFaults[kind];
  return nodeWords(problem, fault === undefined ? '' : `${peer} からの回線で、${fault}`);
}

const describeUntriedLink = (peer: string, untried: readonly Bilingual[]): Detail => ({
  en: `the link from ${peer} has not been tried with ${untried.map(({ en }) => en).join(' or ')}`,
  ja: `${peer} からの回線は未確認です（${untried.map(({ ja }) => ja).join('、')}）`,
});

function linkFindings(status: Status): readonly DoctorFinding[] {
  const { node, nodes, links } = status;
  return nodes.flatMap(({ node: peer }) => {
    const state = linkStateOf(status, peer);
    const link = links.find((each) => each.peer === peer);
    if (peer === node || state === 'up') return [];
    const untried = linkChecks.flatMap(([check, name]) => (link?.[check] === 'ok' ? [] : [name]));
    const kind = link?.fault ?? '';
    const finding =
      state === 'down'
        ? reported(catalogue.link, node, describeBrokenLink(peer, link?.problem ?? '', kind))
        : found('linkUntried', node, describeUntriedLink(peer, untried));
    return { ...finding, names: [node, peer], kind };
  });
}

function clusterFindings(best: Status, statuses: readonly StatusAnswer[]): readonly DoctorFinding[] {
  const { criticalSites, criticalSitesByDesign, membershipProblem, warningSubjects } = best;
  const critical = (kind: Declaration, names: readonly string[], when = ''): readonly DoctorFinding[] => {
    const detail = restatingTitle(`the loss of ${names.join(' or ')} would stop the service${when}`);
    return names.length === 0 ? [] : [{ ...found(kind, null, detail), names }];
  };
  const byDesign = critical(
    catalogue.criticalSitesByDesign,
    criticalSitesByDesign,
    ', even while every member works',
  );
  if (!isLeader(best)) {
    const why = explainMissingLeader(best, statuses);
    return [
      why === null ? found('NO_QUORUM', null) : reported(catalogue.noLeaderAnswer, null, nodeWords(why)),
      ...byDesign,
    ];
  }
  const waits = membershipProblem !== '' && !warningSubjects.includes('MEMBERSHIP_NOT_POSSIBLE');
  return [
    ...critical(
      catalogue.criticalSites,
      criticalSites.filter((site) => !criticalSitesByDesign.includes(site)),
    ),
    ...(waits
      ? [found('membership', null, nodeWords(`the change of the members waits: ${membershipProblem}`))]
      : []),
    ...byDesign,
  ];
}

/** One node's backup covers the whole log, so a backup is missing only if every member says that it has none. */
function missingBackup(views: readonly Status[], members: number): readonly DoctorFinding[] {
  const without = views.filter(({ backups }) =>
    backups.some(({ kind, ageSeconds }) => kind === 'local' && Number(ageSeconds) < 0),
  );
  if (without.length < members) return [];
  const finding = views.some(({ laboratory }) => laboratory)
    ? found(
        'noBackupInLaboratory',
        null,
        restatingTitle('no node has made a backup, which a laboratory does not need'),
      )
    : found('noBackup', null, restatingTitle('no node has made a backup'));
  return [{ ...finding, detail: NO_DETAIL }];
}

/** The list of expiries words each of its warnings in both languages. */
function expiryFinding(warning: ExpiryWarning): DoctorFinding {
  const worded = ({ en, ja }: Bilingual, commands: readonly string[] = []): Bilingual => ({
    en: [en.charAt(0).toUpperCase() + en.slice(1), ...commands].join(': '),
    ja: [ja, ...commands].join('：'),
  });
  return {
    ...reported(catalogue.EXPIRY_DUE, null, nodeWords(warningLine(warning))),
    title: worded(warning.problem),
    remedy: worded(
      warning.advice,
      warning.commands.map((line) => `\`${line}\``),
    ),
    detail: NO_DETAIL,
  };
}
