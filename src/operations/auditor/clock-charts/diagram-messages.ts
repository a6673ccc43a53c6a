/** The labels and captions of the configuration diagram (./diagram.ts). */

import type { Language } from '#base/language.js';

const en = {
  title: (cluster: string) => `Configuration of ${cluster}`,
  heading: (cluster: string) => `System configuration: ${cluster}`,
  laboratory: 'laboratory, not traceable to UTC(NICT)',
  authority: 'time assessment authority',
  subheading: (kind: string, nodes: number) =>
    `${kind}; ${nodes} nodes; from what the nodes say of themselves`,
  sources: 'time sources',
  nodes: 'nodes (TAA clocks)',
  clients: 'audited clocks (TSAs)',
  site: (site: string) => `site ${site}`,
  monitors: 'other time sources: only to notice anomalies',
  monitorsAndStandards: 'other sources: never give the time',
  roles: { standard: 'frequency standard' } as Readonly<Record<string, string>>,
  source: (role: string, isAuthenticated: boolean) =>
    `${role}, ${isAuthenticated ? 'authenticated' : 'not authenticated'}`,
  gives: (what: string) => `gives ${what}`,
  kinds: {} as Readonly<Record<string, string>>,
  noAnswer: 'did not answer',
  clock: (state: string, isUnmonitored: boolean) => `clock ${state}${isUnmonitored ? ', unmonitored' : ''}`,
  noClient: 'none is registered',
  moreClients: (count: number) => `and ${count} more`,
  connected: 'connected',
  notConnected: 'not connected',
  stopped: 'stopped',
  registered: 'registered',
  referenceLine: 'reference: steers the clock; nothing else does',
  monitorLine: 'monitor: never steers; a disagreement is recorded as an anomaly',
  standardLine: 'monitor: never steers; standard: keeps the rate in an outage',
  peerLine: 'nodes compare their clocks with each other, every pair',
  auditLine: 'distributes time to and audits the clock of a TSA',
  liveSession: ' (live session)',
};

export type DiagramMessages = typeof en;

const ja: DiagramMessages = {
  title: (cluster) => `${cluster} のシステム構成図`,
  heading: (cluster) => `システム構成図：${cluster}`,
  laboratory: '実験環境（UTC(NICT) へのトレーサビリティなし）',
  authority: 'タイムアセスメント機関（TAA）',
  subheading: (kind, nodes) => `${kind}、ノード ${nodes} 台。各ノードの報告に基づき作成`,
  sources: '時刻源',
  nodes: 'ノード（TAA 時計）',
  clients: '時刻監査の対象（TSA 時計）',
  site: (site) => `拠点 ${site}`,
  monitors: 'ほかの時刻源（異常検出専用）',
  monitorsAndStandards: 'ほかの時刻源（時刻同期には不使用）',
  roles: { reference: '基準時刻源', monitor: '監視用時刻源', standard: '周波数標準器' },
  source: (role, isAuthenticated) => `${role}、${isAuthenticated ? '認証あり' : '認証なし'}`,
  gives: (what) => `供給：${what}`,
  kinds: { witness: '立会ノード', standby: 'スタンバイ' },
  noAnswer: '応答なし',
  clock: (state, isUnmonitored) => `${state}${isUnmonitored ? '、監視なし' : ''}`,
  noClient: '登録なし',
  moreClients: (count) => `ほか ${count} 台`,
  connected: '接続中',
  notConnected: '未接続',
  stopped: '停止中',
  registered: '登録済み',
  referenceLine: '基準時刻源との同期（TAA 時計の唯一の同期先）',
  monitorLine: '監視用時刻源との比較（同期には使わず、不一致を異常として記録）',
  standardLine: '監視用時刻源との比較、または周波数標準器による途絶時の周波数保持',
  peerLine: 'ノード間の時計の相互比較（すべての組み合わせ）',
  auditLine: 'TSA への時刻配信と時刻監査',
  liveSession: '（接続中）',
};

export const diagramMessages: Readonly<Record<Language, DiagramMessages>> = { en, ja };
