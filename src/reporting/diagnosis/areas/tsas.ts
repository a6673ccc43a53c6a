/** Declares the findings about whether the cluster serves its TSAs. */

import {
  check,
  excusedBySuspension,
  inArea,
  kept,
  note,
  notChecked,
  problem,
  status,
} from '../declaration.js';

export const tsas = inArea('tsas', {
  SERVICE_LOST: problem(kept, {
    alerts: ['TaaServiceLost'],
    mail: { afterMinutes: 5, seenBy: 'all', ...excusedBySuspension },
    en: 'Most TSAs have lost their leases. `taactl client list` shows since when. Mend any other problem first. Then check that the TSAs run, and can reach `listen.clients` of each site.',
    ja: '大半の TSA がリースを失いました。いつからかは `taactl client list` で確認できます。ほかに問題があれば、先に直してください。次に、TSA が動いていて、各拠点の `listen.clients` に接続できることを確認します。',
  }),
  SERVICE_LOSS_DISMISSED: note(kept, {
    en: 'A loss of service was dismissed, and those TSAs still have no lease. `taactl client list` names them.',
    ja: 'サービス喪失の検出事項は解除されましたが、TSA にはまだリースがありません。対象は `taactl client list` で確認できます。',
  }),
  TSA_SHUT_DOWN: note(kept, {
    en: 'A TSA was shut down by its owner. `taactl client history DEVICE` shows its last audit. If the owner says that the TSA is gone for good: `taactl client retire DEVICE --now --reason TEXT`',
    ja: '加入者が TSA を終了させました。最後の時刻監査は `taactl client history DEVICE` で確認できます。再開しないことを加入者に確認できた場合は、`taactl client retire DEVICE --now --reason TEXT` で廃止してください。',
  }),
  // Only mails use this entry. `taactl doctor` and the console word each cause, and blame the TAA for none.
  TSA_CLOSED: problem(status, {
    alerts: ['TaaTsaClosed'],
    mail: { afterMinutes: 5, seenBy: 'all' },
    en: 'A TSA has a lease, but refuses its customers. `taactl client list` names the cause, and who must act. The exit code of `taactl doctor` does not change.',
    ja: 'リースは有効ですが、利用者の要求を拒否している TSA があります。原因と対応すべき側は、`taactl client list` で確認できます。`taactl doctor` の終了コードは変わりません。',
  }),
  DEVICE_FILLS_LEDGER: problem(check, {
    alerts: ['TaaDeviceFillsLedger'],
    en: 'A TSA keeps causing over ten times the records that its policy implies. Read `taactl audit tail --device DEVICE`, and ask the subscriber why. If the pace is intended, accept it with `taactl client set-policy`. If the TSA must be shut out, use `taactl client suspend-key`.',
    ja: 'ポリシーから見込まれる量の 10 倍を超える記録を、TSA が発生させ続けています。`taactl audit tail --device DEVICE` で記録を確認し、加入者に理由を尋ねてください。意図した頻度であれば、`taactl client set-policy` で認めます。TSA を遮断する必要がある場合は、`taactl client suspend-key` を使います。',
  }),
  UNIT_REVOKED: problem(kept, {
    alerts: ['TaaUnitRevoked'],
    mail: { afterMinutes: 0, seenBy: 'all' },
    en: 'A CA has revoked the certificate of a time-stamping unit. `taactl client show DEVICE` names the subscriber, whom you ask at once. If the CA states a compromise or no reason, [report the key as stolen](doubts.md#a-stolen-time-stamping-unit). Otherwise register the next unit, and remove this one.',
    ja: '認証局がタイムスタンプユニットの証明書を失効させました。`taactl client show DEVICE` で加入者を確認し、すぐに問い合わせてください。失効の理由が鍵の危殆化の場合や、理由が示されていない場合は、[鍵の盗難を報告](doubts.md#タイムスタンプユニットの鍵の盗難)します。それ以外の場合は、次のユニットを登録して、このユニットを削除します。',
  }),
  UNIT_REVOCATION_UNVERIFIED: problem(check, {
    mail: { afterMinutes: 0, seenBy: 'all' },
    en: "An unverified CRL lists a time-stamping unit as revoked. The node lacks the CA's certificate, so the list may be forged. `taactl client show DEVICE` names the subscriber: ask the subscriber or the CA at once. Add that certificate to the file of `revocation.issuers` on each node, and restart the node if that setting is new. If the revocation is true, [follow the guide](doubts.md#a-stolen-time-stamping-unit).",
    ja: '未検証の CRL に、タイムスタンプユニットが失効したと記載されています。ノードに認証局の証明書がなく、CRL が偽造されている可能性もあります。`taactl client show DEVICE` で加入者を調べ、すぐに加入者か認証局に確認してください。各ノードの `revocation.issuers` のファイルに認証局の証明書を追加します。この設定を新たに加えた場合は、ノードを再起動します。失効が事実であれば、[手順に従って対処](doubts.md#タイムスタンプユニットの鍵の盗難)してください。',
  }),
  UNIT_REVOCATION_DISMISSED: note(kept, {
    en: "The revocation of a time-stamping unit was dismissed. The note ends with the unit's certificate.",
    ja: 'タイムスタンプユニットの失効の検出事項は解除されました。この表示は、ユニットの証明書の期限が切れると消えます。',
  }),
  UNIT_CRL_UNREAD: note(kept, {
    en: 'The node cannot verify the CRL of a time-stamping unit, or has not got it for a week, and so may miss a revocation. The message names the cause. If the certificate of the CA is missing, add it to the file of `revocation.issuers`, and restart the node if that setting is new. If the node is meant to have no way to the internet, set `revocation.check: false`.',
    ja: 'タイムスタンプユニットの CRL を検証できないか、1 週間にわたり取得できていないため、失効を見逃すおそれがあります。原因はメッセージに表示されます。認証局の証明書がない場合は、`revocation.issuers` のファイルに追加します。この設定を新たに加えた場合は、ノードを再起動します。ノードをインターネットに接続しない運用であれば、`revocation.check: false` を設定してください。',
  }),
  NTP_KEY_MISSING: note(check, {
    en: 'A TSA that takes its time by NTP has no key of a node, as after a change of the members. `taactl client show DEVICE` names its subscriber. If the TSA should get time from that node too, run `taactl client ntp-keys DEVICE`, and [send out the new lines](members.md#5-send-out-the-ntp-keys).',
    ja: 'NTP で時刻を受け取っている TSA に、鍵を交付していないノードがあります。ノードの追加や交換の後に起こります。加入者は `taactl client show DEVICE` で確認できます。そのノードからも時刻を配信する場合は、`taactl client ntp-keys DEVICE` を実行して、[新しい行を加入者に送って](members.md#5-ntp-鍵を配る)ください。',
  }),
  CLUSTER_CLOSED: note(status, {
    en: 'The cluster is closed, and serves no TSA. Finish [the remaining steps](ending.md#4-give-each-tsa-its-final-evidence), and then stop the nodes.',
    ja: 'クラスタは閉鎖されており、TSA にサービスを提供しません。[残りの手順](ending.md)を終えてから、ノードを停止してください。',
  }),
  withoutLease: note(status, {
    alerts: ['TaaTsaWithoutCertificate'],
    en: 'Some TSAs have no lease. `taactl client list` names them.',
    ja: 'リースのない TSA があります。対象は `taactl client list` で確認できます。',
  }),
  leasesUntimed: notChecked(status, {
    en: 'Without a clock that serves time, it is not known which leases still run. `taactl clock status` shows whether the clocks recover by themselves.',
    ja: '時刻を提供している時計がないため、どのリースが続いているかを確認できません。時計が自動的に復帰するかどうかは、`taactl clock status` で確認できます。',
  }),
  unreachable: note(status, {
    en: 'Most TSAs did not reach a node at their last try. If the node was down a moment ago, wait for their next try. If this lasts for ten minutes, check its `listen.clients` and the firewalls.',
    ja: '大半の TSA が、直近の試行で接続できなかったノードがあります。ノードが直前まで停止していた場合は、次の試行を待ってください。10 分たっても続く場合は、そのノードの `listen.clients` とファイアウォールを確認します。',
  }),
  nodeUntried: notChecked(status, {
    code: 'untried',
    en: 'No TSA has tried to reach a node. Ask again in two minutes, or have the subscribers upgrade their agents and SDKs.',
    ja: 'どの TSA も接続を試していないノードがあります。2 分後にもう一度確認するか、加入者にエージェントと SDK の更新を依頼してください。',
  }),
});
