/** The labels and messages of `taactl status`, except for the verdict and the findings, whose texts are shared with `taactl doctor`. */

import { bilingual } from '#console/view/language.js';
import { clockStateNames } from '#reporting/diagnosis/clock-states.js';

/** A value without a name here is shown as its code, which is all that English needs. */
const CODES: Readonly<Partial<Record<string, string>>> = {};

export const messages = bilingual({
  en: {
    cluster: 'cluster',
    laboratory: ' (laboratory: not UTC(NICT))',
    leader: 'leader',
    noLeader: 'none: nothing can be committed',
    tsas: 'TSAs',
    preferredSite: 'preferred site',
    cannotLead: (site: string) => `${site}: no effect while it has no full member in force`,
    waitingOrders: 'waiting orders',
    waiting: (count: number) => `${count}, for more signatures: taactl approval list`,
    backups: { local: 'backups', offsite: 'off-site backups' },
    columns: {
      node: 'node',
      site: 'site',
      role: 'role',
      term: 'term',
      applied: 'applied',
      logSize: 'log size',
      published: 'published',
      clock: 'clock',
      sessions: 'sessions',
      state: 'state',
    },
    roles: CODES,
    clockStates: CODES,
    errors: CODES,
    ok: 'ok',
  },
  ja: {
    cluster: 'クラスタ',
    laboratory: '（実験環境。UTC(NICT) は不使用）',
    leader: 'リーダー',
    noLeader: 'なし（新しい記録を確定できません）',
    tsas: 'TSA',
    preferredSite: '優先する拠点',
    cannotLead: (site) => `${site}（この拠点に full のノードがないため、現在は無効）`,
    waitingOrders: '承認待ちの指示',
    waiting: (count) => `${count} 件：taactl approval list`,
    backups: { local: 'バックアップ', offsite: '遠隔バックアップ' },
    columns: {
      node: 'ノード',
      site: '拠点',
      role: '役割',
      term: '任期',
      applied: '適用済み',
      logSize: '記録数',
      published: '公開済み',
      clock: '時計',
      sessions: 'セッション数',
      state: '状態',
    },
    roles: {
      leader: 'リーダー',
      follower: 'フォロワー',
      preCandidate: '立候補の準備中',
      candidate: '立候補中',
    },
    clockStates: clockStateNames.ja,
    errors: { UNREACHABLE: '応答なし', DEADLINE_EXCEEDED: '応答なし' },
    ok: '正常',
  },
});
