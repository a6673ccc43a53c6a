/** Declares the findings about the nodes' disks and backups. */

import {
  check,
  hours,
  inArea,
  note,
  notChecked,
  problem,
  setUp,
  status,
  type Texts,
} from '../declaration.js';

const space: Texts = {
  alerts: ['TaaDiskNearlyFull'],
  en: 'The volume of a node is nearly full, or fails. [Move the node to a larger or sound disk](backup.md#disk-space), because a node that cannot write exits.',
  ja: 'ノードのボリュームの空きが少ないか、故障しています。書き込めないノードは終了するため、[大きい正常なディスクへ移して](backup.md#ディスク容量)ください。',
};

export const disks = inArea('disks', {
  DISK_STALLED: problem(check, {
    alerts: ['TaaNodeStalled'],
    en: 'Writes to the data directory do not finish. Read `journalctl -k`, and check whether the volume is frozen or detached. The node continues by itself once the volume responds.',
    ja: 'データディレクトリへの書き込みが完了しません。`journalctl -k` を読み、ボリュームが凍結されたり切り離されたりしていないか確認してください。ボリュームが応答すれば、ノードは自動的に処理を再開します。',
  }),
  DISK_SLOW: problem(check, {
    alerts: ['TaaCheckFails'],
    en: 'A disk is so slow that its node could vote too late. Stop no other node, and check the load on the disk and the machine.',
    ja: 'ディスクが遅く、ノードの投票が間に合わないおそれがあります。ほかのノードは停止せずに、ディスクとマシンの負荷を確認してください。',
  }),
  disk: problem(status, space),
  DISK_SPACE: problem(status, space),
  STORAGE_READ_FAILED: problem(status, space),
  STORAGE_FAILED: problem(status, space),
  STORAGE_TOO_SMALL: problem(check, {
    alerts: ['TaaCheckFails'],
    en: 'A second ledger would not fit, so a damaged ledger could not be rebuilt. Enlarge the volume.',
    ja: '記録データベースもう 1 つ分の空きがなく、破損しても作り直せません。ボリュームを拡張してください。',
  }),
  STORAGE_WRITE_FAILED: problem(check, {
    en: 'A node cannot create a file in its data directory, and would not start again. Check `df` and `df -i`, the mount, and the permissions.',
    ja: 'データディレクトリにファイルを作れないため、ノードは再起動できません。`df` と `df -i`、マウント、権限を確認してください。',
  }),
  SPOOL_FAILED: problem(hours(24), {
    en: 'A node could not store what waits to be recorded. Check its volume, and compare its journal with the log.',
    ja: 'ノードが、記録待ちの内容を保存できませんでした。ボリュームを点検し、ジャーナルとログを照合してください。',
  }),
  FINDINGS_LOST: problem(hours(24), {
    en: 'The findings from before the last start may be lost. Look for them with `journalctl -u taad -p err`.',
    ja: '前回の起動より前の検出事項が失われたおそれがあります。`journalctl -u taad -p err` で確認してください。',
  }),
  LEDGER_DAMAGED: problem(status, {
    alerts: ['TaaStorageDamaged'],
    en: 'A part of the ledger is damaged. The node [repairs the damage](troubleshooting.md#damaged-data) from the other nodes. Check its disk.',
    ja: '記録データベースの一部が壊れています。ノードは、ほかのノードから取得して[修復](troubleshooting.md#データの破損)します。ディスクを点検してください。',
  }),
  SCRUB_FAILED: problem(check, {
    alerts: ['TaaScrubOverdue'],
    en: 'The monthly reading of the ledger, or a repair, has failed. Remove the named cause, such as a full disk.',
    ja: '記録データベースの毎月の点検、または修復に失敗しました。その拠点で、ディスクの空き容量（`df`）と入出力エラー（`journalctl -k`）を確認してください。',
  }),
  LOG_SUSPECT: problem(status, {
    en: 'A part of the consensus log is damaged. Wait if the message says "is fetched again". Otherwise keep a copy of the data directory, and [replace the node](members.md#replace-a-node).',
    ja: '合意ログの一部が壊れています。ノードが自動的に取得し直せる場合は、待てば解消します。解消しない場合は、データディレクトリのコピーを保存して、[ノードを交換](members.md#ノードの交換)します。',
  }),
  LEDGER_DIVERGED: problem(check, {
    en: 'The ledger of a node differs from the published log. Keep a copy of the data directory, and [replace the node](members.md#replace-a-node).',
    ja: 'ノードの記録データベースが、公開済みのログと一致しません。データディレクトリのコピーを保存して、[ノードを交換](members.md#ノードの交換)してください。',
  }),
  spaceUnknown: notChecked(status, {
    en: 'The free space of a volume is not known. Use `df` there.',
    ja: 'ボリュームの空き容量が不明です。その拠点で `df` を実行してください。',
  }),
});

const failed: Texts = {
  alerts: ['TaaBackupFailed', 'TaaBackupOverdue'],
  en: 'A backup has failed, or is more than two days old. At that site, read `journalctl -u taad-backup -u taad-offsite`, and check that `taad-backup.timer` is enabled. Once [the cause](backup.md#watching-the-backups) is removed, run `sudo systemctl start taad-backup`.',
  ja: 'バックアップが失敗したか、2 日より古くなっています。その拠点で、保存先のマウントと空き容量、遠隔ストレージへの接続、認証情報と削除権限を確認してください。[原因](backup.md#バックアップの監視)は `journalctl -u taad-backup -u taad-offsite` に表示されます。原因を取り除いたら、`taad-backup.timer` が有効であることを確かめて、`sudo systemctl start taad-backup` を実行してください。',
};

export const backups = inArea('backups', {
  noBackup: problem(status, {
    alerts: ['TaaNoBackup'],
    en: 'No node has made a backup. [Make a backup](backup.md#backup) at each site, and enable `taad-backup.timer`.',
    ja: 'どのノードもバックアップを作成していません。各拠点で[バックアップを作成](backup.md#バックアップ)し、`taad-backup.timer` を有効にしてください。',
  }),
  noBackupInLaboratory: note(setUp, {
    code: 'noBackup',
    en: 'This laboratory has no backup, and needs none.',
    ja: 'この実験環境にはバックアップがありませんが、必要もありません。',
  }),
  backup: problem(status, failed),
  BACKUP_FAILED: problem(status, failed),
  BACKUP_OVERDUE: problem(status, failed),
  BACKUP_KEYS_MISSING: problem(check, {
    en: 'Too few members have copied their keys, so no backup could be restored. [Copy the keys](backup.md#copying-the-keys) at each site that reports this.',
    ja: '鍵をコピーしたノードが足りないため、バックアップを復元できません。これを報告している各拠点で、[鍵をコピー](backup.md#鍵のコピー)してください。',
  }),
  BACKUP_NOT_RESUMED: problem(status, {
    en: 'A new node lacks the backup or the copy of the keys that its site had before. Fill the safe of the new node if that is still to do, and then [make a backup](backup.md#backup) there.',
    ja: '新しいノードに、その拠点に以前あったバックアップまたは鍵のコピーがありません。新しいノードの鍵をまだコピーしていなければコピーし、その拠点で[バックアップを作成](backup.md#バックアップ)してください。',
  }),
  OFFSITE_NEVER_RAN: problem(check, {
    en: 'An off-site backup was set up more than two days ago, and has never run. Run `systemctl status taad-backup.timer` at that site. Once the timer is enabled, run `sudo systemctl start taad-offsite`.',
    ja: '遠隔バックアップを設定してから 2 日を過ぎましたが、一度も実行されていません。その拠点で `systemctl status taad-backup.timer` を確認してください。タイマーを有効にしたら、`sudo systemctl start taad-offsite` を実行します。',
  }),
  SAFE_STALE: problem(check, {
    en: 'The safe of a site lacks a present key, or the present access to the off-site backup. [Fill the safe again](backup.md#copying-the-keys).',
    ja: '金庫用の媒体に、現在の鍵、または遠隔バックアップへの現在のアクセス情報が入っていません。その拠点で[媒体に書き込み直して](backup.md#鍵のコピー)ください。',
  }),
  SAFE_CANNOT_OPEN: problem(check, {
    en: 'The safe of a site cannot open the off-site backup. Move SSH keys and host keys into `~taad/.ssh`, name other files in `/etc/taad-offsite.env`, as with `RCLONE_CONFIG`, and [fill the safe again](backup.md#copying-the-keys).',
    ja: '金庫用の媒体だけでは、遠隔バックアップを開けません。SSH の鍵とホスト鍵は `~taad/.ssh` の直下に置き、そのほかのファイルは `/etc/taad-offsite.env` に `RCLONE_CONFIG` などで指定してください。その後、その拠点で[媒体に書き込み直し](backup.md#鍵のコピー)ます。',
  }),
  SAFE_NOT_TRIED: note(check, {
    en: 'A safe was filled while its off-site backup was out of reach. When that backup works, [fill the safe again](backup.md#copying-the-keys).',
    ja: '金庫用の媒体で遠隔バックアップを開けるかどうかは、未確認です。書き込みの際に、リポジトリに接続できませんでした。遠隔バックアップが成功するようになったら、その拠点で[媒体に書き込み直して](backup.md#鍵のコピー)ください。',
  }),
  SAFE_UNCHECKED: note(check, {
    en: 'The access to the off-site backup may have changed since an earlier release filled the safe. [Fill the safe](backup.md#copying-the-keys) once.',
    ja: '以前のリリースで金庫用の媒体に書き込んだ後に、遠隔バックアップへのアクセス情報が変わった可能性があります。一度、[媒体に書き込み直して](backup.md#鍵のコピー)ください。',
  }),
  SAFE_BEHIND: note(setUp, {
    en: 'The safe has earlier settings or NTP keys. A recovery still works, but you would have to repeat these changes.',
    ja: '金庫用の媒体にある設定や NTP の鍵は、以前のものです。復旧はできますが、その後の変更をやり直す必要があります。',
  }),
  BACKUP_NOT_SEPARATE: note(setUp, {
    en: 'A backup shares the volume of its node, or the repository of another site. [Give the backup a place of its own](backup.md#backup).',
    ja: 'バックアップが、ノードと同じボリューム、またはほかの拠点と同じリポジトリにあります。[専用の保存先を用意して](backup.md#バックアップ)ください。',
  }),
  ARCHIVE_NOT_CURRENT: problem(check, {
    en: 'The daily archive or its time-stamping has failed, or has not run for two days. Follow the message, before the [time-stamps of the archive](audit/archiving.md#renewing-the-time-stamps) expire.',
    ja: '毎日のアーカイブ、またはそのタイムスタンプの付与が失敗したか、2 日間実行されていません。[アーカイブのタイムスタンプ](audit/archiving.md#タイムスタンプを更新する)の期限が切れる前に、その拠点で `systemctl status taad-archive.timer`、保存先の空き容量、タイムスタンプサービスへの接続を確認してください。原因を取り除いたら、`sudo systemctl start taad-archive` を実行します。',
  }),
  BACKUP_ELSEWHERE: note(setUp, {
    en: 'A voter relies on the backups or the key copies of other sites. [Make a backup](backup.md#backup) there too, and copy its keys.',
    ja: 'ほかの拠点のバックアップや鍵のコピーに頼っている投票ノードがあります。その拠点でも[バックアップを作成](backup.md#バックアップ)し、鍵をコピーしてください。',
  }),
});
