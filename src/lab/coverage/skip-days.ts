/** Stops the laboratory and restarts it at a later date, when today's coverage statements are due. The nodes then derive the statements unprompted. */

import { recordsOfType } from '#operations/auditor/coverage/records.js';
import type { Narration } from '#console/view/lab/api.js';
import { HOUR, MINUTE, taiNs } from '#base/time/types.js';
import { dayOf, dueAt, formatDay } from '#evidence/coverage/statement.js';
import type { Laboratory } from '../laboratory.js';
import { certificateSince, recordsIn } from '../watching/observation.js';
import { SAMPLE_PDF } from '../rfc3161/sample-pdf.js';
import { jump } from '../skipped-time/jump.js';
import { pollUntil, type SkipMonitor } from '../skipped-time/time-skip.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';

/** Tokens are made until the TSA has stopped, and a token from just before midnight may need the statement of the next day. */
const STOPPING_TIME = MINUTE;

/** Has no timeout of its own. @throws the signal's reason, or Error if the TSA has not opted in */
export async function skipUntilCovered(lab: Laboratory, monitor: SkipMonitor): Promise<Narration> {
  const { cluster, time, site } = lab;
  const { begin, signal } = monitor;
  const before = await lab.observe();
  const { name } = before.honest;
  if (!(await site.hasOptedIn())) throw new Error(`first run: taactl coverage enable ${name} --reason TEXT`);
  const today = dayOf(time.now() + STOPPING_TIME);
  // By then it is the turn of every node.
  const arrival = taiNs(dueAt(today) + HOUR);
  const day = formatDay(dayOf(arrival));
  const announcement = {
    en: `The TSAs and the nodes were stopped, and start again on ${day}, when no stop of today can be recorded late any more.`,
    ja: `TSA と全ノードを止め、今日の判定が確定する ${day} まで日時を進めて、起動し直します。`,
  };
  const arrived = await jump(lab, arrival, announcement, monitor);
  begin({
    en: `Waiting for the nodes to derive the coverage statements up to ${formatDay(today)} …`,
    ja: `ノードが ${formatDay(today)} までの保証期間を導出するのを待っています…`,
  });
  const isRecorded = async (): Promise<boolean> =>
    (await recordsOfType(openLog(cluster.operator), 'coverageRoot', recordsIn(before))).some(
      ({ fields }) => fields.day >= today,
    );
  await pollUntil(lab, signal, (now) => certificateSince(arrived, now.honest) !== null && isRecorded());
  begin({
    en: 'Publishing the evidence, with a list file for every hour …',
    ja: '証拠と 1 時間ごとの一覧ファイルを公開しています…',
  });
  await site.publish();
  return {
    ending: 'goesOn',
    sentences: [
      {
        en: `One node derived the periods in which the tokens of ${name} get a Yes, and another confirmed them. Open ${site.url} again, and drop a stamped document on it, such as ${site.url}${SAMPLE_PDF}`,
        ja: `1 台のノードが ${name} のトークンを保証できる期間を導出し、別のノードが確認しました。${site.url} を開き直して、タイムスタンプ付きの文書をドロップしてください。サンプル：${site.url}${SAMPLE_PDF}`,
      },
    ],
  };
}
