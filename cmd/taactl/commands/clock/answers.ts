/** Queries the nodes about their clocks. */

import { builtinLeapTable, taiMinusUtcAt } from '#base/time/leap-table.js';
import type { Session } from '../../cli/settings.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { exitCodes } from '#operations/cluster-client/errors.js';
import { type ClockAnswer, askAll } from '#operations/cluster-client/clocks.js';

/** Every node's clock. @throws RpcError of the last node when none answers */
export async function fetchClocks(
  connected: ClusterAccess,
  session: Session,
): Promise<readonly ClockAnswer[]> {
  const answers = await askAll(connected);
  const answered = answers.filter((answer) => 'value' in answer);
  const last = answers.at(-1);
  if (answered.length === 0 && last !== undefined && 'error' in last) throw last.error;
  if (answered.length < answers.length) session.exitCode = exitCodes.notFullyChecked;
  return answers;
}

/** Warns if this program's leap-second list is out of date. Records carry no TAI − UTC, so their times are converted with that list. */
export async function warnOfStaleLeapTable({ connection }: ClusterAccess, session: Session): Promise<void> {
  const { value } = await connection.call('GetClock', {});
  if (value.now === null) return;
  const { bestTaiNs, taiMinusUtcS } = value.now;
  const own = taiMinusUtcAt(bestTaiNs, builtinLeapTable);
  if (bestTaiNs === 0n || own === taiMinusUtcS) return;
  session.stderr.write(
    `taactl: TAI - UTC is ${taiMinusUtcS} s, but ${own} s in the list of leap seconds that this program was built with: UTC times of records since the leap second are wrong by the difference; use a newer taactl\n`,
  );
}
