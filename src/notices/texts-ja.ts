/** What subscribers read in Japanese, unless an operator has given another text. ./template.ts says how it is written. */

import type { NoticeKind } from '../authority/notice-kinds.js';

const letter = (subject: string, text: string): string => `【時刻監査】${subject}
{subscriber} 様

${text}

お問い合わせ: {contact}
{service}（通知番号 {number}）`;

export const textsJa: { readonly [K in NoticeKind]: string } = {
  termsChanged: letter(
    '監査条件の変更',
    `監査の条件を変更しました。{at} 以降の監査に適用されます。
対象: {device}
{changes}

変更後の条件を満たさない時刻監査は不合格となり、その間はタイムスタンプを発行できません。
機器の時刻精度が新しい条件を満たすことをご確認ください。`,
  ),
  deviceStopped: letter(
    'タイムスタンプ発行の停止指示',
    `{device} に、タイムスタンプの発行を停止するよう指示しました。
日時: {at}
理由: {reason}

停止が解除されるまで、この機器はタイムスタンプを発行できません。時刻差証明書も発行されません。
機器が停止していることをご確認のうえ、下記へご連絡ください。`,
  ),
  deviceReleased: letter(
    'タイムスタンプ発行停止の解除',
    `{device} への発行停止の指示を解除しました。
日時: {at}
理由: {reason}

次の時刻監査に合格すると、タイムスタンプの発行を再開できます。`,
  ),
  deviceFailing: letter(
    '時刻監査の不合格',
    `{device} が時刻監査に不合格となりました。
発生日時: {since}

合格するまで、この機器はタイムスタンプを発行できません。
機器の時刻と、その同期元をご確認ください。続く場合は 1 日 1 回お知らせし、回復したときにもお知らせします。`,
  ),
  deviceStillFailing: letter(
    '時刻監査の不合格が続いています',
    `{device} の時刻監査の不合格が続いています。
発生日時: {since}
これまでの不合格: {failures} 回

合格するまで、この機器はタイムスタンプを発行できません。機器の時刻と、その同期元をご確認ください。`,
  ),
  deviceRecovered: letter(
    '時刻監査の合格（回復）',
    `{device} が再び時刻監査に合格しました。
不合格の期間: {since} から {until} まで
この間の不合格: {failures} 回

タイムスタンプの発行を再開できます。この期間の監査結果は、月次の報告書にも記載します。`,
  ),
  clockOut: letter(
    '時刻監査局の時計の精度逸脱',
    `{site} の時計（{node}）が、公表している精度を保証できない状態になりました。
発生日時: {since}

この時計による時刻監査は直ちに止めました。監査は他の拠点が続けます。他の拠点も使えない間は時刻差証明書を発行できません。
お客様の作業は必要ありません。復旧の見込みは、わかり次第お知らせします。`,
  ),
  clockBack: letter(
    '時刻監査局の時計の復旧',
    `{site} の時計（{node}）が復旧し、公表している精度に戻りました。
期間: {since} から {until} まで

この期間に、この時計で時刻差証明書を発行したことはありません。お客様の作業は必要ありません。`,
  ),
  recoveryExpected: letter(
    '復旧の見込み',
    `サービスは次の日時までに復旧する見込みです。
復旧見込み: {until}
対象拠点: {site}
対象機器: {device}

{words}

見込みが変わったときは、改めてお知らせします。`,
  ),
  interruptionPlanned: letter(
    '計画停止のお知らせ',
    `次のとおり、サービスを計画的に停止します。
開始: {from}
終了予定: {until}
対象拠点: {site}
対象機器: {device}

{words}

停止中に監査を受けられない機器は、許可された時間が過ぎるとタイムスタンプを発行できなくなります。
他の拠点に接続できる機器は、そのまま監査を受けられます。接続先の設定をご確認ください。`,
  ),
  disclosureChanged: letter(
    '公開文書の変更',
    `サービスの規程、または公開している情報を変更します。
適用開始: {from}

{words}

内容をご確認ください。`,
  ),
  serviceSuspended: letter(
    'サービスの停止',
    `サービスを停止します。
開始: {from}
再開見込み: {until}
対象拠点: {site}
対象機器: {device}
理由: {reason}

停止中は時刻監査を受けられず、許可された時間が過ぎるとタイムスタンプを発行できなくなります。
再開するときにお知らせします。`,
  ),
  serviceResumed: letter(
    'サービスの再開',
    `サービスを再開しました。
再開日時: {from}
対象拠点: {site}
対象機器: {device}

次の時刻監査に合格すると、タイムスタンプの発行を再開できます。`,
  ),
  serviceTerminated: letter(
    'サービスの終了',
    `サービスを終了します。
終了日時: {from}
対象拠点: {site}
対象機器: {device}
理由: {reason}

終了後は時刻監査を受けられません。それまでに、他の時刻監査サービスへの移行をお願いします。
これまでの時刻差証明書と記録は、終了後も検証できます。`,
  ),
  incidentOpened: letter(
    '障害の発生',
    `サービスに障害が発生しました（障害番号 {incident}）。
発生日時: {since}
復旧見込み: {expected}

時刻差証明書を受け取れない機器は、許可された時間が過ぎるとタイムスタンプを発行できなくなります。
復旧したときにお知らせします。`,
  ),
  incidentChanged: letter(
    '障害の復旧見込み',
    `障害（障害番号 {incident}）の復旧見込みが変わりました。
復旧見込み: {expected}`,
  ),
  incidentClosed: letter(
    '障害の復旧',
    `障害（障害番号 {incident}）は復旧しました。
期間: {since} から {until} まで

タイムスタンプの発行が止まっている機器がないか、ご確認ください。`,
  ),
  reportMade: letter(
    '月次レポートの発行',
    `{month} の月次レポートを発行しました。
先に発行したレポートの訂正版です（訂正 {correction}）。

メールには、書面（PDF）、表（CSV）、レポートの原本（.cbor）とその受領証を添付しています。
原本と受領証は証拠となりますので、保存をお願いします。taactl report verify で検証できます。SDK や taactl report get でも取得できます。`,
  ),
  keyCompromised: letter(
    '鍵の危殆化',
    `次の鍵が、第三者に知られたおそれがあります。この鍵の使用を直ちに止めました。
機器: {device}
時刻監査局のノード: {node}
おそれのある期間の始まり: {since}
理由: {reason}
登録日時: {at}

この鍵は二度と使えません。機器の鍵の場合は、新しい鍵を作り、証明書を登録してください。
この期間の時刻差証明書の扱いについては、下記へお問い合わせください。`,
  ),
};
