/** Describes doubts in sentences, and lists the changes that an order would make to them. */

import { causeCodeOf, causeTitle } from '#state-machine/concerns/titles.js';
import type { Order } from '#state-machine/orders/index.js';
import { hexOf } from '#base/bytes.js';
import { approvedLeapTable } from '../../cluster-client/log/approved-leap-table.js';
import type { Connection } from '../../cluster-client/connection.js';
import type { LeapTable } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import {
  amendmentKindOf,
  isOpenEnded,
  isWithdrawn,
  type Doubt,
  type DoubtPeriod,
  type MeasuredError,
} from '#evidence/doubts/doubt.js';
import type { ClockHistory } from '#evidence/doubts/earlier-versions/clock-history.js';
import { correctedPeriod } from '#evidence/doubts/decisions.js';
import { withoutProposed } from '#evidence/doubts/proposals.js';
import type { OrderChange } from './changes.js';
import { NO_FROZEN_TIMES } from '../frozen-times.js';

export const periodText = ({ since, until }: DoubtPeriod, leap: LeapTable): string =>
  `${since === null ? 'any time' : `since ${formatUtc(since, leap)}`} until ${isOpenEnded({ until }) ? 'the clock is shown right' : formatUtc(until, leap)}`;

/** For example "the key of the device was reported as stolen: since S until U, reported at R". */
export function doubtSentence(doubt: Doubt, leap: LeapTable, frozenTimes = NO_FROZEN_TIMES): string {
  const when = (time: TaiNs): string =>
    `${frozenTimes.has(time) ? 'not before' : 'at'} ${formatUtc(time, leap)}`;
  const { node, reported, amendment } = doubt;
  const said = `${causeTitle('doubt', causeCodeOf(doubt), 'en')}${node === null ? '' : ` (${node})`}: ${periodText(doubt, leap)}, reported ${when(reported)}`;
  return amendment === null ? said : `${said}; ${amendmentKindOf(doubt)} ${when(amendment.time)}`;
}

/** For example "between +58.5 s and +61.5 s". */
export function errorText({ low, high }: MeasuredError): string {
  const seconds = (ns: bigint): string => `${ns < 0n ? '' : '+'}${(Number(ns) / 1e9).toFixed(1)} s`;
  return `between ${seconds(low)} and ${seconds(high)}`;
}

/** One line for each earlier key and each earlier wrong clock that an order enters. */
export const historyFields = (
  { holders, clocks }: ClockHistory = { holders: [], clocks: [] },
  leap: LeapTable,
): readonly (readonly [string, string])[] => [
  ...holders.flatMap(({ device, keys }) =>
    keys.map((key) => [`earlier key of ${device}`, hexOf(key).slice(0, 16)] as const),
  ),
  ...clocks.map(({ doubt, measured, cut }) => {
    const restored =
      cut === undefined
        ? ''
        : `; the end that the removal of its unit gave becomes ${formatUtc(cut.until, leap)}`;
    return [`doubt ${doubt}`, `the clock was wrong by ${errorText(measured)}${restored}`] as const;
  }),
];

/** What an order about doubts would change, shown to its signer. */
export async function doubtChanges(
  connection: Connection,
  order: Order<'addDoubt' | 'confirmDoubt' | 'correctDoubt' | 'withdrawDoubt' | 'enterDoubts'>,
): Promise<readonly OrderChange[]> {
  const leap = await approvedLeapTable(connection);
  if (order.command === 'addDoubt')
    return [
      {
        what: `doubt about the clock of ${order.device ?? order.node}`,
        from: null,
        to: periodText(order, leap),
      },
    ];
  if (order.command === 'enterDoubts')
    return [
      ...order.doubts.map((doubt) => [`doubt ${doubt.id}`, doubtSentence(doubt, leap)] as const),
      ...historyFields(order.history, leap),
    ].map(([what, to]) => ({ what, from: null, to }));
  const { listDoubts } = await import('../../cluster-client/doubts.js');
  const { doubts = [], proposed = [] } = (await listDoubts(connection)) ?? {};
  const known = [...withoutProposed(doubts), ...proposed].filter(({ id }) => id === order.doubt);
  return known.map((doubt) => ({
    what: `doubt ${doubt.id} (${doubt.cause})`,
    from: isWithdrawn(doubt)
      ? 'withdrawn'
      : `${proposed.includes(doubt) ? 'proposed ' : ''}${periodText(doubt, leap)}`,
    to: order.command === 'withdrawDoubt' ? 'withdrawn' : periodText(correctedPeriod(order, known), leap),
  }));
}

export const DOUBTS_NOT_KEPT =
  'Verifiers learn of doubts only from state machine version 7 on: run taactl node raise-version 7, then taactl doubt enter.';

export const UNKNOWN_DOUBTS =
  'The cluster does not list all doubts that its log shows. Run taactl doubt enter, so that verifiers learn of them.';
