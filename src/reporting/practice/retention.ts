/** Builds the TAA policy's table of retention periods: each kind of record in lay words, with the years for which that kind is kept. */

import type { Language } from '#base/language.js';
import { recordTypes, retentionClasses, type RecordType } from '#state-machine/records.js';

export interface RecordKind extends Readonly<Record<Language, string>> {
  /** All of one retention class. */
  readonly types: readonly [RecordType, ...RecordType[]];
}

/** Every type of record that a production cluster writes belongs to one kind. */
export const recordKinds: readonly RecordKind[] = [
  {
    en: 'Audit certificates, and the records of their issue',
    ja: '時刻差証明書及びその発行記録',
    types: ['certificate', 'confirmation', 'voided'],
  },
  {
    en: 'Measurements and verdicts of time audits, including failed ones',
    ja: '時刻監査の測定値及び判定（不合格及び判定不能を含む。）',
    types: ['measurement', 'delayedFailure', 'standing'],
  },
  {
    en: 'Time that was distributed by NTP',
    ja: 'NTP による時刻の配信の実績',
    types: ['ntpServed'],
  },
  {
    en: 'Comparisons of the TAA clocks with UTC(NICT), outages of the time source, and leap seconds',
    ja: 'TAA 時計と UTC(NICT) との比較、基準時刻源の途絶及びうるう秒の処理',
    types: [
      'clockComparison',
      'clockHoldover',
      'clockOutage',
      'clockRelease',
      'commonView',
      'circularT',
      'leapTable',
      'leapEntry',
      'leapCheck',
    ],
  },
  {
    en: 'Registration of subscribers and devices, and stop orders and their lifting',
    ja: '加入者及び対象機器の登録、並びに停止の指示及びその解除',
    types: [
      'subscriber',
      'subscriberErased',
      'registration',
      'deregistration',
      'devicePolicy',
      'tokenUrl',
      'credential',
      'units',
      'heldKeys',
      'tokenQuota',
      'listPublication',
      'coverageChoice',
      'stopOrder',
      'stopRelease',
      'stopAcknowledgement',
      'holdRelease',
    ],
  },
  {
    en: 'Hashes of time-stamps and anomalies that devices have reported',
    ja: '対象機器から報告されたタイムスタンプのハッシュ値及び異常',
    types: ['tokenList', 'tokenFault', 'unitReport', 'wrongTokens', 'failingUnits'],
  },
  {
    en: 'Generation, delivery, renewal, compromise and destruction of keys',
    ja: '鍵の生成、交付、更新、危殆化及び廃棄',
    types: [
      'keyCeremony',
      'ntpKeyIssued',
      'issuerRenewed',
      'tlsCertificate',
      'keyCompromised',
      'rootDistrusted',
      'keyDestroyed',
      'keyLost',
    ],
  },
  {
    en: 'Doubts, and their causes',
    ja: '疑義及びその原因',
    types: [
      'wrongReference',
      'wrongTime',
      'doubtAdded',
      'doubtCorrected',
      'doubtWithdrawn',
      'doubtsEntered',
      'doubtRoot',
    ],
  },
  {
    en: 'Incidents and recoveries, and the suspension and termination of the service',
    ja: '障害及び復旧、並びにサービスの一時停止及び終了',
    types: [
      'incident',
      'recovery',
      'forkEvidence',
      'membershipAnomaly',
      'findingDismissed',
      'serviceSuspended',
      'serviceResumed',
      'serviceTerminated',
      'serviceClosed',
      'interruption',
    ],
  },
  {
    en: 'Notices to subscribers, and the making of monthly reports and public evidence',
    ja: '加入者への通知、並びに月次レポート及び公開用の証拠の作成',
    types: [
      'notice',
      'noticeOrder',
      'noticeText',
      'noticesSent',
      'noticeAcknowledgement',
      'report',
      'reportConfirmed',
      'reportDisputed',
      'reportNote',
      'coverageDerived',
      'coverageRoot',
    ],
  },
  {
    en: 'Changes of settings, nodes and staff, their approval, and the filing and erasure of documents',
    ja: '設定、ノード及び要員の変更とその承認、並びに文書の登録及び消去',
    types: [
      'genesis',
      'clusterPolicy',
      'versionRaised',
      'sitePreference',
      'membershipOrder',
      'membershipChanged',
      'membershipAttested',
      'person',
      'personTlsKey',
      'orderProposed',
      'orderVote',
      'orderLapsed',
      'entryOpened',
      'entryChanged',
      'entryClosed',
      'documentErased',
    ],
  },
  {
    en: 'Time-stamps of outside services on the log',
    ja: 'ログに付された外部のタイムスタンプ',
    types: ['anchor'],
  },
  {
    en: 'Malfunctions of the system, such as anomalies of a TAA clock and damaged data',
    ja: 'システムの動作異常（TAA 時計の異常、データの破損等）',
    types: ['clockAnomaly', 'storageDamage', 'diverged', 'anchorFailed'],
  },
  {
    en: 'Starts, stops, states and daily reports of the nodes, and backups that were made',
    ja: 'ノードの起動、停止、状態及び日次報告、並びにバックアップの実施',
    types: ['nodeStarted', 'nodeStopping', 'clockTransition', 'stateDigest', 'nodeReport', 'backupMade'],
  },
  {
    en: 'Connections of devices, access to information, and refused requests',
    ja: '対象機器の接続、情報の閲覧及び拒否した要求',
    types: ['sessionOpened', 'sessionClosed', 'logRead', 'accessDenied', 'refused'],
  },
];

const header: Readonly<Record<Language, string>> = {
  en: '| Kind of record | Kept for |',
  ja: '| 記録の種類 | 保存期間 |',
};

/** A table in Markdown. */
export function retentionTable(language: Language): string {
  const rows = recordKinds.map((kind) => {
    const years = retentionClasses[recordTypes[kind.types[0]].retention].minimumYears;
    const period = language === 'ja' ? `${years} 年以上` : `at least ${years} years`;
    return `| ${kind[language]} | ${period} |`;
  });
  return [header[language], '| --- | --- |', ...rows].join('\n');
}
