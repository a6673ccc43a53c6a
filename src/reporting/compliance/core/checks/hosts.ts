/** Compliance checks on the hosts, based on the nodes' daily reports. */

import { abs } from '#base/time/arithmetic.js';
import { isLoopback } from '#base/loopback.js';
import type { ComparedClock, ReportedSource } from '#state-machine/members/node-report.js';
import { canStopClock, noticedErrors } from '#base/time/monitor-votes.js';
import { NS_PER_MS, NS_PER_S, DAY_S, HOUR_S } from '#base/time/types.js';
import { firstVersionWith, hasFeature } from '#evidence/features.js';
import { isOfNict } from '../addresses.js';
import {
  amber,
  dateOf,
  finding,
  green,
  millisecondsOf,
  red,
  YEAR,
  type CheckContext,
  type CriterionFinding,
} from '../finding.js';
import { closeCommand, openingCommands, REPORT_NOW, RESTART } from '../remedies.js';
import { evidenceOf } from './entry-evidence.js';
import { dailyReportCheck, withoutSafeguards } from './node-reports.js';
import { entriesAt, documentOf } from './register.js';

const RECONFIGURE = ['sudoedit /etc/taad/taad.yaml', RESTART];

/** Enough comparisons for a quarter of an hour with the busiest references. A monitor is compared every four minutes. */
const COMPARISONS = 256;

/** The monitors with an authenticated comparison on record from the last hour. A monitor that is only configured protects nothing. */
const heardAmong = (monitors: readonly ReportedSource[], { past, now }: CheckContext, node: string) =>
  monitors.flatMap((monitor) => {
    const record = past.newestWhere(
      { type: 'clockComparison', node },
      COMPARISONS,
      ({ fields }) => fields('clockComparison').source === monitor.name,
    );
    if (record === undefined || now - record.time > HOUR_S) return [];
    const { authenticated, uncertainty, halfWidth = 0n } = record.fields('clockComparison');
    return authenticated ? [{ ...monitor, uncertaintyNs: uncertainty + halfWidth, record }] : [];
  });

export const sourceRoles = dailyReportCheck(({ sources }, context, node) => {
  const named = (role: string): string =>
    sources
      .flatMap((source) => (source.role === role ? [`${source.name} (${source.address})`] : []))
      .join(', ');
  const standard = named('standard');
  const [en, ja] =
    standard === ''
      ? ['', '']
      : [
          `; the frequency standard ${standard} is an oscillator: it gives no time, and is measured against the reference`,
          `。周波数標準器 ${standard} は発振器であり、時刻は与えず、基準時刻源に対して測定されます`,
        ];
  const roles = green(
    `only ${named('reference')} steers the clock; sources that only watch it: ${named('monitor') || 'none'}${en}`,
    `TAA 時計の同期先は ${named('reference')} のみです。監視用時刻源：${named('monitor') || 'なし'}${ja}`,
    {},
  );
  const isWitness = context.facts.members.some(({ id, kind }) => id === node && kind === 'witness');
  return isWitness ? roles : [roles, monitorsFinding(sources, context, node)];
});

function monitorsFinding(
  sources: readonly ReportedSource[],
  context: CheckContext,
  node: string,
): CriterionFinding {
  const monitors = sources.filter(
    ({ role, authentication }) => role === 'monitor' && authentication !== 'none',
  );
  const heard = heardAmong(monitors, context, node);
  const { alarmNs, stopNs } = noticedErrors(heard, 0n);
  const records = heard.map(({ record }) => record);
  const from = (ns: bigint): string => millisecondsOf(((ns + NS_PER_MS - 1n) / NS_PER_MS) * NS_PER_MS);
  if (alarmNs !== null && stopNs !== null)
    return green(
      `its monitors would report an error of the reference from about ${from(alarmNs)}, and stop the clock from about ${from(stopNs)}`,
      `基準時刻源の誤差が約 ${from(alarmNs)} 以上になると監視用時刻源により警報を発し、約 ${from(stopNs)} 以上になると TAA 時計を自動停止します`,
      { records },
    );
  const [en, ja] =
    alarmNs === null
      ? ['', '']
      : [
          `; an error from about ${from(alarmNs)} would be reported`,
          `。約 ${from(alarmNs)} 以上の誤差に対しては警報を発します`,
        ];
  return amber(
    `a false reference would not stop its clock: that takes two authenticated monitors with different operators (three if no operator is named), and it hears ${heard.length} of the ${monitors.length} that it has${en}`,
    `基準時刻源に異常があっても、TAA 時計は自動停止しません。自動停止には、運用機関（operator）を明記した 2 機関、または 3 機関の認証付き監視用時刻源が必要ですが、設定済みの ${monitors.length} 件のうち応答があるのは ${heard.length} 件です${ja}`,
    { records, remedy: canStopClock(monitors) ? ['taactl clock sources'] : RECONFIGURE },
  );
}

/** NICT publishes its data for common view every day; a TAA that relies on them imports them at least monthly. */
const COMMON_VIEW_LASTS = 45 * DAY_S;
/** Enough records for daily imports from seven nodes during COMMON_VIEW_LASTS. */
const COMMON_VIEWS = 320;

const addressesOf = (sources: readonly ReportedSource[]): string =>
  sources.map(({ address }) => address).join(', ');

/**
 * A server's name proves nothing. Only its address, a comparison with NICT's own data, or the contract for a line shows that it gives
 * UTC(NICT).
 */
export const referenceIsNict = dailyReportCheck(({ sources }, context, node) => {
  const references = sources.filter(({ role }) => role === 'reference');
  const others = references.filter(({ address }) => !address.split(' ').every(isOfNict));
  if (others.length === 0)
    return green(
      `its reference is a server of NICT (${addressesOf(references)})`,
      `基準時刻源は NICT のサーバ（${addressesOf(references)}）です`,
      {},
    );
  const receivers = others.filter(({ address }) => address.startsWith('chronyd '));
  const lines = others.filter((source) => !receivers.includes(source));
  return [
    ...(lines.length === 0 ? [] : [lineFinding(addressesOf(lines), context, node)]),
    ...(receivers.length === 0 ? [] : [receiverFinding(addressesOf(receivers), context, node)]),
  ];
});

function lineFinding(addresses: string, context: CheckContext, node: string): CriterionFinding {
  const { members, version, laboratory } = context.facts;
  const site = members.find(({ id }) => id === node)?.site ?? '';
  const hasKind = hasFeature(version, 'lineContracts');
  const since = firstVersionWith.lineContracts;
  const [en, ja] = hasKind
    ? ['', '']
    : [`, which takes version ${since} of the state machine`, `（状態機械のバージョン ${since} が必要です）`];
  // No paper makes a laboratory's reference a line to NICT.
  return (
    (laboratory ? undefined : documentOf(context, 'line-contract', site)) ??
    amber(
      `nothing in the log shows that its reference (${addresses}) gives UTC(NICT); put the contract for that line into the register${en}`,
      `基準時刻源（${addresses}）が UTC(NICT) であることはログから確認できません。回線の契約書を台帳に登録してください${ja}`,
      { remedy: hasKind && !laboratory ? openingCommands({ kind: 'line-contract', site }) : [] },
    )
  );
}

function receiverFinding(
  addresses: string,
  { past, now, facts }: CheckContext,
  node: string,
): CriterionFinding {
  const compared = past.newestWhere(
    { type: 'commonView' },
    COMMON_VIEWS,
    ({ fields }) => fields('commonView').of === node,
  );
  // A comparison is dated by its satellite tracks, because old files can be imported at any time.
  if (compared !== undefined && now - Number(compared.fields('commonView').to) <= COMMON_VIEW_LASTS) {
    const offsetNs = compared.fields('commonView').nictMinusOwnPs / 1000n;
    if (abs(offsetNs) > facts.policy.taaStop)
      return red(
        `by common view, its reference (${addresses}) differs from UTC(NICT) by more than the stated accuracy`,
        `コモンビューの結果、基準時刻源（${addresses}）と UTC(NICT) の差が公称精度を超えています`,
        { records: [compared], remedy: RECONFIGURE },
      );
    return green(
      `its reference (${addresses}) is compared with UTC(NICT) by common view, imported on ${dateOf(compared.time)}`,
      `基準時刻源（${addresses}）はコモンビューで UTC(NICT) と比較しています（${dateOf(compared.time)} 取り込み）`,
      { records: [compared] },
    );
  }
  return amber(
    `nothing in the log shows that its reference (${addresses}) gives UTC(NICT); import common-view data for that receiver`,
    `基準時刻源（${addresses}）が UTC(NICT) であることはログから確認できません。受信機のコモンビューのデータを取り込んでください`,
  );
}

/** Notices name subscribers and their faults, and whoever has the mail account can send false ones. */
export const mailProtected = dailyReportCheck(({ safeguards }, context) => {
  const more = { remedy: RECONFIGURE };
  switch (safeguards?.mail) {
    case undefined:
      return withoutSafeguards(context, 'whether its mail is sent with TLS', 'メール送信での TLS の使用状況');
    case 'unconfigured':
      return [];
    case 'tls':
      return green('it reaches its mail server with TLS', 'メールサーバへの接続に TLS を使用しています', {});
    case 'local':
      return green(
        'it hands mail to a relay on its own host',
        'メールは同一ホスト上の中継サーバを経由して送信しています',
        {},
      );
    case 'clear':
    case 'credentialsInClear': {
      const [en, ja] =
        safeguards.mail === 'clear' ? ['notices', '通知'] : ['its mail password', 'メールのパスワード'];
      return amber(
        `it sends ${en} without TLS; set notices.smtp.tls to starttls or implicit in taad.yaml`,
        `${ja}を TLS なしで送信しています。taad.yaml の notices.smtp.tls を starttls か implicit にしてください`,
        more,
      );
    }
  }
});

/** A site is only a label in the genesis, so this check detects nodes that share a machine by their loopback peer address. */
export const sitesApart = dailyReportCheck(({ listeners }) => {
  const address = listeners.find((one) => one.function === 'peers')?.address ?? '';
  return isLoopback(address.replace(/:\d+$/, ''))
    ? amber(
        `the other nodes reach it at ${address}, so they run on the same machine`,
        `ノード間の接続先が ${address} であり、他のノードと同一のサーバで稼働しています`,
      )
    : [];
});

/** The reported TLS profile holds only for the node's own gRPC connections. Mail, webhooks and outside TSAs use Node's defaults. */
export const algorithms = dailyReportCheck(({ algorithms: { list, tls, exceptions }, listeners }) => {
  const profile = green(
    `its gRPC connections with other nodes, TSAs and people use only ${tls.join(', ')}, of ${list}; mail, webhooks and requests to time-stamping services are not limited to these`,
    `ノード間、および TSA・担当者とノードとの間の gRPC 通信には、${list} に基づく ${tls.join(', ')} のみを使用しています。メール、Webhook、タイムスタンプサービスへの要求は、この制限の対象外です`,
    {},
  );
  const ntp = green(
    'the time that it serves by NTP is authenticated with AES-128-CMAC',
    'NTP による時刻配信は AES-128-CMAC で認証しています',
    {},
  );
  const unlisted = amber(
    `${exceptions.join(', ')} uses cryptography that ${list} does not have; explain that it only serves monitors, or replace the sources with nts in taad.yaml by monitors with an AES-CMAC key`,
    `${exceptions.join(', ')} は ${list} にない暗号技術を使用しています。監視専用であることを説明するか、taad.yaml の nts の時刻源を AES-CMAC 鍵の監視用時刻源に置き換えてください`,
    { remedy: RECONFIGURE },
  );
  const findings = [profile];
  if (listeners.some((listener) => listener.function === 'ntp')) findings.push(ntp);
  if (exceptions.length > 0) findings.push(unlisted);
  return findings;
});

const UPDATES = { amber: 60 * DAY_S, red: 90 * DAY_S };

export const hostUpdated = dailyReportCheck(({ program, host: { system, updated } }, { now }) => {
  const versions = `taad ${program.version}, Node ${program.node}, ${system}`;
  if (updated === undefined)
    return amber(
      `${versions}; when the host was updated cannot be told`,
      `${versions}。ホストの最終更新日は確認できません`,
    );
  return finding(
    now - updated > UPDATES.red ? 'red' : now - updated > UPDATES.amber ? 'amber' : 'green',
    `${versions}; packages last changed on ${dateOf(updated)}`,
    `${versions}。パッケージの最終更新は ${dateOf(updated)} です`,
    { remedy: ['sudo apt-get update && sudo apt-get upgrade', REPORT_NOW] },
  );
});

export const listenersApart = dailyReportCheck(({ listeners }) => {
  const open = listeners
    .filter((one) => !['clients', 'ntp'].includes(one.function) && /^(0\.0\.0\.0|\[::\]):/.test(one.address))
    .map((one) => one.function)
    .join(', ');
  const all = listeners.map((one) => `${one.function} ${one.address}`).join(', ');
  return open === ''
    ? green(`one listener for each function: ${all}`, `機能ごとに待受ポートを分離しています（${all}）`, {})
    : amber(
        `${open} listen on every address of the host; give them that of their network in taad.yaml`,
        `${open} が全アドレスで待ち受けています。taad.yaml で専用ネットワークのアドレスを指定してください`,
        { remedy: RECONFIGURE },
      );
});

/** FTP, Telnet, the portmapper, rexec, rlogin, rsh, and Docker without TLS: no host of a TAA needs them. */
const UNSAFE_PORTS = [21, 23, 111, 512, 513, 514, 2375];

export const serviceConfined = dailyReportCheck(({ host: { privileged, confined, otherPorts } }) => {
  const remedy = [
    'sudo cp /usr/lib/taad/deploy/taad.service /etc/systemd/system/',
    'sudo systemctl daemon-reload',
    RESTART,
  ];
  const ports = otherPorts.join(', ');
  if (privileged) return red('it runs as root', 'root 権限で稼働しています', { remedy });
  if (!confined)
    return amber('it runs without the limits of its unit', 'systemd ユニットによる制限なしで稼働しています', {
      remedy,
    });
  const unsafe = otherPorts.filter((port) => UNSAFE_PORTS.includes(port)).join(', ');
  if (unsafe !== '')
    return amber(
      `the host offers unprotected services (TCP ports ${unsafe}); switch them off`,
      `ホストが保護されていないサービスを公開しています（TCP ポート ${unsafe}）。停止してください`,
      { remedy: ['sudo ss -ltnp', 'sudo systemctl disable --now SERVICE', REPORT_NOW] },
    );
  return green(
    `it runs without privileges, its system calls filtered; other open TCP ports of the host: ${ports || 'none'}`,
    `非特権ユーザで、システムコールを制限して稼働しています。その他の開放 TCP ポート：${ports || 'なし'}`,
    {},
  );
});

/** Ignores file changes older than a year, because the register soon forgets the closed entries that explain them. */
export const filesAccountedFor = dailyReportCheck(({ files: { count, changed } }, context) => {
  if (changed === undefined || context.now - changed.at > YEAR) {
    const [en, ja] =
      changed === undefined
        ? ['its first report', '最初の報告']
        : [dateOf(changed.at), `${dateOf(changed.at)} `];
    return green(
      `its ${count} files are unchanged since ${en}`,
      `プログラムファイル ${count} 個に、${ja}以降の変更はありません`,
      {},
    );
  }
  const date = dateOf(changed.at);
  // An older change does not explain this one, even if its entry was corrected or closed since.
  const installedAt = (number: number): number =>
    context.histories.get(number)?.steps.find(({ stage }) => stage === 'installed')?.leaf ?? 0;
  const entry = entriesAt(context, 'software-change', 'installed').find(
    ({ number }) => installedAt(number) > changed.after,
  );
  return entry === undefined
    ? red(
        `its files changed by ${date}, and no change of software says why`,
        `${date} までにプログラムファイルが変更されていますが、台帳に変更の記録がありません`,
        {
          remedy: [...openingCommands({ kind: 'software-change' }), closeCommand('NUMBER')],
        },
      )
    : green(
        `its files changed by ${date}, as the register says`,
        `${date} までのファイルの変更は台帳に記録されています`,
        evidenceOf(context, entry),
      );
});

/** One second, the resolution of timestamps in system logs. */
const LOG_CLOCK_LIMIT = NS_PER_S;

function clockFinding({ name, difference }: ComparedClock, japaneseName = name): CriterionFinding {
  const remedy = ['chronyc sources', REPORT_NOW];
  if (difference === undefined)
    return red(
      `${name} could not be compared with the TAA clock`,
      `${japaneseName} を TAA 時計と比較できませんでした`,
      { remedy },
    );
  const { offset, uncertainty } = difference;
  const stated = `${millisecondsOf(offset)} ± ${millisecondsOf(uncertainty)}`;
  const isNear = (offset < 0n ? 0n - offset : offset) + uncertainty <= LOG_CLOCK_LIMIT;
  return finding(
    isNear ? 'green' : 'red',
    `${name} − TAA clock = ${stated}`,
    `${japaneseName} − TAA 時計 = ${stated}`,
    { remedy },
  );
}

export const logClocks = dailyReportCheck(({ hostClock, hostFindings, otherClocks }) => [
  clockFinding(hostClock, 'ホスト時計'),
  ...otherClocks.map((clock) => clockFinding(clock)),
  ...hostFindings.map((code) =>
    amber(
      `the clock of the host is not disciplined as it must be (${code})`,
      `ホスト時計の同期設定に問題があります（${code}）`,
      {
        remedy: ['taactl status', REPORT_NOW],
      },
    ),
  ),
]);
