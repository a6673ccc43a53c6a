/** The labels and messages that `taactl doctor` prints around its findings. The texts of findings and verdicts are in src/reporting/diagnosis. */

import { bilingual } from '#console/view/language.js';
import type { Area } from '#reporting/diagnosis/declaration.js';

/** The names of the JSON. */
const areaCodes: Readonly<Record<Area, string>> = {
  tsas: 'tsas',
  cluster: 'cluster',
  links: 'links',
  clocks: 'clocks',
  signers: 'signers',
  disks: 'disks',
  backups: 'backups',
  versions: 'versions',
  expiry: 'expiry',
  service: 'service',
};

export const messages = bilingual({
  en: {
    columns: { area: 'area', state: 'state', covers: 'covers' },
    areaNames: areaCodes,
    allAreas: 'all',
    states: { ok: 'ok', problem: 'PROBLEM', notChecked: 'not checked' },
    seeBelow: 'see below',
    covers: {
      cluster: 'leader, members, and whether one site may fail',
      links: 'TCP, large messages and UDP between all members',
      clocks: 'clocks and their time sources',
      signers: 'issuing and log keys',
      disks: (free: string) => `free: ${free}`,
      backups: (local: string, offsite: string) => `local: ${local}; off-site: ${offsite}`,
      noBackup: 'none reported',
      versions: (version: string) => `state machine ${version}`,
      expiry: 'certificates, the leap-second list and caps',
      service: 'notices, NTP, the index, the register and doubts',
    },
    stateMachine: {
      version: (version: number) => `version ${version}`,
      canBeRaised: (known: number, next: number) => `; every member knows ${known}: raise-version ${next}`,
      unknownTo: (next: number, nodes: readonly string[]) =>
        `; ${next} is not known yet to ${nodes.join(', ')}`,
    },
    trouble: (title: string, tsas: string) => `${title}: ${tsas}.`,
    moreInWide: '(-o wide: the findings that follow from these)',
    dismissed: (code: string, nodes: readonly string[]) => `${code} is dismissed at ${nodes.join(', ')}`,
    comma: ', ',
  },
  ja: {
    columns: { area: '分野', state: '状態', covers: '確認内容' },
    // The headings of docs/ja/findings.md.
    areaNames: {
      tsas: 'TSA',
      cluster: 'クラスタ',
      links: '回線',
      clocks: '時計',
      signers: '署名鍵',
      disks: 'ディスク',
      backups: 'バックアップ',
      versions: 'バージョン',
      expiry: '期限',
      service: 'サービス',
    },
    allAreas: '全分野',
    states: { ok: '正常', problem: '【問題】', notChecked: '未確認' },
    seeBelow: '下記参照',
    covers: {
      cluster: 'リーダー、ノードの構成、1 拠点の喪失に耐えられるか',
      links: '全ノード間の TCP、大きなメッセージ、UDP',
      clocks: '各ノードの時計と時刻源',
      signers: '発行鍵とログ鍵',
      disks: (free) => `空き容量：${free}`,
      backups: (local, offsite) => `拠点内：${local}／遠隔：${offsite}`,
      noBackup: '報告なし',
      versions: (version) => `状態機械は${version}`,
      expiry: '証明書とうるう秒表の期限、各種の上限',
      service: '通知、NTP、索引、台帳、疑義',
    },
    stateMachine: {
      version: (version) => `バージョン ${version}`,
      canBeRaised: (known, next) => `（全ノードが ${known} に対応済み）：taactl node raise-version ${next}`,
      unknownTo: (next, nodes) => `（${nodes.join('、')} は ${next} に未対応）`,
    },
    trouble: (title, tsas) => `${title}：${tsas}`,
    moreInWide: '（上記の原因から派生した問題と未確認の項目は、-o wide で表示できます）',
    dismissed: (code, nodes) => `${nodes.join('、')} で、検出事項 ${code} を解除しました。`,
    comma: '、',
  },
});
