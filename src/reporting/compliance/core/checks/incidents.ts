/** Compliance checks that every adverse event, such as a stolen key, has an incident of its own in the register, and that people closed that incident. */

import { equalBytes, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { EVERYBODY } from '#state-machine/register/entry.js';
import { firstVersionWith, hasFeature } from '#evidence/features.js';
import { keepsReportedKey } from '#evidence/members/people.js';
import { fieldsOf, lastStepOf, type EntryHistory } from '../entry-history.js';
import {
  amber,
  dateOf,
  green,
  red,
  sinceVersion6,
  abbreviatedList,
  YEAR,
  type Check,
  type CriterionFinding,
  type CheckContext,
} from '../finding.js';
import type { PastRecord } from '../past-records.js';
import { closeCommand } from '../remedies.js';
import { evidenceOf } from './entry-evidence.js';
import type { Bilingual } from '#base/language.js';

/** How many records of each event type are read. */
const EVENTS = 256;

const incidentsOf = ({ histories }: CheckContext): readonly EntryHistory[] =>
  [...histories.values()].filter(({ kind }) => kind === 'incident');

const isOpen = (incident: EntryHistory): boolean => lastStepOf(incident).closing === undefined;

const incidentEvidence = (context: CheckContext, incident: EntryHistory) =>
  evidenceOf(context, { number: incident.number, changed: lastStepOf(incident).leaf });

/** Incidents that people opened after `leaf` and did not withdraw. Automatic incidents have another cause and are left out. */
export const reportedAfter = (context: CheckContext, leaf: number): readonly EntryHistory[] =>
  incidentsOf(context).filter(
    (incident) =>
      incident.cause === undefined &&
      incident.steps[0].leaf > leaf &&
      (lastStepOf(incident).closing?.outcome ?? 'done') === 'done',
  );

/** The incidents of `reportedAfter` that were closed with a document. */
export const explainedAfter = (context: CheckContext, leaf: number): readonly EntryHistory[] =>
  reportedAfter(context, leaf).filter(
    (incident) => !isOpen(incident) && (fieldsOf(incident).documents ?? []).length > 0,
  );

/**
 * The commands that open and close an incident.
 * @param options extra options for `register open`
 */
export const incidentCommands = (options = ''): readonly string[] => [
  `taactl register open incident --title TITLE${options} --responsible NAME --file FILE`,
  closeCommand('NUMBER'),
];

/** The cluster itself observed the cause of an automatic incident, so closing it as mistaken explains nothing. */
const isDismissed = (incident: EntryHistory): boolean =>
  (lastStepOf(incident).closing?.outcome ?? 'done') !== 'done';

const causedBy = (context: CheckContext, { leaf }: PastRecord): EntryHistory | undefined =>
  incidentsOf(context).find((incident) => incident.cause?.leaf === leaf && !isDismissed(incident));

/** Keys that were refused for a device as stolen, but never reported with `taactl key compromise`, which opens the incident. */
function unreportedDeviceKeys(
  { past }: CheckContext,
  reported: readonly PastRecord[],
): readonly CriterionFinding[] {
  const known = new Set(reported.map(({ fields }) => hexOf(fields('keyCompromised').spki)));
  return past.records({ type: 'credential' }, EVENTS).flatMap((record) => {
    if (record.fields('credential').change !== 'compromised') return [];
    const spki = record.fields('credential').spki;
    if (known.has(hexOf(spki))) return [];
    known.add(hexOf(spki));
    const date = dateOf(record.time);
    return amber(
      `the key of a device is refused as stolen since ${date}, and no incident is on record`,
      `${date} に機器の鍵を盗難として使用中止にしましたが、障害の記録がありません`,
      {
        records: [record],
        remedy: [`taactl key compromise ${hexOf(sha256(spki)).slice(0, 16)} --reason REASON`],
      },
    );
  });
}

const compromisesHandled = sinceVersion6((context) => {
  const reported = context.past.records({ type: 'keyCompromised' }, EVENTS);
  const findings = reported.flatMap((record): readonly CriterionFinding[] => {
    const date = dateOf(record.time);
    const { spki } = record.fields('keyCompromised');
    const holder = context.facts.people.find((person) => equalBytes(person.spki, spki));
    if (holder !== undefined && keepsReportedKey(holder))
      return [
        red(
          `the key of ${holder.name} was reported on ${date}, and works until the suspension is complete`,
          `${holder.name} の鍵は ${date} に報告されましたが、停止が完了するまで使用できます`,
          { records: [record], remedy: [`taactl person suspend ${holder.name} --reason REASON`] },
        ),
      ];
    // No incident is opened automatically while the register is full.
    const incident = causedBy(context, record) ?? explainedAfter(context, record.leaf)[0];
    const more =
      incident === undefined
        ? { records: [], remedy: incidentCommands() }
        : { ...incidentEvidence(context, incident), remedy: [closeCommand(incident.number)] };
    const evidence = { ...more, records: [record, ...more.records] };
    if (incident === undefined || isOpen(incident))
      return [
        amber(
          `a key is refused since ${date}; have its certificate revoked, then close the incident`,
          `${date} に鍵の使用を中止しました。証明書の失効を請求し、障害の記録を完了してください`,
          evidence,
        ),
      ];
    return context.now - record.time > YEAR
      ? []
      : [
          green(
            `a key is refused since ${date}, and its incident is closed`,
            `${date} に鍵の使用を中止し、障害の記録は完了しています`,
            evidence,
          ),
        ];
  });
  findings.push(...unreportedDeviceKeys(context, reported));
  if (findings.length > 0) return findings;
  return [
    green(
      'no key was reported as compromised within a year; one that is, every node refuses at once',
      '過去 1 年間に鍵の危殆化の報告はありません。報告があった鍵は、全ノードで直ちに使用を中止します',
      { records: [{ leaf: 0 }] },
    ),
  ];
});

/** A recovery may have lost records of anybody, so its incident concerns every subscriber. */
const recoveryReported = sinceVersion6((context) => {
  const record = context.past.newest({ type: 'recovery' });
  if (record === undefined) return [];
  const date = dateOf(record.time);
  const incident =
    causedBy(context, record) ??
    reportedAfter(context, record.leaf).find((one) => fieldsOf(one).subscribers?.includes(EVERYBODY));
  if (incident === undefined)
    return [
      red(
        `the cluster was recovered with its records up to ${date}, and no incident has told all subscribers that later ones may be lost`,
        `${date} までの記録からクラスタを復旧しましたが、以降の記録が失われた可能性を全加入者に知らせる障害の記録がありません`,
        { records: [record], remedy: incidentCommands(` --subscriber ${EVERYBODY}`) },
      ),
    ];
  const evidence = incidentEvidence(context, incident);
  const more = {
    ...evidence,
    records: [record, ...evidence.records],
    remedy: [closeCommand(incident.number)],
  };
  const en = `the cluster was recovered with its records up to ${date}`;
  const ja = `${date} までの記録からクラスタを復旧しました`;
  if (isOpen(incident))
    return [amber(`${en}; that incident is open`, `${ja}。その障害の記録は未了です`, more)];
  return context.now - lastStepOf(incident).time > YEAR
    ? []
    : [green(`${en}; that incident is closed`, `${ja}。その障害の記録は完了しています`, more)];
});

const noneHeld: Check = ({ facts, past }) => {
  const held = facts.devices.flatMap(({ id, held: isHeld, retired }) => (isHeld && !retired ? [id] : []));
  if (held.length === 0) return [];
  return [
    amber(
      `held since a recovery, and not served: ${abbreviatedList(held)}`,
      `復旧後に保留されたままで、サービスを受けられない機器：${abbreviatedList(held)}`,
      {
        records: [past.newest({ type: 'recovery' })],
        remedy: ['taactl recovery review'],
      },
    ),
  ];
};

/** While doubts are unknown, evidence that rests on a stolen key or a faulty clock cannot be answered with "in doubt". */
const doubtsEntered = sinceVersion6(({ facts, past }) => {
  if (!hasFeature(facts.version, 'doubts')) {
    const cause = past.newest({ type: 'keyCompromised' }) ?? past.newest({ type: 'recovery' });
    if (cause === undefined) return [];
    return [
      amber(
        `certificates are in doubt, and subscribers can prove which only from version ${firstVersionWith.doubts} of the state machine on`,
        `疑義のある証明書がありますが、加入者がそれを確認できるのは状態機械のバージョン ${firstVersionWith.doubts} からです`,
        { records: [cause], remedy: [`taactl node raise-version ${firstVersionWith.doubts}`] },
      ),
    ];
  }
  const root = past.newest({ type: 'doubtRoot' });
  if (root?.fields('doubtRoot').complete !== false) return [];
  if (root.fields('doubtRoot').awaitsReview === true)
    return [
      amber(
        'the recovery may have lost doubts, and its review is not confirmed',
        '復旧で疑義が失われたおそれがあり、その確認が完了していません',
        {
          records: [root],
          remedy: ['taactl recovery review'],
        },
      ),
    ];
  return [
    amber(
      `it is unknown which certificates from before version ${firstVersionWith.doubts} are in doubt`,
      `バージョン ${firstVersionWith.doubts} より前の証明書のうち、どれに疑義があるかが未登録です`,
      { records: [root], remedy: ['taactl doubt enter'] },
    ),
  ];
});

const drillStop: Bilingual = { en: 'a TSA was stopped for a drill', ja: '停止訓練による停止' };

/** Makes a check that reports the open or dismissed incidents with the given cause, and nothing if there are none. */
const openIncidentsCheck = (code: string, event: Bilingual) =>
  sinceVersion6((context) =>
    incidentsOf(context)
      .filter((incident) => incident.cause?.code === code)
      .flatMap((incident) => {
        const date = dateOf(incident.steps[0].time);
        const { en, ja } = context.drillIncidents.has(incident.number) ? drillStop : event;
        if (isDismissed(incident) && explainedAfter(context, incident.steps[0].leaf).length === 0)
          return amber(
            `${en} on ${date}, and that incident was dismissed without an explanation`,
            `${date} の${ja}について、障害の記録が理由の説明なく取り消されています`,
            { ...incidentEvidence(context, incident), remedy: incidentCommands() },
          );
        if (!isOpen(incident)) return [];
        return amber(
          `${en} on ${date}, and that incident is open`,
          `${date} の${ja}について、障害の記録が未了です`,
          {
            ...incidentEvidence(context, incident),
            remedy: [closeCommand(incident.number)],
          },
        );
      }),
  );

/** One person alone can declare an emergency, so it counts as explained only once its incident is closed. */
const emergenciesExplained = openIncidentsCheck('emergencyStop', {
  en: 'a TSA or the service was stopped without notice',
  ja: '予告なしの停止',
});
const clockFaultsExplained = openIncidentsCheck('clockOutOfTolerance', {
  en: 'a clock left its stated accuracy',
  ja: '時計の精度逸脱',
});
const proposalsDecided = openIncidentsCheck('doubtProposed', {
  en: 'a doubt was proposed',
  ja: '疑義の提案',
});
const wrongTokensExplained = openIncidentsCheck('wrongTokens', {
  en: 'a gate withheld tokens with a wrong time',
  ja: '時刻の誤ったトークンの差し止め',
});
const doubtsKnown = sinceVersion6((context) => [
  ...doubtsEntered(context),
  ...proposalsDecided(context),
  ...wrongTokensExplained(context),
]);

export const incidentChecks = {
  compromisesHandled,
  recoveryReported,
  noneHeld,
  doubtsKnown,
  emergenciesExplained,
  clockFaultsExplained,
};
