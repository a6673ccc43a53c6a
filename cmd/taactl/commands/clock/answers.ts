/** The nodes' answers about their clocks. */

import type { GetClockResponse__Output } from '../../../../src/wire/gen/taa/v1/GetClockResponse.js';
import { builtinLeapTable, taiMinusUtcAt } from '../../../../src/time/leap-table.js';
import { taiNs } from '../../../../src/time/types.js';
import type { LeapStatus__Output } from '../../../../src/wire/gen/taa/v1/LeapStatus.js';
import { exitCodes } from '../../cli/outcome.js';
import type { Connected, Session } from '../../cli/settings.js';
import type { NodeAnswer } from '../status.js';

export type ClockAnswer = NodeAnswer<GetClockResponse__Output>;

const askAll = ({ connection }: Connected): Promise<readonly ClockAnswer[]> =>
  connection.callAll('GetClock', {});

/** What a node knows about leap seconds. */
export type NodeLeap = LeapStatus__Output & { readonly node: string };

/** From the nodes that answer: a silent one must not prevent an order. */
export async function leapOfNodes(connected: Connected): Promise<readonly NodeLeap[]> {
  return (await askAll(connected)).flatMap((answer) =>
    'value' in answer && answer.value.leapStatus !== null
      ? [{ ...answer.value.leapStatus, node: answer.node }]
      : [],
  );
}

/** Half of the interval that contains the true time; null while the clock does not know the time. */
export const boundOf = ({ now }: Pick<GetClockResponse__Output, 'now'>): bigint | null =>
  now === null || now.bestTaiNs === '0'
    ? null
    : (BigInt(now.latestTaiNs) - BigInt(now.earliestTaiNs) + 1n) / 2n;

/** From the clocks that answer and know the time. */
export async function boundsOfClocks(connected: Connected): Promise<readonly bigint[]> {
  const bounds = (await askAll(connected)).map((answer) =>
    'value' in answer ? boundOf(answer.value) : null,
  );
  return bounds.filter((bound) => bound !== null);
}

/** Every node's clock. @throws RpcError of the last node when none answers */
export async function clocksOf(connected: Connected, session: Session): Promise<readonly ClockAnswer[]> {
  const answers = await askAll(connected);
  const answered = answers.filter((answer) => 'value' in answer);
  const last = answers.at(-1);
  if (answered.length === 0 && last !== undefined && 'error' in last) throw last.error;
  if (answered.length < answers.length) session.exitCode = exitCodes.notFullyChecked;
  return answers;
}

/** Records carry no TAI − UTC, so their times are converted with the leap-second list of this program. */
export async function warnOfOtherLabels({ connection }: Connected, session: Session): Promise<void> {
  const { value } = await connection.call('GetClock', {});
  const { bestTaiNs, taiMinusUtcS } = value.now ?? { bestTaiNs: '0', taiMinusUtcS: 0 };
  const own = taiMinusUtcAt(taiNs(BigInt(bestTaiNs)), builtinLeapTable);
  if (bestTaiNs === '0' || own === taiMinusUtcS) return;
  session.stderr.write(
    `taactl: TAI - UTC is ${taiMinusUtcS} s, but ${own} s in the list of leap seconds that this program was built with: UTC times of records since the leap second are wrong by the difference; use a newer taactl\n`,
  );
}
