/** For each Japanese accreditation criterion on system safety, a text that says what the software checks, and what the examiner must judge. */

import type { Scopes } from '../../scheme.js';

export const safetyScopes: Scopes = {
  S1: {
    checked: {
      en: "The software admits only the TAA's certificates, and each node's packages were changed lately. Each site's paper on network equipment is registered.",
      ja: '電子証明書による接続の制限（システムの仕様）、各ノードのパッケージの最終更新日、各拠点のネットワーク機器に関する文書の登録',
    },
    left: {
      en: 'Firewalls and intrusion detection, which are not part of the software, and whether every needed security update was installed.',
      ja: 'ファイアウォールと侵入検知の仕組み（本システムには含まれません）、必要なセキュリティ更新がすべて適用されていること',
    },
  },
  S2: {
    checked: {
      en: "Each node listens for its internal functions only on named addresses. Each site's paper on network equipment is registered.",
      ja: '各ノードの内部向け機能の待受アドレスの限定、各拠点のネットワーク機器に関する文書の登録',
    },
    left: {
      en: 'Whether the networks are really separated, and the updates of the network equipment.',
      ja: 'ネットワークの分離の実態、ネットワーク機器のセキュリティ更新',
    },
  },
  'S3.1': {
    checked: {
      en: "Each node runs confined and without privileges, and its host offers no known unprotected service. The host's other open TCP ports are listed.",
      ja: '各ノードの非特権・制限付きでの稼働、Telnet 等の危険なサービスの有無、その他の開放 TCP ポート',
    },
    left: {
      en: 'Whether the listed ports and the installed programs are needed, and the settings of servers other than the nodes.',
      ja: '開放ポートと導入済みアプリケーションの必要性、ノード以外のサーバの設定',
    },
  },
  'S3.2': {
    checked: {
      en: "Each node's program files are unchanged, or the register explains the change. Its packages were changed lately. The operating procedures are registered.",
      ja: '各ノードのプログラムファイルの整合性と変更の記録、パッケージの最終更新日、業務手順書の登録',
    },
    left: {
      en: 'The testing of patches, the integrity of the operating system, the system logs, and servers other than the nodes.',
      ja: 'パッチ適用前の試験、OS のファイルの整合性、システムログの記録、ノード以外のサーバの運用管理',
    },
  },
  S4: {
    checked: {
      en: 'The service survives the loss of any one site, and that drill has passed. Each clock follows its reference, and no reserve of the system is running out.',
      ja: '1 拠点の被災に耐える構成と拠点喪失訓練の結果、各 TAA 時計の同期状況と基準時刻源の途絶時の継続時間、各種上限に対する余裕',
    },
    left: {
      en: 'The redundancy of lines, power and time sources, and the written procedure.',
      ja: '回線、電源、時刻源の冗長性、運用手順書の記載内容',
    },
  },
  S5: {
    checked: {
      en: "The clock of each node's host, and of each other server that a node is told to compare, is within one second of the TAA clock. The operating procedures are registered.",
      ja: '各ノードのホストと、比較対象に設定したサーバの時計の、TAA 時計との時刻差（1 秒以内）、業務手順書の登録',
    },
    left: {
      en: 'Whether these are all servers that keep logs, and whether one second is accurate enough.',
      ja: 'ログを残すサーバがこれで全部であること、1 秒という精度が十分であること',
    },
  },
};
