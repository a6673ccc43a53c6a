/** What the daily reports of the nodes show. */

import { readNodeReport, type ComparedClock, type NodeReport } from '../../../authority/node-report.js';
import { NS_PER_S } from '../../../time/types.js';
import {
  amber,
  dateOf,
  DAY,
  finding,
  green,
  millisecondsOf,
  ofEachNode,
  red,
  REPORT_LASTS,
  REPORT_NOW,
  sinceVersion6,
  YEAR,
  type Check,
  type Finding,
  type Scene,
} from '../finding.js';
import { entriesAt, opening } from './register.js';

/** After a change in taad.yaml. */
const RESTART = 'systemctl restart taad';

/** Nothing is concluded from a report that is too old. */
const byReport = (check: (report: NodeReport, scene: Scene) => Finding | readonly Finding[]): Check =>
  sinceVersion6(
    ofEachNode((scene, { id }) => {
      const record = scene.past.newest({ type: 'nodeReport', node: id });
      if (record === undefined || scene.now - record.time > REPORT_LASTS) {
        const more = { records: [record], remedy: [REPORT_NOW] };
        return [red('no daily report in the last two days', '直近 2 日間の日次報告がありません', more)];
      }
      return [check(readNodeReport(record.fields), scene)]
        .flat()
        .map((found) => ({ ...found, records: [record.leaf, ...found.records] }));
    }),
  );

export const sourceRoles = byReport(({ sources }) => {
  const named = (role: string): string =>
    sources.flatMap((source) => (source.role === role ? [source.name] : [])).join(', ');
  return green(
    `only ${named('reference')} steers the clock; sources that only watch it: ${named('monitor') || 'none'}`,
    `時計を制御するのは ${named('reference')} のみです。監視専用の時刻源：${named('monitor') || 'なし'}`,
    {},
  );
});

export const algorithms = byReport(({ algorithms: { list, tls, exceptions } }) =>
  exceptions.length === 0
    ? green(
        `connections use only ${tls.join(', ')}, of ${list}`,
        `通信には ${list} の ${tls.join(', ')} のみを使います`,
        {},
      )
    : amber(
        `${exceptions.join(', ')} uses cryptography that ${list} does not have; explain it, or remove the sources with nts from taad.yaml`,
        `${exceptions.join(', ')} は ${list} にない暗号を使います。説明するか、taad.yaml から nts の時刻源を外してください`,
        { remedy: [RESTART] },
      ),
);

export const keysEncrypted = byReport(({ keys }) =>
  keys.every(({ encrypted }) => encrypted)
    ? green(
        'its private keys are encrypted files of one account; no hardware security module',
        '秘密鍵は専用アカウントだけが読める暗号化ファイルです（HSM は使いません）',
        {},
      )
    : red(
        'its private keys lie in the clear; encrypt them, and set keys.passphraseFile in taad.yaml',
        '秘密鍵が平文です。暗号化し、taad.yaml に keys.passphraseFile を設定してください',
        {
          remedy: [
            'openssl pkcs8 -topk8 -v2 aes-256-cbc -v2prf hmacWithSHA256 -iter 600000 -in KEY -out ENCRYPTED',
            RESTART,
            REPORT_NOW,
          ],
        },
      ),
);

/** As the node itself warns. */
const RENEW_BEFORE = 60 * DAY;

export const keysInTime = byReport(({ keys }, { now }) =>
  keys.flatMap(({ name, algorithm, from = 0, until }) => {
    if (until === undefined) return [];
    const remedy =
      name === 'issuing'
        ? ['taactl ca renew-issuing --help', 'taactl node renew-issuing --help', REPORT_NOW]
        : ['taactl ca issue --help', REPORT_NOW];
    return finding(
      until < now ? 'red' : until < now + RENEW_BEFORE ? 'amber' : 'green',
      `its ${name} key (${algorithm}) is certified from ${dateOf(from)} until ${dateOf(until)}`,
      `${name} 鍵（${algorithm}）の有効期間は ${dateOf(from)}〜${dateOf(until)} です`,
      { remedy },
    );
  }),
);

const UPDATES = { amber: 60 * DAY, red: 90 * DAY };

export const hostUpdated = byReport(({ program, host: { system, updated } }, { now }) => {
  const versions = `taad ${program.version}, Node ${program.node}, ${system}`;
  if (updated === undefined)
    return amber(
      `${versions}; when the host was updated cannot be told`,
      `${versions}。ホストの更新日は分かりません`,
    );
  return finding(
    now - updated > UPDATES.red ? 'red' : now - updated > UPDATES.amber ? 'amber' : 'green',
    `${versions}; packages last changed on ${dateOf(updated)}`,
    `${versions}。パッケージの最終更新は ${dateOf(updated)} です`,
    { remedy: ['apt-get update && apt-get upgrade', REPORT_NOW] },
  );
});

export const listenersApart = byReport(({ listeners }) => {
  const open = listeners
    .filter((one) => one.function !== 'clients' && /^(0\.0\.0\.0|\[::\]):/.test(one.address))
    .map((one) => one.function)
    .join(', ');
  const all = listeners.map((one) => `${one.function} ${one.address}`).join(', ');
  return open === ''
    ? green(`one listener for each function: ${all}`, `機能ごとに待ち受けを分けています：${all}`, {})
    : amber(
        `${open} listen on every address of the host; give them that of their network in taad.yaml`,
        `${open} が全アドレスで待ち受けています。taad.yaml で専用ネットワークのアドレスを指定してください`,
        { remedy: [RESTART] },
      );
});

export const serviceConfined = byReport(({ host: { privileged, confined, otherPorts } }) => {
  const remedy = ['cp deploy/taad.service /etc/systemd/system/ && systemctl enable --now taad'];
  const ports = otherPorts.join(', ');
  if (privileged) return red('it runs as root', 'root で動作しています', { remedy });
  if (!confined)
    return amber('it runs without the limits of its unit', 'systemd ユニットの制限なしで動作しています', {
      remedy,
    });
  return green(
    `it runs without privileges, its system calls filtered; other open TCP ports of the host: ${ports || 'none'}`,
    `特権なし、システムコール制限付きで動作しています。ホストで開いている他の TCP ポート：${ports || 'なし'}`,
    {},
  );
});

/** The register forgets what was closed a little more than a year ago. */
export const filesAccountedFor = byReport(({ files: { count, changed } }, scene) => {
  if (changed === undefined || scene.now - changed.at > YEAR) {
    const [en, ja] =
      changed === undefined
        ? ['its first report', '最初の報告']
        : [dateOf(changed.at), `${dateOf(changed.at)} `];
    return green(
      `its ${count} files are unchanged since ${en}`,
      `${count} 個のファイルは${ja}から変わっていません`,
      {},
    );
  }
  const date = dateOf(changed.at);
  const entry = entriesAt(scene, 'software-change', 'installed').find((one) => one.changed > changed.after);
  return entry === undefined
    ? red(
        `its files changed by ${date}, and no change of software says why`,
        `${date} までにファイルが変わりましたが、変更の記録がありません`,
        {
          remedy: opening({ kind: 'software-change', site: null, subscriber: null }, 'installed'),
        },
      )
    : green(
        `its files changed by ${date}, as the register says`,
        `${date} までのファイルの変更は台帳に記録されています`,
        {
          entries: [entry.number],
          records: [{ leaf: entry.changed }],
        },
      );
});

/** Lines of a log are dated to the second. */
const LOG_CLOCK_LIMIT = NS_PER_S;

function clockFinding({ name, difference }: ComparedClock): Finding {
  const remedy = ['chronyc sources', REPORT_NOW];
  if (difference === undefined)
    return red(
      `${name} could not be compared with the TAA clock`,
      `${name} を TAA 時計と比較できませんでした`,
      { remedy },
    );
  const { offset, uncertainty } = difference;
  const stated = `${millisecondsOf(offset)} ± ${millisecondsOf(uncertainty)}`;
  const isNear = (offset < 0n ? 0n - offset : offset) + uncertainty <= LOG_CLOCK_LIMIT;
  return finding(
    isNear ? 'green' : 'red',
    `${name} − TAA clock = ${stated}`,
    `${name} − TAA 時計 = ${stated}`,
    { remedy },
  );
}

export const logClocks = byReport(({ hostClock, hostFindings, otherClocks }) => [
  ...[hostClock, ...otherClocks].map(clockFinding),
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
