/** Declares the findings about a node's further services: notices, NTP, the history index, reports, the register, doubts and audits by token. */

import {
  alarm,
  check,
  hours,
  inArea,
  kept,
  note,
  problem,
  setUp,
  status,
  type Texts,
  untilDismissed,
} from '../declaration.js';

const notices: Texts = {
  alerts: ['TaaNoticeWaits', 'TaaNoticesBlocked'],
  mail: { seenBy: 'leader' },
  en: 'Notices may not reach the subscribers. Run `taactl subscriber show ID` and `taactl notice test`, and [repair](notices.md#when-a-notice-does-not-arrive) the server or the contact.',
  ja: '加入者に通知が届かないおそれがあります。`taactl notice test` が失敗する場合は、メールサーバへの接続と `notices.smtp` の設定を直してください。成功する場合は、`taactl subscriber show ID` で通知がたまっている連絡先を調べ、加入者に[復旧](notices.md#通知が届かないとき)を依頼します。',
};
const ntp: Texts = {
  alerts: ['TaaCheckFails'],
  en: 'A node cannot serve NTP to every TSA. Remove the cause that the message names.',
  ja: 'ノードが、一部またはすべての TSA に NTP を配信できません。`taactl doctor` で原因を確認してください。TSA の鍵がない場合は、`taactl client ntp-keys DEVICE` で交付します。それ以外の場合は、データディレクトリの空き容量と権限を確認して、ノードを再起動します。',
};
const index: Texts = {
  alerts: ['TaaIndexIncomplete'],
  en: 'The index of past audits is incomplete, so queries need another node. Upgrade no other node until the index is built, which takes about an hour for each year of records. Check the disk if the message names an error.',
  ja: '過去の時刻監査の索引が未完成のため、問い合わせにはほかのノードが必要です。索引ができるまで、ほかのノードは更新しないでください。索引の作成には、記録 1 年分につき約 1 時間かかります。その時間を過ぎても終わらなければ、ディスクを点検します。',
};
const criteria: Texts = {
  alerts: ['TaaCriteriaNotMet', 'TaaEntryDue'],
  en: 'A criterion of the accreditation is not met, or an entry of the register is due. `taactl compliance status` prints the commands that correct this.',
  ja: '審査基準を満たしていないか、台帳の項目の期限が来ています。解消するためのコマンドは `taactl compliance status` が表示します。',
};
const notDerived: Texts = {
  en: 'A node cannot make a report, a coverage statement or the table of the criteria. Remove the named cause; the node tries again.',
  ja: 'ノードが、月次レポート、保証期間の記録、または審査基準の表を作成できません。ディスクの空き容量と、過去の記録や索引についての検出事項がないかを確認してください。ノードは再試行します。',
};
const differs: Texts = {
  en: 'Two nodes derive different reports or coverage statements from the same log. One of them is faulty, so compare their programs, and [verify the log](audit/verify-log.md).',
  ja: '2 台のノードが、同じログから異なる月次レポートまたは保証期間を導きました。どちらかに異常があります。プログラムを比べ、[ログを検証](audit/verify-log.md)してください。',
};
const noToken = note(check, {
  alerts: ['TaaTokenAuditsFail'],
  en: 'A node gets no usable token from a TSA. Remove [the cause](token-audits.md) that the message names.',
  ja: 'ノードが、TSA から使用できるトークンを得られません。`taactl client show DEVICE` で結果を確認し、TSA の URL、ファイアウォール、認証情報（`tsaAccess`）、登録済みのユニットを[点検](token-audits.md)してください。',
});

export const service = inArea('service', {
  notice: problem(status, notices),
  NOTICES_WAIT: problem(alarm, notices),
  NOTICE_REFUSED: problem(hours(24), {
    alerts: ['TaaNoticeRefused'],
    en: 'A contact of a subscriber has refused a notice. `taactl subscriber show ID` gives the cause. Correct the contact.',
    ja: '加入者の連絡先が通知の受け取りを拒否しました。原因は `taactl subscriber show ID` で確認できます。連絡先を直してください。',
  }),
  MAIL_WITHOUT_TLS: problem(status, {
    en: "The mail account's password crosses the network unencrypted. Set `notices.smtp.tls` to `starttls` or `implicit`, restart the node, and change the password.",
    ja: 'メールアカウントのパスワードが平文で送られています。`notices.smtp.tls` を `starttls` か `implicit` にしてノードを再起動し、パスワードを変更してください。',
  }),
  MAIL_ACCOUNT_FAILS: problem(check, {
    en: 'A node cannot send mail. Check `notices.smtp`, and that the server admits the account and the node. Then run `taactl notice test`. If the server refuses only the addresses of the subscribers, check those too.',
    ja: 'ノードがメールサーバに接続できないか、送信を拒否されています。`notices.smtp` の接続先と、パスワードまたはクライアントシークレットの期限を確認してください。サーバ側では、SMTP AUTH、ノードの IP アドレスからの中継、差出人アドレスの使用が許可されている必要があります。直したら `taactl notice test` を実行します。加入者のアドレスだけが拒否される場合は、そのアドレスに誤りがないかも確認してください。',
  }),
  STAFF_MAIL_FAILED: problem(check, {
    en: 'Mail to the staff cannot be sent. Repair the mail account, and try it with `taactl notice test`.',
    ja: '担当者へのメールを送信できません。`notices.smtp` の接続先とアカウント、担当者のメールアドレスを見直し、`taactl notice test` で確認してください。',
  }),
  NO_STAFF_MAIL: note(setUp, {
    en: 'A node mails its alarms to nobody. Add `notices.smtp` and `notices.staff` to [its configuration](notices.md#alarms-for-the-staff).',
    ja: '警報をメールで送る宛先のないノードがあります。[設定](notices.md#担当者への警報)に `notices.smtp` と `notices.staff` を追加してください。',
  }),
  OUTAGE_NOT_ANNOUNCED: problem(kept, {
    mail: { seenBy: 'all' },
    en: 'The service was out for over an hour, and the subscribers have not been told. Check in `taactl register list --kind incident` that nobody has entered the outage. If nobody has, run [the two commands](notices.md#an-outage-that-nobody-announced) of the message. If the subscribers need not be told, run `taactl doctor --dismiss OUTAGE_NOT_ANNOUNCED --reason TEXT`.',
    ja: 'サービスが 1 時間を超えて停止しましたが、加入者に通知されていません。`taactl register list --kind incident` で、この停止が未登録であることを確認してください。未登録の場合は、メッセージにある [2 つのコマンド](notices.md#通知されていない停止)を実行します。通知が不要な場合は、`taactl doctor --dismiss OUTAGE_NOT_ANNOUNCED --reason TEXT` を実行します。',
  }),
  INTERNAL_ERROR: problem(hours(24), {
    en: 'A node has met a bug in one session, query or job, and goes on with the others. The message names the device or the job, and what was left undone. Send the output of `journalctl -u taad -g INTERNAL_ERROR` to the maintainers.',
    ja: 'ノードが 1 つのセッション、問い合わせ、または処理でバグに遭遇しましたが、ほかの業務は続けています。`journalctl -u taad -g INTERNAL_ERROR` の出力を保守担当者に送ってください。',
  }),
  ntp: problem(status, ntp),
  NTP_FAILED: problem(hours(2), ntp),
  index: problem(status, index),
  HISTORY_REBUILDING: problem(status, { ...index, mail: 'never' }),
  HISTORY_FAILED: problem(status, index),
  HISTORY_STALLED: problem(check, {
    en: 'The index of past audits has not answered for 30 seconds. Check the disk and the load, and restart the node if this lasts.',
    ja: '過去の時刻監査の索引が 30 秒間応答していません。ディスクと負荷を確認し、続くようならノードを再起動してください。',
  }),
  doubt: problem(status, {
    mail: { seenBy: 'all' },
    en: 'The doubts need a decision or an entry. Read `taactl doubt list`, and then run [the command](doubts.md) that the message names. After a restore, once a node has the history and its index, run `taactl doubt enter`.',
    ja: '疑義について、判断または登録が必要です。`taactl doubt list` で確認し、提案中の疑義は[確定または撤回](doubts.md)してください。終期のない疑義は、時計を止めた時刻がわかれば `taactl doubt correct` で終期を指定します。過去の疑義が未登録なら `taactl doubt enter` を、復旧の後なら `taactl recovery review` を実行します。復元した場合は、過去の記録と索引がノードにそろってから `taactl doubt enter` を実行します。',
  }),
  STOP_NOT_ON_RECORD: problem(check, {
    en: 'A TSA obeys a stop order whose record was lost. After a recovery, [enter the stop again](recovery.md#finding-out-what-is-lost). Otherwise [the log was rolled back](recovery.md#the-log-was-rolled-back).',
    ja: '記録が失われた停止指示に、TSA が従っています。復旧の後であれば、[停止を出し直して](recovery.md#失われた内容を調べる)ください。それ以外の場合は、[ログが巻き戻されています](recovery.md#ログの巻き戻し)。',
  }),
  FAILURE_NOT_RECORDED: problem(untilDismissed(kept), {
    en: 'An audit by token found a fault that the node could not record. Tell the subscriber, and enter an incident in the register.',
    ja: 'トークンによる時刻監査で見つかった異常を、ノードが記録できませんでした。加入者に連絡し、台帳に障害を登録してください。',
  }),
  register: problem(status, {
    en: 'A node lacks documents of the register. The node fetches them by itself; remove the cause if the message names one.',
    ja: '台帳の文書がそろっていないノードがあります。ノードは自動的に取得します。続く場合は、ディスクの空き容量とノード間の回線を確認してください。',
  }),
  criteria: note(status, criteria),
  // A cluster serves for months before it meets every criterion, and a note in each status would teach people to skip all notes.
  COMPLIANCE: note(setUp, criteria),
  ENTRY_DUE: note(status, criteria),
  PRACTICE_OUTDATED: problem(check, {
    mail: { seenBy: 'all' },
    en: 'The published TAA policy differs from the settings in force. `taactl practice list` names the values. If the settings are right, get the text with `taactl practice draft --published`, and [publish it again](criteria.md#the-taa-policy-運用規程).',
    ja: '運用規程が現行の設定と異なります。異なる値は `taactl practice list` で確認できます。設定が正しい場合は、`taactl practice draft --published` で文面を取り出し、[公開し直して](criteria.md#運用規程)ください。',
  }),
  PRACTICE_PAGE: problem(check, {
    en: 'A node does not get the registered page of the TAA policy. `taactl practice list` shows its address. Check that the node can reach that address. If the page is missing or differs, put the output of `taactl practice export` on the web server.',
    ja: '運用規程の公開ページを確認できません。公開先の URL は `taactl practice list` で確認できます。ノードからその URL に接続できるかを調べてください。ページがない場合や内容が異なる場合は、`taactl practice export` の出力を Web サーバに置きます。',
  }),
  // The events are logged again at each attempt, at least hourly, until this node or another one succeeds.
  REPORT_FAILED: problem(hours(1), notDerived),
  COVERAGE_FAILED: problem(hours(2), notDerived),
  COMPLIANCE_FAILED: problem(check, notDerived),
  REPORT_DIFFERS: problem(hours(24), differs),
  COVERAGE_DIFFERS: problem(hours(24), differs),
  ANCHOR_FAILED: note(hours(2), {
    en: 'An outside service gave no time-stamp for a checkpoint. The node tries again.',
    ja: '外部のサービスから、チェックポイントのタイムスタンプが得られませんでした。ノードは再試行します。',
  }),
  ANCHOR_OVERDUE: problem(check, {
    alerts: ['TaaAnchorOverdue'],
    en: 'An outside service has given no time-stamp for 30 hours. Have the service repaired, or name [another service](anchoring.md) in the policy. After 48 hours, recorded tokens lose their outside date for good.',
    ja: '外部のサービスから 30 時間、タイムスタンプが得られていません。サービスの復旧を依頼するか、ポリシーで[別のサービス](anchoring.md)を指定してください。48 時間を過ぎると、記録済みのトークンは外部による日付の証明を永久に失います。',
  }),
  TSA_UNREACHABLE: noToken,
  TSA_TIMEOUT: noToken,
  TSA_ACCESS_DENIED: noToken,
  TSA_HTTP_ERROR: noToken,
  TSA_REJECTED: noToken,
  TSA_BAD_RESPONSE: noToken,
  TSA_REPLAYED: noToken,
  TSA_WRONG_SIGNER: noToken,
});
