/** Declares the findings about the cluster's members, the links between members, and the software that they run. */

import {
  alarm,
  check,
  excusedBySuspension,
  hours,
  inArea,
  kept,
  note,
  notChecked,
  problem,
  setUp,
  status,
  type Texts,
} from '../declaration.js';

const suspect: Texts = {
  alerts: ['TaaMembersContradict'],
  en: 'A node has lost entries that it had acknowledged. [Replace the node](members.md#replace-a-node) while the others keep running, because a new leader would count its vote again. Check the write cache of its disk, and whether its machine was rolled back to a snapshot.',
  ja: '確認応答済みのエントリを失ったノードがあります。リーダーが替わるとその票が再び数えられるため、ほかのノードの稼働中に[交換](members.md#ノードの交換)してください。ディスクの書き込みキャッシュと、マシンがスナップショットに戻されていないかも点検します。',
};
const forged: Texts = {
  alerts: ['TaaMembersContradict'],
  en: 'A node has made a false claim, so its keys may be stolen or its program altered. What that node submitted is void. Identify the node from the field `node` of the surrounding records, and [replace it](members.md#replace-a-node).',
  ja: 'ノードが虚偽の内容を提出しており、鍵の盗難かプログラムの改ざんが疑われます。そのノードが提出した内容は無効です。前後の記録のフィールド `node` からノードを特定し、[交換](members.md#ノードの交換)してください。',
};
const changeWaits: Texts = {
  mail: { seenBy: 'leader' },
  en: 'An ordered change of the members cannot take effect. Remove the named cause; `taactl node list` shows the progress.',
  ja: '指示された構成の変更を実施できません。追加するノードと、変更後の投票ノードの過半数が稼働していることを確かめてください。進み具合は `taactl node list` で確認できます。',
};

export const cluster = inArea('cluster', {
  NO_QUORUM: problem(status, {
    alerts: ['TaaNoLeader'],
    mail: { afterMinutes: 5, ...excusedBySuspension },
    en: 'A node is not in contact with a leader, and certifies nothing. Restore nodes or links that `taactl status` shows as down. Only if most nodes are gone for good, [recover the cluster](recovery.md#the-majority-is-lost).',
    ja: 'リーダーと通信できず、時刻差証明書を発行できないノードがあります。`taactl status` で停止しているノードや回線を調べ、復旧してください。過半数のノードを永久に失った場合に限り、[クラスタを復旧](recovery.md#過半数の喪失)します。',
  }),
  UNREACHABLE: problem(status, {
    alerts: ['TaaNodeDown', 'TaaNodeRestartsOften'],
    mail: { seenBy: 'all', ...excusedBySuspension },
    en: 'A node does not answer. Check its power and its network. If the node has ended, `journalctl -u taad` there says why. If its disk or machine is lost, [replace the node](members.md#replace-a-node).',
    ja: '応答しないノードがあります。電源とネットワークを確認してください。ノードが終了していれば、その理由はその拠点の `journalctl -u taad` で確認できます。ディスクやマシンを失った場合は[交換](members.md#ノードの交換)します。',
  }),
  criticalSites: problem(status, {
    alerts: ['TaaOneMoreLossStopsService'],
    en: 'The loss of one more site would stop the service. Postpone maintenance, and repair the nodes, disks, clocks, links and client ports that do not work.',
    ja: 'あと 1 拠点を失うとサービスが停止します。保守は延期し、正常でないノード、ディスク、時計、回線、クライアント用ポートを直してください。',
  }),
  criticalSitesByDesign: note(setUp, {
    code: 'criticalSites',
    en: 'The service depends on one site, even while every member works. Place voters at three sites, two of them of kind `full`.',
    ja: '全ノードが正常でも、特定の拠点を失うとサービスが停止する構成です。投票ノードを 3 拠点に置き、うち 2 台を `full` にしてください。',
  }),
  NOT_PUBLISHED: problem(status, {
    alerts: ['TaaNotPublished'],
    mail: excusedBySuspension,
    en: 'Too few nodes cosign, so no audit can finish. Check that the named nodes run, and that their links, disks and log keys work. If their clocks are not synchronised, `taactl clock status` says how long to wait.',
    ja: '連署するノードが足りず、時刻監査が完了しません。連署していないノードが稼働していることと、その回線、ディスク、ログ鍵を確認してください。時計が未同期の場合、待ち時間は `taactl clock status` で確認できます。',
  }),
  WORK_STALLED: problem(check, {
    alerts: ['TaaNodeStalled'],
    mail: excusedBySuspension,
    en: 'Entries, commands or audits do not advance. Look for the cause at the disk of another node, or on a link.',
    ja: 'エントリ、コマンド、または時刻監査の処理が進みません。ほかのノードのディスクや回線に原因がないか調べてください。',
  }),
  CATCHING_UP: problem(status, {
    mail: excusedBySuspension,
    en: 'A node is fetching what it missed. Wait, and stop no other node. If this lasts, look for lost packets, often the large ones (MTU). If the message says that no other node has all records, [RocksDB no longer loads at any site](upgrading.md#when-rocksdb-no-longer-loads).',
    ja: 'ノードが未取得の記録を取得しています。ほかのノードを止めずに待ってください。続く場合は、パケットの損失（多くは大きなパケット。MTU）を調べます。すべてのノードがこの状態なら、[全拠点で RocksDB を読み込めなくなった場合](upgrading.md#rocksdb-を読み込めなくなった場合)の対処をします。',
  }),
  FETCHING_HISTORY: note(status, {
    en: 'A node lacks old records, and fetches them in the background. If no member gives them, [bring the history back](recovery.md#when-no-member-has-the-history).',
    ja: 'ノードが、欠けている過去の記録をバックグラウンドで取得しています。取得元のノードがなければ、[過去の記録を戻して](recovery.md#過去の記録を持つノードがない場合)ください。',
  }),
  LAST_COMPLETE_COPY: problem(status, {
    en: 'At most one running member has all old records. [Keep that member running](members.md#voting-before-the-history-has-arrived) until the others have fetched the records. If there is none, [bring the history back](recovery.md#when-no-member-has-the-history).',
    ja: '過去の記録をすべて持つ稼働中のノードが 1 台以下です。ほかのノードが取得し終えるまで、[そのノードを止めない](members.md#過去の記録がそろう前の投票)でください。1 台もなければ、[過去の記録を戻して](recovery.md#過去の記録を持つノードがない場合)ください。',
  }),
  LEARNER_BEHIND: note(check, {
    en: 'A new member has not caught up, and does not vote yet. If `taactl node list` shows no progress, check its links and its disk.',
    ja: '新しいノードが追いついておらず、まだ投票していません。`taactl node list` で進みが見られなければ、その回線とディスクを確認してください。',
  }),
  SECOND_MEMBER_NEEDED: problem(status, {
    en: 'After a recovery, one voter alone cannot certify. [Add a second member](members.md#changing-the-members).',
    ja: '復旧後の投票ノードが 1 台だけなので、時刻差証明書を発行できません。[2 台目のノードを追加](members.md#構成の変更)してください。',
  }),
  NOT_A_MEMBER: problem(status, {
    mail: 'never',
    en: 'A running node is not a member yet. Have its addition ordered and approved; `taactl node list` shows the progress.',
    ja: 'まだ構成に含まれていないノードが動いています。追加を指示し、承認を受けてください。進み具合は `taactl node list` で確認できます。',
  }),
  NODE_REMOVED: problem(check, {
    en: 'A node was removed from the cluster. Disable its service, and destroy its keys.',
    ja: 'クラスタから削除されたノードです。そのサービスを無効にし、鍵を破棄してください。',
  }),
  SHUTTING_DOWN: problem(status, {
    en: 'A node is stopping, or is installing a snapshot. Wait, and stop no other node.',
    ja: 'ノードが停止処理中か、スナップショットを取り込んでいます。ほかのノードを止めずに待ってください。',
  }),
  SERVICE_SUSPENDED: problem(status, {
    mail: 'never',
    en: 'The service of a site is interrupted by order. `taactl service list` says until when.',
    ja: '指示により、拠点のサービスを一時停止しています。期間は `taactl service list` で確認できます。',
  }),
  MEMBERSHIP_NOT_POSSIBLE: problem(check, changeWaits),
  membership: problem(status, changeWaits),
  MEMBER_SUSPECT: problem(kept, suspect),
  member: problem(status, { ...suspect, mail: { seenBy: 'leader' } }),
  MEMBER_CONTRADICTS: problem(kept, forged),
  FORGED_MEASUREMENT: problem(hours(24), forged),
  NAME_SHARED: problem(check, {
    alerts: ['TaaMembersContradict'],
    en: "Two processes run under one member's name, as after a machine was cloned. Stop the copy, and destroy its keys. Then [replace the node](members.md#replace-a-node), because the two may have voted differently.",
    ja: 'マシンの複製などにより、1 つのメンバー名を 2 つのプロセスが使っています。複製を止めて、その鍵を破棄してください。別々に投票したおそれがあるので、その後[ノードを交換](members.md#ノードの交換)します。',
  }),
  MEMBERSHIP_ANOMALY: problem(hours(24), {
    alerts: ['TaaMembersContradict'],
    en: 'A membership took effect that nobody ordered. A leader was stolen, or a change was withdrawn too late; the next leader restores the ordered members. Compare `taactl audit tail --type membershipAnomaly` with `taactl node list`.',
    ja: '誰も指示していない構成が有効になりました。原因はリーダーの乗っ取りか、遅すぎた取り消しです。次のリーダーが、指示された構成に戻します。`taactl audit tail --type membershipAnomaly` と `taactl node list` を比べてください。',
  }),
  START_BLOCKED: problem(check, {
    en: 'A node runs, but would not start again. Correct the named file before you restart the node. The node checks again within a minute of a change.',
    ja: 'ノードは動いていますが、再起動できない状態です。再起動の前に、最近変更した設定、鍵、証明書のファイルを直してください。ノードは変更から 1 分以内に検査し直します。',
  }),
  FILE_HANGS: problem(check, {
    en: 'A file that a node reads does not answer. Repair the disk or mount of the named file before you restart the node. The node goes on with the keys, passwords and certificates that it has, but may notice no renewal until then. After `umount -l`, the finding stays until a restart.',
    ja: 'ノードが読み込むファイルが応答しません。ノードを再起動する前に、表示されたファイルのディスクまたはマウントを復旧してください。ノードは読み込み済みの鍵、パスワード、証明書で動作を続けますが、復旧するまではファイルの更新を検出できないことがあります。`umount -l` で切り離した場合、この検出事項は再起動するまで残ります。',
  }),
  COMMENT_IN_VALUE: note(check, {
    en: 'A value in the configuration of a node includes a comment. The `#`, or a space before it, was typed in full width. Write a plain space and a plain `#` there, or put the whole value in quotes to keep it, and restart the node. If the value is a directory that the node has used, rename that directory while the node is stopped.',
    ja: 'ノードの設定値にコメントが含まれています。`#` か、その前のスペースが全角になっています。どちらも半角に直すか、その値のままでよければ値全体を引用符で囲み、ノードを再起動してください。使用中のディレクトリの値を直す場合は、ノードの停止中にディレクトリの名前も変更します。',
  }),
  ACCEPT_FAILED: problem(hours(1), {
    en: 'A node cannot accept connections. Check whether a program uses up the files or the memory of its host.',
    ja: 'ノードが接続を受け付けられません。ホストのファイルやメモリを使い切っているプログラムがないか確認してください。',
  }),
  NODE_REPORT: problem(check, {
    en: 'A node cannot make its daily report. Remove the named cause; the node tries again every minute.',
    ja: 'ノードが日次報告を作成できません。プログラムと設定のファイルをノードが読めることを確かめてください。ノードは 1 分ごとに再試行します。',
  }),
  warning: problem(status, {
    en: 'A node reports something that this program does not know. Follow the message of the node.',
    ja: 'このプログラムが知らない事項をノードが報告しています。この端末の `taactl` をノードと同じバージョンに更新すると、対処方法が表示されます。',
  }),
  noAnswer: notChecked(status, {
    en: 'A question was not answered. Ask again when the node answers.',
    ja: '応答が得られなかった項目があります。ノードが応答するようになってから、もう一度確認してください。',
  }),
  noLeaderAnswer: notChecked(status, {
    en: 'What only the leader knows is not checked. Ask again when the leader answers.',
    ja: 'リーダーだけが知る項目を確認できません。リーダーが応答するようになってから、もう一度確認してください。',
  }),
  notAsked: notChecked(status, {
    en: 'A member is not asked. Add its administration listener to `--endpoints` or to your context.',
    ja: '問い合わせ先に含まれていないメンバーがあります。その管理用リスナーを `--endpoints` またはコンテキストに追加してください。',
  }),
});

const brokenLink: Texts = {
  alerts: ['TaaLinkBroken'],
  mail: excusedBySuspension,
  en: 'A link between two nodes does not work. If a node has just started, wait a minute. If the link passes nothing, check that `listen.peers` is open in both directions, for TCP and UDP. If only large messages are lost, correct the MTU of the tunnel, or set `net.ipv4.tcp_mtu_probing = 1` at both ends. If the link is slow, check its [bandwidth](capacity.md) and the load of both machines.',
  ja: 'ノード間の回線に異常があります。ノードが起動した直後であれば、1 分待ってください。何も通らない場合は、`listen.peers` の TCP と UDP が双方向に開いていることを確認します。大きなメッセージだけが失われる場合は、トンネルの MTU を直すか、両端で `net.ipv4.tcp_mtu_probing = 1` を設定します。遅い場合は、[帯域](capacity.md)と両方のマシンの負荷を確認します。',
};

export const links = inArea('links', {
  link: problem(status, brokenLink),
  LINK_BROKEN: problem(alarm, brokenLink),
  PEER_UNREACHABLE: problem(status, brokenLink),
  linkUntried: notChecked(status, {
    code: 'untried',
    en: 'A link has not been tried yet. Ask again in a minute.',
    ja: 'まだ試されていない回線があります。1 分後にもう一度確認してください。',
  }),
});

export const versions = inArea('versions', {
  mixedVersions: problem(status, {
    alerts: ['TaaMixedVersions'],
    en: 'The nodes run different programs. Finish the [upgrade](upgrading.md), one node at a time.',
    ja: 'ノードのプログラムのバージョンがそろっていません。1 台ずつ[更新](upgrading.md)を完了してください。',
  }),
  NODE_TOO_OLD: problem(status, {
    en: 'A node is older than the release before this one. [Upgrade](upgrading.md) the node. If all nodes are that old, stop all of them first.',
    ja: '直前のリリースより古いノードがあります。そのノードを[更新](upgrading.md)してください。すべてのノードが古い場合は、先に全ノードを停止します。',
  }),
  tooOld: notChecked(status, {
    en: 'The program of a node is too old for some checks. Upgrade the node.',
    ja: 'プログラムが古いため、確認できない項目があります。そのノードを更新してください。',
  }),
});
