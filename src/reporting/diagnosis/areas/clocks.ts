/** Declares the findings about the nodes' clocks and their time sources. */

import {
  alarm,
  check,
  excusedBySuspension,
  hours,
  inArea,
  note,
  notChecked,
  problem,
  setUp,
  status,
  type Texts,
  untilDismissed,
} from '../declaration.js';

const noTime: Texts = {
  alerts: ['TaaClockDoesNotServe'],
  mail: excusedBySuspension,
  en: 'A clock does not serve time. `taactl clock status` shows whether the clock recovers by itself, and `taactl clock sources` shows its reference.',
  ja: '時刻を配信していない時計があります。自動的に復帰するかどうかは `taactl clock status` で、基準時刻源の状態は `taactl clock sources` で確認できます。',
};
const waitsForRelease: Texts = {
  alerts: ['TaaClockDoesNotServe'],
  en: 'A clock is quarantined or disputed. Compare the references with `taactl clock sources`, and repair a wrong one. If `taactl clock status` still says "not by itself", [release the clock](troubleshooting.md#the-clock).',
  ja: '隔離中、または食い違いが未解決の時計があります。`taactl clock sources` で各拠点の基準時刻源を比べ、誤っているものがあれば直してください。それでも `taactl clock status` が not by itself と表示する場合は、[時計を解除](troubleshooting.md#時計)します。',
};
const source: Texts = {
  mail: excusedBySuspension,
  en: 'A time source or the clock of the host needs attention. Check the servers in `taactl clock sources`, and `chronyc tracking`.',
  ja: '時刻源またはホストの時計について、確認が必要です。`taactl clock sources` に使えない時刻源があれば、そのサーバの稼働と同期、名前解決、UDP の疎通、鍵、レート制限を点検してください。ホストの時計は `chronyc tracking` で同期を確かめ、同期していなければ chronyd の設定を付属の `chrony.conf` と比べます。起動を繰り返して問い合わせ回数を使い切った場合は、再起動せずに待ちます。',
};

export const clocks = inArea('clocks', {
  clockState: problem(status, noTime),
  CLOCK_STATE: problem(alarm, noTime),
  CLOCK_NOT_SYNCHRONISED: problem(status, noTime),
  CLOCK_OUT_OF_TOLERANCE: problem(status, noTime),
  CLOCK_DISRUPTED: problem(status, noTime),
  quarantined: problem(status, { ...waitsForRelease, code: 'clockState' }),
  CLOCK_QUARANTINED: problem(status, waitsForRelease),
  CLOCK_DISPUTED: problem(status, waitsForRelease),
  holdover: note(status, {
    en: 'A clock has just gone into holdover, and still serves time. `taactl clock sources` shows whether its reference answers.',
    ja: 'ホールドオーバーに入ったばかりの時計があります。時刻の配信は続いています。基準時刻源が応答しているかどうかは `taactl clock sources` で確認できます。',
  }),
  longHoldover: problem(status, {
    code: 'clockState',
    alerts: ['TaaClockInHoldover', 'TaaHoldoverRunsOut', 'TaaClockBeyondAlarmLimit', 'TaaClockNearStopLimit'],
    // A holdover is long after ten minutes, so it is mailed after fifteen, like most problems.
    mail: { afterMinutes: 5, ...excusedBySuspension },
    en: 'A clock stays in holdover. If `taactl clock status` shows too little time for a repair, [raise `taaStop` before the clocks stop](time-sources.md#when-nict-is-silent). Then see `taactl clock sources`. If the reference is silent, restore the connection. If it answers over a long path, [raise the limits](time-sources.md#the-reference) for good.',
    ja: 'ホールドオーバーが続いている時計があります。`taactl clock status` の残り時間が修理に足りなければ、[時計が停止する前に `taaStop` を上げて](time-sources.md#nict-が応答しないとき)ください。次に `taactl clock sources` を確認し、基準時刻源が応答していなければ、接続を復旧します。応答していて経路が長い場合は、[限度を恒久的に上げます](time-sources.md#基準時刻源)。',
  }),
  peerDisagrees: problem(status, {
    alerts: ['TaaClocksContradict'],
    en: "Two clocks contradict each other. Compare their references with `taactl clock sources`. An outvoted clock recovers by itself. If a witness's clock still disagrees after several minutes, release it.",
    ja: '2 台のノードの時計が食い違っています。`taactl clock sources` で基準時刻源を比べてください。過半数と食い違った時計は自動的に復帰します。立会ノードの時計で数分続く場合は、その時計を解除します。',
  }),
  CLOCK_REFERENCE_JUMPED: problem(check, {
    en: 'The reference has jumped against the clock. [Compare the reference](time-sources.md#when-the-reference-jumps) with an independent clock. If the reference is wrong, wait for its repair. If it is right, release the clocks.',
    ja: '基準時刻源の時刻が、ノードの時計に対して飛びました。独立した時計と[比べて](time-sources.md#基準時刻源の時刻が飛んだとき)ください。基準時刻源が誤っていれば復旧を待ち、正しければ時計を解除します。',
  }),
  CLOCK_CONTRADICTED: problem(check, {
    en: 'A monitor keeps contradicting the reference. The node goes on working. Compare all sites with `taactl clock sources`. If the reference is wrong, repair it, and [add a doubt](doubts.md) for that time.',
    ja: '監視用時刻源が基準時刻源と食い違い続けています。ノードは動作を続けます。`taactl clock sources` で全拠点の時刻源を比べてください。誤っているのが基準時刻源なら、それを直し、その期間に[疑義を登録](doubts.md)します。',
  }),
  CLOCK_ADDRESS_WRONG: problem(check, {
    en: "One address of the reference contradicts the others. The node [works without that address](time-sources.md#when-one-server-is-wrong). Tell the server's operator. The finding ends within a day of the repair.",
    ja: '基準時刻源のアドレスの一つが、ほかのアドレスと食い違っています。ノードは[そのアドレスを使わずに](time-sources.md#一部のサーバが誤っているとき)動いています。サーバの運用者に連絡してください。検出事項は、復旧から 1 日以内に消えます。',
  }),
  CLOCK_DENIED: problem(check, {
    en: 'A time server refused service, and is not queried for a day. Ask its operator. If the operator admits the node again, release the clock.',
    ja: '時刻サーバに利用を拒否されたため、1 日間問い合わせません。サーバの運用者に確認し、利用が再び認められたら時計を解除してください。',
  }),
  CLOCK_WAITS: problem(check, {
    en: 'A clock cannot synchronise yet. On a new host, wait until chronyd has settled. If `taactl clock status` shows disputed clocks, [release those clocks](troubleshooting.md#the-clock). If the path to the reference is too long for `taaStop`, [raise the limits](time-sources.md#the-reference).',
    ja: '時計がまだ同期できません。新しいホストでは、chronyd が安定するまで待ってください。`taactl clock status` で食い違いが未解決の時計があれば、[それらの時計を解除](troubleshooting.md#時計)します。基準時刻源までの経路が `taaStop` に対して長すぎる場合は、[限度を上げます](time-sources.md#基準時刻源)。',
  }),
  // The clock calls off a failed write, but not a file that it rejected at its start.
  CLOCK_MEMORY: problem(untilDismissed(check), {
    en: "The clock's state file is damaged, or cannot be written. Before any restart, check the free space and the permissions of `clock` in the data directory. If the file was damaged, release the clock.",
    ja: '時計の状態ファイルが壊れているか、書き込めません。再起動の前に、空き容量と、データディレクトリのファイル `clock` の権限を確認してください。壊れていた場合は、時計を解除します。',
  }),
  CLOCK_PEERS: problem(hours(1), {
    en: "A node cannot open the UDP port of its clock, or cannot send to a peer. The message has the system's error.",
    ja: 'ノードが時計の比較に使う UDP ポートを開けないか、ほかのノードへ送信できません。メッセージにシステムのエラーが示されます。',
  }),
  clock: problem(status, source),
  CLOCK_SOURCE: problem(status, source),
  HOST_CLOCK: problem(alarm, source),
  sourceUnusable: problem(status, {
    en: 'A time source gives no usable answer. See `taactl clock sources`, and check the server, key, rate limit and firewall.',
    ja: '使用できる応答を返さない時刻源があります。`taactl clock sources` で該当する時刻源を調べ、サーバの稼働と同期、ファイアウォール（UDP の往復）、AES-CMAC の鍵を点検してください。サーバにレート制限があれば、ノードを対象から外します。',
  }),
  sourceUntried: notChecked(status, {
    code: 'untried',
    en: 'A time source has not answered yet. Ask again later.',
    ja: 'まだ応答していない時刻源があります。しばらくしてから、もう一度確認してください。',
  }),
  CLOCK_MONITOR_SILENT: problem(check, {
    en: 'A monitor has given no time for an hour. See `taactl clock sources`.',
    ja: '監視用時刻源から 1 時間、時刻が得られていません。`taactl clock sources` で該当する時刻源を調べ、サーバの稼働、名前解決、ファイアウォール、鍵または NTS の証明書を点検してください。復旧しなければ、`clock.sources` で別のサーバを指定します。',
  }),
  fewMonitors: note(setUp, {
    en: 'Too few monitors answer to stop a clock that follows a false reference. If `clock.sources` lacks authenticated [monitors](time-sources.md#monitors) of two organisations, add them, each with its `operator`.',
    ja: '応答する監視用時刻源が足りないため、基準時刻源が誤っていても時計は止まりません。`clock.sources` に 2 つの機関の認証付き[監視用時刻源](time-sources.md#監視用時刻源)がなければ、`operator` を明記して追加してください。',
  }),
  monitors: note(setUp, {
    en: 'Monitors watch the reference.',
    ja: '監視用時刻源が基準時刻源を見張っています。',
  }),
  CLOCK_STANDARD: problem(check, {
    en: 'The frequency standard is silent, has stepped, or differs from its declaration. Check the server of the [standard](time-hardware.md#a-frequency-standard), and that nothing sets or steers it. The finding about a step or the rate ends after a day.',
    ja: '周波数標準器が応答しないか、時刻が飛んだか、申告と異なります。[標準器](time-hardware.md#周波数標準器)のサーバを点検し、時刻の設定や同期が行われていないことを確かめてください。飛びと偏差の検出事項は 1 日後に消えます。',
  }),
  CLOCK_STANDARD_UNDECLARED: problem(check, {
    en: 'A node would not notice if its standard fell back to a crystal. [Declare `stratum` and `refid`](time-hardware.md#declare-the-standard).',
    ja: '標準器が水晶発振器に切り替わっても、ノードが気付けません。[`stratum` と `refid` を申告](time-hardware.md#標準器を申告する)してください。',
  }),
  standard: note(setUp, {
    en: 'A node has a frequency standard.',
    ja: '周波数標準器を使っているノードがあります。',
  }),
  sharedStandard: note(setUp, {
    en: 'Two sites may share one frequency standard. If so, give each site its own, because clocks that drift alike confirm each other.',
    ja: '複数の拠点が 1 台の周波数標準器を共用している可能性があります。同じようにずれる時計は互いを裏付けてしまうため、共用している場合は拠点ごとに用意してください。',
  }),
  fewStandards: note(setUp, {
    en: 'Only a minority of the voters has a frequency standard. Add one, or no audit is confirmed in a long outage of the reference.',
    ja: '周波数標準器のある投票ノードが過半数に達していません。基準時刻源が長く途絶えると時刻監査を確定できないため、標準器を追加してください。',
  }),
  LEAP_TABLE_STALE: problem(alarm, {
    alerts: ['TaaLeapTableEnds'],
    en: 'The leap-second list ends, or a source contradicts it. See `taactl clock leap`. If the IERS has news, [approve the list, or enter the announcement](time-sources.md#leap-seconds). If this follows a start and the reference is right, release the clock with `--what leap`.',
    ja: 'うるう秒表の期限が近いか過ぎている、または表が時刻源と食い違っています。`taactl clock leap` を確認してください。IERS の新しい発表があれば、[表を承認するか、発表の内容を登録](time-sources.md#うるう秒)します。起動の直後で、基準時刻源の UTC が正しい場合は、`--what leap` を付けて時計を解除します。',
  }),
  LEAP_TABLE_NOT_APPROVED: problem(check, {
    en: 'A node does not use the approved leap-second list. The node takes the list from the log once it has caught up; see `taactl clock leap`.',
    ja: '承認されたうるう秒表を使っていないノードがあります。ノードは、ログに追いつくと表を取り込みます。状況は `taactl clock leap` で確認できます。',
  }),
});
