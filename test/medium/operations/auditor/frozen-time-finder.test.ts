/** Tests that records which were written while cluster time was frozen are recognised in a stored log, where no node can be asked. */

import test from 'ava';
import { readFrozenTimes } from '#operations/auditor/frozen-time-finder.js';
import { LastHours, minute } from '../../../support/reporting/reports/last-hours.js';
import { memoryLog } from '../../../support/operations/memory-log.js';

test('a record of a stored log is known to bear a frozen time, although the clock’s failure is not among those shown', async (t) => {
  const log = new LastHours();
  log.synchronised('n1', minute(0.5));
  log.audits(1, 3);
  log.outOfTolerance('n1', minute(3.5));
  const stop = { command: 'stopClient', device: log.device, reason: 'precaution' } as const;
  const { leaves } = log.cluster;
  const stopAt = leaves.length;
  log.order(minute(3.5), stop);
  const frozenTime = log.cluster.steps.at(-1)?.time;
  log.synchronised('n1', minute(5));
  const releaseAt = leaves.length;
  log.order(minute(6), { ...stop, command: 'releaseClient' });
  const stored = memoryLog(leaves);
  t.deepEqual([...(await readFrozenTimes(stored, [{ index: stopAt }]))], [frozenTime]);
  t.deepEqual([...(await readFrozenTimes(stored, [{ index: releaseAt }]))], []);
});
