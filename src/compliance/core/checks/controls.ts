/** What state and log show of who may do what, and of how records and keys survive. */

import { recordCatalogue, retentionClasses } from '../../../authority/records.js';
import { sitesOf } from '../cluster-facts.js';
import {
  amber,
  dateOf,
  DAY,
  finding,
  green,
  policyChange,
  policyRecord,
  red,
  sinceVersion6,
  someOf,
  YEAR,
  type Check,
  type Scene,
} from '../finding.js';
import { secondsOf, type PastRecord } from '../past.js';
import { entriesAt, opening } from './register.js';

const REGISTER_ADMIN = 'taactl person register ADMIN_CERTIFICATE';
const READ_AS_AUDITOR = 'taactl audit verify --cert AUDITOR_CERTIFICATE --key AUDITOR_KEY';

export const severalSign = sinceVersion6((scene) => {
  const { policy, people } = scene.facts;
  const { signatures, approvers } = policy;
  const records = [policyRecord(scene)];
  if (signatures < 2)
    return [
      red(
        'one person alone can permit anything; put "approvals: { permits: 2 }" into the policy',
        '1 人の署名だけで許可の指示を出せます。ポリシーに「approvals: { permits: 2 }」を設定してください',
        { records, remedy: [REGISTER_ADMIN, policyChange(scene)] },
      ),
    ];
  // Fewer people than signatures: then fewer signatures do.
  const able = people.filter(
    ({ role, suspended }) => !suspended && [...approvers, 'admin'].includes(role),
  ).length;
  return [
    finding(
      able < signatures ? 'red' : 'green',
      `what permits takes ${signatures} signatures, of ${able} people; nobody approves their own order`,
      `許可の指示には ${able} 人中 ${signatures} 人の署名が必要で、自己承認はできません`,
      { records, remedy: [REGISTER_ADMIN] },
    ),
  ];
});

/** An auditor who is only registered has checked nothing. */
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
      ? red('no auditor has read the log within a year', '1 年以内に監査人がログを閲覧していません', more)
      : green(
          `an auditor, who can only read, read the log on ${dateOf(last.time)}`,
          `閲覧専用の監査人が ${dateOf(last.time)} にログを閲覧しました`,
          more,
        ),
  ];
});

export const accessByRole = sinceVersion6(({ facts, past }) => {
  const { length } = facts.people.filter(({ suspended }) => !suspended);
  return [
    green(
      `only certificates of the cluster are let in, each for its role (${length} people are registered); refusals, and who reads others' data, are on record`,
      `クラスタの証明書だけを役割の範囲で受け入れます（登録 ${length} 人）。拒否と他者データの閲覧は記録されます`,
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
      `全 ${length} 種の記録に保管期間があり、証明書は ${years} 年です。記録を削除するコマンドはありません`,
      { records: [{ leaf: 0 }] },
    ),
  ];
};

/** The newest of these within a year: the register does not remember much longer what was done about it. */
const lastOf = ({ now }: Scene, records: readonly (PastRecord | undefined)[]): PastRecord | undefined =>
  records
    .flatMap((one) => (one !== undefined && now - one.time <= YEAR ? [one] : []))
    .sort((a, b) => b.leaf - a.leaf)[0];

const closedIncidentAfter = (scene: Scene, { leaf }: PastRecord) =>
  entriesAt(scene, 'incident', 'reported').find(({ opened, closed }) => opened > leaf && closed !== null);

export const logTamperEvident: Check = (scene) => {
  const { facts, past } = scene;
  const types = ['forkEvidence', 'diverged', 'membershipAnomaly'] as const;
  const doubt = lastOf(
    scene,
    types.map((type) => past.newest({ type })),
  );
  if (doubt !== undefined && closedIncidentAfter(scene, doubt) === undefined) {
    const what = `${doubt.fields.text('type')}, ${dateOf(doubt.time)}`;
    const remedy = [
      'taactl audit verify',
      'taactl register open incident --title TITLE --responsible NAME',
      'taactl register close NUMBER --reason TEXT',
    ];
    return [
      red(`nodes disagreed about the log (${what})`, `ノード間でログが食い違いました（${what}）`, {
        records: [doubt],
        remedy,
      }),
    ];
  }
  const { length } = sitesOf(facts);
  return [
    finding(
      length < 2 ? 'amber' : 'green',
      `records are leaves of one signed Merkle tree; sites that keep it: ${length}`,
      `記録は署名付きのマークル木に収められ、${length} 拠点が保管しています`,
      { records: [{ leaf: 0 }, doubt], remedy: ['taactl node add MEMBER --reason TEXT'] },
    ),
  ];
};

export const compromisesHandled = sinceVersion6((scene) => {
  const last = lastOf(scene, [scene.past.newest({ type: 'keyCompromised' })]);
  if (last === undefined)
    return [
      green(
        'no key was reported as compromised within a year; one that is, every node refuses at once',
        '1 年以内に鍵の危殆化の報告はありません。報告された鍵は全ノードが直ちに拒否します',
        { records: [{ leaf: 0 }] },
      ),
    ];
  const date = dateOf(last.time);
  const incident = closedIncidentAfter(scene, last);
  return [
    incident === undefined
      ? amber(
          `a key is refused since ${date}; have its certificate revoked, then close the incident`,
          `${date} から鍵を拒否しています。証明書の失効を請求し、障害の記録を完了してください`,
          {
            records: [last],
            remedy: ['taactl register list --kind incident', 'taactl register close NUMBER --reason TEXT'],
          },
        )
      : green(
          `a key is refused since ${date}, and the incident closed`,
          `${date} から鍵を拒否しており、障害の記録は完了しています`,
          {
            records: [last],
            entries: [incident.number],
          },
        ),
  ];
});

/** Of each type, among which those are sought that end a key. */
const ORDERS = 64;

/** A node destroys its own copy of an issuing key. That all other copies are gone, only people can say. */
export const endedKeysDestroyed = sinceVersion6((scene) => {
  const { past } = scene;
  const last = lastOf(scene, [
    past.newest({ type: 'keyCompromised' }),
    past.newest({ type: 'keyDestroyed' }),
    past
      .records({ type: 'membershipOrder' }, ORDERS)
      .find(({ fields }) => /^(remove|replace)Node$/.test(fields.text('order'))),
    past.records({ type: 'person' }, ORDERS).find(({ fields }) => fields.text('act') === 'rotated'),
  ]);
  if (last === undefined)
    return [
      green('no key was replaced or compromised within a year', '1 年以内に交換・危殆化した鍵はありません', {
        records: [{ leaf: 0 }],
      }),
    ];
  const date = dateOf(last.time);
  const entry = entriesAt(scene, 'key-destruction', 'held').find(({ changed }) => changed > last.leaf);
  return [
    entry === undefined
      ? red(
          `a key ended on ${date}, and its destruction is not in the register`,
          `${date} に使用を終えた鍵の廃棄が台帳にありません`,
          {
            records: [last],
            remedy: opening({ kind: 'key-destruction', site: null, subscriber: null }, 'held'),
          },
        )
      : green(`the key that ended on ${date} was destroyed`, `${date} に使用を終えた鍵は廃棄済みです`, {
          records: [last, { leaf: entry.changed }],
          entries: [entry.number],
        }),
  ];
});

// ---- disasters -----------------------------------------------------------------------------------------------------

const votersOf = ({ facts }: Scene) => facts.members.filter(({ kind }) => kind !== 'standby');

export const survivesSiteLoss: Check = (scene) => {
  const voters = votersOf(scene);
  const critical = sitesOf(scene.facts).filter((lost) => {
    const left = voters.filter(({ site }) => site !== lost);
    return 2 * left.length <= voters.length || !left.some(({ kind }) => kind === 'full');
  });
  const more = {
    records: [scene.past.newest({ type: 'membershipChanged' }) ?? { leaf: 0 }],
    remedy: ['taactl node add MEMBER --reason TEXT'],
  };
  return [
    critical.length === 0
      ? green(
          'without any one site, a majority and a measuring node are left',
          'どの 1 拠点を失っても、過半数と計測ノードが残ります',
          more,
        )
      : red(
          `the service ends with the loss of ${someOf(critical)}`,
          `${someOf(critical)} を失うとサービスが止まります`,
          more,
        ),
  ];
};

const BACKUP = 'taad backup --config /etc/taad/taad.yaml --to DIR';
const BACKUP_WITH_KEYS = `${BACKUP} --keys-passphrase-file FILE`;
const BACKUP_AGE = { amber: 7 * DAY, red: 14 * DAY };

/** Every node has the whole log, so the backup of one is enough; keys each has its own. */
export const backedUp = sinceVersion6((scene) => {
  const { facts, past, now } = scene;
  const lastOfNode = (node: string) => past.newest({ type: 'backupMade', node });
  const until = ({ fields }: PastRecord): number => secondsOf(fields.int64('until'));
  const [newest] = facts.members
    .flatMap(({ id }) => lastOfNode(id) ?? [])
    .sort((a, b) => until(b) - until(a));
  if (newest === undefined)
    return votersOf(scene).map(({ id, site }) =>
      red(`${id}: no backup is on record`, `${id}：バックアップの記録がありません`, {
        site,
        remedy: [BACKUP_WITH_KEYS],
      }),
    );
  const [age, date] = [now - until(newest), dateOf(until(newest))];
  const colour = age > BACKUP_AGE.red ? 'red' : age > BACKUP_AGE.amber ? 'amber' : 'green';
  return [
    finding(
      colour,
      `a verified backup goes up to ${date}`,
      `検証済みのバックアップは ${date} までを含みます`,
      { records: [newest], remedy: [BACKUP] },
    ),
    ...votersOf(scene).map(({ id, site }) => {
      const record = lastOfNode(id);
      const more = { site, records: [record], remedy: [BACKUP_WITH_KEYS] };
      return record?.fields.bool('keysCopied') === true
        ? green(
            `${id}: an encrypted copy of its keys was made`,
            `${id}：鍵の暗号化コピーを作成済みです`,
            more,
          )
        : amber(
            `${id}: no copy of its keys, which a recovery needs`,
            `${id}：復旧に必要な鍵のコピーがありません`,
            more,
          );
    }),
  ];
});
