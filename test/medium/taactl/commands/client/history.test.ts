/** `taactl client history`, against the log of a real state machine. */

import test, { type ExecutionContext } from 'ava';
import { taiFromDate } from '#base/time/leap-table.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { LongLog } from '../../../../support/evidence/long-log.js';
import { taactl } from '../../../../support/taactl/run.js';
import { twoNodes } from '../../../../support/taactl/two-nodes.js';

/** @returns the command line that lists every audit of the log's TSA */
async function historyOf(t: ExecutionContext, log: LongLog): Promise<readonly string[]> {
  const { auditor } = await log.listen(t, directoryFor(t));
  return ['client', 'history', log.device, '--since', '2000-01', '--until', '2099-12', ...auditor];
}

test.serial('the history of a released TSA speaks of its stop in the past tense', async (t) => {
  const log = new LongLog();
  log.order({ command: 'stopClient', device: log.device, reason: 'maintenance' });
  log.audits(1);
  log.order({ command: 'releaseClient', device: log.device, reason: 'repaired' });
  log.audits(1);
  const { out } = await taactl(await historyOf(t, log));
  t.regex(out, /: 2 audits, 1 passed, 1 inconclusive\n/);
  t.regex(out, /^CLIENT_STOPPED: A stop order stood against this device at that time\.$/m);
});

test.serial('client history reaches to the end of a log that is ahead of this computer', async (t) => {
  const { first, ask } = await twoNodes(t);
  const clusterTimeTaiNs = String(taiFromDate(Date.parse('2199-01-05T00:00Z')));
  const status = { ...first.backend.admin.status(), clusterTimeTaiNs };
  first.backend.admin.status = () => status;
  const history = async (...period: readonly string[]): Promise<string> =>
    (await ask('client', 'history', 'd-1', '--since', '2026-01', ...period)).out;
  t.regex(await history(), /^from 2026-01-01 00:00:00 to 2199-01-05 00:00:01 UTC$/m);
  t.regex(await history('--until', '2026-01'), /to 2026-02-01 00:00:00 UTC$/m);
});
