/** Whether the TSAs are served. */

import { check, inArea, kept, note, notChecked, problem, status } from '../declaration.js';

export const tsas = inArea('tsas', {
  SERVICE_LOST: problem(kept, {
    alerts: ['TaaServiceLost'],
    en: 'Most TSAs have lost their leases together. Mend the other problems first. Then check that the TSAs run, and can reach `listen.clients` of each site.',
    ja: '大半の TSA が同時にリースを失いました。ほかの問題を先に直してください。次に、TSA が動いていて、各拠点の `listen.clients` に接続できることを確認します。',
  }),
  SERVICE_LOSS_DISMISSED: note(kept, {
    en: 'A loss of service was dismissed, and those TSAs still have no lease. Retire each TSA that is gone for good: `taactl client retire DEVICE --now --reason TEXT`',
    ja: 'サービス喪失の検出事項は解除されましたが、TSA にはまだリースがありません。戻らない TSA は、`taactl client retire DEVICE --now --reason TEXT` で廃止してください。',
  }),
  TSA_SHUT_DOWN: note(kept, {
    en: 'A TSA was shut down by its owner. Retire a TSA that is gone for good: `taactl client retire DEVICE --now --reason TEXT`',
    ja: '加入者が TSA を終了させました。その TSA が戻らない場合は、`taactl client retire DEVICE --now --reason TEXT` で廃止してください。',
  }),
  DEVICE_FILLS_LEDGER: problem(check, {
    alerts: ['TaaDeviceFillsLedger'],
    en: 'A TSA keeps causing over ten times the records that its policy implies. Have the subscriber mend the TSA, or accept the pace with `taactl client set-policy`. `taactl client suspend-key` shuts the TSA out.',
    ja: 'ポリシーから見込まれる量の 10 倍を超える記録を、TSA が発生させ続けています。加入者に修正を依頼するか、`taactl client set-policy` でその頻度を認めてください。TSA を遮断するには `taactl client suspend-key` を使います。',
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
  unreachable: note(status, {
    en: 'Most TSAs cannot reach a node. Check its `listen.clients` and the firewalls.',
    ja: '大半の TSA が接続できないノードがあります。そのノードの `listen.clients` とファイアウォールを確認してください。',
  }),
  nodeUntried: notChecked(status, {
    code: 'untried',
    en: 'No TSA has tried to reach a node. Ask again in two minutes, or have the subscribers upgrade their agents and SDKs.',
    ja: 'どの TSA も接続を試していないノードがあります。2 分後にもう一度確認するか、加入者にエージェントと SDK の更新を依頼してください。',
  }),
});
