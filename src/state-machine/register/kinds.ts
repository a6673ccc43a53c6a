/**
 * The table of the kinds of register entries: what each requires, how long it is valid, who must approve its stages, who is notified, and
 * which rows of the accreditation criteria it supports. A new kind needs no other code.
 *
 * Apply depends on the names, stages and approvals. Since version 6 was released, a new kind or different approvals need a new state
 * machine version; everything else may change at any time.
 */

import { firstVersionWith } from '#evidence/features.js';
import type { Readers } from './entry.js';

/**
 * The approval class of a step: `atOnce` takes one signature, `routine` and `permits` as many as the policy sets for these classes of
 * orders (src/state-machine/approval/approvals.ts).
 */
export type StepApproval = 'atOnce' | 'routine' | 'permits';

/** A field that an entry must have to be complete. */
export type Demand = 'documents' | 'responsible' | 'due' | 'until';

export type NotifiedParty = 'responsible' | 'subscribers';

export interface EntryKindInfo {
  readonly en: string;
  readonly ja: string;
  /** Whether one entry is needed for the whole TAA, for each site, or for each subscriber. */
  readonly each: 'authority' | 'site' | 'subscriber';
  /** The stages in their usual order, each with the approval needed to reach it. An entry begins at the first stage. */
  readonly stages: Readonly<Record<string, StepApproval>>;
  /** The approval needed to close an entry. */
  readonly closing: StepApproval;
  readonly demands: readonly Demand[];
  /** For how many days an entry is valid if it names no last day; null if it is valid until it is closed. */
  readonly days: number | null;
  readonly tells: readonly NotifiedParty[];
  /** Who may read the documents, unless the entry says otherwise. */
  readonly readers: Readers;
  /** Whether the criteria always require such an entry. If not, it is needed only on occasion, or when the policy lists the drill. */
  readonly needed: boolean;
  /** Rows of the accreditation criteria; H: the obligation in a heading. */
  readonly rows: readonly string[];
  /** The state machine version that introduced the kind; absent if it came with the register. */
  readonly since?: number;
}

const YEAR = 366;

/** A document that is in force until it is replaced. The person responsible reviews it once a year. */
const documentKind = (
  en: string,
  ja: string,
  rows: readonly string[],
  more: Partial<EntryKindInfo> = {},
): EntryKindInfo => ({
  en,
  ja,
  each: 'authority',
  stages: { valid: 'routine' },
  closing: 'routine',
  demands: ['documents', 'responsible'],
  days: YEAR,
  tells: ['responsible'],
  readers: 'auditors',
  needed: true,
  rows,
  ...more,
});

/** A document that every site needs, including the sites of witnesses and standbys. */
const siteDocumentKind = (en: string, ja: string, row: string, days: number | null = YEAR): EntryKindInfo =>
  documentKind(en, ja, [row], { each: 'site', days });

/** An activity, whose documents remain after its entry is closed. */
const activityKind = (
  en: string,
  ja: string,
  rows: readonly string[],
  more: Partial<EntryKindInfo>,
): EntryKindInfo =>
  documentKind(en, ja, rows, {
    stages: { planned: 'routine', held: 'routine' },
    demands: ['responsible'],
    ...more,
  });

const kinds = {
  // ---- documents of the whole TAA
  // One entry holds all versions of the TAA policy (src/reporting/practice/version.ts).
  'taa-policy': documentKind('TAA policy', '運用規程', ['D1 H', 'D3.3'], {
    stages: { published: 'permits' },
    closing: 'permits',
    tells: ['responsible', 'subscribers'],
    readers: 'everybody',
  }),
  'organisation-chart': documentKind('Organisation chart', '組織図', ['O3 H', 'O3.1', 'O3.4']),
  'staff-roles': documentKind('Roles and their requirements', '各役職の役割・要件', ['O3 H', 'O3.2']),
  training: documentKind('Training plan or records', '教育訓練の記録・計画書', ['O3 H', 'O3.2']),
  'operating-procedures': documentKind('Operating procedures', '業務手順書', [
    'O3.3',
    'O9',
    'O10 H',
    'S3.2',
    'S5',
  ]),
  'incident-procedures': documentKind('Procedures and contacts for incidents', '障害対応手順書・緊急連絡網', [
    'O3.5',
    'O8 H',
    'O8.1',
    'O8.2',
  ]),
  'continuity-plan': documentKind('Business continuity plan', '事業継続計画', ['O3.6', 'O8 H']),
  'spare-equipment': documentKind('Spare equipment', '予備機の確保状況', ['O8.3']),
  'confidentiality-rules': documentKind('Rules for confidential information', '機密情報管理規定', [
    'O4 H',
    'O4.1',
  ]),
  'personal-data-rules': documentKind('Rules for personal data', '個人情報管理規定', ['O4 H', 'O4.2']),
  'record-keeping': documentKind('How audit records are kept', '時刻監査記録保管方法・体制', ['T4', 'O7 H']),
  'audit-rules': documentKind('Rules for business audits', '監査実施要綱', ['O6 H', 'O6.1', 'O6.2']),
  liability: documentKind(
    'Liability and disclaimers',
    '賠償責任・免責事項',
    ['O2 H', 'O2.1', 'O2.2', 'D1.6'],
    {
      readers: 'everybody',
    },
  ),
  'terms-of-service': documentKind('Terms of service', 'サービス約款', ['O1 H', 'O5 H', 'D1.10'], {
    readers: 'everybody',
  }),
  'subscriber-information': documentKind(
    'Information for subscribers',
    '加入者向け説明資料',
    ['D2.1', 'D2.4', 'D2.5'],
    {
      readers: 'subscribers',
    },
  ),
  'management-information': documentKind('Management information', '経営情報', ['D2.6'], {
    readers: 'subscribers',
  }),
  contract: documentKind('Contract with a subscriber', '加入者との契約書', ['O1 H'], {
    each: 'subscriber',
    days: null,
    readers: 'team',
  }),

  // ---- documents of each site
  'building-earthquake': siteDocumentKind(
    'Earthquake resistance of the building',
    '建築物の耐震性',
    'F1.1',
    null,
  ),
  'equipment-earthquake': siteDocumentKind(
    'Earthquake protection of the equipment',
    '設備の耐震性',
    'F1.2',
    null,
  ),
  'fire-resistance': siteDocumentKind('Fire resistance of the building', '建築物の耐火', 'F2', null),
  'flood-protection': siteDocumentKind('Flood protection', '水害防止', 'F3', null),
  'power-supply': siteDocumentKind('Power supply', '電気設備', 'F4'),
  'fire-alarm': siteDocumentKind('Fire alarm and extinguishers', '火災報知・消火設備', 'F5'),
  'air-conditioning': siteDocumentKind('Temperature and humidity control', '温湿度管理', 'F6'),
  'locked-servers': siteDocumentKind('Locked room or racks', '別室・錠付きラック', 'F7.1'),
  'entry-control': siteDocumentKind('Entry control', '入退室管理', 'F7.2'),
  'locked-storage': siteDocumentKind('Locked storage of confidential records', '機密情報の保管場所', 'O4.3'),
  'network-equipment': documentKind(
    'Network equipment and its updates',
    'ネットワーク機器・更新履歴',
    ['S1', 'S2'],
    { each: 'site' },
  ),
  // It names no row, because only a site whose reference is not a public server of NICT needs one. The check of the reference asks for it.
  'line-contract': documentKind('Contract for a line to NICT', 'NICT との専用線の契約書', [], {
    each: 'site',
    days: null,
    needed: false,
    since: firstVersionWith.lineContracts,
  }),

  // ---- readings of each site, imported every month
  'environment-readings': documentKind('Temperature and humidity readings', '温湿度の記録', ['F6'], {
    each: 'site',
    demands: ['documents'],
    days: 45,
  }),
  'entry-log': documentKind('Entries and exits', '入退室の記録', ['F7.2'], {
    each: 'site',
    demands: ['documents'],
    days: 45,
    readers: 'team',
  }),

  // ---- incidents and activities
  incident: activityKind('Incident', '障害・事故', ['O3.5', 'O7.3', 'O8 H', 'D3.2'], {
    stages: { reported: 'atOnce', contained: 'atOnce', resolved: 'atOnce' },
    days: null,
    tells: ['responsible', 'subscribers'],
    needed: false,
  }),
  'business-audit': activityKind('Business audit', '業務監査', ['O3.4', 'O6 H', 'O6.1', 'O6.3', 'O6.4'], {
    stages: { planned: 'routine', held: 'routine', disclosed: 'routine' },
    demands: ['responsible', 'due'],
    closing: 'permits',
  }),
  finding: activityKind('Finding of an audit, and its correction', '監査指摘事項・対処', ['O6.4'], {
    stages: { found: 'atOnce', treated: 'routine', corrected: 'routine' },
    demands: ['responsible', 'due'],
    closing: 'permits',
    days: null,
    needed: false,
  }),
  'drill-site-loss': activityKind('Drill: loss of a site', '訓練：拠点の喪失', ['O3.6', 'O8.3', 'S4'], {}),
  'drill-restore': activityKind(
    'Drill: restore from a backup',
    '訓練：バックアップからの復旧',
    ['O3.6', 'O8.2'],
    {},
  ),
  'drill-stop': activityKind('Drill: stop of a device', '訓練：配信先機器の停止', ['T3', 'O8 H'], {}),
  'drill-leap-second': activityKind(
    'Drill: a leap second in a laboratory',
    '訓練：試験環境でのうるう秒',
    ['O9'],
    {
      needed: false,
    },
  ),
  'software-change': activityKind('Change of software', 'ソフトウェアの変更', ['S1', 'S3.1', 'S3.2'], {
    stages: { proposed: 'atOnce', tested: 'routine', installed: 'permits' },
    needed: false,
    days: null,
  }),
  'key-ceremony': activityKind('Key ceremony', '鍵の生成（複数人管理）', ['O1.3', 'O10 H', 'O10.1'], {
    demands: ['documents', 'responsible'],
    closing: 'permits',
    days: null,
  }),
  'key-destruction': activityKind('Destruction of keys', '鍵の廃棄', ['O10.4'], {
    demands: ['documents', 'responsible'],
    closing: 'permits',
    days: null,
    needed: false,
  }),
} as const satisfies Record<string, EntryKindInfo>;

export type EntryKind = keyof typeof kinds;
export const entryKinds: Readonly<Record<EntryKind, EntryKindInfo>> = kinds;
export const entryKindNames = Object.keys(kinds) as readonly EntryKind[];

/** The state machine version that an order about such an entry needs. */
export const versionOfKind = (kind: EntryKind): number => entryKinds[kind].since ?? 0;

export const stagesOf = (kind: EntryKind): readonly string[] => Object.keys(entryKinds[kind].stages);

/** The stage with which an entry begins. */
export const firstStage = (kind: EntryKind): string => stagesOf(kind)[0] ?? '';

const strictness: readonly StepApproval[] = ['atOnce', 'routine', 'permits'];

/** The strictest of several: one order can hold many entries. */
export const strictest = (approvals: readonly StepApproval[]): StepApproval =>
  strictness[Math.max(0, ...approvals.map((approval) => strictness.indexOf(approval)))] ?? 'atOnce';

/** The causes that open an incident automatically. The codes are recorded, so they must never be renamed or reused. */
export const incidentCauses = {
  keyCompromised: { en: 'A key was reported as compromised', ja: '鍵の危殆化の報告' },
  emergencyStop: { en: 'The service was stopped without notice', ja: '予告なしの緊急停止' },
  clockOutOfTolerance: { en: 'A clock left its stated accuracy', ja: '時計の精度逸脱' },
  recovery: { en: 'Records were lost, and the cluster was recovered', ja: '記録の消失とクラスタの復旧' },
  reportsNotKept: {
    en: 'There is no room to keep the files of reports',
    ja: '報告書ファイルの保管上限への到達',
  },
  doubtProposed: { en: 'A doubt was proposed, and people must decide on it', ja: '提案された疑義の判断待ち' },
  wrongTokens: {
    en: 'A gate withheld tokens with a wrong time',
    ja: '時刻の誤ったトークンのゲートによる差し止め',
  },
} as const;

export type IncidentCause = keyof typeof incidentCauses;
export const incidentCauseNames = Object.keys(incidentCauses) as readonly IncidentCause[];
