/** Compliance checks on access control, record retention, redundancy and backups. */

import { recordCatalogue, retentionClasses } from '#state-machine/records.js';
import { sitesOf } from '../cluster-facts.js';
import {
  about,
  amber,
  dateOf,
  finding,
  green,
  policyChange,
  policyRecord,
  red,
  sinceVersion6,
  abbreviatedList,
  YEAR,
  type Check,
  type CriterionFinding,
  type CheckContext,
} from '../finding.js';
import { secondsOf, type PastRecord } from '../past-records.js';
import { ADD_NODE, BACKUP, REGISTER_ADMIN, REPORT_NOW } from '../remedies.js';
import { explainedAfter, incidentCommands } from './incidents.js';
import { newestReports, withoutSafeguards } from './node-reports.js';
import { criticalSites } from '#evidence/members/membership.js';
import { DAY_S } from '#base/time/types.js';

const READ_AS_AUDITOR =
  'taactl audit verify --cert AUDITOR_CERTIFICATE --key AUDITOR_KEY --passphrase-file AUDITOR_PASSPHRASE_FILE';

export const severalSign = sinceVersion6((context) => {
  const { policy, people } = context.facts;
  const { signatures, approvers } = policy;
  const records = [policyRecord(context)];
  // If there are fewer people than required signatures, the cluster accepts fewer signatures.
  const able = people.filter(
    ({ role, suspended }) => !suspended && [...approvers, 'admin'].includes(role),
  ).length;
  const needed = Math.max(2, signatures);
  const faults = [
    able < needed &&
      red(
        `${needed} people must be able to sign what permits something, and ${able} can`,
        `権限付与に係る操作には ${needed} 名の署名が必要ですが、署名権限者は ${able} 名です`,
        {
          records,
          remedy: [REGISTER_ADMIN],
        },
      ),
    signatures < 2 &&
      red(
        'one person alone can permit anything; put "approvals: { permits: 2 }" into the policy',
        '権限付与に係る操作を 1 名の署名だけで実行できます。ポリシーに「approvals: { permits: 2 }」を設定してください',
        { records, remedy: [policyChange(context)] },
      ),
  ].filter((fault) => fault !== false);
  if (faults.length > 0) return faults;
  return [
    green(
      `what permits takes ${signatures} signatures, of ${able} people; nobody approves their own order`,
      `要員の登録、停止解除その他の権限付与に係る操作には、権限者 ${able} 名のうち ${signatures} 名の署名を必要とし、自己承認は認めていません`,
      { records },
    ),
  ];
});

/** Requires that an auditor has read the log; registration alone is not enough. */
export const readFromOutside = sinceVersion6(({ facts, past, now }) => {
  const auditors = facts.people.filter(({ role, suspended }) => role === 'auditor' && !suspended);
  if (auditors.length === 0)
    return [
      red('no auditor is registered', '監査人が登録されていません', {
        remedy: ['taactl person register AUDITOR_CERTIFICATE', READ_AS_AUDITOR],
      }),
    ];
  const [last] = auditors
    .flatMap(({ name }) => past.records({ type: 'logRead', person: name }, 1))
    .sort((a, b) => b.leaf - a.leaf);
  const more = {
    records: [last],
    remedy: [READ_AS_AUDITOR],
  };
  return [
    last === undefined || now - last.time > YEAR
      ? red(
          'no auditor has read the log within a year',
          '過去 1 年間に監査人によるログの閲覧記録がありません',
          more,
        )
      : green(
          `an auditor, who can only read, read the log on ${dateOf(last.time)}`,
          `閲覧権限のみを持つ監査人が ${dateOf(last.time)} にログを閲覧しました`,
          more,
        ),
  ];
});

export const accessByRole = sinceVersion6(({ facts, past }) => {
  const { length } = facts.people.filter(({ suspended }) => !suspended);
  return [
    green(
      `only certificates of the cluster are let in, each for its role (${length} people are registered); refusals, and who reads others' data, are on record`,
      `接続は TAA が発行した電子証明書を持つ者に限り、操作は役割に応じて制限しています（登録者 ${length} 名）。アクセスの拒否と、要員による加入者情報の閲覧は記録しています`,
      { records: [{ leaf: 0 }, past.newest({ type: 'accessDenied' })] },
    ),
  ];
});

export const recordsHavePeriods: Check = () => {
  const { length } = recordCatalogue;
  const { minimumYears: years } = retentionClasses.evidence;
  return [
    green(
      `each of ${length} types of records states how long it is kept, certificates ${years} years; no command deletes one`,
      `全 ${length} 種類の記録に保管期間を定めています（時刻差証明書は ${years} 年）。記録を削除する機能はありません`,
      { records: [{ leaf: 0 }] },
    ),
  ];
};

/** The newest of the records within a year. The register forgets the follow-up of older ones. */
const lastOf = (
  { now }: CheckContext,
  records: readonly (PastRecord | undefined)[],
): PastRecord | undefined =>
  records
    .flatMap((one) => (one !== undefined && now - one.time <= YEAR ? [one] : []))
    .sort((a, b) => b.leaf - a.leaf)[0];

export const logTamperEvident: Check = (context) => {
  const { facts, past } = context;
  const types = ['forkEvidence', 'diverged', 'membershipAnomaly'] as const;
  const doubt = lastOf(
    context,
    types.map((type) => past.newest({ type })),
  );
  if (doubt !== undefined && explainedAfter(context, doubt.leaf).length === 0) {
    const what = `${doubt.reader.text('type')}, ${dateOf(doubt.time)}`;
    const remedy = ['taactl audit verify', ...incidentCommands()];
    return [
      red(`nodes disagreed about the log (${what})`, `ノード間でログの不一致が発生しました（${what}）`, {
        records: [doubt],
        remedy,
      }),
    ];
  }
  const damaged = facts.members.flatMap(({ id }) => {
    const record = past.newest({ type: 'storageDamage', node: id });
    if (record?.fields('storageDamage').phase !== 'found') return [];
    return amber(
      `the copy at ${id} is damaged and not repaired yet`,
      `${id} の保存データが破損しており、修復が完了していません`,
      { records: [record], remedy: ['taactl status'] },
    );
  });
  if (damaged.length > 0) return damaged;
  const { length } = sitesOf(facts);
  return [
    finding(
      length < 2 ? 'amber' : 'green',
      `records are leaves of one signed Merkle tree; sites that keep it: ${length}`,
      `記録は改ざんを検知できる形式（署名付きマークル木）で、${length} 拠点に保管しています`,
      { records: [{ leaf: 0 }, doubt], remedy: [ADD_NODE] },
    ),
  ];
};

// ---- disasters -----------------------------------------------------------------------------------------------------

const votersOf = ({ facts }: CheckContext) => facts.members.filter(({ kind }) => kind !== 'standby');

export const survivesSiteLoss: Check = (context) => {
  const { members, brokenLinks = [] } = context.facts;
  // This row is about the majority and the measuring node; nodes do not serve the quorum of checkpoints with their status.
  const placement = { members, quorum: 1, distinctSites: 1 };
  const critical = criticalSites(placement).sort();
  const cutOff = criticalSites(placement, undefined, brokenLinks).sort();
  if (critical.length === 0 && cutOff.length > 0) {
    const links = abbreviatedList(brokenLinks.map(({ from, to }) => `${from} → ${to}`));
    return [
      red(
        `the service ends with the loss of ${abbreviatedList(cutOff)}, because links are broken: ${links}`,
        `リンクの障害（${links}）のため、${abbreviatedList(cutOff)} が被災すると業務を継続できません`,
        { remedy: ['taactl node list'] },
      ),
    ];
  }
  const more = {
    records: [context.past.newest({ type: 'membershipChanged' }) ?? { leaf: 0 }],
    remedy: [ADD_NODE],
  };
  return [
    critical.length === 0
      ? green(
          'without any one site, a majority and a measuring node are left',
          'いずれか 1 拠点が被災しても、過半数のノードと時刻監査を行うノードが残る構成です',
          more,
        )
      : red(
          `the service ends with the loss of ${abbreviatedList(critical)}`,
          `${abbreviatedList(critical)} が被災すると業務を継続できません`,
          more,
        ),
  ];
};

const BACKUP_WITH_KEYS = `${BACKUP} --keys-passphrase-file SAFE_PASSPHRASE_FILE`;
const BACKUP_AGE = { amber: 7 * DAY_S, red: 14 * DAY_S };

/** How many backups per node are searched: nightly local backups must not hide a weekly one on another volume. */
const BACKUPS = 32;

const until = ({ fields }: PastRecord): number => secondsOf(fields('backupMade').until);

function backedUpElsewhere(context: CheckContext, newest: PastRecord): CriterionFinding {
  const isRecent = (record: PastRecord): boolean => until(newest) - until(record) <= BACKUP_AGE.amber;
  const elsewhere = context.facts.members
    .flatMap(({ id }) => context.past.records({ type: 'backupMade', node: id }, BACKUPS))
    .find((record) => record.fields('backupMade').sharesVolume === false && isRecent(record));
  if (elsewhere !== undefined)
    return green(
      'a recent backup lies on another volume than the data of its node',
      '直近のバックアップを、運用データとは別のボリュームに保管しています',
      { records: [elsewhere] },
    );
  if (!newest.fields('backupMade').has('sharesVolume'))
    return withoutSafeguards(
      context,
      'whether a backup lies on another volume than its node',
      'バックアップがノードとは別のボリュームにあるかどうか',
      BACKUP,
    );
  return amber(
    'every recent backup lies on the volume of its node, and would be lost with it; write one to another volume',
    '直近のバックアップはすべて運用データと同じボリュームにあり、同時に失われるおそれがあります。別のボリュームに作成してください',
    { records: [newest], remedy: [BACKUP] },
  );
}

/** Failed runs, and the age of off-site copies. These are optional, so a node that makes none has no finding about them. */
const reportedBackups = (context: CheckContext): readonly CriterionFinding[] =>
  newestReports(context).flatMap(({ member: { id, site }, record, report }) =>
    (report.backups ?? []).flatMap(({ kind, until: end, failed }) => {
      const [en, ja, unit] =
        kind === 'local'
          ? ['backup', 'バックアップ', 'taad-backup']
          : ['off-site backup', '遠隔バックアップ', 'taad-offsite'];
      const more = { site, records: [record], remedy: [`sudo systemctl start ${unit}`, REPORT_NOW] };
      const findings = failed
        ? [about(id, amber(`the last ${en} failed`, `直近の${ja}は失敗しました`, more))]
        : [];
      if (kind === 'local' || end === undefined) return findings;
      const colour = context.now - end > BACKUP_AGE.amber ? 'amber' : 'green';
      const date = dateOf(end);
      return [
        ...findings,
        about(id, finding(colour, `the ${en} goes up to ${date}`, `${date} までの${ja}を取得済みです`, more)),
      ];
    }),
  );

/** One node's backup covers the whole log, but each node's keys need their own copy. */
export const backedUp = sinceVersion6((context) => {
  const { facts, past, now } = context;
  const lastOfNode = (node: string) => past.newest({ type: 'backupMade', node });
  const [newest] = facts.members
    .flatMap(({ id }) => lastOfNode(id) ?? [])
    .sort((a, b) => until(b) - until(a));
  if (newest === undefined)
    return votersOf(context).map(({ id, site }) =>
      about(
        id,
        red('no backup is on record', 'バックアップの記録がありません', { site, remedy: [BACKUP_WITH_KEYS] }),
      ),
    );
  const age = now - until(newest);
  const date = dateOf(until(newest));
  const colour = age > BACKUP_AGE.red ? 'red' : age > BACKUP_AGE.amber ? 'amber' : 'green';
  return [
    finding(
      colour,
      `a verified backup goes up to ${date}`,
      `${date} までの記録のバックアップを取得し、検証済みです`,
      { records: [newest], remedy: [BACKUP] },
    ),
    backedUpElsewhere(context, newest),
    ...reportedBackups(context),
    ...votersOf(context).map(({ id, site }) => {
      const record = lastOfNode(id);
      const more = { site, records: [record], remedy: [BACKUP_WITH_KEYS] };
      const copied =
        record?.fields('backupMade').keysCopied === true
          ? green('an encrypted copy of its keys was made', '暗号化した鍵の複製を作成済みです', more)
          : amber('no copy of its keys, which a recovery needs', '復旧に必要な鍵の複製がありません', more);
      return about(id, copied);
    }),
  ];
});
