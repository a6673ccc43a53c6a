/** Stops the laboratory and restarts it at a later date, when today's coverage statements are due. The nodes then derive the statements unprompted. */

import { recordsOfType } from '#operations/auditor/coverage/records.js';
import type { Narration } from '#console/view/lab/api.js';
import { HOUR, taiNs } from '#base/time/types.js';
import { dayOf, dueAt, formatDay, MAX_MOMENT } from '#evidence/coverage/statement.js';
import type { Laboratory } from '../laboratory.js';
import { certificateSince, recordsIn } from '../watching/observation.js';
import { SAMPLE_PDF } from '../rfc3161/sample-pdf.js';
import { pollUntil, waitForArrival, type SkipMonitor } from '../skipped-time/time-skip.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';

/** Has no timeout of its own. @throws the signal's reason, or Error if the TSA has not opted in */
export async function skipUntilCovered(lab: Laboratory, monitor: SkipMonitor): Promise<Narration> {
  const { cluster, time, site } = lab;
  const { tell, signal } = monitor;
  const before = await lab.observe();
  const { name } = before.honest;
  if ((await site.publish()) === null)
    throw new Error(`first run: taactl coverage enable ${name} --reason TEXT`);
  // A running clock would take the skip for a fault of its own, and put its last certificates in doubt.
  await Promise.all(cluster.names.map((node) => cluster.process(node).stop()));
  const today = dayOf(time.now() + MAX_MOMENT);
  // By then it is the turn of every node.
  const arrival = taiNs(dueAt(today) + HOUR);
  await time.skipTo(arrival);
  const day = formatDay(dayOf(arrival));
  tell({
    en: `The nodes were stopped, and start again on ${day}, when no stop of today can be recorded late any more. From now on the laboratory’s calendar is ahead of this computer’s.`,
    ja: `全ノードを止め、今日の判定が確定する ${day} まで実験環境の日時を進めて、起動し直します。以後はこのコンピュータの時計より先に進んだままになります。`,
  });
  signal.throwIfAborted();
  await lab.startNodes();
  const arrived = await waitForArrival(lab, arrival, monitor);
  const isRecorded = async (): Promise<boolean> =>
    (await recordsOfType(openLog(cluster.operator), 'coverageRoot', recordsIn(before))).some(
      ({ fields }) => fields.day >= today,
    );
  await pollUntil(lab, signal, (now) => certificateSince(arrived, now.honest) !== null && isRecorded());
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
