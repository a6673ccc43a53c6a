/** For each technical criterion of the Japanese accreditation, a text that says what the software checks, and what the examiner must judge. */

import type { Scopes } from '../../scheme.js';

export const technicalScopes: Scopes = {
  T1: {
    checked: {
      en: 'Each TAA clock was compared with its reference in the last hour, that reference is tied to UTC(NICT), and audit certificates are being issued.',
      ja: '各 TAA 時計の基準時刻源との比較（直近 1 時間）、基準時刻源と UTC(NICT) との関係、時刻差証明書の発行実績',
    },
    left: {
      en: 'Conformity to each clause of JIS X 5094, 7.2 to 7.5.',
      ja: 'JIS X 5094 7.2〜7.5 の各箇条への適合性',
    },
  },
  T2: {
    checked: {
      en: "By each node's daily report, only the reference steers the clock. The other sources answer, and could reveal a false reference.",
      ja: '各ノードの日次報告に基づく時刻源の役割（同期先は基準時刻源のみ）と、監視用時刻源による異常検出の可否',
    },
    left: {
      en: 'Whether the system diagram matches the real lines and equipment.',
      ja: 'システム構成図と実際の回線・機器との一致',
    },
  },
  T3: {
    checked: {
      en: 'Each TSA with an interlock signed a stop within a year, and a stop drill has passed. TSAs that cannot be stopped are named.',
      ja: '停止機能を備えた各 TSA からの停止の確認応答（過去 1 年以内）、停止訓練の結果、停止機能のない TSA の有無',
    },
    left: {
      en: 'Whether the TSA really issues nothing while stopped: its acknowledgement is its own statement. For a TSA without an interlock, conformity to JIS X 5094, 7.3.5.',
      ja: '停止中の TSA が実際に発行を止めていること（確認応答は TSA 自身の申告）。停止機能のない TSA については JIS X 5094 7.3.5 への適合性',
    },
  },
  T4: {
    checked: {
      en: 'Certificates have a retention period, and lie in a signed log at several sites with no unexplained disagreement. Outside time-stamps on the log are recent, if any are configured. The paper on record keeping is registered.',
      ja: '時刻差証明書の保管期間の定め、複数拠点での署名付きログの保管とその不一致・破損の有無、外部のタイムスタンプの取得状況（設定がある場合）、保管方法・体制の説明資料の登録',
    },
    left: {
      en: 'Whether organisation and method of keeping are suitable, what the TAA policy says of them, and conformity to JIS X 5094, 7.4.5.',
      ja: '保管の体制・方式の妥当性、運用規程の記載内容、JIS X 5094 7.4.5 への適合性',
    },
  },
  T5: {
    checked: {
      en: "By each node's daily report: the cryptography of its gRPC connections and of the NTP that it serves, any exception for monitors, and whether mail is sent with TLS.",
      ja: '各ノードの日次報告に基づく、gRPC 通信と NTP 配信の暗号技術、監視用時刻源での例外の有無、メール送信での TLS の使用',
    },
    left: {
      en: 'The cryptography of mail, webhooks, requests to time-stamping services and lines to time sources. The comparison with the CRYPTREC list of 2013, because the software follows a later edition.',
      ja: 'メール、Webhook、タイムスタンプサービスへの要求、時刻源との回線で用いる暗号技術。2013 年版 CRYPTREC 暗号リストとの照合（システムはその後の改訂版に準拠）',
    },
  },
};
